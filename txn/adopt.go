package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/writebuffer"
)

// One snapshot, seen through the newest schema
//
// What the snapshot lacks for that is in a write buffer of its own, which lies between the snapshot and the changes of the transaction. The log
// never gets it, and it ends with the snapshot.

// adoption is how a transaction sees its one state, and a STABLE function that of its query (pinned.go).
type adoption struct {
	// adopted has the tables and columns that others have made since, and the rows that are gone (obstacles.go). It is nil before the first.
	adopted *writebuffer.Buffer
	// emptied is plans.Snapshot.Emptied.
	emptied []uint32
	// computed is plans.Snapshot.Computed.
	computed map[uint32]map[string]types.Value
	// evicted has the tables with rows that are gone, as they were defined for the first of these.
	evicted map[uint32]*catalog.Relation
	// tooNew are the tables of the write buffer that have rows from after the snapshot, although PostgreSQL would not show these.
	tooNew []*writebuffer.Table
}

// adopting returns adoption.adopted of a state.
func (t *Transaction) adopting(s *state) *writebuffer.Buffer {
	if s.adopted == nil {
		s.adopted = t.newBuffer(false)
	}
	return s.adopted
}

// schema returns what a newer plan has to know of the state.
func (s *state) schema() plans.Snapshot {
	return plans.Snapshot{Catalog: s.catalog, Emptied: s.emptied, Computed: s.computed}
}

// noteEmptied looks at the tables that the transaction has locked for the first time, with the locks after the first n. Of those
// that were truncated or rewritten since its snapshot it sees no rows.
func (k *keptSnapshot) noteEmptied(ctx context.Context, n int) error {
	t := k.tx
	if t.state == nil || !t.repeatableRead() || !t.node.Store.Changed([]uint32{catalog.PgClassOID}, t.state.Index) {
		return nil
	}
	held := t.locks.Items()
	for _, it := range held[n:] {
		table := it.Key.Relation
		if it.Key.Scope != locks.WholeTable || slices.Contains(t.state.emptied, table) || !t.node.Store.Changed([]uint32{table}, t.state.Index) ||
			slices.ContainsFunc(held[:n], func(earlier locks.Item) bool { return earlier.Key == it.Key }) {
			continue
		}
		if err := t.examine(ctx, t.state, table); err != nil {
			return err
		}
	}
	return nil
}

// examine finds out whether a table was truncated or rewritten since a state, and what the defaults of its new columns have given its old rows.
// Only the newest stored definition has these values.
func (t *Transaction) examine(ctx context.Context, s *state, table uint32) error {
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	is, err := newest.Filenode(table)
	if err != nil {
		return err
	}
	if s.computed == nil {
		s.computed = map[uint32]map[string]types.Value{}
	}
	if s.computed[table], err = newest.Missing(catalog.TablePhysical(table)); err != nil {
		return err
	}
	return t.watching(ctx, s, func() error {
		was, err := s.Filenode(table)
		if was != 0 && is != 0 && (is-was)%catalog.FilenodeStep != 0 {
			s.emptied = append(s.emptied, table)
		}
		return err
	})
}

// plan has the plan of p fit the one state that the transaction sees.
func (k *keptSnapshot) plan(ctx context.Context, p *Portal) error {
	t, s := k.tx, k.tx.state.schema()
	if !t.changesSchema() && p.Plan.Version <= s.Catalog.Version {
		if err := t.Refresh(ctx, p, s.Catalog); err != nil {
			return err
		}
	}
	if s.Serves(p.Plan, t.committedUnder(p.Plan.Catalog)) {
		return t.adopt(t.state, p.Plan.Catalog, p.Plan.Touches)
	} else if !s.Allows(p.Plan) {
		return errSchemaConflict()
	}
	err := t.Refresh(ctx, p, s.Catalog)
	if plans.MayBeStale(err) { // others have made it since, or it is no more what it was
		return errSchemaConflict()
	}
	return err
}

// outlivesSchema tells whether a state may be seen through a newer schema than its own.
func (t *Transaction) outlivesSchema(s *state) bool {
	return s == t.state && t.hasSnapshot() || s != nil && s.borrowed
}

// oldNulls returns those tables of a statement in which a state may have rows from before a NOT NULL constraint.
func (t *Transaction) oldNulls(s *state, p *plans.Plan) (tables []uint32) {
	if !t.outlivesSchema(s) || s.catalog == p.Catalog {
		return nil
	}
	for _, oid := range p.ReadsRelations {
		was, is := s.catalog.RelationByOID(oid), p.Catalog.RelationByOID(oid)
		isStricter := func(c *catalog.Column) bool {
			old := was.ColumnByNum(c.Num)
			return c.NotNull && (old == nil || !old.NotNull)
		}
		if was != nil && is != nil && slices.ContainsFunc(is.Columns, isStricter) && t.node.Store.Changed([]uint32{oid}, s.Index) {
			tables = append(tables, oid)
		}
	}
	return tables
}

