package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"

	"polyreme/archive/store"
	"polyreme/raftlog"
)

// Surveys
//
// A survey finds out what a restore could make of the store as it is now. It lists states, segments and packs, which shows what
// is missing or has another size. It is cheap enough to be repeated all the time, because it reads only
//
//   - the oldest and the newest state of each chain, the state at which a window begins, the last segment, and the last merged one;
//   - what is new since the last survey (Scope.Unread, Scope.UnreadMerged), but for packs;
//   - objects that the store dates later than those written after them, or whose date has changed: somebody has touched them;
//   - objects that are known to be damaged (Scope.Suspects), for they may have been put back.
//
// Bytes that change under an unchanged size and date are found only by reading them: by the verification, or by CheckObjects.

// Scope says what a survey looks at.
type Scope struct {
	From     raftlog.Index // it leaves out states and segments before this index
	Unread   raftlog.Index // it reads the states, segments and restore points from this index on, unless that is 0
	Suspects []string      // it reads the objects of these names
	Points   []Transaction // the restore points that were written; it misses those that have not expired
	// UnreadMerged is Unread for merged segments, which are written long after their index.
	UnreadMerged raftlog.Index
}

// Survey is what the store was found to have.
type Survey struct {
	Windows []Window // that can be restored
	// Intended are the windows that there would be without the damage, as far as the other objects tell.
	Intended []Window
	Damage   []*Damage
	Objects  int           // that were listed
	Merged   raftlog.Index // the end of the last merged segment; 0 for none

	listed   []Listed // all states
	states   []Listed // those from which a restore can begin
	logBytes int64
}

// Surveyor makes surveys of an archive, and remembers what the last one has read. It belongs to one goroutine.
type Surveyor struct {
	archive *Archive
	known   map[string]reading // by name
	batch   int                // how many segments are looked at together
}

// reading is what a survey knows of an object that is whole. It holds while the listing says the same of the object.
type reading struct {
	object   store.Object
	state    *State        // of a state
	previous raftlog.Index // Segment.Previous, of a segment
}

// NewSurveyor returns one that has read nothing.
func (a *Archive) NewSurveyor() *Surveyor { return &Surveyor{archive: a, batch: 4096} }

// surveying is a survey under way.
type surveying struct {
	Survey
	Scope
	archive    *Archive
	known, now map[string]reading // what the last survey knew, and what this one does
	damaged    map[string]bool
	batch      int
	segments   []Listed // of which one may stand for several that follow each other
}

// Survey looks at the store. Damage is part of the result, and an error is that of a request.
func (s *Surveyor) Survey(ctx context.Context, scope Scope) (_ *Survey, err error) {
	v := &surveying{Scope: scope, archive: s.archive, batch: s.batch, known: s.known, now: map[string]reading{}, damaged: map[string]bool{}}
	// A state is written after its packs and its log, so these are listed after it.
	if v.listed, err = s.archive.list(ctx, stateFolder, scope.From); err != nil {
		return nil, err
	}
	if len(v.listed) > 0 {
		for _, step := range []func(context.Context) error{v.checkLog, v.checkChains, v.findWindows, v.checkPoints} {
			if err := step(ctx); err != nil {
				return nil, err
			}
		}
	}
	s.known, v.Objects = v.now, v.Objects+len(v.listed)
	return new(v.Survey), nil
}

func sameObject(a, b store.Object) bool { return a.Bytes == b.Bytes && a.Written.Equal(b.Written) }

// read reads an object, unless that has been done. It reports whether the object is whole, and notes the damage if not.
func (v *surveying) read(o store.Object, fetch func(*reading) error) (r reading, whole bool, err error) {
	r, whole = v.now[o.Name]
	if whole || v.damaged[o.Name] {
		return r, whole, nil
	}
	if r, whole = v.known[o.Name]; !whole || !sameObject(r.object, o) || slices.Contains(v.Suspects, o.Name) {
		r = reading{object: o}
		if err := fetch(&r); err != nil {
			return r, false, v.note(err)
		}
	}
	v.now[o.Name] = r
	return r, true, nil
}

