package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/emit"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/bulk"
	"polyreme/txn/script"
)

// DDL on large tables
//
// Every node runs DDL from the log, where nobody can cancel it and all writes wait. So what goes over the rows of a large
// table is done ahead, once the statement has its locks. It is tried in a workspace of its own, which has the newest state
// and all that the transaction did: the state that the log will run it on. The checks that pass there are left out of the
// statement, and the keys of its indexes go ahead of it (indexbuild.go). What is left (script.Ahead) goes its usual way. Its entry
// says that the tables which the trial has read are unchanged.
//
// Where that cannot be done the statement stays as it was planned. If it writes for each row it runs in the workspace, and
// COMMIT replaces the table (replace.go).

// trial is a statement that is tried ahead.
type trial struct {
	tx     *Transaction
	sender bulk.Sender
	portal *Portal
	large  map[string]emit.Op // the operations that go over large tables, by their texts
	done   script.Ahead

	builds map[string]*build // those of large that make indexes
	sorted []*build          // in the order in which they were sorted
	keys   *spill.Spool      // has the content of all
}

// errNotAhead ends a trial which has failed for another reason than the rows of its tables. The usual way tells the client.
var errNotAhead = errors.New("the statement cannot be tried ahead")

// workAhead does for the statement of p what it would otherwise do to large tables in the log.
func (t *Transaction) workAhead(ctx context.Context, p *Portal) (err error) {
	if p.ahead, p.long = nil, false; p.Plan.Kind != plan.Schema || p.Plan.IsLocal() ||
		!slices.ContainsFunc(p.Plan.Ops, func(op emit.Op) bool { return op.Checks != "" || op.Builds != "" }) {
		return nil
	}
	if err := t.reachIndex(ctx, max(t.index, t.admitted)); err != nil {
		return err
	}
	r := &trial{tx: t, sender: t.sender(), portal: p, builds: map[string]*build{}}
	if r.large, err = t.overLargeTables(ctx, p.Plan.Ops); err != nil {
		return err
	}
	if len(r.large) == 0 {
		return t.checkNewestRows(ctx, r)
	}
	if p.long = slices.ContainsFunc(p.Plan.Ops, func(op emit.Op) bool { return r.large[op.SQL].Builds != "" }); !t.mayWorkAhead(p.Plan.Statement) {
		return nil
	}
	if err := r.work(ctx); err != nil {
		if r.dropTracked(ctx); errors.Is(err, errNotAhead) {
			return context.Cause(ctx)
		}
		return t.translate(p.Plan, err)
	}
	if p.ahead, p.long = &r.done, false; len(r.builds) == 0 || !t.hasWorkspace() {
		return nil
	}
	if err := t.reachIndex(ctx, t.index); err != nil {
		return err
	}
	return t.rebase(ctx) // to a state that has the keys
}

// checkNewestRows tries a statement ahead whose small tables have other rows than the snapshot of REPEATABLE READ: a new
// constraint has to hold for those, and for no others.
func (t *Transaction) checkNewestRows(ctx context.Context, r *trial) error {
	p := r.portal
	if !t.repeatableRead() || t.reader == nil || !t.node.Store.Changed(p.Plan.Touches, t.reader.Index) || p.Plan.Scans != nil || p.Plan.Refiled != nil ||
		p.Plan.Fill != nil || p.Plan.Effects.Has(effect.Draws) {
		return nil
	}
	r.large = map[string]emit.Op{}
	for _, op := range p.Plan.Ops {
		if op.Checks != "" || op.Builds != "" {
			r.large[op.SQL] = op
		}
	}
	err := r.run(ctx)
	if errors.Is(err, errNotAhead) {
		return context.Cause(ctx)
	}
	r.done.Passed = slices.DeleteFunc(r.done.Passed, func(sql string) bool { return r.large[sql].Builds != "" })
	p.ahead = &r.done
	return t.translate(p.Plan, err)
}

// mayWorkAhead tells whether a trial of a statement shows what the log will find, and costs no more than the statement.
func (t *Transaction) mayWorkAhead(st *plan.Statement) bool {
	return (t.space == nil || t.space.Dirties() <= t.stepsBytes()) && writesNoRows(st) &&
		!slices.ContainsFunc(t.held, func(w heldWrite) bool { return !writesNoRows(w.portal.Plan.Statement) })
}

