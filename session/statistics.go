package session

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/service/cumulative"
)

// The functions behind pg_stat_database, pg_stat_all_tables and their kin

// The counters that functions give as they are, by their names after "pg_stat_get_" and "pg_stat_get_db_".
var (
	objectCounters = map[string]cumulative.Counter{
		"numscans": cumulative.Scans, "tuples_returned": cumulative.Returned, "blocks_hit": cumulative.BlocksHit,
		"tuples_inserted": cumulative.Inserted, "tuples_updated": cumulative.Updated, "tuples_deleted": cumulative.Deleted,
		"vacuum_count": cumulative.Vacuums, "analyze_count": cumulative.Analyzes, "autoanalyze_count": cumulative.AutoAnalyzes,
		"last_vacuum_time": cumulative.LastVacuum, "last_analyze_time": cumulative.LastAnalyze, "last_autoanalyze_time": cumulative.LastAutoAnalyze,
		"function_calls": cumulative.Calls, "function_total_time": cumulative.TotalTime, "function_self_time": cumulative.SelfTime,
	}
	databaseCounters = map[string]cumulative.Counter{
		"xact_commit": cumulative.Commits, "xact_rollback": cumulative.Rollbacks, "blocks_hit": cumulative.BlocksHit,
		"tuples_returned": cumulative.Returned, "tuples_fetched": cumulative.Fetched,
		"tuples_inserted": cumulative.Inserted, "tuples_updated": cumulative.Updated, "tuples_deleted": cumulative.Deleted,
		"temp_files": cumulative.TempFiles, "temp_bytes": cumulative.TempBytes, "deadlocks": cumulative.Deadlocks,
		"sessions": cumulative.Sessions, "sessions_abandoned": cumulative.SessionsAbandoned, "sessions_fatal": cumulative.SessionsFatal,
		"sessions_killed": cumulative.SessionsKilled, "session_time": cumulative.SessionTime, "active_time": cumulative.ActiveTime,
		"idle_in_transaction_time": cumulative.IdleInTransactionTime,
	}
)

// callStatistics runs a function whose name begins with "pg_stat_".
func (f *functions) callStatistics(function string, args []types.Value) (types.Value, error) {
	name, gets := strings.CutPrefix(function, "pg_stat_get_")
	if function == "pg_stat_have_stats" {
		return f.hasStatistics(string(args[0].Bytes), uint32(args[1].Int64()), uint32(args[2].Int64()))
	} else if !gets {
		return types.TextValue(""), f.resetStatistics(function, args)
	} else if len(args) == 0 {
		return f.ofNode(name), nil
	}
	oid := uint32(args[0].Int64())
	if name, ok := strings.CutPrefix(name, "db_"); ok {
		return f.ofDatabase(name, oid), nil
	}
	if name, ok := strings.CutPrefix(name, "xact_"); ok {
		return f.ofObject(name, oid, f.ownCounts)
	}
	return f.ofObject(name, oid, f.summedCounts)
}

// hasStatistics is pg_stat_have_stats. It knows the objects of the session's database only.
func (f *functions) hasStatistics(kind string, database, oid uint32) (types.Value, error) {
	cat, _ := (*Session)(f).authority()
	if !cat.Level.Has(level.KeptStatistics) {
		return types.Value{}, pgerr.Unsupported("function pg_stat_have_stats(text, oid, oid) is not supported")
	}
	switch strings.ToLower(kind) {
	case "archiver", "bgwriter", "checkpointer", "io", "wal":
		return types.BoolValue(true), nil
	case "slru", "replslot", "backend":
		return types.BoolValue(false), nil
	case "database":
		return types.BoolValue(oid == 0 && cat.DatabaseByOID(database) != nil), nil
	case "relation":
		return types.BoolValue(database == f.datid && cat.Function(oid) == nil && (isCounted(cat, oid) || isCounted(f.db.Catalogs.Last(), oid))), nil
	case "function":
		counts := f.summedCounts(oid)
		return types.BoolValue(database == f.datid && counts.Called()), nil
	case "subscription":
		return types.BoolValue(cat.Entity(oid) != nil && cat.Entity(oid).Subscription() != nil), nil
	}
	return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid statistics kind: \"%s\"", kind)
}

// isCounted tells whether a catalog has a relation, an index or a function with an OID.
func isCounted(cat *catalog.Catalog, oid uint32) bool {
	return cat != nil && (cat.RelationByOID(oid) != nil || cat.Index(oid) != nil || cat.Function(oid) != nil)
}

// ownCounts are those of the transaction in progress.
func (f *functions) ownCounts(oid uint32) cumulative.Counts {
	if cat, _ := (*Session)(f).authority(); !isCounted(cat, oid) {
		return cumulative.Counts{}
	}
	c, changes := *f.client.Usage().Of(oid), f.client.CountedChanges(oid)
	for _, counter := range []cumulative.Counter{cumulative.Inserted, cumulative.Updated, cumulative.Deleted} {
		c[counter] = changes[counter]
	}
	return c
}

