package sqlfsm

import (
	"cmp"
	"slices"

	"polyreme/raftlog"
)

// What has become of a row
//
// A statement that has waited for a row goes on with its newest version. PostgreSQL finds that by a pointer in
// the old one. Here a row is known by its rowid, which changes with an integer primary key, and which a new
// row may get after a deletion. So a node remembers for a while which rows have left their places and where they
// have arrived, and which were updated where they are: REPEATABLE READ counts a row as changed even if it has its old values. Only statements before the log ask for that.

// move is a row that leaves a place, or arrives at one.
type move struct {
	index    raftlog.Index
	row      int64
	ticket   uint64 // the same for both ends of a move; 0 for a deletion
	relation uint32
	arrives  bool
	stays    bool // it does neither: it was updated
	kind     ChangeKind
}

// ChangeKind is what an entry has done to a row.
type ChangeKind uint8

// The kinds.
const (
	Updated          ChangeKind = iota // The entry does not say under which lock.
	UpdatedNoKey                       // The row was locked FOR NO KEY UPDATE.
	UpdatedForUpdate                   // The row was locked FOR UPDATE.
	Deleted
)

// updateKind returns the kind of the updates that an operation makes in place.
func updateKind(op *raftlog.Operation) ChangeKind {
	switch {
	case op.Change == nil:
		return Updated
	case op.Change.ForUpdate:
		return UpdatedForUpdate
	}
	return UpdatedNoKey
}

const (
	// movesMax is how many departures and arrivals a node remembers at least, and updatesMax how many updates in place.
	movesMax   = 1 << 18
	updatesMax = 1 << 15
	// FollowedRowsMax is how many rows one transaction may delete or give other rowids, so that Store.Follow is sure to know them all.
	FollowedRowsMax = 100_000
)

// remembered has the moves of one sort after an entry, in their order.
type remembered struct {
	moves []move
	since raftlog.Index
}

// add appends a move, and forgets old ones if there are twice as many as it has to keep.
func (r *remembered) add(m move, keep int) {
	if cut := len(r.moves) - keep; cut >= keep {
		r.since = r.moves[cut-1].index
		r.moves = slices.Delete(r.moves, 0, cut)
	}
	r.moves = append(r.moves, m)
}

// after returns those of the entries after an index.
func (r *remembered) after(index raftlog.Index) []move {
	at, _ := slices.BinarySearchFunc(r.moves, index+1, func(m move, index raftlog.Index) int { return cmp.Compare(m.index, index) })
	return r.moves[at:]
}

func (r *remembered) dropAfter(index raftlog.Index) {
	r.moves = r.moves[:len(r.moves)-len(r.after(index))]
}

// moveLog has the moves of the group that is being applied.
type moveLog struct {
	moves        []move
	left, landed uint64     // the last tickets that were given to either end
	inHalves     bool       // the operation deletes or inserts rows that only move (raftlog.Operation.Moves)
	updates      ChangeKind // its updateKind
	fills        bool       // it belongs to DDL: a row that gets its value in a new column does not count as updated
}

// note takes down the change of a row of a user's table.
func (l *moveLog) note(relation uint32, action raftlog.RowAction, from, to int64) {
	moves := l.inHalves || action == raftlog.Update && from != to
	switch {
	case !moves && action == raftlog.Delete:
		l.moves = append(l.moves, move{relation: relation, row: from, kind: Deleted})
	case !moves && action == raftlog.Update && !l.fills:
		l.moves = append(l.moves, move{relation: relation, row: from, stays: true, kind: l.updates})
	case moves && action != raftlog.Insert:
		l.left++
		l.moves = append(l.moves, move{relation: relation, row: from, ticket: l.left})
	}
	if moves && action != raftlog.Delete {
		l.landed++
		l.moves = append(l.moves, move{relation: relation, row: to, ticket: l.landed, arrives: true})
	}
}

// add takes down the moves of another log.
func (l *moveLog) add(other moveLog) {
	for _, m := range other.moves {
		if m.ticket != 0 {
			m.ticket += l.left
		}
		l.moves = append(l.moves, m)
	}
	l.left += other.left
	l.landed = l.left
}

// thin forgets the updates in place if the log has grown long. It tells whether the other moves are few enough to be kept.
func (l *moveLog) thin() bool {
	if len(l.moves) <= movesMax+updatesMax {
		return true
	}
	l.moves = slices.DeleteFunc(l.moves, func(m move) bool { return m.stays })
	return len(l.moves) <= movesMax
}

// settle follows an entry that began when there were so many moves. Its own are kept with an index, or dropped with 0.
func (l *moveLog) settle(before int, index raftlog.Index) {
	if l.landed = l.left; index == 0 {
		l.moves = l.moves[:before]
	}
	for i := before; i < len(l.moves); i++ {
		l.moves[i].index = index
	}
}

// noteMoves takes over the moves of a group that is about to be committed.
func (r *recentChanges) noteMoves(l *moveLog) {
	if len(l.moves) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range l.moves {
		if m.stays {
			r.updates.add(m, updatesMax)
		} else {
			r.moves.add(m, movesMax)
		}
	}
	if l.moves = l.moves[:0]; cap(l.moves) > updatesMax {
		l.moves = nil
	}
}

// dropMovesAfter undoes noteMoves for a group whose COMMIT has failed.
func (r *recentChanges) dropMovesAfter(index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.moves.dropAfter(index)
	r.updates.dropAfter(index)
}

// Changes gives take the rows that the node remembers to have been updated or deleted after a state, with the entry that did it.
func (s *Store) Changes(index raftlog.Index, take func(row RowID, by raftlog.Index, kind ChangeKind)) {
	r := &s.recent
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, moves := range [...][]move{r.updates.after(index), r.moves.after(index)} {
		for _, m := range moves {
			if !m.arrives {
				take(RowID{m.relation, m.row}, m.index, m.kind)
			}
		}
	}
}

// Follow tells where rows of a table that were there in one state are in a later one. A row that has been deleted
// is not in the result. Where the node does not remember that far, every row counts as in its place.
func (s *Store) Follow(relation uint32, rows []int64, from, to raftlog.Index) (now map[int64]int64) {
	origins := make(map[int64]int64, len(rows)) // by the place of the moment
	for _, row := range rows {
		origins[row] = row
	}
	r, underWay := &s.recent, map[uint64]int64{}
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, m := range r.moves.after(from) {
		if from < max(r.since, r.moves.since) || m.index > to {
			break
		}
		if origin, ours := underWay[m.ticket]; ours && m.arrives {
			origins[m.row] = origin
		} else if origin, ours := origins[m.row]; ours && !m.arrives && m.relation == relation {
			delete(origins, m.row)
			underWay[m.ticket] = origin
		}
	}
	now = make(map[int64]int64, len(origins))
	for row, origin := range origins { // in any order: they go into a map
		now[origin] = row
	}
	return now
}

// movesAt is the index for the moves of an entry that has run, 0 where they do not count: it has failed, or was only
// tried. Nor do those of a prepared transaction and of earlier versions, which cannot tell a move from a deletion.
func (a *applier) movesAt(e *raftlog.Entry, result raftlog.Result) raftlog.Index {
	if result.Status != raftlog.Applied || e != &a.entry || a.prepared.trying || !a.format.Has(raftlog.RowMoves) {
		return 0
	}
	return a.where.index
}

// RowID names a row of a user's table.
type RowID struct {
	Relation uint32
	Row      int64
}
