package session

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// portal is a txn.Portal as the protocol sees it.
type portal struct {
	txn.Portal
	statement *prepared // it came from, or nil
	executes  *portal   // of EXECUTE: that of the prepared statement, whose rows it has; else nil
	formats   []int16   // of the result
	plain     bool      // it is of a simple query: the columns are sent with the rows

	// dropped is called at each row that the portal's caller does not keep. It is nil but for EXPLAIN (SERIALIZE).
	dropped func()
	// catalogRows counts the rows that a write to a system catalog has found.
	catalogRows int64

	started  bool
	level    int  // how many savepoints there were at Bind
	resumed  bool // an earlier Execute has sent rows
	finished bool
	failed   bool
	running  bool      // Execute is at work on it
	tracked  time.Time // since when pg_stat_statements waits for its end, or zero
}

// encoders are those of the columns in the formats of Bind.
func (p *portal) encoders() []types.Encoder {
	switch {
	case p.Plan.Result == nil:
		return nil
	case len(p.formats) == 0:
		return p.Plan.Encode[pgwire.FormatText]
	case len(p.formats) == 1:
		return p.Plan.Encode[p.formats[0]]
	}
	mixed := make([]types.Encoder, len(p.Plan.Result))
	for i := range mixed {
		mixed[i] = p.Plan.Encode[p.formats[i]][i]
	}
	return mixed
}

// keepPlan has the prepared statement go on with the plan that its portal has now, unless that is for one run.
func (p *portal) keepPlan() {
	if p.statement != nil && p.Plan != nil && p.Plan.Kind != plan.Utility && p.Plan.Families == nil && p.Plan.Gone == nil {
		p.statement.plan = p.Plan
	}
}

// Bind implements pgwire.Session.
func (s *Session) Bind(ctx context.Context, m *pgproto3.Bind, r *pgwire.Reply) error {
	s.followLevel(ctx)
	s.timeBatch()
	if err := s.bind(ctx, m); err != nil {
		return s.failBatch(ctx, err)
	}
	return nil
}

func (s *Session) bind(ctx context.Context, m *pgproto3.Bind) error {
	st, err := s.statement(m.PreparedStatement)
	if err != nil {
		return err
	}
	if name := m.DestinationPortal; name != "" && (s.portals[name] != nil || s.cursors[name] != nil) {
		return pgerr.New(pgerr.DuplicateCursor, "cursor %q already exists", m.DestinationPortal)
	}
	if st.plan != nil {
		if err := s.client.Refusal(st.plan.Raw.Stmt); err != nil {
			return err
		}
	}
	p := &portal{Portal: txn.Portal{Plan: st.plan, Fixed: true}, statement: st}
	if st.plan == nil {
		s.setPortal(m.DestinationPortal, p)
		return nil
	}
	cat, err := s.catalogFor(ctx, st.plan)
	if err == nil {
		err = s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) error {
			if err := s.revalidate(ctx, p, cat); err != nil {
				return err
			}
			return s.bindParams(ctx, p, m)
		})
	}
	if err != nil {
		return err
	}
	columns := len(p.Plan.Result)
	if n := len(m.ResultFormatCodes); n > 1 && n != columns {
		return pgerr.New(pgerr.ProtocolViolation, "bind message has %d result formats but query has %d columns", n, columns)
	}
	for _, f := range m.ResultFormatCodes {
		if f != pgwire.FormatText && f != pgwire.FormatBinary {
			return pgerr.New(pgerr.InvalidParameterValue, "unsupported format code: %d", f)
		}
	}
	if len(m.ResultFormatCodes) > 0 {
		p.formats = append([]int16(nil), m.ResultFormatCodes...)
	}
	st.count(s.client.Settings())
	s.setPortal(m.DestinationPortal, p)
	return nil
}

func (s *Session) setPortal(name string, p *portal) {
	if old := s.portals[name]; old != nil {
		old.Close()
	}
	if tx := s.client.Tx(); tx != nil {
		p.level = tx.Savepoints()
	}
	s.portals[name] = p
}

// dropPortalsAfter ends those that were bound after the first savepoints of the block.
func (s *Session) dropPortalsAfter(savepoints int) {
	for name, p := range s.portals { // in any order: each for itself
		if p.level > savepoints {
			s.ClosePortal(name)
		}
	}
}

