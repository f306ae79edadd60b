package archive

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"polyreme/archive/store"
)

// graceMax is for how long the packs of a chain without a state are left alone: somebody may be writing its first.
const graceMax = 24 * time.Hour

// OldestNeeded returns the state that is needed to restore a moment, or zero if none is so old. All before it may expire.
// It passes over damaged states, and those that were taken while the clock of the log was behind: they look older than they are.
func (s *Survey) OldestNeeded(moment time.Time) (oldest Position) {
	var times Timeline
	for _, l := range s.states {
		before := times.latest
		moved := times.Next(l.Time).Sub(before).Abs() > time.Microsecond
		if moved && !l.Time.After(moment) {
			oldest = l.Position
		}
	}
	return oldest
}

// Expire keeps what is needed to restore each moment of some time before now, by a survey of the whole archive. It removes states
// at once, and what only they have needed when it is called the next time: a restore that has begun may go on.
func (a *Archive) Expire(ctx context.Context, s *Survey, r Retention, now time.Time) error {
	if len(s.states) == 0 {
		return nil
	}
	if err := a.keepPeriodic(ctx, s.states, r, now); err != nil {
		return err
	}
	states, err := a.States(ctx)
	if err != nil {
		return err
	}
	// A state counts if either listing has it: the store may leave one out, and somebody may have added one.
	states = append(states, s.listed...)
	slices.SortFunc(states, func(a, b Listed) int { return cmp.Compare(a.object.Name, b.object.Name) })
	names, err := a.unneeded(ctx, states, now.Add(-min(r.Moments, graceMax)))
	if err != nil {
		return err
	}
	if oldest := s.OldestNeeded(now.Add(-r.Moments)); oldest.Index != 0 {
		for _, l := range s.listed[:slices.IndexFunc(s.listed, func(l Listed) bool { return l.Position == oldest })] {
			names = append(names, l.object.Name)
		}
	}
	return a.remove(ctx, names)
}

// unneeded returns the objects that none of the states needs. It leaves out a chain that has been written to since a time.
func (a *Archive) unneeded(ctx context.Context, states []Listed, since time.Time) (names []string, err error) {
	needed, err := a.keptPacks(ctx) // It also gets whole chains.
	if err != nil {
		return nil, err
	}
	for _, s := range states {
		needed[s.suffix] = true
	}
	var packs []store.Object
	for _, folder := range []string{pagesFolder, sumsFolder} {
		for o, err := range a.objects(ctx, folder, "") {
			if err != nil {
				return nil, err
			}
			packs = append(packs, o)
			needed[chainOf(o.Name)] = needed[chainOf(o.Name)] || o.Written.After(since)
		}
	}
	for _, o := range packs {
		if !needed[chainOf(o.Name)] && !needed[o.Name] {
			names = append(names, o.Name)
		}
	}
	for _, folder := range []string{logFolder, pointFolder, stateFolder} {
		for o, err := range a.objects(ctx, folder, "") {
			if err != nil {
				return nil, err
			}
			whole := o // an interrupted write to a directory leaves its name with a suffix
			whole.Name, _, _ = strings.Cut(o.Name, ".")
			l, ours := parseName(folder, whole)
			if ours && l.Index >= states[0].Index {
				break
			} else if ours {
				names = append(names, o.Name)
			}
		}
	}
	return names, nil
}
