package deparse

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// from is get_from_clause.
func (p *deparser) from(q *tree.Query) {
	for i, item := range q.From {
		if i == 0 {
			p.clause(" FROM ", 2)
			p.fromItem(item)
			continue
		}
		p.s(",")
		text := p.apart(func() { p.fromItem(item) })
		if !strings.HasPrefix(text, "\n") {
			p.clause("", indentItem)
		}
		p.s(text)
	}
}

// fromItem is get_from_clause_item.
func (p *deparser) fromItem(item tree.FromItem) {
	switch f := item.(type) {
	case *tree.FromEntry:
		p.table(f.Entry)
	case *tree.Join:
		p.join(f)
	default:
		p.unknown()
	}
}

func (p *deparser) table(r *tree.Entry) {
	name := p.query.names[r]
	if r.Lateral {
		p.s("LATERAL ")
	}
	alias := r.Aliased
	var own []string
	switch {
	case r.Sample != nil:
		p.unknown()
	case r.View != nil:
		p.s(p.query.Cat.RelationName(r.View, p.query.Path))
		alias = alias || name != r.View.Name
		own = LiveNames(r.View)
	case r.Kind == tree.RelationEntry:
		if r.Only {
			p.s("ONLY ")
		}
		p.s(p.query.Cat.RelationName(r.Relation, p.query.Path))
		alias = alias || name != r.Relation.Name
		own = LiveNames(r.Relation)
	case r.Kind == tree.CTEEntry:
		p.s(catalog.QuoteIdent(r.CTE.Name))
		alias = alias || name != r.CTE.Name
		for i := range r.CTE.Columns {
			if r.CTE.Columns[i].Hidden {
				break
			}
			own = append(own, r.CTE.Columns[i].Name)
		}
	case r.Kind == tree.SubqueryEntry:
		p.s("(")
		p.nested(r.Query, true)
		p.s(")")
		own = targetNames(r.Query)
	case r.Kind == tree.FunctionEntry:
		p.tableFunction(r)
		alias = true
	default:
		p.unknown()
	}
	if alias {
		p.s(" ", catalog.QuoteIdent(name))
	}
	if p.query.Renamed.in(r) {
		cols := slices.Clone(r.Columns)
		for i := range cols {
			old := cols[i].Name
			cols[i].Name = p.columnName(r, i)
			if i < len(own) && own[i] == old {
				own[i] = cols[i].Name
			}
		}
		p.columnAliases(cols, own)
		return
	}
	p.columnAliases(r.Columns, own)
}

// LiveNames are the names of a relation's columns.
func LiveNames(r *catalog.Relation) []string {
	var names []string
	for _, c := range r.Columns {
		if !c.Dropped {
			names = append(names, c.Name)
		}
	}
	return names
}

// tableFunction writes a function in FROM. Several are those of unnest.
func (p *deparser) tableFunction(r *tree.Entry) {
	for i, call := range r.Function.Calls {
		f, ok := call.(*tree.Call)
		switch {
		case len(r.Function.Calls) == 1:
			p.expr(call, true)
		case !ok || f.Fn.Name != "unnest" || len(f.Args) != 1:
			p.unknown()
		default:
			p.s([...]string{"UNNEST(", ", "}[min(i, 1)])
			p.expr(f.Args[0], true)
		}
	}
	if len(r.Function.Calls) > 1 {
		p.s(")")
	}
	if r.Function.Ordinality {
		p.s(" WITH ORDINALITY")
	}
}

// joinColumn tells whether x has a name only as the column of a join: of one with an alias, which is
// table, or of a FULL JOIN that merges it.
func (p *deparser) joinColumn(x tree.Expr) (table, column string) {
	if p.query == nil {
		return "", ""
	}
	for _, j := range p.query.joins {
		at := slices.IndexFunc(j.Columns, func(c tree.Target) bool { return tree.Equal(c.X, x) })
		switch {
		case at >= 0 && j.Alias != nil:
			return catalog.QuoteIdent(j.Alias.Name) + ".", j.Columns[at].Name
		case at >= 0 && j.Kind == ast.JoinFull && j.Columns[at].X == x && p.query.merged(j.Columns[at].Name) == 1:
			return "", j.Columns[at].Name
		}
	}
	return "", ""
}

// merged counts the columns of that name which the tables so far have after USING has merged them.
func (p *Printer) merged(name string) (n int) {
	for r := range p.names { // in any order: they are counted
		if slices.ContainsFunc(r.Columns, func(c tree.Column) bool { return c.Name == name }) {
			n++
		}
	}
	for _, j := range p.joins {
		if slices.Contains(j.Using, name) {
			n--
		}
	}
	return n
}

func (p *deparser) join(j *tree.Join) {
	outside := p.query.joins
	p.query.joins = slices.DeleteFunc(slices.Clone(outside), func(other *tree.Join) bool { return other == j })
	defer func() { p.query.joins = outside }()
	if j.Alias == nil {
		p.open()
		p.joinSides(j)
		p.close()
		return
	}
	if p.query.Renamed != nil {
		p.unknown()
	}
	p.s("(")
	p.joinSides(j)
	p.s(") ", catalog.QuoteIdent(j.Alias.Name))
	if j.Alias.Columns != nil {
		var columns []tree.Column
		for _, c := range j.Columns {
			columns = append(columns, tree.Column{Name: c.Name})
		}
		p.columnAliases(columns, nil)
	}
}

func (p *deparser) joinSides(j *tree.Join) {
	p.fromItem(j.Left)
	word := " JOIN "
	switch j.Kind {
	case ast.JoinLeft:
		word = " LEFT JOIN "
	case ast.JoinRight:
		word = " RIGHT JOIN "
	case ast.JoinFull:
		word = " FULL JOIN "
	default:
		if j.On == nil {
			word = " CROSS JOIN "
		}
	}
	p.clause(word, indentJoin)
	right, nested := j.Right.(*tree.Join)
	if nested = nested && p.pretty && right.Alias == nil; nested {
		p.s("(")
	}
	p.fromItem(j.Right)
	if nested {
		p.s(")")
	}
	switch {
	case j.Using != nil:
		var names []string
		for _, n := range j.Using {
			if p.query.Renamed != nil && n == p.query.Renamed.From {
				p.unknown()
			}
			names = append(names, catalog.QuoteIdent(n))
		}
		p.s(" USING (", strings.Join(names, ", "), ")")
		if j.UsingAlias != nil {
			p.s(" AS ", catalog.QuoteIdent(j.UsingAlias.Name))
		}
	case j.On != nil:
		p.s(" ON ")
		p.open()
		p.expr(j.On, false)
		p.close()
	case j.Kind != ast.JoinInner && j.Kind != ast.JoinCross:
		p.s(" ON TRUE")
	}
}
