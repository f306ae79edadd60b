package sqlfsm

import (
	"sync"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// recentChanges tells sessions which tables have changed since a state, so that a
// transaction need not move to the newest one where that makes no difference. What it
// knows is never less than what readers can see.
type recentChanges struct {
	mu    sync.RWMutex // guards all below
	since raftlog.Index
	last  map[uint32]raftlog.Index // by OID
	// unlocked is when an entry without locks wrote to a relation last.
	unlocked map[uint32]writes
	analyzed raftlog.Index
}

// writes are the last entries that changed rows, and that inserted some.
type writes struct{ changed, inserted raftlog.Index }

// forget begins anew: nothing is known of the states before index. follows tells that only the schema has changed.
func (r *recentChanges) forget(index raftlog.Index, follows bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !follows {
		r.analyzed = index
	}
	r.since, r.last, r.unlocked = index, map[uint32]raftlog.Index{}, map[uint32]writes{}
}

// note takes down that the statement runs in the entry at index, which has locks or not.
func (r *recentChanges) note(stmt *sqlite.Stmt, index raftlog.Index, locks bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range stmt.Accesses() {
		if !a.Write {
			continue
		}
		if a.Table == "pg_statistic" && !a.Changes {
			r.analyzed = index
		}
		if relation, ok := userTable(a.Table); ok {
			r.last[relation] = index
			if locks {
				continue
			}
			w := r.unlocked[relation]
			if a.Changes {
				w.changed = index
			} else {
				w.inserted = index
			}
			r.unlocked[relation] = w
		}
	}
}

// Changed tells whether one of the relations may have changed after the state at index.
func (s *Store) Changed(relations []uint32, index raftlog.Index) bool {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	if index < r.since {
		return true
	}
	for _, relation := range relations {
		if r.last[relation] > index {
			return true
		}
	}
	return false
}

// Written returns an index that is not before the last entry which wrote to a relation.
func (s *Store) Written(relation uint32) raftlog.Index {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return max(r.since, r.last[relation])
}

// Unlocked returns an index that is not before the last entry which changed rows of a
// relation, or inserted some, without having locks.
func (s *Store) Unlocked(relation uint32, inserted bool) raftlog.Index {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	w := r.unlocked[relation]
	if !inserted {
		w.inserted = 0
	}
	return max(r.since, w.changed, w.inserted)
}

// Analyzed returns an index that is not before the last entry which added to pg_statistic.
func (s *Store) Analyzed() raftlog.Index {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.analyzed
}
