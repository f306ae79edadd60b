package archiver

import (
	"cmp"
	"slices"
	"sync"

	"polyreme/archive"
	"polyreme/raftlog"
)

const (
	outcomesBytesMax = 16 << 20
	outcomeOverhead  = 40 // bytes that one takes besides its own
)

// outcomes are those of the entries that the archive does not have yet. The log does not know them. Each node keeps them,
// since any may be the next to write. Where they are too many the oldest are forgotten.
type outcomes struct {
	mu    sync.Mutex // guards what follows
	on    bool
	kept  []outcome // in the order of the log
	bytes int
}

type outcome struct {
	index   raftlog.Index
	encoded archive.Outcomes
}

// note is told of each entry that is applied.
func (o *outcomes) note(index raftlog.Index, results []raftlog.Result) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.on {
		return
	}
	encoded := archive.EncodeOutcomes(results)
	o.kept, o.bytes = append(o.kept, outcome{index, encoded}), o.bytes+len(encoded)+outcomeOverhead
	for o.bytes > outcomesBytesMax {
		o.dropOldest()
	}
}

// keep says whether any are needed, and that those up to an index are not.
func (o *outcomes) keep(on bool, after raftlog.Index) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.on = on; len(o.kept) > 0 && (!on || o.kept[0].index <= after); {
		o.dropOldest()
	}
}

func (o *outcomes) dropOldest() {
	o.bytes -= len(o.kept[0].encoded) + outcomeOverhead
	o.kept[0], o.kept = outcome{}, o.kept[1:]
}

// of returns those of an entry, nil where they are not known.
func (o *outcomes) of(index raftlog.Index) archive.Outcomes {
	o.mu.Lock()
	defer o.mu.Unlock()
	if at, there := slices.BinarySearchFunc(o.kept, index, func(k outcome, index raftlog.Index) int { return cmp.Compare(k.index, index) }); there {
		return o.kept[at].encoded
	}
	return nil
}
