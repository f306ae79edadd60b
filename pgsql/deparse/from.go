package deparse

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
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
	it, rel := p.query.names[r], p.query.relation(r)
	if r.Lateral || r.XMLTable != nil && r.XMLTable.Lateral || r.JSONTable != nil && r.JSONTable.Lateral {
		p.s("LATERAL ")
	}
	own := ""
	switch {
	case rel != nil:
		if own = rel.Name; r.Only {
			p.s("ONLY ")
		}
		p.s(p.query.Cat.RelationName(rel, p.query.Path))
	case r.Kind == tree.CTEEntry:
		own = r.CTE.Name
		p.s(catalog.QuoteIdent(own))
	case r.XMLTable != nil:
		own = "xmltable"
		p.xmlTable(r.XMLTable)
	case r.JSONTable != nil:
		own = ast.JSONTable
		p.jsonTable(r.JSONTable)
	case r.Kind == tree.SubqueryEntry:
		p.s("(")
		p.nested(r.Query, true)
		p.s(")")
	case r.Kind == tree.FunctionEntry:
		p.tableFunction(r)
	default:
		p.unknown()
	}
	if r.Aliased || it.differ || it.alias != own {
		if rel != nil && !r.Aliased && p.query.Keeps {
			p.s(MadeAlias)
		}
		p.alias(it, definedTypes(r))
	}
	if r.Sample != nil {
		p.sample(r)
	}
}

// alias writes that of an item, with those of its columns where they are needed. Types make these a column definition list.
func (p *deparser) alias(it *itemNames, defined []types.RecordField) {
	if p.s(" ", catalog.QuoteIdent(it.alias)); !it.differ || len(it.columns) == 0 {
		return
	}
	for i, c := range it.columns {
		if p.s([...]string{"(", ", "}[min(i, 1)], catalog.QuoteIdent(c.name)); defined != nil {
			p.s(" ", p.typeText(defined[i].Type, defined[i].Typmod))
		}
	}
	p.s(")")
}

func (p *deparser) sample(r *tree.Entry) {
	p.s(" TABLESAMPLE ", r.Method, " (")
	p.expr(r.Sample[0], false)
	if p.s(")"); r.Repeatable {
		p.s(" REPEATABLE (")
		p.expr(r.Sample[1], false)
		p.s(")")
	}
}

// xmlTable is get_tablefunc.
func (p *deparser) xmlTable(t *tree.XMLTable) {
	enclosed := func(word string, x tree.Expr) {
		if x != nil {
			p.s(word, "(")
			p.expr(x, true)
			p.s(")")
		}
	}
	p.s("XMLTABLE(")
	for i, n := range t.Namespaces {
		p.s([...]string{"XMLNAMESPACES (", ", "}[min(i, 1)])
		p.expr(n.X, true)
		p.s(" AS ", catalog.QuoteIdent(n.Name))
	}
	if t.Namespaces != nil {
		p.s("), ")
	}
	enclosed("", t.Rows)
	enclosed(" PASSING ", t.Document)
	for i, c := range t.Columns {
		if p.s([...]string{" COLUMNS ", ", "}[min(i, 1)], catalog.QuoteIdent(c.Name)); c.Ordinality {
			p.s(" FOR ORDINALITY")
			continue
		}
		p.s(" ", p.typeText(cmp.Or(c.Domain, c.OID), c.Typmod))
		enclosed(" DEFAULT ", c.Default)
		if enclosed(" PATH ", c.Path); c.NotNull {
			p.s(" NOT NULL")
		}
	}
	p.s(")")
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

// definedColumns returns the column definition list of a call in FROM, or nil.
func definedColumns(call tree.Expr) (names []string, fields []types.RecordField) {
	f, ok := call.(*tree.Call)
	if !ok || f.Fn.Defined == nil {
		return nil, nil
	}
	for r := types.ReadRecord(f.Fn.Defined); r.Next(); {
		fields = append(fields, types.RecordField{Type: r.Type, Typmod: r.Typmod})
	}
	return f.Fn.ArgNames[len(f.Fn.ArgNames)-len(fields):], fields
}

// definedTypes returns the types of the column definition list that follows the alias of an entry, or nil.
func definedTypes(r *tree.Entry) []types.RecordField {
	if r.Function == nil || len(r.Function.Calls) > 1 || r.Function.Ordinality {
		return nil
	}
	_, fields := definedColumns(r.Function.Calls[0])
	return fields
}

// tableFunction writes the functions of an item of FROM.
func (p *deparser) tableFunction(r *tree.Entry) {
	calls := r.Function.Calls
	var arrays []tree.Expr
	for _, call := range calls {
		if f, ok := call.(*tree.Call); ok && f.Fn.Name == "unnest" && !f.Fn.Declared() && len(f.Args) == 1 {
			arrays = append(arrays, f.Args[0])
		}
	}
	switch _, defined := definedColumns(calls[0]); {
	case slices.ContainsFunc(r.Columns, func(c tree.Column) bool { return c.Defined != nil }):
		p.unknown()
	case len(calls) == 1 && (defined == nil || !r.Function.Ordinality):
		p.callInFrom(calls[0])
	case len(arrays) == len(calls):
		p.s("UNNEST(")
		p.list(arrays, true)
		p.s(")")
	default:
		for i, call := range calls {
			p.s([...]string{"ROWS FROM(", ", "}[min(i, 1)])
			p.callInFrom(call)
			names, fields := definedColumns(call)
			for k, field := range fields {
				p.s([...]string{" AS (", ", "}[min(k, 1)], catalog.QuoteIdent(names[k]), " ", p.typeText(field.Type, field.Typmod))
			}
			if fields != nil {
				p.s(")")
			}
		}
		p.s(")")
	}
	if r.Function.Ordinality {
		p.s(" WITH ORDINALITY")
	}
}

// callInFrom is get_rule_expr_funccall: what does not look like a call is put into a cast.
func (p *deparser) callInFrom(x tree.Expr) {
	switch x := asWritten(x).(type) {
	case *tree.Call, *tree.Choice, *tree.NullIf:
		p.expr(x, true)
		return
	case *tree.Template:
		if x.Lax { // a call of SQL/JSON
			p.expr(x, true)
			return
		}
	case *tree.Cast:
		if p.timeKeyword(x) != "" {
			p.expr(x, true)
			return
		}
	}
	p.s("CAST(")
	p.expr(x, true)
	p.s(" AS ", p.typeText(x.Type(), x.Mod()), ")")
}

// joinColumn tells whether x has a name only as the column of a join: of one with an alias, which is
// table, or of one that computes it of both sides.
func (p *deparser) joinColumn(x tree.Expr) (table, column string) {
	if p.query == nil {
		return "", ""
	}
	for _, j := range p.query.joins {
		it := p.query.joinNames[j]
		at := slices.IndexFunc(j.Columns, func(c tree.Target) bool { return tree.Equal(c.X, x) })
		switch {
		case at >= 0 && j.Alias != nil:
			return catalog.QuoteIdent(it.alias) + ".", it.known[at].name
		case at >= 0 && j.Columns[at].X == x && computed(x):
			return "", it.known[at].name
		}
	}
	return "", ""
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
	p.s("(")
	p.joinSides(j)
	p.s(")")
	p.alias(p.query.joinNames[j], nil)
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
		for _, c := range p.query.joinNames[j].known[:len(j.Using)] {
			names = append(names, catalog.QuoteIdent(c.name))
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
