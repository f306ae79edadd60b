package legacy

import (
	"bytes"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The stages of format 6 and before, which no node writes any more
//
// A transaction larger than one entry has sent its rows ahead. OpStageAppend keeps them, encoded, in polyreme_stage under a number of its
// session, and the last entry's OpStageExec runs its statement once for each row, or changes a row of its table as OpChangeRow does. A row
// that is larger than an entry comes in parts (OpStagePart). What is left behind ends with OpStageDiscard, with its session, or by age
// when sessions are expired.

// Stage names some staged rows. Session is 0 in a workspace, where the Number has to do: it is random.
type Stage struct {
	Conn            *sqlite.Conn
	Session, Number uint64
}

// Append keeps the rows of an operation.
func (s Stage) Append(op *raftlog.Operation, clock int64) error {
	sets := max(op.Sets, 1)
	columns := len(op.Params) / sets
	if columns*sets != len(op.Params) || columns == 0 {
		return pgerr.New(pgerr.ProtocolViolation, "staged rows have %d values for %d rows", len(op.Params), sets)
	}
	data := raftlog.AppendValues(make([]byte, 0, op.SizeMax()), op.Params)
	return s.add(clock, int64(columns), int64(sets), data)
}

// Part keeps a part of rows that are too large for one entry.
func (s Stage) Part(op *raftlog.Operation, clock int64) error {
	p := op.Params
	if len(p) != 3 || p[0].Int64() < 0 || p[1].Int64() < 0 || p[2].Kind != types.Blob {
		return pgerr.New(pgerr.ProtocolViolation, "a part of staged rows is malformed")
	}
	return s.add(clock, p[0].Int64(), p[1].Int64(), p[2].Bytes)
}

// add adds a chunk of encoded rows to a stage. One of 0 rows is the beginning of the next chunk.
func (s Stage) add(clock, columns, rows int64, data []byte) error {
	return s.Conn.Run(
		"INSERT INTO polyreme_stage(session, stage, written, columns, count, data) VALUES(?1, ?2, ?3, ?4, ?5, ?6)",
		types.IntValue(int64(s.Session)), types.IntValue(int64(s.Number)), types.IntValue(clock),
		types.IntValue(columns), types.IntValue(rows), types.BlobValue(data))
}

func (s Stage) where() (sql string, params []types.Value) {
	params = []types.Value{types.IntValue(int64(s.Number))}
	if s.Session == 0 {
		return " WHERE stage = ?1", params
	}
	return " WHERE session = ?2 AND stage = ?1", append(params, types.IntValue(int64(s.Session)))
}

// Exec runs an operation's statement over the rows staged for it and drops
// them.
func (s Stage) Exec(x *Executor, op *raftlog.Operation, result *raftlog.StatementResult) error {
	where, params := s.where()
	chunks, err := s.Conn.Prepare("SELECT columns, count, data FROM polyreme_stage" + where + " ORDER BY id")
	if err != nil {
		return err
	}
	defer chunks.Release()
	if err := chunks.BindAll(params); err != nil {
		return err
	}
	found := false
	var parts bytes.Buffer // of a chunk that came in several
	for {
		row, err := chunks.Step()
		if err != nil {
			return err
		}
		if !row {
			break
		}
		found = true
		columns, count, data := int(chunks.ColumnInt64(0)), int(chunks.ColumnInt64(1)), chunks.ColumnBytes(2)
		if count == 0 || parts.Len() > 0 {
			parts.Write(data)
			data = parts.Bytes()
		}
		if count == 0 {
			continue
		}
		if err := runChunk(x, op, result, columns, count, data); err != nil {
			return err
		}
		parts.Reset()
	}
	if !found {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "the rows staged for this transaction have expired")
	}
	return s.Discard()
}

// runChunk runs the operation once for each row of one chunk.
func runChunk(x *Executor, op *raftlog.Operation, result *raftlog.StatementResult, columns, count int, data []byte) error {
	rows := *op
	rows.Kind, rows.Sets = raftlog.OpExec, count
	if op.Table != "" {
		rows.Kind = raftlog.OpChangeRow
	}
	rows.Params = make([]types.Value, columns*count)
	if _, err := raftlog.DecodeValues(data, rows.Params); err != nil {
		return err
	}
	return x.run(&rows, result)
}

// Discard drops staged rows.
func (s Stage) Discard() error {
	where, params := s.where()
	return s.Conn.Run("DELETE FROM polyreme_stage"+where, params...)
}
