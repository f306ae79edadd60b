package txn

import (
	"cmp"
	"context"
	"time"

	"polyreme/pgsql/types"
)

// An Input bounds the work on what a client has sent: parsing, planning, and reading constants and parameters. The results
// can be far larger than the text, and the work may come before the statement has the context of Limit.
type Input struct {
	client *Client
	ctx    context.Context
	began  time.Time // of the first question, since short work needs no clock
	meter  types.Meter
	env    types.Env
}

// Begin makes the Input ready for other work, and returns it.
func (in *Input) Begin(ctx context.Context, c *Client) *Input {
	in.client, in.ctx, in.began = c, ctx, time.Time{}
	return in
}

// Interrupted returns the error with which the work has to end. The parser and the planner ask for every few hundred nodes.
func (in *Input) Interrupted() error {
	const nodesBytes = 64 << 10
	if limit := in.client.settings.StatementTimeout; in.began.IsZero() {
		in.began = time.Now()
	} else if limit > 0 && time.Since(in.began) > limit {
		return errStatementTimeout()
	}
	return cmp.Or(context.Cause(in.ctx), in.client.memory.Admit(nodesBytes))
}

// Metered returns a copy of env in which long input asks Interrupted. The copy is valid until the next call.
func (in *Input) Metered(env *types.Env) *types.Env {
	if in.meter.More == nil {
		in.meter.More = func() (int64, error) { return workPortion, in.Interrupted() }
	}
	in.env, in.meter.Memory = *env, in.client.memory
	in.env.Meter = &in.meter
	return &in.env
}
