package session

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// cursor is a query that computes its rows as they are fetched. It keeps them, so that it scrolls.
type cursor struct {
	plan    *plans.Plan
	params  []types.Value
	uses    *uses // of its session
	sql     string
	made    int64     // when, in microseconds since 2000-01-01
	rows    *rowStore // that were computed, with the columns of tables after their own
	keep    int64     // how many bytes of these it keeps before the row that is wanted
	at      int64     // 0 before the first row, the number of all plus 1 after the last
	tables  tracked
	state   raftlog.Index // in which it has found the rows of these without locking them, or 0
	tx      *txn.Transaction
	hold    bool
	scroll  bool
	binary  bool
	formats []int16 // that Bind has asked for, if it was a portal
	open    bool    // the transaction that declared it is in progress
	level   int     // how many savepoints that had then

	rest    txn.Rows // the rows that are not computed yet, or nil
	failure error    // what came in the place of the next row
	fragile bool     // see isFragile
	running bool     // rest computes a row: we are in a function that it calls
	failed  bool     // the client has been told the failure
	closed  bool
}

// A query that runs keeps a connection and its state of the database. So a cursor computes some rows ahead where nobody
// can tell, with which a small one ends at once, and only so many of a session may run.
const (
	aheadRows  = 1000
	aheadWork  = 1_000_000 // sqlite.Conn.Worked
	runningMax = 32
)

// cursors are those of a session, by name.
type cursors map[string]*cursor

// drop ends the cursors that were declared after the first savepoints of the block:
// they go with what they read.
func (all cursors) drop(savepoints int) {
	for name, c := range all {
		if c.open && c.level > savepoints {
			all.close(name)
		}
	}
}

// close ends a cursor, if there is one of that name.
func (all cursors) close(name string) {
	if c := all[name]; c != nil {
		c.close()
		delete(all, name)
	}
}

func (all cursors) closeAll() {
	for name := range all { // in any order: each for itself
		all.close(name)
	}
}

// keep has the cursors go on that were declared after a savepoint which ends.
func (all cursors) keep(savepoints int) {
	for _, c := range all {
		c.level = min(c.level, savepoints)
	}
}

// settle has the cursors that pick chooses compute the rest of their rows, in the order of their names.
func (all cursors) settle(ctx context.Context, pick func(*cursor) bool) error {
	if len(all) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if c := all[name]; c != nil && !c.running && pick(c) {
			if err := c.computeAhead(ctx, allRows); err != nil {
				return err
			}
		}
	}
	return nil
}

// allRows is the condition for computing a cursor to its end.
func allRows() bool { return true }

// HoldCursors implements txn.Host. A cursor whose FETCH has failed ends with the transaction. (PreCommit_Portals)
func (h *host) HoldCursors(ctx context.Context) (some bool, err error) {
	if len(h.cursors) == 0 {
		return false, nil
	}
	for _, name := range slices.Sorted(maps.Keys(h.cursors)) {
		switch c := h.cursors[name]; {
		case c == nil || !c.hold || !c.open:
		case c.failed:
			h.cursors.close(name)
		case c.failure != nil:
			return false, c.failure
		case c.rest != nil:
			some = true
			txn.Want(c.rest, 0)
			if err = h.client.Flush(ctx); err == nil {
				err = c.compute(ctx, 0, allRows)
			}
			if err != nil {
				return false, err
			}
		}
	}
	return some, nil
}

// settleBefore is Session.settle, but not for the statements that only use or end cursors, nor for the expressions of functions.
func (s *Session) settleBefore(ctx context.Context, p *plans.Plan) error {
	if s.calls.depth > 0 && onlyComputes(p) && len(p.Calls) == 0 {
		return nil
	}
	switch t := p.Raw.Stmt.(type) {
	case *ast.FetchStmt, *ast.ClosePortalStmt:
		return nil
	case *ast.TransactionStmt:
		if t.Kind == ast.TransCommit || t.Kind == ast.TransRollback || t.Kind == ast.TransRollbackTo { // SAVEPOINT has settled those that stay
			return nil
		}
	}
	return s.settle(ctx)
}

