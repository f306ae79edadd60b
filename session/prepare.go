package session

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// prepared is a prepared statement: of Parse, or of SQL's PREPARE.
type prepared struct {
	sql     string
	params  []uint32    // the types that were declared, and the domains that were inferred; 0 for the others
	plan    *plans.Plan // nil for an empty query string
	fromSQL bool
	made    int64 // when, in microseconds since 2000-01-01

	// How often it was bound to run with a plan for any parameters, and with one that is chosen for their values.
	generic, custom int64
}

// count notes that the statement is about to run.
func (st *prepared) count(under *settings.State) {
	if len(st.plan.Params) == 0 || under.GenericPlans {
		st.generic++
	} else {
		st.custom++
	}
}

// preparedMax bounds the prepared statements of one session.
const preparedMax = 10000

// Parse implements pgwire.Session.
func (s *Session) Parse(ctx context.Context, name, sql string, params []uint32, r *pgwire.Reply) error {
	sql, err := decodeText(s.client.Settings().Encoding, sql)
	if err != nil {
		return s.failBatch(ctx, err)
	}
	s.begins(sql)
	s.followLevel(ctx)
	s.timeBatch()
	planning, done := s.limitPlanning(ctx, sql)
	defer done()
	if err := s.parse(planning, name, sql, params); err != nil {
		s.noticesBefore(err, r)
		return s.failBatch(ctx, err)
	}
	return nil
}

func (s *Session) parse(ctx context.Context, name, sql string, params []uint32) error {
	if name != "" {
		if _, ok := s.statements[name]; ok {
			return pgerr.New(pgerr.DuplicatePreparedStatement, "prepared statement %q already exists", name)
		}
		if len(s.statements) >= preparedMax {
			return pgerr.New(pgerr.ConfigurationLimitExceeded, "too many prepared statements (at most %d)", preparedMax).
				WithHint("DEALLOCATE statements that are no longer used.")
		}
	}
	p, err := s.plan(ctx, sql, params)
	if err != nil {
		return err
	}
	if p != nil {
		cat, err := s.catalogFor(ctx, p)
		if err == nil && p.Kind != plan.Utility && cat.Version != p.Catalog.Version && !p.Fits(cat) { // this node was behind
			p, err = s.plan(ctx, sql, params)
		}
		if err != nil {
			return err
		}
	}
	if err := s.keepNamed(name, len(sql)); err != nil {
		return err
	}
	s.statements[name] = &prepared{sql: sql, params: withDomains(params, p), plan: p, made: s.client.Clock()}
	return nil
}

// catalogFor returns the catalog against which the columns of a prepared statement are checked. A node that is behind
// would notice only at Execute that they have changed, and drivers expect that error at Bind.
func (s *Session) catalogFor(ctx context.Context, p *plans.Plan) (*catalog.Catalog, error) {
	if err := s.client.AwaitSchema(ctx, p); err != nil {
		return nil, err
	}
	return s.client.Catalog(ctx)
}

// plan returns the plan of a text of at most one statement, nil for none.
func (s *Session) plan(ctx context.Context, sql string, params []uint32) (*plans.Plan, error) {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	if key, shared := s.sharedKey(sql, params); shared {
		if p := s.db.Plans.Get(key, cat); p != nil {
			return p, nil
		}
	}
	script, err := s.parseText(ctx, sql)
	if err != nil {
		return nil, err
	}
	switch script.Count {
	case 0:
		return nil, nil
	case 1:
	default:
		return nil, pgerr.New(pgerr.SyntaxError, "cannot insert multiple commands into a prepared statement")
	}
	return s.planOnly(ctx, script.Kept[0], sql, params, cat)
}

// planOnly plans the only statement of a text, and keeps the plan for others.
func (s *Session) planOnly(ctx context.Context, raw ast.RawStmt, sql string, params []uint32, cat *catalog.Catalog) (*plans.Plan, error) {
	key, shared := s.sharedKey(sql, params)
	p, err := s.planRaw(ctx, raw, sql, params, cat)
	if err != nil {
		return nil, err
	}
	if shared && (p.Kind != plan.Schema && p.Kind != plan.Utility || beginsOrEnds(raw.Stmt)) {
		s.db.Plans.Put(key, p)
	}
	return p, nil
}

// beginsOrEnds tells whether a statement is BEGIN, COMMIT or ROLLBACK, whose texts are the same again and again.
func beginsOrEnds(stmt ast.Stmt) bool {
	control, ok := stmt.(*ast.TransactionStmt)
	return ok && slices.Contains([]ast.TransactionKind{ast.TransBegin, ast.TransStart, ast.TransCommit, ast.TransRollback}, control.Kind)
}

// sharedKey gives the key under which sessions share the plan of a text. shared is false
// where the transaction in progress needs plans of its own, or takes no statement.
func (s *Session) sharedKey(sql string, params []uint32) (key plans.Key, shared bool) {
	if tx := s.client.Tx(); tx != nil && tx.Failed() || !s.client.Shares() {
		return key, false
	}
	return s.client.Key(sql, params, s.client.Settings()), true
}

// longText is a text whose parsing takes milliseconds.
const longText = 64 << 10

// parseText parses a text. A long one is given up with its statement.
func (s *Session) parseText(ctx context.Context, sql string) (parse.Script, error) {
	options := parse.Options{BackslashEscapes: !s.client.Settings().ConformingStrings}
	if len(sql) > longText {
		options.Interrupted = s.input.Begin(ctx, s.client).Interrupted
	}
	return options.ParseScript(sql)
}

