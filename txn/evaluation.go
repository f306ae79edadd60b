package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/recheck"
)

// What COMMIT evaluates, so that apply need not
//
// These are the keys of indexes with expressions (changeset/keys.go), and the constraints that need an operator (package recheck). Both are computed on the
// newest state, and anew for each entry. Where that has read rows which the transaction has not locked, the entry has the condition that these are unchanged. If
// it is refused for that, the next entry is made while the commits of others to these tables wait.

// evaluation is that work for one entry, or for a patch.
type evaluation struct {
	tx      *Transaction
	ctx     context.Context
	catalog *catalog.Catalog
	newest  *state
	trees   storage.Snapshot
	// conditions and rechecks go into the entry. They are about the tables in read.
	conditions []raftlog.Condition
	rechecks   []raftlog.Operation
	read       []uint32
}

// rangeBytesMax bounds the ranges of an entry. Beyond that their tables must be unchanged.
const rangeBytesMax = 256 << 10

// evaluate does that work for the entry. done takes the keys back.
func (cm *committer) evaluate(ctx context.Context) (v evaluation, done func(), err error) {
	t := cm.tx
	keyed, asserted := t.changes.Keyed(), t.changes.Asserted()
	tables := slices.Concat(keyed, asserted)
	if tables == nil {
		return v, func() {}, nil
	}
	if slices.ContainsFunc(t.hot.awaited, func(row locks.Key) bool { return slices.Contains(tables, row.Relation) }) {
		err = t.hot.confirm(ctx) // No state has an inherited row before that.
	}
	if done = t.changes.Tentatively(); err != nil {
		return v, done, err
	}
	err = v.run(ctx, t, func() error {
		replaced := t.changes.Replaced
		err := v.addKeys(keyed, func(i *catalog.Index) bool {
			return !replaced.Has(i.Table) || !slices.Contains(replaced.Whole, i.Table) && t.changes.Definition(i.Physical) != ""
		})
		if err != nil || asserted == nil {
			return err
		}
		return v.recheck()
	})
	cm.contested = v.read
	for _, b := range cm.tracked {
		cm.contested = append(cm.contested, b.table.OID)
	}
	if err != nil && ctx.Err() == nil && t.attempt.isOptimistic() { // Its rows may have changed.
		err = errRefused
	}
	return v, done, err
}

// run calls work with the newest state.
func (v *evaluation) run(ctx context.Context, t *Transaction, work func() error) error {
	t.dropState()
	newest, err := t.newestState(ctx)
	if err != nil {
		return err
	}
	defer newest.release()
	*v = evaluation{tx: t, ctx: ctx, newest: newest, catalog: t.withLocal(cmp.Or(t.changes.Schema().Catalog, newest.catalog))}
	return t.read(ctx, newest, v.catalog, func(trees storage.Snapshot) error {
		v.trees = trees
		return work()
	})
}

func (v *evaluation) describe(i *catalog.Index) (*descriptor.Index, error) {
	return v.tx.descriptors.index(v.catalog, &storage.Tree{Name: i.Physical, Table: catalog.TablePhysical(i.Table)})
}

// addKeys gives the write buffer the keys of the wanted indexes of some tables.
func (v *evaluation) addKeys(tables []uint32, wanted func(*catalog.Index) bool) error {
	for _, oid := range tables {
		table := v.catalog.RelationByOID(oid)
		for i := 0; table != nil && i < len(table.Indexes); i++ {
			if def := table.Indexes[i]; !descriptor.IsPlain(v.catalog, def) && wanted(def) {
				if err := v.addKeysOf(table, def); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (v *evaluation) addKeysOf(table *catalog.Relation, def *catalog.Index) error {
	t := v.tx
	index, err := v.describe(def)
	if err != nil {
		return err
	}
	env := t.FormulaEnv(v.ctx, v.catalog)
	if len(t.changes.Statements) > 0 {
		env = t.sortingEnv(v.ctx, v.catalog)
	}
	ofAllRows, err := t.changes.AddKeys(index, v.trees, &indexKeys{t, v.newest, v.catalog}, env)
	if twice, ok := errors.AsType[*descriptor.Duplicate](err); ok {
		return t.changes.Statements[len(t.changes.Statements)-1].Plan.Duplicate(v.catalog, def, twice.Key, t.ValueEnv(v.catalog))
	}
	if ofAllRows {
		v.conditions, v.read = t.appendUnchanged(v.conditions, table, v.newest), append(v.read, table.OID)
	}
	return err
}

// recheck checks the constraints that apply does not know.
func (v *evaluation) recheck() error {
	t := v.tx
	config := recheck.Config{Changes: &t.changes, Catalog: v.catalog, Trees: v.trees, Env: t.FormulaEnv(v.ctx, v.catalog), Describe: v.describe, Room: rangeBytesMax}
	config.Locked = func(table uint32) bool { return t.changes.Made[table] || t.locks.BarsWriters(table) }
	found, err := recheck.Check(v.ctx, config)
	if err == nil && found.Tables != nil && t.commit.isPrepared() && !t.changes.Format.Has(raftlog.TreeWrites) {
		return sqlfsm.ErrUpgrading // Nothing would keep out a later writer that claims no keys.
	} else if err == nil && found.Skipped {
		t.commit.trustsLocks, err = true, t.attempt.needLocks()
	}
	if v.read = append(v.read, found.Tables...); !found.Complete || !t.changes.Format.Has(raftlog.TreeWrites) {
		for _, table := range found.Tables {
			v.conditions = t.appendUnchanged(v.conditions, v.catalog.RelationByOID(table), v.newest)
		}
		return err
	}
	for i := 0; err == nil && i < len(found.Ranges); i++ {
		op := found.Ranges[i].Operation()
		op.Expect, err = v.newest.Digest(&op)
		v.rechecks = append(v.rechecks, op)
	}
	return err
}

// holdCommits has the commits of others to some tables wait, if it gets that lock soon, and waits until this node has the earlier ones. Without
// tables it lets them go on.
func (cm *committer) holdCommits(ctx context.Context, tables []uint32) error {
	t := cm.tx
	t.locks.Cut(cm.locksBefore) // Two transactions that each kept the weaker lock would wait for each other.
	tables, written := t.changes.Existing(tables), cm.tables()
	t.lockIfPossible(ctx, commitLocks(slices.Compact(slices.Sorted(slices.Values(slices.Concat(tables, written)))), tables))
	if err := cm.lockTables(ctx, written); err != nil {
		return err
	}
	return t.followNewest(ctx)
}

// commitLocks returns the locks for a commit to some sorted tables, in the order in which everybody takes them. Those in alone are kept from all other commits.
func commitLocks(tables, alone []uint32) (items []locks.Item) {
	for _, table := range tables {
		if slices.Contains(alone, table) {
			items = append(items, locks.OnTable(table, locks.Replacing))
		}
		items = append(items, locks.OnTable(table, locks.Committing))
	}
	return items
}
