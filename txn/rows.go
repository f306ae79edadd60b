package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
)

// The way of rows to the table writer (package tablewriter), and of its verdicts to the client

// Rowset says how the rows of one change of a statement are written.
type Rowset struct {
	// Portal has the part of the plan that writes.
	Portal *Portal
	Change *plan.RowChange
	// Tally is that of the whole statement.
	Tally *tablewriter.Tally
}

// Change stores the rows that fill adds to a batch, and returns their changes. If it fails for a key, it has stored none. fill may run several times.
func (t *Transaction) Change(ctx context.Context, s Rowset, fill func(*tablewriter.Batch) error) ([]tablewriter.Change, error) {
	defer t.aside()()
	p := s.Portal
	if err := t.reachDrawn(ctx, p.Plan); err != nil {
		return nil, err
	}
	host := t.newWriterHost(p)
	if err := host.prepare(ctx); err != nil {
		return nil, err
	}
	return t.writeBatch(ctx, host, s.Tally, t.statementOf(p, s.Change), fill)
}

// statementOf tells the table writer about a change, which a part of the plan writes.
func (t *Transaction) statementOf(p *Portal, c *plan.RowChange) *tablewriter.Statement {
	s := &tablewriter.Statement{
		Table: c.Relation.OID, Unread: c.Unread, Arbiters: c.Arbiters, OnlyInserts: c.Event == catalog.OnInsert, RivalMode: locks.AwaitChange,
		Describe:   func() (*descriptor.Table, []uint32) { return p.Plan.Table, p.Plan.Keys },
		ListsNamed: t.attempt.isOptimistic() && p.Plan.NamesDrawnKey && plans.Lockable(c.Relation),
	}
	if p.Plan.LocksRivals && p.Plan.Rekeys {
		s.RivalMode = locks.ForUpdate
	} else if p.Plan.LocksRivals {
		s.RivalMode = locks.ForNoKeyUpdate
	}
	keys := c.Keys
	if c.AllParents != nil && t.changes.Table(c.Relation) != nil { // It may meet rows of its own.
		keys = c.AllParents
	}
	for i := range keys {
		if k := &keys[i]; !k.Referenced && !c.ChecksLate && !t.Deferred.Defers(k.Constraint) {
			s.References = append(s.References, tablewriter.Reference{Constraint: k.Constraint.OID, Columns: k.Places})
		}
	}
	return s
}

func (t *Transaction) writeBatch(ctx context.Context, host *writerHost, tally *tablewriter.Tally, s *tablewriter.Statement, fill func(*tablewriter.Batch) error) ([]tablewriter.Change, error) {
	w, err := t.tableWriter(ctx, host, tally)
	if err != nil {
		return nil, err
	}
	changes, err := w.Write(ctx, s, fill)
	if d, ok := errors.AsType[*tablewriter.Duplicate](err); ok {
		return nil, t.duplicate(ctx, host.portal.Plan, d)
	}
	return changes, asConflict(err)
}

func (t *Transaction) tableWriter(ctx context.Context, host *writerHost, tally *tablewriter.Tally) (*tablewriter.Writer, error) {
	cat, err := t.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	t.foreignKeys.Use(cat)
	w := &tablewriter.Writer{Host: host, Locks: t.locks, Keys: &t.foreignKeys, Tally: tally, Version: t.RowVersion(), OneSnapshot: t.oneSnapshot()}
	w.Format = t.Format()
	if host.portal != nil {
		w.Env = t.FormulaEnv(ctx, host.portal.Plan.Catalog)
	}
	return w, nil
}

// duplicate returns the client's error for a key that is taken.
func (t *Transaction) duplicate(ctx context.Context, p *plans.Plan, d *tablewriter.Duplicate) error {
	if d.Unseen && t.comparesReads() { // If the transaction has read that the key is free, it gets 40001.
		if err := t.reads.recheckOnNewest(ctx); err != nil {
			return err
		}
	}
	return p.Duplicate(p.Catalog, d.Index, d.Key, t.ValueEnv(p.Catalog))
}

// asConflict turns the conflicts of the table writer into the client's errors. Other errors stay as they are.
func asConflict(err error) error {
	switch {
	case errors.Is(err, tablewriter.ErrUpdated):
		return rowlocks.ErrUpdated()
	case errors.Is(err, tablewriter.ErrDeleted):
		return rowlocks.ErrDeleted()
	}
	return err
}

// StoredRow returns the columns of the row at a place, or nil.
func (t *Transaction) StoredRow(ctx context.Context, table *descriptor.Table, place int64) ([]types.Value, error) {
	defer t.aside()()
	w, err := t.tableWriter(ctx, t.newWriterHost(nil), nil)
	if err != nil {
		return nil, err
	}
	return w.Fetch(ctx, table, place)
}

// fill stores the rows of the query of CREATE TABLE AS or REFRESH, which are the first parameter after the client's, and counts them.
func (t *Transaction) fill(ctx context.Context, p *Portal) (count int64, err error) {
	table, tally := p.Plan.Fill.Table, new(tablewriter.Tally)
	s := &tablewriter.Statement{Table: table.Relation.OID, OnlyInserts: true, Describe: func() (*descriptor.Table, []uint32) { return table, nil }}
	host := t.newWriterHost(p)
	given := table.Columns + len(table.Relation.HiddenColumns())
	width := max(given, 1) // The query of a table without columns has one.
	store := func(list types.Value) error {
		values, _ := builtin.RowValues(list.Clone())
		for some := range slices.Chunk(values, width*tablewriter.RowsMax) {
			changes, err := t.writeBatch(ctx, host, tally, s, func(b *tablewriter.Batch) error {
				b.Grow(len(some) / width)
				for row := range slices.Chunk(some, width) {
					if err := b.Add(tablewriter.Row{New: row[:table.Columns], Hidden: row[table.Columns:given]}); err != nil {
						return err
					}
				}
				return nil
			})
			if err != nil {
				return err
			}
			count += int64(len(changes))
		}
		return nil
	}
	if rows := p.Params[len(p.Plan.Params)]; builtin.IsSpooled(rows) {
		err = builtin.EachList(t.Space(), rows, store)
	} else {
		err = store(rows)
	}
	return count, err
}
