package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// vacantViews show what PostgreSQL has and a node has not: its WAL and shared memory, its kinds of replication, and its files.
// They have no rows.
var vacantViews = strings.Fields(`pg_backend_memory_contexts pg_config pg_file_settings
	pg_shmem_allocations pg_stat_replication_slots pg_stat_slru
	pg_aios pg_shmem_allocations_numa`)

// idleViews have one row, in which nothing has been counted.
var idleViews = []string{"pg_stat_recovery_prefetch"}

// expressionRows has pg_stats_ext_exprs read pg_statistic, where the expressions are the columns of their statistics object. PostgreSQL
// keeps an array of such rows in stxdexpr.
var expressionRows = strings.NewReplacer("(stat.a).", "stat.",
	"SELECT unnest(pg_get_statisticsobjdef_expressions(s.oid)) AS expr, unnest(sd.stxdexpr) AS a",
	"SELECT e.expr, a.* FROM unnest(pg_get_statisticsobjdef_expressions(s.oid)) WITH ORDINALITY e(expr, n) "+
		"LEFT JOIN pg_statistic a ON a.starelid = s.oid AND a.staattnum = e.n")

// systemQuery returns the query of a view of the system, given PostgreSQL's.
func systemQuery(r *Relation, query string) string {
	if r.Name == "pg_stats_ext_exprs" {
		return expressionRows.Replace(query)
	}
	vacant := slices.Contains(vacantViews, r.Name)
	if !vacant && !slices.Contains(idleViews, r.Name) {
		return query
	}
	var list []string
	for _, c := range r.Columns {
		list = append(list, nothingCounted(c)+" AS "+QuoteIdent(c.Name))
	}
	if query = " SELECT " + strings.Join(list, ", "); vacant {
		query += " WHERE false"
	}
	return query
}

// nothingCounted is the expression for a column of a view in which nothing has been counted: 0 or NULL.
func nothingCounted(c *Column) string {
	switch t := types.ByOID(c.Type); {
	case t == nil || !t.Implemented || t.Kind == 'p':
		return "NULL"
	case t.Category == 'N':
		return "0::pg_catalog." + QuoteIdent(t.Name)
	default:
		return "NULL::pg_catalog." + QuoteIdent(t.Name)
	}
}
