package upgrade

import (
	"fmt"
	"testing"

	"polyreme/integration/harness"
	"polyreme/raftlog"
)

// TestOldRowsGetVersions: the tables of release 0.2.0 keep their rows as they are stored, and each later write changes xmin.
// A table that a prepared transaction uses during the upgrade gets versions when it is rewritten.
func TestOldRowsGetVersions(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version6).binary(t), 1).Nodes[0]
	for i := range 40 { // more than fit into one entry
		n.MustQuery(fmt.Sprintf("CREATE TABLE t%d AS SELECT 1 AS a", i))
	}
	n.MustQuery(`CREATE TABLE altered (id int PRIMARY KEY, gone text, kept text CHECK (kept <> '(,')); INSERT INTO altered VALUES (1, 'x', 'y'), (2, 'x', 'z')`)
	n.MustQuery(`ALTER TABLE altered DROP gone; ALTER TABLE altered ADD late int DEFAULT 7; CREATE TABLE held (a int); INSERT INTO held VALUES (1)`)
	n.MustQuery(`BEGIN; SELECT FROM held FOR UPDATE; UPDATE held SET a = 2; PREPARE TRANSACTION 'old'`)
	n.Stop()
	n.Program = current(t)
	n.Start()
	waitUpgraded(t, n)

	const without = "SELECT string_agg(relname, ' ') FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relfrozenxid = 0"
	compare(t, "the tables without versions", "held", n.MustQuery(without))
	compare(t, "an old row", "2|1|y|7", n.MustQuery("SELECT xmin, * FROM altered WHERE id = 1"))
	compare(t, "the first of two writers", "1", n.MustQuery("UPDATE altered SET kept = kept WHERE id = 1 AND xmin = '2' RETURNING id"))
	compare(t, "the second", "", n.MustQuery("UPDATE altered SET kept = kept WHERE id = 1 AND xmin = '2' RETURNING id"))
	n.MustQuery("ALTER TABLE altered ADD later int DEFAULT 8")
	compare(t, "a row that the executor changes", "2|z|7|8|f", n.MustQuery("UPDATE altered SET late = late WHERE kept = 'z' RETURNING *, xmin = '2'"))
	compare(t, "the last table", "f", n.MustQuery("UPDATE t39 SET a = a RETURNING xmin = '2'"))

	n.MustQuery("COMMIT PREPARED 'old'")
	version := n.MustQuery("SELECT xmin FROM held")
	compare(t, "a change of the held row", "3|f", n.MustQuery("UPDATE held SET a = a + 1 RETURNING a, xmin = '"+version+"'"))
	n.MustQuery("ALTER TABLE held ALTER a TYPE text")
	compare(t, "the tables without versions after the rewrite", "", n.MustQuery(without))
}
