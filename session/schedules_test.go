package session_test

import (
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// TestSchedules runs the schedules of integration/isolation on three nodes in this
// process, on simulated time.
func TestSchedules(t *testing.T) {
	if golden.Oracle() != "" {
		t.Fatal("integration/isolation asks PostgreSQL")
	}
	golden.Files(t, "../integration/isolation/testdata/*.txt", func(t *testing.T, name, text string) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			var servers []*pgconn.Config
			for _, n := range sqltest.Start(t, 3).Nodes {
				servers = append(servers, n.Config())
			}
			golden.Transcript(t, name, sqltest.Schedule(t, servers, text))
		})
	})
}
