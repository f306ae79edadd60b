package lookup

import (
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// CheckCallForm raises PostgreSQL's errors for clauses that the kind of
// function does not take.
func (l *Names) CheckCallForm(e *ast.FuncCall, fn *builtin.Function) {
	name := strings.Join(e.Name, ".")
	if fn.Kind == 'a' {
		if e.WithinGroup != (tree.OrderedSet(fn) != 0) {
			if e.WithinGroup {
				l.Failf(e.Pos(), pgerr.WrongObjectType, "%s is not an ordered-set aggregate, so it cannot have WITHIN GROUP", name)
			}
			l.Failf(e.Pos(), pgerr.WrongObjectType, "WITHIN GROUP is required for ordered-set aggregate %s", name)
		}
		return
	}
	switch {
	case fn.Kind == 'w' && e.Over == nil:
		l.Failf(e.Pos(), pgerr.WrongObjectType, "window function %s requires an OVER clause", name)
	case fn.Kind != 'w' && e.Over != nil:
		l.Failf(e.Pos(), pgerr.WrongObjectType, "OVER specified, but %s is not a window function nor an aggregate function", name)
	case e.Star && fn.Kind != 'w':
		l.Failf(e.Pos(), pgerr.WrongObjectType, "%s(*) specified, but %s is not an aggregate function", name, name)
	case e.Distinct && fn.Kind != 'w':
		l.Failf(e.Pos(), pgerr.WrongObjectType, "DISTINCT specified, but %s is not an aggregate function", name)
	case e.WithinGroup:
		l.Failf(e.Pos(), pgerr.WrongObjectType, "WITHIN GROUP specified, but %s is not an aggregate function", name)
	case len(e.OrderBy) > 0 && fn.Kind != 'w':
		l.Failf(e.Pos(), pgerr.WrongObjectType, "ORDER BY specified, but %s is not an aggregate function", name)
	case e.Filter != nil && fn.Kind != 'w':
		l.Failf(e.Pos(), pgerr.WrongObjectType, "FILTER specified, but %s is not an aggregate function", name)
	}
}
