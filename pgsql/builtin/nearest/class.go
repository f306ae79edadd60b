// Package nearest is what the core knows of indexes that give rows in the order of their distance from a value. An extension
// brings their operator classes.
//
// Such an index has a short code for each row. From a code and the value that is searched for, a class computes a lower bound of
// the row's distance. A scan takes the rows in the order of these bounds, and computes their true distances. A row is given once
// no bound is left below its distance. The bounds only have to hold with a high probability: that is all that is approximate.
//
// The codes are packed into blocks (block.go), which are the rows of a table that triggers keep, as they keep postings.
package nearest

import (
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// Class is an operator class.
type Class struct {
	// Operator is the name of the distance.
	Operator string
	// Check refuses a new index whose column has a typmod, and that has some options.
	Check func(typmod int32, options Options) error
	// CodeBytes returns the length of the codes in such a column.
	CodeBytes func(typmod int32) int
	// Code appends the code of a value, which is never empty. It is stored, so it has to be the same on every node.
	Code func(dst []byte, v types.Value) []byte
	// Bound prepares a search for a value that is not NULL.
	Bound func(v types.Value, search Search) Bound
}

// Bound returns a distance that the row with a code is very unlikely to be nearer than. NaN is the greatest distance.
type Bound func(code []byte) float64

// Search is what a class may know of a scan besides its value.
type Search struct {
	Options Options
	// Setting returns the value that a parameter has in the session.
	Setting func(name string) string
	// Filtered tells that a join or a later condition may leave out rows of the scan. More rows than the LIMIT may then be asked
	// for, and a row whose bound was too great comes after some that are further away.
	Filtered bool
}

// Options are those of an index, each as name=value.
type Options []string

// Number returns the value of an option, or the usual one if the index has none.
func (o Options) Number(name string, usual float64) float64 {
	for _, option := range o {
		if text, found := strings.CutPrefix(option, name+"="); found {
			usual, _ = strconv.ParseFloat(text, 64) // DDL has checked it
		}
	}
	return usual
}
