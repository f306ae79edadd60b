package deparse

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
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
			p.s([...]string{"unnest(", ", "}[min(i, 1)])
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

func (p *deparser) join(j *tree.Join) {
	if j.Aliased {
		p.unknown()
	}
	p.open()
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
	_, nested := j.Right.(*tree.Join)
	if nested = nested && p.pretty; nested {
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
	case j.On != nil:
		p.s(" ON ")
		p.open()
		p.expr(j.On, false)
		p.close()
	case j.Kind != ast.JoinInner && j.Kind != ast.JoinCross:
		p.s(" ON TRUE")
	}
	p.close()
}
