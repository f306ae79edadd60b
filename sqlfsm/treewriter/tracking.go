package treewriter

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The list of a tracked build
//
// The list is a table with a row for each rowid whose indexed columns have changed since the build began, or since it has last caught up with that
// rowid. The first column has the name of the tracked table, and a Was for its value. The other columns have the old values, under their names in that table.
//
// So a row that is not listed has exactly its key in the build, and of a listed row the build has at most the key of these old values.

// ListSuffix ends the name of each list.
const ListSuffix = "_changed"

// Was says what a listed rowid has had.
type Was int64

const (
	WasFree    Was = iota // The rowid had no row.
	WasRow                // The row had the listed values.
	WasUnknown            // The table has changed in a way that the list could not follow.
)

// ListDefinition returns the statement that makes a list for some columns of a table.
func ListDefinition(name, table string, columns []string) string {
	return "CREATE TABLE " + name + " (" + strings.Join(append([]string{table}, columns...), ", ") + ")"
}

// list is one as its table sees it.
type list struct {
	tree   *storage.Tree
	places []int
}

// listsOf leaves out a list that has a dropped column. No entry can adopt its build.
func (s *schema) listsOf(t *table) (lists []list, err error) {
	for _, name := range s.lists {
		declared, err := s.conn.DeclaredTable(name)
		if err != nil {
			return nil, err
		} else if declared == nil || declared.Columns[0] != t.Tree.Name {
			continue
		}
		if places, ok := t.places(declared.Columns[1:]); ok {
			lists = append(lists, list{&declared.Tree, places})
		}
	}
	return lists, nil
}

// Lists returns the names of those of a table.
func (w *Writer) Lists(table string) (names []string, err error) {
	err = w.editing(func() error {
		if w.schema.lists == nil {
			return nil
		}
		t, err := w.schema.table(table)
		for i := 0; t != nil && i < len(t.lists); i++ {
			names = append(names, t.lists[i].tree.Name)
		}
		return err
	})
	return names, err
}

// Spoil keeps the builds of a table from ever catching up.
func (w *Writer) Spoil(table string) error {
	names, err := w.Lists(table)
	for i := 0; err == nil && i < len(names); i++ {
		err = w.editing(func() error { return w.enlist(&storage.Tree{Name: names[i]}, math.MinInt64, WasUnknown, nil) })
	}
	return err
}

func (w *Writer) track(t *table, row *Change) (err error) {
	for _, l := range t.lists {
		if err == nil && row.Old != nil && (row.moves() || !row.keeps(l.places)) {
			err = w.enlist(l.tree, row.OldRowID, WasRow, w.pick(row.Old, l.places))
		}
		if err == nil && (row.Old == nil || row.moves()) {
			err = w.enlist(l.tree, row.NewRowID, WasFree, nil)
		}
	}
	return err
}

func (w *Writer) enlist(list *storage.Tree, rowid int64, was Was, old []types.Value) error {
	listed, err := w.trees.Open(list)
	if err != nil {
		return err
	}
	if found, err := listed.FindRow(rowid); err != nil || found && was != WasUnknown {
		return err
	}
	return w.put(listed, append([]types.Value{types.IntValue(int64(was))}, old...))
}

// Build names the trees of a tracked build.
type Build struct {
	Table, List, Keys string
	Unique            bool
}

// CaughtUpParams is how many parameters a raftlog.OpCatchUpKeys has for each row.
const CaughtUpParams = 4

// CatchUp applies a raftlog.OpCatchUpKeys. A row that has changed once more stays in the list. It returns a key that a unique index would have twice, or nil.
func (w *Writer) CatchUp(b Build, params []types.Value) (duplicate []types.Value, err error) {
	err = w.editing(func() error {
		c, err := w.beginCatchUp(b)
		for ; err == nil && duplicate == nil && len(params) >= CaughtUpParams; params = params[CaughtUpParams:] {
			duplicate, err = c.row(params[0].Int64(), params[1], params[2:CaughtUpParams])
		}
		return err
	})
	return duplicate, err
}

// catchUp is one such operation.
type catchUp struct {
	*Writer
	unique          bool
	keys            *index
	rows            *storage.Rows
	listed, entries *sqlite.Editor
}

