package plan

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// changing is a RowChange in the making.
type changing struct {
	rowPlanner
	*RowChange
	target *tree.Entry
	find   *tree.Query // gets its columns as they are needed
	into   []int       // the slots of these

	searches bool                    // find is a query that the client wrote
	merges   bool                    // it is that of a clause of MERGE
	upserts  bool                    // it is that of ON CONFLICT DO UPDATE
	ignores  *tree.Conflict          // DO NOTHING, which is for each partition to plan
	arbiters []*catalog.Index        // of ON CONFLICT
	above    []catalog.ForeignKeyRef // of a partition: those that the statement's table takes care of
}

func (p rowPlanner) begin(rel *catalog.Relation, event catalog.TriggerType) *changing {
	c := &RowChange{Relation: rel, Event: event, Columns: rel.LiveColumns()}
	c.Hidden = rel.HiddenColumns()
	c.Slots = c.HiddenSlot(len(c.Hidden))
	return &changing{rowPlanner: p, RowChange: c}
}

// insert plans INSERT. from has the rows of a clause of MERGE, else it is nil.
func (p rowPlanner) insert(i *tree.Insert, from *tree.Query) *RowChange {
	p.onConflict = i.Conflict != nil
	c := p.begin(i.Target.Relation, catalog.OnInsert)
	c.target, c.find, c.searches = i.Target, cmp.Or(from, tree.Within(i.With)), i.Source != nil
	c.merges = from != nil
	var set []tree.Assignment
	for n, x := range c.inserted(i) {
		set = append(set, tree.Assignment{Column: i.Columns[n], X: x})
	}
	c.assign(set)

	if c.Relation.Key != nil && i.Conflict != nil && !i.Conflict.Update {
		c.ignores = i.Conflict
	} else if i.Conflict != nil {
		c.Conflict = c.conflict(i)
	}
	c.finish(func(column *catalog.Column) bool { return slices.Contains(i.Given, column) }, i.Returning, i.Checks)
	if c.Route != nil {
		c.pruneInsert(i)
	}
	return c.RowChange
}

// inserted has Find give the rows of an INSERT, and returns the values of its columns.
func (c *changing) inserted(i *tree.Insert) []tree.Expr {
	if i.Source != nil {
		c.find.From = []tree.FromItem{&tree.FromEntry{Entry: i.Source}}
		return c.valuesAtTurn(i)
	}
	values := slices.Clone(i.Rows[0])
	if len(i.Rows) == 1 {
		return values
	}
	// What all rows have alike, a default for one, is computed when it is their turn. A sub-query must not see the rows before.
	var differ, late []int
	rows := make([][]tree.Expr, len(i.Rows))
	for n, x := range values {
		if i.Columns[n].Generated == 0 && (hasOwnQuery(x) || slices.ContainsFunc(i.Rows, func(row []tree.Expr) bool { return !tree.Equal(row[n], x) })) {
			sees := func(row []tree.Expr) bool { return c.seesRowsBefore(row[n], c.Relation) }
			if slices.ContainsFunc(i.Rows, sees) && !slices.ContainsFunc(i.Rows, func(row []tree.Expr) bool { return tree.HasQuery(row[n]) }) {
				late = append(late, n)
			} else {
				differ = append(differ, n)
			}
		}
	}
	for r, row := range i.Rows {
		for _, n := range differ {
			rows[r] = append(rows[r], row[n])
		}
		rows[r] = append(rows[r], tree.NewInt(int64(r), types.Int4OID))
	}
	item, columns := c.names.Common.ValuesEntry(c.find, rows)
	c.find.From = []tree.FromItem{item}
	for k, n := range differ {
		values[n] = columns[k]
	}
	for _, n := range late {
		values[n] = ofRow(i.Rows, n, columns[len(differ)])
	}
	return values
}

// hasOwnQuery is tree.HasQuery without a look into the bodies of functions.
func hasOwnQuery(x tree.Expr) bool {
	_, found := x.(*tree.SubLink)
	for i := 0; !found && x != nil && x.Operand(i) != nil; i++ {
		found = hasOwnQuery(*x.Operand(i))
	}
	return found
}

// change plans UPDATE or DELETE. from has the rows of a clause of MERGE, else it is nil.
func (p rowPlanner) change(of *tree.Change, from *tree.Query) *RowChange {
	c := p.begin(of.Target.Relation, eventOf(of))
	if c.merges = from != nil; !c.merges {
		from, c.searches = of.Rows(), true
	}
	c.findOld(of.Target, from)
	c.assign(of.Set)
	c.finish(of.Sets, of.Returning, of.Checks)
	return c.RowChange
}

