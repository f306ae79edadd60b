package locks

import (
	"cmp"
	"math"
	"slices"
	"time"

	"polyreme/raftlog"
)

// Owner is a transaction as the leader knows it: the run of its node, and a number there whose
// lower half is the PID of its session.
type Owner struct {
	Node string
	ID   uint64
}

// PID is that of the owner's session.
func (o Owner) PID() uint32 { return uint32(o.ID) }

// Scope is how much of a relation a lock covers.
type Scope uint8

// The scopes.
const (
	OneRow     Scope = iota // a row by its SQLite rowid or, of an index, a key by its hash
	WholeTable              // the table, as LOCK TABLE means it
	AllRows                 // every row, in the place of very many locks of single ones
	Turn                    // nothing: transactions take turns by it
	Leaving                 // nothing: it says that the row with this rowid goes to another partition
	Claimed                 // the key that a new row has in an index, under a number that only this lock has
	RowRange                // the rows from Row to Last (ranges.go)
	lifetime                // an owner, which holds it until it ends
)

// Key is what is locked.
type Key struct {
	Relation uint32
	Scope    Scope
	Row      int64
	Last     int64 // of a RowRange; else 0
}

// Item is one lock.
type Item struct {
	Key  Key
	Mode Mode
	// Claim is what a lock in the mode Claims stands for. Other locks have none.
	Claim *Claim
}

// OnRow is the lock of a row of a table, or of a key of an index.
func OnRow(relation uint32, row int64, m Mode) Item {
	return Item{Key: Key{Relation: relation, Scope: OneRow, Row: row}, Mode: m}
}

// OnTable is the lock of a table.
func OnTable(relation uint32, m Mode) Item {
	return Item{Key: Key{Relation: relation, Scope: WholeTable}, Mode: m}
}

// OnAllRows is the lock of all rows of a table, or of all keys of an index.
func OnAllRows(relation uint32, m Mode) Item {
	return Item{Key: Key{Relation: relation, Scope: AllRows}, Mode: m}
}

// OnTurn is a lock that one transaction at a time holds under the number of a relation.
func OnTurn(relation uint32) Item {
	return Item{Key: Key{Relation: relation, Scope: Turn}, Mode: ShareUpdateExclusive}
}

// OnLeaving tells those who wait for a row that its holder moves it to another partition (Grant.Moved).
func OnLeaving(relation uint32, row int64) Item {
	return Item{Key: Key{Relation: relation, Scope: Leaving, Row: row}, Mode: ShareUpdateExclusive}
}

// OnManyLeaving is OnLeaving for any rows of a table that its holder has locked. They go to places that nobody can find.
func OnManyLeaving(relation uint32) Item {
	return Item{Key: Key{Relation: relation, Scope: Leaving, Row: anyRow}, Mode: ShareUpdateExclusive}
}

// anyRow is the Key.Row of that lock.
const anyRow = math.MinInt64

// AgainstOptimistic keeps the writes to a table from being optimistic, since they would pass locks that
// are weak themselves. It shares a row that is not there.
func AgainstOptimistic(relation uint32) Item { return OnRow(relation, math.MinInt64, ForShare) }

// OnTables are the locks of tables, by OID: those who take locks in one order wait in no circle.
func OnTables(relations []uint32, m Mode) []Item {
	items := make([]Item, len(relations))
	for i, relation := range relations {
		items[i] = OnTable(relation, m)
	}
	slices.SortFunc(items, func(a, b Item) int { return cmp.Compare(a.Key.Relation, b.Key.Relation) })
	return items
}

// BarsWriters tells whether it is the lock of a table that keeps all others from writing to it.
func (it Item) BarsWriters() bool {
	return it.Key.Scope == WholeTable && it.Mode.Excludes(RowExclusive)
}

// Wait says what a request does about a lock that another owner holds.
type Wait uint8

// The ways to wait.
const (
	Block   Wait = iota // wait for it
	Fail                // NOWAIT: give up the request
	Skip                // SKIP LOCKED: leave the item out
	Outlast             // CONCURRENTLY: wait for the end of those who hold it now, and take nothing
)

