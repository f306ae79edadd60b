package raftlog

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"strings"
)

// RowChange says what an OpChangeRow does to each of its rows. The log has this description, and each node makes SQLite's statement of it.
//
// A row has these parameters, of which an Insert lacks the first two and a Delete the last ones:
//
//	key   the rowid
//	old   the Hash of the columns Old, as the transaction has found them
//	new   a value for each of the columns New
type RowChange struct {
	Relation uint32
	Action   RowAction
	// FromLast tells that a key counts back from the last row of the table. That is how a transaction finds the rows that it has
	// inserted into a table which numbers them, since they may get other numbers at its place in the log.
	FromLast bool
	// Moves tells that an UPDATE gives the rows other rowids. Release 0.3 logs that as a Delete, and an Insert in the same order.
	Moves bool
	// ForUpdate tells that the rows of an Update were locked FOR UPDATE. FOR KEY SHARE takes that for a change of their keys.
	ForUpdate bool
	Hash      RowHash
	Old, New  []string // the physical names of columns
}

// RowAction is what happens to a row.
type RowAction uint8

// The actions.
const (
	Insert RowAction = iota
	Update
	Delete
)

// RowHash is a function of SQL that tells whether a row is as it was found.
type RowHash uint8

// The functions.
const (
	RowXXH3 RowHash = iota // that of format 7
	RowSHA                 // that of earlier formats
)

// RowHashColumnsMax is how many arguments SQLite's functions may have. The hash of a wider row is the hash of those of its parts.
const RowHashColumnsMax = 1000

// Name is that of the function.
func (h RowHash) Name() string { return [...]string{RowXXH3: "row_hash", RowSHA: "row_digest"}[h] }

// SQL returns the expression that computes the hash of some columns.
func (h RowHash) SQL(columns []string) string {
	if len(columns) <= RowHashColumnsMax {
		return h.Name() + "(" + strings.Join(columns, ", ") + ")"
	}
	var parts []string
	for part := range slices.Chunk(columns, RowHashColumnsMax) {
		parts = append(parts, h.SQL(part))
	}
	return h.SQL(parts)
}

// operation returns the change as an operation without rows. Its statement is part of the log's meaning, and format 6 has it as text.
func (c *RowChange) operation() Operation {
	table := "t" + strconv.FormatUint(uint64(c.Relation), 10)
	op := Operation{Kind: OpChangeRow, Change: c, Table: table, Moves: c.Moves, Verb: VerbFirst}
	values := make([]string, len(c.New))
	switch c.Action {
	case Insert:
		op.SQL = c.InsertAdding(-1, "")
		return op
	case Update:
		for i, column := range c.New {
			values[i] = column + " = ?" + strconv.Itoa(i+3)
		}
		op.SQL = "UPDATE " + table + " AS changed SET " + strings.Join(values, ", ")
	case Delete:
		op.SQL, op.Verb = "DELETE FROM "+table+" AS changed", 0
	}
	key := "?1"
	if c.FromLast {
		key = "(SELECT max(rowid) FROM " + table + ") - ?1"
	}
	op.SQL += " WHERE rowid = " + key + " AND " + c.Hash.SQL(c.Old) + " = ?2"
	return op
}

// InsertAdding returns the statement of an Insert that adds a term of SQL to the parameter of the column with a number, or with -1 to none.
func (c *RowChange) InsertAdding(column int, term string) string {
	sql := strconv.AppendUint(append(make([]byte, 0, 256), "INSERT INTO t"...), uint64(c.Relation), 10)
	sql = append(sql, " AS changed("+strings.Join(c.New, ", ")+") VALUES ("...)
	for i := range c.New {
		if i > 0 {
			sql = append(sql, ", "...)
		}
		sql = strconv.AppendInt(append(sql, '?'), int64(i+1), 10)
		if i == column {
			sql = append(sql, " + "+term...)
		}
	}
	return string(append(sql, ')'))
}

// ForUpdate is RowChange.ForUpdate, and false for an operation that has no RowChange.
func (o *Operation) ForUpdate() bool { return o.Change != nil && o.Change.ForUpdate }

