package builtin

import (
	"cmp"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/spill"
)

// Only entries of released formats call what is here (format6.go).
//
// SQLite groups by sorting and joins by indexes. For hash tables an aggregate gathers all rows of a query, and gives a
// number by which a table-valued function finds them until the statement ends:
//
//	hashed_rows((SELECT hash_groups('first:$ count:? sum_int4:$', a, b > 0, c, key…) FROM t))
//	JOIN hashed_rows((SELECT hash_rows(hash_key(key…), a, b) FROM t)) AS r ON r.a2 = hash_key(key…)
//
// The text has an aggregate for each column, with $ for each of its arguments and ? for a filter after them.
// Keys are equal where their storage forms are. Rows and groups come in the order in which they were gathered.
// The tables stay in memory: the connection that applies the log has no temporary files.

const (
	hashBytesMax  = 1 << 30
	hashCellBytes = 80 // what a key, a value or a state takes besides its bytes, about
)

func registerHashTables(r *registry) {
	r.aggregates = append(r.aggregates,
		aggregateEntry{name: "hash_groups", make: func() Aggregate { return &hashGroups{} }},
		aggregateEntry{name: "hash_rows", make: func() Aggregate { return &hashRows{} }})
	r.support("hash_key", false, func(e *Env, a []types.Value) (types.Value, error) {
		if e.scratch = e.scratch[:0]; !anyNull(a) { // the empty key finds nothing
			e.scratch = appendKey(e.scratch, a)
		}
		return types.BlobValue(e.scratch), nil
	})
	r.supportSet("hashed_rows", 2, numbered("m", rowSetColumnsMax), func(e *Env, a []types.Value) (Rows, error) {
		if g, ok := e.conn.Held(a[0].Int64()).(*hashGroups); ok {
			return g.scan(e)
		}
		return e.conn.Held(a[0].Int64()).(*hashRows).scan(e, a[1:])
	})
}

func appendKey(key []byte, values []types.Value) []byte {
	for i := range values {
		key = types.AppendTagged(key, values[i])
	}
	return key
}

// hashBytes is about the size of a table.
type hashBytes int

func (n *hashBytes) add(e *Env, values []types.Value) error {
	for i := range values {
		*n += hashBytes(hashCellBytes + len(values[i].Bytes))
	}
	if *n > hashBytesMax {
		return pgerr.New(pgerr.OutOfMemory, "a hash table exceeds %d MB", hashBytesMax>>20).
			WithHint("ANALYZE the tables of the query, or SET enable_hashagg and enable_hashjoin to off.")
	}
	return nil
}

// cutValues fills a row with what appendKey has written.
func cutValues(row []types.Value, record []byte) error {
	for i, ok := 0, false; i < len(row); i++ {
		if row[i], record, ok = types.CutTagged(record); !ok {
			return pgerr.New(pgerr.IOError, "a temporary file is damaged")
		}
	}
	return nil
}

// hashRows has the rows of a join's inner side.
type hashRows struct {
	table   *spill.Table // nil without rows
	columns int
	size    hashBytes
	record  []byte
}

func (h *hashRows) Step(e *Env, a []types.Value) error {
	if h.table == nil {
		h.table, h.columns = spill.NewTable(nil), len(a)-1
		e.conn.Hold(h) // so that it is closed if the statement fails
	}
	h.record = appendKey(h.record[:0], a[1:])
	return cmp.Or(h.size.add(e, a), h.table.Add(a[0].Bytes, h.record))
}

func (h *hashRows) Result(e *Env) (types.Value, error) { return types.IntValue(e.conn.Hold(h)), nil }

// Close implements sqlite.Held.
func (h *hashRows) Close() {
	if h.table != nil {
		h.table.Close()
	}
}

// scan returns the rows of a key, or all without one.
func (h *hashRows) scan(e *Env, key []types.Value) (Rows, error) {
	if h.table == nil {
		return &hashScan{}, nil
	}
	if err := h.table.Seal(e.meter.Charge); err != nil {
		return nil, err
	}
	if len(key) > 0 {
		scan := &hashScan{columns: h.columns}
		scan.Find(h.table, key[0].Bytes)
		return scan, nil
	}
	return &hashScan{Scan: h.table.All(), columns: h.columns}, nil
}

type hashScan struct {
	spill.Scan
	columns int
	row     []types.Value
}

func (s *hashScan) Next() ([]types.Value, error) {
	record, more, err := s.Scan.Next()
	if !more {
		return nil, err
	}
	if s.row == nil {
		s.row = make([]types.Value, s.columns)
	}
	return s.row, cutValues(s.row, record)
}

// RowID is the same by whichever way a row is found: a FULL JOIN tells by it which ones had a match.
func (s *hashScan) RowID() int64 { return s.Number }