// findOld has Find give the rows of an entry of a query. Their places come first.
func (c *changing) findOld(target *tree.Entry, q *tree.Query) {
	c.target, c.find = target, q
	if c.Relation.Stored() {
		c.found(tree.Presence(target, -1), SlotPlace)
	}
	if target.Family != nil {
		c.found(tree.TableOID(target, -1), SlotTable)
	}
	for i, column := range c.Columns {
		c.found(tree.VarOf(target, column.Num), c.Old(i))
	}
}

// found has Find compute a slot.
func (c *changing) found(x tree.Expr, slot int) {
	c.find.Targets, c.into = append(c.find.Targets, tree.Target{X: x}), append(c.into, slot)
}

// assign plans the new values. Find may run twice, and so what has effects waits for the row's
// turn; sub-queries must not see the rows before it.
func (c *changing) assign(set []tree.Assignment) {
	shared := map[tree.Expr]tree.Expr{}
	for _, s := range set {
		if s.Column.Generated != 0 {
			continue
		}
		s.X = c.sharing(s, shared, c.found)
		slot := c.New(c.at(s.Column.Num))
		c.Sets = append(c.Sets, slot)
		var effects effect.Set
		tree.Walk(s.X, noteEffects(&effects))
		if s.Shared == nil && !effects.Has(effect.Calls|effect.Draws|effect.AsksDrawn|effect.Notifies) || tree.HasQuery(s.X) {
			c.found(s.X, slot)
			continue
		}
		value := c.compute(c.seeing(c.Old), s.X)
		value.Into = []int{slot}
		c.Values = append(c.Values, value)
	}
}

// sharing returns the value of an assignment with a slot in the place of what it shares with others. The first
// of them has fill plan that slot, and notes it in slots.
func (c *changing) sharing(s tree.Assignment, slots map[tree.Expr]tree.Expr, fill func(x tree.Expr, slot int)) tree.Expr {
	if s.Shared == nil {
		return s.X
	}
	if slots[s.Shared] == nil {
		slots[s.Shared] = inSlot(c.Slots, &catalog.Column{Type: s.Shared.Type(), Typmod: -1})
		c.Slots++
		fill(s.Shared, c.Slots-1)
	}
	return tree.Rewrite(s.X, func(x tree.Expr) tree.Expr {
		if x == s.Shared {
			return slots[x]
		}
		return nil
	})
}

// compute makes a formula of expressions over the frame.
func (c *changing) compute(in slots, list ...tree.Expr) *Formula {
	q := &tree.Query{}
	if c.find != nil && slices.ContainsFunc(list, tree.HasQuery) {
		q = tree.Within(c.find)
	}
	q.Level = &tree.Level{Query: q}
	for _, x := range list {
		q.Targets = append(q.Targets, tree.Target{X: x})
	}
	return c.formula(q, in)
}

// seeing binds the columns of the target to the old or the new row, and has Find bring those of
// the other tables.
func (c *changing) seeing(row func(int) int) slots {
	return func(r *tree.Entry, col int) int {
		column := &r.Columns[col]
		switch {
		case r != c.target && r.Owner != c.target.Owner:
			return -1
		case r != c.target:
			return c.extra(r, col)
		case column.OID == types.TidOID && column.Hidden && c.Event != catalog.OnInsert:
			return c.extra(r, col)
		case column.OID == types.TidOID && column.Hidden:
			c.fail(-1, pgerr.Unsupported("ctid is not supported in this place of a statement that goes row by row").WithHint("Use the table's key."))
		case column.Physical == tree.TableOIDColumn:
			return SlotTable
		case column.Hidden:
			return SlotFound
		}
		return row(c.at(column.Num))
	}
}

// extra returns the slot of a column of another table.
func (c *changing) extra(r *tree.Entry, col int) int {
	var x tree.Expr = &tree.Var{Base: tree.Typed(r.Columns[col].OID, r.Columns[col].Typmod, -1), Entry: r, Col: col}
	if r.Kind == tree.ExcludedEntry { // the new row of the frame that Find is given
		at := c.at(r.Columns[col].Num)
		x = inSlot(c.New(at), c.Columns[at])
	}
	for i, t := range c.find.Targets {
		if c.into[i] >= c.New(len(c.Columns)) && tree.Equal(t.X, x) {
			return c.into[i]
		}
	}
	c.found(x, c.Slots)
	c.Slots++
	return c.Slots - 1
}