// note takes an error about damage, and returns any other.
func (v *surveying) note(err error) error {
	d, is := errors.AsType[*Damage](err)
	if !is {
		return err
	}
	if !v.damaged[d.Object] {
		v.Damage, v.damaged[d.Object] = append(v.Damage, d), true
	}
	return nil
}

func (v *surveying) readState(ctx context.Context, l Listed) (*State, bool, error) {
	r, whole, err := v.read(l.object, func(r *reading) (err error) {
		r.state, err = v.archive.ReadState(ctx, l)
		return err
	})
	return r.state, whole, err
}

func (v *surveying) readSegment(ctx context.Context, l Listed) (reading, bool, error) {
	return v.read(l.object, func(r *reading) error {
		s, err := v.archive.readSegment(ctx, l)
		if d, is := errors.AsType[*Damage](err); is && d.absent { // it may have been merged since the listing
			other := v.archive.ReadLog(ctx, []Listed{l}, func(merged *Segment) error {
				s, err = merged, nil
				return errEnough
			})
			if err != nil && !errors.Is(other, ErrDamaged) {
				return other
			}
		}
		if err == nil {
			r.previous = s.Previous
		}
		return err
	})
}

func (v *surveying) readPlain(ctx context.Context, o store.Object) (whole bool, err error) {
	_, whole, err = v.read(o, func(*reading) error {
		_, err := v.archive.get(ctx, o.Name)
		return err
	})
	return whole, err
}

// neighbours is with how many later objects the date of one is compared: these may have been touched, too.
const neighbours = 8

// toRead takes objects that were written in the order of their names. It returns those that are touched or suspect, those from
// the index unread on unless that is 0, and the last.
func (v *surveying) toRead(all []Listed, unread raftlog.Index) (chosen []Listed) {
	for i, l := range all {
		isLast, isNew := i == len(all)-1, unread != 0 && l.Index >= unread
		touched := slices.ContainsFunc(all[i+1:min(i+1+neighbours, len(all))], func(later Listed) bool { return l.object.Written.After(later.object.Written) })
		if isLast || isNew || touched || slices.Contains(v.Suspects, l.object.Name) {
			chosen = append(chosen, l)
		}
	}
	return chosen
}

// checkLog goes over the segments in batches. A week has 600,000 of them until they are merged, so a full batch without damage is
// kept as its runs.
func (v *surveying) checkLog(ctx context.Context) error {
	var batch []Listed
	check := func() error {
		known := len(v.Damage)
		var shipped, merged []Listed // the dates of one kind say nothing of the other
		for _, l := range batch {
			if l.isMerged() {
				merged, v.Merged = append(merged, l), l.Index
			} else {
				shipped = append(shipped, l)
			}
		}
		for _, l := range append(v.toRead(shipped, v.Unread), v.toRead(merged, v.UnreadMerged)...) {
			if _, _, err := v.readSegment(ctx, l); err != nil {
				return err
			}
		}
		if len(batch) < v.batch || len(v.Damage) > known {
			v.segments = append(v.segments, batch...)
			return nil
		}
		for _, r := range runsOf(batch) {
			v.segments = append(v.segments, Listed{r.end, r.first.object, r.first.suffix})
		}
		return nil
	}
	for l, err := range v.archive.listFrom(ctx, logFolder, v.listed[0].Index+1) {
		if err == nil && len(batch) == v.batch {
			err = check()
			batch = batch[:0]
		}
		if err != nil {
			return err
		}
		batch, v.Objects, v.logBytes = append(batch, l), v.Objects+1, v.logBytes+l.Bytes()
	}
	return check()
}

