package catalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/level"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// The system's relations at level 18
//
// syscat says which columns they have, and this file where the values come from. A stored column never goes and never moves, and rows
// are written by the names of their columns. So the code that writes and reads the catalogs is the same at both levels.

// addedColumn is a column that a system table stores from level 18 on.
type addedColumn struct {
	table, name string
	value       types.Value // of the rows that do not give one
}

// addedColumns are all of them. The tables that databases share can have none: their rows are copied between files of both levels.
var addedColumns = []addedColumn{
	{"pg_class", "relallfrozen", zero},
	{"pg_collation", "collicurules", null},
	{"pg_constraint", "conenforced", number(1)},
	{"pg_constraint", "conperiod", zero},
	{"pg_publication", "pubgencols", text("n")},
	{"pg_subscription", "subfailover", zero},
	{"pg_subscription", "suborigin", text("any")},
	{"pg_subscription", "subpasswordrequired", number(1)},
	{"pg_subscription", "subrunasowner", number(1)},
}

func (a addedColumn) addSQL() string {
	column := system18()[systemTable(a.table).OID].Column(a.name)
	return "ALTER TABLE " + a.table + " ADD COLUMN " + a.name + " " + types.StrictDecl(column.Type) + " DEFAULT " + a.literal()
}

// fill writes the value into the records that are there, for the nodes of release 0.3. In format 8 they show the default, and stay as they are.
func (a addedColumn) fill() Op { return UpdateRows(a.table, []string{a.name}, nil, a.value) }

// literal writes the value in SQLite's SQL.
func (a addedColumn) literal() string {
	switch a.value.Kind {
	case types.Null:
		return "NULL"
	case types.Int:
		return strconv.FormatInt(a.value.Int64(), 10)
	}
	return "'" + string(a.value.Bytes) + "'"
}

// derivedColumns are the columns of tables that level 18 shows in the place of a stored one.
var derivedColumns = map[string]struct {
	stored string
	shown  string // Column.Shown
}{
	"pg_attribute.attstattarget":     {"attstattarget", "nullif($1, -1)"},
	"pg_collation.colllocale":        {"colliculocale", ""},
	"pg_database.dathasloginevt":     {"datfrozenxid", "($1 IS NULL)"}, // false
	"pg_database.daticurules":        {"datcollversion", ""},           // NULL
	"pg_database.datlocale":          {"daticulocale", ""},
	"pg_statistic_ext.stxstattarget": {"stxstattarget", "nullif($1, -1)"},
	"pg_subscription.substream":      {"substream", "iif($1 = 2, 'p', iif($1, 't', 'f'))"},
}

// viewColumns are the expressions for new columns of views, over the old ones. Any other new column has counted nothing.
var viewColumns = map[string]string{
	"pg_hba_file_rules.rule_number":            "row_number() OVER (ORDER BY line_number)::integer",
	"pg_ident_file_mappings.map_number":        "row_number() OVER (ORDER BY line_number)::integer",
	"pg_prepared_statements.result_types":      "polyreme_result_types(name)",
	"pg_replication_slots.conflicting":         "false",
	"pg_replication_slots.failover":            "false",
	"pg_replication_slots.invalidation_reason": "CASE wal_status WHEN 'lost' THEN 'wal_removed' END",
	"pg_replication_slots.synced":              "false",
	"pg_stat_checkpointer.buffers_written":     "pg_stat_get_bgwriter_buf_written_checkpoints()",
	"pg_stat_checkpointer.num_done":            "pg_stat_get_bgwriter_timed_checkpoints() + pg_stat_get_bgwriter_requested_checkpoints()",
	"pg_stat_checkpointer.num_requested":       "pg_stat_get_bgwriter_requested_checkpoints()",
	"pg_stat_checkpointer.num_timed":           "pg_stat_get_bgwriter_timed_checkpoints()",
	"pg_stat_checkpointer.stats_reset":         "pg_stat_get_bgwriter_stat_reset_time()",
	"pg_stat_checkpointer.sync_time":           "pg_stat_get_checkpoint_sync_time()",
	"pg_stat_checkpointer.write_time":          "pg_stat_get_checkpoint_write_time()",
	"pg_stat_gssapi.credentials_delegated":     "false",
	"pg_stat_subscription.leader_pid":          "NULL::integer",
	"pg_stat_subscription.worker_type":         "CASE WHEN relid IS NOT NULL THEN 'table synchronization' WHEN pid IS NOT NULL THEN 'apply' END",
}

// viewSources are where the rows of new views come from. The wait events are those that pg_stat_activity shows here.
var viewSources = map[string]string{
	"pg_stat_io": "pg_stat_get_io() v",
	"pg_wait_events": `(VALUES ('Client', 'ClientRead', 'Waiting for the next message of the client'),
		('IPC', 'SyncRep', 'Waiting for a majority of the nodes to store a write'), ('Lock', 'advisory', 'Waiting for an advisory lock'),
		('Lock', 'relation', 'Waiting for the lock of a table or a key'), ('Lock', 'transactionid', 'Waiting for another transaction to end'),
		('Timeout', 'PgSleep', 'Waiting in pg_sleep')) v(type, name, description)`,
}

