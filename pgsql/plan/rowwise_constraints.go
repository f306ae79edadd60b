package plan

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Computed is what a write has to compute for each new row, because SQLite cannot: the constraints and the
// keys of indexes that call functions (ddl/computed.go).
type Computed struct {
	// Violated gives the place in tests of the first one that the new row fails, or NULL.
	Violated *Formula
	tests    []columnTest
	// OnlyRivals tells that SQLite knows all tests, so that they are only for a row which ON CONFLICT keeps from it.
	OnlyRivals bool

	Hidden     []catalog.HiddenColumn // of the table; their slots follow those of the new row
	FillHidden *Formula               // nil where they keep their values
}

// columnTest is NOT NULL of a column, a check of its domain, or a check of the table.
type columnTest struct {
	column *catalog.Column
	check  *catalog.Constraint
}

// HiddenSlot is the slot of hidden column number i.
func (c *RowChange) HiddenSlot(i int) int { return c.New(len(c.Columns)) + i }

// testsOnClient tells whether an event has to meet a constraint that SQLite does not know.
func (a planner) testsOnClient(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) bool {
	if event == catalog.OnDelete {
		return false
	}
	over := func(r *catalog.Relation) func(*catalog.Constraint) bool {
		return func(k *catalog.Constraint) bool {
			return k.Kind == catalog.Check && ddl.OnClient(a.analyzer, r, k.Expr)
		}
	}
	return slices.ContainsFunc(rel.Constraints, over(rel)) || slices.ContainsFunc(rel.Columns, func(c *catalog.Column) bool {
		if c.Dropped || !assigned(c, event, sets) {
			return false
		}
		of := a.names.Catalog.Domain(c.Domain)
		return a.names.TestsInside(c.Type, c.Domain) || of != nil && slices.ContainsFunc(of.Checks(), over(of.Value(c.Physical)))
	})
}

// assigned tells whether an INSERT or UPDATE may give a column a value.
func assigned(c *catalog.Column, event catalog.TriggerType, sets func(*catalog.Column) bool) bool {
	return event == catalog.OnInsert || c.Generated != 0 || sets(c)
}

// fillsHidden tells whether an event needs new values for the hidden columns.
func (a planner) fillsHidden(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) bool {
	if event == catalog.OnDelete {
		return false
	}
	return slices.ContainsFunc(excluding(rel, event, sets), func(i *catalog.Index) bool { return i.Computed }) ||
		slices.ContainsFunc(rel.HiddenColumns(), func(h catalog.HiddenColumn) bool {
			return event == catalog.OnInsert ||
				slices.ContainsFunc(ddl.Uses(a.analyzer, rel, h.Expr), func(num int16) bool { return assigned(rel.ColumnByNum(num), event, sets) })
		})
}

// computed plans Computed.
func (c *changing) computed(changes func(*catalog.Column) bool) {
	// SQLite tries only the checks of columns that are set, and the row may have broken one that is NOT VALID before.
	unproven := func(k *catalog.Constraint) bool { return k.Kind == catalog.Check && !k.Validated }
	if c.testsOnClient(c.Relation, c.Event, changes) || c.Event == catalog.OnUpdate && slices.ContainsFunc(c.Relation.Constraints, unproven) {
		c.testAll(changes)
	} else if c.onConflict && c.Event == catalog.OnInsert && c.Relation.Stored() {
		c.testAll(changes)
		c.OnlyRivals = true
	}
	if !c.fillsHidden(c.Relation, c.Event, changes) {
		return
	}
	var list []tree.Expr
	var into []int
	for i, h := range c.Hidden {
		list, into = append(list, c.overNew(h.Expr)), append(into, c.HiddenSlot(i))
	}
	c.FillHidden = c.compute(nil, list...)
	c.FillHidden.Into = into
}

// testAll plans all tests of a row, also those that SQLite makes, so that the first to fail is the one that
// PostgreSQL reports: domains, then NOT NULL, then checks by name.
func (c *changing) testAll(changes func(*catalog.Column) bool) {
	first := &tree.Case{Base: tree.Typed(types.Int4OID, -1, -1), Else: &tree.Const{Base: tree.Typed(types.Int4OID, -1, -1)}}
	add := func(test columnTest, condition tree.Expr) {
		fails := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: []tree.Expr{condition}}
		first.Whens = append(first.Whens, tree.When{When: fails, Then: tree.NewInt(int64(len(c.tests)), types.Int4OID)})
		c.tests = append(c.tests, test)
	}
	notNull := func(i int) {
		add(columnTest{column: c.Columns[i]}, &tree.NullTest{Base: tree.TypedBool(-1), X: c.newColumn(i), Not: true})
	}
	for i, column := range c.Columns {
		if !assigned(column, c.Event, changes) {
			continue
		}
		for _, test := range c.analyzer.InnerTests(c.newColumn(i), column.Domain) {
			add(columnTest{column: column}, test.Condition) // which raises its error itself
		}
		of := c.names.Catalog.Domain(column.Domain)
		if of.NotNull() {
			notNull(i)
		}
		for _, k := range of.Checks() {
			s := c.analyzer.DomainScope(of, column.Physical)
			add(columnTest{column, k}, tree.Given(c.analyzer.CatalogExpr(s, k.Expr), s.Items[0].Entry, func(int) tree.Expr { return c.newColumn(i) }))
		}
	}
	for i, column := range c.Columns {
		if column.NotNull {
			notNull(i)
		}
	}
	for _, k := range slices.SortedFunc(slices.Values(c.Relation.Constraints), func(a, b *catalog.Constraint) int { return cmp.Compare(a.Name, b.Name) }) {
		if k.Kind == catalog.Check {
			add(columnTest{check: k}, c.overNew(k.Expr))
		}
	}
	if len(first.Whens) > 0 {
		c.Violated = c.compute(nil, first)
	}
}

// newHidden is the value that the new row has in a hidden column.
func (c *changing) newHidden(physical string) tree.Expr {
	at := slices.IndexFunc(c.Hidden, func(h catalog.HiddenColumn) bool { return h.Physical == physical })
	return inSlot(c.HiddenSlot(at), &catalog.Column{Type: c.Hidden[at].Type, Typmod: -1})
}

// Violation is the error for a new row of which Violated has given a number.
func (c *RowChange) Violation(cat *catalog.Catalog, number int64, row []types.Value, env *types.Env) error {
	names := make([]string, len(c.Columns))
	for i, column := range c.Columns {
		names[i] = column.Physical
	}
	all := strings.Join(names, ",")
	t := &translation{cat: cat, env: env, rel: c.Relation, values: row, raw: &pgerr.Error{Column: all, Where: all}}
	switch test := c.tests[number]; {
	case test.check == nil:
		return t.notNull(test.column)
	case test.column != nil:
		return t.domain(test.column, test.check)
	default:
		t.raw.Constraint = test.check.Physical()
		return t.check()
	}
}
