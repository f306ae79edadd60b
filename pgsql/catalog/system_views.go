package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// vacantViews show what PostgreSQL has and a node has not: its WAL and shared memory, its kinds of replication, its files,
// and extended statistics. They have no rows.
var vacantViews = strings.Fields(`pg_backend_memory_contexts pg_config pg_file_settings
	pg_shmem_allocations pg_stat_replication_slots pg_stat_slru pg_stats_ext pg_stats_ext_exprs`)

// idleViews have one row, in which nothing has been counted.
var idleViews = []string{"pg_stat_recovery_prefetch"}

// systemQuery returns the query of a view of the system, given PostgreSQL's.
func systemQuery(r *Relation, query string) string {
	vacant := slices.Contains(vacantViews, r.Name)
	if !vacant && !slices.Contains(idleViews, r.Name) {
		return query
	}
	var list []string
	for _, c := range r.Columns {
		value := "NULL"
		if t := types.ByOID(c.Type); t != nil && t.Implemented && t.Kind != 'p' {
			if t.Category == 'N' {
				value = "0"
			}
			value += "::pg_catalog." + QuoteIdent(t.Name)
		}
		list = append(list, value+" AS "+QuoteIdent(c.Name))
	}
	if query = " SELECT " + strings.Join(list, ", "); vacant {
		query += " WHERE false"
	}
	return query
}
