package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"polyreme/archive/store"
	"polyreme/raftlog"
)

// Mirror adds to one archive what is new in another of the same cluster. It never removes anything, so what the original loses
// stays in the copy. The copy is an archive by itself, with its own label, merging and expiry. A Mirror belongs to one goroutine.
type Mirror struct {
	from, to *Archive
	state    string        // is the name of the newest state in the copy
	logEnd   raftlog.Index // is where its log ends
	newest   Position      // can be restored from it
}

// NewMirror looks how far the copy has come.
func NewMirror(ctx context.Context, from, to *Archive) (*Mirror, error) {
	switch {
	case from.ID() == to.ID():
		return nil, fmt.Errorf("%s is the archive itself: choose another place", to.location)
	case (from.label.Key == "") != (to.label.Key == ""): // A state knows the sizes of its packs.
		return nil, errors.New("only one of the two archives is encrypted: choose an empty place")
	}
	head, err := to.Head(ctx)
	m := &Mirror{from: from, to: to, logEnd: head.LogEnd.Index, newest: head.Newest}
	if head.State != nil {
		m.state = head.State.object.Name
	}
	return m, err
}

// Newest returns the newest position that the copy can restore.
func (m *Mirror) Newest() Position { return m.newest }

// Pass copies what is new. It goes around damaged objects, and returns the first damage in the end.
func (m *Mirror) Pass(ctx context.Context) error {
	// A state is written after the log that leads to it, so the states are listed first and copied last.
	states, err := m.from.list(ctx, stateFolder, m.stateIndex())
	if err != nil {
		return err
	}
	states = slices.DeleteFunc(states, func(l Listed) bool { return l.object.Name <= m.state })
	damage := m.copyLog(ctx)
	if d, is := errors.AsType[*Damage](damage); damage != nil && (!is || d.absent) {
		return damage
	}
	manual, err := m.lacking(ctx, manualFolder)
	if err != nil {
		return err
	}
	for _, l := range append(states, manual...) {
		if err := m.copyState(ctx, l); errors.Is(err, ErrDamaged) {
			damage = cmp.Or(damage, err)
		} else if err != nil {
			return err
		} else if l.isIn(stateFolder) {
			m.state, m.newest = l.object.Name, m.newest.Later(l.Position)
		}
	}
	if len(states) > 0 { // A state may have closed a gap.
		head, err := m.to.Head(ctx)
		if err != nil {
			return err
		}
		m.newest = head.Newest
	}
	return damage
}

func (m *Mirror) stateIndex() raftlog.Index {
	l, _ := parseName(stateFolder, store.Object{Name: m.state})
	return l.Index
}

// copyLog copies the segments and restore points after the end of the copy's log. It stops at a segment that has been merged since
// it was listed: the next pass finds the merged one.
func (m *Mirror) copyLog(ctx context.Context) (damage error) {
	segments, err := m.from.list(ctx, logFolder, m.logEnd+1)
	if err != nil || len(segments) == 0 {
		return err
	}
	points, err := m.from.list(ctx, pointFolder, max(m.logEnd, 1))
	if err != nil {
		return err
	}
	for _, l := range append(points, outermost(segments)...) {
		err := m.copyObject(ctx, l.object.Name)
		if d, is := errors.AsType[*Damage](err); is && !d.absent {
			damage = cmp.Or(damage, err)
		} else if err != nil {
			return err
		} else if l.isIn(logFolder) {
			if m.logEnd = l.Index; m.newest.Index != 0 && l.after() <= m.newest.Index {
				m.newest = m.newest.Later(l.Position)
			}
		}
	}
	return damage
}

// lacking lists what only the original has in a folder.
func (m *Mirror) lacking(ctx context.Context, folder string) ([]Listed, error) {
	all, err := m.from.list(ctx, folder, 0)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	copied, err := m.to.list(ctx, folder, 0)
	return slices.DeleteFunc(all, func(l Listed) bool {
		return slices.ContainsFunc(copied, func(c Listed) bool { return c.object.Name == l.object.Name })
	}), err
}

// copyState copies the packs of a state that the copy lacks, and then the state.
func (m *Mirror) copyState(ctx context.Context, l Listed) error {
	s, err := m.from.ReadState(ctx, l)
	if err != nil {
		return err
	}
	stored, err := m.to.packsOf(ctx, pagesFolder, s.Chain)
	if err != nil {
		return err
	}
	lacking := slices.DeleteFunc(slices.Clone(s.Packs), func(p Pack) bool { return stored[pagesFolder+p.Name].Bytes == p.Bytes })
	copyPack := func(ctx context.Context, p Pack) (struct{}, error) {
		return struct{}{}, m.copyObject(ctx, pagesFolder+p.Name)
	}
	if err := inOrder(ctx, lacking, copyPack, func(Pack, struct{}) error { return nil }); err != nil {
		return err
	}
	return m.copyObject(ctx, l.object.Name)
}

// copyObject checks an object, and writes it with the key of the copy. It is not compressed anew, and so keeps its size.
func (m *Mirror) copyObject(ctx context.Context, name string) error {
	body, err := m.from.read(ctx, name, m.from.codec.body)
	if err == nil {
		_, err = m.to.write(ctx, name, append([]byte(magic), body...))
	}
	return err
}
