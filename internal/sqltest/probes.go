package sqltest

import (
	"cmp"
	"context"
	"testing"

	"polyreme/internal/commitcheck"
	"polyreme/raftlog"
	"polyreme/txn"
)

// crampedDivisor leaves 512 bytes of the default work_mem, and 32 kB of the default polyreme.workspace_mem.
const crampedDivisor = 8192

// probes returns what the cluster attaches to the transactions in a database.
func (c *Cluster) probes(database uint32) (p txn.Probes) {
	if c.options.Cramped {
		p.MemoryDivisor = crampedDivisor
	}
	if _, timed := c.t.(*testing.B); !timed && !c.options.Unchecked {
		p.Inspect = func(v txn.View) txn.Inspection {
			c.BufferSteps.Store(v.Steps)
			seen, err := commitcheck.Read(v)
			return &inspection{cluster: c, database: database, seen: seen, failure: err}
		}
	}
	return p
}

// inspection compares what a transaction saw with what the leader has stored. It does so while it has the turn of the log, so that
// nothing comes between the entry and the comparison.
type inspection struct {
	cluster  *Cluster
	database uint32
	seen     *commitcheck.Seen
	failure  error // of reading the view, or of the comparison
	compared bool
}

type inspectionKey struct{}

// Proposing implements txn.Inspection.
func (i *inspection) Proposing(ctx context.Context) context.Context {
	return context.WithValue(ctx, inspectionKey{}, i)
}

// Ended implements txn.Inspection. A COMMIT that has sent no entry is compared with the newest state.
func (i *inspection) Ended(committed bool) {
	if !committed {
		return
	}
	if !i.compared {
		i.cluster.log.turn <- struct{}{}
		i.begin()(raftlog.Result{Status: raftlog.Applied})
		<-i.cluster.log.turn
	}
	if i.failure != nil {
		i.cluster.t.Errorf("COMMIT was acknowledged, but %v", i.failure)
	}
}

// aroundEntry comes before the log applies an entry that was proposed in ctx, and returns what comes after that.
func aroundEntry(ctx context.Context) (applied func(raftlog.Result)) {
	if i, ok := ctx.Value(inspectionKey{}).(*inspection); ok {
		return i.begin()
	}
	return func(raftlog.Result) {}
}

// begin notes what others have changed, and returns the comparison.
func (i *inspection) begin() (applied func(raftlog.Result)) {
	if i.failure != nil {
		return func(raftlog.Result) {}
	}
	file, err := i.cluster.Nodes[0].Store.Use(i.database)
	if err != nil {
		return func(raftlog.Result) { i.failure = err }
	}
	others, err := i.seen.Others(file.Store)
	return func(result raftlog.Result) {
		defer file.Release()
		if result.Status == raftlog.Applied {
			i.compared, i.failure = true, cmp.Or(err, i.seen.Compare(file.Store, others))
		}
	}
}
