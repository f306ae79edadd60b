package inverted

import (
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/geometry"
)

// A geometric value has the keys of two ranges: the sides of the box around it. The operators that the class serves hold only for
// values whose boxes overlap.

var axes = [...]string{"x", "y"}

// IsShape tells whether a type is one of the geometric ones that have a class.
func IsShape(oid types.OID) bool {
	return oid == types.PointOID || oid == types.BoxOID || oid == types.CircleOID || oid == types.PolygonOID
}

func shapes(of types.OID) *Class {
	keys := func(v types.Value, meter *types.Meter) (keys []string, _ error) {
		for i, side := range sides(of, v) {
			from, to := side.places(0)
			keys = append(keys, RangeKey(axes[i], from, to))
		}
		return keys, meter.Charge(KeyWork + len(v.Bytes))
	}
	query := func(_ string, oid types.OID, v types.Value, meter *types.Meter) (Query, error) {
		if !IsShape(oid) {
			return Query{}, nil
		}
		return around(sides(oid, v), 0), meter.Charge(KeyWork + len(v.Bytes))
	}
	return &Class{Operators: []string{"@>", "<@", "&&", "~="}, Keys: keys, Query: query, Distances: []string{"<->"}, Rings: shapeRings}
}

// around asks for the values whose boxes come within a distance of a box.
func around(box [len(axes)]side, distance float64) (q Query) {
	for i, side := range box {
		from, to := side.places(distance + side.tolerance())
		q.Need, q.Of = q.Need+1, append(q.Of, Query{Need: 1, Of: Overlapping(axes[i], from, to)})
	}
	return q
}

// shapeRings knows nothing of how close the rows are. It begins with a radius that is small beside the coordinates.
func shapeRings(oid types.OID, v types.Value) (rings []Ring, _ error) {
	if !IsShape(oid) {
		return nil, nil
	}
	const count, growth = 24, 3
	box := sides(oid, v)
	for radius := max(1, math.Abs(box[0].low), math.Abs(box[1].low)) / 1e4; len(rings) < count; radius *= growth {
		rings = append(rings, Ring{func() Query { return around(box, radius) }, radius * (1 - 1e-9)})
	}
	return rings, nil
}

// side is how far a value extends along an axis.
type side struct{ low, high float64 }

func sides(oid types.OID, v types.Value) [len(axes)]side {
	if oid == types.CircleOID {
		c := types.ShapeOf[geometry.Circle](v, nil)
		return [...]side{{c.Center.X - c.Radius, c.Center.X + c.Radius}, {c.Center.Y - c.Radius, c.Center.Y + c.Radius}}
	}
	x := side{math.Inf(1), math.Inf(-1)}
	y := x
	for _, p := range types.ShapeOf[geometry.Path](v, nil).Points { // the other types are stored as their corners
		x, y = side{min(x.low, p.X), max(x.high, p.X)}, side{min(y.low, p.Y), max(y.high, p.Y)}
	}
	return [...]side{x, y}
}

// tolerance is more than the distance at which the operators still take two values to touch.
func (s side) tolerance() float64 { return 1e-5 + max(math.Abs(s.low), math.Abs(s.high))/1e12 }

// places returns the ends, moved apart by a margin, as numbers in the same order. A side with a NaN is everywhere.
func (s side) places(margin float64) (from, to uint64) {
	low, high := s.low-margin, s.high+margin
	if !(low <= high) {
		return 0, math.MaxUint64
	}
	return types.FloatKey(low), types.FloatKey(high)
}
