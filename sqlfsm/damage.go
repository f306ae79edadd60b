package sqlfsm

import (
	"errors"
	"fmt"
	"os"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/sqlite"
)

// Damage of the database file
//
// Each page is compared with its checksum when SQLite reads it (sqlite.PageSums), and
// all of them in the background, once in scrubPeriod. A page that is not what was
// written is a local fault: the state machine stops, no reader gets an answer any more,
// and the owner of the node is told by raftlog.ErrDamaged. The data of this
// node are then worth nothing; another node has them.

// errDamagedReader is what clients are told whose reader met a damaged page, or had
// another one when it was found.
var errDamagedReader = pgerr.New(pgerr.CannotConnectNow, "the database of this node is damaged and will be replaced").
	WithHint("Connect to another node, or try again later.")

// damaged is told of a page that does not fit its checksum, by whoever reads it.
func (s *Store) damaged(page uint32) {
	_ = s.fatal(fmt.Errorf("%w: page %d of %s does not fit its checksum", raftlog.ErrDamaged, page, s.path))
	s.readers.EndWhere(errDamagedReader, func(*readers.Lease) bool { return true })
}

// asDamage makes what SQLite says of a damaged file, as it opens it, an ErrDamaged. What
// it says later of pages that fit their checksums may be the same on all nodes.
func (s *Store) asDamage(err error) error {
	var e *sqlite.Error
	if errors.As(err, &e) && e.Damaged() && !errors.Is(err, raftlog.ErrDamaged) {
		return fmt.Errorf("%w: %s: %w", raftlog.ErrDamaged, s.path, err)
	}
	return err
}

const (
	scrubPages  = 1024         // compared at least in each agePeriod
	scrubPeriod = 24 * 60 * 60 // seconds in which all pages are, however many
)

// scrubbing is how far the comparison of all pages is.
type scrubbing struct {
	settled bool   // the file has had a complete checkpoint since it was opened
	next    uint32 // page
	step    int    // pages at a time
}

// scrub compares the next pages of the file with their checksums. It runs on the
// goroutine that checkpoints, so that nobody writes them meanwhile.
func (c *checkpointer) scrub() {
	if c.conn == nil || c.store.Fault() != nil {
		return
	}
	at := &c.scrubbing
	if !at.settled {
		// What a crash left of a checkpoint is in the log, and does not fit yet.
		if complete, err := c.passive(); err != nil {
			_ = c.store.fatal(err)
			return
		} else if !complete {
			return
		}
	}
	if at.next == 1 {
		file, err := os.Stat(c.store.path) // a query would have SQLite parse the schema
		if err != nil {
			return // the next time
		}
		pages := file.Size() / sqlite.PageSize
		at.step = max(scrubPages, int(pages*int64(agePeriod.Seconds())/scrubPeriod))
	}
	next, err := c.conn.CheckPages(at.next, at.step)
	if err != nil {
		_ = c.store.fatal(fmt.Errorf("compare pages with their checksums: %w", err))
		return
	}
	c.scrubbed.Add(uint64(at.step))
	at.next = max(next, 1)
}
