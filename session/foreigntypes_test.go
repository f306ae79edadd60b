package session_test

import (
	"fmt"
	"testing"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// A foreign key between two types either finds the key that equals a value, or is refused when it is made.
func TestForeignKeyBetweenTypes(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	unsupported, mismatch := "ERROR 0A000", "ERROR 42804"
	if golden.Oracle() != "" {
		c, unsupported = golden.Connect(t), ""
	} else if got := refusalOf(t, c, "CREATE TABLE p (k macaddr8 PRIMARY KEY, d macaddr REFERENCES p)"); got !=
		"foreign key between columns of types macaddr and macaddr8 is not supported" {
		t.Errorf("the refusal says %q", got)
	}
	for _, k := range []struct{ column, value, keyColumn, key, want string }{
		{"smallint", "7", "bigint", "7", ""},
		{"bigint", "7", "integer", "7", ""},
		{"real", "1.5", "double precision", "1.5", ""},
		{"varchar(9)", "a", "text", "a", ""},
		{"name", "a", "text", "a", ""},
		{"char(3)", "a ", "text", "a", ""},
		{"char(3)", "a", "char(5)", "a", ""},
		{"cidr", "10.0.0.0/8", "inet", "10.0.0.0/8", ""},
		{"bit(2)", "10", "varbit", "10", ""},
		{"regtype", "integer", "oid", "23", ""},
		{"integer", "23", "oid", "23", ""},
		{"varchar(3)", "a", "char(3)", "a", ""},
		{"timestamp", "2020-01-02", "timestamptz", "2020-01-02", ""},
		{"timestamptz", "2020-01-02", "timestamp", "2020-01-02", ""},
		{"date", "2020-01-02", "timestamp", "2020-01-02", ""},
		{"timestamp", "2020-01-02", "date", "2020-01-02", ""},
		{"integer", "7", "numeric", "7.00", ""},
		{"date", "2020-01-02", "timestamptz", "2020-01-02", unsupported},
		{"macaddr", "08:00:2b:01:02:03", "macaddr8", "08:00:2b:01:02:03", unsupported},
		{"time", "00:00", "timestamp", "2000-01-01", mismatch},
		{"money", "1", "bigint", "100", mismatch},
		{"oid", "1", "integer", "1", mismatch},
		{"bytea", "0123456789abcdef", "uuid", "30313233343536373839616263646566", mismatch},
		{"int4range", "[1,2)", "int8range", "[1,2)", mismatch},
		{"integer[]", "{1}", "numeric[]", "{1}", mismatch},
	} {
		sqltest.Expect(t, c, fmt.Sprintf(`BEGIN; CREATE TABLE p (k %s PRIMARY KEY); CREATE TABLE c (k %s REFERENCES p);
			INSERT INTO p VALUES ('%s'); INSERT INTO c VALUES ('%s')`, k.keyColumn, k.column, k.key, k.value), k.want)
		sqltest.Expect(t, c, "ROLLBACK", "")
	}
}
