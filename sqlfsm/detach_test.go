package sqlfsm

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/xacts"
)

// TestDetach: nothing of the old nodes' clients is left, and transaction ids leap also where the clock is behind them.
func TestDetach(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(s.Close(), rewrite(s.Path(), nil, func(conn *sqlite.Conn) error {
		return conn.Exec(`INSERT INTO polyreme_session VALUES (1, 'old', 0, 0); INSERT INTO polyreme_outcome VALUES (1, x'00');
			INSERT INTO polyreme_stage VALUES (1, 1, 1, 0, 1, 1, x'00'); INSERT INTO polyreme_xact_range VALUES (5000, 'old', 0);
			INSERT INTO polyreme_advisory VALUES (1, 'old', 1, 1, 1, 7, 0, 0, 0, 1, 0), (2, '', 5000, 5000, 0, 8, 0, 0, 0, 1, 0)`)
	}))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ now, firstXact int64 }{{1, 5000 + xacts.LeapMin}, {1 << 50, 1 << 50}} {
		err := errors.Join(Detach(s.Path(), nil, raft.SnapshotMeta{Index: 9, Term: 2}, test.now), rewrite(s.Path(), nil, func(conn *sqlite.Conn) error {
			for query, want := range map[string]int64{
				"SELECT count(*) FROM polyreme_session": 0, "SELECT count(*) FROM polyreme_outcome": 0, "SELECT count(*) FROM polyreme_stage": 0,
				"SELECT sum(key) FROM polyreme_advisory": 8, "SELECT max(first) FROM polyreme_xact_range": test.firstXact, "SELECT idx FROM polyreme_applied": 9,
			} {
				if got, err := conn.QueryInt64(query); got != want || err != nil {
					t.Errorf("%s: %d, %v, want %d", query, got, err, want)
				}
			}
			return nil
		}))
		if err != nil {
			t.Fatal(err)
		}
	}
}
