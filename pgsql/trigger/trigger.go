// Package trigger reads what statements declare of triggers, and refuses what PostgreSQL refuses.
// When they fire is planned in pgsql/plan (rowwise.go).
// https://www.postgresql.org/docs/15/sql-createtrigger.html
package trigger

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Planner changes the triggers of a relation.
type Planner struct {
	*analyze.Analyzer
	Edit    *catalog.Edit
	On      *catalog.Relation      // of Edit
	Deparse func(tree.Expr) string // the text that the catalog keeps
}

// Create is CREATE TRIGGER.
func (p Planner) Create(s *ast.CreateTrigStmt) {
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
		c := p.TargetColumn(p.On, &ast.ResTarget{At: ast.NoPos, Name: name})
		if slices.Contains(t.Columns, c.Num) {
			p.Failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", name)
		}
		t.Columns = append(t.Columns, c.Num)
	}
	if old := p.On.Trigger(s.Name); old != nil && s.Replace {
		if old.Constraint != 0 {
			p.Failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" is a constraint trigger", s.Name, p.On.Name)
		}
		if old.Parent != 0 {
			p.Failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" is an internal or a child trigger", s.Name, p.On.Name)
		}
		t.OID = old.OID
		*old = *t
		return
	}
	p.checkFree(s.Name)
	t.OID = p.Edit.NewOID()
	if s.Constraint {
		if p.On.Constraint(s.Name) != nil {
			p.Failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", s.Name, p.On.Name)
		}
		t.Constraint = p.Edit.NewConstraint(p.On, &catalog.Constraint{
			Name: s.Name, Kind: catalog.ByTrigger, Deferrable: t.Deferrable, Deferred: t.Deferred, Validated: true,
		}).OID
	}
	p.On.Triggers, p.On.HasTriggers = append(p.On.Triggers, t), true
	p.On.SortTriggers()
}

func (p Planner) checkFree(name string) {
	if p.On.Trigger(name) != nil {
		p.Failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" already exists", name, p.On.Name)
	}
}

// checkType refuses timings, events and levels that do not go together.
func (p Planner) checkType(s *ast.CreateTrigStmt) {
	view, instead, truncate := p.On.Kind == catalog.KindView, s.Timing == ast.InsteadOf, s.Events&ast.OnTruncate != 0
	switch {
	case !view && instead:
		p.wrongKind("table", "Tables cannot have INSTEAD OF triggers.")
	case view && !instead && s.Row:
		p.wrongKind("view", "Views cannot have row-level BEFORE or AFTER triggers.")
	case view && truncate:
		p.wrongKind("view", "Views cannot have TRUNCATE triggers.")
	case truncate && s.Row:
		p.Failf(-1, pgerr.FeatureNotSupported, "TRUNCATE FOR EACH ROW triggers are not supported")
	case instead && !s.Row:
		p.Failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers must be FOR EACH ROW")
	case instead && s.When != nil:
		p.Failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers cannot have WHEN conditions")
	case instead && s.Columns != nil:
		p.Failf(-1, pgerr.FeatureNotSupported, "INSTEAD OF triggers cannot have column lists")
	case s.From != nil:
		p.Fail(-1, pgerr.Unsupported("FROM in CREATE CONSTRAINT TRIGGER is not supported").WithHint("The trigger fires the same without it."))
	}
}

func (p Planner) wrongKind(kind, detail string) {
	p.Fail(-1, pgerr.New(pgerr.WrongObjectType, "\"%s\" is a %s", p.On.Name, kind).WithDetail("%s", detail))
}

