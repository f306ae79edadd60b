package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ruleOnSelect plans CREATE RULE "_RETURN", which gives a view another query, or makes a view of an empty table. Older
// versions of pg_dump write that for views which depend on what comes later. (DefineQueryRewrite)
func (d *Planner) ruleOnSelect(s *ast.RuleStmt, on *catalog.Relation) *Change {
	d.CheckChangeable(on)
	text, _ := ast.Deparse(d.selectAction(s))
	view, q, err := d.ViewOf(text)
	if err != nil {
		d.fail(-1, pgerr.From(err).At(0))
	}
	d.checkRuleTargets(on, queryTargets(q))
	switch {
	case on.View != nil && !s.Replace:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "\"%s\" is already a view", on.Name)
	case s.Name != "_RETURN":
		d.failf(-1, pgerr.InvalidObjectDefinition, "view rule for \"%s\" must be named \"_RETURN\"", on.Name)
	}
	r := d.Edit.Relation(on.OID)
	if on.View != nil {
		view.RuleOID, view.Check = on.View.RuleOID, on.View.Check
	} else {
		d.makeView(on, r)
		view.RuleOID = d.Edit.NewOID()
	}
	r.View = view
	d.names.ForgetQuery()
	return d.Finish()
}

// selectAction returns the query of a rule ON SELECT.
func (d *Planner) selectAction(s *ast.RuleStmt) *ast.SelectStmt {
	switch {
	case len(s.Actions) == 0:
		d.fail(-1, pgerr.Unsupported("INSTEAD NOTHING rules on SELECT are not implemented").WithHint("Use views instead."))
	case len(s.Actions) > 1:
		d.fail(-1, pgerr.Unsupported("multiple actions for rules on SELECT are not implemented"))
	}
	sel, ok := s.Actions[0].(*ast.SelectStmt)
	switch {
	case !ok || !s.Instead:
		d.fail(-1, pgerr.Unsupported("rules on SELECT must have action INSTEAD SELECT"))
	case s.Where != nil:
		d.fail(-1, pgerr.Unsupported("event qualifications are not implemented for rules on SELECT"))
	}
	return sel
}

// checkRuleTargets refuses a query that does not give the columns of a relation. (checkRuleResultList)
func (d *Planner) checkRuleTargets(r *catalog.Relation, targets []tree.Target) {
	for i, t := range targets {
		if i == len(r.Columns) {
			d.failf(-1, pgerr.InvalidObjectDefinition, "SELECT rule's target list has too many entries")
		}
		c, oid := r.Columns[i], t.X.Type()
		if oid == types.UnknownOID {
			oid = types.TextOID
		}
		switch {
		case c.Dropped:
			d.fail(-1, pgerr.Unsupported("cannot convert relation containing dropped columns to view"))
		case t.Name != c.Name:
			d.failf(-1, pgerr.InvalidObjectDefinition, "SELECT rule's target entry %d has different column name from column \"%s\"", i+1, c.Name)
		case oid != c.Type:
			d.failf(-1, pgerr.InvalidObjectDefinition, "SELECT rule's target entry %d has different type from column \"%s\"", i+1, c.Name)
		case t.X.Mod() != c.Typmod && t.X.Mod() >= 0 && c.Typmod >= 0:
			d.failf(-1, pgerr.InvalidObjectDefinition, "SELECT rule's target entry %d has different size from column \"%s\"", i+1, c.Name)
		}
	}
	if len(targets) < len(r.Columns) {
		d.failf(-1, pgerr.InvalidObjectDefinition, "SELECT rule's target list has too few entries")
	}
}

// makeView takes from r, which is a table for change, all that a view lacks.
func (d *Planner) makeView(table, r *catalog.Relation) {
	refusal := func(reason string) *pgerr.Error {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "could not convert table \"%s\" to a view because it %s", table.Name, reason)
	}
	switch {
	case table.Key != nil:
		d.failf(-1, pgerr.WrongObjectType, "cannot convert partitioned table \"%s\" to a view", table.Name)
	case table.Bound != nil:
		d.failf(-1, pgerr.WrongObjectType, "cannot convert partition \"%s\" to a view", table.Name)
	case table.HasTriggers:
		d.fail(-1, refusal("has triggers").WithHint("In particular, the table cannot be involved in any foreign key relationships."))
	case len(table.Indexes) > 0:
		d.fail(-1, refusal("has indexes"))
	case table.HasSubclass:
		d.fail(-1, refusal("has child tables"))
	case table.Parents != nil:
		d.fail(-1, refusal("has parent tables"))
	case table.RowSecurity.Enabled:
		d.fail(-1, refusal("has row security enabled"))
	case len(d.names.Catalog.Policies(table.OID)) > 0:
		d.fail(-1, refusal("has row security policies"))
	case len(table.Constraints) > 0 || table.OfType != 0 || len(d.names.Catalog.Published(table.OID))+len(d.names.Catalog.StatisticsOf(table.OID)) > 0 ||
		slices.ContainsFunc(table.Columns, func(c *catalog.Column) bool { return c.Generated != 0 || c.OwnedSequence != 0 }):
		d.fail(-1, pgerr.Unsupported("converting a table that has more than plain columns to a view is not supported").WithHint("Drop the table, and create the view."))
	}
	d.testRows(table, table.Physical, rowTest{rowValue: d.storedValue(table, "false"), violation: refusal("is not empty")})
	d.dropTables(table.StoredTables())
	r.Kind, r.Physical, r.RowID, r.HasRules, r.HadIndexes = catalog.KindView, "", "", false, false
	r.Options, r.Tunings, r.Tablespace, r.ReplicaIdentity, r.Versioned = nil, nil, 0, 0, false
	for _, c := range r.Columns {
		c.Physical = ""
	}
}