// dropFragile ends those that are not settled, before a savepoint is rolled back to. They were declared after it.
func (all cursors) dropFragile() {
	for name, c := range all { // in any order: each for itself
		if c.fragile && c.rest != nil && !c.running {
			all.close(name)
		}
	}
}

func (all cursors) computing() (n int) {
	for _, c := range all { // in any order: a count
		if c.rest != nil {
			n++
		}
	}
	return n
}

// declare runs DECLARE.
func (s *Session) declare(ctx context.Context, p *portal, t *ast.DeclareCursorStmt, r *pgwire.Reply) error {
	hold := t.Options&ast.CursorHold != 0
	if err := checkLockingCursor(t); err != nil {
		return err
	}
	if !hold && !s.inBlock() {
		return pgerr.New(pgerr.NoActiveSQLTransaction, "DECLARE CURSOR can only be used in transaction blocks")
	}
	if s.cursors[t.Name] != nil || s.portals[t.Name] != nil {
		return pgerr.New(pgerr.DuplicateCursor, "cursor %q already exists", t.Name)
	}
	if t.Query.Into != nil {
		return pgerr.New(pgerr.SyntaxError, "SELECT ... INTO is not allowed here").At(ast.Character(p.Plan.Text, t.Query.Into.Pos()))
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	raw := p.Plan.Raw
	raw.Stmt = t.Query
	planned, err := s.planRaw(ctx, raw, p.Plan.Text, p.Plan.Parameters(), cat)
	if err != nil {
		return err
	}
	if !isQuery(planned) {
		return pgerr.Unsupported("DECLARE CURSOR for a query that changes data is not supported")
	}
	query := &portal{Portal: txn.Portal{Plan: planned, Params: p.Params}}
	if err := s.openCursor(ctx, t.Name, query, p.Plan.Text, t.Options); err != nil {
		return err
	}
	r.CommandComplete("DECLARE CURSOR")
	return nil
}

// isQuery tells whether a statement changes no rows. It may draw from sequences or notify.
func isQuery(p *plans.Plan) bool {
	return p.Kind == plan.Read || p.Kind == plan.Write && p.Result != nil && !p.Effects.Has(effect.Changes)
}

// checkLockingCursor refuses the options that a cursor with FOR UPDATE or its kin cannot have.
func checkLockingCursor(t *ast.DeclareCursorStmt) error {
	refuse := func(form, kind string) error {
		return pgerr.New(pgerr.FeatureNotSupported, "DECLARE %s ... %s is not supported", form, t.Query.Locking[0].Strength).
			WithDetail("%s cursors must be READ ONLY.", kind)
	}
	switch {
	case len(t.Query.Locking) == 0:
	case t.Options&ast.CursorHold != 0:
		return refuse("CURSOR WITH HOLD", "Holdable")
	case t.Options&ast.CursorScroll != 0:
		return refuse("SCROLL CURSOR", "Scrollable")
	}
	return nil
}

// openCursor starts a query, whose rows become those of a cursor.
func (s *Session) openCursor(ctx context.Context, name string, query *portal, sql string, options ast.CursorOptions) error {
	if err := s.settle(ctx); err != nil {
		return err
	}
	if tx := s.client.Tx(); tx != nil {
		tx.Queried()
	}
	tables, err := s.startCursor(ctx, query)
	if err != nil {
		return err
	}
	c := &cursor{
		tables: tables, tx: s.client.Tx(), params: query.Params, uses: &s.calls.uses,
		plan: query.Plan.Without(2 * len(tables)), sql: sql, made: s.client.Clock(), hold: options&ast.CursorHold != 0, scroll: options&ast.CursorNoScroll == 0 && (options&ast.CursorScroll != 0 || !query.Plan.LocksRows()),
		binary: options&ast.CursorBinary != 0, rest: query.Rows, rows: newRowStore(s.client.Space(), len(query.Plan.Result)), keep: s.keptBytes(options),
	}
	if err := s.beginCursor(ctx, c); err != nil {
		c.close()
		return err
	}
	if tx := s.client.Tx(); tx != nil {
		c.open, c.level = true, tx.Savepoints()
	}
	s.cursors[name] = c
	return nil
}

// startCursor gives the portal of a cursor its rows, unless it has them. It returns the tables whose rows CURRENT OF may name.
func (s *Session) startCursor(ctx context.Context, query *portal) (tables tracked, err error) {
	switch {
	case query.Rows != nil:
		return nil, nil
	case !isQuery(query.Plan): // a write with RETURNING, EXPLAIN or SHOW
		_, err := s.run(ctx, query, math.MaxInt64, false, s.calls.reply)
		return nil, err
	}
	query.Cursor, query.Sparing = true, true
	if len(query.Plan.Calls) > 0 {
		query.Params = types.CloneRow(query.Params)
		query.Rows = &unstarted{client: s.client, query: query.Portal}
		return nil, nil
	}
	query.Plan, tables = s.track(ctx, query.Plan)
	if err := s.client.Query(ctx, &query.Portal); err != nil || tables == nil {
		return nil, err
	}
	now, _ := s.trackable(query.Plan) // a name may have come to mean another table while the query waited
	if len(now) != len(tables) {
		query.Close()
		return nil, txn.ErrPlanChanged()
	}
	return now, nil
}

// unstarted stands for the rows of a query that calls functions before it starts, until the first row is wanted. Such a query reads no
// table, so it has no snapshot to keep.
type unstarted struct {
	txn.Rows // Those of the query, or nil. cursor.compute takes them from start.
	client   *txn.Client
	query    txn.Portal
}

// start starts the query, unless that is done, and returns its rows.
func (u *unstarted) start(ctx context.Context) (_ txn.Rows, err error) {
	if u.Rows == nil {
		err = u.client.Query(ctx, &u.query)
		u.Rows = u.query.Rows
	}
	return u.Rows, err
}

// Close implements txn.Rows.
func (u *unstarted) Close() { u.query.Close() }

// cursor returns the one of a name. A portal of Bind becomes one when a statement names it.
func (s *Session) cursor(ctx context.Context, name string) (*cursor, error) {
	p := s.portals[name]
	switch {
	case s.cursors[name] != nil:
		return s.cursors[name], nil
	case p == nil:
		return nil, pgerr.New(pgerr.InvalidCursorName, "cursor %q does not exist", name)
	case p.Plan == nil || p.Plan.Result == nil || p.failed || p.running:
		return nil, errCannotRun(name)
	case p.finished:
		p.Rows = txn.NewValueRows(raftlog.Rows{})
	}
	needTransaction(s.client) // with which the cursor ends
	p.running = true
	err := s.openCursor(ctx, name, p, p.Plan.Text, ast.CursorNoScroll)
	if delete(s.portals, name); err != nil {
		return nil, err
	}
	s.cursors[name].formats = p.formats
	return s.cursors[name], nil
}

func errCannotRun(portal string) error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "portal \"%s\" cannot be run", portal)
}

