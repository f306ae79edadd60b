package archive

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"polyreme/archive/store"
)

// graceMax is for how long the packs of a chain without a state are left alone: somebody may be writing its first.
const graceMax = 24 * time.Hour

// ErrNotRemoved is within the error of Expire for a store that can be listed, and does not remove an object.
var ErrNotRemoved = errors.New("cannot be removed")

// Expire keeps what is needed to restore each moment of some time back, and the newest state in any case. It removes
// states at once, and what only they have needed when it is called the next time: a restore that has begun may go on.
func (a *Archive) Expire(ctx context.Context, retention time.Duration) error {
	states, err := a.States(ctx)
	if err != nil || len(states) == 0 {
		return err
	}
	names, err := a.unneeded(ctx, states, min(retention, graceMax))
	if err != nil {
		return err
	}
	for ; len(states) > 1 && time.Since(states[1].Time) > retention; states = states[1:] {
		names = append(names, states[0].object.Name)
	}
	return inOrder(ctx, names, func(ctx context.Context, name string) (struct{}, error) {
		if err := a.store.Delete(ctx, name); err != nil {
			return struct{}{}, fmt.Errorf("%s %w: %w", name, ErrNotRemoved, err)
		}
		return struct{}{}, nil
	}, func(string, struct{}) error { return nil })
}

// unneeded returns the objects that none of the states needs.
func (a *Archive) unneeded(ctx context.Context, states []Listed, grace time.Duration) (names []string, err error) {
	needed := map[string]bool{} // chains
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
			needed[chainOf(o.Name)] = needed[chainOf(o.Name)] || time.Since(o.Written) < grace
		}
	}
	for _, o := range packs {
		if !needed[chainOf(o.Name)] {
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
