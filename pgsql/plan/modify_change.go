package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// changing is a RowChange in the making.
type changing struct {
	rowPlanner
	*RowChange
	target   *tree.Entry
	rows     [][]tree.Expr           // of INSERT … VALUES, by set
	set      []tree.Assignment       // of the statement
	upserts  bool                    // it is an INSERT with ON CONFLICT, or the DO UPDATE of one
	ignores  *tree.Conflict          // DO NOTHING, which is for each partition to plan
	arbiters []*catalog.Index        // of ON CONFLICT
	routed   bool                    // it is a descendant of the table of the statement, which sees to the bounds of partitions
	above    []catalog.ForeignKeyRef // of a partition: those that the statement's table takes care of
}

func (p rowPlanner) begin(rel *catalog.Relation, event catalog.TriggerType) *changing {
	c := &RowChange{Relation: rel, Event: event, Columns: rel.LiveColumns(), Upsert: NoPart}
	c.Hidden = rel.HiddenColumns()
	c.Slots = c.HiddenSlot(len(c.Hidden))
	table := sync.OnceValue(func() *descriptor.Table { return descriptor.NewTable(rel) })
	for i, column := range c.Columns {
		if rel.Stored() && types.HasKeyForm(column.Type, column.Typmod) {
			c.KeyForms = append(c.KeyForms, KeyFormColumn{table().Fields[i], i})
		}
	}
	return &changing{rowPlanner: p, RowChange: c}
}

// write adds the changes of a query's actions to a stage, and completes the query for the planner.
func (p rowPlanner) write(stage *Stage, q *tree.Query) {
	w := q.Write
	var clauses []ast.LockingClause
	for _, a := range w.Actions {
		if a.Event == 0 {
			continue
		}
		c := p.begin(w.Target.Relation, a.Event)
		c.target, c.set, c.rows, c.Counts, c.Merges = w.Target, a.Set, w.Rows, w.Counts, w.Merges
		a.Change, stage.Changes = len(stage.Changes), append(stage.Changes, c.RowChange)
		if a.Event == catalog.OnInsert {
			c.ShowsRowID = slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return readsPlace(t.X, w.Target) || readsPlace(t.X, w.Target.New) })
			if c.insert(a); a.Conflict != nil && a.Conflict.Update {
				stage.Changes = append(stage.Changes, c.Conflict)
			}
			continue
		}
		if c.finish(a); !w.Merges {
			c.Unread = c.unread(a, q.Targets)
			w.Unread = c.Unread
		}
		a.Strength, a.TakesKey = c.lockOf(a)
		clauses = append(clauses, ast.LockingClause{Strength: a.Strength})
	}
	if w.Mark = tree.NewRowMark(w.Target, q.Where, clauses...); w.Mark != nil {
		if w.Mark.Changes = true; showsVersion(w.Target) {
			w.Mark.Version = tree.StoredVersion(w.Target)
		}
	}
	// Rows that were all found can be locked in batches. Functions with effects have to run between the rows.
	source := &tree.Query{From: q.From, Where: q.Where}
	w.ReadsFirst = (w.Merges || w.Actions[0].Event != catalog.OnInsert) &&
		!tree.QueryContains(source, tree.IsEffect) && !slices.ContainsFunc(w.Actions, func(a *tree.Action) bool { return tree.Contains(a.When, tree.IsEffect) })
}

// unread returns the columns that an UPDATE or DELETE need not read, so that a long value costs little where it stays. It returns nil where
// something looks at the whole row, or where a function may change the row before it is written: only a comparison of all values shows that.
func (c *changing) unread(a *tree.Action, returning []tree.Target) []bool {
	if !c.Relation.Stored() || c.Members != nil || !c.Relation.Versioned || len(c.Triggers)+len(c.Checks)+len(c.Exclusions) > 0 ||
		cmp.Or(c.Generated, c.FillHidden) != nil || c.names.Found.Effects.Has(effect.Calls) || c.analyzer.WritesInWith > 0 {
		return nil
	}
	unread := make([]bool, len(c.Columns))
	for i, column := range c.Columns {
		unread[i] = !a.Gives(column) && column.Physical != c.Relation.RowID
	}
	for n := 0; c.Violated != nil && n < len(c.Violated.Params); n++ {
		unread[c.Violated.Params[n]-c.New(0)] = false
	}
	for _, k := range c.Keys {
		for _, i := range k.Places {
			unread[i] = false
		}
	}
	for _, t := range returning {
		v, ok := t.X.(*tree.Var)
		if !ok || v.Entry != c.target {
			return nil
		}
		i := c.at(v.Entry.Columns[v.Col].Num)
		if i < 0 || c.Columns[i].IsVirtual() {
			return nil
		}
		unread[i] = false
	}
	return unread
}

