// Package catalogrows shows the DDL of a transaction, and the local relations of its session, in the system catalogs.
//
// DDL is an edit of the catalog in memory, and most transactions never ask for its rows. So these are made only when a query is about to
// read a system catalog. They go into a write buffer of their own, which that query merges with its snapshot as any other. The log
// does not get them from there: the edits may yet be laid over the DDL of others, and the rows are then made anew.
package catalogrows

import (
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/changeset"
	"polyreme/txn/local"
	"polyreme/txn/writebuffer"
)

// Content is what the system catalogs are to show.
type Content struct {
	// Stored is the last entry that has changed the system catalogs of the snapshot.
	Stored raftlog.Index
	// Schema is the version of the snapshot's catalog.
	Schema     uint64
	Statements []*changeset.Statement
	Local      *local.State
}

// Rows keeps the rows of the last Content, to which the next one mostly adds. The zero value is ready.
type Rows struct {
	// buffer is never in a file, so it needs no Close while queries still read it.
	buffer *writebuffer.Buffer
	stored raftlog.Index
	// followed is Content.isFollowed for the snapshot in which the buffer has found its rows.
	followed bool
	// statements is how many the buffer has, and last is the last of them.
	statements int
	last       *changeset.Statement
	local      *local.State
}

// View returns one that shows some content over a snapshot. cat has the definitions of the system catalogs.
func (r *Rows) View(c Content, cat *catalog.Catalog, under storage.Snapshot, schema writebuffer.Schema) (writebuffer.View, error) {
	if !r.leadsTo(c) {
		*r = Rows{buffer: writebuffer.New(new(spill.Space), math.MaxInt64)}
	}
	r.stored, r.followed = c.Stored, c.isFollowed()
	var operations []catalog.Op
	for _, st := range c.Statements[r.statements:] {
		if st.Plan.Replica != nil { // The same rows are about to come again.
			operations, r.local = append(operations, local.Show(st.Plan.Catalog, r.local, nil)...), nil
		}
		for _, op := range st.Plan.Ops {
			operations = append(operations, catalog.Op{Params: op.Params, Rows: op.Rows})
		}
		r.statements, r.last = r.statements+1, st
	}
	if r.local != c.Local {
		operations, r.local = append(operations, local.Show(cat, r.local, c.Local)...), c.Local
	}
	e := editor{r.buffer, cat, &cursors{Snapshot: under, open: map[string][]storage.Cursor{}}, schema}
	for _, op := range operations {
		if err := e.apply(op); err != nil {
			r.buffer = nil
			return writebuffer.View{}, err
		}
	}
	return r.buffer.View(), nil
}

// leadsTo tells whether some content only adds to the buffer. Others have changed none of its stored rows if the
// transaction has followed their DDL and has kept its statements.
func (r *Rows) leadsTo(c Content) bool {
	if r.buffer == nil || r.statements > len(c.Statements) || r.statements > 0 && c.Statements[r.statements-1] != r.last {
		return false
	}
	return r.stored == c.Stored || r.stored < c.Stored && r.followed && c.isFollowed()
}

// isFollowed tells whether the DDL of the transaction lies on the catalog of the snapshot.
func (c Content) isFollowed() bool {
	if len(c.Statements) == 0 {
		return false
	}
	base := c.Statements[len(c.Statements)-1].Schema.Base
	return base != nil && base.Version == c.Schema
}

// editor changes rows of the system catalogs in a buffer.
type editor struct {
	buffer  *writebuffer.Buffer
	catalog *catalog.Catalog
	under   *cursors
	schema  writebuffer.Schema
}

// firstRowID is that of the first new row in a catalog that has no OIDs. It is beyond all stored ones.
const firstRowID = 1 << 46

