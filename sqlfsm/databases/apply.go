package databases

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// SetGate implements cluster.FSM. One database at a time asks the gate.
func (m *Machine) SetGate(gate func(of raftlog.Footprint, term raftlog.Term) error) {
	m.applying.Lock()
	defer m.applying.Unlock()
	asking := make(turn, 1)
	m.gate = func(of raftlog.Footprint, term raftlog.Term) error {
		asking.Lock()
		defer asking.Unlock()
		if of.After = max(of.After, m.AppliedIndex()); m.several { // one speaks for all
			of.Tables = raftlog.AllTables
		}
		return gate(of, term)
	}
}

// Apply applies one committed entry.
func (m *Machine) Apply(log *raft.Log) any { return m.ApplyBatch([]*raft.Log{log})[0] }

// ApplyBatch is sqlfsm.FSM.ApplyBatch for all databases.
func (m *Machine) ApplyBatch(logs []*raft.Log) []any {
	m.applying.Lock()
	defer m.applying.Unlock()
	results := make([]any, len(logs))
	for at := 0; at < len(logs); {
		if logs[at].Index <= uint64(m.AppliedIndex()) {
			at++
			continue
		}
		g := m.divide(logs[at:])
		if err := m.apply(&g, results[at:]); err != nil {
			for ; at < len(logs); at++ {
				results[at] = err
			}
			break
		}
		at += len(g.logs)
	}
	return results
}

// group is raft entries that are applied together: a barrier, or those up to the next.
type group struct {
	logs    []*raft.Log
	parts   []*part
	barrier bool
}

// part is those of them that have something for one database.
type part struct {
	raftlog.Address
	logs    []*raft.Log
	results []any
}

// groupBytesMax bounds a group, so that a node that catches up shows its progress.
const groupBytesMax = 8 << 20

func (m *Machine) divide(logs []*raft.Log) (g group) {
	for i, bytes := 0, 0; i < len(logs) && !g.barrier && bytes < groupBytesMax; i++ {
		if logs[i].Type != raft.LogCommand || m.batch.Decode(logs[i].Data) != nil || len(m.batch.Entries) == 0 {
			m.batch.Entries = append(m.batch.Entries[:0], nil) // it is the first database's
		}
		barrier := slices.ContainsFunc(m.batch.Entries, func(e []byte) bool { return raftlog.AddressOf(e).Shares })
		if barrier && i > 0 {
			break
		}
		m.clock = m.batch.Clock
		for _, e := range m.batch.Entries {
			g.add(logs[i], raftlog.AddressOf(e))
		}
		g.logs, g.barrier, bytes = logs[:i+1], barrier, bytes+len(logs[i].Data)
	}
	clear(m.batch.Entries)
	return g
}

func (g *group) add(log *raft.Log, to raftlog.Address) {
	for _, p := range g.parts {
		if p.Database == to.Database {
			if p.Requested = p.Requested || to.Requested; p.logs[len(p.logs)-1] != log {
				p.logs = append(p.logs, log)
			}
			return
		}
	}
	g.parts = append(g.parts, &part{Address: to, logs: []*raft.Log{log}})
}

// merge gives each raft entry the results of all its parts, or none where a file had it before.
func (g *group) merge(results []any) {
	for i, log := range g.logs {
		var all []raftlog.Result
		whole := true
		for _, p := range g.parts {
			if len(p.logs) == 0 || p.logs[0] != log {
				continue
			}
			own, ok := p.results[0].([]raftlog.Result)
			if p.logs, p.results, whole = p.logs[1:], p.results[1:], whole && ok; all == nil {
				all = own
				continue
			}
			for k := range own {
				if own[k].Status != 0 {
					all[k] = own[k]
				}
			}
		}
		if whole {
			results[i] = all
		}
	}
}

func (m *Machine) apply(g *group, results []any) (err error) {
	last := g.logs[len(g.logs)-1]
	switch m.several = g.barrier || len(g.parts) > 1; {
	case m.Fault() != nil:
		return m.Fault()
	case g.barrier:
		err = m.applyBarrier(g)
	case len(g.parts) == 1:
		err = m.applyPart(g.parts[0])
	default:
		err = m.applyParts(g.parts)
	}
	if err != nil {
		return err
	}
	g.merge(results)
	if observe := m.observer.Load(); observe != nil {
		for i, log := range g.logs {
			decided, _ := results[i].([]raftlog.Result)
			(*observe)(raftlog.Index(log.Index), decided)
		}
	}
	m.term = raftlog.Term(last.Term)
	m.pass(raftlog.Index(last.Index))
	return nil
}

// Observe has a function told the results of each raft entry, before it counts as applied. It must not wait, nor keep them.
func (m *Machine) Observe(observe func(raftlog.Index, []raftlog.Result)) { m.observer.Store(&observe) }

// applyParts applies those of open databases in parallel. The others follow one at a time: there
// may be no room to open them all.
func (m *Machine) applyParts(parts []*part) error {
	errs := make([]error, len(parts))
	var closed []int
	var running sync.WaitGroup
	for i, p := range parts {
		if f := m.useIfOpen(p.Database); f != nil {
			running.Go(func() {
				defer f.Release()
				errs[i] = m.applyPart(p)
			})
		} else {
			closed = append(closed, i)
		}
	}
	running.Wait()
	for _, i := range closed {
		errs[i] = m.applyPart(parts[i])
	}
	return cmp.Or(errs...)
}

func (m *Machine) applyPart(p *part) error {
	last := p.logs[len(p.logs)-1]
	f, err := m.Use(p.Database)
	if errors.Is(err, ErrDropped) {
		p.refuse()
		return m.gate(raftlog.Footprint{Last: raftlog.Index(last.Index)}, raftlog.Term(last.Term))
	} else if err != nil {
		return m.stop(err)
	}
	defer f.Release()
	p.results = f.FSM().ApplyBatch(p.logs)
	if err, failed := p.results[len(p.logs)-1].(error); failed {
		return err
	}
	if f.written.Store(last.Index); p.Requested {
		f.used.Store(true)
	}
	return nil
}

// refuse answers for a database that is gone, and with it the knowledge of which requests were applied.
func (p *part) refuse() {
	for _, log := range p.logs {
		var batch raftlog.Batch
		batch.Decode(log.Data) // as divide has
		results := make([]raftlog.Result, len(batch.Entries))
		for i, e := range batch.Entries {
			if to := raftlog.AddressOf(e); to.Database == p.Database && to.Requested {
				results[i].Status = raftlog.SessionExpired
			} else if to.Database == p.Database {
				results[i] = raftlog.Result{Status: raftlog.Failed, Err: ErrDropped}
			}
		}
		p.results = append(p.results, results)
	}
}

// pass tells who waits that all databases have their entries up to an index.
func (m *Machine) pass(index raftlog.Index) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, f := range m.open {
		f.Passed(index)
	}
	m.progress.Advance(index)
}
