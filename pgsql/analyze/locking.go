package analyze

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// locking analyzes FOR UPDATE and its kin.
func (c *selection) locking(sel *ast.SelectStmt) {
	if len(sel.Locking) == 0 {
		return
	}
	name := sel.Locking[0].Strength.String()
	bad := ""
	switch {
	case c.q.Op != ast.SetOpNone:
		bad = "UNION/INTERSECT/EXCEPT"
	case c.q.Distinct || len(c.q.On) > 0:
		bad = "DISTINCT clause"
	case len(c.q.Group) > 0:
		bad = "GROUP BY clause"
	case c.q.Having != nil:
		bad = "HAVING clause"
	case c.q.HasAgg:
		bad = "aggregate functions"
	case c.q.HasWindow:
		bad = "window functions"
	case c.q.Sets != nil:
		bad = "set-returning functions in the target list"
	case c.q.Values != nil:
		c.failf(-1, pgerr.FeatureNotSupported, "%s cannot be applied to VALUES", name)
	}
	if bad != "" {
		c.failf(-1, pgerr.FeatureNotSupported, "%s is not allowed with %s", name, bad)
	}
	for _, l := range sel.Locking {
		for _, item := range c.q.From {
			if len(l.Rels) == 0 {
				c.lockRows(item)
			}
		}
		for _, rv := range l.Rels {
			found := false
			for i := range c.s.Items {
				it := &c.s.Items[i]
				if it.name != rv.Name {
					continue
				}
				found = true
				if it.Entry == nil {
					c.failf(rv.Pos(), pgerr.FeatureNotSupported, "%s cannot be applied to a join", name)
				}
				c.lockRows(&tree.FromEntry{Entry: it.Entry})
			}
			if !found {
				c.failf(rv.Pos(), pgerr.UndefinedTable, "relation \"%s\" in %s clause not found in FROM clause", rv.Name, name)
			}
		}
	}
	for i := range c.s.Items {
		c.lockable(&c.s.Items[i], sel.Locking)
	}
	c.q.Locking = sel.Locking
	c.names.Does(effect.Locks)
}

// lockable refuses to lock rows that only REFRESH changes. (CheckValidRowMarkRel)
func (c *selection) lockable(it *Item, clauses []ast.LockingClause) {
	if it.Entry == nil || it.Entry.Relation == nil || it.Entry.Relation.Kind != catalog.KindMatview {
		return
	}
	for _, l := range clauses {
		if len(l.Rels) == 0 || slices.ContainsFunc(l.Rels, func(rv *ast.RangeVar) bool { return rv.Name == it.name }) {
			c.failf(-1, pgerr.WrongObjectType, "cannot lock rows in materialized view \"%s\"", it.Entry.Relation.Name)
		}
	}
}
