package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// xmlTable analyzes XMLTABLE. It becomes a LATERAL sub-query, which converts the texts that builtin.XMLTable gives.
// https://www.postgresql.org/docs/15/functions-xml.html#FUNCTIONS-XML-PROCESSING-XMLTABLE
func (c *selection) xmlTable(t *ast.RangeTableFunc) *tree.Entry {
	if t.Alias != nil && len(t.Alias.Columns) > len(t.Columns) {
		c.failf(-1, pgerr.InvalidColumnReference, "XMLTABLE function has %d columns available but %d columns specified", len(t.Columns), len(t.Alias.Columns))
	} else if len(t.Columns) > targetsMax {
		c.failf(t.Pos(), pgerr.TooManyColumns, "functions in FROM can return at most %d columns", targetsMax)
	}
	written, fn := c.xmlTableParts(t), builtin.XMLTable(len(t.Columns))
	s := &Scope{}
	texts := c.NewEntry(s, tree.FunctionEntry)
	s.Query = &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: texts}}}
	var pairs, paths []tree.Expr
	var categories []byte
	for _, n := range written.Namespaces {
		pairs = append(pairs, textConst(n.Name), n.X)
	}
	for i, column := range written.Columns {
		path, category := column.Path, types.ByOID(column.OID).Category
		if column.OID == types.XMLOID {
			category = builtin.XMLCategory
		}
		if column.Ordinality {
			path = textConst("0")
		} else if path == nil {
			path = textConst(column.Name)
		}
		paths, categories = append(paths, path), append(categories, category)
		texts.Columns = append(texts.Columns, tree.Column{Name: column.Name, OID: types.TextOID, Typmod: -1, Physical: fn.Columns[i]})
	}
	texts.Columns = append(texts.Columns, tree.Column{Name: "ordinality", OID: types.Int8OID, Typmod: -1, Physical: "rowid"})
	array := func(elems []tree.Expr) tree.Expr {
		return &tree.Array{Base: tree.Typed(types.ArrayOf(types.TextOID), -1, -1), Elem: types.TextOID, Elems: elems}
	}
	texts.Function = &tree.TableFunction{Ordinality: true, Calls: []tree.Expr{&tree.Call{
		Base: tree.Typed(types.RecordOID, -1, -1), Fn: fn, Name: fn.Name,
		Args: []tree.Expr{written.Document, written.Rows, array(pairs), array(paths), textConst(string(categories))},
	}}}
	for i, column := range written.Columns {
		s.Query.Targets = append(s.Query.Targets, tree.Target{Name: column.Name, X: c.xmlColumn(column, texts, i)})
	}
	r := c.QueryEntry(c.s, s.Query)
	r.Alias, r.Lateral, r.XMLTable = fn.Name, readsScope(s.Query, c.s), written
	c.applyAlias(r, t.Alias)
	return r
}

// xmlTableParts analyzes the expressions of XMLTABLE, which may refer to the items before it.
func (c *selection) xmlTableParts(t *ast.RangeTableFunc) *tree.XMLTable {
	defer func(lateral bool) { c.s.lateral = lateral }(c.s.lateral)
	c.s.lateral = true
	b := xmlBuilder{c.Analyzer, func(e ast.Expr) tree.Expr { return c.ExprIn(c.s, e, inFromFunction) }}
	x := &tree.XMLTable{Lateral: t.Lateral, Rows: b.as(types.TextOID, t.RowExpr, "XMLTABLE"), Document: b.as(types.XMLOID, t.DocExpr, "XMLTABLE")}
	for _, written := range t.Columns {
		column := tree.XMLColumn{Column: tree.Column{Name: written.Name, OID: types.Int4OID, Typmod: -1}, Ordinality: written.ForOrdinality, NotNull: written.NotNull}
		for _, other := range x.Columns {
			if other.Ordinality && column.Ordinality {
				c.failf(written.Pos(), pgerr.SyntaxError, "only one FOR ORDINALITY column is allowed")
			} else if other.Name == column.Name {
				c.failf(written.Pos(), pgerr.SyntaxError, "column name \"%s\" is not unique", column.Name)
			}
		}
		if !column.Ordinality {
			column.OID, column.Typmod, column.Domain = c.names.ValueType(written.Type)
		}
		if written.Path != nil {
			column.Path = b.as(types.TextOID, written.Path, "XMLTABLE")
		}
		if written.Default != nil {
			column.Default, _ = c.CoerceTo(b.as(column.OID, written.Default, "XMLTABLE"), column.OID, column.Typmod, typeconv.Assignment, -1)
		}
		x.Columns = append(x.Columns, column)
	}
	for _, n := range t.Namespaces {
		if n.Name == "" {
			c.failf(-1, pgerr.FeatureNotSupported, "DEFAULT namespace is not supported")
		} else if slices.ContainsFunc(x.Namespaces, func(other tree.Target) bool { return other.Name == n.Name }) {
			c.failf(n.Pos(), pgerr.SyntaxError, "namespace name \"%s\" is not unique", n.Name)
		}
		x.Namespaces = append(x.Namespaces, tree.Target{Name: n.Name, X: b.as(types.TextOID, n.Value, "XMLTABLE")})
	}
	return x
}

// xmlColumn is the value of column i, given the entry of the texts.
func (a *Analyzer) xmlColumn(column tree.XMLColumn, texts *tree.Entry, i int) tree.Expr {
	if column.Ordinality {
		i = len(texts.Columns) - 1
	}
	x, _ := a.CoerceTo(a.castExplicit(tree.NewVar(texts, i, -1), column.OID, -1, -1), column.OID, column.Typmod, typeconv.Assignment, -1)
	base := tree.Typed(column.OID, column.Typmod, -1)
	if column.Default != nil {
		x = &tree.Choice{Base: base, Kind: tree.Coalesce, Args: []tree.Expr{x, column.Default}}
	}
	if column.NotNull {
		x = &tree.Template{Base: base, SQL: "xml_required($1, $2)", Args: []tree.Expr{x, textConst(column.Name)}}
	}
	if column.Domain != 0 {
		return a.checkedDomain(x, column.Domain, -1)
	}
	return x
}
