package sqlfsm

import (
	"slices"
	"strings"
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// recentChanges tells sessions which tables have changed since a state, so that a
// transaction need not move to the newest one where that makes no difference. What it
// knows is never less than what readers can see.
type recentChanges struct {
	mu       sync.RWMutex // guards all below
	since    raftlog.Index
	last     map[uint32]raftlog.Index // by OID
	churn    map[uint32]int64         // by OID, for Store.Churn
	system   raftlog.Index            // of any table of the system
	analyzed raftlog.Index

	moves, updates remembered
}

// recentMax bounds the relations that are known: temporary ones come and go.
const recentMax = 1 << 16

// firstUserOID is that of the first relation which is not the system's.
const firstUserOID = 16384

// begin starts with a file that has the state at an index. Nothing is known of earlier ones.
func (r *recentChanges) begin(index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.since, r.analyzed, r.last = index, index, map[uint32]raftlog.Index{}
	r.moves, r.updates = remembered{}, remembered{}
	r.churn = map[uint32]int64{}
}

// noteSchema takes down that the definitions of relations have changed at index.
func (r *recentChanges) noteSchema(altered []uint32, index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.last) > recentMax {
		r.since, r.last = index, map[uint32]raftlog.Index{}
		r.moves, r.updates = remembered{}, remembered{}
		clear(r.churn)
		return
	}
	for _, relation := range altered {
		r.last[relation] = index
	}
}

// of returns an index that is not before the last change of a relation. The mutex is held.
func (r *recentChanges) of(relation uint32) raftlog.Index {
	if relation < firstUserOID {
		return max(r.since, r.system, r.last[relation]) // those of large objects are stored as users' tables
	}
	return max(r.since, r.last[relation])
}

// wholeTable is the churn of a table that has changed as a whole.
const wholeTable = 1 << 40

// note takes down that the entry at index has changed so many rows of a table.
func (r *recentChanges) note(a sqlite.Access, rows int64, index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a.Table == "pg_statistic" && !a.Changes {
		r.analyzed = index
	}
	if relation, ok := catalog.TableOID(a.Table); ok {
		r.last[relation] = index
		r.churn[relation] += rows
	} else if strings.HasPrefix(a.Table, "pg_") {
		r.system = index
	}
}

// Changed tells whether one of the relations may have changed, in its rows or its definition, after the state at index.
func (s *Store) Changed(relations []uint32, index raftlog.Index) bool {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.ContainsFunc(relations, func(relation uint32) bool { return r.of(relation) > index })
}

// Written returns an index that is not before the last entry which wrote to a relation.
func (s *Store) Written(relation uint32) raftlog.Index {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.of(relation)
}

// Churn returns a counter that grows at least by each row of a table that this node changes. It may start over.
func (s *Store) Churn(relation uint32) int64 {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.churn[relation]
}

// Analyzed returns an index that is not before the last entry which added to pg_statistic.
func (s *Store) Analyzed() raftlog.Index {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.analyzed
}
