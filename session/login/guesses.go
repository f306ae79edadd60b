package login

import (
	"context"
	"net/netip"
	"sync"
	"time"
)

// Each wrong password costs an address a second with that user. Beyond guessesFree of debt all its
// attempts wait for their answer, the right one too, and beyond guessesQueued they get none.
const (
	guessTime     = time.Second
	guessesFree   = 5
	guessesQueued = 10
	guessersMax   = 10_000
)

var errTooManyGuesses = refusal("too many wrong passwords: try again later")

type guesser struct {
	from netip.Addr
	user string
}

type guesses struct {
	mu   sync.Mutex            // guards paid
	paid map[guesser]time.Time // when its debt will be
}

// hold returns when a client may be told whether it was right.
func (g *guesses) hold(ctx context.Context, who guesser, right bool) error {
	debt := g.charge(who, right)
	if debt >= guessesQueued*guessTime {
		return errTooManyGuesses
	}
	select {
	case <-time.After(debt - guessesFree*guessTime):
	case <-ctx.Done():
	}
	return ctx.Err()
}

func (g *guesses) charge(who guesser, right bool) (debt time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if debt = max(0, time.Until(g.paid[who])); right || debt >= guessesQueued*guessTime {
		return debt
	}
	if g.paid == nil {
		g.paid = map[guesser]time.Time{}
	}
	for other := range g.paid { // whichever
		if len(g.paid) < guessersMax {
			break
		}
		delete(g.paid, other)
	}
	g.paid[who] = time.Now().Add(debt + guessTime)
	return debt
}
