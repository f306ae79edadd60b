package session

import (
	"cmp"
	"context"
	"encoding/binary"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire"
	"polyreme/pgwire/copyfmt"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// copyOut sends the rows of a query or table.
func (s *Session) copyOut(ctx context.Context, p *portal, r *pgwire.Reply) error {
	query, c, err := s.copySource(ctx, p.Plan, p.Params)
	if err != nil {
		return err
	}
	defer query.Close()
	txn.Watch(ctx, query.Rows)
	defer txn.Unwatch(query.Rows)
	s.calls.uses.begin(query.Plan, query.Params)
	defer s.calls.uses.end()
	o := &copyOutput{columns: c.Columns, to: cmp.Or(c.Encoding, r.Encoding), options: copyOptions(c), env: s.client.ValueEnv(query.Plan.Catalog)}
	for _, column := range c.Columns {
		if c.Format == plan.CopyBinary {
			o.encoders = append(o.encoders, types.BinaryEncoder(column.Type, column.ValueMod()))
		} else {
			o.encoders = append(o.encoders, types.TextEncoder(column.Type, column.ValueMod()))
		}
	}
	r.CopyOut(wireFormat(c), len(c.Columns))
	o.begin(c, r)
	var n, sent int64
	for {
		if n%copyReportRows == 0 {
			s.reportCopy(c, sent, n)
		}
		more, err := query.Rows.Next()
		if err != nil {
			return err
		}
		if !more {
			break
		}
		if err := o.row(query.Rows); err != nil {
			return err
		}
		r.CopyData(o.buf)
		n, sent = n+1, sent+int64(len(o.buf))
		if err := r.Err(); err != nil {
			return err
		}
	}
	if c.Format == plan.CopyBinary {
		r.CopyData(copyfmt.AppendTrailer(o.start()))
	}
	r.CopyDone()
	r.CommandCompleteCount("COPY", n)
	return nil
}

// copySource starts what gives the rows of COPY TO, and returns it with the plan of COPY that fits it.
func (s *Session) copySource(ctx context.Context, p *plans.Plan, params []types.Value) (*txn.Portal, *plan.CopyPlan, error) {
	if !p.Copy.Writes {
		query := &txn.Portal{Plan: p, Params: params}
		err := s.client.Read(ctx, query)
		return query, query.Plan.Copy, err
	}
	raw := p.Raw
	raw.Stmt = raw.Stmt.(*ast.CopyStmt).Query
	inner, err := s.planRaw(ctx, raw, p.Text, nil, p.Catalog)
	if err != nil {
		return nil, nil, err
	}
	write := &txn.Portal{Plan: inner, Fixed: true}
	return write, p.Copy, s.client.Query(ctx, write)
}

// copyOutput formats rows.
type copyOutput struct {
	columns  []plan.Column
	to       *charset.Encoding
	options  copyfmt.Options
	encoders []types.Encoder
	env      *types.Env
	buf      []byte
	header   []byte // of the binary format: it goes into one message with the first row
	field    []byte
}

// start empties buf for a row.
func (o *copyOutput) start() []byte {
	o.buf = append(o.buf[:0], o.header...)
	o.header = nil
	return o.buf
}

// begin makes what comes before the rows.
func (o *copyOutput) begin(c *plan.CopyPlan, r *pgwire.Reply) {
	switch {
	case c.Format == plan.CopyBinary:
		o.header = copyfmt.AppendHeader(nil)
	case c.Header:
		for i, column := range c.Columns {
			if i > 0 {
				o.buf = append(o.buf, o.options.Delimiter)
			}
			if c.Format == plan.CopyCSV {
				plain := o.options
				plain.ForceQuote = nil
				o.buf = copyfmt.AppendCSV(o.buf, []byte(column.Name), i, len(c.Columns) == 1, &plain)
			} else {
				o.buf = copyfmt.AppendText(o.buf, []byte(column.Name), &o.options)
			}
		}
		r.CopyData([]byte(o.to.Message(string(o.buf) + "\n")))
	}
}

// row formats one row into buf.
func (o *copyOutput) row(source txn.Rows) (err error) {
	o.buf = o.start()
	if o.options.Format == copyfmt.Binary {
		o.buf = binary.BigEndian.AppendUint16(o.buf, uint16(len(o.encoders)))
		for i, encode := range o.encoders {
			at := len(o.buf)
			if o.buf, err = encodeLast(o.to, o.columns[i].Type, pgwire.FormatBinary, pgwire.AppendValue(o.buf, encode, source.Column(i), o.env), at); err != nil {
				return err
			}
		}
		return nil
	}
	for i, encode := range o.encoders {
		if i > 0 {
			o.buf = append(o.buf, o.options.Delimiter)
		}
		var field []byte
		if v := source.Column(i); v.Kind != types.Null {
			if o.field == nil {
				o.field = make([]byte, 0, 64)
			}
			o.field = encode(o.field[:0], v, o.env)
			field = o.field
		}
		if o.options.Format == copyfmt.CSV {
			o.buf = copyfmt.AppendCSV(o.buf, field, i, len(o.encoders) == 1, &o.options)
		} else {
			o.buf = copyfmt.AppendText(o.buf, field, &o.options)
		}
	}
	o.buf, err = o.to.Encode(append(o.buf, '\n'))
	return err
}
