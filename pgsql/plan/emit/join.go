package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
)

// joinsMax is how many || of a statement are SQLite's own. These are faster, but nothing
// charges what they copy, or looks meanwhile whether somebody still waits.
const joinsMax = 8

// joinArgsMax is how many texts one call joins.
const joinArgsMax = 100

// longJoin writes a chain of || between texts as a call, if with it the statement has more
// than joinsMax of them.
func (e *emitter) longJoin(x *tree.Op) bool {
	terms := []tree.Expr{x.Args[1]}
	left := x.Args[0]
	for o, ok := left.(*tree.Op); ok && o.Op.SQL == builtin.Concatenation; o, ok = left.(*tree.Op) {
		terms = append(terms, o.Args[1])
		left = o.Args[0]
	}
	if e.joins+len(terms) <= joinsMax {
		e.joins++ // this one; the others of the chain come by themselves
		return false
	}
	terms = append(terms, left)
	slices.Reverse(terms)
	e.join(e.operands(terms))
	return true
}

func (e *emitter) join(terms []tree.Expr) {
	e.s(builtin.Join, "(")
	if rest := len(terms) - joinArgsMax + 1; rest > 1 {
		e.join(terms[:rest])
		e.s(", ")
		terms = terms[rest:]
	}
	e.list(terms)
	e.s(")")
}
