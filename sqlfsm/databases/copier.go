package databases

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Copying the pages of databases that are being written
//
// A reader that keeps its state makes the write-ahead log grow, and whoever takes the pages may be slow or stand still. So a
// Copier works as the live migration of a virtual machine does. The writers tell it each page that they write. It goes over the pages that
// are due, a few at a time and each time in the newest state, and holds nothing while they are taken. Then it goes over
// those that were written meanwhile. When few are left it pins all databases at one index, and gives the rest.

const (
	// PagesMax is how many pages are given at once.
	PagesMax = 2048

	restPagesMax = 2 * PagesMax // that are left to the last pass
	passesMax    = 6            // before the last, if the writers are faster
	pinLimit     = time.Second  // for all databases to be pinned: no entry is applied meanwhile
	copyPause    = 100 * time.Millisecond
)

// Errors of Copy.
var (
	// ErrReplaced ends a Copier: a new one has to go over all pages.
	ErrReplaced = errors.New("the databases of this node were replaced by a snapshot")

	errTooSlow = errors.New("pages are written faster than the archive takes them, and the disk has no room to keep a state meanwhile")
	errAgain   = errors.New("the databases cannot be pinned now")
)

// Pages are some of one database.
type Pages struct {
	Database uint32
	Numbers  []uint32 // ascending, from 1
	Data     []byte   // of one after the other
}

// Cut describes all databases at one place in the log.
type Cut struct {
	Index      raftlog.Index
	Term       raftlog.Term
	Time       time.Time // of the last entry, or earlier if that was applied before the node was started
	Version    raftlog.Version
	Generation int64             // of what they share
	Files      map[uint32]uint32 // the number of pages of each
}

// Copier gives the pages that have changed since it gave them last. It belongs to one goroutine.
type Copier struct {
	machine *Machine

	mu       sync.Mutex          // guards what follows, which the writers change
	files    map[uint32]*pageSet // the pages that are due; all of a database that it does not have
	replaced bool
}

// NewCopier returns one that has given nothing yet. It takes a bit for each page, until it is closed.
func (m *Machine) NewCopier() *Copier {
	c := &Copier{machine: m, files: map[uint32]*pageSet{}}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.copiers.Store(new(append(slices.Clone(m.allCopiers()), c)))
	return c
}

// Close ends it.
func (c *Copier) Close() {
	m := c.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	m.copiers.Store(new(slices.DeleteFunc(slices.Clone(m.allCopiers()), func(other *Copier) bool { return other == c })))
}

func (m *Machine) allCopiers() []*Copier {
	if all := m.copiers.Load(); all != nil {
		return *all
	}
	return nil
}

// pageWritten is sqlfsm.Config.OnPageWritten.
func (m *Machine) pageWritten(database, page uint32) {
	for _, c := range m.allCopiers() {
		c.markDue(database, page)
	}
}

// endCopiers tells them that the files are about to be others.
func (m *Machine) endCopiers() {
	for _, c := range m.allCopiers() {
		c.mu.Lock()
		c.replaced = true
		c.mu.Unlock()
	}
}

func (c *Copier) markDue(database uint32, pages ...uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if due := c.files[database]; due != nil {
		due.add(pages...)
	}
}

// Copy gives pages to take until all that it has ever given, the later over the earlier, are the databases at one place in
// the log. take may keep them, and has to return when its context ends. After an error Copy can go on where it was.
//
// The node must have caught up with the log once since it was started: until then its files are at different places.
func (c *Copier) Copy(ctx context.Context, take func(context.Context, Pages) error) (Cut, error) {
	for {
		for pass := 0; pass < passesMax && !c.fewAreDue(); pass++ {
			for _, database := range c.due() {
				if err := c.pass(ctx, database, take); err != nil {
					return Cut{}, err
				}
			}
		}
		if cut, err := c.lastPass(ctx, take); !errors.Is(err, errAgain) {
			return cut, err
		}
		select {
		case <-time.After(copyPause):
		case <-ctx.Done():
			return Cut{}, context.Cause(ctx)
		}
	}
}

// due returns the databases that have pages to give.
func (c *Copier) due() []uint32 {
	all := append(c.machine.Others(), 0)
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(all, func(database uint32) bool { return c.files[database] != nil && c.files[database].count == 0 })
}

// fewAreDue tells whether the last pass would be short, and would open no database.
func (c *Copier) fewAreDue() bool {
	due, open, pages := c.due(), c.machine.Databases(), 0
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, database := range due {
		if c.files[database] == nil || !slices.Contains(open, database) {
			return false
		}
		pages += c.files[database].count
	}
	return pages <= restPagesMax
}

// pass goes over one database. It leaves one closed that was.
func (c *Copier) pass(ctx context.Context, database uint32, take func(context.Context, Pages) error) error {
	m := c.machine
	wasOpen := slices.Contains(m.Databases(), database)
	f, err := m.Use(database)
	if errors.Is(err, ErrDropped) {
		return nil
	} else if err != nil {
		return err
	}
	defer func() {
		if f.Release(); !wasOpen {
			m.Rest(f)
		}
	}()
	for after := uint32(0); ; {
		p, err := c.readSome(ctx, f, after)
		if f.Gone() {
			return nil
		}
		if err == nil && len(p.Numbers) > 0 {
			after, err = p.Numbers[len(p.Numbers)-1], take(ctx, p)
		}
		if err != nil {
			c.markDue(database, p.Numbers...)
		}
		if err != nil || len(p.Numbers) < PagesMax {
			return err
		}
	}
}

