package builtin

import (
	"strings"

	"polyreme/pgsql/types"
)

// registerCumulative has the session answer the functions behind the views of the cumulative statistics, and those that tell
// how far the log is.
// https://www.postgresql.org/docs/15/monitoring-stats.html
func registerCumulative(r *registry) {
	rows := functionRows()
	for i := range rows {
		f := &rows[i]
		counts := f.Result == types.Int8OID || f.Result == types.Float8OID || f.Result == types.TimestamptzOID
		ofObject := len(f.Args) == 0 || len(f.Args) == 1 && f.Args[0] == types.OidOID
		if strings.HasPrefix(f.Name, "pg_stat_get_") && counts && ofObject {
			registerCalled(r, 0, f.Source)
		}
	}
	registerCalled(r, 0, "pg_stat_get_db_numbackends", "pg_stat_get_archiver", "pg_stat_get_wal", "pg_stat_get_wal_receiver", "pg_stat_clear_snapshot", "pg_stat_force_next_flush",
		"pg_stat_reset", "pg_stat_reset_shared", "pg_stat_reset_single_table_counters", "pg_stat_reset_single_function_counters",
		"pg_stat_reset_slru", "pg_stat_reset_backend_stats", "pg_stat_have_stats",
		"pg_current_wal_lsn", "pg_current_wal_insert_lsn", "pg_current_wal_flush_lsn", "pg_tablespace_size_oid", "pg_tablespace_size_name")
	r.native("(CASE WHEN $1 IS NOT NULL THEN 0 END)", "xid_age", "mxid_age") // nothing wraps round
	// Temporary files have no names.
	for source, args := range map[string]string{"pg_ls_tmpdir_noargs": "", "pg_ls_tmpdir_1arg": "$1"} { // in any order: each for itself
		r.set(source, args, outColumns(source), func(*Env, []types.Value) (Rows, error) { return &tableRows{}, nil })
	}
}
