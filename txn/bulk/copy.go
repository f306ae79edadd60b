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
	"polyreme/txn/writebuffer"
)

// Copy is a table that goes ahead whole.
type Copy struct {
	Table   *descriptor.Table
	Indexes []*descriptor.Index
	// Definitions has those of all its trees, by their names.
	Definitions map[string]string
	// Trees show its rows under their lasting rowids.
	Trees storage.Snapshot
	// Unchanged are those of the indexes that are as in Stored, but for the entries of deleted rows. Their keys need not be computed and sorted.
	Unchanged []*descriptor.Index
	Stored    storage.Snapshot
	deleted   rowSet
}

// rowSet has a bit for each of some rowids, in groups of 64.
type rowSet map[int64]uint64

// rowGroupsMax bounds a rowSet to about 10 MB.
const rowGroupsMax = 1 << 18

func (s rowSet) has(rowid int64) bool { return s[rowid>>6]>>(rowid&63)&1 != 0 }
func (s rowSet) add(rowid int64)      { s[rowid>>6] |= 1 << (rowid & 63) }

// listDeleted finds the deleted rows among the versions of the table before some place. If these rows are too many, all keys have to be sorted after all.
func (c *Copy) listDeleted(rows *writebuffer.Table, end writebuffer.Seq) error {
	c.deleted = rowSet{}
	return rows.Scan(0, end, func(v *writebuffer.Version) error {
		if len(c.deleted) == rowGroupsMax {
			c.Unchanged = nil
		} else if v.Deleted() {
			c.deleted.add(v.RowID)
		}
		return nil
	})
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
	if slices.Contains(c.Unchanged, index) {
		return c.listStored(l, index.Tree, env)
	}
	take := func(record []types.Value) error { return l.Add(0, record...) }
	if index.Tree.Inverted {
		return index.EachPosting(c.Trees, env, take)
	}
	return index.EachEntry(c.Trees, env, nil, take)
}

// listStored lists the records of a stored index. Each has its keys, and then a rowid or a posting.
func (c Copy) listStored(l *Lister, index *storage.Tree, env *builtin.Env) error {
	entries, err := c.Stored.Open(index, storage.Fetching)
	if err != nil {
		return err
	}
	record := make([]types.Value, len(index.Keys)+1)
	more, err := entries.Seek(nil, false, false)
	for ; more; more, err = entries.Step(false) {
		if err := cmp.Or(env.Meter().Charge(entryWork), entries.Keys(record)); err != nil {
			return err
		} else if c.deleted.has(record[len(index.Keys)].Int64()) {
			continue
		}
		if err := l.Add(0, record...); err != nil {
			return err
		}
	}
	return err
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
