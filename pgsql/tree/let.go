package tree

import "slices"

// Let is X, in which each of Values is computed once. The tree has such a value in several places of X, and all these places hold
// the very node that is in Values. So whoever prints X sees the operands as they were written.
type Let struct {
	Base
	Values []Expr // in the order in which they are computed; one may contain those before it
	X      Expr
}

// Operand implements Expr.
func (x *Let) Operand(i int) *Expr { return nth{i: i}.list(x.Values).one(&x.X).at }

// Copied implements Expr.
func (x *Let) Copied() Expr {
	y := *x
	y.Values = slices.Clone(x.Values)
	return &y
}

// Same implements Expr.
func (x *Let) Same(other Expr) bool {
	_, ok := other.(*Let)
	return ok
}

// Varies tells whether it may show how often x is computed: x calls a volatile function, or a STABLE one that a user has written.
// Nothing keeps such a function from giving another value each time.
func Varies(x Expr) bool { return Contains(x, isVaryingCall) }

func isVaryingCall(x Expr) bool {
	f, ok := x.(*Call)
	return ok && f.Body == nil && (f.Volatile() || f.Fn.ReadsByCall())
}

// Again returns x for another place, in which it is to be computed anew. It is for the few forms in which PostgreSQL repeats an
// operand, such as BETWEEN.
func Again(x Expr) Expr {
	if !Varies(x) {
		return x
	}
	return Rewrite(x, func(y Expr) Expr {
		if link, ok := y.(*SubLink); ok {
			return new(*link) // with the same Tests, which a Substitution changes only once
		}
		return nil
	})
}

// Once returns x with a Let for each varying operand that x has in several places. The Let is around the smallest part of x that has
// all these places, so the operand is not computed where that part is not. operands are the parts of x that have their Lets already.
// The other nodes of x are changed in place.
func Once(x Expr, operands map[Expr]bool) Expr {
	s := sharing{operands: operands, places: map[Expr]int{}}
	if s.count(x); !s.repeats {
		return x
	}
	x, _ = s.bind(x)
	return x
}

// sharing is the state of Once.
type sharing struct {
	operands map[Expr]bool
	places   map[Expr]int // how often the expression has each operand and each varying call
	repeats  bool         // it has one of them several times
}

// parts returns the places of the operands of x that are computed with x, and are still to be looked at.
func (s *sharing) parts(x Expr) (parts []*Expr) {
	switch y := x.(type) {
	case *Let, *Aggregate, *WindowCall:
		return nil
	case *Row:
		if y.Column != nil && !s.operands[x] { // the fields only show what that value has
			return []*Expr{&y.Column}
		}
	}
	for i := 0; !s.operands[x] && x.Operand(i) != nil; i++ {
		if *x.Operand(i) != nil {
			parts = append(parts, x.Operand(i))
		}
	}
	return parts
}

func (s *sharing) count(x Expr) {
	for _, part := range s.parts(x) {
		s.count(*part)
	}
	if s.operands[x] || isVaryingCall(x) {
		s.places[x]++
		s.repeats = s.repeats || s.places[x] > 1
	}
}

// bind returns x with its Lets. open has a repeated operand for each of its places in x, unless x has all these places.
func (s *sharing) bind(x Expr) (bound Expr, open []Expr) {
	within := map[Expr]int{}
	for _, part := range s.parts(x) {
		y, uses := s.bind(*part)
		if open = append(open, uses...); y != *part {
			*part = y
		}
		for _, value := range uses {
			within[value]++
		}
	}
	if s.places[x] > 1 && Varies(x) {
		return x, append(open, x)
	}
	let := &Let{Base: Typed(x.Type(), x.Mod(), x.Position()), X: x}
	open = slices.DeleteFunc(open, func(value Expr) bool {
		complete := within[value] == s.places[value]
		if complete && !slices.Contains(let.Values, value) {
			let.Values = append(let.Values, value)
		}
		return complete
	})
	if let.Values == nil {
		return x, open
	}
	return let, open
}

// rewriteShared is Rewrite for a node that has some values in several places. The copy has one node for each of them, too.
func rewriteShared(x Expr, values []Expr, f func(Expr) Expr) Expr {
	rewritten := map[Expr]Expr{}
	outdated := func(y Expr) bool { return rewritten[y] != nil && rewritten[y] != y }
	updated := func(y Expr) Expr {
		if !Contains(y, outdated) {
			return y
		}
		return rewritten[y]
	}
	once := func(y Expr) Expr {
		if known := rewritten[y]; known != nil {
			return known
		}
		return Rewrite(f(y), updated) // f may keep a part that has one of the values
	}
	for _, value := range values {
		rewritten[value] = Rewrite(value, once)
	}
	return rewriteOperands(x.Copied(), once)
}
