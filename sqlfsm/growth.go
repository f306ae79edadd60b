package sqlfsm

import (
	"context"
	"strconv"
	"strings"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// What an entry takes of each node's disk
//
// A node that cannot write stops, and an entry in the log has to be applied. So the node that proposes one estimates
// what it will take. Each page that it writes goes to the write-ahead log, and a new one to the file as well.

const (
	rowOverhead     = 12 // bytes that a row, or an entry of an index, takes besides its values
	keyBytesGuessed = 64 // of an index, where nothing better is known
	keySamples      = 1000
)

// DiskNeed returns about how many bytes of the disk an entry takes at most while it is applied, and whether it adds
// to the data. What the entry has staged must have been applied here.
func (s *Store) DiskNeed(ctx context.Context, e *raftlog.Entry) (bytes int64, adds bool, err error) {
	var logged, built int64
	adds = e.Grows
	for i := range e.Operations {
		op := &e.Operations[i]
		logged += int64(op.SizeMax())
		adds = adds || op.Verb != 0 || op.Builds != ""
		if op.Kind == raftlog.OpStageExec && op.Verb != 0 || op.Builds != "" && e.Dirties == 0 {
			n, err := s.builtBy(ctx, e, op)
			if err != nil {
				return 0, false, err
			}
			built += n
		}
	}
	if !adds {
		return logged + e.Dirties, false, nil
	}
	return logged + 2*max(e.Dirties, logged+built), true, nil
}

// builtBy estimates the pages that an operation writes whose rows are not in its entry.
func (s *Store) builtBy(ctx context.Context, e *raftlog.Entry, op *raftlog.Operation) (bytes int64, err error) {
	r, err := s.Reader(ctx)
	if err != nil {
		return 0, err
	}
	defer r.Release()
	if op.Kind == raftlog.OpStageExec {
		bytes, err = stagedPages(r.Conn, op.Stage, e.Writes)
	} else {
		bytes, err = builtPages(r.Conn, op)
	}
	return bytes, r.Err(err)
}

// sizeOf is that of a table, and nothing for one that the entry makes itself.
func sizeOf(conn *sqlite.Conn, table string) (sqlite.TableSize, error) {
	if there, err := conn.HasTable(table); !there {
		return sqlite.TableSize{}, err
	}
	return conn.TableSize(table)
}

// SizeOf estimates a table of the workspace. One that is not there is empty.
func (w *Workspace) SizeOf(table string) (sqlite.TableSize, error) {
	size, err := sizeOf(w.Conn, table)
	return size, w.Err(err)
}

// builtPages is for a copy of a table, or an index on it.
func builtPages(conn *sqlite.Conn, op *raftlog.Operation) (int64, error) {
	size, err := sizeOf(conn, op.Builds)
	if op.Verb != 0 || size.Rows == 0 {
		return size.Bytes, err
	}
	_, terms, _ := sqlite.IndexTerms(op.SQL)
	key, err := conn.QueryInt64("SELECT avg(bytes) FROM (SELECT ifnull(octet_length(" + strings.Join(terms, "), 0) + ifnull(octet_length(") +
		"), 0) AS bytes FROM " + op.Builds + " LIMIT " + strconv.Itoa(keySamples) + ")")
	if sqlite.Classify(err) == sqlite.Deterministic { // its columns are new, or a function fails
		key, err = keyBytesGuessed, nil
	}
	return size.Rows * (key + rowOverhead), err
}

// stagedPages is for staged rows that go into one of some tables.
func stagedPages(conn *sqlite.Conn, stage uint64, tables []uint32) (int64, error) {
	indexes := 0
	for _, oid := range tables {
		size, err := sizeOf(conn, "t"+strconv.FormatUint(uint64(oid), 10))
		if err != nil {
			return 0, err
		}
		indexes = max(indexes, size.Indexes)
	}
	const halfEmpty = "3 / 2" // as the pages of an index are whose keys come in no order
	rows := "length(data) + count * " + strconv.Itoa(rowOverhead)
	keys := "min(" + rows + ", count * " + strconv.Itoa(keyBytesGuessed) + ") * " + strconv.Itoa(indexes) + " * " + halfEmpty
	return conn.QueryInt64("SELECT sum(" + rows + " + " + keys + ") FROM polyreme_stage WHERE stage = " + strconv.FormatUint(stage, 10))
}
