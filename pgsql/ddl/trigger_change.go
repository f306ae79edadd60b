package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file reads what statements declare of triggers, and refuses what PostgreSQL refuses.
// When they fire is planned in pgsql/plan (modify_change.go).
// https://www.postgresql.org/docs/15/sql-createtrigger.html

// triggerChange changes the triggers of a relation.
type triggerChange struct {
	*Planner
	on *catalog.Relation // of Edit
}

// create is CREATE TRIGGER.
func (p triggerChange) create(s *ast.CreateTrigStmt) {
	t := &catalog.Trigger{
		Name: s.Name, Type: catalog.TriggerType(s.Timing) | catalog.TriggerType(s.Events), Enabled: 'O', Args: s.Args,
		Deferrable: s.Deferrable, Deferred: s.InitiallyDeferred,
	}
	if s.Row {
		t.Type |= catalog.ForEachRow
	}
	p.checkType(s)
	for _, one := range s.Transitions {
		p.transition(s, t, one)
	}
	if s.When != nil {
		t.When = p.when(s)
	}
	t.Function = p.function(s.Function)
	for _, name := range s.Columns {
		c := p.names.TargetColumn(p.on, &ast.ResTarget{At: ast.NoPos, Name: name})
		if slices.Contains(t.Columns, c.Num) {
			p.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", name)
		}
		t.Columns = append(t.Columns, c.Num)
	}
	if old := p.on.Trigger(s.Name); old != nil && s.Replace {
		if old.Constraint != 0 {
			p.failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" is a constraint trigger", s.Name, p.on.Name)
		}
		if old.Parent != 0 {
			p.failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" is an internal or a child trigger", s.Name, p.on.Name)
		}
		t.OID = old.OID
		*old = *t
		return
	}
	p.checkFree(s.Name)
	t.OID = p.Edit.NewOID()
	if s.Constraint {
		if p.on.Constraint(s.Name) != nil {
			p.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", s.Name, p.on.Name)
		}
		t.Constraint = p.Edit.NewConstraint(p.on, &catalog.Constraint{
			Name: s.Name, Kind: catalog.ByTrigger, Deferrable: t.Deferrable, Deferred: t.Deferred, Validated: true,
		}).OID
	}
	p.on.Triggers, p.on.HasTriggers = append(p.on.Triggers, t), true
	p.on.SortTriggers()
}

func (p triggerChange) checkFree(name string) {
	if p.on.Trigger(name) != nil {
		p.failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" already exists", name, p.on.Name)
	}
}

// checkType refuses timings, events and levels that do not go together.
func (p triggerChange) checkType(s *ast.CreateTrigStmt) {
	view, instead, truncate := p.on.Kind == catalog.KindView, s.Timing == ast.InsteadOf, s.Events&ast.OnTruncate != 0
	switch {
	case p.on.Foreign != nil && instead:
		p.wrongKind("foreign table", "Foreign tables cannot have INSTEAD OF triggers.")
	case p.on.Foreign != nil && truncate:
		p.wrongKind("foreign table", "Foreign tables cannot have TRUNCATE triggers.")
	case p.on.Foreign != nil && s.Constraint:
		p.wrongKind("foreign table", "Foreign tables cannot have constraint triggers.")
	case !view && instead:
		p.wrongKind("table", "Tables cannot have INSTEAD OF triggers.")
	case view && !instead && s.Row:
		p.wrongKind("view", "Views cannot have row-level BEFORE or AFTER triggers.")
	case view && truncate:
		p.wrongKind("view", "Views cannot have TRUNCATE triggers.")
	case truncate && s.Row:
		p.failf(-1, pgerr.FeatureNotSupported, "TRUNCATE FOR EACH ROW triggers are not supported")
	case instead && !s.Row:
		p.failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers must be FOR EACH ROW")
	case instead && s.When != nil:
		p.failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers cannot have WHEN conditions")
	case instead && s.Columns != nil:
		p.failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers cannot have column lists")
	case s.From != nil:
		p.fail(-1, pgerr.Unsupported("FROM in CREATE CONSTRAINT TRIGGER is not supported").WithHint("The trigger fires the same without it."))
	}
}

func (p triggerChange) wrongKind(kind, detail string) {
	p.fail(-1, pgerr.New(pgerr.WrongObjectType, "\"%s\" is a %s", p.on.Name, kind).WithDetail("%s", detail))
}

