package locks

import "polyreme/raftlog"

// gate is the fast path for one kind of weak locks of one relation: its OID, and one of the bits
// below. The package's doc has the kinds. The numbers are those of the peer protocol.
type gate uint64

const (
	rowsGate    gate = 0
	writesGate  gate = 1 << 32
	parentsGate gate = 1 << 33
	landingGate gate = 1 << 34
	readsGate   gate = 1 << 35
	changesGate gate = 1 << 36
	commitsGate gate = 1 << 37
	drawsGate   gate = 1 << 38
)

// gate returns the gate that a lock passes on the fast path. weak is false where it has none.
func (it Item) gate() (g gate, weak bool) {
	g = gate(it.Key.Relation)
	switch it.Mode {
	case AccessShare:
		return g | readsGate, true
	case RowShare, RowExclusive:
		return g | writesGate, true
	case ForKeyShare, OptimisticRefer:
		return g | parentsGate, true
	case FreshKey, OptimisticWrite:
		return g | rowsGate, true
	case Landing:
		return g | landingGate, true
	case Changed:
		return g | changesGate, true
	case Committing:
		return g | commitsGate, true
	}
	return 0, false
}

// behind tells whether a weak lock has to pass one of some gates. A FreshKey has a second gate, which optimistic writes can close
// without closing their own.
func (it Item) behind(among func(gate) bool) bool {
	g, weak := it.gate()
	return weak && (among(g) || it.Mode == FreshKey && among(g|drawsGate))
}

// closes yields the gates of the weak locks that a lock excludes.
func (it Item) closes(yield func(gate) bool) {
	g := gate(it.Key.Relation)
	switch it.Mode {
	case ForShare, ForNoKeyUpdate:
		yield(g | rowsGate)
	case ForUpdate:
		_ = yield(g|rowsGate) && yield(g|parentsGate)
	case Share, ShareRowExclusive, Exclusive:
		yield(g | writesGate)
	case AccessExclusive:
		_ = yield(g|writesGate) && yield(g|readsGate)
	case SIRead:
		yield(g | landingGate)
	case Replacing:
		yield(g | commitsGate)
	case AwaitChange:
		_ = it.Key.Scope == OneRow && yield(g|changesGate)
	}
}

// gates yields the gates that must be closed before the request is granted. Some may come twice.
func (r *Request) gates(yield func(gate) bool) {
	for i, it := range r.Items {
		if i > 0 && r.Items[i-1].Mode == it.Mode && r.Items[i-1].Key.Relation == it.Key.Relation {
			continue
		}
		for g := range it.closes {
			if r.Yields && g == gate(it.Key.Relation)|rowsGate {
				if it.Mode != ForUpdate {
					continue
				}
				g |= drawsGate
			}
			if !yield(g) {
				return
			}
		}
	}
}

// openings remembers when gates have opened. The locks that excluded a weak one have ended by the time that its gate opens, so a
// state with that entry has all that their holders did.
type openings struct {
	each   recent[gate, raftlog.Index]
	others raftlog.Index // the gates that are not listed have opened by this entry
}

// openingsMax is how many gates are told apart.
const openingsMax = 1 << 10

func newOpenings() openings { return openings{each: recent[gate, raftlog.Index]{limit: openingsMax}} }

// note takes down that a gate has opened by an entry.
func (o *openings) note(g gate, index raftlog.Index) { o.others = max(o.others, o.each.put(g, index)) }

// of returns the entry that a state must contain for a weak lock on the fast path.
func (o *openings) of(it Item) raftlog.Index {
	g, _ := it.gate()
	if it.Mode == FreshKey {
		return max(o.others, o.each.values[g], o.each.values[g|drawsGate])
	}
	return max(o.others, o.each.values[g])
}
