package session

import (
	"context"
	"sync/atomic"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/cumulative"
	"polyreme/txn/plans"
)

// counting is what a session needs to count its use of the database. Its client counts that of tables.
type counting struct {
	open    bool  // a statement has run whose transaction is not counted yet
	failed  bool  // with an error
	ended   bool  // the reason why the session ends is counted
	until   int64 // up to when its time is
	callees time.Duration
	seen    *seenCounts          // as its transaction sees them, or nil
	sums    cumulative.Databases // of all nodes, once the running statement has asked for them

	pages      pageCounts
	pagesReset atomic.Int64 // when these were last set to zero; 0 for never
}

// countTime counts the time since the last change of the session's state.
func (s *Session) countTime(now int64) {
	took, counts := now-max(s.counting.until, raftlog.Microseconds(s.began)), &s.client.Usage().Counts
	s.counting.until = now
	switch counts[cumulative.SessionTime] += took; s.activity.state {
	case "active":
		counts[cumulative.ActiveTime] += took
	case "idle", "":
	default:
		counts[cumulative.IdleInTransactionTime] += took
	}
}

func (s *Session) countStatement(p *plans.Plan, took time.Duration) {
	switch traffic := &s.manager.Traffic; {
	case p.Kind == plan.Read, p.Kind == plan.Copy && !p.Copy.From:
		traffic.Reads.Observe(took)
	case p.Kind == plan.Write, p.Kind == plan.Copy:
		traffic.Writes.Observe(took)
	default:
		traffic.Others.Observe(took)
	}
}

func (s *Session) countTransaction(committed bool) {
	if counts := &s.client.Usage().Counts; committed {
		counts[cumulative.Commits]++
		s.manager.Traffic.Commits.Add(1)
	} else {
		counts[cumulative.Rollbacks]++
		s.manager.Traffic.Rollbacks.Add(1)
	}
	s.counting.open, s.counting.seen, s.counting.sums = false, nil, nil
}

// handInCounts gives them to the node, between two transactions.
func (s *Session) handInCounts() {
	if s.counting.open { // a query needs none
		s.countTransaction(!s.counting.failed)
	}
	s.counting.failed = false
	s.counting.pages.add(&s.client.Usage().Counts)
	s.manager.nodeCounts.pages.add(&s.client.Usage().Counts)
	s.manager.Counts.Take(s.datid, s.client.Usage())
}

// Count implements pgwire.Session.
func (s *Session) Count(e *pgerr.Error) {
	counts, reason := &s.client.Usage().Counts, cumulative.SessionsFatal
	if s.counting.failed = true; e != pgwire.ErrClientGone {
		s.manager.Traffic.Failed(e.Code)
	}
	switch {
	case pgwire.IsFault(e) && e.Severity != "FATAL":
		s.logInternal(e)
		return
	case e.Code == pgerr.DeadlockDetected && !s.uncounted():
		counts[cumulative.Deadlocks]++
		return
	case e == pgwire.ErrClientGone:
		reason = cumulative.SessionsAbandoned
	case e.Severity != "FATAL":
		return
	case e.Code == pgerr.AdminShutdown:
		reason = cumulative.SessionsKilled
	}
	if !s.counting.ended {
		counts[reason]++
	}
	s.counting.ended = true
}

func (s *Session) countEnd() {
	s.countTime(s.client.Clock())
	s.handInCounts()
}

func (s *Session) countMaintenance(ctx context.Context, tables []*catalog.Relation, how cumulative.Maintenance) {
	if s.uncounted() {
		return
	}
	var oids []uint32
	for _, r := range tables {
		if r.Stored() {
			oids = append(oids, r.OID)
		}
	}
	s.manager.Counts.Maintained(ctx, s.datid, oids, how)
}

// uncounted tells whether track_counts is off.
func (s *Session) uncounted() bool { return s.client.Settings().Uncounted }

// tracksFunction is the setting track_functions.
func (s *Session) tracksFunction(f *catalog.Function) bool {
	state := s.client.Settings()
	return !state.Is("track_functions", "none") && (f.Language != "sql" || state.Is("track_functions", "all"))
}

// countCall counts that of a function, which lasts until done is called.
func (s *Session) countCall(function uint32) (done func()) {
	began, outer := time.Now(), s.counting.callees
	s.counting.callees = 0
	return func() {
		took, c := time.Since(began), s.client.Usage().Of(function)
		c[cumulative.Calls]++
		c[cumulative.TotalTime] += took.Microseconds()
		c[cumulative.SelfTime] += (took - s.counting.callees).Microseconds()
		s.counting.callees = outer + took
	}
}
