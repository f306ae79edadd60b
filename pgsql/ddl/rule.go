package ddl

import (
	"cmp"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// CreateRule plans CREATE RULE. (DefineQueryRewrite)
func (d *Planner) CreateRule(s *ast.RuleStmt) *Change {
	on := d.names.NamedRelation(lookup.WithoutPlace(s.Rel))
	switch {
	case on.Kind == catalog.KindMatview:
		d.failf(-1, pgerr.FeatureNotSupported, "rules on materialized views are not supported")
	case on.Word() != "table" && on.Kind != catalog.KindView:
		d.fail(-1, on.NotFor(pgerr.WrongObjectType, "relation \"%s\" cannot have rules", on.Name))
	case s.Event == '1' && on.Kind != catalog.KindView && d.has(level.Refusals):
		d.fail(-1, on.NotFor(pgerr.WrongObjectType, "relation \"%s\" cannot have ON SELECT rules", on.Name))
	case s.Event == '1':
		return d.ruleOnSelect(s, on)
	case s.Name == "_RETURN":
		d.failf(-1, pgerr.InvalidObjectDefinition, "non-view rule for \"%s\" must not be named \"_RETURN\"", on.Name)
	}
	d.CheckChangeable(on)
	text, _ := ast.Deparse(d.analyzer.RuleQuery(on, s))
	view, _, err := d.ViewOf(text)
	if err != nil {
		d.fail(-1, pgerr.From(err).At(0))
	}
	r := d.findRule(on, s.Name)
	if r == nil {
		r = d.Edit.NewRule(s.Name)
	} else if r = d.Edit.Relation(r.OID); !s.Replace {
		d.failf(-1, pgerr.DuplicateObject, "rule \"%s\" for relation \"%s\" already exists", s.Name, on.Name)
	}
	view.Keys = nil
	r.Rule, r.View = &catalog.Rule{Table: on.OID, Event: s.Event, Instead: s.Instead, Enabled: cmp.Or(r.Rule, &catalog.Rule{Enabled: 'O'}).Enabled}, view
	d.Edit.Relation(on.OID).HasRules = on.Kind == catalog.KindTable
	d.names.ForgetQuery()
	return d.Finish()
}

func (d *Planner) findRule(on *catalog.Relation, name string) *catalog.Relation {
	for _, r := range d.names.Catalog.Rules(on) {
		if r.Name == name {
			return r
		}
	}
	return nil
}

func (d *Planner) rule(on *catalog.Relation, name string) *catalog.Relation {
	r := d.findRule(on, name)
	if r == nil && name == "_RETURN" && on.View != nil {
		d.fail(-1, pgerr.Unsupported("the rule of a view cannot be changed by itself").WithHint("Alter or drop the view."))
	} else if r == nil {
		d.failf(-1, pgerr.UndefinedObject, "rule \"%s\" for relation \"%s\" does not exist", name, on.Name)
	}
	return r
}

func (d *Planner) dropRule(s *ast.DropStmt) *Change {
	switch on, name := RangeVarOf(s.Owner), s.Names[0][0]; {
	case s.MissingOk && d.skipsSchema(s.Owner):
	case s.MissingOk && d.names.FindRelation(on) == nil:
		d.missing(true, "", "relation \"%s\" does not exist", strings.Join(s.Owner, "."))
	case s.MissingOk && d.findRule(d.names.FindRelation(on), name) == nil && (name != "_RETURN" || d.names.FindRelation(on).View == nil):
		d.missing(true, "", "rule \"%s\" for relation \"%s\" does not exist", name, strings.Join(s.Owner, "."))
	case name == "_RETURN" && d.names.NamedRelation(on).View != nil:
		view := d.describe(d.names.NamedRelation(on))
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop rule _RETURN on %s because %[1]s requires it", view).WithHint("You can drop %s instead.", view))
	default:
		d.Edit.DropRelation(d.rule(d.names.NamedRelation(on), name).OID)
		return d.Finish()
	}
	return d.Nothing()
}

func (d *Planner) renameRule(s *ast.RenameStmt) *Change {
	on := d.names.NamedRelation(lookup.WithoutPlace(s.Rel))
	if s.Sub == "_RETURN" && on.View != nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "renaming an ON SELECT rule is not allowed")
	}
	r := d.rule(on, s.Sub)
	if s.NewName == "_RETURN" && on.View == nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "non-view rule for \"%s\" must not be named \"_RETURN\"", on.Name)
	} else if d.findRule(on, s.NewName) != nil || s.NewName == "_RETURN" {
		d.failf(-1, pgerr.DuplicateObject, "rule \"%s\" for relation \"%s\" already exists", s.NewName, on.Name)
	}
	d.Edit.Relation(r.OID).Name = s.NewName
	return d.Finish()
}

func (t *alteration) enableRule(c *ast.AlterTableCmd) {
	r := t.Edit.Relation(t.rule(t.old, c.Name).OID)
	r.Rule = new(*r.Rule)
	r.Rule.Enabled = map[ast.AlterTableKind]byte{ast.ATEnableRule: 'O', ast.ATEnableAlwaysRule: 'A', ast.ATEnableReplicaRule: 'R', ast.ATDisableRule: 'D'}[c.Kind]
}
