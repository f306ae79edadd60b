package treewriter

import (
	"slices"
	"strings"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Foreign keys
//
// A row that gets a key which refers to another, and a row that loses a key to which others may refer, each raise a doubt. A doubt is cleared as soon as
// a parent has the key, or its child has it no more. Actions need no work, since what they have done is among the rows of the entry.

// keyEnd is a foreign key as one of its tables sees it.
type keyEnd struct {
	key     sqlite.DeclaredKey
	ofChild bool
	places  []int
}

func (t *table) findEnds() {
	add := func(key sqlite.DeclaredKey, columns string, ofChild bool) {
		if places, ok := t.places(strings.Split(columns, ",")); ok {
			t.ends = append(t.ends, keyEnd{key, ofChild, places})
		}
	}
	for _, key := range t.Parents {
		add(key, key.From, true)
	}
	for _, key := range t.Children {
		add(key, key.To, false)
	}
}

// doubts are those at one end of a foreign key.
type doubts struct {
	*keyEnd
	list []doubt
	// moved tells that children have got other rowids, so that any row with the key counts.
	moved bool
}

type doubt struct {
	key []types.Value
	// rowid is that of the child. Another row with the key may be an old orphan, which does not count.
	rowid int64
	// found is the result of the last search.
	found bool
}

// doubt raises those of a change.
func (w *Writer) doubt(t *table, row *Change) {
	for i := range t.ends {
		end, values := &t.ends[i], row.Old
		if end.ofChild {
			values = row.New
		}
		if values == nil || row.keeps(end.places) {
			if end.ofChild && row.moves() {
				w.doubtsAt(end).moved = true
			}
			continue
		}
		if key := w.pick(values, end.places); !slices.ContainsFunc(key, types.Value.IsNull) {
			d := w.doubtsAt(end)
			d.list = append(d.list, doubt{key: w.memory.clone(key), rowid: row.NewRowID})
		}
	}
}

func (w *Writer) doubtsAt(end *keyEnd) *doubts {
	for i, d := range slices.Backward(w.doubts) {
		if d.keyEnd == end || d.ofChild == end.ofChild && d.key == end.key {
			return &w.doubts[i]
		}
	}
	w.doubts = append(w.doubts, doubts{keyEnd: end})
	return &w.doubts[len(w.doubts)-1]
}

// clearDoubts leaves those that are violations now.
func (w *Writer) clearDoubts() error {
	for i := range w.doubts {
		d := &w.doubts[i]
		key, err := w.schema.foreignKey(d.key)
		if key == nil { // The entry has dropped it.
			d.list = nil
		} else {
			err = w.test(key, d)
		}
		if err != nil {
			return err
		}
		for n := range d.list {
			d.list[n].key = types.CloneRow(d.list[n].key)
		}
	}
	w.doubts = slices.DeleteFunc(w.doubts, func(d doubts) bool { return len(d.list) == 0 })
	return nil
}

func (w *Writer) test(key *foreignKey, d *doubts) error {
	w.observer.Searched(d.key.Parent)
	w.observer.Searched(d.key.Child)
	slices.SortFunc(d.list, func(a, b doubt) int { return compareKeys(key.parents.order, a.key, b.key) })
	err := w.findAll(&key.parents, d.list)
	if err != nil {
		return err
	}
	d.list = slices.DeleteFunc(d.list, func(d doubt) bool { return d.found })
	if !d.ofChild || d.moved {
		err = w.findAll(&key.children, d.list)
	} else {
		for i := 0; err == nil && i < len(d.list); i++ {
			d.list[i].found, err = w.rowHas(&key.children, d.list[i].rowid, d.list[i].key)
		}
	}
	d.list = slices.DeleteFunc(d.list, func(d doubt) bool { return !d.found })
	return err
}

// foreignKey says how the rows at both ends are found.
type foreignKey struct{ parents, children search }

// foreignKey returns nil for one that the schema does not have.
func (s *schema) foreignKey(declared sqlite.DeclaredKey) (*foreignKey, error) {
	if key := s.keys[declared]; key != nil {
		return key, nil
	}
	child, err := s.table(declared.Child)
	if child == nil || !slices.Contains(child.Parents, declared) {
		return nil, err
	}
	parent, err := s.table(declared.Parent)
	if parent == nil {
		return nil, err
	}
	from, _ := child.places(strings.Split(declared.From, ","))
	to, ok := parent.places(strings.Split(declared.To, ","))
	if !ok {
		return nil, nil
	}
	order := make([]storage.Key, len(to))
	for i, place := range to { // The referenced column decides which values are equal.
		order[i].Collation = parent.Collations[place]
	}
	if err := findComparisons(order); err != nil {
		return nil, err
	}
	s.keys[declared] = &foreignKey{s.newSearch(parent, to, order), s.newSearch(child, from, order)}
	return s.keys[declared], nil
}
