package plpgsql

import (
	"context"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func (c *call) loop(ctx context.Context, s *loop) (jump, error) {
	for {
		if s.while != nil {
			ok, err := c.condition(ctx, s.while)
			if err != nil || !ok {
				return jump{}, err
			}
		}
		if ends, out, err := c.turn(ctx, s.body, s.name); ends {
			return out, err
		}
	}
}

// turn runs the body of a loop once. ends tells that the loop is over, with out or err.
func (c *call) turn(ctx context.Context, body []statement, loop string) (ends bool, out jump, err error) {
	j, err := c.statements(ctx, body)
	if err == nil {
		if ends, out = j.leaves(loop); ends {
			return true, out, nil
		}
		err = context.Cause(ctx)
	}
	return err != nil, jump{}, err
}

func (c *call) exit(ctx context.Context, s *exit) (jump, error) {
	if s.when != nil {
		ok, err := c.condition(ctx, s.when)
		if err != nil || !ok {
			return jump{}, err
		}
	}
	if s.next {
		return jump{continues, s.name}, nil
	}
	return jump{exits, s.name}, nil
}

func (c *call) forInteger(ctx context.Context, s *forInteger) (jump, error) {
	from, err := c.bound(ctx, s.from, "lower bound")
	if err != nil {
		return jump{}, err
	}
	to, err := c.bound(ctx, s.to, "upper bound")
	if err != nil {
		return jump{}, err
	}
	step := int64(1)
	if s.stepSize != nil {
		if step, err = c.bound(ctx, s.stepSize, "BY value"); err != nil {
			return jump{}, err
		}
		if step <= 0 {
			return jump{}, pgerr.New(pgerr.InvalidParameterValue, "BY value of FOR loop must be greater than zero")
		}
	}
	if s.reverse {
		step = -step
	}
	ran := false
	defer func() { c.setFound(ran) }()
	for i := from; step > 0 && i <= to || step < 0 && i >= to; i += step {
		ran = true
		c.values[s.variable].scalar.Set(types.Int, i, nil)
		if ends, out, err := c.turn(ctx, s.body, s.name); ends {
			return out, err
		}
	}
	return jump{}, nil
}

func (c *call) bound(ctx context.Context, e *expression, name string) (int64, error) {
	v, err := c.evaluateAs(ctx, e, Type{types.Int4OID, -1})
	if err == nil && v.IsNull() {
		err = pgerr.New(pgerr.NullValueNotAllowed, "%s of FOR loop cannot be null", name)
	}
	return v.Int64(), err
}

// rows runs the body of a loop over rows with each.
func (c *call) rows(ctx context.Context, s *forQuery, got *Result) (jump, error) {
	if got.Fields == nil {
		return jump{}, pgerr.New(pgerr.InvalidCursorDefinition, "cannot open a query that returns no rows as cursor")
	}
	for i := 0; ; i++ {
		var row []types.Value
		var err error
		if i < len(got.Rows) {
			row = got.Rows[i]
		} else if got.Rest != nil {
			row, err = got.Rest.Next()
		}
		if row == nil {
			if i == 0 && err == nil {
				err = c.store(ctx, s.to, got.Fields, nil)
			}
			c.setFound(i > 0)
			return jump{}, err
		}
		if err := c.store(ctx, s.to, got.Fields, row); err != nil {
			return jump{}, err
		}
		if ends, out, err := c.turn(ctx, s.body, s.name); ends {
			c.setFound(true)
			return out, err
		}
	}
}

func (c *call) forQuery(ctx context.Context, s *forQuery) (jump, error) {
	if s.cursor >= 0 {
		return c.forCursor(ctx, s)
	}
	got, _, err := c.source(ctx, &s.query, LoopRows)
	if err != nil {
		return jump{}, err
	}
	defer got.close()
	return c.rows(ctx, s, got)
}

func (c *call) forEach(ctx context.Context, s *forEach) (jump, error) {
	v, from, err := c.evaluate(ctx, s.array)
	if err != nil {
		return jump{}, err
	}
	elem := typeconv.ElemOf(from.OID)
	switch {
	case v.IsNull():
		return jump{}, pgerr.New(pgerr.NullValueNotAllowed, "FOREACH expression must not be null")
	case elem == 0:
		return jump{}, pgerr.New(pgerr.DatatypeMismatch, "FOREACH expression must yield an array, not type %s", types.FormatType(from.OID, -1))
	}
	a, err := types.DecodeArray(v.Bytes)
	if err != nil {
		return jump{}, err
	}
	if s.slice > len(a.Dims) {
		return jump{}, pgerr.New(pgerr.ArraySubscriptError, "slice dimension (%d) is out of the valid range 0..%d", s.slice, len(a.Dims))
	}
	if v := c.variables[s.to[0].variable]; s.to[0].field == "" {
		if array := len(s.to) == 1 && !v.record && typeconv.ElemOf(v.typ.OID) != 0; s.slice > 0 && !array {
			return jump{}, pgerr.New(pgerr.DatatypeMismatch, "FOREACH ... SLICE loop variable must be of an array type")
		} else if s.slice == 0 && array {
			return jump{}, pgerr.New(pgerr.DatatypeMismatch, "FOREACH loop variable must not be of an array type")
		}
	}
	t, size := Type{elem, from.Typmod}, 1
	if s.slice > 0 {
		t = from
		for _, d := range a.Dims[max(len(a.Dims)-s.slice, 0):] {
			size *= int(d.Len)
		}
	}
	defer c.setFound(len(a.Elems) > 0)
	for i := 0; i < len(a.Elems); i += size {
		item := a.Elems[i]
		if s.slice > 0 {
			part := types.Array{Dims: a.Dims[len(a.Dims)-s.slice:], Elems: a.Elems[i : i+size]}
			item = part.Value()
		}
		if err := c.spread(ctx, s.to, item, t); err != nil {
			return jump{}, err
		}
		if ends, out, err := c.turn(ctx, s.body, s.name); ends {
			return out, err
		}
	}
	return jump{}, nil
}

// spread gives one variable a value, and several the fields of a row.
func (c *call) spread(ctx context.Context, to []target, v types.Value, from Type) error {
	switch {
	case len(to) == 1:
		return c.set(ctx, to[0], &v, from)
	case v.IsNull():
		return c.store(ctx, to, nil, nil)
	case !types.IsRow(from.OID):
		return pgerr.New(pgerr.DatatypeMismatch, "cannot assign non-composite value to a row variable")
	}
	fields, row, err := readRecord(v)
	if err != nil {
		return err
	}
	return c.store(ctx, to, fields, row)
}