func (e editor) apply(op catalog.Op) error {
	if op.Rows == nil {
		return nil
	}
	change, table := op.Rows, e.catalog.Relation(catalog.PgCatalogOID, op.Rows.Table)
	if table == nil { // It is one of Polyreme's own, which no query can name.
		return nil
	}
	rows, err := e.buffer.Open(table.Physical)
	if err != nil {
		return err
	}
	for params := range slices.Chunk(op.Params, change.Width()) {
		found, err := e.find(table, change, params)
		if err == nil && change.Action == rowedit.Insert && found == nil {
			err = insert(rows, table, slices.Concat(change.Set, change.Where), params)
		}
		for i := 0; err == nil && i < len(found); i++ {
			switch found[i].Fields = rows.Fields(change.Set); change.Action {
			case rowedit.Update:
				err = rows.Update(&found[i])
			case rowedit.Delete:
				err = rows.Delete(&found[i])
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func insert(rows *writebuffer.Table, table *catalog.Relation, columns []string, values []types.Value) error {
	c := writebuffer.Change{RowID: max(rows.LastRowID()+1, firstRowID), Fields: rows.Fields(columns), Values: slices.Clip(values[:len(columns)])}
	for _, column := range table.Columns {
		if at := slices.Index(columns, column.Physical); at < 0 {
			c.Fields, c.Values = append(c.Fields, rows.Field(column.Physical)), append(c.Values, catalog.DefaultIn(table, column))
		} else if column.Physical == table.RowID {
			c.RowID = values[at].Int64()
		}
	}
	return rows.Insert(&c)
}

// find returns the rows that a change is for, with their new values. It finds none for a change without Where.
func (e editor) find(table *catalog.Relation, change *rowedit.Edit, params []types.Value) (found []writebuffer.Change, err error) {
	if len(change.Where) == 0 {
		return nil, nil
	}
	view, given, wanted := e.buffer.View(), params[:len(change.Set)], params[len(change.Set):][:len(change.Where)]
	defer view.Release()
	e.under.reuse()
	trees, columns := view.Over(e.under, e.schema), change.Where
	if change.Rule != rowedit.Given {
		columns = slices.Concat(columns, change.Set[:1])
	}
	rows, err := storage.OpenRows(trees, &storage.Tree{Name: table.Physical}, storage.Named(columns...), len(columns))
	if err != nil {
		return nil, err
	}
	tree, prefix := e.path(table, change.Where, wanted)
	entries, err := trees.Open(tree, storage.Fetching)
	if err != nil {
		return nil, err
	}
	more, err := storage.Find(entries, prefix) // A cursor of the buffer stops at the end of that prefix.
	for ; more; more, err = entries.Step(false) {
		row, err := rows.Fetch(entries.RowID())
		if err != nil {
			return nil, err
		} else if row == nil || !slices.EqualFunc(row[:len(wanted)], wanted, types.Value.Identical) {
			continue
		}
		c := writebuffer.Change{RowID: entries.RowID(), Values: slices.Clone(given)}
		changes := true
		if change.Rule != rowedit.Given {
			c.Values[0], changes = change.Rule.Next(row[len(wanted)], given[0])
		}
		if changes {
			found = append(found, c)
		}
	}
	return found, err
}

// path returns the best tree for the rows that have some values, and what their entries begin with there.
func (e editor) path(table *catalog.Relation, columns []string, values []types.Value) (best *storage.Tree, prefix []types.Value) {
	best, columns = &storage.Tree{Name: table.Physical}, columns[:min(len(columns), rowedit.SearchedMax)]
	if at := slices.Index(columns, table.RowID); at >= 0 {
		return best, values[at:][:1]
	}
	for _, index := range table.Indexes {
		var known []types.Value
		for _, key := range index.Columns {
			at := slices.Index(columns, table.ColumnByNum(key.Num).Physical)
			if at < 0 {
				break
			}
			known = append(known, values[at])
		}
		if len(known) > len(prefix) && index.Physical != "" {
			best, prefix = descriptor.IndexTree(e.catalog, table, index), known
		}
	}
	return best, prefix
}

// cursors gives the stored cursors of one search to the next. A snapshot closes none before its end.
type cursors struct {
	storage.Snapshot
	open map[string][]storage.Cursor
	used []string
}

func (c *cursors) reuse() { c.used = c.used[:0] }

// Open implements storage.Snapshot.
func (c *cursors) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	n := 0
	for _, name := range c.used {
		if name == tree.Name {
			n++
		}
	}
	if c.used = append(c.used, tree.Name); n == len(c.open[tree.Name]) {
		cursor, err := c.Snapshot.Open(tree, use)
		if err != nil {
			return nil, err
		}
		c.open[tree.Name] = append(c.open[tree.Name], cursor)
	}
	return c.open[tree.Name][n], nil
}
