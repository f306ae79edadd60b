package analyze

import (
	"slices"

	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// inOrderOfUse returns the queries of WITH RECURSIVE so that each comes after those that it reads.
func (a *Analyzer) inOrderOfUse(defs []*ast.CommonTableExpr) (sorted []*ast.CommonTableExpr) {
	if len(defs) == 1 {
		return defs
	}
	reads := map[*ast.CommonTableExpr][]*ast.RangeVar{}
	for _, def := range defs {
		reads[def] = deparse.QueryRelations(def.Query)
	}
	for rest := slices.Clone(defs); len(rest) > 0; {
		at := slices.IndexFunc(rest, func(def *ast.CommonTableExpr) bool {
			return !slices.ContainsFunc(rest, func(other *ast.CommonTableExpr) bool {
				return other.Name != def.Name && namesQuery(reads[def], other.Name)
			})
		})
		if at < 0 {
			a.failf(rest[0].Pos(), pgerr.FeatureNotSupported, "mutual recursion between WITH items is not implemented")
		}
		sorted = append(sorted, rest[at])
		rest = slices.Delete(rest, at, at+1)
	}
	return sorted
}

func namesQuery(relations []*ast.RangeVar, name string) bool {
	return slices.ContainsFunc(relations, func(rv *ast.RangeVar) bool { return rv.Schema == "" && rv.Name == name })
}

// checkRecursiveRefs raises 42P19 unless the recursive term reads the query once, and in a place where more rows of
// it cannot make fewer. (checkWellFormedRecursion)
func (a *Analyzer) checkRecursiveRefs(x *tree.CTE, def *ast.CommonTableExpr) {
	term := x.Query.Right
	reads := func(q *tree.Query) (found bool) {
		if q != nil {
			tree.EachQuery(q, func(q *tree.Query) {
				found = found || slices.ContainsFunc(tree.Leaves(q.From...), func(r *tree.Entry) bool { return r.CTE == x })
			})
		}
		return found
	}
	refuse := func(where string) {
		a.failf(-1, pgerr.InvalidRecursion, "recursive reference to query \"%s\" must not appear %s", def.Name, where)
	}
	if slices.ContainsFunc(tree.SubLinks(term), func(link *tree.SubLink) bool { return reads(link.Query) }) {
		refuse("within a subquery")
	}
	tree.Parts(term, func(q *tree.Query) {
		switch has := func(r *tree.Entry) bool { return r.CTE == x || reads(r.Query) }; {
		case slices.ContainsFunc(q.From, func(item tree.FromItem) bool { return tree.OuterJoined(item, has, false) }):
			refuse("within an outer join")
		case q.Op == ast.Intersect && q.All && reads(q):
			refuse("within INTERSECT")
		case q.Op == ast.Except && (reads(q.Right) || q.All && reads(q.Left)):
			refuse("within EXCEPT")
		case q.HasAgg && slices.ContainsFunc(tree.Leaves(q.From...), func(r *tree.Entry) bool { return r.CTE == x }) && x.Refs == 1:
			a.failf(-1, pgerr.InvalidRecursion, "aggregate functions are not allowed in a recursive query's recursive term")
		}
	})
	if x.Refs > 1 {
		refuse("more than once")
	}
}

// readsQuery tells whether a statement reads a query of WITH around it.
func readsQuery(s ast.Stmt, name string) bool {
	var target *ast.RangeVar // is always a table
	switch s := s.(type) {
	case *ast.InsertStmt:
		target = s.Rel
	case *ast.UpdateStmt:
		target = s.Rel
	case *ast.DeleteStmt:
		target = s.Rel
	case *ast.MergeStmt:
		target = s.Rel
	}
	return namesQuery(slices.DeleteFunc(deparse.QueryRelations(s), func(rv *ast.RangeVar) bool { return rv == target }), name)
}

// checkRecursiveForm refuses the clauses that a query cannot have if it reads itself.
func (a *Analyzer) checkRecursiveForm(def *ast.CommonTableExpr) {
	sel, _ := def.Query.(*ast.SelectStmt)
	clause, pos := "", -1
	switch {
	case sel != nil && sel.Op != ast.Union, !readsQuery(def.Query, def.Name):
		return
	case sel == nil:
		a.failf(def.Pos(), pgerr.InvalidRecursion, "recursive query \"%s\" must not contain data-modifying statements", def.Name)
	case sel.With != nil && slices.ContainsFunc(sel.With.CTEs, func(inner *ast.CommonTableExpr) bool { return readsQuery(inner.Query, def.Name) }):
		a.failf(-1, pgerr.InvalidRecursion, "recursive reference to query \"%s\" must not appear within a subquery", def.Name)
	case sel.Locking != nil:
		clause = "FOR UPDATE/SHARE"
	case len(sel.OrderBy) > 0:
		clause, pos = "ORDER BY", sel.OrderBy[0].Pos()
	case sel.Offset != nil:
		clause, pos = "OFFSET", sel.Offset.Pos()
	case sel.Limit != nil:
		clause, pos = "LIMIT", sel.Limit.Pos()
	default:
		return
	}
	a.failf(pos, pgerr.FeatureNotSupported, "%s in a recursive query is not implemented", clause)
}
