package pure

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// scope gives the names in a body their meaning. It implements plpgsql.Types.
type scope struct {
	catalog *catalog.Catalog
	path    []string
}

// errImpure is for what Is does not let a function do.
var errImpure = pgerr.New(pgerr.InternalError, "a function of an index needs a session")

func (s scope) Type(name *ast.TypeName) (t plpgsql.Type, _ *catalog.Type, err error) {
	oid, typmod, domain, err := analyze.ResolveType(s.catalog, s.path, name)
	if err != nil {
		return t, nil, err
	} else if domain != 0 || isOfUsers(oid) || types.IsComposite(oid) {
		return t, nil, errImpure
	}
	return plpgsql.Type{OID: oid, Typmod: typmod}, nil, nil
}

func (scope) Column([]string) (plpgsql.Column, error) { return plpgsql.Column{}, errImpure }

func (scope) Row([]string) ([]plpgsql.Field, types.OID, error) { return nil, 0, nil }

func (scope) Options() parse.Options { return parse.Options{} }

func (scope) PLpgSQL() *settings.PLpgSQL { return &settings.PLpgSQL{} }

// analyze returns the query of a statement.
func (s scope) analyze(st *plpgsql.Statement) (a *analyze.Analyzer, q *tree.Query, err error) {
	defer lookup.Recover(&err)
	query, ok := st.Raw.Stmt.(*ast.SelectStmt)
	if !ok || query.Into != nil || query.With.Changes() {
		return nil, nil, errImpure
	}
	a = analyze.New(st.Text, lookup.Options{Catalog: s.catalog, SearchPath: s.path, ParamTypes: st.Params, Variables: st.Raw.Variables}, analyze.Statement)
	if text, ok := st.Raw.Variables.(lookup.StoredText).StoredText(); ok {
		a.Names().Turn(text)
	}
	q = a.Query(&analyze.Scope{}, query)
	if len(a.ParamTypes()) > len(st.Params) || a.Names().Found.Relations != nil {
		return nil, nil, errImpure
	}
	return a, q, nil
}

func fieldsOf(q *tree.Query) (fields []plpgsql.Field) {
	for _, t := range q.Visible() {
		fields = append(fields, plpgsql.Field{Name: t.Name, Type: plpgsql.Type{OID: t.X.Type(), Typmod: t.X.Mod()}})
	}
	return fields
}
