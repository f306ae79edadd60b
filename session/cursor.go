package session

import (
	"context"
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
)

// cursor is the result of DECLARE, kept in memory so that it scrolls and
// outlives its transaction WITH HOLD. Of a large result that is a part, which moves forward.
type cursor struct {
	plan     *plans.Plan
	sql      string
	made     int64 // when, in microseconds since 2000-01-01
	rows     [][]types.Value
	passed   int      // how many rows were before these, and are forgotten
	rest     txn.Rows // the rows after these, or nil
	bytesMax int64    // for rows
	at       int      // 0 before the first row, the number of all plus 1 after the last
	tables   tracked  // their columns are within the capacity of each row
	tx       *txn.Transaction
	hold     bool
	scroll   bool
	binary   bool
	open     bool // the transaction that declared it is in progress
	level    int  // how many savepoints that had then
}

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
		c.end()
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

// declare runs DECLARE: the query runs at once.
func (s *Session) declare(ctx context.Context, p *portal, t *ast.DeclareCursorStmt, r *pgwire.Reply) error {
	hold := t.Options&ast.CursorHold != 0
	if !hold && !s.inBlock() {
		return pgerr.New(pgerr.NoActiveSQLTransaction, "DECLARE CURSOR can only be used in transaction blocks")
	}
	if s.cursors[t.Name] != nil || s.portals[t.Name] != nil {
		return pgerr.New(pgerr.DuplicateCursor, "cursor %q already exists", t.Name)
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

// openCursor runs a query, whose rows become those of a cursor.
func (s *Session) openCursor(ctx context.Context, name string, query *portal, sql string, options ast.CursorOptions) error {
	if tx := s.client.Tx(); tx != nil {
		tx.Queried()
	}
	var tables tracked
	query.Plan, tables = s.track(ctx, query.Plan)
	if err := s.client.Query(ctx, &query.Portal); err != nil {
		return err
	}
	if tables != nil { // a name may have come to mean another table while the query waited
		now, _ := s.trackable(query.Plan)
		if len(now) != len(tables) {
			query.Close()
			return txn.ErrPlanChanged()
		}
		tables = now
	}
	c := &cursor{
		tables: tables, tx: s.client.Tx(),
		plan: query.Plan.Without(2 * len(tables)), sql: sql, made: s.client.Clock(), hold: options&ast.CursorHold != 0, scroll: options&ast.CursorNoScroll == 0,
		binary: options&ast.CursorBinary != 0, rest: query.Rows, bytesMax: s.client.Settings().WorkspaceBytes,
	}
	if err := c.load(ctx); err != nil {
		c.end()
		return err
	}
	if c.rest != nil && !txn.OutliveChanges(c.rest, c.hold) {
		c.end()
		return c.tooLarge().WithHint("Raise polyreme.workspace_mem, or fetch the rows through a portal of the extended protocol.")
	}
	if tx := s.client.Tx(); tx != nil {
		c.open, c.level = true, tx.Savepoints()
	}
	s.cursors[name] = c
	return nil
}

// load takes rows into memory, up to the limit.
func (c *cursor) load(ctx context.Context) error {
	const valueBytes = 40 // of a types.Value
	txn.Watch(ctx, c.rest)
	defer txn.Unwatch(c.rest)
	for size := int64(0); size <= c.bytesMax; {
		more, err := c.rest.Next()
		if err != nil {
			return err
		}
		if !more {
			c.end()
			return nil
		}
		row := make([]types.Value, len(c.plan.Result)+2*len(c.tables))
		for i := range row {
			row[i] = c.rest.Column(i).Clone()
			size += valueBytes + int64(len(row[i].Bytes))
		}
		c.locate(row)
		c.rows = append(c.rows, row[:len(c.plan.Result)])
	}
	return nil
}

// reach loads the rows that FETCH wants, and forgets those before where they take too much.
func (c *cursor) reach(ctx context.Context, t *ast.FetchStmt) error {
	first, last := int64(c.at)+1, int64(math.MaxInt64)
	switch {
	case t.Direction == ast.FetchBackward, t.Direction == ast.FetchForward && t.Count <= 0:
		return nil
	case t.Direction == ast.FetchAbsolute && t.Count >= 0:
		first, last = t.Count, t.Count
	case t.Direction == ast.FetchRelative:
		first = int64(c.at) + t.Count
		last = first
	case t.Direction == ast.FetchForward && t.Count < math.MaxInt64-first:
		last = int64(c.at) + t.Count
	}
	for c.rest != nil && last > int64(c.count()) {
		gone := min(max(first-1-int64(c.passed), 0), int64(len(c.rows)))
		if gone == 0 && len(c.rows) > 0 {
			return c.tooLarge().WithHint("Fetch fewer rows at a time, or raise polyreme.workspace_mem.")
		}
		c.rows = slices.Clone(c.rows[gone:])
		c.passed += int(gone)
		if err := c.load(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *cursor) tooLarge() *pgerr.Error {
	return pgerr.New(pgerr.OutOfMemory, "the result of the cursor takes more than %d kB", c.bytesMax>>10)
}

// count is how many rows are known.
func (c *cursor) count() int { return c.passed + len(c.rows) }

// end lets go of the rows that are not in memory.
func (c *cursor) end() {
	if c.rest != nil {
		c.rest.Close()
		c.rest = nil
	}
}

// fetch runs FETCH and MOVE.
// https://www.postgresql.org/docs/15/sql-fetch.html
func (s *Session) fetch(ctx context.Context, p *portal, t *ast.FetchStmt, r *pgwire.Reply) (done bool, err error) {
	c := s.cursors[t.Cursor]
	if c == nil {
		return true, pgerr.New(pgerr.InvalidCursorName, "cursor %q does not exist", t.Cursor)
	}
	picked, err := c.move(ctx, t)
	if err != nil {
		return true, err
	}
	if t.Move {
		r.CommandCompleteCount("MOVE", int64(len(picked)))
		return true, nil
	}
	all := raftlog.Rows{Columns: len(c.plan.Result)}
	for _, row := range picked {
		all.Append(row)
	}
	if p.Plan.Result == nil || !p.Plan.SameResult(c.plan) {
		own := *p.Plan
		own.Result, own.Encode = c.plan.Result, c.plan.Encode
		p.Plan = &own
	}
	if c.binary && p.plain { // else Bind has said the formats
		p.formats = []int16{pgwire.FormatBinary}
	}
	p.Rows = txn.NewValueRows(all)
	return false, nil
}

// move changes the position of the cursor and returns the rows passed over.
func (c *cursor) move(ctx context.Context, t *ast.FetchStmt) ([][]types.Value, error) {
	if err := c.reach(ctx, t); err != nil {
		return nil, err
	}
	n := c.count()
	again := 0 < c.at && c.at <= n && !t.Move // the row that the cursor is on: PostgreSQL goes back for it
	backward := t.Direction == ast.FetchBackward || t.Direction == ast.FetchForward && t.Count < 0 ||
		t.Direction == ast.FetchAbsolute && (t.Count < 0 || int(t.Count) < c.at || int(t.Count) == c.at && again) ||
		t.Direction == ast.FetchRelative && t.Count < 0 ||
		(t.Direction == ast.FetchForward || t.Direction == ast.FetchRelative) && t.Count == 0 && again
	if backward && !c.scroll {
		return nil, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cursor can only scan forward").
			WithHint("Declare it with SCROLL option to enable backward scan.")
	}
	count := t.Count
	switch t.Direction {
	case ast.FetchAbsolute:
		to := count
		if to < 0 {
			to += int64(n) + 1
		}
		return c.jump(to)
	case ast.FetchRelative:
		return c.jump(int64(c.at) + count)
	case ast.FetchBackward:
		if count == ast.FetchAll {
			count = math.MaxInt32
		}
		count = -count
	}
	if count == 0 { // the current row again
		return c.jump(int64(c.at))
	}
	var picked [][]types.Value
	if count > 0 {
		last := n
		if count < int64(n-min(c.at, n)) {
			last = c.at + int(count)
		}
		if c.at < last {
			picked = c.rows[c.at-c.passed : last-c.passed]
		}
		c.at = last
		if int64(len(picked)) < count {
			c.at = n + 1
		}
		return picked, nil
	}
	for i := count; i < 0 && c.at > 0; i++ {
		c.at--
		if c.at > 0 {
			row, err := c.row(c.at)
			if err != nil {
				return nil, err
			}
			picked = append(picked, row)
		}
	}
	return picked, nil
}

// row returns a row that is known, by its number.
func (c *cursor) row(number int) ([]types.Value, error) {
	if number <= c.passed {
		return nil, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cursor can only scan forward").
			WithDetail("Its rows take more than %d kB, so that those before are not kept.", c.bytesMax>>10).
			WithHint("Raise polyreme.workspace_mem.")
	}
	return c.rows[number-1-c.passed], nil
}

// jump goes to one row and returns it, if it exists.
func (c *cursor) jump(to int64) ([][]types.Value, error) {
	n := int64(c.count())
	c.at = int(max(0, min(to, n+1)))
	if to < 1 || to > n {
		return nil, nil
	}
	row, err := c.row(c.at)
	return [][]types.Value{row}, err
}

func (s *Session) closeCursor(t *ast.ClosePortalStmt, r *pgwire.Reply) error {
	if t.Name == "" {
		s.cursors.closeAll()
		r.CommandComplete("CLOSE CURSOR ALL")
		return nil
	}
	if s.cursors[t.Name] == nil {
		return pgerr.New(pgerr.InvalidCursorName, "cursor %q does not exist", t.Name)
	}
	s.cursors.close(t.Name)
	r.CommandComplete("CLOSE CURSOR")
	return nil
}

// portal gives the cursor to the extended protocol, whose messages may name
// cursors as well as portals. Its rows go on where the cursor stands.
func (c *cursor) portal(client *txn.Client) *portal {
	return &portal{Portal: txn.Portal{Plan: c.plan, Rows: &cursorRows{cursor: c, client: client}}, started: true}
}

// cursorRows are the rows of a cursor from its position on.
type cursorRows struct {
	cursor *cursor
	client *txn.Client
	row    []types.Value
}

func (q *cursorRows) Next() (bool, error) {
	rows, err := q.cursor.move(q.client.Running(), &ast.FetchStmt{Count: 1})
	if err != nil || len(rows) == 0 {
		return false, err
	}
	q.row = rows[0]
	return true, nil
}

func (q *cursorRows) Column(i int) types.Value { return q.row[i] }
func (q *cursorRows) Close()                   {}