func (w *Writer) beginCatchUp(b Build) (c *catchUp, err error) {
	t, err := w.schema.table(b.Table)
	if t == nil {
		return nil, cmp.Or(err, error(ErrRefused))
	}
	c = &catchUp{Writer: w, unique: b.Unique}
	at := slices.IndexFunc(t.lists, func(l list) bool { return l.tree.Name == b.List })
	if c.keys, err = w.schema.index(b.Keys); c.keys == nil || at < 0 {
		return nil, cmp.Or(err, error(ErrRefused))
	}
	if c.rows, err = w.openKeys(&search{table: t, places: t.lists[at].places}); err != nil {
		return nil, err
	}
	if c.listed, err = w.trees.Open(t.lists[at].tree); err != nil {
		return nil, err
	}
	c.entries, err = w.trees.Open(&c.keys.Tree)
	return c, err
}

// row gives a row the second of two packed keys in the place of the first, if the row still has a hash.
func (c *catchUp) row(rowid int64, hash types.Value, packed []types.Value) (duplicate []types.Value, err error) {
	now, err := c.rows.Fetch(rowid)
	if err != nil || (now == nil) != hash.IsNull() || now != nil && c.hash(now) != hash.Int64() {
		return nil, err
	}
	old, hasOld := raftlog.Unpacked(packed[0])
	key, hasNew := raftlog.Unpacked(packed[1])
	if !hasOld || !hasNew {
		return nil, errMalformed
	}
	return c.replace(rowid, old, key)
}

// CatchUpCopies is CatchUp for all listed rows of a plain index, whose keys are some columns.
func (w *Writer) CatchUpCopies(b Build, columns []string) (duplicate []types.Value, err error) {
	err = w.editing(func() error {
		c, err := w.beginCatchUp(b)
		if err != nil {
			return err
		}
		list, err := w.schema.table(b.List)
		if err != nil {
			return err
		}
		places, ok := list.places(columns)
		if !ok {
			return errMalformed
		}
		for more := true; more && err == nil && duplicate == nil; {
			if more, err = c.listed.Seek(nil, false, false); more {
				duplicate, err = c.copy(list, places)
			}
		}
		return err
	})
	return duplicate, err
}

// copy catches up with the row at the cursor of the list. Its keys have some places there.
func (c *catchUp) copy(list *table, places []int) (duplicate []types.Value, err error) {
	rowid, listed := c.listed.RowID(), make([]types.Value, len(list.Columns))
	if err := c.listed.ReadRow(list.DeclaredTable, listed); err != nil {
		return nil, err
	}
	var old, key []types.Value
	switch Was(listed[0].Int64()) {
	case WasUnknown:
		return nil, ErrRefused
	case WasRow:
		old = types.CloneRow(c.pick(listed, places))
	}
	now, err := c.rows.Fetch(rowid)
	if err != nil {
		return nil, err
	} else if now != nil {
		copy(listed[1:], now)
		key = types.CloneRow(c.pick(listed, places))
	}
	return c.replace(rowid, old, key)
}

// replace takes a row from the list, and gives it a key in the place of its old one. Either may be nil.
func (c *catchUp) replace(rowid int64, old, key []types.Value) (duplicate []types.Value, err error) {
	if found, err := c.listed.FindRow(rowid); !found {
		return nil, err
	}
	if err := c.listed.Delete(); err != nil {
		return nil, err
	}
	for _, change := range []keyChange{{key: old, rowid: rowid, deletes: true}, {key: key, rowid: rowid}} {
		if change.key == nil {
			continue
		} else if len(change.key) != len(c.keys.Keys)-1 {
			return nil, errMalformed
		}
		if taken, err := c.writeEntry(c.entries, change); err != nil {
			return nil, err
		} else if taken && c.unique {
			return c.findRival(key, rowid)
		}
	}
	return nil, nil
}

// findRival returns the key of a row if another row has it that is not listed.
func (c *catchUp) findRival(key []types.Value, rowid int64) (duplicate []types.Value, err error) {
	err = c.eachWithKey(&c.keys.Tree, key, func(other int64) (bool, error) {
		listed, err := c.listed.FindRow(other)
		if !listed && other != rowid {
			duplicate = key
		}
		return duplicate == nil, err
	})
	return duplicate, err
}
