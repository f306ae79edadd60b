package analyze

import (
	"slices"
	"strconv"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// changes tells whether a WITH clause has statements that change rows, and whether what these do
// is known only when they have run.
func changes(w *ast.WithClause) (some, blind bool) {
	for _, def := range w.CTEs {
		if _, ok := def.Query.(*ast.SelectStmt); !ok {
			some = true
		}
		if s, ok := def.Query.(*ast.InsertStmt); ok && s.OnConflict != nil {
			blind = true
		}
	}
	return some, blind
}

// changingCTE analyzes INSERT, UPDATE or DELETE in WITH: what refers to it reads its RETURNING.
func (c *selection) changingCTE(x *tree.CTE, def *ast.CommonTableExpr) {
	if c.s.parent != nil {
		c.failf(def.Pos(), pgerr.FeatureNotSupported, "WITH clause containing a data-modifying statement must be at the top level")
	}
	m := Modifier{Analyzer: c.Analyzer, outer: c}
	var returning []tree.Target
	var k *Keeping
	if _, merges := def.Query.(*ast.MergeStmt); merges {
		c.failf(def.Pos(), pgerr.FeatureNotSupported, "MERGE not supported in WITH query")
	}
	switch step := m.inWith(def.Query); {
	case step.Change != nil:
		returning, k = m.changeInWith(step.Change)
	case m.Steps.Rowwise:
		returning, k = m.rowwise(tree.Step{Insert: step.Insert}, &step.Insert.Returning)
	case step.Insert.Conflict != nil:
		k, returning = m.insertFirst(step.Insert)
	default:
		var next *tree.Insert
		next, returning, k = m.InsertLater(step.Insert)
		m.Steps.Last = append(m.Steps.Last, tree.Step{Insert: next})
	}
	if returning == nil {
		return // nothing may refer to it
	}
	x.Query = k.Rows()
	x.Query.Targets = returning
	c.finishCTE(x, def)
}

// rowwise adds a step that goes row by row, and returns its RETURNING as later ones read it.
func (m Modifier) rowwise(step tree.Step, returning *[]tree.Target) ([]tree.Target, *Keeping) {
	k, kept := &Keeping{Modifier: m, query: &tree.Query{}}, slices.Clone(*returning)
	if kept != nil {
		k.rows = m.Steps.NewKept(&m.names.Common, &tree.Level{})
	}
	for i := range kept {
		kept[i].X = k.push(kept[i].X)
	}
	*returning, step.Keep = k.query.Targets, k.rows
	m.Steps.First = append(m.Steps.First, step)
	return kept, k
}

func (m Modifier) changeInWith(c *tree.Change) ([]tree.Target, *Keeping) {
	if m.Steps.Rowwise {
		return m.rowwise(tree.Step{Change: c}, &c.Returning)
	}
	next, returning, k := m.ChangeLater(c)
	m.Steps.Last = append(m.Steps.Last, tree.Step{Change: next})
	return returning, k
}

// insertFirst makes the steps of INSERT … ON CONFLICT in WITH: it runs before the queries that
// read what it returns. They do not see its rows in the table.
func (m Modifier) insertFirst(p *tree.Insert) (*Keeping, []tree.Target) {
	rel := p.Target.Relation
	if slices.ContainsFunc(m.inserted, func(r *tree.Entry) bool { return r.Relation == rel }) {
		m.Steps.DemandRows()
	}
	returning := p.Returning
	p.Returning = nil
	next, _, k := m.InsertLater(p)
	rows := m.Steps.NewKept(&m.names.Common, k.rows.Owner)
	rows.Relation, rows.Columns = rel, []tree.Column{{OID: types.Int8OID, Typmod: -1}}
	args := []tree.Expr{tree.RowIDOf(p.Target)}
	var out []tree.Target
	for i, t := range returning {
		args = append(args, t.X)
		rows.Columns = append(rows.Columns, tree.Column{OID: t.X.Type(), Typmod: t.X.Mod(), Collation: m.Collations().OfColumn(t.X)})
		t.X = tree.NewVar(rows, i+1, -1)
		out = append(out, t)
	}
	next.Returning = []tree.Target{{X: &tree.Template{
		Base: tree.Typed(types.Int8OID, -1, -1), SQL: "pg_keep_row(" + strconv.Itoa(rows.Kept) + ", $*)", Args: args,
	}}}
	m.Steps.First = append(m.Steps.First, tree.Step{Insert: next})
	m.inserted = append(m.inserted, rows)
	if p.Conflict.Update {
		m.updated = append(m.updated, rel)
	}
	return &Keeping{Modifier: m, rows: rows}, out
}

// keepCTE has the rows of a query in WITH kept, which later steps must not compute again.
func (c *selection) keepCTE(x *tree.CTE) {
	inner := *x
	inner.Refs = 1
	q := &tree.Query{Level: &tree.Level{}, CTEs: append(slices.Clip(c.q.CTEs), &inner), Recurse: c.q.Recurse}
	r := c.names.Common.NewEntry(q.Level, tree.CTEEntry)
	r.CTE, r.Columns = &inner, slices.Clone(x.Columns)
	q.From = []tree.FromItem{&tree.FromEntry{Entry: r}}
	k := Modifier{Analyzer: c.Analyzer}.keep(q)
	x.Query, x.Recursive = k.Rows(), false
	for i := range x.Columns {
		x.Query.Targets = append(x.Query.Targets, tree.Target{
			X: k.push(&tree.Var{Base: tree.Typed(x.Columns[i].OID, x.Columns[i].Typmod, -1), Entry: r, Col: i}), Name: x.Columns[i].Name, Hidden: x.Columns[i].Hidden,
		})
	}
}
