package plan

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The actions of foreign keys are parts, as they are queries in PostgreSQL (ri_triggers.c): they fire triggers. The table writer does the checks.

// action is what a foreign key does at an event of the table that it refers to.
type action struct {
	catalog.ForeignKeyRef
	event catalog.TriggerType
	on    uint32 // the table of the event, which may be a partition of that
}

func (a action) kind() byte {
	if a.event == catalog.OnDelete {
		return a.Constraint.OnDelete
	}
	return a.Constraint.OnUpdate
}

func (a action) acts() bool { return a.kind() != 'a' && a.kind() != 'r' }

// causes is the event of the rows that refer.
func (a action) causes() catalog.TriggerType {
	if a.kind() == 'c' {
		return a.event
	}
	return catalog.OnUpdate
}

func (a action) sets(c *catalog.Column) bool {
	if some := a.Constraint.SetColumns; some != nil && a.event == catalog.OnDelete {
		return slices.Contains(some, c.Num)
	}
	return slices.Contains(a.Constraint.Columns, c.Num)
}

// referring returns the foreign keys from which an event may take what they refer to.
func (a planner) referring(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) (refs []catalog.ForeignKeyRef) {
	if event == catalog.OnInsert || a.keysOff(rel) {
		return nil
	}
	for _, ref := range a.names.Catalog.ReferringTo(rel) {
		if !ref.Constraint.NotEnforced && (event == catalog.OnDelete || setsAny(rel, a.referredColumns(rel, ref), sets)) {
			refs = append(refs, ref)
		}
	}
	return refs
}

// referredColumns are those of a table that a foreign key refers to.
func (a planner) referredColumns(rel *catalog.Relation, ref catalog.ForeignKeyRef) []int16 {
	return rel.Renumber(a.names.Catalog.RelationByOID(ref.Constraint.RefRelation), ref.Constraint.RefColumns)
}

// ownKeys returns the foreign keys of a table to which an event may give new values.
func (a planner) ownKeys(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) (refs []catalog.ForeignKeyRef) {
	if a.keysOff(rel) {
		return nil
	}
	for _, k := range rel.Enforced() {
		if k.Kind == catalog.ForeignKey && (event == catalog.OnInsert || event == catalog.OnUpdate && setsAny(rel, k.Columns, sets)) {
			refs = append(refs, catalog.ForeignKeyRef{Relation: rel, Constraint: k})
		}
	}
	return refs
}

// asserted is Reference.Asserted.
func (a planner) asserted(ref catalog.ForeignKeyRef) bool {
	return a.names.Catalog.KeyAsserted(ref.Relation, ref.Constraint, a.names.Catalog.RelationByOID(ref.Constraint.RefRelation))
}

// keyMatch says how the columns of a foreign key are compared.
func (a planner) keyMatch(ref catalog.ForeignKeyRef) catalog.KeyMatch {
	return a.names.Catalog.KeyMatchOf(ref.Constraint, a.names.Catalog.RelationByOID(ref.Constraint.RefRelation))
}

// keysOff tells whether writes to a table leave its foreign keys, and those that refer to it, alone.
func (a planner) keysOff(rel *catalog.Relation) bool {
	return rel.KeysDisabled || a.names.Options.Replica
}

// references plans the foreign keys at both ends of the rows.
func (c *changing) references(changes func(*catalog.Column) bool) {
	c.referredTo(slices.DeleteFunc(c.referring(c.Relation, c.Event, changes), func(ref catalog.ForeignKeyRef) bool { return slices.Contains(c.above, ref) }))
	for _, ref := range inOrderOfCreation(c.ownKeys(c.Relation, c.Event, changes)) {
		c.RowChange.Keys = append(c.RowChange.Keys, c.reference(ref, ref.Constraint.Columns, false))
	}
	if c.Event != catalog.OnUpdate {
		return
	}
	for _, ref := range inOrderOfCreation(c.ownKeys(c.Relation, catalog.OnInsert, nil)) {
		c.AllParents = append(c.AllParents, Reference{ForeignKeyRef: ref, Places: c.placesOf(ref.Constraint.Columns)})
	}
}

// placesOf returns those of some columns in a row.
func (c *RowChange) placesOf(columns []int16) (places []int) {
	for _, num := range columns {
		places = append(places, c.at(num))
	}
	return places
}

// inOrderOfCreation sorts foreign keys as PostgreSQL's triggers for them fire.
func inOrderOfCreation(refs []catalog.ForeignKeyRef) []catalog.ForeignKeyRef {
	slices.SortStableFunc(refs, func(a, b catalog.ForeignKeyRef) int { return cmp.Compare(a.Constraint.OID, b.Constraint.OID) })
	return refs
}

