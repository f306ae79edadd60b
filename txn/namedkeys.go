package txn

import (
	"context"
	"math"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/tablewriter"
)

// Keys that an optimistic run names, and that an open block may have drawn from a sequence
//
// The lock of a drawn key is weak, so the weak locks of the run cannot tell of that block. Nobody has drawn a key that its sequence has not reached, and
// apply can confirm that. Only for other keys the run has to ask the leader, in one message for all its writes.

// namedKeys has those of one run.
type namedKeys struct {
	locks []locks.Item
	// least has the least of them for each sequence.
	least map[uint32]int64
	// undrawn are the conditions that take the place of the locks.
	undrawn []raftlog.Operation
}

// add notes those of a batch.
func (n *namedKeys) add(cat *catalog.Catalog, b *tablewriter.Batch) {
	for _, key := range b.Named {
		for field, c := range b.Table.Relation.LiveColumns() {
			if !key.Index.HasColumn(c.Num) {
				continue
			}
			sequences := catalog.UsedRelations(c.Default)
			if c.Identity != 0 {
				sequences = []uint32{cat.IdentitySequence(b.Table.Relation, c)}
			}
			if len(sequences) == 1 && cat.Sequence(sequences[0]) != nil {
				n.locks = append(n.locks, key.Lock)
				n.lower(sequences[0], cat.Sequence(sequences[0]), key.Row[field])
			}
		}
	}
}

func (n *namedKeys) lower(oid uint32, sequence *catalog.Sequence, key types.Value) {
	value := key.Int64()
	if key.Kind != types.Int || sequence.Cycle || sequence.Increment < 0 { // Its position tells nothing.
		value = math.MinInt64
	}
	if n.least == nil {
		n.least = map[uint32]int64{}
	}
	if least, has := n.least[oid]; !has || value < least {
		n.least[oid] = value
	}
}

// lockNamed makes sure that no open block has drawn one of the keys.
func (a *attempt) lockNamed(ctx context.Context) error {
	t, n := a.tx, &a.named
	if n.locks == nil {
		return nil
	}
	err := t.ensureState(ctx)
	if err == nil {
		n.undrawn, err = t.state.SequencesBelow(t.Format(), n.least)
	}
	if err != nil || n.undrawn != nil {
		return err
	}
	g, err := t.request(ctx, locks.Request{Items: n.locks, Wait: locks.Fail, Yields: true, Patience: t.settings.CommitTimeout})
	if g.Outcome == locks.Busy {
		return a.needLocks()
	}
	return err
}