// transition reads an item of REFERENCING.
func (p Planner) transition(s *ast.CreateTrigStmt, t *catalog.Trigger, one ast.TriggerTransition) {
	name, word, not, event := &t.OldTable, "OLD", ast.OnInsert, "a DELETE"
	if one.New {
		name, word, not, event = &t.NewTable, "NEW", ast.OnDelete, "an INSERT"
	}
	switch {
	case !one.Table:
		p.Fail(-1, pgerr.New(pgerr.FeatureNotSupported, "ROW variable naming in the REFERENCING clause is not supported").
			WithHint("Use OLD TABLE or NEW TABLE for naming transition tables."))
	case p.On.Kind == catalog.KindView:
		p.wrongKind("view", "Triggers on views cannot have transition tables.")
	case s.Timing != ast.After:
		p.Failf(-1, pgerr.InvalidObjectDefinition, "transition table name can only be specified for an AFTER trigger")
	case s.Events&ast.OnTruncate != 0:
		p.Failf(-1, pgerr.FeatureNotSupported, "TRUNCATE triggers with transition tables are not supported")
	case s.Events&(s.Events-1) != 0:
		p.Failf(-1, pgerr.FeatureNotSupported, "transition tables cannot be specified for triggers with more than one event")
	case s.Columns != nil:
		p.Failf(-1, pgerr.FeatureNotSupported, "transition tables cannot be specified for triggers with column lists")
	case s.Events == not:
		p.Failf(-1, pgerr.InvalidObjectDefinition, "%s TABLE can only be specified for %s or UPDATE trigger", word, event)
	case *name != "":
		p.Failf(-1, pgerr.InvalidObjectDefinition, "%s TABLE cannot be specified multiple times", word)
	}
	if *name = one.Name; t.OldTable == t.NewTable {
		p.Failf(-1, pgerr.InvalidObjectDefinition, "OLD TABLE name and NEW TABLE name cannot be the same")
	}
}

// function finds the function of a trigger.
func (p Planner) function(name []string) uint32 {
	c, _ := p.Function(&ast.FuncCall{At: ast.NoPos, Name: name}, nil, nil)
	if c.Fn.Result != types.TriggerOID {
		p.Failf(-1, pgerr.InvalidObjectDefinition, "function %s must return type trigger", strings.Join(name, "."))
	}
	oid := uint32(c.Fn.OID)
	switch {
	case c.Fn.Called():
		p.Functions = append(p.Functions, p.Catalog.Function(oid))
	case oid != catalog.SuppressRedundantUpdates && oid != catalog.TSVectorUpdate && oid != catalog.TSVectorUpdateColumn:
		p.Fail(-1, pgerr.Unsupported("trigger function %s is not supported", c.Fn.Name).WithHint("Write it in PL/pgSQL."))
	}
	return oid
}

// Named returns the trigger of a name, or raises 42704.
func (p Planner) Named(name string) *catalog.Trigger {
	t := p.On.Trigger(name)
	if t == nil {
		p.Failf(-1, pgerr.UndefinedObject, "trigger \"%s\" for table \"%s\" does not exist", name, p.On.Name)
	}
	return t
}

// Rename is ALTER TRIGGER … RENAME TO.
func (p Planner) Rename(name, to string) {
	if p.Named(name).Parent != 0 {
		p.Fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot rename trigger \"%s\" on table \"%s\"", name, p.On.Name).
			WithHint("Rename the trigger on the partitioned table \"%s\" instead.", p.Edit.Peek(p.On.Parents[0]).Name))
	}
	if name != to {
		p.each(p.Named(name), func(p Planner, t *catalog.Trigger) {
			p.checkFree(to)
			t.Name = to
			p.On.SortTriggers()
		})
	}
}

// each changes a trigger and the copies that partitions have of it.
func (p Planner) each(t *catalog.Trigger, change func(Planner, *catalog.Trigger)) {
	name := t.Name
	change(p, t)
	for _, partition := range p.Edit.Children(p.On.OID) {
		if below := partition.Trigger(name); below != nil && below.Parent == t.OID {
			p.On = p.Edit.Relation(partition.OID)
			p.each(p.On.Trigger(name), change)
		}
	}
}

// Enable is ENABLE and DISABLE TRIGGER. It returns false for other actions of ALTER TABLE.
func (p Planner) Enable(c *ast.AlterTableCmd, only bool) bool {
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
	if c.Kind == ast.ATDisableTriggerAll && p.Catalog.HasForeignKeys(p.On) {
		p.Fail(-1, pgerr.Unsupported("disabling the foreign keys of table \"%s\" is not supported", p.On.Name).
			WithHint("Use DISABLE TRIGGER USER, and SET CONSTRAINTS ALL DEFERRED to write rows in any order."))
	}
	triggers := p.On.Triggers
	if c.Name != "" {
		triggers = []*catalog.Trigger{p.Named(c.Name)}
	}
	for _, t := range triggers {
		if t.Enabled = enabled; !only {
			p.each(t, func(_ Planner, t *catalog.Trigger) { t.Enabled = enabled })
		}
	}
	return true
}
