// Package deferred keeps the events that wait for a deferred constraint, and knows which constraints are deferred.
//
// The events are the records of one spool. Each begins with the number of its Duty, which says what is to be done for it. The spool only grows, so
// a savepoint need only remember which parts of it were waiting.
package deferred

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm/spill"
)

// Duty is what is to be done for each of many events: a trigger is fired, or a constraint is checked.
type Duty struct {
	Constraint *catalog.Constraint
	Of         *plan.RowChange
	Trigger    *plan.RowTrigger
	Exclusion  *plan.Exclusion
	Asserted   *plan.Reference // a foreign key that apply does not know
	Key        *plan.Reference
	Role       uint32 // the trigger runs as this role; 0 for the role of that moment
}

// Fulfil does that for some events in order.
type Fulfil func(ctx context.Context, events [][]byte) error

// Queue has the events of one transaction. It is ready for use once it has its Spools.
type Queue struct {
	Spools Spools
	State
	numbers map[Duty]int
	list    []duty
	// events is nil before the first.
	events *spill.Spool
}

// Spools gives a Queue the place for its events.
type Spools interface{ NewSpool() *spill.Spool }

// State says which constraints are deferred, and which events wait. A savepoint keeps a copy, and ROLLBACK TO assigns that copy.
type State struct {
	// all is what SET CONSTRAINTS ALL has said, and named what was said of single constraints since.
	all     ast.Tristate
	named   map[uint32]bool
	pending pending
}

// Defers tells whether a constraint waits for the end of the transaction.
func (s *State) Defers(k *catalog.Constraint) bool {
	if deferred, named := s.named[k.OID]; named {
		return deferred
	}
	return k.Deferrable && (s.all == ast.On || s.all == ast.Unset && k.Deferred)
}

// Len is how many events wait.
func (s *State) Len() int { return s.pending.count }

// Set is SET CONSTRAINTS for some constraints or, without any, for all.
func (q *Queue) Set(ctx context.Context, some []uint32, deferred bool) error {
	named := map[uint32]bool{}
	switch {
	case some != nil:
		maps.Copy(named, q.named)
	case deferred:
		q.all = ast.On
	default:
		q.all = ast.Off
	}
	for _, oid := range some {
		named[oid] = deferred
	}
	q.named = named
	if deferred {
		return nil
	}
	return q.fire(ctx, q.Defers)
}

// Close drops the events.
func (q *Queue) Close() { q.events.Close() }

type duty struct {
	Duty
	fulfil Fulfil
}

// pending says which of the events wait. A copy stays as it is.
type pending struct {
	count   int
	earlier []span
	last    span
}

type span struct{ from, to int64 }

func (p *pending) add(s span, events int) {
	if p.count += events; p.last.to == s.from {
		p.last.to = s.to
	} else {
		p.earlier, p.last = append(p.earlier, p.last), s
	}
}

// eventsAhead is how much of the spool is read, and fulfilled, at once.
const eventsAhead = 64 << 10

// Add has an event wait until the constraint of its duty is not deferred any more. The first fulfil of a duty serves all its events.
func (q *Queue) Add(d Duty, fulfil Fulfil, event []byte) error {
	number, known := q.numbers[d]
	if !known {
		number = q.newDuty(d, fulfil)
		q.numbers[d] = number
	}
	return q.postpone(append(binary.AppendUvarint(nil, uint64(number)), event...))
}

// AddOnce is Add for something that has no events.
func (q *Queue) AddOnce(k *catalog.Constraint, do func(context.Context) error) error {
	number := q.newDuty(Duty{Constraint: k}, func(ctx context.Context, _ [][]byte) error { return do(ctx) })
	return q.postpone(binary.AppendUvarint(nil, uint64(number)))
}

func (q *Queue) newDuty(what Duty, fulfil Fulfil) (number int) {
	if q.events == nil {
		q.numbers, q.events = map[Duty]int{}, q.Spools.NewSpool()
	}
	q.list = append(q.list, duty{what, fulfil})
	return len(q.list) - 1
}

// postpone adds a record to those that wait.
func (q *Queue) postpone(record []byte) error {
	events := q.events
	from := events.Size()
	err := events.Append(record)
	if err == nil {
		q.pending.add(span{from, events.Size()}, 1)
	}
	return err
}

// Fire fulfils all events, as COMMIT does.
func (q *Queue) Fire(ctx context.Context) error { return q.fire(ctx, nil) }

// Each shows take the events that wait, in runs that have one duty.
func (q *Queue) Each(take func(d Duty, events [][]byte) error) error {
	if q.Len() == 0 {
		return nil
	}
	return q.each(q.pending, func(d duty, _ span, events [][]byte) error { return take(d.Duty, events) })
}

// fire does what the events wait for, also those that it defers, but for those that wait on.
func (q *Queue) fire(ctx context.Context, waits func(*catalog.Constraint) bool) error {
	var left pending
	for q.pending.count > 0 {
		due := q.pending
		q.pending = pending{}
		err := q.each(due, func(d duty, where span, events [][]byte) error {
			if waits != nil && waits(d.Constraint) {
				left.add(where, len(events))
				return nil
			}
			return d.fulfil(ctx, events)
		})
		if err != nil {
			return err
		}
	}
	q.pending = left
	return nil
}

// each gives take the events that wait, in runs that have one duty.
func (q *Queue) each(p pending, take func(d duty, where span, events [][]byte) error) error {
	reader := q.events.NewReader(0, eventsAhead)
	for _, s := range append(slices.Clip(p.earlier), p.last) {
		var events [][]byte
		var last uint64
		run := span{s.from, s.from}
		for reader.MoveTo(s.from); run.to < s.to; run.to = reader.Place() {
			record, _, err := reader.Next()
			if err != nil {
				return err
			}
			number, n := binary.Uvarint(record)
			if events != nil && (number != last || run.to-run.from > eventsAhead) {
				if err := take(q.list[last], run, events); err != nil {
					return err
				}
				events, run.from = nil, run.to
			}
			events, last = append(events, slices.Clone(record[n:])), number
		}
		if events != nil {
			if err := take(q.list[last], run, events); err != nil {
				return err
			}
		}
	}
	return nil
}
