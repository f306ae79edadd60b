package txn

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/local"
	"polyreme/txn/plans"
)

// A sequence that the transaction has made, or has altered under a lock that keeps others from drawing, is its own. It moves in memory,
// and the entry has the position that it is left at.

// ownSequences has them by their OIDs. The map is replaced, and never changed. Its copies share the positions, so that ROLLBACK TO does not undo
// nextval and setval. DDL on a sequence begins a new position, which ROLLBACK TO does undo.
type ownSequences map[uint32]*ownSequence

type ownSequence struct {
	local.Sequence
	relation *catalog.Relation
	// moved tells that the position is another than the DDL in the log gives it.
	moved bool
}

// takeSequences makes those the transaction's own that a statement creates or alters. One that only gets another name or owner, or that the DDL only
// refers to, goes on giving its values through the log.
func (t *Transaction) takeSequences(ctx context.Context, p *plans.Plan) error {
	sequences := p.Sequences()
	if len(sequences) == 0 {
		return nil
	}
	next := ownSequences{}
	maps.Copy(next, t.sequences)
	for _, oid := range sequences {
		was, is := p.Catalog.RelationByOID(oid), cmp.Or(p.NewCatalog, p.Catalog).RelationByOID(oid)
		own := &ownSequence{relation: is}
		switch restart := lastRestart(p.Restarts, oid); {
		case restart != nil:
			own.Sequence = local.Sequence{Value: restart.Value, Called: restart.Called}
		case was != nil && countsAlike(was.Sequence, is.Sequence):
			continue
		case next[oid] != nil:
			own.Sequence, own.moved = next[oid].Sequence, next[oid].moved
		default:
			err := t.catchUp(ctx)
			if err == nil {
				own.Sequence, err = t.storedPosition(ctx, oid)
			}
			if err != nil {
				return err
			}
		}
		next[oid] = own
	}
	t.sequences = next
	return nil
}

func lastRestart(restarts []catalog.SequenceRestart, sequence uint32) *catalog.SequenceRestart {
	for _, r := range slices.Backward(restarts) {
		if r.Sequence == sequence {
			return &r
		}
	}
	return nil
}

// countsAlike tells whether two definitions differ at most in the column that owns the sequence.
func countsAlike(was, is *catalog.Sequence) bool {
	next := *is
	next.OwnedBy, next.OwnedColumn = was.OwnedBy, was.OwnedColumn
	return next == *was
}

// storedPosition returns that of a sequence in the newest state of this node.
func (c *Client) storedPosition(ctx context.Context, sequence uint32) (at local.Sequence, err error) {
	newest, err := c.node.Store.Reader(ctx)
	if err != nil {
		return at, err
	}
	defer newest.Release()
	at.Value, at.Called, err = newest.Sequence(sequence)
	return at, err
}

// sequencePositions returns the operations that leave the transaction's own sequences where they are.
func (t *Transaction) sequencePositions(statement int) (operations []raftlog.Operation) {
	for _, oid := range slices.Sorted(maps.Keys(t.sequences)) {
		if own, cat := t.sequences[oid], t.schema(); own.moved && (cat == nil || cat.Sequence(oid) != nil) {
			op := sqlfsm.SequenceAt(oid, own.Value, own.Called)
			op.Statement = statement
			operations = append(operations, op)
		}
	}
	return operations
}
