package restore

import (
	"context"
	"errors"
	"fmt"

	"polyreme/archive"
	"polyreme/sqlfsm/databases"
)

// ErrGap is within the error of Follow where the archive goes on, and its log does not lead there.
var ErrGap = errors.New("the archive has a gap")

// Begin lays down the newest state that is whole, and returns the position that the databases have.
func (j *Job) Begin(ctx context.Context) (reached archive.Position, err error) {
	newest, err := j.Archive.StateAfter(ctx, archive.Position{})
	if err != nil {
		return reached, err
	} else if newest == nil {
		return reached, errors.New("the archive has no base backup yet")
	}
	_, err = j.WithDetours(ctx, archive.Plan{State: *newest, Reaches: newest.Position}, func(state *archive.State, plan archive.Plan) (err error) {
		reached, err = j.Cluster(ctx, state, plan)
		return err
	})
	return reached, err
}

// Follow applies all log that the archive has after a position to databases which are open, and returns how far they have come.
// That holds also with an error, unless the error is ErrDiffers or the machine's fault.
func (j *Job) Follow(ctx context.Context, m *databases.Machine, reached archive.Position) (archive.Position, error) {
	plan, later, err := j.Archive.Beyond(ctx, reached)
	if err != nil {
		return reached, err
	}
	if len(plan.Segments) > 0 {
		if reached, err = j.replay(ctx, m, plan, all); err != nil { // Entries may have been read, and not applied.
			reached.Index = min(reached.Index, max(plan.State.Index, m.AppliedIndex()))
		}
		if errors.Is(err, archive.ErrDamaged) {
			return reached, fmt.Errorf("%w after log position %d: %w", ErrGap, reached.Index, err)
		} else if err != nil {
			return reached, err
		}
		reached.Index = plan.Reaches.Index // The last entries may be raft's own.
	}
	if later != nil || plan.LogEnd.Index > reached.Index {
		return reached, fmt.Errorf("%w after log position %d", ErrGap, reached.Index)
	}
	return reached, nil
}
