// Package oid reserves the OIDs of new objects. Plans name objects by their OIDs before the log
// orders them: so these are drawn through the log, in ranges, and nobody is given the same.
package oid

import (
	"context"
	"sync"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Log orders entries.
type Log interface {
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
}

// Reserve has the OIDs that are reserved and that no session of this node uses now.
type Reserve struct {
	log Log
	now func() time.Time

	mu   sync.Mutex // guards free
	free []catalog.OIDs
}

// New returns a Reserve that has none yet.
func New(log Log, now func() time.Time) *Reserve { return &Reserve{log: log, now: now} }

const (
	// Min is how many OIDs a session has at least when it begins to plan a change of
	// the schema. Fewer are not kept.
	Min = 64
	// drawn is how many are drawn at once, if a statement does not need more.
	drawn = 1024
)

// drawing reserves OIDs. Its new value is the first one after them.
var drawing = &rowedit.Edit{Table: "polyreme_catalog", Action: rowedit.Update, Set: []string{"next_oid"}, Rule: rowedit.OIDs}

// kept returns a range that has at least n OIDs, if there is one.
func (o *Reserve) kept(n uint32) (r catalog.OIDs, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, r := range o.free {
		if r.End-r.Next >= n {
			o.free = append(o.free[:i], o.free[i+1:]...)
			return r, true
		}
	}
	return r, false
}

// Give returns what is left of a range.
func (o *Reserve) Give(r catalog.OIDs) {
	if r.End-r.Next < Min {
		return
	}
	o.mu.Lock()
	o.free = append(o.free, r)
	o.mu.Unlock()
}

// Take reserves n OIDs or more. limit is how long a majority of the nodes may be out of reach.
func (o *Reserve) Take(ctx context.Context, n uint32, limit time.Duration) (catalog.OIDs, error) {
	if r, ok := o.kept(n); ok {
		return r, nil
	}
	n = max(n, drawn)
	result, _, err := o.log.ProposeWithin(ctx, &raftlog.Entry{
		Moment: raftlog.Moment{Time: raftlog.Microseconds(o.now())},
		Operations: []raftlog.Operation{{
			Kind: raftlog.OpEdit, Edit: drawing, Params: []types.Value{types.IntValue(int64(n))}, Returns: true,
		}},
	}, limit)
	switch {
	case err != nil:
		return catalog.OIDs{}, err
	case result.Status != raftlog.Applied:
		return catalog.OIDs{}, result.Unexpected()
	}
	var end [1]types.Value
	if more, err := result.Statements[0].Rows.Next(end[:]); err != nil {
		return catalog.OIDs{}, err
	} else if !more {
		return catalog.OIDs{}, pgerr.New(pgerr.ProgramLimitExceeded, "the cluster has given out all OIDs")
	}
	last := uint32(end[0].Int64())
	return catalog.OIDs{Next: last - n, End: last}, nil
}
