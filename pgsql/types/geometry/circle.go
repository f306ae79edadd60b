package geometry

import (
	"math"

	"polyreme/pgsql/types/elementary"
	"polyreme/pgwire/pgerr"
)

// Circle is circle.
type Circle struct {
	Center Point
	Radius float64
}

func (c Circle) Area() float64     { return mul(mul(c.Radius, c.Radius), math.Pi) }
func (c Circle) Diameter() float64 { return mul(c.Radius, 2) }
func (c Circle) Has(p Point) bool  { return c.Center.Distance(p) <= c.Radius }
func (c Circle) Contains(d Circle) bool {
	return AtMost(c.Center.Distance(d.Center), sub(c.Radius, d.Radius))
}

func (c Circle) Overlaps(d Circle) bool {
	return AtMost(c.Center.Distance(d.Center), add(c.Radius, d.Radius))
}

func (c Circle) Mul(p Point) Circle { return Circle{c.Center.Mul(p), mul(c.Radius, hypot(p.X, p.Y))} }

func (c Circle) Div(p Point) Circle { return Circle{c.Center.Div(p), div(c.Radius, hypot(p.X, p.Y))} }
func (c Circle) Bounds() Box        { return c.square(c.Radius) }

// Inscribed is the largest square within it.
func (c Circle) Inscribed() Box { return c.square(div(c.Radius, math.Sqrt2)) }

func (c Circle) square(half float64) Box {
	return Box{c.Center.Add(Point{half, half}), c.Center.Sub(Point{half, half})}
}

func (c Circle) Same(d Circle) bool {
	return (identical(c.Radius, d.Radius) || Equal(c.Radius, d.Radius)) && c.Center.Same(d.Center)
}

func (c Circle) Distance(d Circle) float64 {
	return max(0, sub(c.Center.Distance(d.Center), add(c.Radius, d.Radius)))
}

// cornersMax keeps a polygon that is made of a circle to some milliseconds.
const cornersMax = 1 << 17

// Polygon is the regular one with n corners on it.
func (c Circle) Polygon(n int64) Polygon {
	switch {
	case zero(c.Radius):
		Fail(pgerr.New(pgerr.FeatureNotSupported, "cannot convert circle with radius zero to polygon"))
	case n < 2:
		Fail(pgerr.New(pgerr.InvalidParameterValue, "must request at least 2 points"))
	case n > cornersMax:
		Fail(pgerr.New(pgerr.ProgramLimitExceeded, "too many points requested"))
	}
	corners := make([]Point, n)
	for i := range corners {
		angle := mul(2*math.Pi/float64(n), float64(i))
		sin, cos := elementary.Sin(angle), elementary.Cos(angle)
		corners[i] = Point{sub(c.Center.X, mul(c.Radius, cos)), add(c.Center.Y, mul(c.Radius, sin))}
	}
	return Polygon{Path{Points: corners, Closed: true}}
}
