package raftlog

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"strings"
)

// RowChange says what an OpWrite does to each of its rows. For an OpChangeRow, each node makes SQLite's statement of the same description.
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

	// The other fields are those of an OpWrite, which has no FromLast.

	// Numbered tells that the rowids count on from the last one that the table has given before the entry.
	Numbered bool
	// Drawn is 0, or the number of a parameter, from 1 on, to which apply adds the last value of the entry's OpDraw.
	Drawn int
	// Tree is "" for the table itself. Otherwise it names the table's scratch copy, or with Keys one of its indexes.
	Tree string
	// Keys tells that each set of parameters inserts or deletes an entry of that index. A set has a rowid, and then
	//
	//	for a b-tree      the values of the key
	//	for postings      one term
	//	for vector codes  how many rowids a block spans, and the code
	Keys bool

	// ofWrite tells the two kinds apart, and bytes is the size of the encoding.
	ofWrite bool
	bytes   int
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
	if c.ofWrite {
		return Operation{Kind: OpWrite, Change: c, Table: table, Moves: c.Moves}
	}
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

// ChangesRows tells whether an operation is an OpWrite or an OpChangeRow.
func (o *Operation) ChangesRows() bool { return o.Kind == OpWrite || o.Kind == OpChangeRow }

// Adds tells whether an operation inserts or updates rows.
func (o *Operation) Adds() bool { return o.Verb != 0 || o.Kind == OpWrite && o.Change.Action != Delete }

// Continues tells whether such an operation does the same to its rows as an earlier one, so that the two can be joined.
func (o *Operation) Continues(earlier *Operation) bool {
	if o.Kind == OpWrite {
		return o.Change == earlier.Change
	}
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

// Write is Operation for an OpWrite.
func (m *RowChanges) Write(c RowChange) Operation {
	c.ofWrite = true
	return m.Operation(c)
}

func (m *RowChanges) add(encoded []byte, c *RowChange) *Operation {
	const fixedBytes, columnBytes = 64, 8
	c.bytes = len(encoded)
	op := c.operation()
	size := max(len(op.SQL), fixedBytes+columnBytes*(len(c.Old)+len(c.New)))
	if m.bytes += size; m.known == nil || m.bytes > rowChangesBytesMax {
		m.known, m.bytes = map[string]*Operation{}, size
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
	if c.ofWrite = flags&changeOfWrite != 0; c.ofWrite {
		c.Numbered, c.Keys = flags&changeNumbered != 0, flags&changeKeys != 0
		c.Drawn, c.Tree = r.int(), string(r.bytes())
	}
	if err := r.end("row change"); err != nil {
		return nil, err
	}
	return m.add(encoded, c), nil
}

const (
	changeFromLast = 1 << iota
	changeMoves
	changeForUpdate
	changeOfWrite
	changeNumbered
	changeKeys
	changeFlagsEnd
)

func (c *RowChange) append(dst []byte) []byte {
	flags := bitIf(c.FromLast, changeFromLast) | bitIf(c.Moves, changeMoves) | bitIf(c.ForUpdate, changeForUpdate) |
		bitIf(c.ofWrite, changeOfWrite) | bitIf(c.Numbered, changeNumbered) | bitIf(c.Keys, changeKeys)
	dst = append(binary.AppendUvarint(dst, uint64(c.Relation)), byte(c.Action), byte(c.Hash), byte(flags))
	dst = appendColumns(appendColumns(dst, c.Old), c.New)
	if !c.ofWrite {
		return dst
	}
	return appendString(binary.AppendUvarint(dst, uint64(c.Drawn)), c.Tree)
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
