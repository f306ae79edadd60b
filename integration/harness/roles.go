package harness

import (
	"net/url"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// Roles are those as which programs are tested, each in the database of its name: the superuser, and one that is none.
var Roles = []string{"postgres", sqltest.Owner}

// As returns the DSN of one of Roles at the server whose superuser has dsn. It makes the role and its database if they are missing.
func As(t testing.TB, dsn, role string) string {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	found := conn.ExecParams(t.Context(), "SELECT 1 FROM pg_database WHERE datname = $1", [][]byte{[]byte(role)}, nil, nil, nil).Read()
	if found.Err != nil {
		t.Fatal(found.Err)
	}
	if len(found.Rows) == 0 {
		for _, sql := range sqltest.CreateOwner {
			if err := conn.Exec(t.Context(), sql).Close(); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
	}
	address, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	address.User, address.Path = url.User(role), "/"+role
	return address.String()
}

// StartAs is Start for a cluster whose nodes' DSNs are those of one of Roles.
func StartAs(t testing.TB, n int, role string) *Cluster {
	t.Helper()
	c := Start(t, n)
	As(t, c.Nodes[0].DSN(), role)
	for _, node := range c.Nodes {
		node.Role = role
	}
	return c
}
