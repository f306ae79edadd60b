package analyze

import (
	"slices"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file is about built-in functions in FROM that give values of type record, whose columns the query
// defines. The entry has one column, the value, and the query sees its fields:
//
//	json_to_recordset(x) AS r(a int, b text)
//	json_populate_recordset(ROW(NULL::int AS a, NULL::text AS b), x) AS r(value)

// definedRow is a row of NULLs with the columns of a definition list.
func (a *Analyzer) definedRow(columns []ast.ColumnDef) (row *tree.Row, defined []tree.Column) {
	row = &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1)}
	for _, c := range columns {
		if slices.Contains(row.Names, c.Name) {
			a.failf(-1, pgerr.DuplicateColumn, "column name \"%s\" specified more than once", c.Name)
		}
		oid, typmod, domain := a.names.ValueType(c.Type)
		row.Args, row.Names = append(row.Args, &tree.Const{Base: tree.Typed(oid, typmod, -1)}), append(row.Names, c.Name)
		defined = append(defined, tree.Column{Name: c.Name, OID: oid, Typmod: typmod, Domain: domain})
	}
	return row, defined
}

// jsonRecordCall makes the call of json_to_record or one of its kin for a definition list; nil for other functions.
// https://www.postgresql.org/docs/15/functions-json.html#FUNCTIONS-JSON-PROCESSING-TABLE
func (a *Analyzer) jsonRecordCall(name string, args []tree.Expr, columns []ast.ColumnDef, pos int) tree.Expr {
	kind, verb, _ := strings.Cut(name, "_")
	switch {
	case kind != "json" && kind != "jsonb":
		return nil
	case verb == "to_record" || verb == "to_recordset":
		a.needsColumns(columns, pos)
	case len(columns) == 0 || !strings.HasPrefix(verb, "populate_record") || args[0].Type() != types.RecordOID || !tree.IsNull(args[0]):
		return nil
	default:
		args = args[1:]
	}
	row, _ := a.definedRow(columns)
	return a.callNamed(kind+"_populate"+verb[strings.IndexByte(verb, '_'):], []tree.Expr{row, args[0]}, pos)
}

func (a *Analyzer) needsColumns(columns []ast.ColumnDef, pos int) {
	if len(columns) == 0 {
		a.failf(pos, pgerr.SyntaxError, "a column definition list is required for functions returning \"record\"")
	}
}

// checkDefinitions raises the errors of a definition list that a call needs and lacks, or has and does not need.
// It tells whether there is one.
func (a *Analyzer) checkDefinitions(x tree.Expr, columns []ast.ColumnDef) bool {
	call, _ := x.(*tree.Call)
	outs := call != nil && len(tree.FunctionColumns(call, "")) > 1
	if f := a.declaredFunction(call); len(columns) > 0 && (types.IsComposite(x.Type()) || f != nil && types.IsComposite(f.ResultType)) {
		a.failf(columns[0].Pos(), pgerr.SyntaxError, "a column definition list is redundant for a function returning a named composite type")
	}
	switch {
	case x.Type() == types.RecordOID && !outs:
		if _, row := x.(*tree.Row); !row {
			a.needsColumns(columns, x.Position())
		}
	case len(columns) == 0:
	case outs:
		a.failf(columns[0].Pos(), pgerr.SyntaxError, "a column definition list is redundant for a function with OUT parameters")
	default:
		a.failf(columns[0].Pos(), pgerr.SyntaxError, "a column definition list is only allowed for functions returning \"record\"")
	}
	return len(columns) > 0
}

// definedFields is the column of a function as a row with the fields of its definition list.
func (a *Analyzer) definedFields(value tree.Expr, of *tree.Definition) *tree.Row {
	if of.Checked != nil {
		value = &tree.Template{Base: tree.Typed(types.RecordOID, -1, -1), SQL: "row_as($*)", Args: []tree.Expr{value, of.Checked}}
	}
	row := &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Column: value}
	for i, c := range of.Columns {
		var field tree.Expr = &tree.FieldSelect{Base: tree.Typed(c.OID, c.Typmod, -1), X: value, Field: i, Name: c.Name}
		if c.Domain != 0 {
			field = a.checkedDomain(field, c.Domain, -1)
		}
		row.Args, row.Names = append(row.Args, field), append(row.Names, c.Name)
	}
	return row
}

// definition is what a list says of the values that a call gives. Unless the call is made for it, each is checked.
func (a *Analyzer) definition(call tree.Expr, columns []ast.ColumnDef) *tree.Definition {
	row, defined := a.definedRow(columns)
	if f, ok := call.(*tree.Call); ok && strings.Contains(f.Fn.Name, "_populate_record") && tree.Equal(f.Args[0], row) {
		return &tree.Definition{Columns: defined}
	}
	return &tree.Definition{Columns: defined, Checked: row}
}