// finish plans what follows from the new values. gives tells the columns that the statement names.
func (c *changing) finish(gives func(*catalog.Column) bool, returning []tree.Target, checks []tree.ViewCheck) {
	c.triggers(gives)
	c.testGiven(gives)
	after := c.seeing(c.New)
	if c.Event == catalog.OnDelete {
		after = c.seeing(c.Old)
	} else {
		c.generate()
	}
	for _, k := range checks {
		check, row, name := RowCheck{View: k.View}, after, either(k.Policy == "", "", ` "`+k.Policy+`"`)
		if k.Found != "" {
			check.When, row, name = WhenFound, c.seeing(c.Old), name+" (USING expression)"
		} else if k.Table != "" {
			check.When = WhenComputed
		}
		check.refusal = fmt.Sprintf("%s row violates row-level security policy%s for table \"%s\"", cmp.Or(k.Found, "new"), name, k.Table)
		conditions := []tree.Expr{k.Condition}
		if acts(k.Condition) { // those beside a volatile function see an earlier state than it does
			conditions = tree.Conjuncts(k.Condition)
		}
		for _, x := range conditions {
			check.Condition = c.computeEarlier(row, x)
			c.Checks = append(c.Checks, check)
		}
	}
	if returning != nil {
		var list []tree.Expr
		for _, t := range returning {
			list = append(list, t.X)
		}
		c.Returning = c.computeEarlier(after, list...)
	}
	c.finishFind()
	if spreads(c.target, c.Event) {
		c.spread(gives)
	} else if c.Relation.Stored() {
		c.writes(gives)
	}
}

func (c *changing) finishFind() {
	if len(c.into) == 0 && !tree.OnlyComputes(c.find) { // there are rows all the same
		c.found(tree.NewInt(0, types.Int4OID), SlotFound)
	}
	if c.searches {
		c.adviseStep(c.find)
	}
	var changed []tree.Claim
	if c.Event.Has(catalog.OnUpdate|catalog.OnDelete) && c.Relation.Stored() {
		changed = tree.TableClaims(c.target, ast.LockingClause{Strength: either(c.locksKey(), ast.ForUpdate, ast.ForNoKeyUpdate)})
	}
	undo := func() {}
	if c.merges {
		undo = c.adviseShared(c.find, rowIDs(changed)...)
	}
	c.Find = c.finding(c.find, nil, changed)
	undo()
	if c.Find.Into = c.into; changed == nil {
		return
	}
	part := c.st.Rowwise.Parts[c.Find.Part]
	if part.ByPlace = part.Inner == nil && byPlace(c.find.Where, c.target); !c.searches && !c.merges { // ON CONFLICT and foreign keys look at the newest rows
		part.Again, part.Rival = "", c.upserts
	}
}

// locksKey tells whether the rows are locked as for a change of a key. Where the lock of an UPDATE comes before
// the new values, for ON CONFLICT and for BEFORE triggers, PostgreSQL goes by the columns that are assigned.
func (c *changing) locksKey() bool {
	early := c.upserts || slices.ContainsFunc(c.Triggers, RowTrigger.BeforeEachRow)
	return c.Event == catalog.OnDelete || early && slices.ContainsFunc(c.Relation.Indexes, func(ix *catalog.Index) bool {
		return ix.Unique && ix.Where == "" && slices.ContainsFunc(ix.Columns, func(k catalog.IndexColumn) bool {
			return k.Num != 0 && slices.Contains(c.Sets, c.New(c.at(k.Num)))
		})
	})
}

// writes makes the part that writes rows, and plans the foreign keys.
func (c *changing) writes(gives func(*catalog.Column) bool) {
	rel := c.Relation
	changes := gives
	if c.Event == catalog.OnInsert || slices.ContainsFunc(c.Triggers, func(t RowTrigger) bool { return t.Type.Has(catalog.Before) }) {
		changes = func(*catalog.Column) bool { return true }
	}
	write := Statement{Kind: Write, Bounded: true, Temporary: rel.IsTemporary(), Effects: effect.Deletes}
	write.Writing, write.ReadsRelations = Writing{Target: rel.OID, target: rel, Direct: true}, []uint32{rel.OID}
	for _, i := range excluding(rel, c.Event, changes) {
		write.asserted = append(write.asserted, i.Constraint)
	}
	for _, ref := range append(c.referring(rel, c.Event, changes), c.ownKeys(rel, c.Event, changes)...) {
		if c.asserted(ref) {
			write.asserted = append(write.asserted, ref.Constraint.OID)
		}
	}
	switch c.Event {
	case catalog.OnInsert:
		write.Effects = effect.Inserts
		write.inserts(c.names.Catalog, gives)
	case catalog.OnUpdate:
		write.Effects = effect.Updates
		write.updates(c.names.Catalog, changes)
	}
	c.Write = c.add(&write)
	c.computed(changes)
	c.references(changes)
	c.exclusions(changes)
}

