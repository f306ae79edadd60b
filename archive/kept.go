package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Kept states
//
// A state outlasts the retention if a copy of its object is in one of two folders. Its original and the log around it expire
// as usual, so surveys and windows know nothing of it. Expiry leaves the packs that the copy names.

const (
	manualFolder   = "manual/"   // has the states that an operator has asked for, until the operator forgets them
	periodicFolder = "periodic/" // has the first state of some months and years
)

// Kept is such a state.
type Kept struct {
	Position
	Manual bool `json:"manual"`
}

// Retention says what an archive keeps.
type Retention struct {
	Moments time.Duration // is for how long each moment can be restored
	// Months and Years are of how many, with the present one, the first state is kept. They go by UTC.
	Months, Years int
}

// kept lists the states of both folders.
func (a *Archive) kept(ctx context.Context) ([]Listed, error) {
	manual, err := a.list(ctx, manualFolder, 0)
	if err != nil {
		return nil, err
	}
	periodic, err := a.list(ctx, periodicFolder, 0)
	return byIndex(manual, periodic), err
}

func byIndex(lists ...[]Listed) []Listed {
	return slices.SortedStableFunc(slices.Values(slices.Concat(lists...)), func(a, b Listed) int { return cmp.Compare(a.Index, b.Index) })
}

func (l Listed) isIn(folder string) bool { return l.object.Name == l.name(folder, l.suffix) }

// Keep marks a state as a manual one.
func (a *Archive) Keep(ctx context.Context, s *State) error {
	return a.putJSON(ctx, s.name(manualFolder, s.Chain), s)
}

// Forget takes that mark off the states of a time. They expire like any others then.
func (a *Archive) Forget(ctx context.Context, t time.Time) error {
	manual, err := a.list(ctx, manualFolder, 0)
	if err != nil {
		return err
	}
	var names []string
	for _, l := range manual {
		if l.Time.Equal(t) {
			names = append(names, l.object.Name)
		}
	}
	if len(names) == 0 {
		return fmt.Errorf("the archive has no manual backup of %s: polyreme backup list shows those that it has", FormatTime(t))
	}
	return a.remove(ctx, names)
}

// keepPeriodic brings that folder up to date, of the states from which a restore can begin.
func (a *Archive) keepPeriodic(ctx context.Context, states []Listed, r Retention, now time.Time) error {
	kept, err := a.list(ctx, periodicFolder, 0)
	if err != nil {
		return err
	}
	monthOf := func(t time.Time) int { return t.UTC().Year()*12 + int(t.UTC().Month()) - 1 }
	months, years := map[int]bool{}, map[int]bool{} // that have a state
	var unwanted []string
	for _, l := range byIndex(kept, states) {
		month, present := monthOf(l.Time), max(monthOf(now), monthOf(l.Time))
		wanted := !months[month] && present-month < r.Months || !years[month/12] && present/12-month/12 < r.Years
		if wanted && !l.isIn(periodicFolder) {
			s, err := a.ReadState(ctx, l)
			if errors.Is(err, ErrDamaged) { // The next state stands in for it.
				continue
			} else if err == nil {
				err = a.putJSON(ctx, l.name(periodicFolder, l.suffix), s)
			}
			if err != nil {
				return err
			}
		} else if !wanted && l.isIn(periodicFolder) {
			unwanted = append(unwanted, l.object.Name)
		}
		if wanted {
			months[month], years[month/12] = true, true
		}
	}
	return a.remove(ctx, unwanted)
}

// keptPacks returns the objects that the kept states need. For a state that cannot be read it has the name of its chain.
func (a *Archive) keptPacks(ctx context.Context) (map[string]bool, error) {
	kept, err := a.kept(ctx)
	if err != nil {
		return nil, err
	}
	needed := map[string]bool{}
	for _, l := range kept {
		s, err := a.ReadState(ctx, l)
		if errors.Is(err, ErrDamaged) { // It may be put back.
			needed[l.suffix] = true
			continue
		} else if err != nil {
			return nil, err
		}
		for _, p := range s.Packs {
			needed[pagesFolder+p.Name] = true
		}
	}
	return needed, nil
}

// planKept finds the kept state of exactly the time of a target.
func (a *Archive) planKept(ctx context.Context, t Target) (_ Plan, found bool, _ error) {
	kept, err := a.kept(ctx)
	for _, l := range slices.Backward(kept) {
		if l.Time.Equal(t.Time) {
			return Plan{Target: t, State: l, Reaches: l.Position}, true, err
		}
	}
	return Plan{}, false, err
}
