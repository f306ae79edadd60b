package archive

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Target says how far a restore goes, by one of its fields. The zero value is as far as there is.
type Target struct {
	Time   time.Time   `json:"time,omitzero"`   // all that was committed up to then
	Before Transaction `json:"before,omitzero"` // all before this one
	Point  string      `json:"point,omitzero"`  // all before the newest restore point of that name
}

// String says it as the end of a sentence.
func (t Target) String() string {
	switch {
	case t.Point != "":
		return fmt.Sprintf("the restore point %q", t.Point)
	case t.Before.Index != 0:
		return "the moment before transaction " + t.Before.String()
	case !t.Time.IsZero():
		return FormatTime(t.Time)
	}
	return "the newest moment"
}

// isNewest tells that the target sets no limit.
func (t Target) isNewest() bool { return t.Before.Index == 0 && t.Time.IsZero() }

// admits tells that a state has nothing beyond the target.
func (t Target) admits(state Position) bool {
	return t.isNewest() || state.Index < t.Before.Index || !t.Time.IsZero() && !state.Time.After(t.Time)
}

// within tells that nothing after a position is needed for the target.
func (t Target) within(p Position) bool {
	return t.Before.Index != 0 && p.Index >= t.Before.Index || !t.Time.IsZero() && !p.Time.Before(t.Time)
}

// Plan is the way to a target: a state, and the log after it.
type Plan struct {
	Target   Target // with Before for a restore point
	State    Listed
	Segments []Listed
	Reaches  Position // by all of these
	LogEnd   Position // of the last segment that was looked at, which may be beyond a gap
	Notices  []string // what the operator should know
}

// ErrLogGoesOn is within the error of Plan where the newest writes in the archive cannot be reached from any state.
var ErrLogGoesOn = errors.New("the log in the archive goes on")

var errNoState = errors.New("the archive has no base backup yet, so nothing can be restored from it")

// Plan finds the way to a target, from the names of the objects. For a time it also reads the segment that has it.
func (a *Archive) Plan(ctx context.Context, t Target) (p Plan, err error) {
	if t.Point != "" {
		if t.Before, err = a.findPoint(ctx, t.Point); err != nil {
			return p, err
		}
	}
	states, err := a.States(ctx)
	if err != nil {
		return p, err
	} else if len(states) == 0 {
		return p, errNoState
	}
	if !t.Time.IsZero() && !t.admits(states[0].Position) {
		if p, found, err := a.planKept(ctx, t); found || err != nil {
			return p, err
		}
	}
	m := moment{limit: math.MaxInt64}
	if !t.Time.IsZero() {
		if m, err = a.findMoment(ctx, t.Time, states[0].Position); err != nil {
			return p, err
		}
	}
	at := len(states) - 1
	for at >= 0 && (!t.admits(states[at].Position) || states[at].Index >= m.limit) {
		at--
	}
	if at < 0 {
		return p, a.outside(ctx, t)
	}
	if p, err = a.PlanFrom(ctx, states[at], t); err != nil {
		return p, err
	}
	if m.notice != "" {
		p.Notices = []string{m.notice}
	}
	// A later state of the same index proves that nothing has happened up to its time.
	proves := func(s Listed) bool { return s.Index == p.Reaches.Index && t.within(s.Position) }
	switch {
	case t.isNewest() && p.LogEnd.Index > p.Reaches.Index:
		return p, fmt.Errorf("%w up to %s, but some of it is missing after position %d: the newest moment that can be restored is --at '%s'",
			ErrLogGoesOn, FormatTime(p.LogEnd.Time), p.Reaches.Index, FormatTime(p.Reaches.Time))
	case t.isNewest(), t.within(p.Reaches), slices.ContainsFunc(states[at:], proves):
		return p, nil
	}
	return p, a.outside(ctx, t)
}

