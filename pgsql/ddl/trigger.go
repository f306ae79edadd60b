package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// triggersOf begins a change of the triggers of a table or a view.
func (d *Planner) triggersOf(r *catalog.Relation) triggerChange {
	if r.Kind != catalog.KindTable && r.Kind != catalog.KindView {
		d.fail(-1, r.NotFor(pgerr.WrongObjectType, "relation \"%s\" cannot have triggers", r.Name))
	}
	d.CheckChangeable(r)
	return triggerChange{Planner: d, on: d.Edit.Relation(r.OID)}
}

// CreateTrigger plans CREATE TRIGGER.
func (d *Planner) CreateTrigger(s *ast.CreateTrigStmt) *Change {
	p := d.triggersOf(d.names.NamedRelation(s.Rel))
	p.create(s)
	d.passTrigger(p.on, p.on.Trigger(s.Name), s.Replace)
	d.names.DoesNot(d.names.Found.Effects) // of WHEN
	return d.Finish()
}

// dropTrigger plans DROP TRIGGER.
func (d *Planner) dropTrigger(s *ast.DropStmt) *Change {
	rv, name, owner := RangeVarOf(s.Owner), s.Names[0][0], strings.Join(s.Owner, ".")
	switch r := d.names.FindRelation(rv); {
	case !s.MissingOk || r != nil && r.Trigger(name) != nil:
		p := d.triggersOf(d.names.NamedRelation(rv))
		if t := p.named(name); t.Parent != 0 {
			above := d.describeTrigger(d.Edit.Peek(r.Parents[0]), t)
			d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", d.describeTrigger(r, t), above).
				WithHint("You can drop %s instead.", above))
		}
		d.Edit.DropTrigger(p.on, p.named(name))
		return d.Finish()
	case r != nil:
		d.names.Notice(pgerr.SuccessfulCompletion, "trigger \"%s\" for relation \"%s\" does not exist, skipping", name, owner)
	case rv.Schema != "" && d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, rv.Schema) == nil:
		d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
	default:
		d.names.Notice(pgerr.SuccessfulCompletion, "relation \"%s\" does not exist, skipping", owner)
	}
	return d.Nothing()
}

// describeTrigger is a trigger in messages.
func (d *Planner) describeTrigger(r *catalog.Relation, t *catalog.Trigger) string {
	return "trigger " + t.Name + " on " + d.describe(r)
}

// triggerUsers notes that the triggers go which use something.
func (d *dropper) triggerUsers(name string, uses func(*catalog.Trigger) bool) {
	for _, r := range d.names.Catalog.Relations() {
		for _, t := range r.Triggers {
			if !d.gone[r.OID] && !d.going[r.OID] && uses(t) {
				d.dropDependentTrigger(r, t, name)
			}
		}
	}
}

// dropDependentTrigger notes that a trigger goes because of something else.
func (d *dropper) dropDependentTrigger(r *catalog.Relation, t *catalog.Trigger, on string) {
	if changed := d.Edit.Relation(r.OID); changed.Trigger(t.Name) != nil && t.Parent == 0 {
		d.blockers = append(d.blockers, d.describeTrigger(r, t)+" depends on "+on)
		d.cascades = append(d.cascades, d.describeTrigger(r, t))
		d.Edit.DropTrigger(changed, t)
	}
}
