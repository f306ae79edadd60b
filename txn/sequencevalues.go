package txn

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"polyreme/locks"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/txn/local"
	"polyreme/txn/plans"
)

// nextval in a workspace draws through the log, so that no other transaction is given the same value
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

// list are the values by sequence.
func (v *sessionValues) list() []raftlog.Draw {
	list := make([]raftlog.Draw, 0, len(v.values))
	for _, oid := range slices.Sorted(maps.Keys(v.values)) {
		list = append(list, raftlog.Draw{Sequence: oid, Value: v.values[oid]})
	}
	return list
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

// freshenSequences has the workspace show where sequences are now, if a statement reads that: no snapshot holds
// for them. It is about those that the statement names, and those that the session has drawn from.
func (t *Transaction) freshenSequences(ctx context.Context, p *plans.Plan) error {
	if !p.Effects.Has(effect.SequenceRows) || p.AsStatement() {
		return nil
	}
	if err := t.reach(ctx, raftlog.Interest{}); err != nil {
		return err
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	for _, oid := range slices.AppendSeq(slices.Clone(p.ReadsRelations), maps.Keys(t.drawn.values)) {
		if t.sequences.has(oid) || p.Catalog.Replicated().Sequence(oid) == nil {
			continue
		}
		value, called, err := newest.Sequence(oid)
		if err == nil {
			err = t.space.ShowSequence(oid, value, called)
		}
		if err != nil && pgerr.Code(err) != pgerr.UndefinedTable { // one of the two states may lack it
			return err
		}
	}
	return nil
}

// drawValue gives the statement that runs the next value of a sequence; ok is false where the
// workspace's own state of the sequence counts.
func (t *Transaction) drawValue(oid uint32) (value int64, ok bool, err error) {
	if t.current == nil {
		return 0, false, errDrawsHere()
	}
	d := &t.current.Drawn
	if value, ok = d.Next(oid); ok || t.sequences.note(oid) {
		return value, ok, nil
	}
	if err := t.lockSequence(oid); err != nil {
		return 0, false, err
	}
	if t.drawn.index != t.index { // it may have seen values that others have drawn meanwhile
		t.node.Values.End(&t.drawn.statement)
		t.drawn.index = t.index
	}
	if value, err = t.node.Values.Next(t.Running(), &t.drawn.statement, oid, t.settings.CommitTimeout); err != nil {
		return 0, false, err
	}
	d.Add(oid, value)
	t.drawn.values[oid], t.drawn.last, t.drawn.shared = value, oid, oid // whatever becomes of the transaction
	return value, true, nil
}

// lockSequence waits for a transaction that alters a sequence. Admit has done so where a constant names it.
func (t *Transaction) lockSequence(oid uint32) error {
	if it := locks.OnTable(oid, locks.RowExclusive); !t.locks.Has(it) {
		return t.LockTables(t.Running(), []locks.Item{it}, locks.Block)
	}
	return nil
}

func errDrawsHere() error {
	return pgerr.Unsupported("nextval() and setval() in this place are not supported")
}

// workspaceSequences answers in the workspace of a transaction.
type workspaceSequences struct {
	first builtin.Sequences // of the workspace that the statement began in
	tx    *Transaction
}

// own returns the sequences of the workspace that the transaction stands on.
func (q workspaceSequences) own() builtin.Sequences {
	if q.tx.hasWorkspace() {
		return q.tx.space.sequences
	}
	return q.first
}

func (q workspaceSequences) NextValue(oid uint32) (int64, error) {
	if state := q.tx.drawingState(); state.Sequence(oid) != nil {
		return q.tx.moveLocal(oid, true, func() (int64, error) {
			value, err := state.NextValue(oid)
			if err == nil {
				q.tx.drawn.last, q.tx.drawn.shared = oid, oid
			}
			return value, err
		})
	}
	value, err := q.own().NextValue(oid)
	if t := q.tx; err == nil && t.sequences.has(oid) && !t.replaying {
		t.drawn.values[oid], t.drawn.last = value, oid
		t.sequences.moveTo(oid, value, true)
	}
	return value, err
}

func (q workspaceSequences) SetValue(oid uint32, value int64, called bool) error {
	t := q.tx
	if t.current == nil {
		return errDrawsHere()
	} else if state := t.drawingState(); state.Sequence(oid) != nil {
		_, err := t.moveLocal(oid, called, func() (int64, error) { return value, state.SetValue(oid, value, called) })
		return err
	}
	d := &t.current.Drawn
	if _, done := d.Next(oid); !done && !t.sequences.note(oid) {
		if err := t.lockSequence(oid); err != nil {
			return err
		}
		t.node.Values.End(&t.drawn.statement)
		t.giveBack(t.Running(), t.node.Values.Spare(t.Running(), func(uint32) bool { return true })) // setval ends all reserves.
		if err := t.node.Values.Set(t.Running(), oid, value, called, t.settings.CommitTimeout); err != nil {
			return err
		}
		d.Add(oid, value)
		d.Set = true
	}
	err := q.own().SetValue(oid, value, called)
	if err != nil || t.replaying {
		return err
	}
	if called {
		t.drawn.values[oid] = value
	}
	if t.sequences.has(oid) {
		t.sequences.moveTo(oid, value, called)
	}
	return nil
}

func (q workspaceSequences) CurrentValue(oid uint32) (int64, error) {
	if value, err := (querySequences{q.tx.Client}).CurrentValue(oid); err == nil || q.tx.drawingState().Sequence(oid) != nil {
		return value, err
	}
	return q.own().CurrentValue(oid) // which knows the name of a new sequence for its error
}

func (q workspaceSequences) LastValue() (int64, error) {
	return querySequences{q.tx.Client}.LastValue()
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
	if cat := q.node.Catalogs.Last(); cat != nil {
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
	return c.localState().Sequence(oid) != nil || c.node.Catalogs.Sequence(oid) != nil || c.tx != nil && c.tx.sequences.has(oid)
}

// drawingState has the local sequences of the step that runs. DDL may draw from one that it makes.
func (t *Transaction) drawingState() *local.State {
	if st := t.current; st != nil && st.Sets != nil {
		return st.Sets.State
	}
	return t.localState()
}

// moveLocal calls move for nextval or setval of a local sequence, unless the step has run before. called tells that currval is to give the value.
func (t *Transaction) moveLocal(oid uint32, called bool, move func() (int64, error)) (int64, error) {
	t.noteSequence(oid)
	if t.current == nil {
		return 0, errDrawsHere()
	}
	d := &t.current.Drawn
	if value, done := d.Next(oid); done {
		return value, nil
	}
	value, err := move()
	if err != nil {
		return 0, err
	}
	if d.Add(oid, value); called {
		t.drawn.values[oid] = value
	}
	return value, nil
}