// PlanFrom follows the log from a state towards a target, as far as it has no gap. Segments overlap where two nodes have written.
func (a *Archive) PlanFrom(ctx context.Context, state Listed, t Target) (Plan, error) {
	p := Plan{Target: t, State: state, Reaches: state.Position}
	if t.within(p.Reaches) {
		return p, nil
	}
	for l, err := range a.listFrom(ctx, logFolder, state.Index) {
		if err != nil {
			return p, err
		}
		if p.LogEnd = l.Position; l.after() <= p.Reaches.Index && l.Index > p.Reaches.Index {
			p.Segments, p.Reaches = append(p.Segments, l), p.Reaches.Later(l.Position)
		}
		if t.within(p.Reaches) {
			break
		}
	}
	return p, nil
}

// Detour finds another way to the target of a plan whose state is damaged: from an earlier state, by more of the log. It reports
// whether there is one.
func (a *Archive) Detour(ctx context.Context, p Plan, d *Damage) (Plan, bool, error) {
	pack, isPack := strings.CutPrefix(d.Object, pagesFolder)
	if !isPack && d.Object != p.State.object.Name {
		return p, false, nil
	}
	states, err := a.States(ctx)
	if err != nil {
		return p, false, err
	}
	for _, l := range slices.Backward(states) {
		if l.object.Name >= p.State.object.Name {
			continue
		}
		if isPack && l.suffix == chainOf(pack) {
			s, err := a.ReadState(ctx, l)
			if errors.Is(err, ErrDamaged) || err == nil && slices.ContainsFunc(s.Packs, func(p Pack) bool { return p.Name == pack }) {
				continue
			} else if err != nil {
				return p, false, err
			}
		}
		other, err := a.PlanFrom(ctx, l, p.Target)
		other.Notices = append(p.Notices, fmt.Sprintf("%v. The restore has begun at the base backup of %s instead", d, FormatTime(l.Time)))
		arrives := other.Reaches.Index >= p.Reaches.Index || p.Target.within(other.Reaches)
		return other, err == nil && arrives, err
	}
	return p, false, nil
}

func (a *Archive) findPoint(ctx context.Context, name string) (Transaction, error) {
	points, err := a.Points(ctx)
	if err != nil {
		return Transaction{}, err
	}
	for _, p := range slices.Backward(points) {
		if p.Name == name {
			return Transaction{p.Index, p.Place}, nil
		}
	}
	return Transaction{}, fmt.Errorf("the archive has no restore point %q: polyreme backup list shows those that it has", name)
}

// outside is the error for a target that cannot be restored.
func (a *Archive) outside(ctx context.Context, t Target) error {
	windows, err := a.Windows(ctx)
	if err != nil {
		return err
	}
	if len(windows) == 0 {
		return errNoState
	}
	const shown = 3
	var texts []string
	for _, w := range windows[max(0, len(windows)-shown):] {
		texts = append(texts, w.String())
	}
	return fmt.Errorf("%s is outside of what the archive can restore: %s", t, strings.Join(texts, ", "))
}

// Head is how far an archive has come. Positions are zero where it has nothing.
type Head struct {
	State  *Listed  // the newest, or nil
	Newest Position // that can be restored
	LogEnd Position // which is later than Newest while no state follows a gap
	Times  Timeline // has seen the times of all states, and that of Newest
}

// Head tells that.
func (a *Archive) Head(ctx context.Context) (h Head, err error) {
	states, err := a.States(ctx)
	if err != nil {
		return h, err
	}
	if len(states) > 0 {
		h.State = &states[len(states)-1]
		p, err := a.PlanFrom(ctx, *h.State, Target{})
		h.Newest, h.LogEnd = p.Reaches, p.LogEnd
		for _, l := range append(states, p.Segments...) {
			h.Newest.Time = h.Times.Next(l.Time)
		}
		if err != nil || h.LogEnd.Index > 0 {
			return h, err
		}
	}
	for l, err := range a.listFrom(ctx, logFolder, 0) {
		if err != nil {
			return h, err
		}
		h.LogEnd = l.Position
	}
	return h, nil
}
