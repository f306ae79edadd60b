package archive

import (
	"context"
	"errors"
)

// What a cluster and its standby tell each other
//
// They share nothing but the archive. A cluster that has stopped its writes leaves the object "handover" with its last position.
// A standby that is promoted says so in the label, which the old cluster reads before each write anyway. Each writes its own
// word before it reads the other's, so a promotion and the end of a handover cannot both go unnoticed.

const handoverName = "handover"

// HandOver says that the cluster has written nothing after a position, and will not.
func (a *Archive) HandOver(ctx context.Context, last Position) error {
	return a.putJSON(ctx, handoverName, last)
}

// TakeBack withdraws that.
func (a *Archive) TakeBack(ctx context.Context) error { return a.remove(ctx, []string{handoverName}) }

// Handover returns the position of HandOver, or zero.
func (a *Archive) Handover(ctx context.Context) (last Position, err error) {
	if err := a.getJSON(ctx, handoverName, &last); !errors.Is(err, ErrDamaged) {
		return last, err
	}
	return Position{}, nil
}

// SetPromoted says whether a standby of the archive has become a cluster of its own.
func (a *Archive) SetPromoted(ctx context.Context, promoted bool) error {
	return a.changeLabel(ctx, func(l *label) { l.Promoted = promoted })
}

// Promoted tells what the label said of that when it was read last. It makes no request.
func (a *Archive) Promoted() bool { return a.promoted.Load() }

// StillPromoted reads the label anew for that.
func (a *Archive) StillPromoted(ctx context.Context) (bool, error) {
	err := a.retry(ctx, func() error { return a.checkLabel(ctx) })
	return err == nil && a.Promoted(), err
}

// Beyond plans the way from a position to the end of the log. If there is no step on that way, it returns the newest state after
// the position, or nil.
func (a *Archive) Beyond(ctx context.Context, reached Position) (p Plan, later *Listed, err error) {
	if p, err = a.PlanFrom(ctx, Listed{Position: reached}, Target{}); err != nil || len(p.Segments) > 0 {
		return p, nil, err
	}
	later, err = a.StateAfter(ctx, reached)
	return p, later, err
}

// StateAfter returns the newest state if that is after a position, or nil.
func (a *Archive) StateAfter(ctx context.Context, p Position) (*Listed, error) {
	states, err := a.list(ctx, stateFolder, p.Index+1)
	if len(states) == 0 {
		return nil, err
	}
	return &states[len(states)-1], nil
}
