package simtest

import (
	"bytes"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	agreement "polyreme/cluster"
	"polyreme/raftlog"
)

// slowMax is the longest time that a slow member is at what it applies at once.
const slowMax = 400 * time.Millisecond

// slowMachine is the state machine of a member that may be slow.
type slowMachine struct {
	agreement.FSM
	member *member
}

func (s slowMachine) ApplyBatch(logs []*raft.Log) []any {
	time.Sleep(time.Duration(s.member.slow.Load()))
	return s.FSM.ApplyBatch(logs)
}

// SetGate has a hasty member show its state whether it may or not.
func (s slowMachine) SetGate(gate func(raftlog.Footprint, raftlog.Term) error) {
	if s.member.hasty {
		s.FSM.SetGate(func(last raftlog.Footprint, term raftlog.Term) error {
			go gate(last, term)
			return nil
		})
		return
	}
	s.FSM.SetGate(gate)
}

// wrongMachine applies another value than the log has.
type wrongMachine struct{ agreement.FSM }

func (m wrongMachine) ApplyBatch(logs []*raft.Log) []any {
	logs = slices.Clone(logs)
	for i, l := range logs {
		if bytes.Contains(l.Data, []byte("right")) {
			wrong := *l
			wrong.Data = bytes.ReplaceAll(l.Data, []byte("right"), []byte("wrong"))
			logs[i] = &wrong
		}
	}
	return m.FSM.ApplyBatch(logs)
}

// olderMachine makes the first database as the release before version 3 did: without rows of our
// own in the system catalogs.
type olderMachine struct{ agreement.FSM }

func (m olderMachine) ApplyBatch(logs []*raft.Log) []any {
	logs = slices.Clone(logs)
	for i, l := range logs {
		if bytes.Contains(l.Data, []byte("CREATE TABLE polyreme_catalog")) {
			older := *l
			older.Data = olderGenesis(l.Data)
			logs[i] = &older
		}
	}
	return m.FSM.ApplyBatch(logs)
}

func olderGenesis(data []byte) []byte {
	var batch raftlog.Batch
	if err := batch.Decode(data); err != nil {
		panic(err)
	}
	for i := range batch.Entries {
		e, err := raftlog.DecodeEntry(batch.Entries[i])
		if err != nil {
			panic(err)
		}
		if !e.ChangesSchema {
			continue
		}
		for _, sql := range []string{
			`DELETE FROM pg_proc WHERE oid BETWEEN 9000 AND 9999`, `DELETE FROM pg_class WHERE oid BETWEEN 9000 AND 9999`,
			`DELETE FROM pg_type WHERE oid BETWEEN 9000 AND 9999`, `DELETE FROM pg_attribute WHERE attrelid BETWEEN 9000 AND 9999`,
			`DELETE FROM pg_description WHERE objoid BETWEEN 9000 AND 9999`, `ALTER TABLE polyreme_catalog DROP COLUMN system_version`,
		} {
			e.Operations = append(e.Operations, raftlog.Operation{Kind: raftlog.OpExec, SQL: sql})
		}
		batch.Entries[i] = raftlog.EncodeEntryAs(raftlog.Version1, e)
	}
	return raftlog.AppendBatch(nil, batch.Clock, batch.Entries...)
}
