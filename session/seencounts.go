package session

import (
	"polyreme/pgsql/types"
	"polyreme/service/cumulative"
)

// Which state of the cumulative statistics a transaction sees
//
// The setting stats_fetch_consistency decides that. With "none" the transaction keeps nothing, with "cache" it keeps the counts of each
// object as it first read them, and with "snapshot" it keeps all counts as they were at its first read. A view calls several functions
// for each of its rows, so in every mode a statement asks the other nodes only once.

const fetchConsistency = "stats_fetch_consistency"

// seenCounts are what a transaction keeps until it ends, clears its snapshot or changes the setting.
type seenCounts struct {
	mode      string               // the value of the setting
	snapshot  cumulative.Databases // nil in the other modes
	at        int64                // when the snapshot was taken
	objects   map[uint32]cumulative.Counts
	databases map[uint32]cumulative.Database // without their objects
	node      map[string]seenOfNode          // by their kinds
	backends  map[uint32]int64               // of each database; nil until somebody wants them
}

// seenOfNode is a result of Manager.countedSinceReset.
type seenOfNode struct {
	counters nodeCounters
	since    types.Value
}

func (s *seenCounts) keeps() bool { return s.mode != "none" }

// keptCounts returns what the transaction keeps, or nil if it has read nothing under the present setting.
func (f *functions) keptCounts() *seenCounts {
	if seen := f.counting.seen; seen != nil && !f.client.Settings().Is(fetchConsistency, seen.mode) {
		f.counting.seen, f.counting.sums = nil, nil
	}
	return f.counting.seen
}

// seenCounts is keptCounts for a read. The first read takes the snapshot, if the setting asks for one.
func (f *functions) seenCounts() *seenCounts {
	if seen := f.keptCounts(); seen != nil {
		return seen
	}
	seen := &seenCounts{objects: map[uint32]cumulative.Counts{}, databases: map[uint32]cumulative.Database{}, node: map[string]seenOfNode{}}
	if seen.mode, _ = f.client.Settings().Get(fetchConsistency); seen.mode == "snapshot" {
		seen.snapshot, seen.at = f.manager.Counts.Sums(f.client.Running(), f.datid), f.client.Clock()
		for _, kind := range []string{"archiver", "checkpointer", "io", "wal"} {
			counters, since := f.manager.countedSinceReset(kind)
			seen.node[kind] = seenOfNode{counters, since}
		}
	}
	f.counting.seen = seen
	return seen
}

// sums returns the sums of all nodes: those of the snapshot, or else those of the running statement.
func (f *functions) sums(seen *seenCounts) cumulative.Databases {
	if seen.snapshot != nil {
		return seen.snapshot
	}
	if f.counting.sums == nil {
		f.counting.sums = f.manager.Counts.Sums(f.client.Running(), f.datid)
	}
	return f.counting.sums
}

// summedCounts are those of all nodes. An object has none once its DROP is committed, though the nodes forget them later.
func (f *functions) summedCounts(oid uint32) cumulative.Counts {
	seen := f.seenCounts()
	counts, kept := seen.objects[oid]
	if kept {
		return counts
	}
	if cat, _ := (*Session)(f).authority(); isCounted(cat, oid) || isCounted(f.db.Catalogs.Last(), oid) {
		if counts = *f.sums(seen).Of(f.datid).Of(oid); seen.keeps() {
			seen.objects[oid] = counts
		}
	}
	return counts
}

// databaseCounts is summedCounts for a database.
func (f *functions) databaseCounts(oid uint32) cumulative.Database {
	seen := f.seenCounts()
	d, kept := seen.databases[oid]
	if !kept {
		d = *f.sums(seen).Of(oid)
		if d.Objects = nil; seen.keeps() {
			seen.databases[oid] = d
		}
	}
	return d
}

// countsOfNode is Manager.countedSinceReset as the transaction sees it.
func (f *functions) countsOfNode(kind string) (c nodeCounters, since types.Value) {
	seen := f.seenCounts()
	if kept, ok := seen.node[kind]; ok {
		return kept.counters, kept.since
	}
	if c, since = f.manager.countedSinceReset(kind); seen.keeps() {
		seen.node[kind] = seenOfNode{c, since}
	}
	return c, since
}