// writesNoRows tells whether a statement is DDL that writes nothing for each row of a table, but for indexes that can be built ahead.
func writesNoRows(st *plan.Statement) bool {
	return st.Kind == plan.Schema && st.Fill == nil && !st.Effects.Has(effect.Draws) &&
		!slices.ContainsFunc(st.Ops, func(op emit.Op) bool { return op.Builds != "" && op.Pieces == nil })
}

// overLargeTables returns the operations that are to be done ahead. Many tables, like partitions, are large together.
func (t *Transaction) overLargeTables(ctx context.Context, ops []emit.Op) (large map[string]emit.Op, err error) {
	const partsMax = 16 // a smaller part of what is large is not worth it
	var total int64
	large = map[string]emit.Op{}
	err = t.node.Store.Read(ctx, func(conn *sqlite.Conn) error {
		for _, op := range ops {
			table := cmp.Or(op.Checks, op.Builds)
			if there, err := conn.HasTable(table); err != nil {
				return err
			} else if !there {
				continue
			}
			size, err := conn.TableSize(table)
			if err != nil {
				return err
			}
			if size.Rows > 0 && size.Bytes >= t.largeBytes()/partsMax {
				large[op.SQL], total = op, total+size.Bytes
			}
		}
		return nil
	})
	if total < t.largeBytes() {
		return nil, err
	}
	return large, err
}

// work does all that is to be done ahead.
func (r *trial) work(ctx context.Context) error {
	t := r.tx
	defer t.building.Store(nil)
	for _, op := range r.portal.Plan.Ops {
		if r.large[op.SQL].Pieces != nil {
			if err := r.beginBuild(ctx, op); err != nil {
				return err
			}
		}
	}
	r.keys = t.Space().NewSpool(t.largeBytes())
	defer r.keys.Close()
	if err := r.run(ctx); err != nil {
		return err
	}
	return r.sendKeys(ctx)
}

// run tries the statement. The transaction stays as it is.
func (r *trial) run(ctx context.Context) error {
	failure := errNotAhead
	err := r.tx.onNewestState(ctx, 0, func() error {
		failure = r.operations(ctx)
		return nil
	})
	if err != nil {
		return errNotAhead
	}
	return failure
}

// operations runs those of the statement in the trial's workspace.
func (r *trial) operations(ctx context.Context) error {
	t := r.tx
	st := t.step(r.portal, script.Check)
	t.equipLog(st)
	t.space.Conn.SpillTo(t.maintenanceSpace())
	operations := r.portal.operations(st.Number)
	for i := range operations {
		if b := r.builds[operations[i].SQL]; b != nil {
			if err := r.sort(ctx, b); err != nil {
				return err
			}
			continue
		}
		op, large := r.large[operations[i].SQL]
		switch _, err := t.run(ctx, st, operations[i:i+1]); {
		case err != nil && large:
			return err
		case err != nil:
			return errNotAhead
		case large && r.reliesOn(op):
			r.done.Passed = append(r.done.Passed, op.SQL)
		}
	}
	return nil
}

// reliesOn adds the conditions for a query to give in the log what it has given here. It tells whether the transaction's
// locks see to these.
func (r *trial) reliesOn(op emit.Op) bool {
	t := r.tx
	tables, err := t.space.TablesOf(op.SQL)
	if err != nil {
		return false
	}
	for _, table := range tables {
		switch rel := r.portal.Plan.Catalog.RelationByOID(table); {
		case t.script.Made[table] || rel != nil && rel.IsTemporary():
		case t.locks.BarsWriters(table):
			r.keepsUnchanged(table)
		case !op.Lasts:
			return false
		}
	}
	return true
}

// keepsUnchanged adds the condition that a table stays as the trial's workspace has found it.
func (r *trial) keepsUnchanged(table uint32) {
	if c := (raftlog.Condition{Relation: table, Index: r.tx.space.Index}); !slices.Contains(r.done.Conditions, c) {
		r.done.Conditions = append(r.done.Conditions, c)
	}
}
