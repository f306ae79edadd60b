package deparse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/tree"
)

// RuleDefault is the name of a value that stands for DEFAULT in the query of a rule.
const RuleDefault = "set to default"

// Rule prints what follows the name of the relation in the definition of a rule, given the query that the catalog has of it.
// (make_ruledef)
func Rule(q *tree.Query, source string, printer *Printer, instead, pretty bool) (string, error) {
	return printed(source, printer, pretty, func(p *deparser) {
		p.nameTables(q)
		parts := q.Visible()
		if len(parts) > 0 && parts[0].Name == "condition" {
			p.s("\n   WHERE ")
			p.indent = indentClause
			p.expr(parts[0].X, false)
			parts = parts[1:]
		}
		if p.s(" DO "); instead {
			p.s("INSTEAD ")
		}
		var actions []string
		for i, t := range parts {
			if p.indent = 0; !slices.Contains([]string{"source", "conflict", "upsert"}, verbOf(t)) {
				actions = append(actions, p.apart(func() { p.action(parts[i:]) }))
			}
		}
		switch {
		case len(actions) == 0:
			p.s("NOTHING")
		case len(actions) > 1:
			p.s("(", strings.Join(actions, ";\n"), ";\n)")
		case actions[0][0] == '\n':
			p.buf = append(p.buf[:len(p.buf)-1], actions[0]...)
		default:
			p.s(actions[0])
		}
	})
}

// verbOf says what a part of a rule is.
func verbOf(part *tree.Target) string {
	verb, _, _ := strings.Cut(part.Name, " ")
	return verb
}

// action prints the first of some parts of a rule.
func (p *deparser) action(parts []*tree.Target) {
	verb, count, _ := strings.Cut(parts[0].Name, " ")
	n, _ := strconv.Atoi(count)
	q := parts[0].X.(*tree.SubLink).Query
	list := q.Visible()
	switch verb {
	case "select":
		p.nested(q, true)
		return
	case "notify":
		text := func(i int) string { return string(list[0].X.(*tree.Call).Args[i].(*tree.Const).Val.Bytes) }
		if p.s("\n NOTIFY ", catalog.QuoteIdent(text(0))); text(1) != "" {
			p.s(", ", quote.Literal(text(1)))
		}
		return
	}
	defer p.nameTables(q)()
	target := q.From[0].(*tree.FromEntry).Entry
	p.indent += indentClause
	if verb == "insert" {
		p.insertAction(target, list[:n], parts[1].X.(*tree.SubLink).Query)
		if len(parts) > 2 && verbOf(parts[2]) == "conflict" {
			p.onConflict(target, parts[2:])
		}
	} else {
		p.changeAction(q, list[:2*n])
		n *= 2
	}
	if len(list) > n {
		p.clause(" RETURNING", 1)
		p.targets(&tree.Query{Targets: q.Targets[n:]}, queryContext{visible: true})
	}
}

func (p *deparser) insertAction(target *tree.Entry, columns []*tree.Target, source *tree.Query) {
	if p.s(" INSERT INTO ", p.query.Cat.RelationName(cmp.Or(target.View, target.Relation), p.query.Path), " "); target.Aliased {
		p.s("AS ", catalog.QuoteIdent(p.query.names[target].alias), " ")
	}
	if len(columns) == 0 {
		p.s("DEFAULT VALUES")
		return
	}
	var names []string
	for _, c := range columns {
		names = append(names, p.apart(func() { p.assigned(c.X, c.Name) }))
	}
	switch p.s("(", strings.Join(names, ", "), ") "); len(source.Values) {
	case 0:
		p.nested(source, false)
	case 1:
		p.clause("VALUES (", 2)
		for i, x := range source.Values[0] {
			if i > 0 {
				p.s(", ")
			}
			p.element(x, false)
		}
		p.s(")")
	default:
		p.values(source.Values)
	}
}

// onConflict prints the first of some parts, and the next if that belongs to it.
func (p *deparser) onConflict(target *tree.Entry, parts []*tree.Target) {
	keys := parts[0].X.(*tree.SubLink).Query
	p.query.names[tree.Leaves(keys.From...)[0]], p.query.bare = p.query.names[target], true
	p.s(" ON CONFLICT")
	for i, key := range keys.Visible() {
		p.s([...]string{"(", ", "}[min(i, 1)])
		x := key.X
		collated, _ := x.(*tree.Collate)
		if collated != nil {
			x = collated.X
		}
		switch x.(type) {
		case *tree.Var, *tree.Call:
			p.expr(x, false)
		default:
			p.s("(")
			p.expr(x, false)
			p.s(")")
		}
		if collated != nil {
			p.s(" COLLATE ", catalog.CollationMark(collated.Collation))
		}
		if key.Name != "-" {
			p.s(" ", key.Name)
		}
		if i == len(keys.Visible())-1 {
			p.s(")")
		}
	}
	p.where(keys)
	if p.query.bare = false; len(parts) == 1 || verbOf(parts[1]) != "upsert" {
		p.s(" DO NOTHING")
		return
	}
	update := parts[1].X.(*tree.SubLink).Query
	p.query.names[tree.Leaves(update.From...)[0]] = p.query.names[target]
	defer p.nameTables(&tree.Query{From: update.From[1:]})()
	p.s(" DO UPDATE")
	p.assignments(update.Visible())
	p.where(update)
}

func (p *deparser) where(q *tree.Query) {
	if q.Where != nil {
		p.clause(" WHERE ", 1)
		p.expr(q.Where, false)
	}
}

// assignments prints SET, of which set has each column before its value.
func (p *deparser) assignments(set []*tree.Target) {
	for i := 0; i < len(set); i += 2 {
		p.s([...]string{" SET ", ", "}[min(i, 1)])
		p.assigned(set[i].X, set[i].Name)
		if p.s(" = "); set[i+1].Name == RuleDefault {
			p.s("DEFAULT")
		} else {
			p.expr(set[i+1].X, false)
		}
	}
}

// assigned prints a column, or a part of one, by the names that it has now. The query keeps the name that it had when the rule was made.
func (p *deparser) assigned(x tree.Expr, name string) {
	switch x := x.(type) {
	case *tree.Var:
		p.s(catalog.QuoteIdent(x.Entry.Columns[x.Col].Name))
	case *tree.FieldSelect:
		p.assigned(x.X, name)
		p.s(".", catalog.QuoteIdent(x.Name))
	case *tree.Subscript:
		p.assigned(x.X, name)
		p.brackets(x)
	default:
		p.s(catalog.QuoteIdent(name))
	}
}

// changeAction prints UPDATE, of which set has each column before its value, or without any DELETE.
func (p *deparser) changeAction(q *tree.Query, set []*tree.Target) {
	words := [2]string{" UPDATE ", " FROM "}
	if len(set) == 0 {
		words = [2]string{" DELETE FROM ", " USING "}
	}
	p.s(words[0])
	p.fromItem(q.From[0])
	p.assignments(set)
	for i, item := range q.From[1:] {
		if i == 0 {
			p.clause(words[1], 2)
		} else {
			p.s(",")
			p.clause("", indentItem)
		}
		p.fromItem(item)
	}
	p.where(q)
}