// keptBytes is cursor.keep.
func (s *Session) keptBytes(options ast.CursorOptions) int64 {
	settings := s.client.Settings()
	switch {
	case options&ast.CursorScroll != 0:
		return math.MaxInt64
	case options&ast.CursorNoScroll != 0:
		return settings.WorkBytes / 2
	case settings.TempFileBytes >= 0:
		return min(settings.WorkspaceBytes, max(settings.TempFileBytes, settings.WorkBytes)/2)
	}
	return settings.WorkspaceBytes
}

// beginCursor computes the rows that cannot wait for FETCH, or need not.
func (s *Session) beginCursor(ctx context.Context, c *cursor) error {
	q, runs := c.rest.(*resultset.Query)
	switch _, waits := c.rest.(*unstarted); {
	case c.hold && s.client.Tx() == nil, !runs && !waits, runs && s.lacksRoom(s.cursors.computing()):
		return c.compute(ctx, 0, allRows)
	case waits:
		return nil
	}
	c.fragile = isFragile(c.plan)
	if c.calls() || c.plan.Volatile || hasEffects(c.plan) {
		return nil
	}
	until := q.Worked() + aheadWork
	return c.computeAhead(ctx, func() bool { return c.rows.count < aheadRows && q.Worked() < until })
}

// lacksRoom tells whether a query has to end at once, because so many others of the session run, or because the node needs its connection.
func (s *Session) lacksRoom(running int) bool {
	return running >= runningMax || s.db.Store.Crowded()
}

