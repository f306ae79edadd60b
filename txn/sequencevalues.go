package txn

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"polyreme/locks"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/txn/local"
	"polyreme/txn/plans"
)

// nextval draws through the log, so that no other transaction is given the same value
// whenever this one commits. As in PostgreSQL the values are lost when it does not. So does setval: it is
// there for all at once, and ROLLBACK does not undo it.

// sessionValues are the last values that nextval gave in the session.
type sessionValues struct {
	values map[uint32]int64
	last   uint32 // the sequence of lastval, 0 none
	shared uint32 // the last such one that was local or in this node's catalog: if that lacks it now, it was dropped

	statement sequence.Statement
	index     raftlog.Index // Client.index when the statement last drew
}

// ForgetDrawn is DISCARD SEQUENCES.
func (c *Client) ForgetDrawn() {
	clear(c.drawn.values)
	c.drawn.last = 0
}

// returnReserves comes before a statement that may read the state of sequences, which is to have the last values that were given, and not
// the last that were reserved. Where the log cannot be reached, the statement sees the latter or fails by itself.
func (c *Client) returnReserves(ctx context.Context, p *plans.Plan) {
	if !p.Effects.Has(effect.SequenceRows) || c.settings.ReadConsistency != settings.Linearizable {
		return
	}
	c.node.Values.End(&c.drawn.statement)
	c.giveBack(ctx, c.node.Values.All(ctx))
}

// giveBack sends operations that return reserves to the log. A failure only leaves a gap.
func (c *Client) giveBack(ctx context.Context, back []raftlog.Operation) {
	if back != nil {
		_, index, _ := c.node.Log.ProposeWithin(ctx, &raftlog.Entry{Operations: back}, c.settings.CommitTimeout)
		c.index = max(c.index, index)
	}
}

// lockSequence waits for a transaction that alters a sequence. As in PostgreSQL, that happens at the first draw and not before the statement.
func (t *Transaction) lockSequence(oid uint32) error {
	it := locks.OnTable(oid, locks.RowExclusive)
	if t.locks.Has(it) {
		return nil
	}
	items := []locks.Item{it}
	if _, free := t.locks.Try(items); !free {
		if err := t.attempt.needLocks(); err != nil {
			return err
		}
	}
	return t.LockTables(t.Running(), items, locks.Block)
}

// lockSequencesOf is lockSequence for the shared ones that a statement names.
func (t *Transaction) lockSequencesOf(p *plans.Plan) (err error) {
	for _, oid := range p.DrawsFrom {
		if err == nil && plans.Lockable(p.Catalog.RelationByOID(oid)) {
			err = t.lockSequence(oid)
		}
	}
	return err
}

// cutLocks gives up all locks but the first n. Those of nextval stay, since its effect does.
func (t *Transaction) cutLocks(n int) {
	cat := t.node.Catalogs.Last()
	t.locks.Drop(n, func(it locks.Item) bool { return it.Mode != locks.RowExclusive || cat.Sequence(it.Key.Relation) == nil })
}

func errDrawsHere() error {
	return pgerr.Unsupported("nextval() and setval() in this place are not supported")
}

// drawing serves the statements of a transaction. It implements builtin.Sequences and expr.SequencePositions.
type drawing struct{ querySequences }

// private returns the position and the definition of a sequence that is local or the transaction's own, and nil for any other.
func (q drawing) private(oid uint32) (*local.Sequence, *catalog.Relation) {
	t := q.tx
	state := t.local
	if t.current != nil {
		state = cmp.Or(t.current.local, state)
	}
	if at := state.Sequence(oid); at != nil {
		t.noteSequence(oid)
		return at, state.Relations().Relation(oid)
	} else if own := t.sequences[oid]; own != nil {
		return &own.Sequence, own.relation
	}
	return nil, nil
}

// move has a sequence moved, unless the query has done so in its first run.
func (q drawing) move(oid uint32, note func(oid uint32, value int64), do func() (int64, error)) (int64, error) {
	t := q.tx
	if t.current == nil {
		return 0, errDrawsHere()
	}
	if value, done := t.current.drawn.Next(oid); done {
		return value, nil
	}
	value, err := t.attempt.once(oid, do)
	if err != nil {
		return 0, err
	}
	if own := t.sequences[oid]; own != nil {
		own.moved = true
	}
	if t.comparesReads() && !t.current.plan.AsStatement() {
		t.current.drawn.Add(oid, value)
	}
	note(oid, value)
	return value, nil
}

func (q drawing) NextValue(oid uint32) (int64, error) {
	if placeholders := q.tx.attempt.placeholders; placeholders != nil {
		return placeholders.Next(), q.tx.lockSequence(oid)
	}
	return q.move(oid, q.tx.noteDrawn, func() (int64, error) {
		if at, sequence := q.private(oid); at != nil {
			return at.Next(sequence)
		}
		return q.tx.drawShared(oid)
	})
}

