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
// to the data.
func (s *Store) DiskNeed(ctx context.Context, e *raftlog.Entry) (bytes int64, adds bool, err error) {
	var logged, built int64
	adds = e.Grows
	for i := range e.Operations {
		op := &e.Operations[i]
		logged += int64(op.SizeMax())
		adds = adds || op.Adds() || op.Builds != ""
		if op.Builds != "" {
			n, err := s.builtBy(ctx, op)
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

// builtBy estimates the pages that an operation writes for the rows of a table.
func (s *Store) builtBy(ctx context.Context, op *raftlog.Operation) (bytes int64, err error) {
	r, err := s.Reader(ctx)
	if err != nil {
		return 0, err
	}
	defer r.Release()
	bytes, err = builtPages(r.Conn, op)
	return bytes, r.Err(err)
}

// sizeOf is that of a table, and nothing for one that the entry makes itself.
func sizeOf(conn *sqlite.Conn, table string) (sqlite.TableSize, error) {
	if there, err := conn.HasTable(table); !there {
		return sqlite.TableSize{}, err
	}
	return conn.TableSize(table)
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
	if sqlite.Classify(err) == sqlite.Deterministic { // its columns are new
		key, err = keyBytesGuessed, nil
	}
	return size.Rows * (key + rowOverhead), err
}
