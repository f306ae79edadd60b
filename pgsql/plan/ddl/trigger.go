package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/trigger"
	"polyreme/pgwire/pgerr"
)

// triggersOf begins a change of the triggers of a table or a view.
func (d *definer) triggersOf(r *catalog.Relation) trigger.Planner {
	if r.Kind != catalog.KindTable && r.Kind != catalog.KindView {
		d.Fail(-1, pgerr.New(pgerr.WrongObjectType, "relation \"%s\" cannot have triggers", r.Name).
			WithDetail("This operation is not supported for %ss.", strings.Replace(define.KindWord(r.Kind), "index", "indexe", 1)))
	}
	d.CheckChangeable(r)
	return trigger.Planner{Analyzer: d.Analyzer, Edit: d.Edit, On: d.Edit.Relation(r.OID), Deparse: d.Deparse}
}

// CreateTrigger plans CREATE TRIGGER.
func CreateTrigger(d *Planner, s *ast.CreateTrigStmt) *define.Change {
	p := d.triggersOf(d.NamedRelation(s.Rel))
	p.Create(s)
	d.family().Triggered(p.On, p.On.Trigger(s.Name), s.Replace)
	d.Effects = 0 // of WHEN
	return d.Finish()
}

// dropTrigger plans DROP TRIGGER.
func (d *definer) dropTrigger(s *ast.DropStmt) *define.Change {
	rv, name, owner := RangeVarOf(s.Owner), s.Names[0][0], strings.Join(s.Owner, ".")
	switch r := d.FindRelation(rv); {
	case !s.MissingOk || r != nil && r.Trigger(name) != nil:
		p := d.triggersOf(d.NamedRelation(rv))
		if t := p.Named(name); t.Parent != 0 {
			above := d.describeTrigger(d.Edit.Peek(r.Parents[0]), t)
			d.Fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", d.describeTrigger(r, t), above).
				WithHint("You can drop %s instead.", above))
		}
		d.Edit.DropTrigger(p.On, p.Named(name))
		return d.Finish()
	case r != nil:
		d.Notice(pgerr.SuccessfulCompletion, "trigger \"%s\" for relation \"%s\" does not exist, skipping", name, owner)
	case rv.Schema != "" && d.Catalog.SchemaNamed(d.Options.SearchPath, rv.Schema) == nil:
		d.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
	default:
		d.Notice(pgerr.SuccessfulCompletion, "relation \"%s\" does not exist, skipping", owner)
	}
	return d.Nothing()
}

// describeTrigger is a trigger in messages.
func (d *definer) describeTrigger(r *catalog.Relation, t *catalog.Trigger) string {
	return "trigger " + t.Name + " on " + d.Describe(r)
}

// triggerUsers notes that the triggers go which use something.
func (d *dropper) triggerUsers(name string, uses func(*catalog.Trigger) bool) {
	for _, r := range d.Catalog.Relations() {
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