// committedUnder returns a catalog of the transaction without its own DDL.
func (t *Transaction) committedUnder(cat *catalog.Catalog) *catalog.Catalog {
	return cmp.Or(t.changes.Schema().Base, cat.Replicated())
}

// adopt has a state show some tables as a catalog defines them.
func (t *Transaction) adopt(s *state, cat *catalog.Catalog, tables []uint32) (err error) {
	if cat = t.committedUnder(cat); cat.Version <= s.catalog.Version && s.emptied == nil {
		return nil
	}
	for i := 0; err == nil && i < len(tables); i++ {
		switch was, is := s.catalog.RelationByOID(tables[i]), cat.RelationByOID(tables[i]); {
		case is == nil || !is.Stored() || is.System || s.adopted.Table(is.Physical).Created():
		case s.schema().Lacks(is):
			_, err = t.adopting(s).Create(is.Physical)
		case len(is.Columns) > len(was.Columns):
			err = t.adoptColumns(s, is, is.Columns[len(was.Columns):])
		}
	}
	return err
}

func (t *Transaction) adoptColumns(s *state, table *catalog.Relation, added []*catalog.Column) error {
	rows, err := t.adopting(s).Open(table.Physical)
	for i := 0; err == nil && i < len(added); i++ {
		c := added[i]
		missing, inCatalog := s.computed[table.OID][c.Physical], c.Missing != catalog.MissingUnknown
		if c.Dropped || rows.Added(c.Physical) || !inCatalog && missing.IsNull() {
			continue
		} else if inCatalog {
			missing, err = ddl.MissingValue(c)
			missing = descriptor.NewTable(table).Field(c.Physical).Stored(missing, t.Format())
		}
		if err == nil {
			err = rows.AddField(c.Physical, missing)
		}
	}
	return err
}

// adoptNewestRows has the snapshot show the rows that a table has in a newer state. PostgreSQL would have rewritten that table, and shows
// these rows afterwards.
func (k *keptSnapshot) adoptNewestRows(ctx context.Context, newest *state, table uint32) error {
	if !k.tx.hasSnapshot() || newest.catalog.RelationByOID(table) == nil || !k.tx.node.Store.Changed([]uint32{table}, k.tx.state.Index) {
		return nil
	}
	stored := descriptor.NewTable(newest.catalog.RelationByOID(table))
	copied, err := k.tx.adopting(k.tx.state).Create(stored.Tree.Name)
	if err != nil {
		return err
	}
	if err := k.tx.adopting(k.tx.state).Bind(catalog.GonePhysical(table), nil); err != nil {
		return err
	}
	return resultset.Source{Reader: newest.Reader}.Read(func(trees storage.Snapshot) error {
		rows, err := stored.Open(trees)
		if err != nil {
			return err
		}
		fields := copied.Fields(stored.Names)
		return rows.Each(func(rowid int64, row []types.Value) error {
			if err := context.Cause(ctx); err != nil {
				return err
			}
			return copied.Insert(&writebuffer.Change{RowID: rowid, Fields: fields, Values: row})
		})
	})
}

// noteRewritten comes before a table is bound to the rows that DDL has made of its newest ones. Where PostgreSQL would have
// rewritten the table, too, it shows these rows.
func (k *keptSnapshot) noteRewritten(p *plans.Plan, r changeset.Rewritten) {
	t := k.tx
	table := r.Table.Relation
	if !t.hasSnapshot() || table.IsTemporary() || slices.Contains(p.Refiled, table.OID) {
		return
	}
	if old := t.changes.Table(table); slices.Contains(t.state.tooNew, old) || !old.Created() && t.node.Store.Changed([]uint32{table.OID}, t.state.Index) {
		t.state.tooNew = append(t.state.tooNew, r.Rows)
	}
}

// showsTooNew tells whether a statement would search one of these tables.
func (v view) showsTooNew(p *plans.Plan) bool {
	return v.state.tooNew != nil && !p.InsertsValues() && slices.ContainsFunc(p.ReadsRelations, func(table uint32) bool {
		return slices.Contains(v.state.tooNew, v.at.rows.Table(catalog.TablePhysical(table)))
	})
}
