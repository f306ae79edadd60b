package raftlog

import (
	"encoding/binary"

	"polyreme/pgsql/types"
)

// Note says in the user's names what a transaction has done. It is for who reads the archive, and applying never looks at it.
//
//	role, database   strings
//	deeds            to the end: command and table strings, uvarint rows, uvarint count, then uvarint statement
type Note struct {
	Role, Database string
	Deeds          []Deed
}

// Deed is a change of the schema, or all that one command has done to one table.
type Deed struct {
	Command string // INSERT, UPDATE, DELETE and so on, or the text of DDL without its strings
	Table   string // "" for DDL
	Rows    int64
	// Statements are those of the entry that every node runs. The rows that they have changed are in its result, and count too.
	Statements []int
}

// Encode returns it as Entry.Note has it.
func (n *Note) Encode() []byte {
	b := appendString(appendString(make([]byte, 0, 64), n.Role), n.Database)
	for _, d := range n.Deeds {
		b = appendString(appendString(b, d.Command), d.Table)
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(d.Rows)), uint64(len(d.Statements)))
		for _, statement := range d.Statements {
			b = binary.AppendUvarint(b, uint64(statement))
		}
	}
	return b
}

// DecodeNote is the inverse.
func DecodeNote(b []byte) (Note, error) {
	r := reader{b: b}
	n := Note{Role: string(r.bytes()), Database: string(r.bytes())}
	for len(r.b) > 0 {
		d := Deed{Command: string(r.bytes()), Table: string(r.bytes()), Rows: int64(r.uvarint())}
		for range r.count(1) {
			d.Statements = append(d.Statements, r.int())
		}
		n.Deeds = append(n.Deeds, d)
	}
	return n, r.end("note")
}

// RestorePoint is the entry that gives a place in the log a name, and changes nothing.
func RestorePoint(name string) *Entry {
	return &Entry{Operations: []Operation{{Kind: OpNoop, Params: []types.Value{types.TextValue(name)}}}}
}

// RestorePoint returns the name, if the entry is one.
func (e *Entry) RestorePoint() (name string, is bool) {
	if e.Control() != OpNoop || len(e.Operations[0].Params) == 0 {
		return "", false
	}
	return string(e.Operations[0].Params[0].Bytes), true
}
