package descriptor

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Duplicate is the error for a key that a unique index would have twice.
type Duplicate struct {
	Index *catalog.Index
	Key   []types.Value
}

func (d *Duplicate) Error() string { return "duplicate key in index " + d.Index.Name }

// EachEntry gives take the entries that a b-tree should have, in order: each is a key and its rowid. It sorts in the space of env. wanted, unless
// it is nil, sees each row first, as in EachKey.
func (ix *Index) EachEntry(trees storage.Snapshot, env *builtin.Env, wanted func(rowid int64, key, row []types.Value) (bool, error), take func(entry []types.Value) error) error {
	kinds := make([]types.OID, len(ix.parts))
	for i, n := range ix.Definition.StoredOrder() {
		if part := &ix.parts[i]; !part.exact && part.null.IsNull() {
			kinds[i] = ix.Definition.Columns[n].Type
		}
	}
	sorted := newSorter(env, ix.Tree.Keys, kinds)
	defer sorted.close()
	err := ix.EachKey(trees, env, func(rowid int64, key, row []types.Value) error {
		if wanted != nil {
			if ok, err := wanted(rowid, key, row); !ok || err != nil {
				return err
			}
		}
		return sorted.add(key, rowid)
	})
	if err != nil {
		return err
	}
	unique := ix.Definition.Immediate()
	return sorted.drain(func(entry []types.Value, repeated bool) error {
		if repeated && unique && !slices.ContainsFunc(entry, types.Value.IsNull) {
			return &Duplicate{ix.Definition, sorted.last}
		}
		return take(entry)
	})
}

// sorter orders keys and their rowids as a tree does.
type sorter struct {
	rows *rowstore.Sorter
	keys []storage.Key
	// slots has an entry from its second value on.
	slots []types.Value
	// last is the key before the one that drain is at, and memory has its bytes.
	last   []types.Value
	memory []byte
}

// newSorter takes the types of the keys, by which it sorts faster. A type is 0 where the stored values are not all of it.
func newSorter(env *builtin.Env, keys []storage.Key, kinds []types.OID) *sorter {
	var by []rowstore.Key
	var kept []expr.Slot
	for i, key := range keys {
		order := expr.OrderBy(key.Compare)
		if kinds[i] != 0 {
			order = expr.OrderNamed(key.Collation, kinds[i])
		}
		kept = append(kept, expr.Slot(i+1))
		by = append(by, rowstore.Key{Slot: kept[i], Order: order, Desc: key.Desc, NullsFirst: !key.Desc})
	}
	rowid := expr.Slot(len(keys) + 1)
	sorting := rowstore.NewSorting(append(by, rowstore.Key{Slot: rowid}), expr.SlotsOf(append(kept, rowid)...))
	rows := &rowstore.Sorter{Budget: rowstore.Budget{Space: env.SpillSpace(), Meter: env.Meter()}, Sorting: sorting}
	return &sorter{rows: rows, keys: keys, slots: make([]types.Value, rowid+1)}
}

func (s *sorter) close() { s.rows.Close() }

// catch turns the panic by which the executor's parts fail into an error. It is for defer.
func catch(err *error) {
	if failure := recover(); failure != nil {
		*err = expr.ErrorOf(failure)
	}
}

func (s *sorter) add(key []types.Value, rowid int64) (err error) {
	defer catch(&err)
	s.slots[1+copy(s.slots[1:], key)] = types.IntValue(rowid)
	s.rows.Add(s.slots)
	return nil
}

// errUnsorted keeps a tree from being stored in an order in which nobody could search it.
var errUnsorted = pgerr.New(pgerr.InternalError, "the keys of an index were not sorted in its order")

// drain gives take all entries in order, and tells of each whether the one before has an equal key.
func (s *sorter) drain(take func(entry []types.Value, repeated bool) error) (err error) {
	defer catch(&err)
	entry, lastRow := s.slots[1:], int64(0)
	for s.rows.Sort(); s.rows.Next(s.slots); {
		order, rowid := s.compareLast(entry), entry[len(s.keys)].Int64()
		if order > 0 || order == 0 && rowid <= lastRow {
			return errUnsorted
		}
		if err := take(entry, order == 0); err != nil {
			return err
		}
		lastRow = rowid
		s.keep(entry[:len(s.keys)])
	}
	return nil
}

func (s *sorter) compareLast(entry []types.Value) (order int) {
	if s.last == nil {
		return -1
	}
	for i := 0; order == 0 && i < len(s.keys); i++ {
		order = s.keys[i].Order(&s.last[i], &entry[i])
	}
	return order
}

func (s *sorter) keep(key []types.Value) {
	s.last, s.memory = append(s.last[:0], key...), s.memory[:0]
	for i := range key {
		if n := len(key[i].Bytes); n > 0 {
			s.memory = append(s.memory, key[i].Bytes...)
			s.last[i].Bytes = s.memory[len(s.memory)-n:]
		}
	}
}
