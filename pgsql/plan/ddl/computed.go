package ddl

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// Expressions that only the client's node computes
//
// No node runs a user's function when it applies the log. So SQLite is not told of a check constraint that
// calls one: the executor runs the writes to its table, and these test it themselves. An index that calls one is over hidden
// columns, which such writes fill (catalog.HiddenColumn).
//
// Where a change of the schema needs such an expression for the rows that are there, a query goes over the
// table before it, under its locks. The query raises the errors of constraints, and gives the new values.
// These reach every node as the rows of a scratch table, from which the table is rebuilt. Where they are only the
// defaults of new columns, and the same in all rows, one row is enough and the table stays.

// Scan is such a query.
type Scan struct {
	Table   uint32
	SQL     string
	Columns int
	Effects effect.Set
	Role    uint32 // that its functions run as, 0 for the client's
}

// needsSession tells whether the value of an expression can only be had where a session runs it. The body of
// a function with SECURITY DEFINER stands in the statements of its owner alone, and so does not count as one
// that is taken in.
func needsSession(cat *catalog.Catalog, x tree.Expr) (needs bool) {
	tree.WalkCalls(x, func(f *tree.Call) {
		if f.Body == nil {
			needs = needs || f.Fn.Effects.Has(effect.Calls|effect.AsksSession|effect.AsksLocks)
		} else {
			needs = needs || tree.HasQuery(f.Body) || cat.Function(uint32(f.Fn.OID)).Definer
		}
	})
	return needs || tree.Contains(x, tree.CallsUnseen)
}

// OnClient tells whether an expression of the catalog over the rows of r is none that SQLite can have in a
// constraint or an index. That includes one that asks for settings, which the log does not have with rows.
func OnClient(a *analyze.Analyzer, r *catalog.Relation, text string) (on bool) {
	if text == "" {
		return false
	}
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() {
		var x tree.Expr
		a.Settling(func() { x = tree.Expanded(a.CatalogExpr(a.RelationScope(r), text)) })
		on = needsSession(a.Names().Catalog, x) || tree.EffectsOf(x).Has(effect.AsksSettings) || tree.Contains(x, func(y tree.Expr) bool {
			if o, ok := y.(*tree.ArrayOp); ok && o.Array != nil && !o.IsIn() { // it is written as a sub-query
				return true
			}
			cast, ok := y.(*tree.Checked) // and so is this
			return ok && len(cast.Tests) > 0
		})
	})
	return on
}

// Uses returns the columns of r that an expression of the catalog reads.
func Uses(a *analyze.Analyzer, r *catalog.Relation, text string) (nums []int16) {
	defer a.Names().Tentatively()()
	a.Names().WithoutUse(func() { nums = usedColumns(r, a.CatalogExpr(a.RelationScope(r), text)) })
	return nums
}

// indexOnClient tells whether a new index has to be a computed one.
func (d *Planner) indexOnClient(r *catalog.Relation, i *catalog.Index) bool {
	defer d.analyzer.UsePathFor(r)()
	return OnClient(d.analyzer, r, i.Where) || slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return OnClient(d.analyzer, r, key.Expr) })
}

// Recompute gives all hidden columns of a table new values: their functions may have been replaced.
func (d *Planner) Recompute(table uint32) *Change {
	if d.names.Catalog.RelationByOID(table) == nil {
		return d.Nothing()
	}
	d.analyzer.UseSafePath()
	d.alter(table).reindexes = true
	return d.Finish()
}

// rowValue is an expression over the columns of an entry.
type rowValue struct {
	over *tree.Entry
	x    tree.Expr
}

// storedValue analyzes an expression of the catalog over the rows of r.
func (d *Planner) storedValue(r *catalog.Relation, text string) rowValue {
	s := d.analyzer.RelationScope(r)
	return rowValue{s.Items[0].Entry, d.analyzer.CatalogExpr(s, text)}
}

// rowTest is a condition for the rows that are there, and the error for one that does not meet it.
type rowTest struct {
	rowValue
	violation *pgerr.Error
}

// scanner writes a Scan. Its expressions call their row s.
type scanner struct {
	*Planner
	Scan
	constants []string // calls of immutable functions without columns
}

func (s *scanner) sql(v rowValue) string {
	s.Effects |= tree.EffectsOf(tree.Expanded(v.x))
	tree.WalkCalls(v.x, func(f *tree.Call) {
		if f.Fn.Called() && f.Fn.Volatility == 'i' && !slices.ContainsFunc(f.Args, func(x tree.Expr) bool { _, ok := x.(*tree.Const); return !ok }) {
			s.constants = append(s.constants, emit.Qualified(&s.names.Common, v.over, "s", f))
		}
	})
	return emit.Qualified(&s.names.Common, v.over, "s", v.x)
}