func (f *functions) ofDatabase(name string, oid uint32) types.Value {
	seen, d := f.seenCounts(), f.databaseCounts(oid)
	switch name {
	case "numbackends":
		if seen.backends == nil {
			seen.backends = map[uint32]int64{}
			for _, b := range f.manager.backends(f.client.Running()) {
				seen.backends[b.Database]++
			}
		}
		return types.IntValue(seen.backends[oid])
	case "blocks_fetched":
		return types.IntValue(d.Counts[cumulative.BlocksHit] + d.Counts[cumulative.BlocksRead])
	case "stat_reset_time":
		return momentValue(d.Reset)
	case "checksum_last_failure":
		return types.Value{}
	}
	return counterValue(name, databaseCounters, &d.Counts)
}

func (f *functions) ofObject(name string, oid uint32, countsOf func(uint32) cumulative.Counts) (none types.Value, err error) {
	cat, _ := (*Session)(f).authority()
	c, index := countsOf(oid), cat.Index(oid)
	if index != nil && index.Physical == "" && index.Primary {
		table := countsOf(index.Table)
		c[cumulative.Scans], c[cumulative.Returned] = table[cumulative.KeyScans], table[cumulative.KeyReturned]
	}
	var n int64
	switch name {
	case "tuples_fetched":
		if index != nil {
			n = c[cumulative.Returned]
		}
	case "blocks_fetched":
		n = c[cumulative.BlocksHit] + c[cumulative.BlocksRead]
	case "mod_since_analyze":
		n = max(c.Changed()-c[cumulative.ChangedAtAnalyze], 0)
	case "ins_since_vacuum":
		n = max(c[cumulative.Inserted]-c[cumulative.InsertedAtVacuum], 0)
	case "live_tuples":
		if r := cat.RelationByOID(oid); r != nil {
			n, err = f.client.Rows(r)
		}
	default:
		if strings.HasPrefix(name, "function_") && !c.Called() && f.ownCounts(oid)[cumulative.Calls] == 0 {
			return none, nil
		}
		return counterValue(name, objectCounters, &c), nil
	}
	return types.IntValue(n), err
}

// counterValue is the result of the function with a name. What is not counted has no meaning here, and is zero.
func counterValue(name string, counters map[string]cumulative.Counter, c *cumulative.Counts) types.Value {
	var n int64
	if counter, counted := counters[name]; counted {
		n = c[counter]
	}
	switch {
	case strings.HasPrefix(name, "last_"):
		return momentValue(n)
	case strings.HasSuffix(name, "_time"):
		return types.FloatValue(float64(n) / 1000)
	}
	return types.IntValue(n)
}

// momentValue is NULL for never.
func momentValue(microseconds int64) types.Value {
	if microseconds == 0 {
		return types.Value{}
	}
	return types.IntValue(microseconds)
}

// ofNode answers the functions without arguments.
func (f *functions) ofNode(name string) types.Value {
	switch name {
	case "archiver":
		return f.archiverRecord()
	case "wal":
		return f.logRecord()
	case "wal_receiver":
		return types.Value{}
	case "snapshot_timestamp":
		if seen := f.keptCounts(); seen != nil && seen.snapshot != nil {
			return types.IntValue(seen.at)
		}
		return types.Value{}
	case "bgwriter_stat_reset_time":
		_, since := f.countsOfNode("checkpointer")
		return since
	case "bgwriter_requested_checkpoints":
		c, _ := f.countsOfNode("checkpointer")
		return types.IntValue(c[0])
	}
	return counterValue(name, nil, nil)
}

func (f *functions) resetStatistics(function string, args []types.Value) error {
	f.counting.sums = nil
	switch {
	case function == "pg_stat_clear_snapshot":
		f.counting.seen = nil
	case function == "pg_stat_force_next_flush": // each transaction flushes
	case function == "pg_stat_reset_slru": // pg_stat_slru has no rows
	case function == "pg_stat_reset_shared":
		return f.manager.resetNodeCounts(string(args[0].Bytes))
	case function == "pg_stat_reset_backend_stats":
		f.manager.signal(f.client.Running(), args[0].Int64(), SignalReset)
	case len(args) == 0:
		f.manager.Counts.Reset(f.client.Running(), f.datid, 0)
	case args[0].Int64() != 0:
		cat, _ := (*Session)(f).authority()
		oid, ofFunction := uint32(args[0].Int64()), function == "pg_stat_reset_single_function_counters"
		if isFunction := cat.Function(oid) != nil; isFunction == ofFunction {
			f.manager.Counts.Reset(f.client.Running(), f.datid, oid)
		}
	}
	return nil
}
