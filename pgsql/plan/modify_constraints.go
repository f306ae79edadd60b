package plan

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Computed is what a write tests and computes for each new row by itself. The tests come in PostgreSQL's order: Domains, NotNull, Violated.
type Computed struct {
	// Domains gives the place in tests of the first test of a domain that the new row fails, or NULL. It is nil where there is none.
	Domains *Formula
	// Unfit is the same before a trigger sees the row. It is nil where none does.
	Unfit *Formula
	// NotNull has the places of the stored columns that get a value, which must not be NULL.
	NotNull []int
	// Violated is like Domains, for all other tests.
	Violated *Formula
	tests    []columnTest

	// Hidden are the columns in which indexes that call functions have their keys (ddl/computed.go). Their slots follow those of the new row.
	Hidden     []catalog.HiddenColumn
	FillHidden *Formula // nil where they keep their values
}

// columnTest is NOT NULL of a column, a check of its domain, a check of the table, or MATCH FULL of a foreign key. With neither field it is
// the bounds of a partition.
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
	return slices.ContainsFunc(rel.Enforced(), over(rel)) || slices.ContainsFunc(rel.Columns, func(c *catalog.Column) bool {
		if c.IsVirtual() { // SQLite tries only the checks of the columns that are set, and the row may break one that is NOT VALID
			unproven := func(k *catalog.Constraint) bool { return !k.Validated && slices.Contains(k.Columns, c.Num) }
			return c.NotNull && ddl.OnClient(a.analyzer, rel, c.Default) || event == catalog.OnUpdate && slices.ContainsFunc(rel.Enforced(), unproven)
		}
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
	if c.Event == catalog.OnDelete {
		return
	}
	c.testAll(changes)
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

// rowTests collects the conditions of some tests, of which the first to fail counts.
type rowTests struct {
	*changing
	whens []tree.When
}

func (t *rowTests) require(test columnTest, condition tree.Expr) {
	fails := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: []tree.Expr{condition}}
	t.whens = append(t.whens, tree.When{When: fails, Then: tree.NewInt(int64(len(t.tests)), types.Int4OID)})
	t.tests = append(t.tests, test)
}

func (t *rowTests) notNull(i int) {
	column, value := t.Columns[i], t.newColumn(i)
	if column.IsVirtual() {
		value = t.overNew(catalog.QuoteIdent(column.Name))
	}
	t.require(columnTest{column: column}, &tree.NullTest{Base: tree.TypedBool(-1), X: value, Not: true})
}

// domains adds the tests of the domains in column number i.
func (t *rowTests) domains(i int) {
	column := t.Columns[i]
	for _, test := range t.analyzer.InnerTests(t.newColumn(i), column.Domain) {
		t.require(columnTest{column: column}, test.Condition) // which raises its error itself
	}
	of := t.names.Catalog.Domain(column.Domain)
	for _, domain := range of {
		t.names.UseType(domain.OID)
	}
	if of.NotNull() {
		t.notNull(i)
	}
	for _, k := range of.Checks() {
		s := t.analyzer.DomainScope(of, column.Physical)
		t.require(columnTest{column, k}, tree.Given(t.analyzer.CatalogExpr(s, k.Expr), s.Items[0].Entry, func(int) tree.Expr { return t.newColumn(i) }))
	}
}

// first gives the number of the first test that fails. It is nil where there are none.
func (t *rowTests) first() *Formula {
	if t.whens == nil {
		return nil
	}
	number := tree.Typed(types.Int4OID, -1, -1)
	return t.compute(nil, &tree.Case{Base: number, Whens: t.whens, Else: &tree.Const{Base: number}})
}

// testGiven plans Unfit: a value is one of its domain from the start, though a trigger may replace it or skip its row.
func (c *changing) testGiven(gives func(*catalog.Column) bool) {
	early := func(t RowTrigger) bool { return t.BeforeEachRow() || t.Type.Has(catalog.InsteadOf) }
	if c.Event == catalog.OnDelete || !slices.ContainsFunc(c.Triggers, early) {
		return
	}
	t := rowTests{changing: c}
	for i, column := range c.Columns {
		if column.Generated == 0 && assigned(column, c.Event, gives) {
			t.domains(i)
		}
	}
	c.Unfit = t.first()
}

// testAll plans the tests of a row. An UPDATE is spared the checks that its row has passed before, with the same values.
func (c *changing) testAll(changes func(*catalog.Column) bool) {
	rel, all := c.Relation, c.testsOnClient(c.Relation, c.Event, changes)
	if !all { // The tests do not decide which way the statement takes.
		defer c.names.Tentatively()()
	}
	gets := func(column *catalog.Column) bool { return column == nil || assigned(column, c.Event, changes) }
	domains, others := rowTests{changing: c}, rowTests{changing: c}
	for i, column := range c.Columns {
		if !gets(column) {
			continue
		}
		domains.domains(i)
		if column.NotNull && column.IsVirtual() {
			others.notNull(i)
		} else if column.NotNull || column.Physical == rel.RowID {
			c.NotNull = append(c.NotNull, i)
		}
	}
	constraints := slices.SortedFunc(slices.Values(rel.Enforced()), func(a, b *catalog.Constraint) int { return cmp.Compare(a.Name, b.Name) })
	for _, k := range constraints {
		if k.Kind == catalog.Check && (all || !k.Validated || len(k.Columns) == 0 || setsAny(rel, k.Columns, gets)) {
			others.require(columnTest{check: k}, c.overNew(k.Expr))
		}
	}
	if rel.Bound != nil && !c.routed {
		if bounds := c.names.Catalog.Edit().PartitionConstraint(rel); bounds != "" {
			others.require(columnTest{}, c.overNew(bounds))
		}
	}
	for _, k := range constraints {
		if k.Kind == catalog.ForeignKey && k.Match == 'f' && len(k.Columns) > 1 && !c.names.Options.Replica && setsAny(rel, k.Columns, gets) {
			others.matchFull(k)
		}
	}
	c.Domains, c.Violated = domains.first(), others.first()
}

// matchFull adds the test that either all columns of a foreign key are NULL, or none is.
func (t *rowTests) matchFull(k *catalog.Constraint) {
	isNull := func(num int16) tree.Expr { return &tree.NullTest{Base: tree.TypedBool(-1), X: t.newColumn(t.at(num))} }
	for _, num := range k.Columns[1:] {
		t.require(columnTest{check: k}, tree.Compare(isNull(k.Columns[0]), "=", isNull(num)))
	}
}

// newHidden is the value that the new row has in a hidden column.
func (c *changing) newHidden(physical string) tree.Expr {
	at := slices.IndexFunc(c.Hidden, func(h catalog.HiddenColumn) bool { return h.Physical == physical })
	return inSlot(c.HiddenSlot(at), &catalog.Column{Type: c.Hidden[at].Type, Typmod: -1})
}

// Violation is the error for a new row of which Domains, Unfit or Violated has given a number.
func (c *RowChange) Violation(cat *catalog.Catalog, number int64, row []types.Value, env *types.Env) error {
	t := c.translation(cat, row, env)
	switch test := c.tests[number]; {
	case test == columnTest{}:
		return c.Outside(c.Relation, row, env)
	case test.check == nil && cat.Domain(test.column.Domain).NotNull():
		return t.domain(test.column, nil)
	case test.check == nil:
		return t.notNull(test.column)
	case test.column != nil:
		return t.domain(test.column, test.check)
	case test.check.Kind == catalog.ForeignKey:
		t.raw = &pgerr.Error{Constraint: test.check.Physical()}
		t.values = nil
		return t.foreignKey().WithDetail(ddl.MixedNulls)
	default:
		t.raw.Constraint = test.check.Physical()
		return t.check()
	}
}

// NullViolation is the error for a new row that has NULL at one of the places of NotNull.
func (c *RowChange) NullViolation(cat *catalog.Catalog, place int, row []types.Value, env *types.Env) error {
	return c.translation(cat, row, env).notNull(c.Columns[place])
}

func (c *RowChange) translation(cat *catalog.Catalog, row []types.Value, env *types.Env) *translation {
	names := make([]string, len(c.Columns))
	for i, column := range c.Columns {
		names[i] = column.Physical
	}
	all := strings.Join(names, ",")
	return &translation{cat: cat, env: env, rel: c.Relation, values: row, raw: &pgerr.Error{Column: all, Where: all}}
}