// referredTo plans foreign keys that refer to the rows. Of a partitioned table's the partitions have
// copies: those check, and it acts, for an action may move rows.
func (c *changing) referredTo(refs []catalog.ForeignKeyRef) {
	for _, ref := range inOrderOfCreation(refs) {
		act, columns := action{ref, c.Event, c.Relation.OID}, c.referredColumns(c.Relation, ref)
		if act.kind() == 'r' {
			r := c.reference(ref, columns, true)
			r.Referenced, r.Restricts = true, true
			if c.RowChange.Keys = append(c.RowChange.Keys, r); !c.asserted(ref) {
				continue
			}
		}
		r := c.reference(ref, columns, false)
		r.Referenced, r.Restricts, r.FollowsAction = true, act.kind() != 'a', act.acts()
		switch {
		case !act.acts() || ref.Constraint.Parent != 0:
		case c.analyzer.HasRules(act.Relation, act.causes()):
			r.Ruled = c.ruledAction(act, r.Places)
		default:
			r.Action = c.action(act, r.Places)
		}
		c.RowChange.Keys = append(c.RowChange.Keys, r)
	}
}

// reference plans the check of a key that some columns of the old or the new row have. With always it fails also
// where another row has got that key, as RESTRICT does. Such a check is never asserted, since later statements may bring the key back.
func (c *changing) reference(ref catalog.ForeignKeyRef, columns []int16, always bool) Reference {
	r := Reference{ForeignKeyRef: ref, Asserted: c.asserted(ref) && !always, Always: always, Places: c.placesOf(columns)}
	if r.Asserted {
		for _, table := range append(catalog.FamilyBy(c.names.Catalog.RelationByOID(ref.Constraint.RefRelation), c.names.Children), ref.Relation) {
			r.Tables = append(r.Tables, table.OID)
			c.names.Use(table)
		}
	}
	return r
}

// action plans the change of the rows that refer to some keys, which are at some places of the old rows.
func (c *changing) action(act action, places []int) *Stage {
	if planned := c.actions[act]; planned != nil {
		return planned
	}
	stage := &Stage{}
	c.actions[act] = stage
	keys := c.names.Common.NewEntry(nil, tree.KeptEntry)
	var slots []int
	for _, i := range places {
		column := tree.Column{OID: c.Columns[i].Type, Typmod: c.Columns[i].Typmod}
		slots, keys.Columns = append(slots, c.Old(i), c.New(i)), append(keys.Columns, column, column)
	}
	change := c.actionChange(act, places, func(slot int, _ *catalog.Column) tree.Expr { return tree.NewVar(keys, slices.Index(slots, slot), -1) })
	keys.Owner, keys.Param = change.From.Level, 1
	q := (&tree.Step{Change: change}).AsQuery(&c.names.Common)
	q.From = append([]tree.FromItem{&tree.FromEntry{Entry: keys}}, q.From...)
	c.changes(stage, q, false)
	stage.Changes[0].ChecksLate = act.kind() == 'd'
	stage.Part = c.add(c.planByKeys("action "+act.Constraint.Name+" "+act.event.Operation(), q, nil))
	part := c.st.Modify.Parts[stage.Part]
	part.Rival, part.Action = true, true
	c.st.relyOn(act.Relation) // it may get triggers
	return stage
}

// ruledAction is action for a table with rules.
func (c *changing) ruledAction(act action, places []int) *RuledAction {
	if planned := c.ruled[act]; planned != nil {
		return planned
	}
	all := c.st.Modify
	ruled := &RuledAction{Param: all.Params + 1}
	for _, i := range places {
		ruled.Slots = append(ruled.Slots, c.Old(i), c.New(i))
	}
	c.ruled[act], all.Params = ruled, all.Params+len(ruled.Slots)
	inParam := func(slot int, of *catalog.Column) tree.Expr {
		return &tree.Param{Base: tree.Typed(of.Type, of.Typmod, -1), Num: ruled.Param + slices.Index(ruled.Slots, slot)}
	}
	for _, step := range c.analyzer.RewrittenChange(func() *tree.Change { return c.actionChange(act, places, inParam) }) {
		ruled.Stages = append(ruled.Stages, c.partStage(&step))
	}
	return ruled
}

