package sqlfsm

import (
	"bytes"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// The stages of format 6 and before, which no node writes any more
//
// A transaction larger than one entry has sent its rows ahead. OpStageAppend keeps them, encoded, in polyreme_stage under a number of its
// session, and the last entry's OpStageExec runs its statement once for each row, or changes a row of its table as OpChangeRow does. A row
// that is larger than an entry comes in parts (OpStagePart). What is left behind ends with OpStageDiscard, with its session, or by age
// when sessions are expired.

// stageAppend keeps the rows of an operation.
func (a *applier) stageAppend(session uint64, op *raftlog.Operation) error {
	sets := max(op.Sets, 1)
	columns := len(op.Params) / sets
	if columns*sets != len(op.Params) || columns == 0 {
		return pgerr.New(pgerr.ProtocolViolation, "staged rows have %d values for %d rows", len(op.Params), sets)
	}
	data := raftlog.AppendValues(make([]byte, 0, op.SizeMax()), op.Params)
	return a.stage(stageKey{session, op.Stage}, int64(columns), int64(sets), data)
}

// stagePart keeps a part of rows that are too large for one entry.
func (a *applier) stagePart(session uint64, op *raftlog.Operation) error {
	p := op.Params
	if len(p) != 3 || p[0].Int64() < 0 || p[1].Int64() < 0 || p[2].Kind != types.Blob {
		return pgerr.New(pgerr.ProtocolViolation, "a part of staged rows is malformed")
	}
	return a.stage(stageKey{session, op.Stage}, p[0].Int64(), p[1].Int64(), p[2].Bytes)
}

// stage adds a chunk of encoded rows to a stage. One of 0 rows is the beginning of the next chunk.
func (a *applier) stage(key stageKey, columns, rows int64, data []byte) error {
	return a.writer.conn.Run(
		"INSERT INTO polyreme_stage(session, stage, written, columns, count, data) VALUES(?1, ?2, ?3, ?4, ?5, ?6)",
		types.IntValue(int64(key.session)), types.IntValue(int64(key.stage)), types.IntValue(a.applied.clock),
		types.IntValue(columns), types.IntValue(rows), types.BlobValue(data))
}

// stageKey names the rows of a stage. A workspace does not know the session: numbers
// are random.
type stageKey struct{ session, stage uint64 }

func (k stageKey) where() (sql string, params []types.Value) {
	params = []types.Value{types.IntValue(int64(k.stage))}
	if k.session == 0 {
		return " WHERE stage = ?1", params
	}
	return " WHERE session = ?2 AND stage = ?1", append(params, types.IntValue(int64(k.session)))
}

// stageExec runs an operation's statement over the rows staged for it and drops
// them.
func (x *executor) stageExec(session uint64, op *raftlog.Operation, result *raftlog.StatementResult) error {
	key := stageKey{session, op.Stage}
	where, params := key.where()
	chunks, err := x.conn.Prepare("SELECT columns, count, data FROM polyreme_stage" + where + " ORDER BY id")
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
		if err := x.stagedChunk(op, result, columns, count, data); err != nil {
			return err
		}
		parts.Reset()
	}
	if !found {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "the rows staged for this transaction have expired")
	}
	return x.stageDiscard(key)
}

// stagedChunk runs the operation once for each row of one chunk.
func (x *executor) stagedChunk(op *raftlog.Operation, result *raftlog.StatementResult, columns, count int, data []byte) error {
	rows := *op
	rows.Kind, rows.Sets = raftlog.OpExec, count
	if op.Table != "" {
		rows.Kind = raftlog.OpChangeRow
	}
	rows.Params = slices.Grow(x.staged[:0], columns*count)[:columns*count]
	x.staged = rows.Params[:0]
	defer clear(rows.Params) // they would keep the chunk
	if _, err := raftlog.DecodeValues(data, rows.Params); err != nil {
		return err
	}
	if op.Table != "" {
		return x.changeRows(&rows, result)
	}
	return x.exec(&rows, result, false)
}

// stageDiscard drops staged rows.
func (x *executor) stageDiscard(key stageKey) error {
	where, params := key.where()
	return x.conn.Run("DELETE FROM polyreme_stage"+where, params...)
}