// Continues tells whether an OpChangeRow does the same to its rows as an earlier one, so that the two can be joined.
func (o *Operation) Continues(earlier *Operation) bool {
	return o.SQL == earlier.SQL && o.Moves == earlier.Moves && o.ForUpdate() == earlier.ForUpdate()
}

// RowChanges makes the statement of each RowChange once. It serves one goroutine. The zero value is ready.
type RowChanges struct {
	known   map[string]*Operation // by the encoding of the change
	bytes   int                   // of their statements
	encoded []byte
}

// rowChangesBytesMax bounds the statements that RowChanges remembers.
const rowChangesBytesMax = 256 << 10

// Operation returns the OpChangeRow of a change, without rows. It keeps nothing of c.
func (m *RowChanges) Operation(c RowChange) Operation {
	if m.encoded = c.append(m.encoded[:0]); m.known[string(m.encoded)] == nil {
		own := c
		own.Old, own.New = slices.Clone(c.Old), slices.Clone(c.New)
		m.add(m.encoded, &own)
	}
	return *m.known[string(m.encoded)]
}

func (m *RowChanges) add(encoded []byte, c *RowChange) *Operation {
	op := c.operation()
	if m.bytes += len(op.SQL); m.known == nil || m.bytes > rowChangesBytesMax {
		m.known, m.bytes = map[string]*Operation{}, len(op.SQL)
	}
	m.known[string(encoded)] = &op
	return &op
}

// decode returns the operation of an encoded change. The caller must not modify it.
func (m *RowChanges) decode(encoded []byte) (*Operation, error) {
	if op := m.known[string(encoded)]; op != nil {
		return op, nil
	}
	r := reader{b: encoded}
	c := &RowChange{Relation: r.oid(), Action: RowAction(r.byte()), Hash: RowHash(r.byte())}
	flags := r.byte()
	if c.FromLast, c.Moves = flags&changeFromLast != 0, flags&changeMoves != 0; c.Action > Delete || c.Hash > RowSHA || flags >= changeFlagsEnd {
		r.fail("row change")
	}
	c.ForUpdate = flags&changeForUpdate != 0
	c.Old = r.columns()
	c.New = r.columns()
	if err := r.end("row change"); err != nil {
		return nil, err
	}
	return m.add(encoded, c), nil
}

const (
	changeFromLast = 1 << iota
	changeMoves
	changeForUpdate
	changeFlagsEnd
)

func (c *RowChange) append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(c.Relation))
	dst = append(dst, byte(c.Action), byte(c.Hash), byte(bitIf(c.FromLast, changeFromLast)|bitIf(c.Moves, changeMoves)|bitIf(c.ForUpdate, changeForUpdate)))
	return appendColumns(appendColumns(dst, c.Old), c.New)
}

// columnsMax bounds the columns of a list, and their numbers.
const columnsMax = math.MaxInt16

// appendColumns writes columns with consecutive numbers as a run, and hidden ones by their names.
func appendColumns(dst []byte, columns []string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(columns)))
	for len(columns) > 0 {
		first, run := columnNumber(columns[0]), 1
		if dst = binary.AppendUvarint(dst, uint64(first)); first == 0 {
			dst = appendString(dst, columns[0])
		} else {
			for run < len(columns) && columnNumber(columns[run]) == first+run {
				run++
			}
			dst = binary.AppendUvarint(dst, uint64(run))
		}
		columns = columns[run:]
	}
	return dst
}

// columnNumber returns the number in a physical name like c12, and 0 for any other name.
func columnNumber(name string) (n int) {
	digits, numbered := strings.CutPrefix(name, "c")
	for i := 0; numbered && i < len(digits); i++ {
		n = 10*n + int(digits[i]-'0')
		numbered = digits[i]-'0' <= 9 && n > 0 && n <= columnsMax
	}
	if !numbered {
		return 0
	}
	return n
}

func (r *reader) columns() (columns []string) {
	total := r.int()
	for r.err == nil && len(columns) < total {
		first := r.int()
		if first == 0 {
			columns = append(columns, string(r.bytes()))
			continue
		}
		run := r.int()
		if total > columnsMax || run == 0 || run > total-len(columns) || first+run-1 > columnsMax {
			r.fail("columns")
			break
		}
		for n := range run {
			columns = append(columns, "c"+strconv.Itoa(first+n))
		}
	}
	return columns
}
