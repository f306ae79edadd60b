package tree

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// Common is what all parts of the tree of a statement have in common.
type Common struct {
	Interrupts
	Collations Collations
	Configures bool      // it calls set_config, so a setting is no constant to it
	Entries    []*Entry  // by their numbers, from 1
	Params     int       // $1 to $n
	Prunings   []Pruning // of the entries with descendants that are read or written
	// Stored reads an expression that the catalog has of a table as one over an entry, which is for
	// that table or for one that it descends from.
	Stored func(r *Entry, table *catalog.Relation, text string) Expr

	ctes int // how many queries of WITH have a number
}

// Pruning tells which tables of an entry with descendants a statement needs.
type Pruning struct {
	Entry *Entry
	// Needs returns those that store rows, for the parameters as far as they are known. Any goroutine may call it.
	Needs func(params []types.Value) []*catalog.Relation
}

// Bound returns a parameter whose value is known as a constant, and all other expressions as they are.
func Bound(x Expr, params []types.Value) Expr {
	if p, ok := x.(*Param); ok && p.Num >= 1 && p.Num <= len(params) {
		return &Const{Base: p.Base, Val: params[p.Num-1]}
	}
	return x
}

// Binding is what a query has from outside that runs by itself, as a part of its statement.
type Binding interface {
	// Column tells whether a column is a parameter, and which.
	Column(r *Entry, col int) (param int, bound bool)
	// Parameter returns the part's own number for a parameter.
	Parameter(n int) int
}

// NewEntry numbers a range table entry.
func (c *Common) NewEntry(owner *Level, kind EntryKind) *Entry {
	c.Entries = append(c.Entries, &Entry{Kind: kind, ID: len(c.Entries) + 1, Owner: owner})
	return c.Entries[len(c.Entries)-1]
}

// NewCTEID returns the number of a new query of WITH.
func (c *Common) NewCTEID() int {
	c.ctes++
	return c.ctes
}

// Interrupts end work over a statement that nobody wants any more.
type Interrupts struct {
	Pending func() error // nil: none can come
	nodes   int
}

// Interruption is the panic of interrupts.check.
type Interruption struct{ Cause error }

// nodesPerLook is how many nodes are analyzed or written between two looks: well below a
// millisecond.
const nodesPerLook = 256

// Check counts a node, and ends the work where the client does not wait for it.
func (i *Interrupts) Check() {
	if i.nodes++; i.nodes%nodesPerLook != 0 || i.Pending == nil {
		return
	}
	if err := i.Pending(); err != nil {
		panic(Interruption{err})
	}
}
