package modify

import (
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// list has events in order: the first in memory, and those beyond work_mem in a temporary file. The zero list is empty.
type list struct {
	length int
	first  []event
	bytes  int64 // of these
	rest   *spill.Spool
	kinds  []eventKind // its records name them by their numbers
	record []byte
}

// The values before the frame in a record.
const (
	headKind = iota
	headSlots
	headValues
)

// listReadAhead is how much of the file is read at once.
const listReadAhead = 64 << 10

// add appends an event to a list. Its frame must not change any more.
func (r *run) add(l *list, e event) error {
	if l.length++; l.rest == nil && l.bytes < r.tx.Threshold(r.tx.Settings().WorkBytes) {
		l.first, l.bytes = append(l.first, e), l.bytes+types.Footprint(e.frame)
		return nil
	}
	if l.rest == nil {
		l.rest = r.tx.Space().NewSpool(0)
		r.files = append(r.files, l.rest)
	}
	number := slices.Index(l.kinds, e.eventKind)
	if number < 0 {
		number, l.kinds = len(l.kinds), append(l.kinds, e.eventKind)
	}
	head := [headValues]types.Value{types.IntValue(int64(number)), types.IntValue(int64(len(e.frame)))}
	l.record = raftlog.AppendRow(raftlog.AppendValues(l.record[:0], head[:]), e.frame)
	return l.rest.Append(l.record)
}

// each gives take one event after the other, also those that are added meanwhile. They may have lost event.named.
func (l *list) each(take func(i int, e event) error) error {
	var rest *spill.Reader
	for i := 0; i < l.length; i++ {
		var e event
		var err error
		if i < len(l.first) {
			e = l.first[i]
		} else {
			if rest == nil {
				rest = l.rest.NewReader(0, listReadAhead)
			}
			e, err = l.read(rest)
		}
		if err == nil {
			err = take(i, e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *list) read(from *spill.Reader) (e event, err error) {
	var head [headValues]types.Value
	record, _, err := from.Next()
	if err == nil {
		record, err = raftlog.DecodeValues(slices.Clone(record), head[:])
	}
	if err != nil {
		return e, err
	}
	e.eventKind = l.kinds[head[headKind].Int64()]
	if slots := head[headSlots].Int64(); slots > 0 {
		e.frame = make(frame, slots)
		_, err = raftlog.DecodeRow(record, e.frame)
	}
	return e, err
}

// places is a set of rows, by their tables.
type places map[uint32]storage.RowSet

func (s places) has(p place) bool { return s[p.relation].Has(p.row) }
func (s places) add(p place) {
	if s[p.relation] == nil {
		s[p.relation] = storage.RowSet{}
	}
	s[p.relation].Add(p.row)
}
