package treewriter

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// ErrUnknownCollation is within the error for a tree whose order this build does not know. Its node has to stop.
var ErrUnknownCollation = errors.New("no such collation")

// schema keeps what has been looked up in one version of sqlite_schema.
type schema struct {
	conn    *sqlite.Conn
	cookie  uint32
	tables  map[string]*table
	indexes map[string]*index
	keys    map[sqlite.DeclaredKey]*foreignKey
	changes map[*raftlog.RowChange]*boundChange
	// lists names those of all tracked builds.
	lists []string
}

func newSchema(conn *sqlite.Conn, cookie uint32) schema {
	return schema{
		conn: conn, cookie: cookie, tables: map[string]*table{}, indexes: map[string]*index{}, keys: map[sqlite.DeclaredKey]*foreignKey{},
		changes: map[*raftlog.RowChange]*boundChange{}, lists: conn.TablesEndingIn(ListSuffix),
	}
}

// table is a table with rowids.
type table struct {
	*sqlite.DeclaredTable
	// plain are the indexes whose keys are copies of columns, and that have all rows.
	plain []*index
	// ends are those of foreign keys.
	ends  []keyEnd
	lists []list
}

// index is a tree of keys.
type index struct {
	sqlite.DeclaredIndex
	// changes are not written yet.
	changes []keyChange
}

// hasPostings tells whether the index is an inverted one, which SQLite knows as a table.
func (ix *index) hasPostings() bool { return ix.Name == ix.Table }

// table returns the one with a name, or nil.
func (s *schema) table(name string) (*table, error) {
	if t, known := s.tables[name]; known {
		return t, nil
	}
	declared, err := s.conn.DeclaredTable(name)
	if declared == nil {
		return nil, err
	}
	t := &table{DeclaredTable: declared}
	for _, d := range t.Indexes {
		ix, err := s.index(d.Name)
		if err != nil {
			return nil, err
		} else if !ix.Partial && slices.Min(ix.Columns) >= 0 {
			t.plain = append(t.plain, ix)
		}
	}
	t.findEnds()
	if t.lists, err = s.listsOf(t); err == nil {
		s.tables[name] = t
	}
	return t, err
}

// index returns the one with a name, or nil.
func (s *schema) index(name string) (ix *index, err error) {
	if ix = s.indexes[name]; ix == nil {
		ix, err = loadIndex(s.conn, name)
		s.indexes[name] = ix
	}
	return ix, err
}

func loadIndex(conn *sqlite.Conn, name string) (*index, error) {
	declared := conn.DeclaredIndex(name)
	if declared == nil {
		return nil, nil
	}
	if err := findComparisons(declared.Keys); err != nil {
		return nil, err
	}
	return &index{DeclaredIndex: *declared}, nil
}

func findComparisons(keys []storage.Key) error {
	for i := range keys {
		if k := &keys[i]; k.Collation != "" {
			if k.Compare = builtin.CollationNamed(k.Collation); k.Compare == nil {
				return fmt.Errorf("%w: %s", ErrUnknownCollation, k.Collation)
			}
		}
	}
	return nil
}

// places returns where the records have some columns. ok is false if they lack one.
func (t *table) places(columns []string) (places []int, ok bool) {
	for _, name := range columns {
		places = append(places, slices.Index(t.Columns, name))
	}
	return places, !slices.Contains(places, -1)
}

// boundChange is a raftlog.RowChange with the places of its columns.
type boundChange struct {
	*raftlog.RowChange
	table    *table
	old, new []int
}

// boundChangesMax bounds those that are kept. Each decoder makes its own.
const boundChangesMax = 1024

func (s *schema) bind(op *raftlog.Operation) (*boundChange, error) {
	if c := s.changes[op.Change]; c != nil {
		return c, nil
	}
	t, err := s.table(cmp.Or(op.Change.Tree, op.Table))
	if t == nil || err != nil {
		return nil, cmp.Or(err, error(errMalformed))
	}
	old, hasOld := t.places(op.Change.Old)
	assigned, hasNew := t.places(op.Change.New)
	if !hasOld || !hasNew || t.RowID < 0 {
		return nil, errMalformed
	}
	if len(s.changes) == boundChangesMax {
		clear(s.changes)
	}
	s.changes[op.Change] = &boundChange{op.Change, t, old, assigned}
	return s.changes[op.Change], nil
}

// compareKeys orders the first values of two keys.
func compareKeys(order []storage.Key, a, b []types.Value) int {
	for i := range order {
		if result := order[i].Order(&a[i], &b[i]); result != 0 {
			return result
		}
	}
	return 0
}
