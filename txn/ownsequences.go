package txn

import (
	"context"
	"maps"
	"slices"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// A sequence that the transaction has made, or has altered under a lock that keeps others from drawing, is its own. It moves in the workspace,
// and the entry has the state that it is left in.

// ownSequences are those that a transaction has made or altered. A copy stays as it is.
type ownSequences struct {
	owned map[uint32]*position
	moved []uint32 // by the statement that runs
	moves int      // how often nextval and setval have moved one of them
}

// position is where nextval or setval has last left an own sequence. Copies of ownSequences share it, so that ROLLBACK TO
// does not undo it. DDL on the sequence begins a new one, which ROLLBACK TO does undo.
type position struct {
	value  int64
	called bool
	move   int // ownSequences.moves then; 0 before any
}

func (s *ownSequences) own(sequences []uint32) {
	if len(sequences) == 0 {
		return
	}
	owned := map[uint32]*position{}
	maps.Copy(owned, s.owned)
	for _, oid := range sequences {
		owned[oid] = &position{}
	}
	s.owned = owned
}

// has tells whether a sequence is one of them.
func (s *ownSequences) has(oid uint32) bool { return s.owned[oid] != nil }

// moveTo records the position of one.
func (s *ownSequences) moveTo(oid uint32, value int64, called bool) {
	s.moves++
	*s.owned[oid] = position{value, called, s.moves}
}

// note takes down that a sequence has moved, and tells whether it is the transaction's own.
func (s *ownSequences) note(oid uint32) bool {
	if s.has(oid) && !slices.Contains(s.moved, oid) {
		s.moved = append(slices.Clip(s.moved), oid)
	}
	return s.has(oid)
}

// movedSequences returns the operations that put the transaction's own sequences where the last statement
// has left them.
func (t *Transaction) movedSequences() (operations []raftlog.Operation, err error) {
	moved := t.sequences.moved
	t.sequences.moved = nil
	for _, oid := range moved {
		if cat := t.schema(); !t.sequences.has(oid) || cat != nil && cat.Sequence(oid) == nil {
			continue // an earlier statement has moved it, and it is gone
		}
		op, err := t.space.SequenceState(oid)
		if err != nil {
			return nil, err
		}
		operations = append(operations, op)
	}
	return operations, nil
}

// keepSequences has the script keep what the statement that runs has done to the transaction's own sequences so far, for another workspace.
func (t *Transaction) keepSequences() error {
	moved, err := t.movedSequences()
	for _, op := range moved {
		t.script.MoveSequence(op)
	}
	return err
}

// rollBackSequences is the part of ROLLBACK TO that is about own sequences. Their DDL is undone, but as in PostgreSQL
// what nextval and setval have done since the savepoint is not.
func (t *Transaction) rollBackSequences(to ownSequences) error {
	moves := t.sequences.moves
	t.sequences = to
	t.sequences.moves = moves
	for _, oid := range slices.Sorted(maps.Keys(to.owned)) {
		at := to.owned[oid]
		if cat := t.schema(); at.move <= to.moves || cat != nil && cat.Sequence(oid) == nil {
			continue
		}
		t.script.MoveSequence(sqlfsm.SequenceAt(oid, at.value, at.called))
		if t.space != nil {
			if err := t.space.ShowSequence(oid, at.value, at.called); err != nil {
				return err
			}
		}
	}
	return nil
}

// sequencesTakenBy returns the sequences that DDL makes the transaction's own. One that only gets another name or owner, or that the DDL only
// refers to, goes on giving its values through the log.
func (t *Transaction) sequencesTakenBy(p *plans.Plan) []uint32 {
	return slices.DeleteFunc(p.Sequences(), func(oid uint32) bool {
		was := p.Catalog.RelationByOID(oid)
		if !plans.Lockable(was) || t.script.Made[oid] || slices.Contains(p.Restarts, oid) {
			return false
		}
		is := *p.NewCatalog.Sequence(oid)
		is.OwnedBy, is.OwnedColumn = was.Sequence.OwnedBy, was.Sequence.OwnedColumn
		return is == *was.Sequence
	})
}

// renewSequences gives the sequences that DDL is about to take their newest positions. The workspace may have older ones, and would repeat values.
func (t *Transaction) renewSequences(ctx context.Context, p *Portal) error {
	taken := slices.DeleteFunc(t.sequencesTakenBy(p.Plan), func(oid uint32) bool {
		return t.sequences.has(oid) || p.Plan.Catalog.Replicated().Sequence(oid) == nil
	})
	if len(taken) == 0 {
		return nil
	}
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	st := t.step(p, script.Check)
	for _, oid := range taken {
		value, called, err := newest.Sequence(oid)
		if err != nil {
			return err
		}
		st.OnSnapshot = append(st.OnSnapshot, sqlfsm.SequenceAt(oid, value, called))
	}
	if _, err := t.run(ctx, st, st.OnSnapshot); err != nil {
		return err
	}
	t.script.Push(st)
	return nil
}
