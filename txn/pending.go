package txn

import (
	"context"
	"encoding/binary"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/tablewriter"
)

// Events that wait for a deferred constraint
//
// They are the records of one spool, in memory up to work_mem. Each begins with the number of its duty.

// Duty is what is to be done for each of many events: a trigger is fired, the query of a constraint runs, or a foreign key is checked.
type Duty struct {
	Constraint *catalog.Constraint
	Of         *plan.RowChange
	Trigger    *plan.RowTrigger
	Query      *plan.Formula
	Key        *plan.Reference
	Role       uint32 // the trigger runs as this role; 0 for the role of that moment
}

// Fulfil does that for some events in order.
type Fulfil func(ctx context.Context, events [][]byte) error

// duties are all that a transaction has had, with their events.
type duties struct {
	numbers map[Duty]int
	list    []duty
	events  *spill.Spool      // nil before the first
	tally   tablewriter.Tally // of the checks of foreign keys
}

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

// Defer has an event wait until the constraint of its duty is not deferred any more. The first fulfil of a duty serves all its events.
func (t *Transaction) Defer(d Duty, fulfil Fulfil, event []byte) error {
	number, known := t.duties.numbers[d]
	if !known {
		number = t.newDuty(d, fulfil)
		t.duties.numbers[d] = number
	}
	return t.postpone(append(binary.AppendUvarint(nil, uint64(number)), event...))
}

// DeferOnce is Defer for something that has no events.
func (t *Transaction) DeferOnce(k *catalog.Constraint, do func(context.Context) error) error {
	number := t.newDuty(Duty{Constraint: k}, func(ctx context.Context, _ [][]byte) error { return do(ctx) })
	return t.postpone(binary.AppendUvarint(nil, uint64(number)))
}

func (t *Transaction) newDuty(what Duty, fulfil Fulfil) (number int) {
	d := &t.duties
	if d.events == nil {
		d.numbers, d.events = map[Duty]int{}, t.Space().NewSpool(t.Threshold(t.settings.WorkBytes))
		t.files = append(t.files, d.events)
	}
	d.list = append(d.list, duty{what, fulfil})
	return len(d.list) - 1
}

// postpone adds a record to those that wait.
func (t *Transaction) postpone(record []byte) error {
	events := t.duties.events
	from := events.Size()
	err := events.Append(record)
	if err == nil {
		t.constraints.pending.add(span{from, events.Size()}, 1)
	}
	return err
}

// DeferredTriggers is how many events wait for the end of the client's transaction.
func (c *Client) DeferredTriggers() int {
	if c.tx == nil {
		return 0
	}
	return c.tx.constraints.pending.count
}

// fireDeferred does what the events wait for, also those that it defers, but for those that wait on.
func (t *Transaction) fireDeferred(ctx context.Context, waits func(*catalog.Constraint) bool) error {
	var left pending
	for t.constraints.pending.count > 0 {
		due := t.constraints.pending
		t.constraints.pending = pending{}
		err := t.duties.each(due, func(d duty, where span, events [][]byte) error {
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
	t.constraints.pending = left
	return nil
}

// each gives take the events that wait, in runs that have one duty.
func (d *duties) each(p pending, take func(d duty, where span, events [][]byte) error) error {
	reader := d.events.NewReader(0, eventsAhead)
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
				if err := take(d.list[last], run, events); err != nil {
					return err
				}
				events, run.from = nil, run.to
			}
			events, last = append(events, slices.Clone(record[n:])), number
		}
		if events != nil {
			if err := take(d.list[last], run, events); err != nil {
				return err
			}
		}
	}
	return nil
}