// overRow assigns expressions of the catalog over the new row to columns.
func (c *changing) overRow(columns []*catalog.Column, text func(*catalog.Column) string) *Formula {
	var list []tree.Expr
	var into []int
	for _, column := range columns {
		list, into = append(list, c.analyzer.Assign(c.overNew(text(column)), column, -1)), append(into, c.New(c.at(column.Num)))
	}
	f := c.compute(nil, list...)
	f.Into = into
	return f
}

// generate plans the stored generated columns.
func (c *changing) generate() {
	if columns := slices.DeleteFunc(slices.Clone(c.Columns), func(k *catalog.Column) bool { return k.Generated == 0 }); len(columns) > 0 {
		c.Generated = c.overRow(columns, func(k *catalog.Column) string { return k.Default })
	}
}

// triggers plans those that the event fires.
func (c *changing) triggers(sets func(*catalog.Column) bool) {
	for _, t := range fired(c.Relation, c.Event, sets) {
		planned := RowTrigger{Trigger: t}
		if t.When != "" {
			in := c.analyzer.TriggerScope(c.Relation)
			planned.Condition = c.compute(func(r *tree.Entry, col int) int {
				switch r {
				case in.Old:
					return c.Old(col)
				case in.New:
					return c.New(col)
				}
				return -1
			}, c.analyzer.CatalogExpr(in.Scope, t.When))
		}
		if t.Function == catalog.TSVectorUpdate || t.Function == catalog.TSVectorUpdateColumn {
			vector, from, text := ddl.TSVectorTrigger(c.names, c.Relation, t, c.Event)
			if c.Event == catalog.OnUpdate && !slices.ContainsFunc(from, sets) {
				continue
			}
			planned.Assigns = c.overRow([]*catalog.Column{vector}, func(*catalog.Column) string { return text })
		}
		c.Triggers = append(c.Triggers, planned)
	}
}

// conflict plans ON CONFLICT: an UPDATE of the row that has the key of the new one.
func (c *changing) conflict(i *tree.Insert) *RowChange {
	if !c.Relation.Stored() {
		return nil // a view has no keys
	}
	k, q := i.Conflict, tree.Within(i.With)
	q.From, q.Where = []tree.FromItem{&tree.FromEntry{Entry: i.Target}}, c.sameKey(k)
	if q.Where == nil {
		return nil
	}
	u := c.begin(c.Relation, 0)
	u.findOld(i.Target, q)
	if !k.Update {
		u.finishFind()
		return u.RowChange
	}
	u.Event, u.upserts = catalog.OnUpdate, true
	if k.Where != nil {
		u.Where = u.computeEarlier(u.seeing(u.Old), k.Where)
	}
	var list []tree.Expr
	shared := map[tree.Expr]tree.Expr{}
	compute := func(into []int, list ...tree.Expr) {
		f := u.computeEarlier(u.seeing(u.Old), list...)
		f.Into, u.Values = into, append(u.Values, f)
	}
	for _, s := range k.Set {
		if s.Column.Generated == 0 {
			x := u.sharing(s, shared, func(x tree.Expr, slot int) { compute([]int{slot}, x) })
			list, u.Sets = append(list, x), append(u.Sets, u.New(u.at(s.Column.Num)))
		}
	}
	compute(u.Sets, list...)
	u.finish((&tree.Change{Set: k.Set}).Sets, i.Returning, k.Checks)
	return u.RowChange
}

// sameKey is the condition for a row of the target to be in the way of the new one; nil where none
// can be.
func (c *changing) sameKey(k *tree.Conflict) tree.Expr {
	some := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or}
	for _, index := range c.Relation.Indexes {
		if !index.Unique && index.Excludes == nil || k.Arbiter != 0 && k.Arbiter != index.OID {
			continue
		}
		if index.Deferrable {
			e := pgerr.New(pgerr.ObjectNotInPrerequisiteState, "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters")
			e.Schema, e.Table, e.Constraint = c.Relation.SchemaName, c.Relation.Name, index.Name
			c.fail(-1, e)
		}
		c.arbiters = append(c.arbiters, index)
		by := ddl.NewExclusion(c.analyzer, c.Relation, index)
		row := by.RowOf(c.target)
		some.Args = append(some.Args, by.Conflict(row, row.Given(c.newRow())))
	}
	if len(some.Args) == 0 {
		return nil
	}
	return some
}
