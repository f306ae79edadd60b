package locks

import (
	"slices"
	"sync"
)

// handIns keeps the leader from adopting a lock that was given up after its node had handed it in. The second message may overtake
// the first. Its owner would then hold that lock unknowingly, and might close a circle with it.
type handIns struct {
	mu sync.Mutex // guards all below, and is held while locks are adopted
	// round is the number of the one that is under way, or 0.
	round     uint64
	withdrawn map[Held]bool
}

// begin tells that the nodes are about to be asked in a round, or with 0 that all have answered.
func (h *handIns) begin(round uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.round, h.withdrawn = round, map[Held]bool{}
}

// withdraw notes an opUndo, before the table gets it.
func (h *handIns) withdraw(m *message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.round == 0 || m.round != h.round {
		return
	}
	for _, it := range m.request.Items {
		h.withdrawn[Held{Owner: m.owner, Item: it}] = true
	}
}

// take gives adopt those locks of a node's answer that were not withdrawn.
func (h *handIns) take(list []Held, adopt func([]Held)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	adopt(slices.DeleteFunc(list, func(held Held) bool {
		return h.withdrawn[Held{Owner: held.Owner, Item: Item{Key: held.Item.Key, Mode: held.Item.Mode}}]
	}))
}
