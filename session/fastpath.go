package session

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// FunctionCall implements pgwire.Session: it is a query of the one call.
// https://www.postgresql.org/docs/15/protocol-flow.html#PROTOCOL-FLOW-FUNCTION-CALL
func (s *Session) FunctionCall(ctx context.Context, m *pgproto3.FunctionCall, r *pgwire.Reply) error {
	limited, done := s.client.Limit(ctx)
	defer done()
	result, err := s.fastPath(limited, m, r)
	if err != nil {
		err = s.failBatch(limited, err)
	}
	if err = cmp.Or(err, s.Sync(ctx, r)); err == nil {
		r.FunctionCallResponse(result)
	}
	return err
}

// fastPath returns the result after its length.
func (s *Session) fastPath(ctx context.Context, m *pgproto3.FunctionCall, r *pgwire.Reply) ([]byte, error) {
	p, err := s.planFastPath(ctx, m)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	bound := &pgproto3.Bind{Parameters: m.Arguments}
	for _, format := range m.ArgFormatCodes {
		bound.ParameterFormatCodes = append(bound.ParameterFormatCodes, int16(format))
	}
	if err := s.bindParams(ctx, p, bound); err != nil {
		return nil, err
	}
	if _, err := s.run(ctx, p, 1, false, r); err != nil {
		return nil, err
	}
	txn.Watch(ctx, p.Rows)
	defer txn.Unwatch(p.Rows)
	if _, err := p.Rows.Next(); err != nil {
		return nil, err
	}
	result := pgwire.AppendValue(nil, p.encoders()[0], p.Rows.Column(0), s.client.ValueEnv(p.Plan.Catalog))
	return encodeLast(r.Encoding, p.Plan.Result[0].Type, p.formats[0], result, 0)
}

func (s *Session) planFastPath(ctx context.Context, m *pgproto3.FunctionCall) (*portal, error) {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	f := builtin.FunctionByOID(types.OID(m.Function))
	if declared := cat.Function(m.Function); declared != nil {
		f = declared.Function
	}
	switch {
	case f == nil:
		return nil, errNoFunction(m.Function)
	case f.Kind != 'f' || f.ReturnsSet:
		return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot call function \"%s\" via fastpath interface", f.Name)
	case len(m.Arguments) != len(f.Args):
		return nil, pgerr.New(pgerr.ProtocolViolation, "function call message contains %d arguments but function requires %d", len(m.Arguments), len(f.Args))
	}
	args, declared := make([]string, len(f.Args)), make([]uint32, len(f.Args))
	for i, oid := range f.Args {
		args[i], declared[i] = "$"+strconv.Itoa(i+1), uint32(oid)
	}
	planned, err := s.plan(ctx, "SELECT "+catalog.QualifiedName(cmp.Or(f.Schema, "pg_catalog"), f.Name)+"("+strings.Join(args, ", ")+")", declared)
	return &portal{Portal: txn.Portal{Plan: planned}, formats: []int16{int16(min(m.ResultFormatCode, 1))}}, err
}
