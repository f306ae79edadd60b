package admin

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func (p Planner) findPolicy(table *catalog.Relation, name string) *catalog.Relation {
	for _, r := range p.names.Catalog.Policies(table.OID) {
		if r.Name == name {
			return r
		}
	}
	return nil
}

func (p Planner) policy(on *ast.RangeVar, name string) *catalog.Relation {
	r := p.findPolicy(p.names.NamedRelation(on), name)
	if r == nil {
		p.failf(-1, pgerr.UndefinedObject, "policy \"%s\" for table \"%s\" does not exist", name, on.Name)
	}
	return r
}

func (p Planner) checkPolicyName(table *catalog.Relation, name string) {
	if p.findPolicy(table, name) != nil {
		p.failf(-1, pgerr.DuplicateObject, "policy \"%s\" for table \"%s\" already exists", name, table.Name)
	}
}

// Policy plans CREATE POLICY and ALTER POLICY.
func (p Planner) Policy(s *ast.PolicyStmt) *ddl.Change {
	table, conditions := p.names.NamedRelation(s.Rel), s.Conditions
	p.own(table.Object())
	if p.ddl.CheckChangeable(table); table.Word() != "table" {
		p.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a table", table.Name)
	}
	var r *catalog.Relation
	if s.Create {
		p.checkPolicyName(table, s.Name)
		r = p.ddl.Edit.NewPolicy(s.Name, catalog.Policy{Table: table.OID, Command: s.Command, Permissive: !s.Restrictive, Roles: []uint32{acl.Public}})
	} else {
		r = p.ddl.Edit.Relation(p.policy(s.Rel, s.Name).OID)
		r.Policy = new(*r.Policy)
	}
	if s.Roles != nil {
		r.Policy.Roles = p.grantees(s.Roles)
	}
	if len(r.Policy.Roles) > 1 && slices.Contains(r.Policy.Roles, acl.Public) {
		p.names.Warning(pgerr.InvalidParameterValue, "ignoring specified roles other than PUBLIC")
		r.Policy.Roles = []uint32{acl.Public}
	}
	for i := range conditions {
		if conditions[i] == "" && r.Policy.Has[i] {
			kept, err := Condition(p.names.Catalog, nil, r.View.SQL, i)
			p.names.Check(-1, err)
			conditions[i] = "(" + kept + ")"
		}
		r.Policy.Has[i] = conditions[i] != ""
	}
	switch k := r.Policy; {
	case k.Has[1] && (k.Command == analyze.PolicySelect || k.Command == analyze.PolicyDelete):
		p.failf(-1, pgerr.SyntaxError, "WITH CHECK cannot be applied to SELECT or DELETE")
	case k.Has[0] && k.Command == analyze.PolicyInsert:
		p.failf(-1, pgerr.SyntaxError, "only WITH CHECK expression allowed for INSERT")
	}
	r.View = p.query(table, conditions)
	return p.ddl.Finish()
}

// query is the View of a policy.
func (p Planner) query(table *catalog.Relation, conditions [2]string) *catalog.View {
	view, q, err := p.ddl.ViewOf(fmt.Sprintf("SELECT %s AS a, %s AS b FROM %s",
		cmp.Or(conditions[0], "true"), cmp.Or(conditions[1], "true"), catalog.QualifiedName(table.SchemaName, table.Name)))
	switch {
	case err != nil:
		p.fail(-1, pgerr.From(err).At(0))
	case q.HasAgg:
		p.failf(-1, pgerr.GroupingError, "aggregate functions are not allowed in policy expressions")
	case q.HasWindow || q.Sets != nil:
		p.failf(-1, pgerr.FeatureNotSupported, "window and set-returning functions are not allowed in policy expressions")
	case conditions == [2]string{}:
		view.SQL = catalog.NoExpressions
	}
	for _, t := range q.Targets {
		if t.X.Type() != types.BoolOID {
			p.failf(-1, pgerr.DatatypeMismatch, "argument of POLICY must be type boolean, not type %s", p.names.TypeText(t.X.Type()))
		}
	}
	view.Keys = nil
	return view
}

// Condition prints one of the two expressions of a policy's query, as pg_get_expr does.
func Condition(cat *catalog.Catalog, path []string, query string, which int) (text string, err error) {
	defer lookup.Recover(&err)
	a := analyze.New(query, lookup.Options{Catalog: cat, SearchPath: analyze.CatalogPath}, analyze.Printing)
	q := a.StoredQuery(query)
	if text, bad := deparse.Expr(q.Targets[which].X, query); bad == nil && !tree.HasQuery(q.Targets[which].X) {
		return (&catalog.Printer{Catalog: cat, Path: path}).ExprText(text, false), nil
	}
	q.From[0].(*tree.FromEntry).Entry.Aliased = false
	return deparse.Condition(q, q.Targets[which].X, query, &deparse.Printer{Cat: cat, Path: path})
}