// finish adds the query for some values of some rows, which have to pass tests. It gives no row where it
// has no values.
func (s *scanner) finish(r *catalog.Relation, with, rows string, values []string, tests []rowTest) {
	where := strconv.Itoa(min(len(values), 1))
	for _, t := range slices.Backward(tests) {
		where = "CASE WHEN NOT " + s.sql(t.rowValue) + " THEN " + raiseSQL(t.violation, "") + " ELSE " + where + " END"
	}
	s.SQL = with + "SELECT " + strings.Join(append([]string{"s.rowid"}, values...), ", ") + " FROM " + rows + " AS s WHERE " + where
	s.Table, s.Columns, s.Effects = r.OID, 1+len(values), s.Effects|effect.Reads|effect.Calls
	if s.names.Use(r); s.constants != nil { // PostgreSQL computes them beforehand, and so also for a table without rows
		first := s.Scan
		first.SQL, first.Columns = "SELECT "+strings.Join(s.constants, ", "), len(s.constants)
		s.scans = append(s.scans, first)
	}
	s.scans = append(s.scans, s.Scan)
}

// testRows has the client's node test the rows of a table that stay as they are.
func (d *Planner) testRows(r *catalog.Relation, test rowTest) {
	(&scanner{Planner: d}).finish(r, "", r.Physical, nil, []rowTest{test})
}

// scan plans what the client's node computes for the rows of the table, and returns the name of the scratch
// table that has the values, "" for none.
func (t *alteration) scan() (scratch string) {
	tests, hidden := t.clientTests(), t.staleHidden()
	travels := len(hidden) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(t.values)), func(v rowValue) bool {
		return needsSession(t.names.Catalog, v.x)
	})
	if !travels && len(tests) == 0 {
		return ""
	}
	s := &scanner{Planner: t.Planner}
	scratch = "v" + strings.TrimPrefix(t.r.Physical, "t")
	needed := t.neededColumns(tests, hidden)
	oneRow := len(tests)+len(hidden) == 0 && !slices.ContainsFunc(t.r.Columns, func(c *catalog.Column) bool { return needed[c.Num] && !slices.Contains(t.filled, c.Num) })
	var names, values []string
	carry := func(physical, sql string) string {
		if names, values = append(names, physical), append(values, sql); oneRow {
			return t.fillFrom(scratch, physical)
		}
		return "(SELECT " + physical + " FROM " + scratch + " WHERE k = " + t.old.Physical + ".rowid)"
	}
	with, rows := t.newRows(s, needed, oneRow)
	for _, num := range slices.Sorted(maps.Keys(t.values)) {
		if c := t.r.ColumnByNum(num); needed[num] && (travels || tree.IsVolatile(t.values[num].x)) {
			t.source[num] = carry(c.Physical, "s."+c.Physical)
		}
	}
	if len(names)+len(tests) == 0 && len(t.values) == 0 {
		s.Role = t.r.Owner // as PostgreSQL builds an index
	}
	for _, h := range hidden {
		t.hidden[h.Physical] = carry(h.Physical, s.sql(t.storedValue(t.r, h.Expr)))
	}
	if s.finish(t.old, with, rows, values, tests); len(names) == 0 {
		return ""
	}
	t.again = t.again || !oneRow
	t.AddSQL("CREATE TABLE " + scratch + " (k INTEGER PRIMARY KEY, " + strings.Join(names, " ANY, ") + " ANY) STRICT")
	t.add(emit.Op{Step: emit.StoreRows, SQL: "INSERT INTO " + scratch + " VALUES (?" + strings.Repeat(", ?", len(names)) + ")", Table: scratch, Call: len(t.scans)})
	return scratch
}

// fillFrom has a new column filled with what the one row of a scratch table has in it, and returns that value.
func (t *alteration) fillFrom(scratch, physical string) (value string) {
	value = "(SELECT " + physical + " FROM " + scratch + ")"
	for i, op := range t.native {
		if op.Step == emit.FillColumn && string(op.Params[1].Bytes) == physical {
			t.native[i].SQL = "SELECT " + value
		}
	}
	return value
}

// changes tells whether one of some columns gets new values.
func (t *alteration) changes(nums []int16) bool {
	return slices.ContainsFunc(nums, func(num int16) bool { return t.values[num].x != nil })
}