// showsVersion tells whether the statement or a trigger may read xmin of the rows that a write finds.
func showsVersion(target *tree.Entry) bool {
	names := func(r *tree.Entry) bool {
		return r != nil && slices.ContainsFunc(r.Columns, func(c tree.Column) bool { return c.IsVersion() })
	}
	return names(target) || names(target.Old) || slices.ContainsFunc(target.Tables(), func(r *catalog.Relation) bool { return len(r.Triggers) > 0 })
}

func readsPlace(x tree.Expr, table *tree.Entry) bool {
	return tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		return ok && v.Entry == table && v.OID == types.TidOID && table.Columns[v.Col].Hidden
	})
}

// insert plans INSERT.
func (c *changing) insert(a *tree.Action) {
	k := a.Conflict
	if c.upserts = k != nil; c.Relation.Key != nil && k != nil && !k.Update {
		c.ignores = k
	} else if k != nil {
		c.Conflict = c.conflict(k)
	}
	if c.finish(a); c.Route != nil {
		c.pruneInsert()
	}
	if c.Conflict != nil && c.Members == nil && c.isPlain() && c.Conflict.isPlain() && !c.mayAct(k) {
		c.writesUpserts()
	}
}

// hasEffects tells whether DO UPDATE calls a function that must not run before its row is locked.
func hasEffects(k *tree.Conflict) (has bool) {
	k.AsUpdate().Walk(func(x tree.Expr) bool {
		has = has || tree.IsEffect(x)
		return !has
	})
	return has
}

// mayAct tells whether computing ON CONFLICT for a row may write, lock or draw: by a function, or by a sub-query that reads a query of WITH.
func (c *changing) mayAct(k *tree.Conflict) bool {
	effects := c.names.Found.Effects
	asksQuery := k.Where != nil && tree.HasQuery(k.Where) || slices.ContainsFunc(k.Set, func(v tree.Assignment) bool { return tree.HasQuery(v.X) })
	return hasEffects(k) || effects.Has(effect.Calls) || asksQuery && (c.analyzer.WritesInWith > 0 || effects.Has(effect.Locks))
}

// isPlain tells whether a row's turn runs no statement but its own write, and cannot fail after that.
func (c *RowChange) isPlain() bool {
	if slices.ContainsFunc(c.Checks, func(k RowCheck) bool { return k.When == WhenStored }) {
		return false
	}
	isPart := func(f *Formula) bool { return f != nil && f.Query == nil }
	return c.Exclusions == nil && !slices.ContainsFunc(c.Triggers, RowTrigger.BeforeEachRow) && !slices.ContainsFunc([]*Formula{c.Generated, c.Domains, c.Violated, c.FillHidden}, isPart)
}

// writesUpserts makes the part that both inserts and updates.
func (c *changing) writesUpserts() {
	parts := c.st.Modify.Parts
	both := *parts[c.Write]
	if both.MeetsRivals = true; c.Conflict.Event != 0 {
		updates := parts[c.Conflict.Write]
		both.Effects, both.Rekeys, both.LocksRivals = both.Effects|updates.Effects, updates.Rekeys, true
	}
	c.Upsert = c.add(&both)
}

// compute makes a formula of expressions over the frame.
func (c *changing) compute(in slots, list ...tree.Expr) *Formula {
	return c.formula("formula "+strconv.Itoa(len(c.st.Modify.Parts)), selecting(list...), in)
}

