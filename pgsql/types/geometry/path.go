package geometry

import (
	"cmp"
	"math"
	"slices"
)

// Path is path. It has at least one point.
type Path struct {
	Points []Point
	Closed bool
	Charge func(work int) error // of about a nanosecond; its error ends a computation. It may be nil.
}

const edgeWork = 1000

// edges begin with the one that closes the path.
func (p Path) edges(yield func(Segment) bool) {
	last := p.Points[len(p.Points)-1]
	for i, point := range p.Points {
		if p.Charge != nil {
			if err := p.Charge(edgeWork); err != nil {
				Fail(err)
			}
		}
		if (i > 0 || p.Closed) && !yield(Segment{last, point}) {
			return
		}
		last = point
	}
}

func (p Path) someEdge(is func(Segment) bool) bool {
	for edge := range p.edges {
		if is(edge) {
			return true
		}
	}
	return false
}

// HasEdges is false for an open path of one point.
func (p Path) HasEdges() bool { return p.Closed || len(p.Points) > 1 }

func (p Path) leastOf(distance func(Segment) float64) float64 {
	if !p.HasEdges() {
		return 0
	}
	found := math.NaN()
	for edge := range p.edges {
		found = least(found, distance(edge))
	}
	return found
}

func (p Path) Length() (sum float64) {
	for edge := range p.edges {
		sum = add(sum, edge.Length())
	}
	return sum
}

// Area is nil for an open path.
func (p Path) Area() *float64 {
	if !p.Closed {
		return nil
	}
	twice := 0.0
	for i, a := range p.Points {
		b := p.Points[(i+1)%len(p.Points)]
		twice = sub(add(twice, mul(a.X, b.Y)), mul(a.Y, b.X))
	}
	return new(math.Abs(twice) / 2)
}

func (p Path) Bounds() Box {
	b := p.Points[0].Bounds()
	for _, point := range p.Points {
		b = b.Around(point.Bounds())
	}
	return b
}

func (p Path) Crosses(q Path) bool {
	return p.Bounds().Overlaps(q.Bounds()) &&
		p.someEdge(func(s Segment) bool { return q.someEdge(func(t Segment) bool { return s.Crossing(t) != nil }) })
}

// Distance is that of the nearest edges.
func (p Path) Distance(q Path) float64 {
	return p.leastOf(func(s Segment) float64 { return q.leastOf(func(t Segment) float64 { return s.Near(t).Distance }) })
}

// DistanceTo is that of the nearest edge.
func (p Path) DistanceTo(point Point) float64 {
	return p.leastOf(func(s Segment) float64 { return s.NearPoint(point).Distance })
}

// Has tells whether a point is on an open path, or on or within a closed one: whether that winds
// around it. For PostgreSQL NaN is within.
func (p Path) Has(point Point) bool {
	if !p.Closed {
		return p.someEdge(func(s Segment) bool { return s.Has(point) })
	}
	halves := 0
	return math.IsNaN(point.Y) || p.someEdge(func(s Segment) bool {
		n, touches := winding(s.P.Sub(point), s.Q.Sub(point))
		halves += n
		return touches
	}) || halves != 0
}

// winding counts in halves how an edge crosses the positive x axis, upwards as positive, or tells that
// it touches the origin.
func winding(from, to Point) (halves int, touches bool) {
	a, b := sign(from.Y), sign(to.Y)
	side := sign(to.X) // of the origin on which it meets the axis
	switch {
	case a == b:
		return 0, a == 0 && sign(from.X)*side <= 0
	case b == 0 || sign(from.X) == side:
	case a == 0:
		side = sign(from.X)
	default:
		side = -b * sign(sub(mul(sub(to.X, from.X), to.Y), mul(sub(to.Y, from.Y), to.X)))
	}
	return (b - a) * max(side, 0), side == 0
}

func sign(a float64) int {
	if zero(a) {
		return 0
	}
	return cmp.Compare(a, 0)
}

// Polygon is polygon: a closed path and what is within.
type Polygon struct{ Path }

// Circle has the mean of its corners as the center, and their mean distance from there.
func (p Polygon) Circle() (c Circle) {
	for _, point := range p.Points {
		c.Center = c.Center.Add(point)
	}
	c.Center = c.Center.shrink(float64(len(p.Points)))
	for _, point := range p.Points {
		c.Radius = add(c.Radius, point.Distance(c.Center))
	}
	c.Radius = div(c.Radius, float64(len(p.Points)))
	return c
}

// Same tells whether the corners are, from any of them on and in either direction.
func (p Polygon) Same(q Polygon) bool {
	n := len(p.Points)
	for start := 0; n == len(q.Points) && start < n; start++ {
		for _, step := range [...]int{1, n - 1} {
			at := start
			if !p.someEdge(func(s Segment) bool {
				at = (at + step) % n
				return !s.Q.Same(q.Points[at])
			}) {
				return true
			}
		}
	}
	return false
}

func (p Polygon) Overlaps(q Polygon) bool {
	return p.Bounds().Overlaps(q.Bounds()) && (p.Crosses(q.Path) || q.Has(p.Points[0]) || p.Has(q.Points[0]))
}

func (p Polygon) Contains(q Polygon) bool {
	return p.Bounds().Contains(q.Bounds()) && !q.someEdge(p.isLeftBy)
}

// isLeftBy tells whether a part of a segment is outside: the edges cut it into pieces, each of which
// is where its middle is.
func (p Polygon) isLeftBy(s Segment) bool {
	cuts := []Point{s.P, s.Q}
	for edge := range p.edges {
		if at := s.Crossing(edge); at != nil && !slices.Contains(cuts[:2], *at) {
			cuts = append(cuts, *at)
		}
	}
	slices.SortStableFunc(cuts, func(a, b Point) int { return cmp.Compare(s.P.Distance(a), s.P.Distance(b)) })
	return !p.Has(s.P) || Path{Points: cuts}.someEdge(func(piece Segment) bool { return !p.Has(piece.Center()) })
}

// Distance is 0 where they overlap.
func (p Polygon) Distance(q Polygon) float64 {
	if p.Overlaps(q) {
		return 0
	}
	return p.Path.Distance(q.Path)
}

// DistanceTo is 0 for a point within.
func (p Polygon) DistanceTo(point Point) float64 {
	if p.Has(point) {
		return 0
	}
	return p.Path.DistanceTo(point)
}