// noteDrawn makes a result of nextval that of currval and lastval, whatever becomes of the transaction.
func (t *Transaction) noteDrawn(oid uint32, value int64) {
	t.drawn.values[oid], t.drawn.last = value, oid
	if t.sequences[oid] == nil {
		t.drawn.shared = oid
	}
}

// drawShared gives the statement that runs the next value of a sequence that others draw from, too.
func (t *Transaction) drawShared(oid uint32) (int64, error) {
	if err := t.lockSequence(oid); err != nil {
		return 0, err
	}
	if t.drawn.index != t.index { // it may have seen values that others have drawn meanwhile
		t.node.Values.End(&t.drawn.statement)
		t.drawn.index = t.index
	}
	run, expected := t.current, 1
	again := slices.Contains(run.drew, oid)
	if !again {
		run.drew, expected = append(run.drew, oid), max(run.plan.NamedRows, t.attempt.rowsDrawing(oid))
	}
	if again && !run.plan.Bounded && !slices.Contains(t.drewMany, oid) {
		t.drewMany = append(t.drewMany, oid)
	}
	var applied int64
	var known bool
	if !t.drewAhead {
		applied, known = t.node.Store.LastDrawn(oid)
	}
	value, err := t.node.Values.Next(t.Running(), &t.drawn.statement, oid, expected, t.settings.CommitTimeout)
	t.drewAhead = !known || value > applied
	return value, err
}

// reachDrawn comes before a write whose unique keys may be drawn. Others can commit a key without any lock while its sequence has not reached it
// (namedkeys.go). So the keys have to be searched in a state that is as new as the entry which has reserved their values.
func (t *Transaction) reachDrawn(ctx context.Context, p *plans.Plan) error {
	if !t.drewAhead || p.DrawnKeys == nil || t.attempt.isOptimistic() {
		return nil
	}
	index, err := t.acknowledgedIndex(ctx)
	t.admitted, t.drewAhead = max(t.admitted, index), err != nil
	return err
}

func (q drawing) SetValue(oid uint32, value int64, called bool) error {
	note := func(oid uint32, value int64) {
		if called {
			q.drawn.values[oid] = value
		}
	}
	_, err := q.move(oid, note, func() (int64, error) {
		if at, sequence := q.private(oid); at != nil {
			return value, at.Set(sequence, value, called)
		}
		t, ctx := q.tx, q.Running()
		if err := t.lockSequence(oid); err != nil {
			return 0, err
		}
		t.node.Values.End(&t.drawn.statement)
		t.giveBack(ctx, t.node.Values.Spare(ctx, func(uint32) bool { return true })) // setval ends all reserves.
		return value, t.node.Values.Set(ctx, oid, value, called, t.settings.CommitTimeout)
	})
	return err
}

// Position implements expr.SequencePositions. No snapshot holds for sequences.
func (q drawing) Position(oid uint32) ([]types.Value, error) {
	at, _ := q.private(oid)
	if at == nil {
		stored, err := q.storedPosition(q.Running(), oid)
		if at = &stored; pgerr.Code(err) == pgerr.UndefinedTable { // The snapshot may still have it.
			return nil, nil
		} else if err != nil {
			return nil, err
		}
	}
	return []types.Value{types.IntValue(at.Value), types.BoolValue(at.Called)}, nil
}

// querySequences serves currval and lastval in queries. nextval and setval
// change the database: statements with them are writes.
type querySequences struct{ *Client }

var _ builtin.Sequences = querySequences{}

func (q querySequences) NextValue(uint32) (int64, error) {
	return 0, errDrawsHere()
}

func (q querySequences) SetValue(uint32, int64, bool) error {
	return errDrawsHere()
}

func (q querySequences) CurrentValue(oid uint32) (int64, error) {
	q.noteSequence(oid)
	if v, ok := q.drawn.values[oid]; ok {
		return v, nil
	}
	name := strconv.FormatUint(uint64(oid), 10)
	if cat := q.functions.cat; cat != nil {
		if r := q.withLocal(cat).RelationByOID(oid); r != nil {
			name = r.Name
		}
	}
	return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "currval of sequence %q is not yet defined in this session", name)
}

func (q querySequences) LastValue() (int64, error) {
	if last := q.drawn.last; last == 0 || last == q.drawn.shared && !q.hasSequence(last) {
		return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "lastval is not yet defined in this session")
	}
	if cat := q.functions.cat; cat != nil {
		if r := cat.RelationByOID(q.drawn.last); r != nil && cat.Rights(q.settings.Identity().Current, r.Object())&(acl.Select|acl.Usage) == 0 {
			return 0, r.Object().Denied()
		}
	}
	q.noteSequence(q.drawn.last)
	return q.drawn.values[q.drawn.last], nil
}

// hasSequence tells whether a sequence is local, or in this node's catalog, or has been replicated by the transaction.
func (c *Client) hasSequence(oid uint32) bool {
	return c.localState().Sequence(oid) != nil || c.node.Catalogs.Sequence(oid) != nil || c.tx != nil && c.tx.sequences[oid] != nil
}
