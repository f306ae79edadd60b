package upgrade

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
)

// Two clients that insert the same key wait for each other only if their nodes give its lock the same name.
func TestKeysAreLockedAmongReleases(t *testing.T) {
	last := releases[len(releases)-1]
	c := harness.StartProgram(t, last.binary(t), 3)
	old, upgraded := c.Nodes[0], c.Nodes[1]
	keys := []struct{ columns, index, first, second string }{
		{"a int PRIMARY KEY", "(a) WHERE false", "1", "1"},
		{"a text, b int", "(b DESC, a)", "'x', 1", "'x', 1"},
		{"a numeric", "(a)", "1.50", "1.5"},
		{"a char(3)", "(a)", "'x'", "'x '"},
		{"a text", "(lower(a)) WHERE a <> ''", "'X'", "'x'"},
		{"a int, b bytea", "(a, b) NULLS NOT DISTINCT", "NULL, NULL", "NULL, NULL"},
		{"a numeric[]", "(a)", "'{1.0}'", "'{1}'"},
		{"a jsonb, b interval", "(a, b)", "'[1.0]', '1 day'", "'[1]', '24 hours'"},
	}
	for i, k := range keys {
		old.MustQuery(fmt.Sprintf("CREATE TABLE t%d (%s); CREATE UNIQUE INDEX ON t%[1]d %[3]s", i, k.columns, k.index))
	}
	restart(upgraded, current(t))
	upgraded.WaitReady()
	holder := old.Connect()
	for i, k := range keys {
		_, err := holder.Exec(t.Context(), fmt.Sprintf("BEGIN; INSERT INTO t%d VALUES (%s)", i, k.first)).ReadAll()
		check(t, err)
		_, err = upgraded.Connect().Exec(t.Context(), fmt.Sprintf("SET lock_timeout = 50; BEGIN; INSERT INTO t%d VALUES (%s)", i, k.second)).ReadAll()
		if refusal, _ := errors.AsType[*pgconn.PgError](err); refusal == nil || refusal.Code != pgerr.LockNotAvailable {
			t.Errorf("the second insert of the key %s over %s gives %v", k.index, k.columns, err)
		}
	}
}

// checkStoredKeys compares all indexes of a node that has ended with the keys that Go computes.
func checkStoredKeys(t *testing.T, n *harness.Node) {
	m, err := databases.OpenWithin(func() sqlfsm.Config {
		return sqlfsm.Config{Dir: n.Dir, Register: builtin.Register, Settings: replay.Settings, LoadSchema: new(replay.Schema).Load}
	}, func() int { return math.MaxInt })
	check(t, err)
	indexes := 0
	for _, database := range append(m.Others(), 0) {
		f, err := m.Use(database)
		check(t, err)
		indexes += checkKeysOf(t, f.Store)
		f.Release()
	}
	if check(t, m.Close()); indexes == 0 {
		t.Error("the node has no index to check")
	}
}

func checkKeysOf(t *testing.T, store *sqlfsm.Store) (indexes int) {
	r, err := store.Reader(t.Context())
	check(t, err)
	defer r.Release()
	cat, err := replay.LoadCatalog(r.Conn, nil)
	check(t, err)
	replay.Equip(r.Env, cat)
	r.Env.SpillTo(store.NewSpace())
	trees, err := r.Conn.BeginReading()
	check(t, err)
	defer trees.End(nil)
	for _, relation := range cat.Relations() {
		if !relation.Stored() || relation.System {
			continue
		}
		table, err := plan.Describe(cat, relation)
		check(t, err)
		check(t, table.Check(trees, r.Env))
		indexes += len(table.Indexes)
	}
	return indexes
}
