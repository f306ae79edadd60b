package plpgsql

import (
	"context"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// command is a statement of a function in SQL. The last gives the result.
type command struct {
	place
	query *expression
	last  bool
}

// CompileSQL parses the body of a function in SQL. Its statements know the arguments by their
// numbers, and by their names where no column has them.
// https://www.postgresql.org/docs/15/xfunc-sql.html
func CompileSQL(s *Signature, body string, in Types) (_ *Function, err error) {
	p, err := newParser(s, body, in)
	if err != nil {
		return nil, err
	}
	defer p.recover(&err)
	p.scope.conflict = ast.ConflictColumn
	raws, err := s.syntax(in).Parse(body)
	if err != nil {
		return nil, err
	}
	list := make([]statement, len(raws))
	for i, raw := range raws {
		start := p.at
		for p.at < len(p.tokens)-1 && p.tok().Start < raw.End {
			p.at++
		}
		e := &expression{kind: functionBody, shown: body, text: body, raw: raw, scope: p.scope, mentioned: p.mentions(p.tokens[start:p.at])}
		list[i] = &command{place: place{line: i + 1}, query: e, last: i == len(raws)-1}
	}
	p.function.sql, p.function.body = true, &block{body: list}
	return p.function, nil
}

// syntax returns the options by which a body is parsed. The catalog keeps one with RETURN or BEGIN ATOMIC with standard strings.
func (s *Signature) syntax(in Types) parse.Options {
	opt := in.Options()
	opt.BackslashEscapes = opt.BackslashEscapes && s.atomic == nil
	return opt
}

// setOf runs the last statement of a function in SQL that returns a set.
func (c *call) setOf(ctx context.Context, query *expression) (err error) {
	if c.lazy != nil {
		c.lazy.result, err = c.run(ctx, query, LoopRows)
		return err
	}
	got, err := c.run(ctx, query, ManyRows)
	if err != nil {
		return err
	}
	defer got.close()
	want := c.fields()
	return got.each(func(row []types.Value) (err error) {
		if row, err = c.fit(got.Fields, row, want); err != nil {
			return err
		}
		return c.add(row)
	})
}

// command runs a statement of a function in SQL.
func (c *call) command(ctx context.Context, s *command) (jump, error) {
	if !s.last || c.isVoid() && len(c.out) == 0 {
		_, err := c.run(ctx, s.query, NoRows)
		return jump{}, err
	}
	if c.ReturnsSet {
		return jump{kind: returns}, c.setOf(ctx, s.query)
	}
	got, err := c.run(ctx, s.query, 1)
	if err != nil {
		return jump{}, err
	}
	for _, number := range c.out { // without a row they are NULL, whatever came in
		if err := c.put(ctx, target{variable: number}, &types.Value{}, c.variables[number].typ); err != nil {
			return jump{}, err
		}
	}
	want := c.fields()
	for _, row := range got.Rows {
		if (len(c.out) == 0 || c.Row != nil) && len(row) == 1 && row[0].IsNull() && types.IsRow(got.Fields[0].Type.OID) {
			break // it gives NULL, not a row of NULLs
		}
		if row, err = c.fit(got.Fields, row, want); err != nil {
			return jump{}, err
		}
		switch {
		case len(c.out) > 0:
			if err := c.setOuts(ctx, want, row); err != nil {
				return jump{}, err
			}
		case c.givesRow():
			fields := want
			if fields == nil {
				fields = c.result.columns
			}
			c.result.datum = datum{typ: Type{types.RecordOID, -1}, fields: fields, row: row}
		default:
			c.result.datum = datum{value: row[0], typ: want[0].Type}
		}
	}
	return jump{kind: returns}, nil
}

// setOuts gives the OUT arguments a row of the result: the reverse of outColumns.
func (c *call) setOuts(ctx context.Context, fields []Field, row []types.Value) error {
	if c.Row != nil {
		return c.setRow(c.out[0], fields, row)
	}
	for i, number := range c.out {
		if err := c.put(ctx, target{variable: number}, &row[i], fields[i].Type); err != nil {
			return err
		}
	}
	return nil
}

// fit makes a row of the last statement one of the result: its columns, or the row that its only
// column is. (check_sql_fn_retval)
func (c *call) fit(fields []Field, row []types.Value, want []Field) ([]types.Value, error) {
	if len(fields) == 1 && types.IsRow(fields[0].Type.OID) && c.givesRow() {
		if row[0].IsNull() {
			return make([]types.Value, len(want)), nil
		}
		var err error
		if fields, row, err = readRecord(row[0]); err != nil {
			return nil, err
		}
		if len(c.out) > 0 && len(row) != len(want) {
			return nil, pgerr.New(pgerr.DatatypeMismatch, "function return row and query-specified return row do not match").
				WithDetail("Returned row contains %d %s, but query expects %d.", len(row), map[bool]string{true: "attribute", false: "attributes"}[len(row) == 1], len(want))
		}
	}
	if want == nil {
		return row, c.columnsAre(fields)
	}
	if len(row) != len(want) {
		return nil, pgerr.New(pgerr.InvalidFunctionDefinition, "return type mismatch in function declared to return %s", types.FormatType(c.Result.OID, -1)).
			WithDetail("Final statement returns too %s columns.", map[bool]string{true: "many", false: "few"}[len(row) > len(want)])
	}
	fitted := make([]types.Value, len(row))
	for i, v := range row {
		var err error
		if fitted[i], err = c.convert(v, fields[i].Type, want[i].Type); err != nil {
			return nil, err
		}
	}
	return fitted, nil
}
