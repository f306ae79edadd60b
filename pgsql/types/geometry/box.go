package geometry

import "slices"

// Box is box.
type Box struct{ High, Low Point }

// NewBox is the one with two opposite corners.
func NewBox(p, q Point) (b Box) {
	b.Low.X, b.High.X = ordered(q.X, p.X)
	b.Low.Y, b.High.Y = ordered(q.Y, p.Y)
	return b
}

func (b Box) Bounds() Box       { return b }
func (b Box) Width() float64    { return sub(b.High.X, b.Low.X) }
func (b Box) Height() float64   { return sub(b.High.Y, b.Low.Y) }
func (b Box) Area() float64     { return mul(b.Width(), b.Height()) }
func (b Box) Diagonal() Segment { return Segment{b.High, b.Low} }
func (b Box) Center() Point     { return b.Diagonal().Center() }
func (b Box) Same(c Box) bool   { return b.High.Same(c.High) && b.Low.Same(c.Low) }

// Circle is the one through its corners.
func (b Box) Circle() Circle { return Circle{b.Center(), b.Center().Distance(b.High)} }

func (b Box) Polygon() Polygon {
	return Polygon{Path{Points: []Point{b.Low, {b.Low.X, b.High.Y}, b.High, {b.High.X, b.Low.Y}}, Closed: true}}
}

func (b Box) Has(p Point) bool {
	return b.Low.X <= p.X && p.X <= b.High.X && b.Low.Y <= p.Y && p.Y <= b.High.Y
}

func (p Point) atMost(q Point) bool { return AtMost(p.X, q.X) && AtMost(p.Y, q.Y) }
func (b Box) Contains(c Box) bool   { return b.Low.atMost(c.Low) && c.High.atMost(b.High) }
func (b Box) Overlaps(c Box) bool   { return b.Low.atMost(c.High) && c.Low.atMost(b.High) }

func (p Point) each(f func(a, b float64) float64, q Point) Point {
	return Point{f(p.X, q.X), f(p.Y, q.Y)}
}

// Around is the smallest box that contains both.
func (b Box) Around(c Box) Box { return Box{b.High.each(greatest, c.High), b.Low.each(least, c.Low)} }

// Intersection is nil where they do not overlap.
func (b Box) Intersection(c Box) *Box {
	if !b.Overlaps(c) {
		return nil
	}
	return &Box{b.High.each(least, c.High), b.Low.each(greatest, c.Low)}
}

func (b Box) sides() []Segment {
	left, right := Point{b.Low.X, b.High.Y}, Point{b.High.X, b.Low.Y}
	return []Segment{{b.Low, left}, {b.High, left}, {b.Low, right}, {b.High, right}}
}

func (b Box) nearest(to func(side Segment) Approach) Approach {
	sides := b.sides()
	return to(sides[0]).or(to(sides[1])).or(to(sides[2])).or(to(sides[3]))
}

func (b Box) NearPoint(p Point) Approach {
	if b.Has(p) {
		return Approach{At: p}
	}
	return b.nearest(func(side Segment) Approach { return side.NearPoint(p) })
}

func (b Box) NearSegment(s Segment) Approach {
	if b.MeetsSegment(s) {
		return Approach{At: s.NearPoint(b.Center()).At}
	}
	return b.nearest(func(side Segment) Approach { return side.Near(s) })
}

func (b Box) MeetsSegment(s Segment) bool {
	return NewBox(s.P, s.Q).Overlaps(b) &&
		(b.Has(s.P) || b.Has(s.Q) || slices.ContainsFunc(b.sides(), func(side Segment) bool { return side.Crossing(s) != nil }))
}

func (b Box) MeetsLine(l Line) bool {
	return slices.ContainsFunc(b.sides(), func(side Segment) bool { return side.CrossingLine(l) != nil })
}
