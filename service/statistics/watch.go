package statistics

import (
	"cmp"
	"context"
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

const (
	restMin    = 5 * time.Second
	restFactor = 100 // times as long as it took, a table is not counted again
	roundLimit = 10 * time.Minute
)

// Watcher analyzes tables as they change, in a database that has a large one. It belongs to one goroutine.
type Watcher struct {
	Analyzer
	tables map[uint32]*watched
	next   time.Time
}

type watched struct {
	now, recorded counted
	at            raftlog.Index
	next          time.Time
}

// Look is to be called again and again.
func (w *Watcher) Look(ctx context.Context, cat *catalog.Catalog) {
	if time.Now().Before(w.next) {
		return
	}
	ctx, done := context.WithTimeout(ctx, roundLimit)
	defer done()
	tables, changed, large := map[uint32]*watched{}, []counted{}, false
	for _, r := range cat.Relations() {
		if !has(r) {
			continue
		}
		t := cmp.Or(w.tables[r.OID], &watched{})
		tables[r.OID] = t
		w.refresh(ctx, t, r)
		if large = large || t.now.rows >= sqlite.RowsMin; t.now.of(r) && !(t.recorded.of(r) && slices.EqualFunc(t.now.lines, t.recorded.lines, alike)) {
			changed = append(changed, t.now)
		}
	}
	if large && w.record(ctx, changed) == nil {
		for _, c := range changed {
			tables[c.table.OID].recorded = c
		}
	}
	w.tables, w.next = tables, time.Now().Add(restMin)
}

func (w *Watcher) refresh(ctx context.Context, t *watched, r *catalog.Relation) {
	began, at := time.Now(), w.Store.AppliedIndex()
	if began.Before(t.next) || t.now.of(r) && w.Store.Written(r.OID) <= t.at {
		return
	}
	if c, err := w.count(ctx, r); err == nil {
		t.now, t.at = c, at
	}
	t.next = began.Add(restFactor * time.Since(began))
}

func (c counted) of(r *catalog.Relation) bool { return c.table != nil && c.table.Version == r.Version }

// alike tells whether no number differs by more than a quarter.
func alike(a, b line) bool {
	return slices.EqualFunc(a.numbers, b.numbers, func(x, y int64) bool { return 4*max(x, y) <= 5*min(x, y) })
}
