package upgrade

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"polyreme/integration/harness"
	"polyreme/raftlog"
)

// TestLargeChangesAmongReleases: while a cluster has nodes of two releases, each applies the data that the other sends ahead of an entry.
func TestLargeChangesAmongReleases(t *testing.T) {
	forReleases(t, slices.DeleteFunc(slices.Clone(releases), func(r release) bool { return !r.rolls() }), largeChangesAmong)
}

func largeChangesAmong(t *testing.T, r release) {
	c := harness.StartProgram(t, r.binary(t), 3)
	restart(c.Nodes[2], current(t))
	for i, n := range []*harness.Node{c.Nodes[0], c.Nodes[2]} {
		conn := n.Connect()
		for _, sql := range []string{
			fmt.Sprintf("CREATE SCHEMA s%d; SET search_path = s%[1]d; SET polyreme.workspace_mem = '1MB'", i),
			"CREATE TABLE t (id int PRIMARY KEY, n int, word text); INSERT INTO t SELECT n, 0, repeat(md5(n::text), 30) FROM generate_series(1, 2000) n",
			"CREATE INDEX ON t (n DESC, id)",
			"CREATE UNIQUE INDEX CONCURRENTLY ON t (left(word, 32), nullif(id % 2, 0))",
			"UPDATE t SET n = 1 WHERE id % 10 = 0",
			"UPDATE t SET id = -id WHERE id % 20 = 0",
			"CREATE TABLE wide (word text); CREATE TABLE after (n int)",
			"BEGIN; INSERT INTO wide VALUES (repeat('x', 300000)); INSERT INTO after VALUES (1); PREPARE TRANSACTION 'p'",
			"COMMIT PREPARED 'p'",
			// The DDL leaves the rows no room in the entry.
			"BEGIN;" + smallTables(20) + "COMMIT",
		} {
			_, err := conn.Exec(t.Context(), sql).ReadAll()
			if strings.Contains(sql, "CONCURRENTLY") && n == c.Nodes[2] { // Only the old release can define that index for both.
				if err == nil || !strings.Contains(err.Error(), "55000") {
					t.Fatalf("%s: %v", sql, err)
				}
				_, err = c.Nodes[0].Connect().Exec(t.Context(), strings.Replace(sql, " ON t", " ON s1.t", 1)).ReadAll()
			}
			check(t, err)
		}
		query := fmt.Sprintf("SELECT sum(n), (SELECT length(w.word) FROM s%d.small19, s%[1]d.wide w) FROM s%[1]d.t WHERE n > 0", i)
		for _, other := range c.Nodes {
			compare(t, "what "+other.Name+" has of "+n.Name, "200|300000", other.MustQuery(query))
		}
	}
	harness.CompareFiles(t, c.Nodes)
	logged := kindsInLog(t, c.Nodes[2])
	kinds := []raftlog.OpKind{raftlog.OpFillTree, raftlog.OpAdoptTrees}
	for _, kind := range kinds {
		if logged[kind] == 0 {
			t.Errorf("no entry had to %s", kind)
		}
	}
	if patches := logged[raftlog.OpApplyPatch]; patches <= 2 {
		t.Errorf("only %d patches were applied, so no entry has overflowed", patches)
	}
}

// kindsInLog counts the operations in the log of a node that has ended.
func kindsInLog(t *testing.T, n *harness.Node) map[raftlog.OpKind]int {
	log, err := raftlog.OpenStore(raftlog.StoreConfig{Dir: filepath.Join(n.Dir, "log")})
	check(t, err)
	defer log.Close()
	first, err := log.FirstIndex()
	check(t, err)
	last, err := log.LastIndex()
	check(t, err)
	counts := map[raftlog.OpKind]int{}
	for index := first; index <= last; index++ {
		var l raft.Log
		var batch raftlog.Batch
		if check(t, log.GetLog(index, &l)); l.Type == raft.LogCommand {
			check(t, batch.Decode(l.Data))
		}
		for _, encoded := range batch.Entries {
			e, err := raftlog.DecodeEntry(encoded)
			check(t, err)
			for _, op := range e.Operations {
				counts[op.Kind]++
			}
		}
	}
	return counts
}

// smallTables returns statements that make so many tables, each with one short row.
func smallTables(count int) string {
	var sql strings.Builder
	for i := range count {
		fmt.Fprintf(&sql, "CREATE TABLE small%d (word text); INSERT INTO small%[1]d VALUES ('word');", i)
	}
	return sql.String()
}
