package analyze

import (
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file has json_to_record and its kin, which give rows whose
// columns the query says. They become a sub-query that takes each column out of the JSON value:
//
//	json_to_recordset(x) AS r(a int, b text)
//	(SELECT (v->>'a')::int AS a, (v->>'b')::text AS b FROM json_array_elements(x) AS e(v)) AS r
//
// https://www.postgresql.org/docs/15/functions-json.html#FUNCTIONS-JSON-PROCESSING-TABLE

// jsonRecordQuery returns the sub-query for such a call, nil for others.
func (a *Analyzer) jsonRecordQuery(t *ast.RangeFunction) *ast.RangeSubselect {
	if len(t.Funcs) != 1 || t.Ordinality {
		return nil
	}
	call, ok := t.Funcs[0].Call.(*ast.FuncCall)
	if !ok {
		return nil
	}
	kind, name, ok := strings.Cut(call.Name[len(call.Name)-1], "_")
	if !ok || kind != "json" && kind != "jsonb" {
		return nil
	}
	columns, args := t.Columns, call.Args
	if len(columns) == 0 {
		columns = t.Funcs[0].Columns
	}
	if !strings.HasPrefix(name, "to_record") || len(args) != 1 {
		return nil
	}
	if len(columns) == 0 {
		a.failf(call.Pos(), pgerr.SyntaxError, "a column definition list is required for functions returning \"record\"")
	}
	alias := &ast.Alias{Name: call.Name[len(call.Name)-1]}
	if t.Alias != nil && t.Alias.Name != "" {
		alias = t.Alias
	}
	return &ast.RangeSubselect{At: t.At, Lateral: true, Query: a.jsonRecordValues(kind, strings.HasSuffix(name, "set"), args[0], columns), Alias: alias}
}

// jsonRecordValues is the query that takes the columns out of a value, or out of each item of an array.
func (a *Analyzer) jsonRecordValues(kind string, set bool, value ast.Expr, columns []ast.ColumnDef) *ast.SelectStmt {
	text := "SELECT FROM (SELECT NULL::" + kind + " AS v) AS r"
	if set {
		text = "SELECT FROM " + kind + "_array_elements(NULL) AS r(v)"
	}
	q := a.parseQuery(text)
	if set {
		q.From[0].(*ast.RangeFunction).Funcs[0].Call.(*ast.FuncCall).Args[0] = value
	} else {
		q.From[0].(*ast.RangeSubselect).Lateral = true
		q.From[0].(*ast.RangeSubselect).Query.Targets[0].Value.(*ast.TypeCast).X = value
	}
	for i := range columns {
		q.Targets = append(q.Targets, ast.ResTarget{At: ast.NoPos, Name: columns[i].Name, Value: a.jsonRecordField(kind, &columns[i])})
	}
	return q
}

// jsonRecordField is the value of a column: JSON's null is NULL, and an array is one of its items.
func (a *Analyzer) jsonRecordField(kind string, column *ast.ColumnDef) ast.Expr {
	key := quote.Literal(column.Name)
	oid, _, _ := a.names.ValueType(column.Type)
	switch elem := typeconv.Elem(oid); {
	case oid == types.JSONOID || oid == types.JSONBOID:
		return &ast.TypeCast{At: column.At, X: a.parseExpr("CASE WHEN r.v->>" + key + " IS NOT NULL THEN r.v->" + key + " END"), Type: column.Type}
	case types.IsComposite(oid):
		call := a.parseExpr(kind + "_populate_record(NULL::int, CASE WHEN r.v->>" + key + " IS NOT NULL THEN r.v->" + key + " END)").(*ast.FuncCall)
		call.Args[0].(*ast.TypeCast).Type = column.Type
		return call
	case elem != 0:
		x := a.parseExpr("CASE WHEN r.v->>" + key + " IS NOT NULL THEN ARRAY(SELECT i FROM " + kind + "_array_elements_text(r.v->" + key + ") AS i) END")
		return &ast.TypeCast{At: column.At, X: x, Type: column.Type}
	}
	return &ast.TypeCast{At: column.At, X: a.parseExpr("r.v->>" + key), Type: column.Type, Input: true}
}

func (a *Analyzer) parseQuery(text string) *ast.SelectStmt {
	raws, err := parse.Parse(text)
	a.names.Check(-1, err)
	return raws[0].Stmt.(*ast.SelectStmt)
}

func (a *Analyzer) parseExpr(text string) ast.Expr {
	x, err := parse.ParseExpr(text)
	a.names.Check(-1, err)
	return x
}
