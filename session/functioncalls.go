package session

import (
	"context"
	"strings"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

var _ builtin.Caller = (*functions)(nil)

// Call runs functions that act outside of the database.
func (f *functions) Call(function string, args []types.Value) (types.Value, error) {
	switch function {
	case "pg_sleep":
		return types.TextValue(""), f.sleep(args[0].Float64())
	case "pg_sleep_for_interval":
		span := types.IntervalOf(args[0])
		return types.TextValue(""), f.sleep((30*float64(span.Months)+float64(span.Days))*24*60*60 + float64(span.Micros)/1e6)
	case "pg_sleep_until_timestamptz":
		sinceEpoch := time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))
		return types.TextValue(""), f.sleep(float64(args[0].Int64())/1e6 - sinceEpoch.Seconds())
	case "pg_cancel_backend", "pg_terminate_backend":
		return f.callSignal(function, args)
	case builtin.CurrentOf.Name:
		return f.currentOf(args)
	case "pg_database_size_oid", "pg_database_size_name":
		return f.databaseSize(args[0])
	case "pg_tablespace_size_oid", "pg_tablespace_size_name":
		return f.tablespaceSize(args[0])
	case "pg_tablespace_location":
		return f.tablespaceLocation(args[0]), nil
	case "pg_current_wal_lsn", "pg_current_wal_insert_lsn", "pg_current_wal_flush_lsn":
		lsn, err := (*Session)(f).currentLSN(f.client.Running())
		return lsn.Value(), err
	case "pg_control_system":
		return (*Session)(f).controlRecord(), nil
	case "pg_stat_get_subscription_stats":
		return f.subscriptionCounts(args[0]), nil
	case "pg_stat_reset_subscription_stats":
		return void, f.resetSubscriptionCounts(args[0])
	case "pg_reload_conf": // ALTER SYSTEM holds for each new session
		return types.BoolValue(true), nil
	case "pg_create_restore_point":
		return f.createRestorePoint(args[0])
	case "pg_stat_statements_info":
		return f.statementsInfo(), nil
	case "pg_stat_statements_reset_oid_oid_int8":
		f.resetStatements(args)
		return types.TextValue(""), nil
	case "pg_current_snapshot":
		return f.client.CurrentSnapshot()
	case "pg_extension_config_dump":
		return f.dumpWithExtension(args[0], args[1])
	case "pg_export_snapshot":
		return f.exportSnapshot()
	case "pg_blocking_pids":
		return f.blockingPIDs(args[0]), nil
	case "pg_isolation_test_session_is_blocked":
		return f.isBlocked(args[0], args[1])
	case "pg_restore_relation_stats", "pg_restore_attribute_stats", "pg_clear_relation_stats", "pg_clear_attribute_stats":
		return f.inTransaction(func(h *functionHost) (types.Value, error) { return h.callRestore(function, types.CloneRow(args)) })
	case "pg_event_trigger_table_rewrite_oid", "pg_event_trigger_table_rewrite_reason":
		return f.tableRewrite(function)
	case "pg_identify_object", "pg_identify_object_as_address":
		return f.identifyObject(function, args)
	case "pg_get_object_address":
		return f.objectAddress(args)
	case "pg_get_acl":
		return f.inTransaction(func(h *functionHost) (types.Value, error) { return h.storedACL(types.CloneRow(args)) })
	case "has_largeobject_privilege_id", "has_largeobject_privilege_id_id", "has_largeobject_privilege_name_id":
		return f.inTransaction(func(h *functionHost) (types.Value, error) { return h.hasLargeObjectPrivilege(types.CloneRow(args)) })
	case "pg_trigger_depth":
		return types.IntValue(int64(f.calls.triggers)), nil
	case "polyreme_result_types":
		return f.resultTypes(string(args[0].Bytes)), nil
	case "polyreme_version":
		return types.TextValue(f.manager.config.Release), nil
	}
	if name, ok := strings.CutPrefix(function, "pg_replication_origin_"); ok {
		return f.callOrigins(name, args)
	}
	if strings.HasPrefix(function, "pg_stat_") {
		return f.callStatistics(function, args)
	}
	if strings.HasPrefix(function, "be_lo") {
		return f.callLargeObject(function, args)
	}
	if result, known, err := f.client.CallAdvisory(function, args); known {
		return result, err
	}
	if result, known, err := f.callSlots(function, args); known {
		return result, err
	}
	return types.Value{}, pgerr.Unsupported("function %s is not supported", function)
}

// sleep waits, or until the running statement is canceled.
func (f *functions) sleep(seconds float64) error {
	const longest = 100 * 365 * 24 * time.Hour
	wait := longest
	if seconds < longest.Seconds() {
		wait = time.Duration(seconds * float64(time.Second))
	}
	if wait <= 0 {
		return nil
	}
	ctx := f.client.Running()
	defer f.client.AskAgain()
	f.counting.sums = nil // A loop may be waiting for them to change.
	f.activity.sleeps.Store(true)
	defer f.activity.sleeps.Store(false)
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Notice implements builtin.Noticer.
func (f *functions) Notice(e *pgerr.Error) {
	if f.calls.reply != nil {
		(*Session)(f).notice(e, f.calls.reply)
	}
}
