package session

import (
	"cmp"
	"context"
	"math"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// fetch runs FETCH and MOVE.
// https://www.postgresql.org/docs/15/sql-fetch.html
func (s *Session) fetch(ctx context.Context, p *portal, t *ast.FetchStmt, r *pgwire.Reply) (done bool, err error) {
	c, err := s.cursor(ctx, t.Cursor)
	if err != nil {
		return true, err
	}
	passed, err := c.move(ctx, *t)
	if s.warn(r); err != nil {
		return true, err
	}
	if t.Move {
		r.CommandCompleteCount("MOVE", passed.count)
		return true, nil
	}
	result := newRowStore(s.client.Space(), len(c.plan.Result)) // the portal may outlive the cursor
	if err := c.each(passed, result.add); err != nil {
		result.close()
		return true, err
	}
	if p.Plan.Result == nil || !p.Plan.SameResult(c.plan) {
		own := *p.Plan
		own.Result, own.Encode = c.plan.Result, c.plan.Encode
		p.Plan = &own
	}
	if c.binary && p.plain { // else Bind has said the formats
		p.formats = []int16{pgwire.FormatBinary}
	}
	p.Rows = &storedRows{store: result}
	return false, nil
}

// span is the rows that a cursor has passed over: so many from one on, forward with step 1 and backward with -1.
type span struct{ first, count, step int64 }

// each gives take the rows of a span. Each is valid until take returns.
func (c *cursor) each(rows span, take func([]types.Value) error) error {
	for i := range rows.count {
		row, err := c.row(rows.first + i*rows.step)
		if err == nil {
			err = take(row[:len(c.plan.Result)])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// row returns one that was computed, with the columns of the cursor's tables.
func (c *cursor) row(number int64) ([]types.Value, error) {
	if !c.rows.has(number) {
		return nil, errOnlyForward().WithDetail("Its rows take more than %d kB, so that those before are not kept.", c.keep>>10)
	}
	return c.rows.get(number)
}

func errOnlyForward() *pgerr.Error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cursor can only scan forward").WithHint("Declare it with SCROLL option to enable backward scan.")
}

// move changes the position of the cursor.
func (c *cursor) move(ctx context.Context, t ast.FetchStmt) (span, error) {
	if c.running || c.failed {
		return span{}, errCannotRun(t.Cursor)
	}
	if t.Direction == ast.FetchBackward {
		t.Direction, t.Count = ast.FetchForward, -max(t.Count, -ast.FetchAll)
	}
	if !c.scroll && c.goesBack(t) {
		return span{}, errOnlyForward()
	}
	if err := c.reach(ctx, t); err != nil {
		return span{}, err
	}
	n, from := c.rows.count, c.at
	switch {
	case t.Direction == ast.FetchAbsolute && t.Count < 0:
		return c.jump(n + 1 + t.Count), nil
	case t.Direction == ast.FetchAbsolute:
		return c.jump(t.Count), nil
	case t.Direction == ast.FetchRelative || t.Count == 0:
		return c.jump(c.after(t.Count)), nil
	case t.Count > 0:
		c.at = min(c.after(t.Count), n+1)
		return span{from + 1, max(min(c.at, n)-from, 0), 1}, nil
	}
	c.at = max(c.after(t.Count), 0)
	return span{from - 1, max(from-max(c.at, 1), 0), -1}, nil
}

// after is the number of the row that is so many after the current one.
func (c *cursor) after(count int64) int64 { return c.at + min(count, math.MaxInt64-c.at) }

// goesBack tells whether PostgreSQL has to scan backward for a FETCH. It does for the row that the cursor is on.
func (c *cursor) goesBack(t ast.FetchStmt) bool {
	again := 0 < c.at && c.at <= c.rows.count && !t.Move
	if t.Direction == ast.FetchAbsolute {
		return t.Count < c.at || t.Count == c.at && again
	}
	return t.Count < 0 || t.Count == 0 && again
}

// reach computes the rows that FETCH wants.
func (c *cursor) reach(ctx context.Context, t ast.FetchStmt) error {
	last := c.after(t.Count)
	first := last
	switch {
	case t.Direction == ast.FetchAbsolute && t.Count < 0:
		first, last = 0, math.MaxInt64
	case t.Direction == ast.FetchAbsolute:
		first, last = t.Count, t.Count
	case t.Direction == ast.FetchForward && !t.Move:
		first = c.at + 1
	}
	if last <= c.rows.count {
		return nil
	}
	txn.Want(c.rest, max(last-c.rows.count, 1))
	err := cmp.Or(c.compute(ctx, first, func() bool { return c.rows.count < last }), c.failure)
	c.failed = err != nil
	return err
}

// jump goes to one row, which may not exist.
func (c *cursor) jump(to int64) span {
	if c.at = max(0, min(to, c.rows.count+1)); to < 1 || to > c.rows.count {
		return span{}
	}
	return span{to, 1, 1}
}

// portal gives the cursor to the extended protocol, whose messages may name
// cursors as well as portals. Its rows go on where the cursor stands.
func (c *cursor) portal() *portal {
	return &portal{Portal: txn.Portal{Plan: c.plan, Rows: &cursorRows{cursor: c}}, formats: c.formats, started: true}
}

// cursorRows are the rows of a cursor from its position on.
type cursorRows struct {
	cursor *cursor
	ctx    context.Context // of the Execute that wants them
	row    []types.Value
}

func (q *cursorRows) Next() (bool, error) {
	passed, err := q.cursor.move(q.ctx, ast.FetchStmt{Count: 1})
	if err != nil || passed.count == 0 {
		return false, err
	}
	q.row, err = q.cursor.row(passed.first)
	return err == nil, err
}

func (q *cursorRows) Column(i int) types.Value { return q.row[i] }
func (q *cursorRows) Close()                   {}
