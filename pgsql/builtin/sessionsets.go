package builtin

import (
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Lister is a Session that lists what it holds. Only queries that the client's
// session runs itself have one; anywhere else the functions answer 0A000.
type Lister interface {
	// List returns the rows of the set-returning function with the given prosrc.
	List(function string, args []types.Value) ([]Row, error)
}

// Row is a row by the names of the function's columns. Those that it lacks are NULL. The one
// column of a function that does not name it is "value".
type Row map[string]types.Value

// listed are the functions that a Lister serves, by their prosrc, and what they are called with.
var listed = map[string]string{
	"polyreme_nodes":                      "",
	"pg_hba_file_rules":                   "",
	"pg_ident_file_mappings":              "",
	"pg_event_trigger_ddl_commands":       "",
	"pg_event_trigger_dropped_objects":    "",
	"pg_tablespace_databases":             "$1",
	"pg_get_publication_tables":           "$1",
	"pg_get_tables_of_publications":       "$1",
	"pg_get_sequence_data":                "$1",
	"pg_get_replication_slots":            "",
	"pg_logical_slot_get_changes":         "$1, $2, $3, $4",
	"pg_logical_slot_get_binary_changes":  "$1, $2, $3, $4",
	"pg_logical_slot_peek_changes":        "$1, $2, $3, $4",
	"pg_logical_slot_peek_binary_changes": "$1, $2, $3, $4",
	"pg_show_replication_origin_status":   "",
	"pg_stat_get_subscription":            "$1",
	"polyreme_memory":                     "",
	"polyreme_subscriptions":              "",
	"pg_extension_update_paths":           "$1",
	"pg_cursor":                           "",
	"pg_listening_channels":               "",
	"pg_lock_status":                      "",
	"pg_prepared_statement":               "",
	"pg_prepared_xact":                    "",
	"pg_stat_get_activity":                "$1",
	"pg_stat_get_io":                      "",
	"pg_stat_get_backend_io":              "$1",
	"pg_stat_get_progress_info":           "$1",
	"pg_stat_get_wal_senders":             "",
	"pg_ls_waldir":                        "",
	"polyreme_replication":                "",
	"show_all_settings":                   "",
}

// Listed returns the functions that a Lister serves, by their prosrc.
func Listed() []string {
	all := slices.AppendSeq(slices.Clone(Builtins().listed), maps.Keys(listed))
	slices.Sort(all)
	return all
}

func registerSessionSets(r *registry) {
	for key, args := range listed { // in any order: each for itself
		columns := outColumns(key)
		r.set(key, args, columns, listing(key, columns, func(string) types.Value { return types.Value{} }))
		r.does(effect.AsksSession, key)
	}
	r.does(effect.Calls, "pg_get_sequence_data")
	r.does(effect.AsksLocks, "pg_lock_status")
	r.does(effect.Calls, "pg_logical_slot_get_changes", "pg_logical_slot_get_binary_changes", "pg_logical_slot_peek_changes", "pg_logical_slot_peek_binary_changes")
	registerCalled(r, effect.Calls, "pg_create_logical_replication_slot", "pg_create_physical_replication_slot", "pg_drop_replication_slot",
		"pg_replication_slot_advance", "pg_logical_emit_message_text", "pg_logical_emit_message_bytea")
	registerCalled(r, effect.Calls, "pg_replication_origin_create", "pg_replication_origin_drop", "pg_replication_origin_oid", "pg_replication_origin_advance",
		"pg_replication_origin_progress", "pg_replication_origin_session_setup", "pg_replication_origin_session_reset", "pg_replication_origin_session_is_setup",
		"pg_replication_origin_session_progress", "pg_replication_origin_xact_setup", "pg_replication_origin_xact_reset")
	registerCalled(r, effect.Calls, "pg_current_snapshot")
	registerCalled(r, 0, "pg_control_system", "pg_stat_get_subscription_stats", "pg_stat_reset_subscription_stats")
	registerCumulative(r)
	registerCalled(r, 0, "pg_event_trigger_table_rewrite_oid", "pg_event_trigger_table_rewrite_reason",
		"pg_identify_object", "pg_identify_object_as_address", "pg_get_object_address")
	r.native("(CASE $1 WHEN 403 THEN CASE $2 WHEN 1 THEN 'initializing' WHEN 2 THEN 'scanning table' WHEN 3 THEN 'sorting live tuples' "+
		"WHEN 4 THEN 'sorting dead tuples' WHEN 5 THEN 'loading tuples in tree' END END)", "pg_indexam_progress_phasename") // of a B-tree
	expand := sqliteName("_pg_expandarray(anyarray)")
	r.native("(SELECT e.n FROM pg_index AS i, "+expand+"(i.indkey) AS e WHERE i.indexrelid = $1 AND e.x = $2)",
		"_pg_index_position(oid,int2)")
}

// listing has the Lister serve a function. missing gives what its rows lack.
func listing(source string, columns []string, missing func(column string) types.Value) SetFunction {
	return func(e *Env, a []types.Value) (Rows, error) {
		lister, ok := e.Session.(Lister)
		if !ok {
			return nil, unsupportedFunction(source)
		}
		list, err := lister.List(source, a)
		if err != nil {
			return nil, err
		}
		rows, err := inOrder(columns, list, missing)
		return &tableRows{rows: rows}, err
	}
}

// inOrder gives rows the order of the columns.
func inOrder(columns []string, rows []Row, missing func(string) types.Value) ([][]types.Value, error) {
	ordered := make([][]types.Value, len(rows))
	for i, row := range rows {
		ordered[i] = make([]types.Value, len(columns))
		known := 0
		for n, column := range columns {
			if v, ok := row[column]; ok {
				ordered[i][n] = v
				known++
			} else {
				ordered[i][n] = missing(column)
			}
		}
		if known < len(row) {
			return nil, pgerr.New(pgerr.InternalError, "a row has other columns than %s", strings.Join(columns, ", "))
		}
	}
	return ordered, nil
}

// outColumns returns the names of the output columns of a function; one that
// returns a type has a single column.
func outColumns(source string) []string {
	var names []string
	rows := functionRows()
	for i := range rows {
		f := &rows[i]
		if f.Source != source {
			continue
		}
		for n, mode := range f.ArgModes {
			if mode == 'o' {
				names = append(names, f.ArgNames[n])
			}
		}
		break
	}
	if names == nil {
		return []string{"value"}
	}
	return names
}
