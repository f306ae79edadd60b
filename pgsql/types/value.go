package types

import (
	"bytes"
	"math"
)

// Kind is the SQLite storage class of a Value.
type Kind uint8

// The five storage classes of SQLite (https://sqlite.org/datatype3.html).
const (
	Null Kind = iota
	Int
	Float
	Text
	Blob
)

// Value is one SQL value in storage form: what SQLite holds, what the log
// carries and what the functions of pgsql/builtin receive and return.
// PostgreSQL's type of it is known only from its context (plan, catalog).
//
// A Value that came from a statement or a decoder may alias the memory of its
// source: it is valid until that source moves on. Clone makes it independent.
type Value struct {
	Kind  Kind
	num   int64  // Int: the number; Float: its IEEE 754 bits; Text: its Blanks
	Bytes []byte // Text, Blob
}

// Set makes v in its place, which is faster than to copy one. number is an integer, or the bits of a float.
func (v *Value) Set(kind Kind, number int64, bytes []byte) {
	v.Kind, v.num, v.Bytes = kind, number, bytes
}

// Assign is *v = *from, but faster for a value that has just been Set: the processor cannot pass the stores of its fields on to
// the wide loads of a plain copy.
func (v *Value) Assign(from *Value) { v.Set(from.Kind, from.num, from.Bytes) }

// IntValue returns the INTEGER v.
func IntValue(v int64) Value { return Value{Kind: Int, num: v} }

// BoolValue returns the INTEGER 1 or 0, the storage form of boolean.
func BoolValue(v bool) Value {
	if v {
		return Value{Kind: Int, num: 1}
	}
	return Value{Kind: Int}
}

// FloatValue returns the REAL v. SQLite has no NaN: see Float8Value for
// PostgreSQL's double precision.
func FloatValue(v float64) Value { return Value{Kind: Float, num: int64(math.Float64bits(v))} }

// TextValue returns the TEXT v.
func TextValue(v string) Value { return Value{Kind: Text, Bytes: []byte(v)} }

// TextBytes returns the TEXT whose UTF-8 bytes are b, without a copy.
func TextBytes(b []byte) Value { return Value{Kind: Text, Bytes: b} }

// BlobValue returns the BLOB b, without a copy.
func BlobValue(b []byte) Value { return Value{Kind: Blob, Bytes: b} }

// Int64 returns the number of an Int value.
func (v Value) Int64() int64 { return v.num }

// Float64 returns the number of a Float value.
func (v Value) Float64() float64 { return math.Float64frombits(uint64(v.num)) }

// Bool tells whether an Int value is not zero.
func (v Value) Bool() bool { return v.num != 0 }

// IsNull tells whether v is SQL NULL.
func (v Value) IsNull() bool { return v.Kind == Null }

// Clone returns v with memory of its own.
func (v Value) Clone() Value {
	if v.Bytes != nil {
		v.Bytes = append(make([]byte, 0, len(v.Bytes)), v.Bytes...)
	}
	return v
}

// Identical tells whether two values are stored alike. Equal ones may not be: 1.0 and 1.00.
func (v Value) Identical(other Value) bool {
	return v.Kind == other.Kind && (v.Kind == Text || v.num == other.num) && bytes.Equal(v.Bytes, other.Bytes)
}

// valueBytes is the size of a Value.
const valueBytes = 40

// Footprint is how many bytes of memory a row takes.
func Footprint(row []Value) (size int64) {
	for i := range row {
		size += valueBytes + int64(len(row[i].Bytes))
	}
	return size
}

// CloneRow returns values with memory of their own. The result is never nil.
func CloneRow(row []Value) []Value {
	own := make([]Value, len(row))
	for i := range row {
		own[i] = row[i].Clone()
	}
	return own
}
