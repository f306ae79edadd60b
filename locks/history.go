package locks

import (
	"slices"

	"polyreme/raftlog"
)

// history remembers when the holders of locks committed, so that the next one can be told how new
// its state must be.
type history struct {
	commits   recent[Key, commits]
	forgotten raftlog.Index // the newest commit that it remembers no more
}

// commits has the last commit for each set of modes in which a key was held.
type commits []commit

type commit struct {
	held  modeSet
	index raftlog.Index
}

// last returns the last commit of an owner who held the key in one of some modes, or 0.
func (all commits) last(among modeSet) (index raftlog.Index) {
	for _, c := range all {
		if c.held&among != 0 {
			index = max(index, c.index)
		}
	}
	return index
}

const rememberedMax = 1 << 16

func newHistory() history { return history{commits: recent[Key, commits]{limit: rememberedMax}} }

func (h *history) of(key Key) commits { return h.commits.values[key] }

// note takes down that an owner who held a key in some modes committed at an index, 0 for none.
func (h *history) note(key Key, held modeSet, index raftlog.Index) {
	if index == 0 {
		return
	}
	known := h.of(key.widened())
	if at := slices.IndexFunc(known, func(c commit) bool { return c.held == held }); at >= 0 {
		known[at].index = max(known[at].index, index)
		return
	}
	dropped := h.commits.put(key.widened(), append(known, commit{held, index}))
	h.forgotten = max(h.forgotten, dropped.last(^modeSet(0)))
}

// tell adds to a grant what is known of the earlier holders of a lock.
func (h *history) tell(it Item, g *Grant) {
	if it.Key.ofRows() {
		h.tell(OnAllRows(it.Key.Relation, it.Mode.intention()), g)
	}
	known := h.of(it.Key)
	if it.Key.Scope == OneRow && it.Mode == ForKeyShare {
		g.ForUpdate = max(g.ForUpdate, known.last(ForUpdate.bit()))
	}
	if it.Claim != nil {
		g.committed = max(g.committed, h.of(it.group()).last(Claims.bit()))
	}
	excluded := conflicts[it.Mode]
	if it.Key.Scope == OneRow {
		excluded &= rowModes
	}
	g.committed, g.unknown = max(g.committed, known.last(excluded)), max(g.unknown, h.forgotten)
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
