package analyze

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// JSON_TABLE becomes a LATERAL sub-query over builtin.JSONTable, which gives the items of its paths. Each column is a call of JSON_VALUE,
// JSON_QUERY or JSON_EXISTS over one of these. https://www.postgresql.org/docs/18/functions-json.html#FUNCTIONS-SQLJSON-TABLE

// jsonTableCall returns the call where an item of FROM is JSON_TABLE, else nil.
func jsonTableCall(t *ast.RangeFunction) *ast.FuncCall {
	call, _ := t.Funcs[0].Call.(*ast.FuncCall)
	if call == nil || call.JSON == nil || call.JSON.Columns == nil || t.RowsFrom || t.Ordinality || t.Columns != nil {
		return nil
	}
	return call
}

// jsonTabling is a JSON_TABLE under analysis.
type jsonTabling struct {
	jsonCall
	items          *tree.Entry // of the function
	query          *tree.Query
	paths, parents []tree.Expr
	named          []string // its columns and paths so far
	unnamed        int      // how many paths have got a number for a name
}

func (c *selection) jsonTable(t *ast.RangeFunction, e *ast.FuncCall) *tree.Entry {
	defer func(lateral bool, clause Clause) { c.s.lateral, c.s.clause = lateral, clause }(c.s.lateral, c.s.clause)
	c.s.lateral, c.s.clause = true, inFromFunction
	inner := &Scope{}
	j := &jsonTabling{jsonCall: jsonCall{c.Analyzer, e.JSON, c.s, e.Pos(), ast.JSONTable}, items: c.NewEntry(inner, tree.FunctionEntry)}
	j.query = &tree.Query{Level: &inner.Level, From: []tree.FromItem{&tree.FromEntry{Entry: j.items}}}
	inner.Query, j.items.Columns = j.query, []tree.Column{{OID: types.ByteaOID, Typmod: -1}}
	written := j.parts(e)
	written.Lateral = t.Lateral
	fn, variables := builtin.JSONTable(len(j.paths)), passing(written.Passing)
	variables.Words = nil // it is an argument here
	array := func(elem types.OID, elems []tree.Expr) tree.Expr {
		return &tree.Array{Base: tree.Typed(types.ArrayOf(elem), -1, -1), Elem: elem, Elems: elems}
	}
	j.items.Function = &tree.TableFunction{Calls: []tree.Expr{&tree.Call{Base: tree.Typed(types.RecordOID, -1, -1), Fn: fn, Name: fn.Name, Args: []tree.Expr{
		written.Document, variables, array(types.TextOID, j.paths), array(types.Int4OID, j.parents), tree.NewInt(int64(b2i(written.Raises)), types.BoolOID),
	}}}}
	tree.NameSetColumns(j.items)
	if n := len(j.query.Targets); t.Alias != nil && len(t.Alias.Columns) > n {
		c.failf(-1, pgerr.InvalidColumnReference, "JSON_TABLE function has %d columns available but %d columns specified", n, len(t.Alias.Columns))
	} else if n > targetsMax {
		c.failf(t.Pos(), pgerr.TooManyColumns, "functions in FROM can return at most %d columns", targetsMax)
	}
	r := c.QueryEntry(c.s, j.query)
	r.Alias, r.Lateral, r.JSONTable = fn.Name, readsScope(j.query, c.s), written
	c.applyAlias(r, t.Alias)
	return r
}

// parts analyzes what stands in the parentheses.
func (j *jsonTabling) parts(e *ast.FuncCall) *tree.JSONTable {
	path, _ := e.Args[1].(*ast.Const)
	if path == nil || path.Kind != ast.ConstString {
		j.failf(e.Args[1].Pos(), pgerr.FeatureNotSupported, "only string constants are supported in JSON_TABLE path specification")
	} else if b := j.OnError; b != nil && b.Kind != "ERROR" && b.Kind != "EMPTY ARRAY" {
		j.fail(b.Pos(), pgerr.New(pgerr.SyntaxError, "invalid ON ERROR behavior").WithDetail("Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR clause."))
	}
	document := j.ResolveUnknown(j.expr(j.s, withoutFormat(e.Args[0])))
	return &tree.JSONTable{
		Document: j.formatted(document, formatOf(e.Args[0]), types.JSONBOID), Passing: j.variables(),
		Root: j.scan(path, j.JSONClauses, 0), Raises: j.OnError != nil && j.OnError.Kind == "ERROR",
	}
}

