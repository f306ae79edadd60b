package plpgsql

import (
	"context"

	"polyreme/pgsql/types"
)

// Set is a call of a function in SQL whose last statement computes each row when the caller asks for it. PostgreSQL runs such a
// function so in a select list. (fmgr_sql, with lazyEval)
type Set struct {
	call   *call
	result *Result // of the last statement, or nil if that gives no rows
}

// Begin runs all statements of such a function but the last, and starts that one.
func Begin(ctx context.Context, f *Function, host Host, args []types.Value) (*Set, error) {
	c := newCall(f, host)
	defer c.leave()
	c.lazy = &Set{call: c}
	if _, err := c.runBody(ctx, args); err != nil {
		return nil, err
	}
	return c.lazy, nil
}

// Next returns the next row as the only one of a Returned, or nil after the last.
func (s *Set) Next() (*Returned, error) {
	c, got := s.call, s.result
	if got == nil {
		return nil, nil
	}
	c.enter()
	defer c.leave()
	row, err := got.next()
	if row != nil {
		row, err = c.fit(got.Fields, row, c.fields())
	} else if err == nil {
		return nil, nil
	}
	if err != nil {
		return nil, c.locate(err, c.at.position())
	}
	c.result.rows = [][]types.Value{row}
	return c.takeRows(), nil
}

// Close ends the last statement.
func (s *Set) Close() {
	if s.result != nil {
		s.result.close()
		s.result = nil
	}
}
