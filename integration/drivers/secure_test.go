package drivers_test

import (
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// TestSecure connects with verify-full, and with channel binding where the driver knows it.
func TestSecure(t *testing.T) {
	n := harness.StartSecure(t, 1).Nodes[0]
	dsn := n.DSN() + "&channel_binding=require"
	for _, more := range []string{"", "&sslnegotiation=direct"} {
		c, err := pgconn.Connect(t.Context(), dsn+more)
		if err != nil {
			t.Fatal(err)
		}
		c.Close(t.Context())
	}
	runScript(t, nil, "/usr/bin/python3", "-c", `import psycopg, sys; print(*psycopg.connect(sys.argv[1]).execute("SELECT 'all good'").fetchone())`, dsn)
	runScript(t, []string{"NODE_PATH=" + filepath.Join(cacheDir(t), "node", "node_modules")}, "node", "-e", `
const pool = new (require('pg').Pool)({ connectionString: process.argv[1], enableChannelBinding: true, allowExitOnIdle: true });
pool.query("SELECT 'all good' a").then(r => console.log(r.rows[0].a))`, dsn)
	runScript(t, nil, "java", "-cp", "/usr/share/java/postgresql.jar", "testdata/JdbcConnect.java",
		"jdbc:postgresql://"+n.SQL+"/postgres?user=postgres&password="+harness.Password+"&sslmode=verify-full&channelBinding=require&sslrootcert="+n.CA())
}
