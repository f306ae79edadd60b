package locks

// Mode is how a row or a table is locked. The numbers are those of the peer protocol.
type Mode uint8

// The modes of rows, those of tables, and our own.
const (
	ForKeyShare Mode = iota
	ForShare
	ForNoKeyUpdate
	ForUpdate
	AccessShare
	RowShare
	RowExclusive
	ShareUpdateExclusive
	Share
	ShareRowExclusive
	Exclusive
	AccessExclusive
	// SIRead locks a table that a SERIALIZABLE transaction has read. It ends by itself after
	// ReadsHeld, and excludes nothing but Landing.
	SIRead
	// Landing locks a table while an entry that changes it is on its way through the log.
	Landing
	// FreshKey is ForUpdate of a unique key that a sequence or a random value has just given.
	// Two transactions do not draw the same, so it is weak.
	FreshKey
	// OptimisticWrite locks all rows of a relation for a write that locks no single ones, and that apply
	// refuses after a conflict. It excludes every lock of a row, but not its own kind.
	OptimisticWrite
	// OptimisticRefer is the same for the table that such a statement's foreign key refers to.
	OptimisticRefer
	// Changed says of a row that its holder has updated or deleted it, and not only locked it. It is weak.
	Changed
	// AwaitChange waits for such a holder, as an INSERT does that finds its key in the row. Nobody keeps it.
	AwaitChange
	// Claims is the mode of a Claim. It excludes only AwaitChange.
	Claims
	// Committing locks a table that a transaction has changed, from the beginning of its COMMIT. It is weak.
	Committing
	// Replacing locks a table whose new content goes to the log in pieces. It excludes Committing, and its own kind.
	Replacing

	// The leader takes an intention lock on all rows of a relation before it locks one of them, so
	// that locks of one row and of all rows meet (Gray and others, Granularity of Locks and Degrees
	// of Consistency in a Shared Data Base, 1976).
	intendKeyShare
	intendShare
	intendNoKeyUpdate
	intendUpdate

	modes
)

// modeNames are those of pg_locks. Rows have the names of the table modes with the
// same conflicts, as in PostgreSQL (tupleLockExtraInfo in heapam.c).
var modeNames = [modes]string{
	"AccessShareLock", "RowShareLock", "ExclusiveLock", "AccessExclusiveLock",
	"AccessShareLock", "RowShareLock", "RowExclusiveLock", "ShareUpdateExclusiveLock",
	"ShareLock", "ShareRowExclusiveLock", "ExclusiveLock", "AccessExclusiveLock",
	"SIReadLock",
}

// String is the mode's name in pg_locks, "" for one that is not shown there.
func (m Mode) String() string { return modeNames[m] }

// Excludes tells whether two owners cannot hold one lock in the two modes.
func (m Mode) Excludes(other Mode) bool { return conflicts[m]&other.bit() != 0 }

// intention is the mode that a lock of a row has on all rows of its relation.
func (m Mode) intention() Mode {
	switch m {
	case FreshKey:
		return intendUpdate
	case Changed, AwaitChange:
		return intendKeyShare
	}
	return intendKeyShare + m
}

// modeSet has a bit for each mode.
type modeSet uint32

func (m Mode) bit() modeSet { return 1 << m }

func setOf(modes ...Mode) modeSet {
	var s modeSet
	for _, m := range modes {
		s |= m.bit()
	}
	return s
}

// all yields the modes in the set.
func (s modeSet) all(yield func(Mode) bool) {
	for m := Mode(0); s != 0; m, s = m+1, s>>1 {
		if s&1 != 0 && !yield(m) {
			return
		}
	}
}

var rowModes = setOf(ForKeyShare, ForShare, ForNoKeyUpdate, ForUpdate, FreshKey, Changed, AwaitChange)

// conflicts tells with which modes of others a mode cannot be held.
var conflicts = func() (c [modes]modeSet) {
	exclude := func(m Mode, others ...Mode) {
		for _, other := range others {
			c[m] |= other.bit()
			c[other] |= m.bit()
		}
	}
	// Table 13.3 of PostgreSQL's manual.
	exclude(ForUpdate, ForKeyShare, ForShare, ForNoKeyUpdate, ForUpdate)
	exclude(ForNoKeyUpdate, ForShare, ForNoKeyUpdate)
	for m := range ForUpdate + 1 {
		for other := range (c[m] & rowModes).all {
			exclude(m.intention(), other)
		}
		exclude(OptimisticWrite, m, m.intention())
	}
	exclude(OptimisticRefer, ForUpdate, intendUpdate)
	exclude(FreshKey, ForUpdate, FreshKey)
	exclude(AwaitChange, Changed, Claims)

	// Table 13.2.
	exclude(AccessExclusive, AccessShare, RowShare, RowExclusive, ShareUpdateExclusive, Share, ShareRowExclusive, Exclusive, AccessExclusive)
	exclude(Exclusive, RowShare, RowExclusive, ShareUpdateExclusive, Share, ShareRowExclusive, Exclusive)
	exclude(ShareRowExclusive, RowExclusive, ShareUpdateExclusive, Share, ShareRowExclusive)
	exclude(Share, RowExclusive, ShareUpdateExclusive)
	exclude(ShareUpdateExclusive, ShareUpdateExclusive)

	exclude(SIRead, Landing)
	exclude(Replacing, Committing, Replacing)
	return c
}()
