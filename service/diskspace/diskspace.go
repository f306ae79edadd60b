// Package diskspace refuses writes that would fill the disk of any node, before they reach the log: there they would
// have to be applied, and a node that cannot write stops.
//
// A node asks all others for their free space once a second. Between two such rounds it lets
// through an eighth of the least room that it has heard of, and asks first for more. So a write costs no message while
// there is plenty, and several nodes that write at once do not use the same room. A node that does not answer is left out
// after a while: it would hold up all writes for as long as it is down. docs/decisions/0053.
package diskspace

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"polyreme/pgwire/pgerr"
)

const (
	askLimit   = 250 * time.Millisecond // for the other nodes to answer
	askPause   = 50 * time.Millisecond  // for which the answers decide about all writes, while none is let through
	staleAge   = 3 * time.Second        // from which on a large write asks first
	silenceMax = 5 * time.Second        // after which the last answer of a node does not count
	smallBytes = 1 << 20
	shares     = 8
)

// Config says which disks a Guard watches.
type Config struct {
	Name    string      // of this node
	Measure func() Disk // its disk; the zero value where that is not known
	// Others returns the ids of the other members, and Ask what Answer returns on one of them.
	Others func() []string
	Ask    func(ctx context.Context, id string) ([]byte, error)
}

// Guard admits the writes of a node's clients. Its methods may be called from any goroutine.
type Guard struct {
	config Config
	asking chan struct{} // held during a round

	mu       sync.Mutex       // guards what follows
	heard    map[string]heard // by id; "" is this node
	measured time.Time        // when the last round began
	spent    int64            // by the writes that have ended since
	pending  int64            // by those that are under way
}

type heard struct {
	report
	when time.Time
}

// New returns a Guard that knows its own disk.
func New(c Config) *Guard {
	own := heard{report{Disk: c.Measure(), name: c.Name}, time.Now()}
	return &Guard{config: c, asking: make(chan struct{}, 1), heard: map[string]heard{"": own}}
}

// Answer tells another node of this one's disk.
func (g *Guard) Answer() []byte {
	disk := g.config.Measure()
	g.mu.Lock()
	defer g.mu.Unlock()
	return report{disk, g.pending, g.config.Name}.encode()
}

// Look is to be called once a second.
func (g *Guard) Look(ctx context.Context) { g.ask(ctx, time.Now()) }

// Admit returns 53100 for a write that needs more bytes than some node has room for. adds tells that it adds data.
// A small one that does not always passes. After nil, Done must be called with the same bytes.
func (g *Guard) Admit(ctx context.Context, bytes int64, adds bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, room := g.tightest(adds)
	small := bytes < smallBytes
	plenty := g.spent+g.pending+bytes <= room/shares && (small || time.Since(g.measured) < staleAge)
	if !plenty && (adds || !small) {
		if began := time.Now(); g.spent > 0 || began.Sub(g.measured) > askPause {
			g.mu.Unlock()
			g.ask(ctx, began)
			g.mu.Lock()
		}
		if tightest, room := g.tightest(adds); g.spent+g.pending+bytes > room {
			return errFull(tightest, bytes, adds)
		}
	}
	g.pending += bytes
	return nil
}

// Done ends a write that was admitted.
func (g *Guard) Done(bytes int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pending, g.spent = g.pending-bytes, g.spent+bytes
}

// tightest returns the node with the least room, and how much that is after the writes of other nodes. mu is held.
func (g *Guard) tightest(adds bool) (of report, room int64) {
	room, others := int64(math.MaxInt64), int64(0)
	for _, h := range g.heard {
		if others += h.pending; h.known() && h.room(adds) < room {
			of, room = h.report, h.room(adds)
		}
	}
	return of, room - others
}

// ask makes a round, unless one has begun since some time.
func (g *Guard) ask(ctx context.Context, since time.Time) {
	select {
	case g.asking <- struct{}{}:
		defer func() { <-g.asking }()
	case <-ctx.Done():
		return
	}
	g.mu.Lock()
	began, spent, done := time.Now(), g.spent, g.measured.After(since)
	g.mu.Unlock()
	if done {
		return
	}
	others := g.config.Others()
	answers := g.askAll(ctx, others)
	answers[""] = heard{report{Disk: g.config.Measure(), name: g.config.Name}, began}
	g.mu.Lock()
	defer g.mu.Unlock()
	for id, h := range g.heard {
		if h.Free -= spent; began.Sub(h.when) < silenceMax && slices.Contains(others, id) {
			g.heard[id] = h
		} else {
			delete(g.heard, id)
		}
	}
	maps.Copy(g.heard, answers)
	g.measured, g.spent = began, g.spent-spent
}

// askAll returns the answers that come in time. A node of an older release gives none.
func (g *Guard) askAll(ctx context.Context, ids []string) map[string]heard {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	answers := map[string]heard{}
	var mu sync.Mutex // guards answers
	var calls sync.WaitGroup
	for _, id := range ids {
		calls.Go(func() {
			reply, err := g.config.Ask(ctx, id)
			if r, ok := decodeReport(reply); ok && err == nil {
				mu.Lock()
				defer mu.Unlock()
				answers[id] = heard{r, time.Now()}
			}
		})
	}
	calls.Wait()
	return answers
}

func errFull(at report, bytes int64, adds bool) error {
	hint := "Free some space on that node or enlarge its disk. DELETE, TRUNCATE, DROP and VACUUM FULL still work."
	if !adds {
		hint = "Delete fewer rows at a time, or use TRUNCATE or DROP."
	}
	return pgerr.New(pgerr.DiskFull, "could not write: not enough space left on the disk of node \"%s\"", at.name).
		WithDetail("The write needs about %s. The node has %s free, and keeps a reserve of %s.", sizeText(bytes), sizeText(max(at.Free, 0)), sizeText(at.Reserve)).
		WithHint("%s", hint)
}
