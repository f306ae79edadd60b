package readers

import (
	"context"
	"runtime"
	"time"
)

// The workers of parallel queries are readers that take no turns (turns.go): their leader does that for them, and gives them
// work only while it has its turn.

// workers counts those of all databases. There are no more than processors.
var workers quota

// atOnce is a context for a lease that must not wait.
var atOnce = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// Hire is CloneTo for a worker of a parallel query. It returns false if no connection can be had at once.
func (r *Reader) Hire(worker *Reader) bool {
	p := r.lease.pool
	if p.Crowded() || !workers.take(int32(runtime.GOMAXPROCS(0))) {
		return false
	}
	if r.CloneTo(atOnce, worker) != nil {
		workers.giveBack()
		return false
	}
	p.hired.Add(1)
	worker.own.cache.serve()
	return true
}

// quietTime is how long nobody else must have used a database before a query takes the processor that is left to the others.
const quietTime = 50 * time.Millisecond

// Processors tells a parallel query how many of its workers may be busy. It belongs to the leader's goroutine.
type Processors struct {
	pool  *Pool
	used  uint64    // groups applied and connections leased, but for workers
	until time.Time // others count as active
}

// Processors returns one for a query that begins.
func (p *Pool) Processors() *Processors { return &Processors{pool: p, used: p.uses()} }

func (p *Pool) uses() uint64 { return p.config.Commits() + p.Leased() - p.hired.Load() }

// Count returns the processors that no other long statement has. That includes the last one only while the database is quiet.
func (p *Processors) Count() int {
	now := time.Now()
	if used := p.pool.uses(); used != p.used {
		p.used, p.until = used, now.Add(quietTime)
	}
	free, others := p.pool.turns.free(now)
	if !others && now.After(p.until) {
		free++
	}
	return max(free, 1)
}
