package plpgsql

import (
	"context"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// openCursor makes the cursor, whose name becomes the value of the variable where it has none.
func (c *call) openCursor(ctx context.Context, s *openCursor) error {
	e, st, params, err := c.cursorQuery(ctx, s)
	if err != nil {
		return err
	}
	at := &c.values[s.variable].scalar
	name := string(at.Bytes)
	if at.IsNull() && s.bound {
		name = c.variables[s.variable].name
	}
	if v := c.variables[s.variable]; name == "" && v.constant {
		return pgerr.New(pgerr.ErrorInAssignment, "variable \"%s\" is declared CONSTANT", v.name)
	}
	name, err = c.host.Open(ctx, name, st, params, s.options)
	if err != nil {
		return c.explain(err, e)
	}
	*at = types.TextValue(name)
	return nil
}

func (c *call) cursorQuery(ctx context.Context, s *openCursor) (*expression, *Statement, []types.Value, error) {
	if s.query.dynamic != nil {
		e, st, params, err := c.dynamic(ctx, &s.query)
		if err != nil {
			return nil, nil, nil, err
		}
		if len(e.raws) != 1 {
			return nil, nil, nil, pgerr.New(pgerr.InvalidCursorDefinition, "cannot open multi-query plan as cursor")
		}
		st.Raw = e.raws[0]
		return e, st, params, nil
	}
	e := s.query.query
	if s.bound {
		cursor := c.variables[s.variable].cursor
		if err := c.cursorArguments(ctx, cursor, s.args); err != nil {
			return nil, nil, nil, err
		}
		e = cursor.query
	}
	st := c.prepared(e).statement
	return e, st, c.parameters(st), nil
}

func (c *call) cursorArguments(ctx context.Context, cursor *boundCursor, args []*expression) error {
	for i, arg := range args {
		v, t, err := c.evaluate(ctx, arg)
		if err != nil {
			return err
		}
		if err := c.set(ctx, target{variable: cursor.args[i]}, &v, t); err != nil {
			return err
		}
	}
	return nil
}

// forCursor runs a loop over a bound cursor, which is open as long as the loop runs.
func (c *call) forCursor(ctx context.Context, s *forQuery) (jump, error) {
	was := c.values[s.cursor].scalar
	opened := openCursor{variable: s.cursor, bound: true, args: s.args, options: c.variables[s.cursor].cursor.scroll}
	if err := c.openCursor(ctx, &opened); err != nil {
		return jump{}, err
	}
	name := string(c.values[s.cursor].scalar.Bytes)
	defer c.host.Pin(name)()
	j, err := c.cursorRows(ctx, s, name)
	if err != nil {
		return jump{}, err
	}
	c.values[s.cursor].scalar = was
	return j, nil
}

func (c *call) cursorName(number int) (string, error) {
	v := c.values[number].scalar
	if v.IsNull() {
		return "", pgerr.New(pgerr.NullValueNotAllowed, "cursor variable \"%s\" is null", c.variables[number].name)
	}
	return string(v.Bytes), nil
}

func (c *call) fetch(ctx context.Context, s *fetch) error {
	how := s.how
	var err error
	if how.Cursor, err = c.cursorName(s.variable); err != nil {
		return err
	}
	if s.count != nil {
		n, err := c.evaluateAs(ctx, s.count, Type{types.Int4OID, -1})
		if err != nil {
			return err
		}
		if n.IsNull() {
			return pgerr.New(pgerr.NullValueNotAllowed, "relative or absolute cursor position is null")
		}
		how.Count = n.Int64()
	}
	got, err := c.host.Fetch(&how)
	if err != nil {
		return err
	}
	c.counted(got.Count)
	if how.Move {
		return nil
	}
	if len(got.Rows) == 0 {
		return c.store(ctx, s.into, got.Fields, nil)
	}
	return c.store(ctx, s.into, got.Fields, got.Rows[0])
}

func (c *call) closeCursor(s *closeCursor) error {
	name, err := c.cursorName(s.variable)
	if err != nil {
		return err
	}
	return c.host.CloseCursor(name)
}

// cursorRows fetches a row for each turn, so that the body finds the cursor on it.
func (c *call) cursorRows(ctx context.Context, s *forQuery, name string) (jump, error) {
	for found := false; ; found = true {
		got, err := c.host.Fetch(&ast.FetchStmt{Cursor: name, Count: 1})
		if err != nil || len(got.Rows) == 0 {
			c.setFound(found)
			return jump{}, err
		}
		if err := c.store(ctx, s.to, got.Fields, got.Rows[0]); err != nil {
			return jump{}, err
		}
		if ends, out, err := c.turn(ctx, s.body, s.name); ends {
			c.setFound(true)
			return out, err
		}
	}
}
