package sequence

import (
	"context"
	crand "crypto/rand"
	"time"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Log orders entries.
type Log interface {
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
}

// Draw draws n values of a sequence through the log, at a time.
func Draw(ctx context.Context, log Log, now time.Time, oid uint32, n int, limit time.Duration) ([]int64, error) {
	op := sqlfsm.Draw(oid, int64(n))
	op.Returns = true
	result, err := apply(ctx, log, now, op, limit)
	if err != nil {
		return nil, err
	}
	values, rows := make([]int64, 0, n), result.Rows
	for row := make([]types.Value, 1); ; {
		more, err := rows.Next(row)
		if err != nil || !more {
			return values, err
		}
		values = append(values, row[0].Int64())
	}
}

// Set is setval through the log, at a time.
func Set(ctx context.Context, log Log, now time.Time, oid uint32, value int64, called bool, limit time.Duration) error {
	_, err := apply(ctx, log, now, raftlog.Operation{
		Kind:   raftlog.OpSetValue,
		Params: []types.Value{types.IntValue(int64(oid)), types.IntValue(value), types.BoolValue(called)},
	}, limit)
	return err
}

// apply has the log apply an operation on a sequence.
func apply(ctx context.Context, log Log, now time.Time, op raftlog.Operation, limit time.Duration) (raftlog.StatementResult, error) {
	moment := raftlog.Moment{Time: raftlog.Microseconds(now)}
	crand.Read(moment.Seed[:])
	result, _, err := log.ProposeWithin(ctx, &raftlog.Entry{Moment: moment, Operations: []raftlog.Operation{op}}, limit)
	switch {
	case pgerr.Code(err) == pgerr.TransactionResolutionUnknown: // drawn or not, nobody was given them
		err = pgerr.New(pgerr.CannotConnectNow, "the sequence could not be reached").
			WithDetail("No majority of the nodes could be asked.")
	case err != nil:
	case result.Err != nil && ctx.Err() != nil:
		err = context.Cause(ctx)
	case result.Err != nil:
		err = result.Err
	case result.Status != raftlog.Applied || len(result.Statements) != 1:
		err = pgerr.New(pgerr.SerializationFailure, "the sequence could not be reached").WithHint("Try again.")
	default:
		return result.Statements[0], nil
	}
	return raftlog.StatementResult{}, err
}