// Request is what an owner asks for. The items are locked one after the other.
type Request struct {
	Items []Item
	Wait  Wait
	// Want, with Skip, is how many rows are enough: after so many, each of Width
	// items, the others are not tried. 0 is all.
	Want, Width int
	// Yields tells that the locks leave the gate of rows open, so that a holder of OptimisticWrite
	// may overtake their owner. It is for such statements themselves while a gate is closed, which
	// would otherwise keep it closed for each other for ever. The locks still meet a FreshKey.
	Yields bool
	// Repeats tells that the owner can begin again without its client noticing.
	Repeats bool
	// Seen is the state on which the owner has found the rows, or 0. With it the request may end as Outdated (outdated.go).
	Seen raftlog.Index
	// Wary, with Seen, tells that the request does not begin to wait if it is outdated.
	Wary bool
	// Jumps, with Fail, lets an owner that holds a table in some mode pass those who wait for the table.
	Jumps bool
	// Inherits, of a request for one row ForNoKeyUpdate with Seen, tells that it need not wait for holders who offer the row (handover.go).
	Inherits bool
	// Only, with Outlast, is the one holder to wait for. It is zero for all.
	Only Owner
	// Patience is for how long the leader may be out of reach, 0 for ever. It is not sent.
	Patience time.Duration

	number uint64 // among the requests of its owner
}

// enough tells whether the items tried so far hold as many rows as wanted.
func (r *Request) enough(held []bool) bool {
	if r.Want <= 0 || r.Width <= 0 || len(held)%r.Width != 0 {
		return false
	}
	rows := 0
	for row := range slices.Chunk(held, r.Width) {
		if !slices.Contains(row, false) {
			rows++
		}
	}
	return rows >= r.Want
}

// Outcome is how a request ended.
type Outcome uint8

// The outcomes of a request.
const (
	Granted     Outcome = iota
	Busy                // Fail met a lock of another owner
	Deadlock            // the wait would never end
	Abandoned           // the context ended first
	Unreachable         // no leader could be asked
	Lost                // the owner has lost locks to others, and must give up (standing.go)
	Outdated            // a row may not be the one that the owner has seen; it keeps the locks before Missed (outdated.go)
)

// Grant answers a request.
type Grant struct {
	Outcome Outcome
	Missed  Item   // with Busy, Deadlock and Outdated: the lock that could not be had
	Held    []bool // with Skip: which items were granted
	Waited  bool   // another owner had one of the locks meanwhile
	Moved   bool   // and has moved that row to another partition
	Rivals  []Item // the claims that others had before in the groups of the request's own
	// AllRepeat, with Deadlock, tells that all requests in the circle have Request.Repeats.
	AllRepeat bool
	// Began, with Waited, is an entry that was not before the last write to the table of the request's first row when
	// it came. What later entries did to that table was committed during the wait. It is 0 where that is not known.
	Began raftlog.Index
	// ForUpdate is the last commit of an owner who had one of the rows FOR UPDATE that the request has FOR KEY SHARE, or 0.
	ForUpdate raftlog.Index
	// Inherited is set where the request Inherits, and others still hold the row.
	Inherited *Inheritance

	at        int           // the number of Missed among the items
	committed raftlog.Index // the last commit of an owner whose lock excluded one of these
	unknown   raftlog.Index // the leader does not know who had the locks up to this entry
}

// AsNewAs is the entry that a state must contain to show all that earlier holders committed.
func (g *Grant) AsNewAs() raftlog.Index { return max(g.committed, g.unknown) }

// Join adds the grant of another part of the same request.
func (g *Grant) Join(other Grant) {
	g.Outcome, g.Missed, g.Waited = other.Outcome, other.Missed, g.Waited || other.Waited
	g.AllRepeat = other.AllRepeat
	g.Moved, g.Rivals = g.Moved || other.Moved, append(g.Rivals, other.Rivals...)
	g.committed, g.unknown, g.Began = max(g.committed, other.committed), max(g.unknown, other.unknown), max(g.Began, other.Began)
	g.ForUpdate, g.Inherited = max(g.ForUpdate, other.ForUpdate), cmp.Or(other.Inherited, g.Inherited)
}

// Held is a lock that an owner holds or waits for.
type Held struct {
	Owner   Owner
	Item    Item
	Granted bool
}

// Blocked says that the session with one PID waits for the session with another.
type Blocked struct{ PID, By uint32 }

const (
	// RowsMax is up to how many rows of a relation one request locks singly. Of more it locks all
	// rows, unless others hold some.
	RowsMax = 1 << 15

	// ReadsHeld is for how long a transaction keeps others from changing what it has read,
	// ReadsHeldAsleep while its client leaves it alone.
	ReadsHeld       = time.Second
	ReadsHeldAsleep = 200 * time.Millisecond
)
