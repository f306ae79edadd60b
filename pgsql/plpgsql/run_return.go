package plpgsql

import (
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// result is what a call has given so far: by RETURN one value, by RETURN NEXT and QUERY rows.
type result struct {
	datum
	columns []Field // of the rows, where the signature does not say
	rows    [][]types.Value
	size    int64 // bytes of them
}

// datum is a value, or a row where its type is record.
type datum struct {
	value  types.Value
	typ    Type
	fields []Field
	row    []types.Value // nil where it is NULL
}

func (d *datum) isRow() bool  { return types.IsRow(d.typ.OID) }
func (d *datum) isNull() bool { return d.row == nil && d.value.IsNull() }

// datum computes what RETURN has behind it.
func (c *call) datum(ctx context.Context, r *returned) (d datum, err error) {
	if r.variable < 0 {
		d.value, d.typ, err = c.evaluate(ctx, r.value)
	} else if v := c.variables[r.variable]; v.record {
		return c.values[r.variable].datum(), nil
	} else {
		d.value, d.typ = *c.values[r.variable].packed(), v.typ
	}
	if err == nil && d.isRow() && !d.value.IsNull() {
		d.fields, d.row, err = readRecord(d.value)
	}
	return d, err
}

// datum is the row that a record has.
func (at *value) datum() (d datum) {
	d.typ = Type{types.RecordOID, -1}
	if at.given {
		d.fields, d.row = at.shape.fields, slices.Clone(at.fields)
	}
	return d
}

func errNoRow() error {
	return pgerr.New(pgerr.DatatypeMismatch, "cannot return non-composite value from function returning composite type")
}

// returns is RETURN.
func (c *call) returns(ctx context.Context, s *returnStatement) (err error) {
	if s.variable < 0 && s.value == nil {
		return nil
	}
	if c.result.datum, err = c.datum(ctx, &s.returned); err != nil {
		return err
	}
	if c.givesRow() && !c.result.isNull() && !c.result.isRow() {
		return errNoRow()
	}
	return nil
}

// given is what the caller gets of a function that ended by a jump, or without one.
func (c *call) given(j jump) (*Returned, error) {
	switch {
	case c.ReturnsSet:
		return c.takeRows(), nil
	case len(c.out) > 0:
		fields, row := c.fields(), c.outs()
		got := &Returned{Fields: fields, Rows: [][]types.Value{c.outColumns()}, Value: row[0]}
		if len(row) > 1 {
			got.Value = makeRecord(fields, row)
		}
		return got, nil
	case c.isVoid() && c.sql:
		return &Returned{}, nil
	case c.isVoid():
		return &Returned{Value: types.TextValue("")}, nil
	case j.kind != returns:
		return nil, c.tell(pgerr.New(pgerr.FunctionExecutedNoReturnStatement, "control reached end of function without RETURN"), "PL/pgSQL function "+c.Name)
	}
	v, err := c.single(&c.result.datum)
	if err != nil {
		return nil, c.tell(pgerr.From(err), c.during("while casting return value to function's return type"))
	}
	got := &Returned{Value: v}
	if c.givesRow() {
		if got.Fields = c.fields(); got.Fields == nil {
			got.Fields, got.records = c.result.fields, c
		}
		if c.result.row == nil {
			c.result.row = make([]types.Value, len(got.Fields))
		}
		got.Rows = [][]types.Value{c.result.row}
	}
	return got, nil
}

// takeRows takes those that a set has so far.
func (c *call) takeRows() *Returned {
	got := &Returned{Fields: c.fields(), Rows: c.result.rows}
	if got.Fields == nil {
		got.Fields, got.records = c.result.columns, c
	}
	if c.Packed {
		for i, row := range got.Rows {
			got.Rows[i] = []types.Value{makeRecord(c.Row, row)}
		}
	}
	c.result.rows, c.result.size = nil, 0
	return got
}

// RowsAs returns the rows for a query whose column definition list has the fields of the stored row
// defined; 42804 where theirs are others. Without a list, each row of type record is one value.
func (r *Returned) RowsAs(defined []byte) ([][]types.Value, error) {
	if r.records == nil {
		return r.Rows, nil
	}
	want, nulls, err := readRecord(types.TextBytes(defined))
	rows := slices.Clone(r.Rows)
	for i := 0; i < len(rows) && err == nil; i++ {
		switch {
		case len(want) == 0:
			rows[i] = []types.Value{makeRecord(r.Fields[:len(rows[i])], rows[i])}
		case len(rows[i]) == 0:
			rows[i] = nulls
		case r.records.sql:
			rows[i], err = r.records.fit(r.Fields, rows[i], want)
		default:
			err = match(r.Fields, want, "returned record type does not match expected record type")
		}
	}
	return rows, err
}

// columnsAre notes the columns of rows of a set whose signature does not say them: all have the same.
func (c *call) columnsAre(fields []Field) error {
	if c.result.columns == nil {
		c.result.columns = fields
		return nil
	}
	return match(fields, c.result.columns, "returned record type does not match expected record type")
}

// single makes the value of RETURN one of the result's type.
func (c *call) single(d *datum) (types.Value, error) {
	switch {
	case d.isNull():
		return types.Value{}, nil
	case !c.givesRow() && d.isRow():
		return c.convert(makeRecord(d.fields, d.row), d.typ, c.Result)
	case !c.givesRow():
		return c.convert(d.value, d.typ, c.Result)
	case c.Row == nil:
		return makeRecord(d.fields, d.row), nil
	}
	if err := match(d.fields, c.Row, "returned record type does not match expected record type"); err != nil {
		return types.Value{}, err
	}
	return makeRecord(c.Row, d.row), nil
}

// match compares the columns of a row with those that are expected. (convert_tuples_by_position)
func match(got, want []Field, message string) error {
	for i := range min(len(got), len(want)) {
		g, w := got[i].Type, want[i].Type
		if g.OID == types.UnknownOID {
			g.OID = types.TextOID
		}
		if g.OID != w.OID || w.Typmod >= 0 && g.Typmod != w.Typmod {
			return pgerr.New(pgerr.DatatypeMismatch, "%s", message).WithDetail("Returned type %s does not match expected type %s in column %d.",
				types.FormatType(g.OID, g.Typmod), types.FormatType(w.OID, w.Typmod), i+1)
		}
	}
	if len(got) != len(want) {
		return pgerr.New(pgerr.DatatypeMismatch, "%s", message).
			WithDetail("Number of returned columns (%d) does not match expected column count (%d).", len(got), len(want))
	}
	return nil
}

// outs are the values of the OUT arguments.
func (c *call) outs() []types.Value {
	row := make([]types.Value, len(c.out))
	for i, number := range c.out {
		row[i] = *c.values[number].packed()
		if at := &c.values[number]; c.variables[number].record && at.given {
			row[i] = makeRecord(at.shape.fields, at.fields)
		}
	}
	return row
}

// outColumns are the OUT arguments as a row of the result. The only one of a function has its fields there, if it is a row.
func (c *call) outColumns() []types.Value {
	if c.Row == nil {
		return c.outs()
	}
	return slices.Clone(c.values[c.out[0]].fields)
}

// add adds a row to the result.
func (c *call) add(row []types.Value) error {
	c.result.rows = append(c.result.rows, row)
	if c.result.size += types.Footprint(row); c.result.size > c.host.Room() {
		return c.host.Take(c.takeRows())
	}
	return nil
}

func (c *call) returnNext(ctx context.Context, s *returnNext) error {
	if len(c.out) > 0 {
		return c.add(c.outColumns())
	}
	d, err := c.datum(ctx, &s.returned)
	if err != nil {
		return err
	}
	want := c.fields()
	switch {
	case !c.givesRow() && d.isRow():
		return pgerr.New(pgerr.DatatypeMismatch, "wrong result type supplied in RETURN NEXT")
	case !c.givesRow():
		v, err := c.convert(d.value, d.typ, c.Result)
		if err != nil {
			return err
		}
		return c.add([]types.Value{v})
	case d.isNull():
		return c.add(make([]types.Value, len(want)))
	case !d.isRow():
		return errNoRow()
	case want == nil:
		if err := c.columnsAre(d.fields); err != nil {
			return err
		}
		return c.add(d.row)
	}
	message := "returned record type does not match expected record type"
	if s.variable >= 0 {
		message = "wrong record type supplied in RETURN NEXT"
	}
	if err := match(d.fields, want, message); err != nil {
		return err
	}
	return c.add(d.row)
}

func (c *call) returnQuery(ctx context.Context, s *returnQuery) error {
	got, e, err := c.source(ctx, &s.query, ManyRows)
	if err != nil {
		return err
	}
	defer got.close()
	if got.Fields == nil {
		command, _, _ := strings.Cut(strings.TrimSpace(e.text), " ")
		if strings.EqualFold(command, "select") { // no other gives no rows
			command = "SELECT INTO"
		}
		return pgerr.New(pgerr.SyntaxError, "%s query does not return tuples", strings.ToUpper(command))
	}
	if want := c.fields(); want == nil {
		err = c.columnsAre(got.Fields)
	} else {
		err = match(got.Fields, want, "structure of query does not match function result type")
	}
	if err != nil {
		return c.explain(err, e)
	}
	var count int64
	err = got.each(func(row []types.Value) error {
		for i, f := range got.Fields {
			row[i] = types.WithOwnBlanks(f.Type.OID, f.Type.Typmod, row[i])
		}
		count++
		return c.add(row)
	})
	c.counted(count)
	return err
}
