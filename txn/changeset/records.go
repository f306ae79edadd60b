package changeset

import (
	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/stream"
	"polyreme/txn/writebuffer"
)

// The records of the change stream, for a transaction whose rows go ahead of its entry

// Records gives take the records of the rows and messages that came after so many Statements, and before the next. Each is valid for the
// call, and has the OID of its table as the number of its Relation. last is the catalog after all statements.
func (s *Set) Records(statements int, last *catalog.Catalog, stored storage.Snapshot, take func(*changes.Record) error) error {
	r := recorder{catalog: last, stored: stored, take: take, tables: map[*writebuffer.Table]*recorded{}}
	from, to := writebuffer.Seq(0), s.Rows.End()
	if statements > 0 {
		from = s.Statements[statements-1].at
	}
	if statements < len(s.Statements) {
		to, r.catalog = s.Statements[statements].at, s.Statements[statements].Plan.Catalog
	}
	return s.Rows.Scan(from, to, func(v *writebuffer.Version) error {
		if v.Tag == 0 {
			return nil
		}
		switch k := &s.kinds[v.Tag-1]; {
		case k.change != nil:
			return r.row(k.change, v)
		case k.assertion == nil:
			return r.note(v.Note)
		}
		return nil
	})
}

// recorder makes the records under one catalog.
type recorder struct {
	catalog *catalog.Catalog
	stored  storage.Snapshot
	take    func(*changes.Record) error
	// tables has nil for one that gives no records.
	tables map[*writebuffer.Table]*recorded
	// left has the old columns of a row that moves, until its next version comes.
	left   []types.Value
	record changes.Record
}

type recorded struct {
	*changes.Relation
	rows *writebuffer.History
}

func (r *recorder) tableOf(oid uint32, rows *writebuffer.Table) *recorded {
	t, known := r.tables[rows]
	if known {
		return t
	}
	if relation := changes.Describe(r.catalog, oid); relation != nil {
		relation.Number = int64(oid)
		columns := make([]string, len(relation.Columns))
		for i, c := range relation.Columns {
			columns[i] = catalog.ColumnPhysical(c.Num)
		}
		t = &recorded{relation, rows.History(r.stored, catalog.TablePhysical(oid), columns)}
	}
	r.tables[rows] = t
	return t
}

func (r *recorder) row(change *raftlog.RowChange, v *writebuffer.Version) error {
	t := r.tableOf(change.Relation, v.Table)
	if t == nil {
		return nil
	}
	old, new, err := t.rows.Read(v)
	switch {
	case err != nil:
		return err
	case change.Moves && new == nil:
		r.left = types.CloneRow(old)
		return nil
	case change.Moves:
		old = r.left
	}
	r.record = t.RowRecord(old, new)
	return r.take(&r.record)
}

func (r *recorder) note(note []byte) error {
	var op raftlog.Operation
	if err := new(raftlog.Decoder).Operation(note, &op); err != nil || op.Kind != raftlog.OpMessage {
		return err
	}
	return r.take(stream.MessageRecord(&op))
}