// bindParams decodes the parameter values into storage form.
func (s *Session) bindParams(ctx context.Context, p *portal, m *pgproto3.Bind) error {
	want := p.Plan.Params
	if n := len(m.ParameterFormatCodes); n > 1 && n != len(m.Parameters) {
		return pgerr.New(pgerr.ProtocolViolation, "bind message has %d parameter formats but %d parameters", n, len(m.Parameters))
	}
	if len(m.Parameters) != len(want) {
		return pgerr.New(pgerr.ProtocolViolation, "bind message supplies %d parameters, but prepared statement %q requires %d",
			len(m.Parameters), m.PreparedStatement, len(want))
	}
	if len(want) == 0 {
		return nil
	}
	size := 0
	for _, v := range m.Parameters {
		size += len(v)
	}
	var memory []byte
	if !pgwire.Lasts(size) {
		memory = make([]byte, 0, size)
	}
	p.Params = make([]types.Value, len(want))
	env := s.input.Begin(ctx, s.client).Metered(s.client.ValueEnv(p.Plan.Catalog))
	for i, data := range m.Parameters {
		if data == nil {
			continue
		}
		own := slices.Clip(data)
		if at := len(memory); memory != nil {
			memory = append(memory, data...)
			own = slices.Clip(memory[at:])
		}
		var err error
		f := pgwire.FormatOf(m.ParameterFormatCodes, i)
		if from := s.client.Settings().Encoding; from.Converts() {
			if own, err = convert(from.Decode, want[i], f, own); err != nil {
				return err
			}
		}
		switch f {
		case pgwire.FormatText:
			if err = types.CheckUTF8(own); err == nil {
				p.Params[i], err = types.ParseText(want[i], -1, own, env)
			}
		case pgwire.FormatBinary:
			p.Params[i], err = types.ParseBinary(want[i], -1, own, env)
			if pgerr.Code(err) == pgerr.InvalidBinaryRepresentation {
				err = pgerr.New(pgerr.InvalidBinaryRepresentation, "incorrect binary data format in bind parameter %d", i+1)
			}
		default:
			err = pgerr.New(pgerr.InvalidParameterValue, "unsupported format code: %d", f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// DescribePortal implements pgwire.Session.
func (s *Session) DescribePortal(ctx context.Context, name string, r *pgwire.Reply) error {
	p, err := s.portal(name)
	if err != nil {
		return s.failBatch(ctx, err)
	}
	p.Fixed = true
	if p.Plan == nil {
		r.NoData()
		return nil
	}
	s.describe(p, r)
	return nil
}

// ClosePortal implements pgwire.Session.
func (s *Session) ClosePortal(name string) error {
	if p := s.portals[name]; p != nil {
		p.Close()
		delete(s.portals, name)
	}
	s.cursors.close(name)
	return nil
}

func (s *Session) portal(name string) (*portal, error) {
	if p, ok := s.portals[name]; ok {
		return p, nil
	}
	if c, ok := s.cursors[name]; ok {
		return c.portal(), nil
	}
	return nil, pgerr.New(pgerr.InvalidCursorName, "portal %q does not exist", name)
}

// Execute implements pgwire.Session.
func (s *Session) Execute(ctx context.Context, name string, rowsMax uint32, last bool, r *pgwire.Reply) error {
	p, err := s.portal(name)
	if err == nil {
		if p.statement != nil {
			s.begins(p.statement.sql)
		}
		limited, done := s.client.LimitSince(ctx, s.timeBatch())
		if rows, ok := p.Rows.(*cursorRows); ok {
			rows.ctx = limited
		}
		if p.started && p.Plan != nil {
			err = s.client.Refusal(p.Plan.Raw.Stmt)
		}
		if err == nil && (p.failed || p.finished && p.Plan.Result == nil) {
			err = errCannotRun(name)
		} else if err == nil {
			p.running = true
			err = txn.Failure(limited, s.execute(limited, p, int64(rowsMax), last, r))
			p.running, p.failed = false, err != nil
			if p.statement != nil && s.portals[name] != p { // It has ended with its transaction, and may have rows left.
				p.Close()
			}
			s.pipelined = p.Plan != nil && !isTransactionControl(p.Plan.Raw.Stmt)
		}
		if p.finished || err != nil {
			s.batchBegan = time.Time{}
		}
		done()
	}
	if err != nil {
		return s.failBatch(ctx, err)
	}
	return nil
}

// execute runs a portal up to rowsMax rows, 0 for all.
func (s *Session) execute(ctx context.Context, p *portal, rowsMax int64, last bool, r *pgwire.Reply) (err error) {
	if p.Plan == nil {
		r.EmptyQueryResponse()
		return nil
	}
	if p.finished {
		s.complete(p, 0, r)
		return nil
	}
	if !p.started {
		defer s.statementEnded(ctx, p, s.statementBegan(p), &err)
		p.started = true
		if err := s.announce(ctx, p, r); err != nil {
			p.finished = true
			return err
		}
		done, err := s.run(ctx, p, rowsMax, last, r)
		p.keepPlan()
		if err != nil || done {
			p.finished = true
			return err
		}
	}
	return s.sendRows(ctx, p, rowsMax, r)
}
