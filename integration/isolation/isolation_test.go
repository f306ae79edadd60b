package isolation

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// onProcesses is the schedule that processes run: the one with most locks, which nodes ask each
// other for. Package session's tests run all.
const onProcesses = "rivals"

// TestSchedules runs testdata/*.txt on three real nodes, or on PostgreSQL.
func TestSchedules(t *testing.T) {
	var servers []*pgconn.Config
	for _, dsn := range dsns(t) {
		config, err := pgconn.ParseConfig(dsn)
		if err != nil {
			t.Fatal(err)
		}
		servers = append(servers, config)
	}
	pattern := "testdata/*.txt"
	if golden.Oracle() == "" {
		pattern = "testdata/" + onProcesses + ".txt"
	}
	golden.Files(t, pattern, func(t *testing.T, name, text string) {
		if golden.Oracle() != "" { // A file begins with an empty database, as it does in package session's tests.
			own := golden.Connect(t).ExecParams(t.Context(), "SELECT current_database()", nil, nil, nil, nil).Read()
			if own.Err != nil {
				t.Fatal(own.Err)
			}
			servers[0].Database = string(own.Rows[0][0])
		}
		golden.Transcript(t, name, sqltest.Schedule(t, servers, true, text))
	})
}

// dsns are those of three nodes, or of the PostgreSQL to ask.
func dsns(t *testing.T) []string {
	t.Helper()
	if oracle := golden.Oracle(); oracle != "" {
		return []string{oracle}
	}
	var dsns []string
	for _, n := range harness.Start(t, 3).Nodes {
		dsns = append(dsns, n.DSN())
	}
	return dsns
}
