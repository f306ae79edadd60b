package descriptor

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// EXCLUDE constraints and deferrable keys
//
// The index of one is a b-tree that has the columns with = first. So the rows that may conflict with a key follow each other there.

// Conflict is two rows that must not be in a table together. Their keys are in the order of the constraint's columns.
type Conflict struct {
	Keys [2][]types.Value
	Rows [2]int64
}

// byNeighbours tells whether the operators of an index are =, but for one && of ranges. Where any two of its rows conflict, so do two that
// follow each other, and one of these is new.
func byNeighbours(i *catalog.Index) bool {
	others := i.StoredOrder()[equalKeys(i):]
	return len(others) == 1 && i.OperatorName(others[0]) == "&&" && builtin.OperatorByOID(i.Excludes[others[0]]).Left == types.AnyrangeOID
}

// equalKeys counts the columns of an index that are compared by =.
func equalKeys(i *catalog.Index) (count int) {
	for n := range i.Columns {
		if i.OperatorName(n) == "=" {
			count++
		}
	}
	return count
}

// Excluder searches the index of such a constraint in one state.
type Excluder struct {
	index   *Index
	entries storage.Cursor
	env     *builtin.Env
	// columns is catalog.Index.StoredOrder.
	columns []int
	// pair has the two keys that are compared, and found is memory for one as it is stored.
	pair, found []types.Value
}

// Excluder returns that of the index.
func (ix *Index) Excluder(trees storage.Snapshot, env *builtin.Env) (x *Excluder, err error) {
	n := len(ix.parts)
	x = &Excluder{index: ix, env: env, columns: ix.Definition.StoredOrder(), pair: make([]types.Value, 2*n), found: make([]types.Value, n)}
	x.entries, err = trees.Open(ix.Tree, storage.Fetching)
	return x, err
}

// Stored returns a key as AppendKey gives it. values are in the order of the constraint's columns.
func (x *Excluder) Stored(values []types.Value) []types.Value {
	key := make([]types.Value, len(values))
	for i, n := range x.columns {
		if key[i] = x.index.parts[i].order.Form(values[n]); x.index.parts[i].exact && !key[i].IsNull() {
			key[i] = types.TextBytes(key[i].Bytes)
		}
	}
	return key
}

// Find returns a row that has a stored key, and another that conflicts with it. It returns nil if there are no such rows.
func (x *Excluder) Find(key []types.Value) (*Conflict, error) {
	def := x.index.Definition
	if !def.NullsNotDistinct && slices.ContainsFunc(key, types.Value.IsNull) {
		return nil, nil
	}
	if there, err := storage.Find(x.entries, key); !there {
		return nil, err
	}
	c := &Conflict{Rows: [2]int64{x.entries.RowID()}}
	for i, n := range x.columns {
		x.pair[n] = key[i]
	}
	group := key[:equalKeys(def)]
	if !byNeighbours(def) {
		return x.search(c, group, group, false, math.MaxInt)
	}
	if found, err := x.search(c, group, key, true, 1); found != nil || err != nil {
		return found, err
	}
	return x.search(c, group, key, false, 2) // The first of these is the row itself.
}

// search completes a conflict with one of so many entries of a group: those from a key on, or with backward those before it.
func (x *Excluder) search(c *Conflict, group, from []types.Value, backward bool, most int) (*Conflict, error) {
	x.entries.Until(group)
	more, err := x.entries.Seek(from, backward, backward)
	for ; more && most > 0; more, err = x.entries.Step(backward) {
		if order, err := x.entries.Compare(group); order != 0 || err != nil {
			return nil, err
		}
		most--
		if c.Rows[1] = x.entries.RowID(); c.Rows[1] == c.Rows[0] {
			continue
		}
		if conflicts, err := x.conflicts(); err != nil {
			return nil, err
		} else if conflicts {
			for i, v := range x.pair {
				c.Keys[i/len(x.found)] = append(c.Keys[i/len(x.found)], v.Clone())
			}
			return c, nil
		}
	}
	return nil, err
}

// conflicts compares the entry at the cursor with the first key of the pair.
func (x *Excluder) conflicts() (bool, error) {
	const entryWork = 100
	if err := x.env.Meter().Charge(entryWork); err != nil {
		return false, err
	}
	if err := x.entries.Keys(x.found); err != nil {
		return false, err
	}
	for i, n := range x.columns {
		x.pair[len(x.found)+n] = x.found[i]
	}
	return x.index.Excludes(x.env, x.pair)
}

// Excludes tells whether two keys conflict that are equal in the columns with =. They follow each other in a list.
func (ix *Index) Excludes(env *builtin.Env, pair []types.Value) (bool, error) {
	if ix.Conflicts == nil {
		return true, nil
	}
	v, err := ix.Conflicts(env, pair)
	return !v.IsNull() && v.Bool(), err
}
