package geometry

import (
	"math"
	"slices"

	"polyreme/pgwire/pgerr"
)

// Line is line: the points with Ax + By + C = 0.
type Line struct{ A, B, C float64 }

func through(p Point, slope float64) Line {
	if infinite(slope) {
		return Line{-1, 0, p.X}
	} else if slope == 0 {
		return Line{0, -1, p.Y}
	}
	return Line{slope, -1, unsigned(sub(p.Y, mul(slope, p.X)))}
}

// NewLine is the one through two points; code is the error where they are the same.
func NewLine(p, q Point, code string) Line {
	if p.Same(q) {
		Fail(pgerr.New(code, "invalid line specification: must be two distinct points"))
	}
	return Segment{p, q}.line()
}

func (l Line) Horizontal() bool { return zero(l.A) }
func (l Line) Vertical() bool   { return zero(l.B) }
func (l Line) Has(p Point) bool { return zero(add(add(mul(l.A, p.X), mul(l.B, p.Y)), l.C)) }

// Crossing is the point that two lines have in common, nil where they are parallel.
func (l Line) Crossing(m Line) *Point {
	if l.Vertical() {
		l, m = m, l
	}
	if l.Vertical() || Equal(m.A, mul(l.A, div(m.B, l.B))) {
		return nil
	}
	x := div(sub(mul(l.B, m.C), mul(m.B, l.C)), sub(mul(l.A, m.B), mul(m.A, l.B)))
	return &Point{unsigned(x), unsigned(div(-add(mul(l.A, x), l.C), l.B))}
}

func (l Line) Perpendicular(m Line) bool {
	switch {
	case l.Horizontal():
		return m.Vertical()
	case m.Horizontal():
		return l.Vertical()
	case l.Vertical(), m.Vertical():
		return false
	}
	return Equal(div(mul(l.A, m.A), mul(l.B, m.B)), -1)
}

// Same tells whether the coefficients are in proportion.
func (l Line) Same(m Line) bool {
	a, b := []float64{l.A, l.B, l.C}, []float64{m.A, m.B, m.C}
	if slices.ContainsFunc(slices.Concat(a, b), math.IsNaN) {
		return slices.EqualFunc(a, b, identical)
	}
	ratio := 1.0
	if i := slices.IndexFunc(b, func(f float64) bool { return !zero(f) }); i >= 0 {
		ratio = div(a[i], b[i])
	}
	return slices.EqualFunc(a, b, func(x, y float64) bool { return Equal(x, mul(ratio, y)) })
}

func (l Line) Distance(m Line) float64 {
	ratio := 1.0
	switch {
	case l.Crossing(m) != nil:
		return 0
	case math.Abs(l.A) > epsilon && math.Abs(m.A) > epsilon:
		ratio = div(l.A, m.A)
	case math.Abs(l.B) > epsilon && math.Abs(m.B) > epsilon:
		ratio = div(l.B, m.B)
	}
	return div(math.Abs(sub(l.C, mul(ratio, m.C))), hypot(l.A, l.B))
}

// NearPoint is the foot of the perpendicular.
func (l Line) NearPoint(p Point) Approach {
	normal := 0.0
	if l.Horizontal() {
		normal = math.Inf(1)
	} else if !l.Vertical() {
		normal = div(l.B, l.A)
	}
	if foot := through(p, normal).Crossing(l); foot != nil {
		return Approach{*foot, foot.Distance(p)}
	}
	return Approach{p, math.NaN()}
}

// Slope is infinite for a vertical line.
func (l Line) Slope() float64 {
	if l.Horizontal() {
		return 0
	} else if l.Vertical() {
		return math.Inf(1)
	}
	return div(l.A, -l.B)
}

// Segment is lseg.
type Segment struct{ P, Q Point }

func (s Segment) line() Line       { return through(s.P, s.Slope()) }
func (s Segment) Slope() float64   { return s.P.Slope(s.Q) }
func (s Segment) Length() float64  { return s.P.Distance(s.Q) }
func (s Segment) Center() Point    { return s.P.Add(s.Q).shrink(2) }
func (s Segment) Has(p Point) bool { return Equal(p.Distance(s.P)+p.Distance(s.Q), s.Length()) }

// Normal is the slope of what is perpendicular to it.
func (s Segment) Normal() float64 {
	if Equal(s.P.X, s.Q.X) {
		return 0
	}
	return Point{s.Q.Y, s.P.X}.Slope(Point{s.P.Y, s.Q.X})
}

// CrossingLine is where a line crosses it, or nil.
func (s Segment) CrossingLine(l Line) *Point {
	switch at := s.line().Crossing(l); {
	case at == nil || !s.Has(*at):
		return nil
	case s.P.Same(*at):
		return &s.P
	case s.Q.Same(*at):
		return &s.Q
	default:
		return at
	}
}

// Crossing is where another crosses it, or nil.
func (s Segment) Crossing(t Segment) *Point {
	if at := s.CrossingLine(t.line()); at != nil && t.Has(*at) {
		return at
	}
	return nil
}

func (s Segment) NearLine(l Line) Approach {
	if at := s.CrossingLine(l); at != nil {
		return Approach{At: *at}
	}
	p, q := l.NearPoint(s.P).Distance, l.NearPoint(s.Q).Distance
	if p < q {
		return Approach{s.P, p}
	}
	return Approach{s.Q, q}
}

func (s Segment) NearPoint(p Point) Approach {
	at := s.NearLine(through(p, s.Normal())).At
	return Approach{at, at.Distance(p)}
}

func (s Segment) Near(t Segment) Approach {
	if at := s.Crossing(t); at != nil {
		return Approach{At: *at}
	}
	return s.NearPoint(t.P).or(s.NearPoint(t.Q)).or(Approach{s.P, t.NearPoint(s.P).Distance}).or(Approach{s.Q, t.NearPoint(s.Q).Distance})
}
