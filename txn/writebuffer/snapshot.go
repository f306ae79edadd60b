package writebuffer

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec/storage"
)

// Schema is what a reader knows about the indexes that it opens.
type Schema interface {
	Keys(index *storage.Tree) (Keys, error)
	// Outdated tells whether others have changed the table of an index since the stored snapshot. The tree of an added index has the
	// newest stored rows, and so does not serve such a snapshot.
	Outdated(index *storage.Tree) bool
	// Version returns a number that two stored snapshots have in common only if a tree is the same in both.
	Version(tree *storage.Tree) uint64
}

// Snapshot is a storage.Snapshot with the changes of a view.
type Snapshot struct {
	storage.Snapshot
	view    View
	schema  Schema
	cursors []*cursor
}

// Over lays the view over a snapshot.
func (v View) Over(under storage.Snapshot, schema Schema) *Snapshot {
	return &Snapshot{Snapshot: under, view: v, schema: schema}
}

// Stored returns the snapshot that lies under all views of some trees.
func Stored(trees storage.Snapshot) storage.Snapshot {
	if s, merged := trees.(*Snapshot); merged {
		return Stored(s.Snapshot)
	}
	return trees
}

func (s *Snapshot) tableOf(tree *storage.Tree) *Table {
	return s.view.Table(cmp.Or(tree.Table, tree.Name))
}

// Has implements storage.Snapshot.
func (s *Snapshot) Has(tree *storage.Tree) bool {
	switch t := s.tableOf(tree); {
	case t.Created():
		return true
	case t != nil && t.indexes[tree.Name].isAdded():
		return !s.schema.Outdated(tree)
	}
	return s.Snapshot.Has(tree)
}

// Open implements storage.Snapshot.
func (s *Snapshot) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	t := s.tableOf(tree)
	if t == nil {
		return s.Snapshot.Open(tree, use)
	}
	c, err := s.open(t, tree, use)
	if err != nil {
		return nil, err
	}
	if s.cursors = append(s.cursors, c); !tree.Inverted {
		return c, nil
	}
	p := &pending{Cursor: c.stored, terms: c}
	if c.stored = nil; p.Cursor == nil {
		p.Cursor = &cursor{snapshot: s, table: &Table{numbers: map[string]int{}}, tree: tree, own: iterator{tree: noEntries}}
	}
	return p, nil
}

// noEntries is a tree that stays empty.
var noEntries = &tree{keys: termOrder}

func (s *Snapshot) open(t *Table, tree *storage.Tree, use storage.Use) (*cursor, error) {
	c, err := s.openOwn(t, tree, use)
	if err == nil && !t.created && !t.indexes[tree.Name].isAdded() {
		c.stored, err = s.Snapshot.Open(tree, use)
	}
	return c, err
}

// openOwn returns a cursor that has only the buffer's side.
func (s *Snapshot) openOwn(t *Table, tree *storage.Tree, use storage.Use) (c *cursor, err error) {
	c = &cursor{snapshot: s, table: t, tree: tree, use: use, own: iterator{tree: &t.rows, end: s.view.end}, versions: versionReader{buffer: t.buffer}}
	if tree.Keys != nil {
		c.own.tree, err = s.catchUp(t, tree)
	}
	return c, err
}

// Scans tells for each cursor so far how many entries it has given that the stored snapshot has not counted. merged tells that a stored
// cursor has had a part in the scan.
func (s *Snapshot) Scans(tell func(tree *storage.Tree, use storage.Use, merged bool, rows int64)) {
	for _, c := range s.cursors {
		tell(c.tree, c.use, c.stored != nil || c.tree.Inverted, c.given)
	}
	if under, stacked := s.Snapshot.(*Snapshot); stacked {
		under.Scans(tell)
	}
}

// pending implements storage.Pending.
type pending struct {
	storage.Cursor
	terms *cursor
}

func (p *pending) Terms() []storage.Cursor {
	if under, stacked := p.Cursor.(storage.Pending); stacked {
		return append(under.Terms(), p.terms)
	}
	return []storage.Cursor{p.terms}
}

func (p *pending) Hides(rowid int64) (bool, error) {
	_, hides, err := p.terms.table.versionOf(rowid, p.terms.own.end)
	return hides, err
}

// Stack is some views that lie on each other, the lowest first.
type Stack []View

// With returns the stack with one more view, which it takes over.
func (s Stack) With(v View) Stack {
	if v.buffer == nil {
		return s
	}
	return append(s, v)
}

// Over is View.Over for each.
func (s Stack) Over(under storage.Snapshot, schema Schema) storage.Snapshot {
	for _, v := range s {
		under = v.Over(under, schema)
	}
	return under
}

// Changes tells whether one of the views may show a table otherwise than it is stored.
func (s Stack) Changes(table string) bool {
	return slices.ContainsFunc(s, func(v View) bool { return v.Table(table) != nil })
}

// Release releases all.
func (s Stack) Release() {
	for _, v := range s {
		v.Release()
	}
}
