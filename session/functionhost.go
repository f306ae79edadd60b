package session

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// functionHost runs the SQL of a function as statements of the session's transaction.
type functionHost struct {
	*Session
	ctx  context.Context
	take func(*plpgsql.Returned) error // the rows of a set, while its function runs
	set  *lazySet                      // that the function gives, or nil
}

var _ plpgsql.Host = (*functionHost)(nil)

// failure makes an error the client's before the function adds its context: one that says that a wait
// has ended becomes the timeout or the cancellation that ended it.
func (h *functionHost) failure(err *error) { *err = txn.Failure(h.ctx, *err) }

// acts comes before all that a function does besides computing and reading. The rows that the calling statement holds back are written first: if one
// of them is refused, PostgreSQL would not have called the function.
func (h *functionHost) acts() error { return h.client.WriteHeldBack() }

// onlyReads tells whether a statement is a query that changes nothing, or leaves that to the functions that it calls.
func onlyReads(p *plans.Plan) bool {
	return p.Kind == plan.Read && p.Modify == nil && p.Effects&^(effect.Reads|effect.AsksSettings|effect.Calls|effect.ReadsByCalls) == 0
}

// onlyComputes tells whether a statement is a query that depends on no table and changes nothing.
func onlyComputes(p *plans.Plan) bool {
	return p.Kind == plan.Read && !p.Volatile && p.Modify == nil && len(p.ReadsRelations) == 0 && p.Effects&^effect.AsksSettings == 0
}

// Options implements plpgsql.Types.
func (h *functionHost) Options() parse.Options {
	return parse.Options{
		BackslashEscapes: !h.client.Settings().ConformingStrings,
		Interrupted:      new(txn.Input).Begin(h.ctx, h.client).Interrupted,
	}
}

// PLpgSQL implements plpgsql.Types.
func (h *functionHost) PLpgSQL() *settings.PLpgSQL { return &h.client.Settings().PLpgSQL }

// Type implements plpgsql.Types.
func (h *functionHost) Type(name *ast.TypeName) (t plpgsql.Type, domain *catalog.Type, err error) {
	defer h.failure(&err)
	cat, err := h.client.Catalog(h.ctx)
	if err != nil {
		return t, nil, err
	}
	err = h.client.LookUp(h.ctx, cat, func(cat *catalog.Catalog) (err error) {
		var of types.OID
		t.OID, t.Typmod, of, err = analyze.ResolveType(cat, h.client.SearchPath(), name)
		domain = cat.Declared(of)
		return err
	})
	return t, domain, err
}

