package earthdistance

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension/cube"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/elementary"
	"polyreme/pgsql/types/geometry"
	"polyreme/pgwire/pgerr"
)

// The radius of the earth, for the functions over cubes and for those over points.
const (
	earthMeters float64 = 6378168
	earthMiles  float64 = 3958.747716
)

const radiansPerDegree = math.Pi / 180

// register implements the extension earthdistance. A place is a point in space, with the earth's center at 0.
func register(r builtin.Registry) {
	number := func(key string, f func(a []types.Value) float64) {
		r.Scalar(key, func(_ *builtin.Env, a []types.Value) (types.Value, error) { return types.Float8Value(f(a)), nil })
	}
	number("earth()", func([]types.Value) float64 { return earthMeters })
	number("sec_to_gc(float8)", func(a []types.Value) float64 { return arcOver(a[0].Float8()) })
	number("gc_to_sec(float8)", func(a []types.Value) float64 { return chordUnder(a[0].Float8()) })
	number("earth_distance(earth,earth)", func(a []types.Value) float64 { return arcOver(cube.Distance(cube.Of(a[0]), cube.Of(a[1]))) })
	number("latitude(earth)", func(a []types.Value) float64 {
		return elementary.Asin(max(-1, min(cube.Of(a[0]).At(2).Low()/earthMeters, 1))) / radiansPerDegree
	})
	number("longitude(earth)", func(a []types.Value) float64 {
		place := cube.Of(a[0])
		return elementary.Atan2(place.At(1).Low(), place.At(0).Low()) / radiansPerDegree
	})
	number("geo_distance(point,point)", func(a []types.Value) float64 {
		return milesBetween(types.ShapeOf[geometry.Point](a[0], nil), types.ShapeOf[geometry.Point](a[1], nil))
	})
	r.Scalar("ll_to_earth(float8,float8)", placeAt)
	r.Scalar("earth_box(earth,float8)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		return cube.Enlarge(cube.Of(a[0]), chordUnder(a[1].Float8()), 3).Value(), nil
	})
}

// placeAt takes a latitude and a longitude in degrees. What it returns satisfies the domain earth.
func placeAt(_ *builtin.Env, a []types.Value) (types.Value, error) {
	latitude, longitude := float64(a[0].Float8()*radiansPerDegree), float64(a[1].Float8()*radiansPerDegree)
	switch {
	case math.IsInf(latitude, 0) || math.IsInf(longitude, 0):
		return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, "input is out of range")
	case math.IsNaN(latitude) || math.IsNaN(longitude):
		return types.Value{}, pgerr.New(pgerr.CheckViolation, "value for domain earth violates check constraint \"on_surface\"")
	}
	fromAxis := float64(earthMeters * elementary.Cos(latitude))
	x, y := float64(fromAxis*elementary.Cos(longitude)), float64(fromAxis*elementary.Sin(longitude))
	z := float64(earthMeters * elementary.Sin(latitude))
	return cube.Cube{{x, x}, {y, y}, {z, z}}.Value(), nil
}

// arcOver is the distance on the surface between two places that are so far apart in a straight line.
func arcOver(chord float64) float64 {
	if math.IsNaN(chord) { // which is the greatest number in SQL
		chord = math.Inf(1)
	}
	return float64(2 * earthMeters * elementary.Asin(max(0, min(chord/(2*earthMeters), 1))))
}

// chordUnder is the inverse of arcOver.
func chordUnder(arc float64) float64 {
	if math.IsNaN(arc) || arc/earthMeters > math.Pi {
		return 2 * earthMeters
	}
	return float64(2 * earthMeters * elementary.Sin(max(0, arc)/(2*earthMeters)))
}

// milesBetween is the haversine formula, for points of longitude and latitude.
func milesBetween(a, b geometry.Point) float64 {
	angle := func(degrees float64) float64 { return float64(degrees / 360 * (2 * math.Pi)) }
	across := math.Abs(angle(a.X) - angle(b.X))
	east := elementary.Sin(float64(min(across, 2*math.Pi-across) / 2))
	north := elementary.Sin(float64(math.Abs(angle(a.Y)-angle(b.Y)) / 2))
	haversine := float64(north*north) + float64(elementary.Cos(angle(a.Y))*elementary.Cos(angle(b.Y))*east*east)
	return float64(2 * earthMiles * elementary.Asin(min(math.Sqrt(haversine), 1)))
}
