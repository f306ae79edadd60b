package session

import (
	"sync"
	"sync/atomic"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/cumulative"
)

// The statistics that belong to no database: those of pg_stat_archiver, pg_stat_checkpointer, pg_stat_wal and pg_stat_io. Each node shows
// and resets its own. A reset notes where the counters stand, because metrics read the same counters and must not fall.

// nodeCounters are those of one kind, in an order that countersOf gives.
type nodeCounters [4]int64

// nodeReset is the last reset of a kind.
type nodeReset struct {
	at       time.Time
	counters nodeCounters
}

// nodeCounts are a node's.
type nodeCounts struct {
	pages pageCounts

	mu     sync.Mutex // guards resets
	resets map[string]nodeReset
}

// pageCounts has how many pages statements have read from the file, and found in the cache.
type pageCounts struct{ reads, hits atomic.Int64 }

func (p *pageCounts) add(c *cumulative.Counts) {
	if c[cumulative.BlocksRead]+c[cumulative.BlocksHit] != 0 {
		p.reads.Add(c[cumulative.BlocksRead])
		p.hits.Add(c[cumulative.BlocksHit])
	}
}

// countersOf returns the counters of a kind since the start of the node.
func (m *Manager) countersOf(kind string) (c nodeCounters) {
	switch log := m.config.Log; {
	case kind == "checkpointer":
		return nodeCounters{int64(m.First.Store.Stats().Checkpoints)}
	case kind == "io":
		return nodeCounters{m.nodeCounts.pages.reads.Load(), m.nodeCounts.pages.hits.Load()}
	case kind == "archiver" && log != nil:
		a := log.Archived()
		return nodeCounters{int64(a.Index), a.Failures}
	case kind == "wal" && log != nil:
		entries, bytes, writes, took := log.Appended()
		return nodeCounters{entries, bytes, writes, int64(took)}
	}
	return c
}

// countedSinceReset returns the counters of a kind as its view shows them, and from when they count.
func (m *Manager) countedSinceReset(kind string) (c nodeCounters, since types.Value) {
	m.nodeCounts.mu.Lock()
	reset, was := m.nodeCounts.resets[kind]
	m.nodeCounts.mu.Unlock()
	for i, n := range m.countersOf(kind) {
		c[i] = max(n-reset.counters[i], 0)
	}
	if !was {
		return c, timeValue(m.started)
	}
	return c, timeValue(reset.at)
}

// resetNodeCounts is pg_stat_reset_shared.
func (m *Manager) resetNodeCounts(kind string) error {
	switch kind {
	case "bgwriter": // its view has the checkpoints at level 15
		kind = "checkpointer"
	case "archiver", "checkpointer", "io", "wal":
	case "recovery_prefetch", "slru": // nothing is counted
		return nil
	default:
		return pgerr.New(pgerr.InvalidParameterValue, "unrecognized reset target: \"%s\"", kind).
			WithHint(`Target must be "archiver", "bgwriter", "checkpointer", "io", "recovery_prefetch", "slru", or "wal".`)
	}
	reset := nodeReset{time.Now(), m.countersOf(kind)}
	m.nodeCounts.mu.Lock()
	defer m.nodeCounts.mu.Unlock()
	if m.nodeCounts.resets == nil {
		m.nodeCounts.resets = map[string]nodeReset{}
	}
	m.nodeCounts.resets[kind] = reset
	return nil
}

// listIO makes the row of pg_stat_io.
func (f *functions) listIO([]types.Value) []builtin.Row {
	c, since := f.countsOfNode("io")
	return []builtin.Row{ioRow(c[0], c[1], since)}
}

// listBackendIO makes the row of pg_stat_get_backend_io, for a session of any node that the role may see.
func (f *functions) listBackendIO(args []types.Value) (rows []builtin.Row) {
	cat, me := (*Session)(f).authority()
	for _, b := range f.manager.backends(f.client.Running()) {
		if int64(b.PID) == args[0].Int64() && (cat.ActsAs(me, b.Role) || cat.ActsAs(me, catalog.ReadAllStatsRole)) {
			rows = append(rows, ioRow(b.Reads, b.Hits, momentValue(b.Reset)))
		}
	}
	return rows
}

// ioRow has NULL for the writes, which the log makes for all sessions together.
func ioRow(reads, hits int64, since types.Value) builtin.Row {
	return builtin.Row{
		"backend_type": types.TextValue("client backend"), "object": types.TextValue("relation"), "context": types.TextValue("normal"),
		"reads": types.IntValue(reads), "hits": types.IntValue(hits), "stats_reset": since,
	}
}

// resetPages is pg_stat_reset_backend_stats for the session. Any goroutine may call it.
func (s *Session) resetPages() {
	s.counting.pages.reads.Store(0)
	s.counting.pages.hits.Store(0)
	s.counting.pagesReset.Store(raftlog.Microseconds(time.Now()))
}