// hasEffects tells whether others could notice that a query computes a row which nobody has asked for.
func hasEffects(p *plans.Plan) bool {
	return p.LocksRows() || p.Effects.Has(effect.Draws|effect.Notifies|effect.TakesAdvisory) || p.Volatile && p.Effects.Has(effect.Calls)
}

// isFragile tells whether a query is to compute the rest of its rows before another statement begins, so that STABLE functions see
// the query's own state.
func isFragile(p *plans.Plan) bool { return p.Effects.Has(effect.Calls) && !hasEffects(p) }

func (c *cursor) calls() bool {
	return c.plan.Effects.Has(effect.Calls|effect.TakesAdvisory) || len(c.plan.Calls) > 0
}

// computeAhead is compute for rows that nobody has asked for. An error waits for who does, unless it has left a function half done.
func (c *cursor) computeAhead(ctx context.Context, more func() bool) error {
	if err := c.compute(ctx, 0, more); err != nil && (ctx.Err() != nil || c.calls()) {
		return err
	}
	return nil
}

// compute adds rows while more says so. It may forget those before a number.
func (c *cursor) compute(ctx context.Context, wanted int64, more func() bool) error {
	rest := c.rest
	if rest == nil {
		return nil
	}
	c.uses.begin(c.plan, c.params)
	defer c.uses.end()
	c.running = true
	row, left, err := make([]types.Value, len(c.plan.Result)+2*len(c.tables)), true, error(nil)
	if later, ok := rest.(*unstarted); ok {
		rest, err = later.start(ctx)
	}
	txn.Watch(ctx, rest)
	for left && err == nil && !c.closed && more() {
		if left, err = rest.Next(); !left || err != nil {
			break
		}
		for i := range row {
			row[i] = rest.Column(i)
		}
		if c.locate(rest); c.rows.count < wanted && c.rows.spool.Size() > c.keep {
			c.rows.forget()
		}
		err = c.rows.add(row)
	}
	txn.Unwatch(rest)
	if c.running, c.failure = false, err; !left || err != nil {
		c.end()
	}
	if c.closed {
		c.close()
		return cmp.Or[error](err, pgerr.New(pgerr.InvalidCursorState, "the cursor was closed by a function that its query calls"))
	}
	return err
}

// end lets go of the query.
func (c *cursor) end() {
	if c.rest != nil {
		c.rest.Close()
		c.rest = nil
	}
}

// close lets go of all. While the query runs, compute does so afterwards.
func (c *cursor) close() {
	if c.closed = true; !c.running {
		c.end()
		c.rows.close()
	}
}

func (s *Session) closeCursor(t *ast.ClosePortalStmt, r *pgwire.Reply) error {
	if t.Name == "" {
		s.cursors.closeAll()
		r.CommandComplete("CLOSE CURSOR ALL")
		return nil
	}
	if p := s.portals[t.Name]; p != nil && p.running {
		return pgerr.New(pgerr.InvalidCursorState, "cannot drop active portal %q", t.Name)
	} else if p == nil && s.cursors[t.Name] == nil {
		return pgerr.New(pgerr.InvalidCursorName, "cursor %q does not exist", t.Name)
	}
	if err := s.checkNotPinned(t.Name); err != nil {
		return err
	}
	s.ClosePortal(t.Name)
	r.CommandComplete("CLOSE CURSOR")
	return nil
}
