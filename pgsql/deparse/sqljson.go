package deparse

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
)

// jsonAggregate writes JSON_ARRAYAGG or JSON_OBJECTAGG up to its closing parenthesis.
func (p *deparser) jsonAggregate(written *tree.JSONAggregate, args []tree.Expr, order []tree.SortKey) {
	if len(args) == 1 {
		p.s("JSON_ARRAYAGG(")
	} else {
		p.s("JSON_OBJECTAGG(")
		p.expr(args[0], true)
		p.s(" : ")
	}
	if p.expr(args[len(args)-1], true); len(order) > 0 {
		p.s(" ORDER BY ")
		p.orderKeys(order, false)
	}
	p.withType(written.Clauses+")", written.Type, written.Typmod)
}

// jsonTable is get_json_table.
func (p *deparser) jsonTable(t *tree.JSONTable) {
	p.s("JSON_TABLE(")
	p.indent += indentItem
	p.keyword("")
	p.expr(t.Document, true)
	p.s(", ")
	if p.jsonPath(&t.Root); t.Passing != nil {
		p.keyword("PASSING ")
	}
	p.indent += indentItem
	for i, variable := range t.Passing {
		p.lineOfList(i)
		p.expr(variable.X, false)
		p.s(" AS ", catalog.QuoteIdent(variable.Name))
	}
	p.indent -= indentItem
	if p.jsonColumns(&t.Root); t.Raises {
		p.s(" ERROR ON ERROR")
	}
	p.indent -= indentItem
	p.keyword(")")
}

// lineOfList begins the line of item number i.
func (p *deparser) lineOfList(i int) {
	if i > 0 {
		p.s(",")
	}
	p.keyword("")
}

func (p *deparser) jsonPath(scan *tree.JSONScan) {
	p.s("'", strings.ReplaceAll(scan.Path, "'", "''"), "' AS ", catalog.QuoteIdent(scan.Name))
}

func (p *deparser) jsonColumns(scan *tree.JSONScan) {
	p.keyword("COLUMNS (")
	p.indent += indentItem
	for i, c := range scan.Columns {
		p.lineOfList(i)
		p.s(catalog.QuoteIdent(c.Name))
		p.worded(c.Clauses)
	}
	for i := range scan.Nested {
		p.lineOfList(len(scan.Columns) + i)
		p.s("NESTED PATH ")
		p.jsonPath(&scan.Nested[i])
		p.jsonColumns(&scan.Nested[i])
	}
	p.indent -= indentItem
	p.keyword(")")
}
