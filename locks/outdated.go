package locks

import "polyreme/raftlog"

// Outdated requests
//
// A statement runs first, and then asks for the locks of all rows that it has found, by their rowids. Meanwhile others may
// delete such a row or give it another key, and a new row may get its rowid. The lock then stands for a row that the
// statement does not want. To wait for that lock, or for a later one while holding it, may close a circle between
// statements that take their keys in the same order.
//
// So a request says on which state its rows were found (Request.Seen). Whoever deletes a row or changes its key holds it
// ForUpdate, so the history tells whether a request may be outdated. Such a request ends with the outcome Outdated when it
// is in a circle, and a wary one also before it begins to wait. A request that need not wait is granted as any other.

// outdates tells whether a request may be outdated up to its item with a number, and then adds to the grant which
// state the owner needs.
func (t *Table) outdates(r *Request, at int, g *Grant) bool {
	if r.Seen == 0 {
		return false
	}
	last := t.history.forgotten
	for _, it := range r.Items[:at+1] {
		if it.Key.Scope == OneRow {
			last = max(last, t.history.replaced(it.Key))
		}
	}
	if last <= r.Seen {
		return false
	}
	g.Outcome, g.committed = Outdated, max(g.committed, last)
	return true
}

// replaced returns the last commit of an owner who could delete a row or change its key.
func (h *history) replaced(row Key) raftlog.Index {
	return max(h.of(row).last(ForUpdate.bit()), h.of(row.allRows()).last(setOf(ForUpdate, OptimisticWrite)))
}

// notePassed adds to the history the optimistic writes that have passed while the gate of a relation's rows was
// open. The last of them was not after an entry.
func (t *Table) notePassed(relation uint32, last raftlog.Index) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.history.note(Key{Relation: relation, Scope: AllRows}, OptimisticWrite.bit(), last)
}
