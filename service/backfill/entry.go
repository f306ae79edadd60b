package backfill

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
)

// unfitRow is the error of the next row, for which an expression of the index fails.
type unfitRow struct{ error }

// nextEntry returns the entry that gives an index up to so many more rows, or nil if it lacks none.
func (f *Filler) nextEntry(ctx context.Context, cat *catalog.Catalog, def *catalog.Index, rows int) (*raftlog.Entry, error) {
	r, err := f.Store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Release()
	trees, err := r.Conn.BeginReading()
	if err != nil {
		return nil, err
	}
	defer trees.End(nil)
	table := cat.RelationByOID(def.Table)
	from, lacks, err := descriptor.Unfilled(trees, descriptor.PostingsTree(table, def))
	if !lacks || err != nil {
		return nil, err
	}
	p := piece{env: r.Env, from: types.IntValue(from)}
	if p.index, err = plan.DescribeIndex(cat, table, def); err != nil {
		return nil, err
	}
	replay.Equip(r.Env, cat)
	if err := p.read(trees, rows); err != nil {
		return nil, err
	}
	e := &raftlog.Entry{
		Rehearsed: true, Costly: true, Grows: true,
		Dependencies: []raftlog.Dependency{{Relation: table.OID, Version: raftlog.SchemaVersion(cat.VersionOf(table.OID))}},
	}
	for _, read := range p.ranges() {
		op := read.Operation()
		if op.Expect, err = r.Digest(&op); err != nil {
			return nil, err
		}
		e.Operations = append(e.Operations, op)
	}
	if e.Operations = append(e.Operations, sqlfsm.Unfilled(def.Physical, p.next)); p.terms.Sets > 0 {
		e.Operations = append(e.Operations, p.terms)
	}
	return e, nil
}

// piece is the rows of one entry.
type piece struct {
	index *descriptor.Index
	env   *builtin.Env
	// from and last bound their rowids. last is NULL if there is no row, and next if none follows.
	from, last, next types.Value
	terms            raftlog.Operation
}

// read computes the terms of up to so many rows.
func (p *piece) read(trees storage.Snapshot, most int) error {
	if most == 0 {
		p.next = p.from
		return nil
	}
	rows, err := p.index.Open(trees)
	if err != nil {
		return err
	}
	p.terms = new(raftlog.RowChanges).Write(raftlog.RowChange{Relation: p.index.Definition.Table, Tree: p.index.Tree.Name, Keys: true})
	var bytes int64
	more, err := rows.Seek([]types.Value{p.from}, false, false)
	for ; more; more, err = rows.Step(false) {
		if p.next = types.IntValue(rows.RowID()); most == 0 || p.terms.Sets > termsMax || bytes > bytesMax {
			return nil
		}
		if err := rows.Read(); err != nil {
			return err
		}
		entries, err := p.index.Entries(p.env, rows.Values)
		if err != nil && p.last.IsNull() {
			return unfitRow{err}
		} else if err != nil { // The next entry begins with that row.
			return nil
		}
		for _, entry := range entries {
			p.terms.Params, p.terms.Sets = append(append(p.terms.Params, p.next), entry...), p.terms.Sets+1
			bytes += descriptor.RecordBytes(entry)
		}
		p.last, p.next, most = p.next, types.Value{}, most-1
	}
	return err
}

// ranges are what the entry relies on: how far the index is filled, and the rows.
func (p *piece) ranges() []raftlog.Ranges {
	filled := raftlog.Ranges{Tree: p.index.Tree.Name, List: []raftlog.Range{{From: descriptor.UnfilledTerm, To: descriptor.UnfilledTerm}}}
	if p.last.IsNull() {
		return []raftlog.Ranges{filled}
	}
	rows := raftlog.Range{From: []types.Value{p.from}, To: []types.Value{p.last}}
	return []raftlog.Ranges{filled, {Tree: p.index.Tree.Table, Fields: p.index.ReadNames(), List: []raftlog.Range{rows}}}
}