// Column implements plpgsql.Types.
func (h *functionHost) Column(names []string) (_ plpgsql.Column, err error) {
	defer h.failure(&err)
	n := len(names) - 1
	if n < 1 {
		return plpgsql.Column{}, pgerr.New(pgerr.SyntaxError, "invalid type name \"%s%%TYPE\"", strings.Join(names, "."))
	}
	cat, err := h.client.Catalog(h.ctx)
	if err != nil {
		return plpgsql.Column{}, err
	}
	var column plpgsql.Column
	err = h.client.LookUp(h.ctx, cat, func(cat *catalog.Catalog) error {
		rel, err := h.resolve(cat, relationNamed(names[:n]))
		if err != nil {
			return err
		}
		c := rel.Column(names[n])
		if c == nil {
			return pgerr.New(pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", names[n], rel.Name)
		}
		column = plpgsql.ColumnOf(cat, c)
		return nil
	})
	return column, err
}

func relationNamed(names []string) *ast.RangeVar {
	name := &ast.RangeVar{Name: names[len(names)-1]}
	if len(names) > 1 {
		name.Schema = names[len(names)-2]
	}
	return name
}

// Row implements plpgsql.Types.
func (h *functionHost) Row(name []string) (_ []plpgsql.Field, _ types.OID, err error) {
	defer h.failure(&err)
	cat, err := h.client.Catalog(h.ctx)
	if err != nil {
		return nil, 0, err
	}
	rel, err := h.relation(h.ctx, cat, relationNamed(name))
	if pgerr.Code(err) == pgerr.UndefinedTable { // a domain over a composite type has its fields
		oid, _, _, _ := analyze.ResolveType(cat, h.client.SearchPath(), &ast.TypeName{Names: name})
		if rel, err = cat.Composite(oid), nil; !types.IsComposite(oid) {
			return nil, 0, nil
		}
	}
	if err != nil {
		return nil, 0, err
	}
	return plpgsql.FieldsOf(rel), types.OID(rel.RowType), nil
}

// Catalog implements plpgsql.Host.
func (h *functionHost) Catalog() (_ *catalog.Catalog, err error) {
	defer h.failure(&err)
	return h.client.Catalog(h.ctx)
}

// Env implements plpgsql.Host.
func (h *functionHost) Env() *types.Env {
	cat, err := h.client.Catalog(h.ctx)
	if err != nil {
		return types.DefaultEnv()
	}
	return h.client.ValueEnv(cat)
}

// Overloads implements plpgsql.Host.
func (h *functionHost) Overloads(name string) bool {
	cat, err := h.client.Catalog(h.ctx)
	return err != nil || len(cat.EntitiesNamed(catalog.PgOperatorOID, name)) > 0 || cat.HasFunctionNamed(name)
}

// Stack implements plpgsql.Host.
func (h *functionHost) Stack() *plpgsql.Stack { return &h.calls.stack }

// Notice implements plpgsql.Host.
func (h *functionHost) Notice(e *pgerr.Error) {
	if h.acts() != nil {
		return
	}
	h.notice(e, h.calls.reply)
	h.calls.reply.Deliver()
}

// Room implements plpgsql.Host.
func (h *functionHost) Room() int64 { return h.resultBytes() }

// resultBytes is how much of the rows that a function gives or asks for stays in memory.
func (s *Session) resultBytes() int64 { return s.client.Threshold(s.rowsAheadBytes()) }

// rowsAheadBytes bounds the rows that a loop computes before its body asks for them.
func (s *Session) rowsAheadBytes() int64 {
	const most = 16 << 20 // The budget of memory hears of the rows once they are handed on.
	return min(s.client.Settings().WorkBytes, s.client.Settings().WorkspaceBytes/2, most)
}

// AdmitItems implements plpgsql.Host.
func (h *functionHost) AdmitItems(count int) error {
	return (&types.Meter{Memory: h.Session.start.Memory}).AdmitItems(count)
}

// Take implements plpgsql.Host.
func (h *functionHost) Take(rows *plpgsql.Returned) error {
	if h.take == nil {
		return nil // nobody reads them
	}
	return h.take(rows)
}

// Run implements plpgsql.Host.
func (h *functionHost) Run(ctx context.Context, st *plpgsql.Statement, params []types.Value, rowsMax int) (_ *plpgsql.Result, err error) {
	defer h.failure(&err)
	p, fields, err := h.start(ctx, st, params)
	if err == nil && !onlyReads(p.Plan) {
		err = h.acts()
	}
	if err != nil {
		return nil, err
	}
	return h.runPortal(ctx, p, fields, rowsMax)
}

// Compute implements plpgsql.Host.
func (h *functionHost) Compute(ctx context.Context, st *plpgsql.Statement, variables expr.Variables, result *types.Value) (_ *plpgsql.Field, err error) {
	defer h.failure(&err)
	kept, err := h.planOf(ctx, st)
	if err != nil || kept.evaluator == nil {
		return nil, err
	}
	return &kept.fields[0], kept.evaluator.Compute(h.client.FormulaEnv(ctx, kept.Catalog), variables, result)
}

func (h *functionHost) runPortal(ctx context.Context, p *portal, fields []plpgsql.Field, rowsMax int) (_ *plpgsql.Result, err error) {
	looping := false
	defer func() {
		if !looping {
			p.Close()
		}
	}()
	if err := h.checkRestricted(p.Plan); err != nil {
		return nil, err
	}
	result := &plpgsql.Result{Changes: p.Plan.Effects.Has(effect.Changes), Fields: fields}
	p.Sparing = rowsMax > 0 || rowsMax == plpgsql.LoopRows
	if p.Plan.Kind == plan.Write || p.Plan.Kind == plan.Schema {
		if err := h.settle(ctx); err != nil {
			return nil, err
		}

		if err := h.Session.beforeChange(ctx, p.Plan); err != nil {
			return nil, err
		}
		changed, _, err := h.change(ctx, p, false, nil)
		if err := cmp.Or(err, h.checkDeferred()); err != nil {
			return nil, err
		}
		result.Count = changed.Changed
		if _, query := p.Plan.Raw.Stmt.(*ast.SelectStmt); query { // its WITH clause changes rows
			result.Changes, result.Count = false, 0
		}
		if p.Plan.Result == nil {
			return result, nil
		}
		p.Rows = p.Returned(changed.Rows)
	} else if done, err := h.run(ctx, p, 0, false, h.calls.reply); err != nil {
		return nil, err
	} else if done {
		h.calls.reply.TakeBack() // the tag
		if p.Plan.WritesCatalog() {
			result.Changes, result.Count = true, p.catalogRows
		}
		return result, nil
	}
	if _, ok := p.Plan.Raw.Stmt.(*ast.CallStmt); ok {
		result.Outs = p.Plan.Calls[len(p.Plan.Calls)-1].Outs
	}
	if rowsMax == plpgsql.LoopRows {
		if _, runs := p.Rows.(*resultset.Query); runs && isQuery(p.Plan) {
			looping = true
			result.Rest, err = h.beginLoop(p)
			return result, err
		}
		rowsMax = plpgsql.ManyRows
	}
	return result, h.collect(ctx, p, result, rowsMax)
}

// collect takes the rows of a portal into memory.
func (h *functionHost) collect(ctx context.Context, p *portal, result *plpgsql.Result, rowsMax int) error {
	txn.Watch(ctx, p.Rows)
	defer txn.Unwatch(p.Rows)
	h.calls.uses.beginRows(p)
	defer h.calls.uses.end()
	txn.Want(p.Rows, int64(max(rowsMax, 0)))
	var size int64
	for rowsMax <= 0 || len(result.Rows) < rowsMax {
		more, err := p.Rows.Next()
		h.warn(h.calls.reply)
		if err != nil || !more {
			return err
		}
		if !result.Changes {
			result.Count++
		}
		if rowsMax == plpgsql.NoRows || rowsMax == plpgsql.FirstRows && len(result.Rows) == 2 {
			if p.dropped != nil {
				p.dropped()
			}
			continue
		} else if rowsMax == plpgsql.ManyRows && size > h.Room() {
			return h.collectRest(p, result)
		}
		row := p.ownRow()
		size += types.Footprint(row)
		if err := h.Session.start.Memory.Admit(types.Footprint(row)); err != nil {
			return err
		}
		result.Rows = append(result.Rows, row)
	}
	return nil
}

// ownRow returns a copy of the row that the portal is at.
func (p *portal) ownRow() []types.Value {
	row := make([]types.Value, len(p.Plan.Result))
	for i := range row {
		row[i] = p.Rows.Column(i).Clone()
	}
	return row
}

// collectRest takes the row that the portal is at, and all after it, into a temporary file.
func (h *functionHost) collectRest(p *portal, result *plpgsql.Result) (err error) {
	rest, row := &rowQueue{space: h.client.Space()}, make([]types.Value, len(p.Plan.Result))
	for more := true; more && err == nil; {
		for i := range row {
			row[i] = p.Rows.Column(i)
		}
		if err = rest.add(row); err == nil {
			more, err = p.Rows.Next()
			h.warn(h.calls.reply)
		}
	}
	if err != nil {
		rest.Drop()
		return err
	}
	result.Rest = rest
	return nil
}

// planned is the plan of a statement that a function keeps.
type planned struct {
	*plans.Plan
	fields    []plpgsql.Field
	evaluator *expr.Evaluator // nil unless the plan is nothing but a formula
}

// planOf returns the plan of a statement of the function, for the schema as it is.
func (h *functionHost) planOf(ctx context.Context, st *plpgsql.Statement) (*planned, error) {
	cat, err := h.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	kept, _ := st.Kept.(*planned)
	means := kept != nil && h.client.Meaning(kept.Literals) == kept.Meaning
	if means && kept.Fits(cat) {
		return kept, nil
	}
	var p txn.Portal
	if means {
		p.Plan = kept.Plan
		err = h.client.Refresh(ctx, &p, cat)
	} else if err = h.refuse(st.Raw.Stmt); err == nil {
		declared := make([]uint32, len(st.Params))
		for i, oid := range st.Params {
			declared[i] = uint32(oid)
		}
		p.Plan, err = h.planRaw(ctx, st.Raw, st.Text, declared, cat)
	}
	if err != nil {
		return nil, err
	}
	kept = &planned{Plan: p.Plan, fields: fieldsOf(p.Plan)}
	if q := kept.Planned; q != nil && q.Formula != nil && onlyComputes(p.Plan) && kept.TableLocks == nil && kept.Notices == nil && kept.Calls == nil && len(kept.Params) <= len(st.Params) {
		kept.evaluator = q.Formula.Evaluator()
	}
	if p.Plan.Kind != plan.Utility && p.Plan.Kind != plan.Schema {
		st.Kept = kept
	}
	return kept, nil
}

// start gives the portal of a statement of the function, and the columns of its result.
func (h *functionHost) start(ctx context.Context, st *plpgsql.Statement, params []types.Value) (*portal, []plpgsql.Field, error) {
	kept, err := h.planOf(ctx, st)
	if err != nil {
		return nil, nil, err
	} else if len(kept.Params) > len(params) {
		return nil, nil, pgerr.New(pgerr.UndefinedParameter, "there is no parameter $%d", len(params)+1)
	}
	for _, n := range kept.Notices {
		h.Notice(n)
	}
	return &portal{Portal: txn.Portal{Plan: kept.Plan, Params: params}, started: true}, kept.fields, nil
}

// fieldsOf are the columns that a plan gives.
func fieldsOf(p *plans.Plan) (fields []plpgsql.Field) {
	for _, c := range p.Result {
		fields = append(fields, plpgsql.Field{Name: c.Name, Type: plpgsql.Type{OID: c.Type, Typmod: c.Typmod}})
	}
	return fields
}

// refuse tells why a statement cannot stand in a function.
func (h *functionHost) refuse(stmt ast.Stmt) error {
	switch stmt.(type) {
	case *ast.TransactionStmt:
		return pgerr.New(pgerr.FeatureNotSupported, "unsupported transaction command in PL/pgSQL")
	case *ast.CopyStmt:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot COPY to/from client in PL/pgSQL")
	}
	return nil
}

// Within implements plpgsql.Host: a subtransaction is a savepoint that no client can name.
func (h *functionHost) Within(ctx context.Context, f func() error) (err error) {
	defer h.failure(&err)
	if err := h.acts(); err != nil {
		return err
	}
	if err := h.client.Flush(ctx); err != nil {
		return err
	}
	if err := h.settle(ctx); err != nil {
		return err
	}
	needTransaction(h.client)
	tx, name := h.client.Tx(), fmt.Sprintf("\x00%d", h.calls.within)
	if err := tx.Savepoint(ctx, name); err != nil {
		return err
	}
	h.calls.within++
	err = f()
	h.calls.within--
	if err == nil {
		err = tx.Release(ctx, name)
		h.cursors.keep(tx.Savepoints())
		return err
	}
	if context.Cause(ctx) != nil { // the whole statement ends
		tx.Abandon(name)
		return err
	}
	if pgerr.Code(err) == pgerr.InternalError { // a handler may keep it from the client, and so from the log
		h.logInternal(pgerr.From(err))
	}
	h.cursors.dropFragile()
	if failure := tx.RollbackTo(name); failure != nil {
		return failure
	}
	h.cursors.drop(tx.Savepoints() - 1)
	if failure := tx.Release(ctx, name); failure != nil {
		return failure
	}
	return err
}

// End implements plpgsql.Host.
func (h *functionHost) End(ctx context.Context, commit, chain bool) (err error) {
	defer h.failure(&err)
	if h.calls.atomic {
		return pgerr.New(pgerr.InvalidTransactionTermination, "invalid transaction termination")
	}
	if h.calls.within > 0 {
		verb := "roll back"
		if commit {
			verb = "commit"
		}
		return pgerr.New(pgerr.InvalidTransactionTermination, "cannot %s while a subtransaction is active", verb)
	}
	if err := h.holdLoops(ctx); err != nil {
		return err
	}
	modes := h.client.Tx().Modes
	if commit {
		if err := h.client.Commit(ctx); err != nil {
			h.client.Begin(txn.Implicit)
			return err
		}
	} else {
		h.client.Rollback()
	}
	next := h.client.Begin(txn.Implicit)
	if chain {
		next.Modes = modes
	}
	return nil
}

// Open implements plpgsql.Host.
func (h *functionHost) Open(ctx context.Context, name string, st *plpgsql.Statement, params []types.Value, options ast.CursorOptions) (_ string, err error) {
	defer h.failure(&err)
	if err := h.acts(); err != nil {
		return "", err
	}
	for n := 1; name == "" || n > 1 && h.cursors[name] != nil; n++ {
		name = fmt.Sprintf("<unnamed portal %d>", n)
	}
	if h.cursors[name] != nil || h.portals[name] != nil {
		return "", pgerr.New(pgerr.DuplicateCursor, "cursor \"%s\" already in use", name)
	}
	needTransaction(h.client) // with which the cursor ends
	p, _, err := h.start(ctx, st, params)
	if err != nil {
		return "", err
	}
	if t, ok := p.Plan.Raw.Stmt.(*ast.ExecuteStmt); ok {
		prepared, err := h.executed(ctx, p, t)
		if err != nil {
			return "", err
		}
		p = cmp.Or(prepared, p)
	}
	if p.Plan.Result == nil {
		return "", pgerr.New(pgerr.InvalidCursorDefinition, "cannot open %s query as cursor", p.Plan.Command())
	}
	return name, h.openCursor(ctx, name, p, st.Text, options)
}

// Fetch implements plpgsql.Host.
func (h *functionHost) Fetch(how *ast.FetchStmt) (*plpgsql.Result, error) {
	if err := h.acts(); err != nil {
		return nil, err
	}
	c, err := h.cursor(h.ctx, how.Cursor)
	if err != nil {
		return nil, err
	}
	passed, err := c.move(h.ctx, *how)
	result := &plpgsql.Result{Fields: fieldsOf(c.plan), Count: passed.count}
	if err != nil || how.Move {
		return result, txn.Failure(h.ctx, err)
	}
	return result, c.each(passed, func(row []types.Value) error {
		result.Rows = append(result.Rows, types.CloneRow(row))
		return nil
	})
}

// CloseCursor implements plpgsql.Host.
func (h *functionHost) CloseCursor(name string) error {
	if err := h.acts(); err != nil {
		return err
	}
	if h.cursors[name] == nil {
		return pgerr.New(pgerr.InvalidCursorName, "cursor \"%s\" does not exist", name)
	}
	if err := h.checkNotPinned(name); err != nil {
		return err
	}
	h.cursors.close(name)
	return nil
}