func (v *surveying) checkPoints(ctx context.Context) error {
	if v.From != 0 {
		return nil
	}
	points, err := v.archive.list(ctx, pointFolder, v.listed[0].Index+1)
	if err != nil {
		return err
	}
	for _, l := range v.toRead(points, v.Unread) {
		if _, err := v.readPlain(ctx, l.object); err != nil {
			return err
		}
	}
	for _, t := range v.Points {
		isListed := slices.ContainsFunc(points, func(l Listed) bool { return l.Index == t.Index && l.number() == uint64(t.Place) })
		if t.Index > v.listed[0].Index && !isListed {
			v.note(damaged("the name of a restore point", fmt.Sprintf("is missing: restore --before %s goes to that point", t)))
		}
	}
	return nil
}

// checkChains finds the states that can be read, and whose packs are there.
func (v *surveying) checkChains(ctx context.Context) error {
	for _, l := range v.toRead(v.listed, v.Unread) {
		if _, _, err := v.readState(ctx, l); err != nil {
			return err
		}
	}
	chains := map[string][]Listed{}
	for _, l := range v.listed {
		chains[l.suffix] = append(chains[l.suffix], l)
	}
	only := "" // a small database can have hundreds of chains, so one listing serves them all
	if len(chains) == 1 {
		only = v.listed[0].suffix
	}
	packs, err := v.archive.packsOf(ctx, pagesFolder, only)
	if err != nil {
		return err
	}
	v.Objects += len(packs)
	for _, chain := range slices.Sorted(maps.Keys(chains)) {
		whole, err := v.checkChain(ctx, chains[chain], packs)
		if err != nil {
			return err
		}
		v.states = append(v.states, whole...)
	}
	slices.SortFunc(v.states, func(a, b Listed) int { return cmp.Compare(a.object.Name, b.object.Name) })
	return nil
}

// checkChain returns those of the states of a chain that have their packs. Each names all packs of the one before, so the newest
// answers for all, and a damaged pack spoils all states from one on.
func (v *surveying) checkChain(ctx context.Context, states []Listed, packs map[string]store.Object) (_ []Listed, err error) {
	lacksPacks := func(at int) bool {
		for ; err == nil && at >= 0; at-- { // the state before answers for one that cannot be read
			var s *State
			var whole bool
			if s, whole, err = v.readState(ctx, states[at]); whole {
				whole, err = v.checkPacks(ctx, s, states[:at+1], packs)
				return !whole
			}
		}
		return false
	}
	end := len(states)
	if lacksPacks(end - 1) {
		end = sort.Search(end, lacksPacks)
	}
	return states[:end], err
}

// checkPacks reports whether the store has the packs of a state, which is the last of some of one chain. It goes on after a damaged pack, or the
// next survey would take the later ones on trust.
func (v *surveying) checkPacks(ctx context.Context, s *State, chain []Listed, stored map[string]store.Object) (whole bool, err error) {
	whole = true
	for _, p := range s.Packs {
		name := pagesFolder + p.Name
		o := stored[name]
		if o.Bytes != p.Bytes {
			if whole { // Each listing shows the others again.
				v.note(missingPack(p))
			}
			whole = false
			continue
		}
		cameWith := chain[sort.Search(len(chain)-1, func(at int) bool { return p.State != 0 && chain[at].Index >= p.State })]
		touched := o.Written.After(cameWith.object.Written)
		if _, seen := v.known[name]; !seen && !touched && !v.damaged[name] && !slices.Contains(v.Suspects, name) {
			v.now[name] = reading{object: o} // it is taken on trust until its date changes
		}
		sound, err := v.readPlain(ctx, o)
		if err != nil {
			return false, err
		}
		whole = whole && sound
	}
	return whole, nil
}