// take notes the name of a column or a path.
func (j *jsonTabling) take(name string, pos int) string {
	if slices.Contains(j.named, name) {
		j.failf(pos, pgerr.DuplicateAlias, "duplicate JSON_TABLE column or path name: %s", name)
	}
	j.named = append(j.named, name)
	return name
}

// scan analyzes a path with its columns, and then the paths within it. parent is the place of the path around it.
func (j *jsonTabling) scan(path *ast.Const, of *ast.JSONClauses, parent int) (scan tree.JSONScan) {
	place := len(j.paths)
	if place == builtin.JSONTablePathsMax {
		j.failf(path.Pos(), pgerr.ProgramLimitExceeded, "JSON_TABLE can have at most %d paths", builtin.JSONTablePathsMax)
	}
	if of.PathName != nil {
		scan.Name = j.take(of.PathName.Name, of.PathName.Pos())
	} else {
		scan.Name, j.unnamed = "json_table_path_"+strconv.Itoa(j.unnamed), j.unnamed+1
	}
	scan.Path = string(j.castExplicit(j.constant(path), types.JsonpathOID, -1, path.Pos()).(*tree.Const).Val.Bytes)
	j.paths, j.parents = append(j.paths, textConst(scan.Path)), append(j.parents, tree.NewInt(int64(parent), types.Int4OID))
	j.items.Columns = append(j.items.Columns, tree.Column{OID: types.JSONBOID, Typmod: -1}, tree.Column{OID: types.Int4OID, Typmod: -1})
	item, number := tree.NewVar(j.items, 1+2*place, -1), tree.NewVar(j.items, 2+2*place, -1)
	numbered := false
	for i := range of.Columns {
		c, x, clauses := &of.Columns[i], number, &tree.Template{Words: []string{" FOR ORDINALITY"}}
		if c.Columns != nil {
			continue
		}
		switch j.take(c.Name, c.Pos()); {
		case c.Type != nil:
			x, clauses = j.column(c, item)
		case numbered:
			j.failf(c.Pos(), pgerr.SyntaxError, "only one FOR ORDINALITY column is allowed")
		default:
			numbered = true
		}
		j.query.Targets = append(j.query.Targets, tree.Target{Name: c.Name, X: x})
		scan.Columns = append(scan.Columns, tree.JSONColumn{Name: c.Name, Clauses: clauses})
	}
	for i := range of.Columns {
		if c := &of.Columns[i]; c.Columns != nil {
			scan.Nested = append(scan.Nested, j.scan(c.Path, &c.JSONClauses, place))
		}
	}
	return scan
}

// column returns the value of a column for an item, and its clauses as they are printed.
func (j *jsonTabling) column(written *ast.JSONColumn, item tree.Expr) (x tree.Expr, clauses *tree.Template) {
	c, kind := jsonCall{j.Analyzer, &written.JSONClauses, j.s, written.Pos(), ast.JSONValue}, ""
	switch oid, _, _ := j.names.ValueType(written.Type); {
	case written.Exists:
		c.name, kind = ast.JSONExists, " EXISTS"
	case c.TypeFormat != nil || c.Wrapper != "" || c.Quotes != "" || isJSON(oid) || types.IsRow(oid) || types.ElemOf(oid) != 0:
		if c.name = ast.JSONQuery; isString(oid) {
			kind = " FORMAT JSON"
		}
	}
	byName := &ast.Const{At: ast.NoPos, Kind: ast.ConstString, Text: "$." + string(types.AppendJSONString(nil, []byte(written.Name)))}
	q := c.ask(written.Name, item, c.path(j.constant(cmp.Or(written.Path, byName)), nil), tree.NewVar(j.items, 0, -1))
	x = q.value()
	clauses = &tree.Template{Base: q.x.Base, Written: q.x.Written, Args: slices.Concat(q.x.Args[1:2], q.x.Args[3:]), Words: q.x.Words[2:]}
	clauses.Words[0], q.x.Words = " "+tree.TypeWord+kind+" PATH ", []string{c.word() + "(", ", ", ")"} // as EXPLAIN shows it
	return x, clauses
}