// readSome reads the next pages that are due, in the newest state.
func (c *Copier) readSome(ctx context.Context, f *File, after uint32) (Pages, error) {
	r, numbers, err := c.pin(ctx, f, after, PagesMax)
	if err != nil {
		return Pages{}, err
	}
	defer r.Release()
	data, err := r.ReadPages(numbers)
	return Pages{f.Database, numbers, data}, err
}

// pin pins a database, and returns some pages after a number that are due. They are not any more.
func (c *Copier) pin(ctx context.Context, f *File, after uint32, most int) (r *sqlfsm.Reader, numbers []uint32, err error) {
	r, err = f.PinPages(ctx, func(pages uint32) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.files[f.Database] == nil {
			c.files[f.Database] = new(pageSet)
		}
		c.files[f.Database].resize(pages)
		numbers = c.files[f.Database].take(after, most)
	})
	return r, numbers, err
}

// pinned is a database in the last pass.
type pinned struct {
	file    *File
	reader  *sqlfsm.Reader
	numbers []uint32 // of the pages that are left to give
}

// lastPass gives the pages that are due at one index. As a rule they are so few that it reads them all, and lets the
// databases go, before any is taken.
func (c *Copier) lastPass(ctx context.Context, take func(context.Context, Pages) error) (Cut, error) {
	var ready []Pages
	give := func(ctx context.Context, keep int) error {
		for ; pagesIn(ready) > keep; ready = ready[1:] {
			if err := take(ctx, ready[0]); err != nil {
				return err
			}
			ready[0] = Pages{}
		}
		return nil
	}
	cut, err := c.readPinned(ctx, func(ctx context.Context, p Pages) error {
		ready = append(ready, p)
		return give(ctx, 2*restPagesMax)
	})
	if err == nil {
		err = give(ctx, 0)
	}
	for _, p := range ready {
		c.markDue(p.Database, p.Numbers...)
	}
	return cut, err
}

func pagesIn(all []Pages) (count int) {
	for _, p := range all {
		count += len(p.Numbers)
	}
	return count
}

// readPinned gives the pages that are due at one index, while it keeps their states. It gives up where the write-ahead log of a
// database grows too large meanwhile. Those that it has not given stay due.
func (c *Copier) readPinned(ctx context.Context, take func(context.Context, Pages) error) (Cut, error) {
	cut, pins, err := c.pinAll(ctx)
	defer func() {
		for _, p := range pins {
			c.markDue(p.file.Database, p.numbers...)
			p.reader.Release()
			p.file.Release()
		}
	}()
	if err != nil {
		return cut, err
	}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	watching.Go(func() { giveUp(watchLogs(ctx, pins)) })
	for _, p := range pins {
		for some := range slices.Chunk(p.numbers, PagesMax) {
			data, err := p.reader.ReadPages(some)
			if err != nil && p.file.Gone() {
				return cut, errAgain
			} else if err != nil {
				return cut, err
			}
			p.numbers = p.numbers[len(some):]
			if err := take(ctx, Pages{p.file.Database, some, data}); err != nil {
				return cut, err
			}
		}
	}
	return cut, nil
}

// watchLogs returns when ctx ends, or a write-ahead log is too large.
func watchLogs(ctx context.Context, pins []*pinned) error {
	for {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil
		}
		if slices.ContainsFunc(pins, func(p *pinned) bool { return p.file.LogIsTooLarge() }) {
			return errTooSlow
		}
	}
}

// pinAll pins the first database and those with pages that are due, between two entries. It returns the pins also with an error.
func (c *Copier) pinAll(ctx context.Context) (cut Cut, pins []*pinned, err error) {
	m := c.machine
	select {
	case m.applying <- struct{}{}:
		defer m.applying.Unlock()
	case <-ctx.Done():
		return cut, nil, context.Cause(ctx)
	}
	if len(m.loading()) > 0 { // a Cut has no place for half a file
		return cut, nil, errAgain
	}
	if err := m.stampFirst(); err != nil {
		return cut, nil, err
	}
	ctx, done := context.WithTimeoutCause(ctx, pinLimit, errAgain)
	defer done()
	for _, database := range slices.Compact(append(c.due(), 0)) {
		f, err := m.Use(database)
		if err != nil {
			return cut, pins, err
		}
		r, numbers, err := c.pin(ctx, f, 0, math.MaxInt)
		if err != nil {
			f.Release()
			return cut, pins, err
		}
		pins = append(pins, &pinned{f, r, numbers})
	}
	cut, err = c.describe(pins[len(pins)-1].reader)
	return cut, pins, err
}

// describe makes the Cut, while no entry is applied. first is of the first database.
func (c *Copier) describe(first *sqlfsm.Reader) (Cut, error) {
	m := c.machine
	term, err := first.Term()
	cut := Cut{
		Index: m.AppliedIndex(), Term: term, Time: raftlog.Time(m.clock),
		Version: m.Version(), Generation: m.shared.Generation, Files: map[uint32]uint32{},
	}
	all := append(m.Others(), 0)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.replaced {
		return cut, ErrReplaced
	}
	for _, database := range all {
		cut.Files[database] = c.files[database].pages
	}
	for database := range c.files { // in any order: all go that were dropped
		if cut.Files[database] == 0 {
			delete(c.files, database)
		}
	}
	return cut, err
}