// transition reads an item of REFERENCING.
func (p triggerChange) transition(s *ast.CreateTrigStmt, t *catalog.Trigger, one ast.TriggerTransition) {
	name, word, not, event := &t.OldTable, "OLD", ast.OnInsert, "a DELETE"
	if one.New {
		name, word, not, event = &t.NewTable, "NEW", ast.OnDelete, "an INSERT"
	}
	switch {
	case !one.Table:
		p.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "ROW variable naming in the REFERENCING clause is not supported").
			WithHint("Use OLD TABLE or NEW TABLE for naming transition tables."))
	case p.on.Foreign != nil:
		p.wrongKind("foreign table", "Triggers on foreign tables cannot have transition tables.")
	case p.on.Kind == catalog.KindView:
		p.wrongKind("view", "Triggers on views cannot have transition tables.")
	case s.Timing != ast.After:
		p.failf(-1, pgerr.InvalidObjectDefinition, "transition table name can only be specified for an AFTER trigger")
	case s.Events&ast.OnTruncate != 0:
		p.failf(-1, pgerr.FeatureNotSupported, "TRUNCATE triggers with transition tables are not supported")
	case s.Events&(s.Events-1) != 0:
		p.failf(-1, pgerr.FeatureNotSupported, "transition tables cannot be specified for triggers with more than one event")
	case s.Columns != nil:
		p.failf(-1, pgerr.FeatureNotSupported, "transition tables cannot be specified for triggers with column lists")
	case s.Events == not:
		p.failf(-1, pgerr.InvalidObjectDefinition, "%s TABLE can only be specified for %s or UPDATE trigger", word, event)
	case *name != "":
		p.failf(-1, pgerr.InvalidObjectDefinition, "%s TABLE cannot be specified multiple times", word)
	}
	if *name = one.Name; t.OldTable == t.NewTable {
		p.failf(-1, pgerr.InvalidObjectDefinition, "OLD TABLE name and NEW TABLE name cannot be the same")
	}
}

// function finds the function of a trigger.
func (p triggerChange) function(name []string) uint32 {
	c, _ := p.names.Function(&ast.FuncCall{At: ast.NoPos, Name: name}, nil, nil)
	if c.Fn.Result != types.TriggerOID {
		p.failf(-1, pgerr.InvalidObjectDefinition, "function %s must return type trigger", strings.Join(name, "."))
	}
	oid := uint32(c.Fn.OID)
	switch {
	case c.Fn.Called(), extension.TriggerOf(oid) != nil:
		p.names.UseFunction(p.names.Catalog.Function(oid))
	case oid != catalog.SuppressRedundantUpdates && oid != catalog.TSVectorUpdate && oid != catalog.TSVectorUpdateColumn:
		p.fail(-1, pgerr.Unsupported("trigger function %s is not supported", c.Fn.Name).WithHint("Write it in PL/pgSQL."))
	}
	return oid
}

// named returns the trigger of a name, or raises 42704.
func (p triggerChange) named(name string) *catalog.Trigger {
	t := p.on.Trigger(name)
	if t == nil {
		p.failf(-1, pgerr.UndefinedObject, "trigger \"%s\" for table \"%s\" does not exist", name, p.on.Name)
	}
	return t
}

// rename is ALTER TRIGGER … RENAME TO.
func (p triggerChange) rename(name, to string) {
	if p.named(name).Parent != 0 {
		p.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot rename trigger \"%s\" on table \"%s\"", name, p.on.Name).
			WithHint("Rename the trigger on the partitioned table \"%s\" instead.", p.Edit.Peek(p.on.Parents[0]).Name))
	}
	if name != to {
		p.each(p.named(name), func(p triggerChange, t *catalog.Trigger) {
			p.checkFree(to)
			t.Name = to
			p.on.SortTriggers()
		})
	}
}

// each changes a trigger and the copies that partitions have of it.
func (p triggerChange) each(t *catalog.Trigger, change func(triggerChange, *catalog.Trigger)) {
	name := t.Name
	change(p, t)
	for _, partition := range p.Edit.Children(p.on.OID) {
		if below := partition.Trigger(name); below != nil && below.Parent == t.OID {
			p.on = p.Edit.Relation(partition.OID)
			p.each(p.on.Trigger(name), change)
		}
	}
}

// enable is ENABLE and DISABLE TRIGGER. It returns false for other actions of ALTER TABLE.
func (p triggerChange) enable(c *ast.AlterTableCmd, only bool) bool {
	var enabled byte
	switch c.Kind {
	case ast.ATEnableTrigger, ast.ATEnableTriggerAll, ast.ATEnableTriggerUser:
		enabled = 'O'
	case ast.ATDisableTrigger, ast.ATDisableTriggerAll, ast.ATDisableTriggerUser:
		enabled = 'D'
	case ast.ATEnableAlwaysTrigger:
		enabled = 'A'
	case ast.ATEnableReplicaTrigger:
		enabled = 'R'
	default:
		return false
	}
	if c.Kind == ast.ATDisableTriggerAll || c.Kind == ast.ATEnableTriggerAll {
		p.switchKeys(p.on, c.Kind == ast.ATDisableTriggerAll, only)
	}
	triggers := p.on.Triggers
	if c.Name != "" {
		triggers = []*catalog.Trigger{p.named(c.Name)}
	}
	for _, t := range triggers {
		if t.Enabled = enabled; !only {
			p.each(t, func(_ triggerChange, t *catalog.Trigger) { t.Enabled = enabled })
		}
	}
	return true
}