// system18 returns the relations of the system that are new or different at level 18, by OID.
var system18 = sync.OnceValue(func() map[uint32]*Relation {
	s, all := loadSystem(), map[uint32]*Relation{}
	for f := range syscat.Select18("pg_class", "oid relname reltype") {
		all[fieldOID(f[0])] = &Relation{
			OID: fieldOID(f[0]), Name: f[1], Schema: PgCatalogOID, SchemaName: "pg_catalog", RowType: fieldOID(f[2]),
			Owner: BootstrapUserOID, Persistence: 'p', Kind: KindView, System: true, Version: 1,
		}
	}
	for f := range syscat.Select18("pg_attribute", "attrelid") {
		if oid := fieldOID(f[0]); all[oid] == nil {
			all[oid] = Empty().RelationByOID(oid).clone()
			all[oid].Columns = nil
		}
	}
	s.readAttributes(all, syscat.Select18)
	for _, r := range all { // in any order: each for itself
		if was := Empty().RelationByOID(r.OID); r.Kind == KindTable {
			r.followTable(was)
		} else {
			r.View = &View{SQL: systemQuery(r, r.queryOver(was))}
		}
	}
	for f := range syscat.Select18("views", "oid query") {
		r := cmp.Or(all[fieldOID(f[0])], Empty().RelationByOID(fieldOID(f[0])).clone())
		r.View.SQL, all[r.OID] = f[1], r
	}
	return all
})

// followTable gives a system table with new columns what it has from the table as it was.
func (r *Relation) followTable(was *Relation) {
	for _, c := range r.Columns {
		if derived, is := derivedColumns[r.Name+"."+c.Name]; is {
			c.Physical, c.Shown = derived.stored, derived.shown
		}
	}
	for _, k := range r.Constraints {
		k.Columns = r.Renumber(was, k.Columns)
	}
	for _, i := range r.Indexes {
		for n := range i.Columns {
			i.Columns[n].Num = r.Column(i.Columns[n].Name).Num
		}
	}
}

// queryOver returns the query of a view of the system that has new columns, over the view as it was. That is nil for a new view.
func (r *Relation) queryOver(was *Relation) string {
	var list, old []string
	for _, c := range r.Columns {
		value := cmp.Or(viewColumns[r.Name+"."+c.Name], nothingCounted(c))
		if viewSources[r.Name] != "" || was != nil && was.Column(c.Name) != nil {
			value = "v." + QuoteIdent(c.Name)
		}
		list = append(list, value+" AS "+QuoteIdent(c.Name))
	}
	query := " SELECT " + strings.Join(list, ", ")
	if viewSources[r.Name] != "" {
		return query + " FROM " + viewSources[r.Name]
	} else if was == nil {
		return query
	}
	for _, c := range was.Columns {
		old = append(old, QuoteIdent(c.Name))
	}
	return query + " FROM (" + was.View.SQL + ") v(" + strings.Join(old, ", ") + ")"
}

// empty18 is Empty at level 18.
var empty18 = sync.OnceValue(func() *Catalog {
	c := Empty().with(&changes{relations: system18()}, 1, FirstUserOID)
	c.Level = level.V18
	return c
})

func emptyAt(l level.Level) *Catalog {
	if l.Has(level.Catalogs) {
		return empty18()
	}
	return Empty()
}

// systemTable returns a table of pg_catalog with the columns that every file stores.
func systemTable(name string) *Relation {
	all := loadSystem().relations
	return all[slices.IndexFunc(all, func(r *Relation) bool { return r.Name == name && r.Schema == PgCatalogOID })]
}

// addRows18 has the system catalogs describe themselves as they are at level 18. It may be repeated.
func (w *opWriter) addRows18() {
	for _, name := range syscat.Names18 {
		r, last := systemTable(name), ""
		for f := range syscat.Select18(name, r.Columns[0].Name) {
			if f[0] != last {
				w.change(DeleteRows(name, []string{r.Columns[0].Name}, number(fieldOID(f[0]))))
			}
			last = f[0]
		}
		w.addRows(r, syscat.Open18(name))
	}
	for _, r := range sortedValues(system18()) {
		w.change(setByOID("pg_class", r.OID, "relnatts", number(len(r.Columns))))
	}
	for _, r := range sortedValues(system18()) {
		for _, k := range r.Constraints {
			w.change(setByOID("pg_constraint", k.OID, "conkey", array(k.Columns)))
		}
		for _, i := range r.Indexes {
			var keys []int16
			for _, key := range i.Columns {
				keys = append(keys, key.Num)
			}
			w.change(UpdateRows("pg_index", []string{"indkey"}, []string{"indexrelid"}, vector(keys), number(i.OID)))
		}
	}
}