// actionChange returns an action as a statement. value gives a slot of the frame of its cause.
func (c *changing) actionChange(act action, places []int, value func(slot int, of *catalog.Column) tree.Expr) *tree.Change {
	s := &analyze.Scope{}
	rows := c.analyzer.RelationEntry(s, act.Relation)
	c.names.Descend(rows, act.Relation.Key == nil)
	change := &tree.Change{From: &tree.Query{Level: &s.Level}, Target: rows, Deletes: act.causes() == catalog.OnDelete}
	for i, num := range act.Constraint.Columns {
		column, key := act.Relation.ColumnByNum(num), c.Columns[places[i]]
		change.Where = tree.Both(change.Where, c.refersTo(act.ForeignKeyRef, i, tree.VarOf(rows, num), value(c.Old(places[i]), key)))
		set := tree.Assignment{Column: column}
		switch {
		case !act.sets(column) || change.Deletes:
			continue
		case act.kind() == 'd':
			set.X = c.analyzer.Modifier().DefaultOf(act.Relation, column)
		case act.kind() == 'n':
			set.X = &tree.Const{Base: tree.Typed(column.Type, -1, -1)}
		default:
			set.X = c.analyzer.Assign(value(c.New(places[i]), key), column, -1)
		}
		change.Set = append(change.Set, set)
	}
	return change
}

// MayLeaveRows tells whether its action may leave rows that refer to the same key as before: by their defaults, or by a trigger.
func (r *Reference) MayLeaveRows() bool {
	c := r.Action.Changes[0]
	return r.Constraint.OnDelete == 'd' || r.Constraint.OnUpdate == 'd' || c.Members != nil || slices.ContainsFunc(c.Triggers, RowTrigger.BeforeEachRow)
}

// Violation is the error for the key of a row that dangles, and is or was one of a table.
func (r *Reference) Violation(cat *catalog.Catalog, table uint32, key []types.Value, env *types.Env) *pgerr.Error {
	t := &translation{cat: cat, values: key, env: env, raw: &pgerr.Error{Constraint: r.Constraint.Physical()}}
	var columns []string
	for _, num := range r.Constraint.Columns {
		columns = append(columns, catalog.ColumnPhysical(num))
	}
	if t.raw.Column = strings.Join(columns, ","); r.Referenced {
		t.rel = r.Relation
		return t.stillReferenced(r.Relation, cat.RelationByOID(table), r.Constraint, r.Always && cat.Level.Has(level.Refusals))
	}
	return t.foreignKey()
}

// Violation is the error for a row that its view does not show.
func (k *RowCheck) Violation(of *RowChange, row []types.Value, env *types.Env) error {
	if k.When != WhenStored {
		return pgerr.New(pgerr.InsufficientPrivilege, "%s", k.refusal)
	}
	return pgerr.New(pgerr.WithCheckOptionViolation, "new row violates check option for view \"%s\"", k.View).
		WithDetail("%s", failingRow(of.Columns, row, env))
}

// keyOrders returns those of column i of a foreign key, and of the column that it refers to. The second decides what is equal.
func (a planner) keyOrders(ref catalog.ForeignKeyRef, i int) (own, referred types.Order) {
	cat, k := a.names.Catalog, ref.Constraint
	from, to := ref.Relation.ColumnByNum(k.Columns[i]), cat.RelationByOID(k.RefRelation).ColumnByNum(k.RefColumns[i])
	return cat.Order(from.Type, from.Collation), cat.Order(to.Type, to.Collation)
}

// keyCollation is the COLLATE for a comparison with column i of a foreign key, "" where that of either table or its keyMatch does.
func (a planner) keyCollation(ref catalog.ForeignKeyRef, i int) string {
	if own, referred := a.keyOrders(ref, i); !a.keyMatch(ref).Exact(i) && (!own.Deterministic() || !referred.Deterministic()) {
		return " COLLATE " + cmp.Or(referred.Text.Name(), "BINARY")
	}
	return ""
}

// refersTo is the condition that column i of a foreign key has the value of a key.
func (a planner) refersTo(ref catalog.ForeignKeyRef, i int, column, value tree.Expr) tree.Expr {
	if match, collate := a.keyMatch(ref), a.keyCollation(ref, i); match.Exact(i) || collate != "" {
		sql := "(" + match.Operand(i, "$1") + " = " + match.Operand(i, "$2") + collate + ")"
		return &tree.Template{Base: tree.TypedBool(-1), SQL: sql, Args: []tree.Expr{column, value}}
	}
	if casts := catalog.RefersByCast(column.Type(), value.Type()); casts && value.Type() == types.DateOID {
		value, _ = a.analyzer.CoerceTo(value, column.Type(), -1, typeconv.Implicit, -1)
	} else if casts {
		column, _ = a.analyzer.CoerceTo(column, value.Type(), -1, typeconv.Implicit, -1)
	}
	return tree.Compare(column, "=", value)
}
