package statistics

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

const (
	restMin     = 5 * time.Second
	restFactor  = 100 // times as long as it took, a table is not counted again
	roundFactor = 10  // and none is
	roundLimit  = 10 * time.Minute
	// A table is counted again when one of so many rows has changed, as with PostgreSQL's autovacuum_analyze_scale_factor.
	rowsPerChange = 10
	distanceMax   = 0.2 // by which a share of a large table's rows may have changed
)

// Watcher analyzes tables as they change, in a database that has a large one. It belongs to one goroutine.
type Watcher struct {
	Analyzer
	Known *Known
	// Analyzed, unless it is nil, is told of the tables whose statistics were recorded.
	Analyzed func(cat *catalog.Catalog, tables []uint32)

	tables map[uint32]*watched
	next   time.Time
}

type watched struct {
	now, recorded counted
	at            raftlog.Index
	churn         int64 // sqlfsm.Store.Churn then
	next          time.Time
	due           bool // now is to be recorded
}

// Look is to be called again and again.
func (w *Watcher) Look(ctx context.Context, cat *catalog.Catalog) {
	if time.Now().Before(w.next) || settings.OfCluster(cat.System, settings.Autovacuum) == "off" {
		return
	}
	ctx, done := context.WithTimeout(ctx, roundLimit)
	defer done()
	began := time.Now()
	w.takeOver(ctx, cat)
	tables, changed, large := map[uint32]*watched{}, []counted{}, false
	for _, r := range cat.Relations() {
		if !isWatched(cat, r) {
			continue
		}
		t := cmp.Or(w.tables[r.OID], &watched{})
		tables[r.OID] = t
		w.refresh(ctx, cat, t, r)
		if large = large || t.now.rows >= sqlite.RowsMin; t.due && t.now.of(r) {
			changed = append(changed, t.now)
		}
	}
	if large && w.record(ctx, cat, changed) == nil {
		var analyzed []uint32
		for _, c := range changed {
			t := tables[c.table.OID]
			t.recorded, t.due, analyzed = c, false, append(analyzed, c.table.OID)
		}
		if analyzed != nil && w.Analyzed != nil {
			w.Analyzed(cat, analyzed)
		}
	}
	w.tables, w.next = tables, time.Now().Add(max(restMin, roundFactor*time.Since(began)))
}

// isWatched tells whether a table is analyzed without being asked for.
func isWatched(cat *catalog.Catalog, r *catalog.Relation) bool {
	const option = "autovacuum_enabled"
	off := !r.Says(option) && slices.ContainsFunc(r.Options, func(item string) bool { return strings.HasPrefix(item, option+"=") })
	return has(r) && !r.IsTemporary() && !(off && cat.Level.Has(level.KeptStatistics))
}

// takeOver lets what an earlier leader has recorded of the tables that are not watched yet stand until this node sees them written.
func (w *Watcher) takeOver(ctx context.Context, cat *catalog.Catalog) {
	var others []uint32
	for _, r := range cat.Relations() {
		if isWatched(cat, r) && w.tables[r.OID] == nil {
			others = append(others, r.OID)
		}
	}
	known, _ := w.Known.Tables(ctx, cat, others, nil) // else they are counted
	if w.tables == nil {
		w.tables = map[uint32]*watched{}
	}
	for oid, t := range known { // in any order: it fills a map
		if len(t.Columns) > 0 { // else its rows were only counted
			w.tables[oid] = &watched{now: counted{table: cat.RelationByOID(oid), rows: int64(t.Rows)}, at: w.Store.Analyzed()}
		}
	}
}

func (w *Watcher) refresh(ctx context.Context, cat *catalog.Catalog, t *watched, r *catalog.Relation) {
	began, at, churn := time.Now(), w.Store.AppliedIndex(), w.Store.Churn(r.OID)
	few := churn >= t.churn && churn-t.churn < t.now.rows/rowsPerChange
	if began.Before(t.next) || t.now.of(r) && (few || w.Store.Written(r.OID) <= t.at) {
		return
	}
	if c, err := w.count(ctx, cat, r); err == nil {
		t.now, t.at, t.churn, t.due = c, at, churn, !t.recorded.of(r) || c.differs(t.recorded)
	}
	t.next = began.Add(restFactor * time.Since(began))
}

func (c counted) of(r *catalog.Relation) bool { return c.table != nil && c.table.Version == r.Version }

// differs tells whether plans might: a number has changed by a quarter, or rows have other values. A small table must have doubled.
func (c counted) differs(was counted) bool {
	alike := func(a, b line) bool {
		return slices.EqualFunc(a.numbers, b.numbers, func(x, y int64) bool { return 4*max(x, y) <= 5*min(x, y) })
	}
	moved := func(of *catalog.Column) bool {
		now, then := c.columns[of.Num], was.columns[of.Num]
		return now != nil && then != nil && now.Distance(then) > distanceMax
	}
	return c.rows > 2*was.rows || !slices.EqualFunc(c.lines, was.lines, alike) || c.rows >= sqlite.RowsMin && slices.ContainsFunc(c.table.Columns, moved)
}
