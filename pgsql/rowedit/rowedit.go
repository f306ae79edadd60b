// Package rowedit describes changes to the rows of the system catalogs, and of Polyreme's own tables. The catalog makes these descriptions, a
// transaction shows them to its own queries, and the log carries them to apply. So their meaning is part of format 8.
//
// An edit finds its rows by the values of columns, and not by rowid and hash as a user's write does. DDL has not read these rows, and relies on the
// versions of objects instead.
package rowedit

import (
	"math"
	"slices"

	"polyreme/pgsql/types"
)

// Edit is what happens to a table for each set of parameters. A set begins with the values of Set, and then has those of Where.
type Edit struct {
	Table      string
	Action     Action
	Set, Where []string
	// Rule says what the first column of Set gets.
	Rule Rule
}

// Action is what happens to the rows that have the values of Where.
type Action uint8

// The actions. A new row has the values of both Set and Where.
const (
	Insert Action = iota // It adds a row, unless Where finds one.
	Update               // Without Where it is for all rows.
	Delete
	Put // It is Update, or Insert if there is no such row. Where has to be a unique key.
	actionsEnd
)

// Rule makes the new value of an integer column from the old one and a parameter. Rules are for counters that others may advance before the edit applies.
type Rule uint8

// The rules.
const (
	Given      Rule = iota // The column gets the parameter.
	Count                  // It grows by one, unless it has reached the parameter.
	Copy                   // It gets the value that it has in the row whose rowid is the parameter.
	Filenode               // It grows by the parameter within 32 bits, unless it is 0.
	IndexPages             // It gets the parameter, plus its own remainder by IndexForms.
	OIDs                   // It grows by the parameter and passes over the OIDs of declared types, unless no OIDs are left.
	rulesEnd
)

// IndexForms is the modulus of IndexPages.
const IndexForms = 16

// SearchedMax is how many columns of Where an index may search by: of pg_depend those of
// the object that depends. A schema has as many that refer to it as it has relations.
const SearchedMax = 3

// Next returns the new value, or false if the row stays as it is. A new row counts as having had 0. For Copy, the caller gives the other row's value.
func (r Rule) Next(old, given types.Value) (_ types.Value, changes bool) {
	was, n := old.Int64(), given.Int64()
	switch r {
	case Count:
		return types.IntValue(was + 1), was < n
	case Filenode:
		return types.IntValue((was + n) % (1 << 32)), was != 0
	case IndexPages:
		return types.IntValue(n + was%IndexForms), true
	case OIDs:
		if was < int64(types.DeclaredEnd) && was+n > int64(types.DeclaredFrom) {
			was = int64(types.DeclaredEnd)
		}
		return types.IntValue(was + n), was+n <= math.MaxUint32
	}
	return given, true
}

// Width is the number of parameters in a set.
func (e *Edit) Width() int { return len(e.Set) + len(e.Where) }

// Valid tells whether the edit has a meaning.
func (e *Edit) Valid() bool {
	return e.Action < actionsEnd && e.Rule < rulesEnd && e.Width() > 0 && (len(e.Set) == 0) == (e.Action == Delete)
}

// Joins tells whether two edits do the same, so that one can take the parameters of both. One that is nil joins none.
func (e *Edit) Joins(other *Edit) bool {
	return e != nil && other != nil && e.Table == other.Table && e.Action == other.Action && e.Rule == other.Rule &&
		slices.Equal(e.Set, other.Set) && slices.Equal(e.Where, other.Where)
}
