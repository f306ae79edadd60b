public class JdbcConnect {
    public static void main(String[] args) throws Exception {
        var rows = java.sql.DriverManager.getConnection(args[0]).createStatement().executeQuery("SELECT 'all good'");
        rows.next();
        System.out.println(rows.getString(1));
    }
}
