package tablewriter

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
)

// settlement is what the rounds of one decision have in common.
type settlement struct {
	writer *Writer
	ctx    context.Context
	// tables are those whose rows decide.
	tables []uint32
	// before is how many locks the transaction had before the first round.
	before int
	// tentative has the locks that earlier rounds have taken. A key among them says nothing about the row that has it now.
	tentative map[locks.Key]bool
	// awaited has the rows whose writers it has waited for. It waits once for each, since a hot row always has a next writer.
	awaited map[locks.Item]bool
	// caughtUp tells that the host has asked for all that was acknowledged before the statement.
	caughtUp bool
	// busy is the last lock that others have held. Only a transaction with one snapshot sets it.
	busy locks.Item
	// pinned is the last row for whose lock such a transaction has waited. PostgreSQL looks for no other row after that wait.
	pinned locks.Key
}

// settle runs rounds until the verdict of one stands, and returns that verdict.
func (w *Writer) settle(ctx context.Context, tables []uint32, decide func(*round) error) error {
	s := &settlement{writer: w, ctx: ctx, tables: tables, before: len(w.Locks.Items())}
	for {
		r, verdict, err := s.look(decide)
		if err != nil {
			return err
		}
		stands, err := s.confirm(r, verdict)
		switch {
		case err != nil:
			return err
		case !stands:
			s.noteTentative()
			continue
		case verdict != nil && !errors.Is(verdict, ErrUpdated): // With the locks of a conflict, the next attempt has its turn.
			w.Locks.Cut(s.before)
		}
		return verdict
	}
}

// look runs one round.
func (s *settlement) look(decide func(*round) error) (r *round, verdict, err error) {
	err = s.writer.Host.Read(s.ctx, s.tables, func(state State) error {
		r = &round{settlement: s, catalog: state.Catalog, stale: state.Stale}
		r.own.source, r.newest.source = state.Own, state.Newest
		s.writer.Keys.Use(state.Catalog)
		verdict = decide(r)
		return context.Cause(s.ctx)
	})
	return r, verdict, err
}

// confirm takes the locks of a round, and tells whether its verdict stands.
func (s *settlement) confirm(r *round, verdict error) (stands bool, err error) {
	host := s.writer.Host
	if r.outdated != nil {
		if slices.ContainsFunc(r.outdated, func(it locks.Item) bool { return it.Key == s.pinned }) {
			return false, ErrUpdated
		}
		return false, host.Evict(s.ctx, r.outdated)
	}
	if verdict != nil && !s.caughtUp {
		if outdated, err := s.catchUp(); outdated || err != nil {
			return false, err
		}
	}
	if all, err := s.lock(r); !all || err != nil {
		return false, err
	}
	outdated, err := host.Outdated(s.ctx, s.tables)
	return !outdated, err
}

// catchUp tells whether the last round has lacked something that was acknowledged before the statement.
func (s *settlement) catchUp() (outdated bool, err error) {
	s.caughtUp = true
	if err := s.writer.Host.CatchUp(s.ctx); err != nil {
		return false, err
	}
	return s.writer.Host.Outdated(s.ctx, s.tables)
}

// lock asks for the locks of a round, and tells whether it has got them all.
func (s *settlement) lock(r *round) (all bool, err error) {
	w := s.writer
	items := slices.DeleteFunc(append(r.items, w.parentLocks(r.parents)...), func(it locks.Item) bool { return s.awaited[it] })
	s.keepOrder(items)
	acquire := s.acquireAll
	if w.OneSnapshot {
		acquire = s.acquireToFirstWait
	}
	g, granted, err := acquire(items)
	if err != nil {
		return false, err
	}
	for _, it := range items[:granted] {
		if it.Mode == locks.AwaitChange {
			s.awaited = with(s.awaited, it)
		}
	}
	if w.OneSnapshot && len(r.parents) > 0 {
		if replaced, err := w.Host.Replaced(s.ctx, r.parents, g); replaced || err != nil {
			return false, cmp.Or(err, ErrUpdated)
		}
	}
	return granted == len(items), nil
}

// acquireAll asks for some locks in one request, and tells how many of the first ones were granted.
func (s *settlement) acquireAll(items []locks.Item) (g locks.Grant, granted int, err error) {
	g, err = s.writer.Host.Lock(s.ctx, locks.Request{Items: items})
	if g.Outcome == locks.Outdated {
		return g, max(slices.Index(items, g.Missed), 0), err
	}
	return g, len(items), err
}

// acquireToFirstWait is acquireAll for a transaction with one snapshot. Such a transaction must not wait for a lock if an earlier row
// has failed it already: that could close a circle. So the rows are looked at again before each wait and after it.
func (s *settlement) acquireToFirstWait(items []locks.Item) (g locks.Grant, granted int, err error) {
	host := s.writer.Host
	g, err = host.Lock(s.ctx, locks.Request{Items: items, Wait: locks.Fail})
	if g.Outcome != locks.Busy {
		return g, len(items), err
	}
	if s.busy != g.Missed {
		s.busy = g.Missed
		if outdated, err := s.catchUp(); outdated || err != nil {
			return g, 0, err
		}
	}
	if s.waitsForLockOnly() {
		s.pinned = s.busy.Key
	}
	return s.acquireAll(items[:slices.Index(items, s.busy)+1])
}

// waitsForLockOnly tells whether PostgreSQL would wait for the lock of the busy row, and not for the end of a change to that row.
func (s *settlement) waitsForLockOnly() bool {
	if s.busy.Key.Scope != locks.OneRow || s.busy.Mode > locks.ForUpdate {
		return false
	} else if s.busy.Mode == locks.ForKeyShare {
		return true
	}
	_, err := s.writer.Host.Lock(s.ctx, locks.Request{Items: []locks.Item{{Key: s.busy.Key, Mode: locks.AwaitChange}}, Wait: locks.Fail})
	return err == nil
}

// keepOrder gives up locks of earlier rounds: those that this round does not need, and those after the first lock that it lacks. A key
// that was free may have a row now, and a rowid another key. Two writers with their keys in the same order must not deadlock for that.
func (s *settlement) keepOrder(items []locks.Item) {
	held := s.writer.Locks
	if len(held.Items()) == s.before {
		return
	}
	kept := make(map[locks.Key]bool, len(items))
	for _, it := range items {
		if !held.Covers(it) {
			break
		}
		kept[it.Key] = true
	}
	held.Drop(s.before, func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && !kept[it.Key] })
}

func (s *settlement) noteTentative() {
	for _, it := range s.writer.Locks.Items()[s.before:] {
		s.tentative = with(s.tentative, it.Key)
	}
}

// with adds an element to a set, which may be nil.
func with[K comparable](set map[K]bool, element K) map[K]bool {
	if set == nil {
		set = map[K]bool{}
	}
	set[element] = true
	return set
}
