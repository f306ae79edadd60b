package tree

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
)

// What the shape of a query allows: to merge it into the one around it, or to write through it.

// FromReads tells whether the FROM clause itself of q reads columns of the level.
func FromReads(q *Query, l *Level) bool {
	found := false
	for _, item := range q.From {
		WalkFrom(item, func(x Expr) bool {
			if v, ok := x.(*Var); ok && v.Entry.Owner == l {
				found = true
			}
			return !found
		})
	}
	return found
}

// Simple tells whether a query is FROM, WHERE and a select list only.
func Simple(q *Query) bool {
	if q.Op != ast.SetOpNone || q.Values != nil || len(q.From) == 0 || q.Sets != nil || len(q.CTEs) > 0 {
		return false
	}
	if q.Grouping || q.HasWindow || q.Distinct || len(q.On) > 0 || len(q.Order) > 0 || q.Limit != nil || q.Offset != nil {
		return false
	}
	for _, t := range q.Targets {
		if IsVolatile(t.X) {
			return false
		}
	}
	return q.Where == nil || !IsVolatile(q.Where)
}

// OnlyComputes tells whether a query is a select list: it gives one row.
func OnlyComputes(q *Query) bool {
	return q.Op == ast.SetOpNone && q.Values == nil && len(q.From) == 0 && q.Where == nil && q.Sets == nil && len(q.CTEs) == 0 &&
		!q.Grouping && !q.HasWindow && len(q.On) == 0 && q.Limit == nil && q.Offset == nil
}

// Adopt gives the tables of a join tree to another level.
func Adopt(item FromItem, l *Level) {
	switch f := item.(type) {
	case *FromEntry:
		f.Entry.Owner = l
	case *Join:
		Adopt(f.Left, l)
		Adopt(f.Right, l)
	}
}

// OnlyColumns tells whether a query gives columns of one table: on the nullable side
// of an outer join they must become NULL with it.
func OnlyColumns(q *Query) bool {
	leaf, ok := q.From[0].(*FromEntry)
	if !ok || len(q.From) > 1 {
		return false
	}
	for _, t := range q.Targets {
		if v, ok := t.X.(*Var); !ok || v.Entry != leaf.Entry {
			return false
		}
	}
	return true
}

// NotWritable is why a view is not written to, "" if it can be. (view_query_is_auto_updatable)
func NotWritable(q *Query) string {
	switch {
	case q.Distinct || len(q.On) > 0:
		return "Views containing DISTINCT are not automatically updatable."
	case len(q.Group) > 0:
		return "Views containing GROUP BY are not automatically updatable."
	case q.Having != nil:
		return "Views containing HAVING are not automatically updatable."
	case q.Op != ast.SetOpNone:
		return "Views containing UNION, INTERSECT, or EXCEPT are not automatically updatable."
	case len(q.CTEs) > 0:
		return "Views containing WITH are not automatically updatable."
	case q.Limit != nil || q.Offset != nil:
		return "Views containing LIMIT or OFFSET are not automatically updatable."
	case q.HasAgg:
		return "Views that return aggregate functions are not automatically updatable."
	case q.HasWindow:
		return "Views that return window functions are not automatically updatable."
	case q.Sets != nil:
		return "Views that return set-returning functions are not automatically updatable."
	}
	if len(q.From) == 1 {
		if f, ok := q.From[0].(*FromEntry); ok && (f.Entry.View != nil || f.Entry.Kind == RelationEntry && f.Entry.Relation.Kind == catalog.KindTable) {
			if f.Entry.Sample != nil {
				return "Views containing TABLESAMPLE are not automatically updatable."
			}
			return ""
		}
	}
	return "Views that do not select from a single table or view are not automatically updatable."
}
