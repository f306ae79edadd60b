package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// returned are the old and the new row in RETURNING. Each gets an entry when it is first named.
type returned struct {
	Modifier
	scope   *Scope
	target  *written
	renamed [2]bool // by WITH; the old row first
	items   [2]*Item
}

// returning analyzes RETURNING.
func (m Modifier) returning(s *Scope, t *written, c ast.ReturningClause) []tree.Target {
	if len(c.Returning) == 0 {
		return nil
	}
	s.clause, s.Query, s.returned = inReturning, nil, &returned{Modifier: m, scope: s, target: t}
	for _, v := range c.Versions {
		s.returned.rename(v)
	}
	targets := m.targetList(s, c.Returning)
	if len(targets) == 0 {
		m.failf(c.Returning[0].Pos(), pgerr.SyntaxError, "RETURNING must have at least one column")
	}
	for i := range targets {
		targets[i].X = m.ResolveUnknown(targets[i].X)
	}
	s.clause, s.returned = inOther, nil
	return targets
}

// rename is OLD AS or NEW AS.
func (r *returned) rename(v ast.RowVersion) {
	if r.renamed[b2i(v.New)] {
		r.failf(v.Pos(), pgerr.SyntaxError, "%s cannot be specified multiple times", v.Word())
	}
	if slices.ContainsFunc(r.scope.Items, func(it Item) bool { return it.hasRel && it.name == v.Name }) {
		r.failf(v.Pos(), pgerr.DuplicateAlias, "table name \"%s\" specified more than once", v.Name)
	}
	r.renamed[b2i(v.New)] = true
	r.scope.Items = append(r.scope.Items, *r.item(v.New, v.Name))
}

// returnedRow returns the row that old or new means in RETURNING, or nil. These names count only where they mean nothing else: programs
// have them for tables and variables, and rules for their own rows.
func (s *Scope) returnedRow(name string) *Item {
	r, isNew := s.enclosingReturning(), name == "new"
	if r == nil || name != "old" && !isNew || r.renamed[b2i(isNew)] || s.findCTE(eventRows) != nil {
		return nil
	}
	if variables := r.names.Options.Variables; variables != nil {
		if v, err := variables.Variable([]string{name}); v != nil || err != nil {
			return nil
		}
	}
	return r.item(isNew, name)
}

func (s *Scope) enclosingReturning() *returned {
	for s != nil && s.returned == nil {
		s = s.parent
	}
	if s == nil {
		return nil
	}
	return s.returned
}

// entry returns that of the old or the new row.
func (r *returned) entry(isNew bool) *tree.Entry {
	at := [...]**tree.Entry{&r.target.Old, &r.target.New}[b2i(isNew)]
	if *at == nil {
		*at = r.RelationEntry(r.scope, r.target.Relation)
		(*at).Absent, (*at).Access = true, r.target.Access
	}
	return *at
}

// item returns the old or the new row under a name.
func (r *returned) item(isNew bool, name string) *Item {
	if it := r.items[b2i(isNew)]; it != nil {
		return it
	}
	entry := r.entry(isNew)
	it := r.itemOver(r.target, entry, name)
	entry.Alias, entry.Aliased, it.hasCols, r.items[b2i(isNew)] = name, true, false, &it
	for i, c := range it.cols { // what a view computes is NULL, too, where there is no row
		if _, plain := c.x.(*tree.Var); !plain {
			it.cols[i].x = nullWithout(entry, c.x)
		}
	}
	it.from, it.optional = &tree.FromEntry{Entry: entry}, true
	return &it
}

// lacks is the condition that there is no old or no new row.
func (r *returned) lacks(isNew bool) tree.Expr {
	return &tree.NullTest{Base: tree.TypedBool(-1), X: tree.Presence(r.entry(isNew), -1)}
}

// mergeAction is merge_action().
func (a *Analyzer) mergeAction(s *Scope, pos int) tree.Expr {
	r := s.enclosingReturning()
	if r == nil || r.merges == nil {
		a.failf(pos, pgerr.SyntaxError, "MERGE_ACTION() can only be used in the RETURNING list of a MERGE command")
	}
	return &tree.Case{
		Base: tree.Typed(types.TextOID, -1, pos), Else: textConst("UPDATE"),
		Whens: []tree.When{{When: r.lacks(false), Then: textConst("INSERT")}, {When: r.lacks(true), Then: textConst("DELETE")}},
	}
}
