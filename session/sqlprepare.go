package session

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// prepareSQL runs PREPARE.
func (s *Session) prepareSQL(ctx context.Context, p *portal, t *ast.PrepareStmt, r *pgwire.Reply) error {
	if s.statements[t.Name] != nil {
		return pgerr.New(pgerr.DuplicatePreparedStatement, "prepared statement %q already exists", t.Name)
	}
	if len(s.statements) >= preparedMax {
		return pgerr.New(pgerr.ConfigurationLimitExceeded, "too many prepared statements (at most %d)", preparedMax)
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	declared := make([]uint32, len(t.ArgTypes))
	for i, name := range t.ArgTypes {
		oid, _, domain, err := analyze.ResolveType(cat, s.client.SearchPath(), name)
		if err != nil {
			return err
		}
		declared[i] = uint32(cmp.Or(domain, oid))
	}
	raw := p.Plan.Raw
	raw.Stmt = t.Query
	planned, err := s.planRaw(ctx, raw, p.Plan.Text, declared, cat)
	if err != nil {
		return err
	}
	if err := s.client.Reserve(ctx, planned); err != nil {
		return err
	}
	if err := s.keepNamed(t.Name, p.Plan.Raw.End-p.Plan.Raw.Start); err != nil {
		return err
	}
	s.statements[t.Name] = &prepared{sql: p.Plan.Text, params: withDomains(declared, planned), plan: planned, fromSQL: true, made: s.client.Clock()}
	r.CommandComplete("PREPARE")
	return nil
}

// executeSQL runs EXECUTE: the portal becomes one of the prepared statement.
func (s *Session) executeSQL(ctx context.Context, p *portal, t *ast.ExecuteStmt, last bool, r *pgwire.Reply) (bool, error) {
	inner, err := s.executed(ctx, p, t)
	if err != nil || inner == nil {
		return true, err
	}
	done, err := s.run(ctx, inner, 0, last, r)
	inner.keepPlan()
	p.Rows, p.executes = inner.Rows, inner
	return done, err
}

// createAsExecuted runs CREATE TABLE AS EXECUTE: that statement over the prepared query, with its parameters.
func (s *Session) createAsExecuted(ctx context.Context, p *portal, t *ast.CreateTableAsStmt, last bool, r *pgwire.Reply) (bool, error) {
	create, err := s.creationOverExecuted(ctx, p, t)
	if err != nil {
		return true, err
	}
	planned := create.Plan
	for _, n := range planned.Notices {
		s.notice(n, r)
	}
	if t.Into.WithNoData && planned.Notices == nil { // PostgreSQL runs the query for no rows
		planned.Tag, planned.TagCount = "SELECT", true
	}
	return s.run(ctx, create, 0, last, r)
}

// creationOverExecuted returns the portal of CREATE TABLE AS over the query that its EXECUTE names.
func (s *Session) creationOverExecuted(ctx context.Context, p *portal, t *ast.CreateTableAsStmt) (*portal, error) {
	query, err := s.executed(ctx, p, t.Query.(*ast.ExecuteStmt))
	if err != nil {
		return nil, err
	} else if query == nil || !isSelect(query.Plan.Raw.Stmt) {
		return nil, pgerr.New(pgerr.WrongObjectType, "prepared statement is not a SELECT")
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	create, raw := *t, query.Plan.Raw
	create.Query, raw.Stmt = raw.Stmt, &create
	planned, err := s.planRaw(ctx, raw, query.Plan.Text, declaredAsIn(query.Plan), cat)
	return &portal{Portal: txn.Portal{Plan: planned, Params: query.Params}, started: true}, err
}

func isSelect(stmt ast.Stmt) bool {
	_, ok := stmt.(*ast.SelectStmt)
	return ok
}

// executed binds the statement that the EXECUTE in p names. An empty one has no portal.
func (s *Session) executed(ctx context.Context, p *portal, t *ast.ExecuteStmt) (*portal, error) {
	st, err := s.statement(t.Name)
	if err != nil || st.plan == nil {
		return nil, err
	}
	inner := &portal{Portal: txn.Portal{Plan: st.plan, Fixed: true}, statement: st, formats: p.formats, plain: p.plain, started: true}
	if cat, err := s.client.Catalog(ctx); err != nil {
		return nil, err
	} else if err := s.revalidate(ctx, inner, cat); err != nil {
		return nil, err
	}
	if inner.Params, err = s.arguments(ctx, p.Plan, t, inner.Plan, st.paramTypes()); err == nil {
		st.count(s.client.Settings())
	}
	return inner, err
}

// arguments evaluates the expressions of EXECUTE as the parameter types.
func (s *Session) arguments(ctx context.Context, execute *plans.Plan, t *ast.ExecuteStmt, planned *plans.Plan, as []types.OID) ([]types.Value, error) {
	if len(t.Params) != len(planned.Params) {
		return nil, pgerr.New(pgerr.SyntaxError, "wrong number of parameters for prepared statement %q", t.Name).
			WithDetail("Expected %d parameters but got %d.", len(planned.Params), len(t.Params))
	}
	if len(t.Params) == 0 {
		return nil, nil
	}
	raw := execute.Raw
	var err error
	if raw.Stmt, err = argumentQuery(t, planned.Catalog, as); err != nil {
		return nil, err
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	inner, err := s.planRaw(ctx, raw, execute.Text, nil, cat)
	if err != nil {
		return nil, err
	}
	if inner.Kind != plan.Read {
		return nil, pgerr.Unsupported("this argument of EXECUTE is not supported")
	}
	p := &portal{Portal: txn.Portal{Plan: inner}}
	if err := s.client.Read(ctx, &p.Portal); err != nil {
		return nil, err
	}
	defer p.Close()
	if _, err := p.Rows.Next(); err != nil {
		return nil, err
	}
	params := make([]types.Value, len(planned.Params))
	for i := range params {
		params[i] = p.Rows.Column(i).Clone()
	}
	return params, nil
}

// withDomains adds to the declared types of a statement's parameters the domains that its first plan has inferred. Later plans are
// made for the base types, and do not know them. p may be nil.
func withDomains(declared []uint32, p *plans.Plan) []uint32 {
	all := slices.Clone(declared)
	for i := 0; p != nil && i < len(p.ParamDomains); i++ {
		if i == len(all) {
			all = append(all, 0)
		}
		all[i] = cmp.Or(uint32(p.ParamDomains[i]), all[i])
	}
	return all
}

// paramTypes are the types of the parameters as clients know them: a domain where one was declared or inferred.
func (st *prepared) paramTypes() []types.OID {
	all := slices.Clone(st.plan.Params)
	for i, oid := range st.params[:min(len(st.params), len(all))] {
		if types.IsDeclared(types.OID(oid)) {
			all[i] = types.OID(oid)
		}
	}
	return all
}

// argumentQuery makes the query that converts the arguments of EXECUTE. Its
// expressions are EXECUTE's own, so that errors point into its text.
func argumentQuery(t *ast.ExecuteStmt, cat *catalog.Catalog, as []types.OID) (ast.Stmt, error) {
	var sql strings.Builder
	sql.WriteString("SELECT ")
	for i, oid := range as {
		if i > 0 {
			sql.WriteString(", ")
		}
		name := catalog.Printer{Catalog: cat}
		sql.WriteString("NULL::" + name.TypeName(oid, -1))
	}
	raws, err := parse.Parse(sql.String())
	if err != nil {
		return nil, err
	}
	query := raws[0].Stmt.(*ast.SelectStmt)
	for i := range query.Targets {
		query.Targets[i].Value.(*ast.TypeCast).X = t.Params[i]
	}
	return query, nil
}

func (s *Session) deallocate(t *ast.DeallocateStmt, r *pgwire.Reply) error {
	if t.Name == "" {
		clear(s.statements)
		r.CommandComplete("DEALLOCATE ALL")
		return nil
	}
	if s.statements[t.Name] == nil {
		return pgerr.New(pgerr.InvalidSQLStatementName, "prepared statement %q does not exist", t.Name)
	}
	delete(s.statements, t.Name)
	r.CommandComplete("DEALLOCATE")
	return nil
}

// declaredAsIn returns the types of a plan's parameters, as Parse would declare them.
func declaredAsIn(p *plans.Plan) []uint32 {
	declared := make([]uint32, len(p.Params))
	for i, oid := range p.Params {
		declared[i] = uint32(oid)
	}
	return declared
}
