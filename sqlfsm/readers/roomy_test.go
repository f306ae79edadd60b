package readers

import (
	"testing"

	"polyreme/pgsql/builtin"
	"polyreme/sqlfsm/sqlite"
)

// Long statements that run one after the other need one large cache, whichever connections they get. Background work needs none.
func TestLargeCachesAreNotLeftBehind(t *testing.T) {
	p := New(Config{
		Clients: roomyMax, CacheKiB: 64, Refusal: func() error { return nil }, Close: func(c *sqlite.Conn) { c.Close() },
		Open: func(sqlite.Config) (*sqlite.Conn, *builtin.Env, error) {
			conn, err := sqlite.Open(sqlite.Config{Path: ":memory:"})
			return conn, builtin.NewEnv(), err
		},
	})
	defer p.Close()
	var all [1 + roomyMax]Reader
	for i := range all {
		if err := p.Lend(t.Context(), &all[i]); err != nil {
			t.Fatal(err)
		}
	}
	all[0].KeepCacheSmall()
	for i := range all {
		all[i].own.turn.had = roomyTurns
		all[i].own.cache.Pace(false, nil)
		all[i].Release()
		if large := int(roomy.taken.Load()); large != min(i, 1) {
			t.Errorf("statement %d leaves %d large caches", i, large)
		}
	}
}