// limitPlanning limits the time before a statement runs, which counts where its text is long.
func (s *Session) limitPlanning(ctx context.Context, sql string) (limited context.Context, done func()) {
	if len(sql) > longText {
		return s.client.Limit(ctx)
	}
	return ctx, func() {}
}

// planRaw plans a parsed statement.
func (s *Session) planRaw(ctx context.Context, raw ast.RawStmt, sql string, params []uint32, cat *catalog.Catalog) (*plans.Plan, error) {
	if err := s.client.Refusal(raw.Stmt); err != nil {
		return nil, err
	}
	if st := s.sessionStatement(raw); st != nil {
		return plans.New(st, raw, sql, cat), nil
	}
	ctx, done := s.client.Limit(ctx)
	defer done()
	var p *plans.Plan
	err := s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) (err error) {
		p, err = s.planDeclared(ctx, raw, sql, params, cat)
		return err
	})
	return p, err
}

// planDeclared plans a statement against one catalog. DECLARE takes the
// parameters of its query.
func (s *Session) planDeclared(ctx context.Context, raw ast.RawStmt, sql string, params []uint32, cat *catalog.Catalog) (*plans.Plan, error) {
	declare, ok := raw.Stmt.(*ast.DeclareCursorStmt)
	if !ok {
		return s.client.Plan(ctx, raw, sql, params, cat, s.client.Settings())
	}
	query := raw
	query.Stmt = declare.Query
	inner, err := s.client.Plan(ctx, query, sql, params, cat, s.client.Settings())
	if err != nil {
		return nil, err
	}
	if inner.Effects.Has(effect.Changes) {
		return nil, pgerr.New(pgerr.FeatureNotSupported, "DECLARE CURSOR must not contain data-modifying statements in WITH")
	}
	st := &plan.Statement{Kind: plan.Utility, Node: declare, Tag: "DECLARE CURSOR", Params: inner.Params, ParamDomains: inner.ParamDomains}
	return plans.New(st, raw, sql, cat), nil
}

// revalidate makes a prepared statement fit that is about to be used: the settings decide
// what its names mean, and PostgreSQL looks them up again when the search path, the role or
// the temporary relations have changed.
func (s *Session) revalidate(ctx context.Context, p *portal, cat *catalog.Catalog) error {
	defer p.keepPlan()
	was := p.Plan
	if was.Kind == plan.Utility {
		// FETCH has the columns that its cursor has now, as in PostgreSQL.
		if st := s.sessionStatement(was.Raw); st != nil {
			p.Plan = plans.New(st, was.Raw, was.Text, cat)
		}
		return nil
	}
	if s.client.Meaning(was.Literals) == was.Meaning {
		return s.client.Refresh(ctx, &p.Portal, cat)
	}
	key := s.client.Key(was.Text, was.Parameters(), was.Literals)
	if p.statement.fromSQL { // its text is that of PREPARE
		key.Text = "\x00" + key.Text
	}
	shared := s.client.Shares()
	if shared {
		if next := s.db.Plans.Get(key, cat); next != nil {
			return p.Renew(next)
		}
	}
	next, err := s.client.Plan(ctx, was.Raw, was.Text, was.Parameters(), cat, was.Literals)
	if err != nil {
		return err
	}
	if shared && next.Kind != plan.Schema && next.Meaning == key.Meaning {
		s.db.Plans.Put(key, next)
	}
	return p.Renew(next)
}

func (s *Session) statement(name string) (*prepared, error) {
	if p, ok := s.statements[name]; ok {
		return p, nil
	}
	if name == "" {
		return nil, pgerr.New(pgerr.InvalidSQLStatementName, "unnamed prepared statement does not exist")
	}
	return nil, pgerr.New(pgerr.InvalidSQLStatementName, "prepared statement %q does not exist", name)
}

// DescribeStatement implements pgwire.Session.
func (s *Session) DescribeStatement(ctx context.Context, name string, r *pgwire.Reply) error {
	st, err := s.statement(name)
	if err != nil {
		return s.failBatch(ctx, err)
	}
	if st.plan == nil {
		r.ParameterDescription(nil)
		r.NoData()
		return nil
	}
	if tx := s.client.Tx(); tx != nil && tx.Failed() && len(st.plan.Result) > 0 {
		return txn.ErrFailed()
	}
	cat, err := s.catalogFor(ctx, st.plan)
	if err == nil {
		err = s.revalidate(ctx, &portal{Portal: txn.Portal{Plan: st.plan, Fixed: true}, statement: st}, cat)
	}
	if err != nil {
		return s.failBatch(ctx, err)
	}
	r.ParameterDescription(st.paramTypes())
	s.describe(&portal{Portal: txn.Portal{Plan: st.plan}}, r)
	return nil
}

// describe tells the client the columns of a portal.
func (s *Session) describe(p *portal, r *pgwire.Reply) {
	if p.Plan.Result == nil {
		r.NoData()
		return
	}
	s.columns = s.columns[:0]
	for _, c := range p.Plan.Result {
		size := int16(-1)
		if t := types.ByOID(c.Type); t != nil {
			size = t.Len
		}
		s.columns = append(s.columns, pgwire.Column{Name: c.Name, Relation: c.Relation, Attnum: c.Attnum, Type: cmp.Or(c.Array, c.Type), Size: size, Typmod: c.Typmod})
	}
	r.RowDescription(s.columns, p.formats)
}

// CloseStatement implements pgwire.Session.
func (s *Session) CloseStatement(name string) error {
	delete(s.statements, name)
	return nil
}