// clientTests returns the constraints that the client's node has to test: those of domains first, then the
// checks that are new or whose columns get new values.
func (t *alteration) clientTests() (tests []rowTest) {
	for _, c := range t.r.Columns {
		if c.Domain == 0 || !t.changes([]int16{c.Num}) {
			continue
		}
		of := t.names.Catalog.Domain(c.Domain)
		if t.names.TestsInside(c.Type, c.Domain) || slices.ContainsFunc(of.Checks(), func(k *catalog.Constraint) bool { return OnClient(t.analyzer, of.Value(c.Physical), k.Expr) }) {
			value, all := t.analyzer.DomainTests(of, c.Physical)
			for _, test := range all {
				tests = append(tests, rowTest{rowValue{value, test.Condition}, test.Error})
			}
		}
	}
	for _, k := range t.r.Constraints {
		if k.Kind == catalog.Check && k.Validated && (slices.Contains(t.enforced, k.OID) || t.changes(k.Columns)) && OnClient(t.analyzer, t.r, k.Expr) {
			tests = append(tests, rowTest{t.storedValue(t.r, k.Expr), ErrCheckViolated(t.r, k)})
		}
	}
	return tests
}

// staleHidden returns the hidden columns that are new, or are made of columns that get new values.
func (t *alteration) staleHidden() []catalog.HiddenColumn {
	old := t.old.HiddenColumns()
	return slices.DeleteFunc(t.r.HiddenColumns(), func(h catalog.HiddenColumn) bool {
		return !t.reindexes && slices.Contains(old, h) && !t.changes(Uses(t.analyzer, t.r, h.Expr))
	})
}

// neededColumns returns the columns that the scan has to know as they will be.
func (t *alteration) neededColumns(tests []rowTest, hidden []catalog.HiddenColumn) map[int16]bool {
	needed := map[int16]bool{}
	note := func(v rowValue) {
		tree.Walk(tree.Expanded(v.x), func(y tree.Expr) bool {
			if column, ok := y.(*tree.Var); ok && column.Entry == v.over {
				for _, c := range t.r.LiveColumns() {
					needed[c.Num] = needed[c.Num] || c.Physical == v.over.Columns[column.Col].Physical
				}
			}
			return true
		})
	}
	for _, test := range tests {
		note(test.rowValue)
	}
	for _, h := range hidden {
		note(t.storedValue(t.r, h.Expr))
	}
	for _, num := range slices.Sorted(maps.Keys(t.values)) {
		v := t.values[num]
		if needed[num] = needed[num] || needsSession(t.names.Catalog, v.x); needed[num] && t.addsGenerated(t.r.ColumnByNum(num)) {
			note(v)
		}
	}
	return needed
}

func (t *alteration) addsGenerated(c *catalog.Column) bool {
	return c.Generated != 0 && t.old.ColumnByNum(c.Num) == nil
}

// newRows returns a WITH clause and the name in it of the rows as they will be, with the columns that are
// needed. New generated columns are made of the new values of the others.
func (t *alteration) newRows(s *scanner, needed map[int16]bool, oneRow bool) (with, rows string) {
	if len(t.values) == 0 {
		return "", t.old.Physical
	}
	plain, all := "s.rowid AS rowid", "s.*"
	for _, c := range t.r.LiveColumns() {
		switch v := t.values[c.Num]; {
		case !needed[c.Num]:
		case v.x == nil:
			plain += ", s." + c.Physical + " AS " + c.Physical
		case t.addsGenerated(c):
			all += ", " + s.sql(v) + " AS " + c.Physical
		case t.old.ColumnByNum(c.Num) != nil:
			plain += ", " + s.sql(v) + " AS " + c.Physical
		case c.OwnedSequence != 0 || c.Identity != 0:
			t.fail(-1, pgerr.Unsupported("passing the values of new column \"%s\" to a function is not supported in the statement that makes its sequence", c.Name).
				WithHint("Add the column in a statement of its own."))
		case tree.IsVolatile(v.x):
			plain += ", " + s.sql(v) + " AS " + c.Physical
		default: // one value for all rows
			plain += ", (SELECT " + s.sql(v) + ") AS " + c.Physical
		}
	}
	order := " ORDER BY s.rowid"
	if oneRow {
		order += " LIMIT 1"
	}
	return "WITH plain AS MATERIALIZED (SELECT " + plain + " FROM " + t.old.Physical + " AS s" + order + "), " +
		"whole AS MATERIALIZED (SELECT " + all + " FROM plain AS s) ", "whole"
}
