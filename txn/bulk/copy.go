package bulk

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// Copy is a table that goes ahead whole.
type Copy struct {
	Table   *descriptor.Table
	Indexes []*descriptor.Index
	// Definitions has those of all its trees, by their names.
	Definitions map[string]string
	// Trees show its rows under their lasting rowids.
	Trees storage.Snapshot
	// kept has the indexes whose stored entries are right for most rows. The keys of these rows need not be computed and sorted.
	kept map[*descriptor.Index]keptIndex
}

// AddCopies keeps the records of some tables and of their indexes, and returns the replacement that they are for, without its build. env computes
// and sorts the keys.
func (c *Content) AddCopies(copies []Copy, env *builtin.Env, pieceBytes int64) (r sqlfsm.Replacement, err error) {
	records := map[string]func(*Lister) error{}
	for _, table := range copies {
		name := table.Table.Tree.Name
		definition, columns := sqlite.RecordLayout(table.Definitions[name], table.Table.Names)
		r.Tables = append(r.Tables, table.Table.Relation.StoredTables()...)
		r.Trees = append(r.Trees, sqlite.Tree{Name: name, Definition: definition})
		records[name] = func(l *Lister) error { return table.listRows(l, columns, env) }
		for _, index := range table.Indexes {
			r.Trees = append(r.Trees, sqlite.Tree{Name: index.Tree.Name, Definition: table.Definitions[index.Tree.Name], Keyed: true})
			records[index.Tree.Name] = func(l *Lister) error { return table.listKeys(l, index, env) }
		}
	}
	slices.SortFunc(r.Trees, func(a, b sqlite.Tree) int { return cmp.Compare(a.Name, b.Name) })
	for n, tree := range r.Trees {
		l := &Lister{Tree: n, PieceBytes: pieceBytes, Take: c.Add}
		if err := records[tree.Name](l); err != nil {
			return r, err
		}
		if err := l.Flush(); err != nil {
			return r, err
		}
	}
	return r, nil
}

// listRows lists the records of the table, which have some columns. One without a name is NULL.
func (c Copy) listRows(l *Lister, columns []string, env *builtin.Env) error {
	stored := slices.DeleteFunc(storage.Named(columns...), func(c storage.Column) bool { return c.Name == "" })
	rows, err := storage.OpenRows(c.Trees, c.Table.Tree, stored, len(columns))
	if err != nil {
		return err
	}
	return rows.Each(func(rowid int64, record []types.Value) error {
		if err := env.Meter().Charge(entryWork); err != nil {
			return err
		}
		return l.Add(rowid, record...)
	})
}

func (c Copy) listKeys(l *Lister, index *descriptor.Index, env *builtin.Env) error {
	take := func(record []types.Value) error { return l.Add(0, record...) }
	if kept, ok := c.kept[index]; ok {
		return kept.each(index, env, take)
	} else if index.Tree.Inverted {
		return index.EachPosting(c.Trees, env, take)
	}
	return index.EachEntry(c.Trees, env, nil, take)
}

// Renumbered returns some trees in which a scan of a whole table gives other rowids.
func Renumbered(trees storage.Snapshot, rowid func(int64) int64) storage.Snapshot {
	return renumbered{trees, rowid}
}

type renumbered struct {
	storage.Snapshot
	rowid func(int64) int64
}

func (s renumbered) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	c, err := s.Snapshot.Open(tree, use)
	return renumberedCursor{c, s.rowid}, err
}

type renumberedCursor struct {
	storage.Cursor
	rowid func(int64) int64
}

func (c renumberedCursor) RowID() int64 { return c.rowid(c.Cursor.RowID()) }
