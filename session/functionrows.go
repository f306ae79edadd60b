package session

import (
	"maps"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension/statstatements"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

var _ builtin.Lister = (*functions)(nil)

// lists are the functions that give rows of what a session knows, by their prosrc.
var lists = map[string]func(f *functions, args []types.Value) []builtin.Row{
	"polyreme_nodes":            (*functions).listNodes,
	"pg_hba_file_rules":         (*functions).listRules,
	"pg_ident_file_mappings":    (*functions).listMappings,
	"pg_cursor":                 (*functions).listCursors,
	"pg_listening_channels":     (*functions).listChannels,
	"pg_lock_status":            (*functions).listLocks,
	"pg_prepared_statement":     (*functions).listPrepared,
	"pg_prepared_xact":          (*functions).listTransactions,
	"polyreme_memory":           (*functions).listMemory,
	"pg_stat_get_activity":      (*functions).listActivity,
	"pg_stat_get_io":            (*functions).listIO,
	"pg_stat_get_backend_io":    (*functions).listBackendIO,
	"pg_stat_get_progress_info": (*functions).listProgress,
	"pg_stat_get_wal_senders":   (*functions).listSenders,
	"pg_stat_get_subscription":  (*functions).listWorkers,
	"pg_ls_waldir":              (*functions).listLogFiles,
	"polyreme_replication":      (*functions).listReplication,
	statstatements.Source:       (*functions).listStatements,
	"show_all_settings":         (*functions).listSettings,
}

// fallibleLists are those that may fail.
var fallibleLists = map[string]func(f *functions, args []types.Value) ([]builtin.Row, error){
	"pg_available_extensions":             (*functions).listAvailable,
	"pg_available_extension_versions":     (*functions).listAvailableVersions,
	"pg_extension_update_paths":           (*functions).listUpdatePaths,
	"pg_event_trigger_ddl_commands":       (*functions).listCommands,
	"pg_event_trigger_dropped_objects":    (*functions).listDropped,
	"pg_get_publication_tables":           (*functions).listPublished,
	"pg_get_tables_of_publications":       (*functions).listAllPublished,
	"pg_get_sequence_data":                (*functions).listSequenceData,
	"pg_get_replication_slots":            (*functions).listSlots,
	"pg_logical_slot_get_changes":         slotChanges(true, false),
	"pg_logical_slot_get_binary_changes":  slotChanges(true, true),
	"pg_logical_slot_peek_changes":        slotChanges(false, false),
	"pg_logical_slot_peek_binary_changes": slotChanges(false, true),
	"pg_show_replication_origin_status":   (*functions).listOrigins,
	"polyreme_subscriptions":              (*functions).listSubscriptions,
	"pg_tablespace_databases":             (*functions).listTablespaceDatabases,
}

// List runs one of either.
func (f *functions) List(function string, args []types.Value) ([]builtin.Row, error) {
	if list := fallibleLists[function]; list != nil {
		return list(f, args)
	}
	return lists[function](f, args), nil
}

// listNodes makes the rows of polyreme_nodes.
func (f *functions) listNodes([]types.Value) []builtin.Row {
	if f.manager.config.Nodes == nil {
		return nil
	}
	var rows []builtin.Row
	for _, n := range f.manager.config.Nodes(f.client.Running()) {
		rows = append(rows, builtin.Row{
			"id": types.TextValue(n.ID), "name": textOrNull(n.Name), "role": textOrNull(n.Role), "voter": types.BoolValue(n.Voter),
			"address": textOrNull(n.SQLAddr), "peer_address": textOrNull(n.PeerAddr), "http_address": textOrNull(n.HTTPAddr),
			"release": textOrNull(n.Version), "applied_index": types.IntValue(int64(n.Applied)), "lag": types.IntValue(int64(n.Lag)),
			"error": textOrNull(n.Error),
		})
	}
	return rows
}

func (s *functions) listChannels([]types.Value) []builtin.Row {
	var rows []builtin.Row
	for _, channel := range s.listener.Channels() {
		rows = append(rows, builtin.Row{"value": types.TextValue(channel)})
	}
	return rows
}

// textOrNull is NULL for an empty text.
func textOrNull(text string) types.Value {
	if text == "" {
		return types.Value{}
	}
	return types.TextValue(text)
}

func textArray(texts []string) types.Value {
	elements := make([]types.Value, len(texts))
	for i, t := range texts {
		elements[i] = types.TextValue(t)
	}
	array := types.NewArray(elements)
	return array.Value()
}

func (s *functions) listSettings([]types.Value) []builtin.Row {
	all := settings.All(s.client.Settings().Level)
	rows := make([]builtin.Row, 0, len(all))
	for _, p := range all {
		value, _ := s.client.Settings().Get(p.Name)
		reset, _ := s.defaults.Get(p.Name)
		if settings.IsMode(p.Name) {
			value, _ = (*Session)(s).mode(p.Name)
		}
		source := "default"
		if value != p.Default {
			source = "session"
		}
		row := builtin.Row{
			"name": types.TextValue(p.Name), "setting": types.TextValue(value), "unit": textOrNull(p.Unit),
			"category": types.TextValue(p.Category), "short_desc": types.TextValue(p.Description), "extra_desc": textOrNull(p.Extra),
			"context": types.TextValue(string(p.Context)), "vartype": types.TextValue(p.Kind.String()), "source": types.TextValue(source),
			"boot_val": types.TextValue(p.Default), "reset_val": types.TextValue(reset), "pending_restart": types.BoolValue(false),
		}
		switch p.Kind {
		case settings.Integer, settings.Real:
			least, most := p.Range()
			row["min_val"], row["max_val"] = types.TextValue(least), types.TextValue(most)
		case settings.Enum:
			row["enumvals"] = textArray(p.Values)
		}
		rows = append(rows, row)
	}
	return rows
}

func (s *functions) listPrepared([]types.Value) []builtin.Row {
	rows := make([]builtin.Row, 0, len(s.statements))
	for _, name := range slices.Sorted(maps.Keys(s.statements)) {
		st := s.statements[name]
		if name == "" || st.plan == nil {
			continue
		}
		oids := make([]types.Value, len(st.plan.Params))
		for i, oid := range st.paramTypes() {
			oids[i] = types.IntValue(int64(oid))
		}
		array := types.NewArray(oids)
		rows = append(rows, builtin.Row{
			"name": types.TextValue(name), "statement": types.TextValue(st.sql), "prepare_time": types.IntValue(st.made),
			"parameter_types": array.Value(), "from_sql": types.BoolValue(st.fromSQL),
			"generic_plans": types.IntValue(st.generic), "custom_plans": types.IntValue(st.custom),
		})
	}
	return rows
}

// resultTypes returns the types of the columns of a prepared statement, or NULL if it gives no rows.
func (s *functions) resultTypes(name string) types.Value {
	st := s.statements[name]
	if st == nil || st.plan == nil || st.plan.Result == nil {
		return types.Value{}
	}
	var oids []types.Value
	for _, c := range st.plan.Result {
		oids = append(oids, types.IntValue(int64(c.Type)))
	}
	return new(types.NewArray(oids)).Value()
}

func (s *functions) listCursors([]types.Value) []builtin.Row {
	rows := make([]builtin.Row, 0, len(s.cursors))
	for _, name := range slices.Sorted(maps.Keys(s.cursors)) {
		c := s.cursors[name]
		rows = append(rows, builtin.Row{
			"name": types.TextValue(name), "statement": types.TextValue(c.sql), "is_holdable": types.BoolValue(c.hold),
			"is_binary": types.BoolValue(c.binary), "is_scrollable": types.BoolValue(c.scroll), "creation_time": types.IntValue(c.made),
		})
	}
	return rows
}
