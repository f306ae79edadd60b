package archive

import (
	"context"
	"crypto/rand"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// Writer writes the states of one chain. It belongs to one goroutine, and is of no use after an error but that of Add's context.
type Writer struct {
	// Retry, if set, is told why a request has failed, or nil that one has not. It tells whether to try again, when it is time to.
	Retry func(error) bool

	archive *Archive
	last    State            // without packs before the first
	known   map[uint32][]sum // of the pages that the chain has, by database; nil when they need not be compared
	added   []*upload        // since the last state

	ctx       context.Context // of the uploads; the first that fails ends it
	fail      context.CancelCauseFunc
	slots     chan struct{} // one for each upload
	uploading sync.WaitGroup
}

// upload is a pack that no state names yet.
type upload struct {
	Pack
	// took is the time in which its sums and then its pages were stored.
	took time.Duration
}

func randomName() string { return strings.ToLower(rand.Text()[:16]) }

// chainOf returns the chain of a pack or its sums.
func chainOf(object string) string {
	chain, _, _ := strings.Cut(path.Base(object), "-")
	return chain
}

// NewChain returns a Writer whose first state is a full one. It works until ctx ends or it is closed.
func (a *Archive) NewChain(ctx context.Context) *Writer {
	w := &Writer{archive: a, last: State{Chain: randomName()}, slots: make(chan struct{}, parallel)}
	w.ctx, w.fail = context.WithCancelCause(ctx)
	return w
}

// ContinueChain returns a Writer that goes on after a state, which any node may have written. For its first state it is to
// be given all pages, and leaves out those that the chain has. Until then it keeps 16 bytes for each page.
func (a *Archive) ContinueChain(ctx context.Context, s *State) (*Writer, error) {
	known := map[uint32][]sum{}
	for database, pages := range s.Files {
		known[database] = make([]sum, pages)
	}
	err := a.readPacks(ctx, sumsFolder, sumBytes, s.Packs, func(p databases.Pages) error {
		for i, number := range p.Numbers {
			if sums := known[p.Database]; int(number) <= len(sums) {
				sums[number-1] = sum(p.Data[i*sumBytes:])
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	w := a.NewChain(ctx)
	w.last, w.known = *s, known
	return w, nil
}

// Add takes pages for the next state, and their memory. It waits, until ctx ends, while the store is behind.
func (w *Writer) Add(ctx context.Context, p databases.Pages) error {
	select {
	case w.slots <- struct{}{}:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	p, sums := w.sift(p)
	if len(p.Numbers) == 0 || w.ctx.Err() != nil {
		<-w.slots
		return context.Cause(w.ctx)
	}
	pack := &upload{Pack: Pack{Name: w.last.Chain + "-" + randomName(), Database: p.Database, Pages: len(p.Numbers)}}
	w.added = append(w.added, pack)
	w.uploading.Go(func() {
		defer func() { <-w.slots }()
		err := w.insist(func() (err error) {
			began := time.Now()
			if _, err = w.archive.put(w.ctx, sumsFolder+pack.Name, packHead(p), sums); err == nil {
				pack.Bytes, err = w.archive.put(w.ctx, pagesFolder+pack.Name, packHead(p), p.Data)
			}
			pack.took = time.Since(began)
			return err
		})
		if err != nil {
			w.fail(err)
		}
	})
	return nil
}

// sift returns the pages that the chain lacks, with their sums.
func (w *Writer) sift(p databases.Pages) (lacks databases.Pages, sums []byte) {
	known := w.known[p.Database]
	lacks = databases.Pages{Database: p.Database, Data: p.Data[:0]}
	for i, number := range p.Numbers {
		page := p.Data[i*sqlite.PageSize:][:sqlite.PageSize]
		s := sumOf(page, w.last.Chain)
		if int(number) <= len(known) {
			if known[number-1] == s {
				continue
			}
			known[number-1] = s
		}
		lacks.Numbers, lacks.Data, sums = append(lacks.Numbers, number), append(lacks.Data, page...), append(sums, s[:]...)
	}
	return lacks, sums
}

// insist makes requests until they succeed, or Retry gives up.
func (w *Writer) insist(requests func() error) error {
	for {
		err := requests()
		if again := w.Retry != nil && w.ctx.Err() == nil && w.Retry(err); err == nil || !again {
			return err
		}
	}
}

// Finish writes the state that the pages so far make up. follows is its State.Follows.
func (w *Writer) Finish(cut databases.Cut, release string, follows raftlog.Index) (*State, error) {
	if w.uploading.Wait(); w.ctx.Err() != nil {
		return nil, context.Cause(w.ctx)
	}
	s := w.last
	s.Position = Position{cut.Index, cut.Term, cut.Time.UTC().Truncate(time.Microsecond)}
	err := w.insist(func() error {
		before, err := w.archive.States(w.ctx)
		if err == nil {
			s.Time = timeOfState(before, s.Position)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("finish a base backup: %w", err)
	}
	s.Release, s.Format, s.Generation, s.Files, s.Follows = release, cut.Version, cut.Generation, cut.Files, follows
	s.Packs, s.Added = slices.Clone(s.Packs), 0
	for _, pack := range w.added {
		pack.State = s.Index
		s.Packs, s.Added = append(s.Packs, pack.Pack), s.Added+pack.Bytes
	}
	if len(w.last.Packs) == 0 {
		s.Full, s.ChainBegan = len(s.Packs), s.Time
	}
	if err := w.insist(func() error { return w.archive.CheckPacks(w.ctx, &s) }); err != nil {
		return nil, fmt.Errorf("finish a base backup: %w", err)
	}
	if err := w.insist(func() error { return w.archive.putJSON(w.ctx, s.name(stateFolder, s.Chain), &s) }); err != nil {
		return nil, err
	}
	if err := w.insist(w.checkTouched); err != nil {
		return nil, fmt.Errorf("finish a base backup: %w", err)
	}
	w.last, w.known, w.added = s, nil, nil
	return &s, nil
}

// checkTouched reads the new packs that the store dates later than their uploads. A survey notices only a date that is later than the state's, and
// a large state may come hours after its first pack. The date of the sums tells when an upload has begun by the store's clock.
func (w *Writer) checkTouched() error {
	sums, err := w.archive.packsOf(w.ctx, sumsFolder, w.last.Chain)
	if err != nil {
		return err
	}
	pages, err := w.archive.packsOf(w.ctx, pagesFolder, w.last.Chain)
	for i := 0; err == nil && i < len(w.added); i++ {
		pack := w.added[i]
		written, latest := pages[pagesFolder+pack.Name].Written, sums[sumsFolder+pack.Name].Written.Add(pack.took)
		if written.Nanosecond() == 0 { // S3 has whole seconds.
			latest = latest.Add(time.Second)
		}
		if written.After(latest) {
			_, err = w.archive.get(w.ctx, pagesFolder+pack.Name)
		}
	}
	return err
}

// Close gives up what has been added since the last state.
func (w *Writer) Close() {
	w.fail(nil)
	w.uploading.Wait()
}
