package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
)

// WalkCalls calls visit with each function call in x, also with those in the constraints of domains.
func WalkCalls(x Expr, visit func(*Call)) {
	Walk(x, func(y Expr) bool {
		switch y := y.(type) {
		case *Call:
			visit(y)
		case *Formula:
			WalkCalls(y.X, visit)
		case *Checked:
			for _, t := range y.Tests {
				WalkCalls(t.Condition, visit)
			}
		}
		return true
	})
}

// EffectsOf returns the effects of the functions that x calls.
func EffectsOf(x Expr) (all effect.Set) {
	WalkCalls(x, func(f *Call) {
		if f.Body == nil {
			all |= f.Fn.Effects
		}
	})
	if Contains(x, CallsUnseen) {
		all |= effect.Calls
	}
	return all
}

// ReadsTable tells whether a sub-query in x reads one of some tables, or for nil any.
func ReadsTable(x Expr, tables []*catalog.Relation) (reads bool) {
	among := func(r *catalog.Relation) bool {
		return r != nil && (tables == nil || slices.ContainsFunc(tables, func(table *catalog.Relation) bool { return table.OID == r.OID }))
	}
	seen := map[*CTE]bool{}
	var look func(q *Query)
	look = func(q *Query) {
		for _, r := range Leaves(q.From...) {
			reads = reads || r.Kind == RelationEntry && (among(r.Relation) || slices.ContainsFunc(r.Family, among))
			if r.CTE != nil && !seen[r.CTE] {
				seen[r.CTE] = true
				EachQuery(r.CTE.Query, look)
			}
		}
	}
	Walk(x, func(y Expr) bool {
		if sub, ok := y.(*SubLink); ok {
			EachQuery(sub.Query, look)
		}
		return !reads
	})
	return reads
}

// HiddenVar is a column of an entry's table that the catalog does not list (catalog.HiddenColumn).
func HiddenVar(r *Entry, physical string, oid types.OID) Expr {
	at := slices.IndexFunc(r.Columns, func(c Column) bool { return c.Physical == physical })
	if at < 0 {
		at = len(r.Columns)
		r.Columns = append(r.Columns, Column{OID: oid, Typmod: -1, Physical: physical, Hidden: true})
	}
	return &Var{Base: Typed(oid, -1, -1), Entry: r, Col: at}
}
