// Package geometry computes with PostgreSQL's shapes in the plane. Coordinates that differ by no more
// than a millionth are equal. Formulas would be lost among checks, and so errors are panics that
// Catch takes.
// https://www.postgresql.org/docs/15/functions-geometry.html
package geometry

import (
	"math"
	"slices"

	"polyreme/pgwire/pgerr"
)

type failure struct{ error }

// Fail ends a computation.
func Fail(err error) { panic(failure{err}) }

// Catch is deferred around computations.
func Catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case failure:
		*err = r.error
	default:
		panic(r)
	}
}

const epsilon = 1e-6

// Equal tells whether two numbers are so nearly.
func Equal(a, b float64) bool { return a == b || math.Abs(a-b) <= epsilon }

// Less tells whether a is clearly below b.
func Less(a, b float64) bool { return a+epsilon < b }

// AtMost is Less or Equal.
func AtMost(a, b float64) bool { return a <= b+epsilon }

func zero(a float64) bool { return math.Abs(a) <= epsilon }

// below is the order of float8, in which NaN is the greatest.
func below(a, b float64) bool { return a < b || !math.IsNaN(a) && math.IsNaN(b) }

func identical(a, b float64) bool { return !below(a, b) && !below(b, a) }

func ordered(a, b float64) (low, high float64) {
	if below(a, b) {
		return a, b
	}
	return b, a
}

func least(a, b float64) float64 {
	low, _ := ordered(a, b)
	return low
}

func greatest(a, b float64) float64 {
	_, high := ordered(b, a)
	return high
}

func infinite(a float64) bool { return math.IsInf(a, 0) }

func checked(result, a, b float64, underflows bool) float64 {
	if infinite(result) && !infinite(a) && !infinite(b) {
		Fail(pgerr.New(pgerr.NumericValueOutOfRange, "value out of range: overflow"))
	} else if result == 0 && underflows {
		Fail(pgerr.New(pgerr.NumericValueOutOfRange, "value out of range: underflow"))
	}
	return result
}

func add(a, b float64) float64 { return checked(a+b, a, b, false) }
func sub(a, b float64) float64 { return checked(a-b, a, b, false) }

// mul rounds its result, so that no processor fuses it with a sum.
func mul(a, b float64) float64 { return checked(float64(a*b), a, b, a != 0 && b != 0) }

func div(a, b float64) float64 {
	if b == 0 && !math.IsNaN(a) {
		Fail(pgerr.New(pgerr.DivisionByZero, "division by zero"))
	}
	return checked(a/b, a, a, a != 0 && !infinite(b))
}

func hypot(x, y float64) float64 {
	short, long := ordered(math.Abs(x), math.Abs(y))
	if infinite(x) || infinite(y) {
		return math.Inf(1)
	} else if short == 0 {
		return long
	}
	ratio := short / long
	return mul(long, math.Sqrt(1+float64(ratio*ratio)))
}

// unsigned makes 0 of -0.
func unsigned(a float64) float64 {
	if a == 0 {
		return 0
	}
	return a
}

// Point is point. It multiplies and divides as a complex number.
type Point struct{ X, Y float64 }

func (p Point) Add(q Point) Point { return Point{add(p.X, q.X), add(p.Y, q.Y)} }
func (p Point) Sub(q Point) Point { return Point{sub(p.X, q.X), sub(p.Y, q.Y)} }

func (p Point) Mul(q Point) Point {
	return Point{sub(mul(p.X, q.X), mul(p.Y, q.Y)), add(mul(p.X, q.Y), mul(p.Y, q.X))}
}

func (p Point) Div(q Point) Point {
	norm := add(mul(q.X, q.X), mul(q.Y, q.Y))
	return p.Mul(Point{q.X, -q.Y}).shrink(norm)
}

func (p Point) shrink(by float64) Point { return Point{div(p.X, by), div(p.Y, by)} }

// Same is ~=.
func (p Point) Same(q Point) bool {
	if slices.ContainsFunc([]float64{p.X, p.Y, q.X, q.Y}, math.IsNaN) {
		return identical(p.X, q.X) && identical(p.Y, q.Y)
	}
	return Equal(p.X, q.X) && Equal(p.Y, q.Y)
}

func (p Point) Distance(q Point) float64 { return hypot(sub(p.X, q.X), sub(p.Y, q.Y)) }

// Slope is that of the line through both points.
func (p Point) Slope(q Point) float64 {
	if Equal(p.X, q.X) {
		return math.Inf(1)
	} else if Equal(p.Y, q.Y) {
		return 0
	}
	return div(sub(p.Y, q.Y), sub(p.X, q.X))
}

// Bounds is the empty box at the point.
func (p Point) Bounds() Box { return Box{p, p} }

// Approach is the point of a shape that is nearest to another, and how near.
type Approach struct {
	At       Point
	Distance float64
}

func (a Approach) or(b Approach) Approach {
	if below(b.Distance, a.Distance) {
		return b
	}
	return a
}
