package deferred

import (
	"bytes"
	"context"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm/spill"
)

// fixture is a queue whose events are letters, most of which are in a file.
type fixture struct {
	*testing.T
	Queue
	fired string
}

var first, second = &catalog.Constraint{OID: 1, Deferrable: true, Deferred: true}, &catalog.Constraint{OID: 2, Deferrable: true, Deferred: true}

func newFixture(t *testing.T) *fixture {
	f := &fixture{T: t}
	f.Spools = f
	t.Cleanup(f.Close)
	return f
}

func (f *fixture) NewSpool() *spill.Spool {
	return (&spill.Space{Dir: f.TempDir(), LimitBytes: -1}).NewSpool(4)
}

func (f *fixture) add(k *catalog.Constraint, letter string) {
	f.expect(f.Add(Duty{Constraint: k}, func(_ context.Context, events [][]byte) error {
		f.fired += string(bytes.Join(events, nil))
		return nil
	}, []byte(letter)), f.fired)
}

func (f *fixture) expect(err error, fired string) {
	f.Helper()
	if err != nil || f.fired != fired {
		f.Fatalf("%q have fired (%v), want %q", f.fired, err, fired)
	}
}

func TestImmediateConstraintFiresAlone(t *testing.T) {
	f := newFixture(t)
	f.add(first, "a")
	f.add(second, "B")
	f.add(first, "c")
	f.add(second, "D")
	f.expect(f.Set(t.Context(), []uint32{second.OID}, false), "BD")
	f.expect(f.Fire(t.Context()), "BDac")
	f.expect(f.Fire(t.Context()), "BDac")
}

func TestRollbackBringsFiredEventsBack(t *testing.T) {
	f := newFixture(t)
	f.add(first, "a")
	savepoint := f.State
	f.add(first, "b")
	f.expect(f.Set(t.Context(), nil, false), "ab")
	f.State = savepoint
	if !f.Defers(first) || f.Len() != 1 {
		t.Errorf("deferred: %v, with %d events", f.Defers(first), f.Len())
	}
	f.add(second, "C")
	f.expect(f.Fire(t.Context()), "abaC")
}

func TestEventsMayCauseOthers(t *testing.T) {
	f := newFixture(t)
	f.expect(f.AddOnce(first, func(context.Context) error {
		f.add(first, "b")
		return nil
	}), "")
	f.add(second, "A")
	f.expect(f.Fire(t.Context()), "Ab")
}