// selecting returns a query without FROM.
func selecting(list ...tree.Expr) *tree.Query {
	q := &tree.Query{}
	q.Level = &tree.Level{Query: q}
	for _, x := range list {
		q.Targets = append(q.Targets, tree.Target{X: x})
	}
	return q
}

// finish plans what follows from the values that an action gives.
func (c *changing) finish(a *tree.Action) {
	c.triggers(a.Gives)
	if c.testGiven(a.Gives); c.Event != catalog.OnDelete {
		c.generate()
	}
	for _, k := range a.Checks {
		check, name := RowCheck{View: k.View}, either(k.Policy == "", "", ` "`+k.Policy+`"`)
		if k.Found != "" {
			check.When, name = WhenFound, name+" (USING expression)"
		} else if k.Table != "" {
			check.When = WhenComputed
		}
		check.refusal = fmt.Sprintf("%s row violates row-level security policy%s for table \"%s\"", cmp.Or(k.Found, "new"), name, k.Table)
		c.Checks = append(c.Checks, check)
	}
	if spreads(c.target, c.Event) {
		c.spread(a.Gives)
	} else if c.Relation.Stored() {
		c.writes(a.Gives)
	}
}

// lockOf returns tree.Action.Strength and TakesKey. PostgreSQL locks a row FOR UPDATE where a key changes that a foreign key could refer
// to. For ON CONFLICT and BEFORE triggers the lock comes before the new values, and so it goes by the columns that are assigned.
func (c *changing) lockOf(a *tree.Action) (strength ast.LockStrength, takesKey tree.Expr) {
	if c.Event == catalog.OnDelete {
		return ast.ForUpdate, nil
	}
	changes := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or}
	for _, set := range a.Set {
		switch {
		case set.Column.Generated != 0 || !isKeyColumn(c.Relation, set.Column):
		case c.upserts || slices.ContainsFunc(c.Triggers, RowTrigger.BeforeEachRow):
			return ast.ForUpdate, nil
		case !tree.IsVolatile(set.X) && !tree.HasQuery(set.X) && !tree.Contains(set.X, isDeclared): // else the write itself takes the stronger lock
			both := []tree.Expr{tree.VarOf(c.target, set.Column.Num), set.X} // Their bytes count, so 1.00 is another key than 1.0.
			changes.Args = append(changes.Args, &tree.Template{Base: tree.TypedBool(-1), SQL: "($1 IS NOT $2 COLLATE BINARY)", Args: both})
		}
	}
	if changes.Args == nil {
		return ast.ForNoKeyUpdate, nil
	}
	return ast.ForNoKeyUpdate, changes
}

func isKeyColumn(rel *catalog.Relation, column *catalog.Column) bool {
	return slices.ContainsFunc(rel.Indexes, func(ix *catalog.Index) bool {
		return ix.Unique && ix.Where == "" && slices.ContainsFunc(ix.Columns, func(k catalog.IndexColumn) bool { return k.Num == column.Num })
	})
}

// find plans Find: the row of a query over the target, as far as some columns go. It has its place first.
func (c *changing) find(about string, q *tree.Query, columns func(i int) bool) {
	into := []int{SlotPlace, SlotTable}
	q.Targets = []tree.Target{{X: tree.RowIDOf(c.target)}, {X: tree.TableOID(c.target, -1)}}
	if version := tree.StoredVersion(c.target); version != nil {
		q.Targets, into = append(q.Targets, tree.Target{X: version}), append(into, SlotVersion)
	}
	for i, column := range c.Columns {
		if columns(i) && !column.IsVirtual() {
			q.Targets, into = append(q.Targets, tree.Target{X: tree.VarOf(c.target, column.Num)}), append(into, c.Old(i))
		}
	}
	c.Find = c.formula(about, q, nil)
	c.Find.Into = into
}

// writes makes the part that writes rows, and plans the foreign keys.
func (c *changing) writes(gives func(*catalog.Column) bool) {
	rel := c.Relation
	changes := gives
	if c.Event == catalog.OnInsert || slices.ContainsFunc(c.Triggers, func(t RowTrigger) bool { return t.Type.Has(catalog.Before) }) {
		changes = func(*catalog.Column) bool { return true }
	}
	write := Statement{Kind: Write, Bounded: true, Temporary: rel.IsTemporary(), Effects: effect.Deletes, KeysOff: c.names.Options.Replica}
	write.Writing, write.ReadsRelations = Writing{Target: rel.OID, target: rel, Direct: true}, []uint32{rel.OID}
	write.Table = c.describe(rel, func(i *catalog.Index) bool { return canRefuse(i) && c.Event != catalog.OnDelete })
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
	write.enforced = c.enforced()
}

