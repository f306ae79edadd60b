package plan

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// createFunction plans CREATE FUNCTION and CREATE PROCEDURE.
func (a planner) createFunction(s *ast.CreateFunctionStmt) *Statement {
	change, f := a.ddl().CreateFunction(s, func(f *catalog.Function, cat *catalog.Catalog) { a.bindBody(s, f, cat) })
	st := a.schemaChange(change)
	st.Function = f
	st.Tag = "CREATE " + strings.ToUpper(f.Word())
	if f.Language == "sql" && (f.Atomic || !a.names.Options.SkipBodies) {
		b := bodyCheck{planner: a, f: f, catalog: change.Catalog}
		if !f.Atomic {
			b.literal = literalOf(a.names.SQL, s)
		}
		b.check()
		st.Body = b.planned
	}
	return st
}

// bodyCheck looks at the body of a function in SQL when it is created (fmgr_sql_validator).
type bodyCheck struct {
	planner
	f       *catalog.Function
	catalog *catalog.Catalog // with the function
	literal int              // where the text of the body begins in the statement, 0 if it is not written there as it is
	planned []*Statement     // of the body, so far
}

func (b *bodyCheck) check() {
	stmts, err := parse.Parse(b.f.Body)
	b.fail(err)
	opt := b.options()
	if path := lookup.SearchPath(b.f, opt.User, catalog.OwnTemporary(opt.SearchPath)); path != nil {
		opt.SearchPath, opt.NamedPath = path, nil
	}
	last, whole, err := b.plan(stmts, b.f.Body, opt)
	if b.fail(err); whole {
		b.result(last)
	}
}

// options are those of the statement, for the body.
func (b *bodyCheck) options() lookup.Options {
	opt := b.names.Options
	opt.Catalog, opt.ParamTypes, opt.OIDs, opt.Variables = b.catalog, b.f.Args, nil, nil
	return opt
}

// plan plans the statements of the body that read or change rows, and returns the plan of the last statement, if that is one of them.
// whole is false if only a call can tell whether they are right.
func (b *bodyCheck) plan(stmts []ast.RawStmt, sql string, opt lookup.Options) (last *Statement, whole bool, err error) {
	open := func(oid types.OID) bool { // The fields of a record are known where it is given, and a shell has no values yet.
		return types.IsShell(oid) || typeconv.IsPolymorphic(oid) || oid == types.InternalOID || oid == types.RecordOID
	}
	if slices.ContainsFunc(b.f.ArgTypes, open) || types.IsShell(b.f.ResultType) {
		return nil, false, nil
	}
	variables, rows := analyze.Arguments(b.f), slices.Contains(b.f.Args, types.RecordOID)
	if rows {
		variables, opt.ParamTypes = analyze.RowArguments(b.catalog, b.f)
	}
	if b.f.Atomic && opt.Binder == nil {
		variables = boundArguments{variables, b.f}
	}
	whole = true
	for _, raw := range stmts {
		last = nil
		switch raw.Stmt.(type) {
		case *ast.SelectStmt, *ast.InsertStmt, *ast.UpdateStmt, *ast.DeleteStmt, *ast.MergeStmt:
			raw.Variables = variables
			if last, err = Plan(raw, sql, opt); rows && pgerr.Code(err) == pgerr.FeatureNotSupported {
				whole = false // A call has each field apart, with which more can be done.
			} else if err != nil {
				return nil, false, err
			} else {
				b.planned = append(b.planned, last)
			}
		}
	}
	return last, whole, nil
}

// boundArguments are those of a function with RETURN or BEGIN ATOMIC.
type boundArguments struct {
	ast.Variables
	of *catalog.Function
}

// StoredText implements lookup.StoredText.
func (v boundArguments) StoredText() (lookup.Text, bool) { return lookup.BodyText(v.of, v), true }

// fail raises an error in the body at its place in the statement, or says where it is.
func (b *bodyCheck) fail(err error) {
	if err == nil {
		return
	}
	e := *pgerr.From(err)
	if e.Position > 0 && b.literal > 0 {
		e.Position += ast.Character(b.names.SQL, b.literal) - 1
	} else {
		e.Position = 0
		e.Where = strings.TrimPrefix(e.Where+"\nSQL function \""+b.f.Name+"\"", "\n")
	}
	panic(&e)
}

// result compares what the last statement gives with what the function returns (check_sql_fn_retval).
func (b *bodyCheck) result(last *Statement) {
	if b.f.ResultType == types.VoidOID {
		return
	}
	refuse := func(format string, args ...any) {
		b.fail(pgerr.New(pgerr.InvalidFunctionDefinition, "return type mismatch in function declared to return %s", b.typeText(b.f.ResultType)).
			WithDetail(format, args...))
	}
	if last == nil || len(last.Columns) == 0 && last.Kind != Read {
		refuse("Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.")
	}
	given := last.Columns
	want := b.columns()
	if want == nil {
		if b.f.ResultType == types.RecordOID {
			return
		}
		if len(given) != 1 {
			refuse("Final statement must return exactly one column.")
		}
		if !fits(given[0].Type, b.f.Result) {
			refuse("Actual return type is %s.", b.typeText(given[0].Type))
		}
		return
	}
	if len(given) == 1 && types.IsRow(given[0].Type) {
		return
	}
	for i, c := range given {
		switch {
		case i >= len(want):
			refuse("Final statement returns too many columns.")
		case !fits(c.Type, want[i]):
			refuse("Final statement returns %s instead of %s at column %d.", b.typeText(c.Type), b.typeText(want[i]), i+1)
		}
	}
	if len(given) < len(want) {
		refuse("Final statement returns too few columns.")
	}
}

func (b *bodyCheck) typeText(oid types.OID) string {
	return (&catalog.Printer{Catalog: b.catalog, Path: b.names.Options.SearchPath}).TypeName(oid, -1)
}

// columns are the types of the row that the function returns, nil where it returns a value.
func (b *bodyCheck) columns() (columns []types.OID) {
	if t := b.catalog.TypeByOID(b.catalog.BaseType(b.f.ResultType)); t != nil && t.Relation != 0 {
		columns = []types.OID{}
		for _, c := range b.catalog.RelationByOID(t.Relation).Columns {
			if !c.Dropped {
				columns = append(columns, c.Type)
			}
		}
		return columns
	}
	for i, oid := range b.f.AllArgs {
		if m := b.f.ArgModes[i]; m != 'i' && m != 'v' {
			columns = append(columns, oid)
		}
	}
	if b.f.ResultType != types.RecordOID {
		return nil
	}
	return columns
}

// fits tells whether a column can be converted to what is wanted, as in an assignment.
func fits(given, want types.OID) bool {
	return given == want || typeconv.CanCoerce([]types.OID{given}, []types.OID{want}, typeconv.Assignment)
}

// literalOf finds the text of the body in the statement.
func literalOf(sql string, s *ast.CreateFunctionStmt) int {
	for i := range s.Options {
		o := &s.Options[i]
		list, ok := o.Arg.(ast.DefList)
		if o.Name != "as" || !ok || o.Pos() < 0 {
			continue
		}
		text := string(list[0].(ast.DefString))
		at := strings.IndexAny(sql[o.Pos():], "'$")
		if at < 0 || text == "" {
			return 0
		}
		if at += o.Pos(); sql[at] == '$' {
			at += strings.IndexByte(sql[at+1:], '$') + 1
		}
		if strings.HasPrefix(sql[at+1:], text) {
			return at + 1
		}
	}
	return 0
}
