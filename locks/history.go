package locks

import "polyreme/raftlog"

// history remembers when the holders of locks committed, so that the next one can be told how new
// its state must be.
type history struct {
	commits   recent[Item, raftlog.Index]
	forgotten raftlog.Index // the newest commit that it remembers no more
}

const rememberedMax = 1 << 16

func newHistory() history { return history{commits: recent[Item, raftlog.Index]{limit: rememberedMax}} }

// note takes down that an owner who held a key in some modes committed at an index, 0 for none.
func (h *history) note(key Key, held modeSet, index raftlog.Index) {
	if index == 0 {
		return
	}
	for m := range held.all {
		it := Item{Key: key.widened(), Mode: m}
		h.forgotten = max(h.forgotten, h.commits.put(it, max(index, h.commits.values[it])))
	}
}

// tell adds to a grant what is known of the earlier holders of a lock.
func (h *history) tell(it Item, g *Grant) {
	if it.Key.ofRows() {
		h.tell(OnAllRows(it.Key.Relation, it.Mode.intention()), g)
	}
	if it.Key.Scope == OneRow && it.Mode == ForKeyShare {
		g.ForUpdate = max(g.ForUpdate, h.commits.values[Item{Key: it.Key, Mode: ForUpdate}])
	}
	if it.Claim != nil {
		g.committed = max(g.committed, h.commits.values[Item{Key: it.group(), Mode: Claims}])
	}
	for m := range conflicts[it.Mode].all {
		if it.Key.Scope != OneRow || rowModes&m.bit() != 0 {
			g.committed = max(g.committed, h.commits.values[Item{Key: it.Key, Mode: m}])
		}
	}
	g.unknown = max(g.unknown, h.forgotten)
}

// recent is a map that forgets its oldest key beyond a limit.
type recent[K comparable, V any] struct {
	limit  int
	values map[K]V
	order  []K // oldest first
}

// put sets a value, and returns the one that it has forgotten to make room, or the zero value.
func (r *recent[K, V]) put(key K, value V) (forgotten V) {
	if r.values == nil {
		r.values = map[K]V{}
	}
	if _, known := r.values[key]; !known {
		if len(r.order) == r.limit {
			forgotten = r.values[r.order[0]]
			delete(r.values, r.order[0])
			r.order = r.order[1:]
		}
		r.order = append(r.order, key)
	}
	r.values[key] = value
	return forgotten
}
