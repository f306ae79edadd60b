package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Modifier analyzes statements that change rows.
type Modifier struct {
	*Analyzer
	opened **written  // gets what the statement changes, where its rules are applied; else nil
	into   *written   // of INSERT, whose views may have defaults
	outer  *selection // the query around it, of a statement in WITH
	merges []string   // of MERGE: the verbs of its actions; else nil
}

// Assign makes x what the column stores (transformAssignedExpr).
func (a *Analyzer) Assign(x tree.Expr, c *catalog.Column, pos int) tree.Expr {
	if x.Type() == c.Type && c.Typmod < 0 && !tree.IsFilled(x) {
		return x
	}
	a.inferDomain(x, c.Domain)
	y, ok := a.CoerceTo(x, c.Type, c.Typmod, typeconv.Assignment, pos)
	if !ok {
		a.fail(x.Position(), pgerr.New(pgerr.DatatypeMismatch, "column \"%s\" is of type %s but expression is of type %s",
			c.Name, a.names.TypeText(c.Type), a.names.TypeText(x.Type())).
			WithHint("You will need to rewrite or cast the expression."))
	}
	return y
}

// DefaultOf is the value that a column of a table gets where none is given.
func (m Modifier) DefaultOf(table *catalog.Relation, c *catalog.Column) tree.Expr {
	switch sequence := m.names.Catalog.IdentitySequence(table, c); {
	case m.viewDefault(c) != "":
		m.checkGenerated(c, ast.OverrideNone)
		return m.Assign(m.catalogExprIn(&Scope{}, m.viewDefault(c), InDefault), c, -1)
	case m.into != nil && m.into.view != nil && m.into.view == m.ruledView && m.into.Relation != m.into.view: // its rules know nothing of the table
	case sequence != 0:
		return m.Assign(m.callNamed("nextval", []tree.Expr{tree.NewInt(int64(sequence), types.RegclassOID)}, -1), c, -1)
	case c.Generated == 0 && m.storedDefault(c) != "":
		return m.Assign(m.catalogExprIn(&Scope{}, m.storedDefault(c), InDefault), c, -1)
	}
	return &tree.Const{Base: tree.Typed(c.Type, c.Typmod, -1)}
}

// storedDefault is the text of a column's default, "" for none. It may be that of a domain, which
// the statement depends on then.
func (m Modifier) storedDefault(c *catalog.Column) string {
	if c.Domain != 0 && c.Default == "" {
		m.names.UseType(c.Domain)
	}
	return m.names.Catalog.DefaultOf(c)
}

// catalogExprIn analyzes a stored expression as part of the given clause.
func (a *Analyzer) catalogExprIn(s *Scope, text string, c Clause) tree.Expr {
	saved := s.clause
	s.clause = c
	x := a.CatalogExpr(s, text)
	s.clause = saved
	return x
}

// generatedColumns lists the generated columns.
func generatedColumns(rel *catalog.Relation) []*catalog.Column {
	var out []*catalog.Column
	for _, c := range rel.Columns {
		if c.Generated != 0 && !c.Dropped {
			out = append(out, c)
		}
	}
	return out
}

// generatedValue is the expression of a generated column over the new values of
// the others. A virtual column stores NULL.
func (m Modifier) generatedValue(s *Scope, r *tree.Entry, c *catalog.Column, values func(num int16) tree.Expr) tree.Expr {
	if c.IsVirtual() {
		return &tree.Const{Base: tree.Typed(c.Type, c.Typmod, -1)}
	}
	x := m.Assign(m.catalogExprIn(s, c.Default, InGenerated), c, -1)
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		if v, ok := y.(*tree.Var); ok && v.Entry == r && r.Columns[v.Col].IsTableOID() {
			return tree.NewInt(int64(r.Relation.OID), types.OidOID)
		} else if ok && v.Entry == r {
			value := values(r.Columns[v.Col].Num)
			return m.WithCollation(value, m.Collations().OfColumn(v))
		}
		return nil
	})
}

// ColumnByNum returns the live column of the relation, or nil.
func ColumnByNum(rel *catalog.Relation, num int16) *catalog.Column {
	for _, c := range rel.Columns {
		if c.Num == num {
			return c
		}
	}
	return nil
}

// writeScope opens the scope of a statement that changes rows, with its WITH clause.
func (m Modifier) writeScope(w *ast.WithClause) (*Scope, *tree.Query) {
	s := &Scope{}
	q := &tree.Query{Level: &s.Level}
	if m.outer != nil {
		s.parent, q.CTEs, q.Recurse = m.outer.s, slices.Clip(m.outer.q.CTEs), m.outer.q.Recurse
	}
	if w != nil {
		(&selection{m.Analyzer, s, q}).with(w)
	}
	return s, q
}

// targetEntry makes the entry of a table that is changed, with its descendants or only by itself.
func (m Modifier) targetEntry(s *Scope, rv *ast.RangeVar, rel *catalog.Relation, only bool) *tree.Entry {
	r := m.RelationEntry(s, rel)
	m.names.Open(r)
	m.names.Descend(r, only)
	m.targets = append(append(m.targets, rel), r.Family...)
	r.Target, r.Access = true, m.names.Access(rel)
	r.Alias = m.names.CalledAs(rv, r.Alias)
	m.applyAlias(r, rv.Alias)
	return r
}
