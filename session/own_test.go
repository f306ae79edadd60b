package session_test

import (
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

// TestOwn: what is in no PostgreSQL is in the catalogs like all else.
func TestOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 2).Nodes[1]
		for _, c := range []struct{ sql, want string }{
			{"SELECT polyreme_version(), pg_typeof(polyreme_version())", "test|text"},
			{"SELECT name, role, release FROM polyreme_nodes ORDER BY name", "n1|leader|test\nn2|follower|test"},
			{"SELECT count(*) FROM polyreme_nodes() WHERE applied_index > 0", "2"},
			{"SELECT 'polyreme_nodes'::regclass, 'polyreme_version'::regproc, 'polyreme_nodes'::regtype", "polyreme_nodes|polyreme_version|polyreme_nodes"},
			{"SELECT relkind, relnatts, obj_description(oid) FROM pg_class WHERE relname = 'polyreme_nodes'", "v|11|nodes of the cluster"},
			{
				"SELECT string_agg(column_name, ' ' ORDER BY ordinal_position) FROM information_schema.columns WHERE table_name = 'polyreme_nodes'",
				"id name role voter address peer_address http_address release applied_index lag error",
			},
			{"SELECT proname FROM pg_proc WHERE proname LIKE 'polyreme%' ORDER BY 1", "polyreme_memory\npolyreme_nodes\npolyreme_replication\npolyreme_result_types\npolyreme_subscriptions\npolyreme_version"},
		} {
			if got := n.Query(c.sql); got != c.want {
				t.Errorf("%s: got\n%s\nwant\n%s", c.sql, got, c.want)
			}
		}
	})
}