// findWindows joins the states and segments that are whole, and tells the gaps that were never filled from objects that are lost.
func (v *surveying) findWindows(ctx context.Context) error {
	lost, err := v.missingLog(ctx)
	if err != nil {
		return err
	}
	log := slices.DeleteFunc(slices.Clone(v.segments), func(l Listed) bool { return v.damaged[l.object.Name] })
	whole := runsOf(log)
	for _, bad := range v.segments {
		// A restore picks among overlapping segments by their names, and goes around a damaged one only if others have all of it.
		replaces := func(r run) bool { return r.first.after() <= bad.after() && bad.Index <= r.end.Index }
		if v.damaged[bad.object.Name] && !slices.ContainsFunc(whole, replaces) {
			log = slices.DeleteFunc(log, func(l Listed) bool { return l.after() < bad.Index && bad.after() < l.Index })
		}
	}
	for runs, known := runsOf(log), -1; known < len(v.Damage); { // until all windows begin at states that can be read
		known = len(v.Damage)
		v.states = slices.DeleteFunc(v.states, func(l Listed) bool { return v.damaged[l.object.Name] })
		v.Windows = windowsOf(v.states, runs)
		for _, l := range beginnings(v.states, v.Windows) {
			if _, _, err := v.readState(ctx, l); err != nil {
				return err
			}
		}
	}
	all := append(lost, v.segments...)
	slices.SortStableFunc(all, func(a, b Listed) int { return cmp.Compare(a.Index, b.Index) })
	v.Intended = windowsOf(v.listed, runsOf(all))
	return nil
}

// beginnings returns the states at which some windows begin.
func beginnings(states []Listed, windows []Window) (first []Listed) {
	for _, l := range states {
		if len(first) < len(windows) && l.Position == windows[len(first)].From {
			first = append(first, l)
		}
	}
	return first
}

// missingLog finds the parts of the log that were written and are gone, and returns a segment that stands for each. The segment
// after such a part says where the log had ended before it, and a state says from which earlier one the log has led to it.
func (v *surveying) missingLog(ctx context.Context) (lost []Listed, _ error) {
	missing := func(after raftlog.Index, end Position) {
		if !slices.ContainsFunc(lost, func(l Listed) bool { return l.after() < end.Index && after < l.Index }) {
			v.note(damaged(fmt.Sprintf("the log from position %d to %d", after+1, end.Index), "is missing"))
		}
		lost = append(lost, Listed{Position: end, suffix: fmt.Sprint(after)})
	}
	runs, reached := runsOf(v.segments), v.listed[0].Index
	for i, r := range runs {
		if r.first.after() > reached {
			s, _, err := v.readSegment(ctx, r.first)
			if err != nil {
				return nil, err
			}
			// Release 0.2.0 named the state that a log began with, although no segment ended there.
			beginsAtState := i == 0 && slices.ContainsFunc(v.listed, func(l Listed) bool { return l.Index == s.previous })
			if s.previous > reached && !beginsAtState {
				missing(reached, Position{s.previous, r.first.Term, r.first.Time})
			}
		}
		reached = r.end.Index
	}
	windows := windowsOf(v.listed, runs)
	for i, l := range beginnings(v.listed, windows)[1:] {
		s, whole, err := v.readState(ctx, l)
		if err != nil {
			return nil, err
		}
		if before := windows[i]; whole && s.Follows >= before.From.Index {
			missing(before.To.Index, l.Position)
		}
	}
	return lost, nil
}

// NewestState returns the position of the newest state from which a restore can begin, or zero.
func (s *Survey) NewestState() Position {
	if len(s.states) == 0 {
		return Position{}
	}
	return s.states[len(s.states)-1].Position
}

// Newest returns the newest position that can be restored, or zero.
func (s *Survey) Newest() Position {
	if len(s.Windows) == 0 {
		return Position{}
	}
	return s.Windows[len(s.Windows)-1].To
}

// Confirm returns a Damage unless the newest state is whole and at least at one index, and leads at least to another.
func (s *Survey) Confirm(state, newest raftlog.Index) error {
	var missing error
	switch found := s.NewestState(); {
	case found.Index < state || len(s.listed) > 0 && found != s.listed[len(s.listed)-1].Position:
		missing = damaged("the newest base backup", "is missing")
	case s.Newest().Index < newest:
		missing = damaged(fmt.Sprintf("the log from position %d to %d", s.Newest().Index+1, newest), "is missing")
	}
	if missing != nil && len(s.Damage) > 0 {
		return s.Damage[len(s.Damage)-1]
	}
	return missing
}