// enforced returns the OIDs of the constraints that the change checks, but for its unique keys.
func (c *RowChange) enforced() (oids []uint32) {
	for _, test := range c.tests {
		if test.check != nil {
			oids = append(oids, test.check.OID)
		}
	}
	for _, k := range c.Keys {
		oids = append(oids, k.Constraint.OID)
	}
	for _, x := range c.Exclusions {
		oids = append(oids, x.Constraint.OID)
	}
	return oids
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
	if columns := slices.DeleteFunc(slices.Clone(c.Columns), func(k *catalog.Column) bool { return k.Generated == 0 || k.IsVirtual() }); len(columns) > 0 {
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
			if t.Type.Has(catalog.ForEachRow) && !t.Type.Has(catalog.Before) {
				planned.Verdict, c.Slots = c.Slots, c.Slots+1
			}
		}
		if t.Function == catalog.TSVectorUpdate || t.Function == catalog.TSVectorUpdateColumn {
			vector, from, text := ddl.TSVectorTrigger(c.names, c.Relation, t, c.Event)
			if c.Event == catalog.OnUpdate && !slices.ContainsFunc(from, sets) {
				continue
			}
			planned.Assigns = c.overRow([]*catalog.Column{vector}, func(*catalog.Column) string { return text })
		} else if own := extension.TriggerOf(t.Function); own != nil {
			planned.Assigns = c.assignedBy(own, t)
		}
		c.Triggers = append(c.Triggers, planned)
	}
}

// assignedBy plans what a trigger does whose function an extension has brought.
func (c *changing) assignedBy(function extension.Trigger, t *catalog.Trigger) *Formula {
	events := map[catalog.TriggerType]string{catalog.OnInsert: "INSERT", catalog.OnUpdate: "UPDATE", catalog.OnDelete: "DELETE"}
	name, value, err := function(extension.TriggerCall{
		Table: c.Relation.Name, Event: events[c.Event], Before: t.Type.Has(catalog.Before), ForEachRow: t.Type.Has(catalog.ForEachRow), Args: t.Args,
		TypeOf: func(name string) types.OID { return cmp.Or(c.Relation.Column(name), &catalog.Column{}).Type },
	})
	c.names.Check(-1, err)
	return c.overRow([]*catalog.Column{c.Relation.Column(name)}, func(*catalog.Column) string { return value })
}

// conflict plans ON CONFLICT: an UPDATE of the row that has the key of the new one.
func (c *changing) conflict(k *tree.Conflict) *RowChange {
	if !c.Relation.Stored() {
		return nil // a view has no keys
	}
	q := &tree.Query{Level: c.target.Owner, From: []tree.FromItem{&tree.FromEntry{Entry: c.target}}, Where: c.sameKey(k)}
	if q.Where == nil {
		return nil
	}
	u := c.begin(c.Relation, either(k.Update, catalog.OnUpdate, 0))
	if u.target, u.upserts, u.Counts = c.target, true, c.Counts; k.Update {
		update := k.AsUpdate()
		u.finish(update)
		strength, _ := u.lockOf(update)
		q.Locking = []ast.LockingClause{{Strength: strength}}
	}
	if u.find("rival", q, func(int) bool { return k.Update }); q.Marks != nil {
		c.st.Modify.Parts[u.Find.Part].Rival = true
	}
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
		c.arbiters, c.Arbiters = append(c.arbiters, index), append(c.Arbiters, index.OID)
		by := ddl.NewExclusion(c.analyzer, c.Relation, index)
		row := by.RowOf(c.target)
		some.Args = append(some.Args, by.Conflict(row, row.Given(c.newRow())))
	}
	if len(some.Args) == 0 {
		return nil
	}
	return some
}
