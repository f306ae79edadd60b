package builtin

import (
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

import g "polyreme/pgsql/types/geometry"

// registerGeometric implements the functions and operators of the geometric types.
func registerGeometric(r *registry) {
	for _, register := range [...]func(*registry){registerPoints, registerLines, registerBoxes, registerCircles, registerPaths, registerApproaches} {
		register(r)
	}
	rows := functionRows()
	for i := range rows { // what is left of one shape is a cast
		f := &rows[i]
		if len(f.Args) == 1 && types.CastLookup(f.Args[0], f.Result) != nil && types.ByOID(f.Result).Category == 'G' && r.byKey[keyOf(f)] == nil {
			r.scalar(keyOf(f), castScalar(f.Args[0], f.Result))
		}
	}
	r.support("shape_part", true, func(_ *Env, a []types.Value) (types.Value, error) { // shape, subscript, size
		i, size := a[1].Int64(), a[2].Int64()
		if i < 0 || i >= int64(len(a[0].Bytes))/size {
			return types.Value{}, nil
		}
		part := types.BlobValue(a[0].Bytes[i*size : (i+1)*size])
		if size == 8 {
			part = types.Float8Value(types.ShapeOf[g.Point](part, nil).X)
		}
		return part, nil
	})
}

// shapeWork is what a byte of a shape is charged.
const shapeWork = 4

// shapes2 implements a function of two shapes, and under further keys the same with these swapped.
func shapes2[A, B, R any](r *registry, f func(A, B) R, keys ...string) {
	for i, key := range keys {
		r.scalar(key, func(e *Env, a []types.Value) (_ types.Value, err error) {
			defer g.Catch(&err)
			x, y := a[0], a[len(a)-1]
			if i > 0 {
				x, y = y, x
			}
			v := types.ShapeValue(f(types.ShapeOf[A](x, e.meter.Charge), types.ShapeOf[B](y, e.meter.Charge)))
			return v, e.meter.Charge(shapeWork * (len(x.Bytes) + len(y.Bytes) + len(v.Bytes)))
		})
	}
}

func shapes1[A, R any](r *registry, f func(A) R, key string) {
	shapes2(r, func(a A, _ struct{}) R { return f(a) }, key)
}

func swapped[A, B, R any](f func(A, B) R) func(B, A) R { return func(b B, a A) R { return f(a, b) } }

// orNull is what p points to.
func orNull[T any](p *T) any {
	if p == nil {
		return nil
	}
	return *p
}

// bySize implements the comparisons of shapes.
func bySize[S any](r *registry, prefix string, size func(S) float64) {
	shapes2(r, func(a, b S) bool { return g.Less(size(a), size(b)) }, prefix+"lt", prefix+"gt")
	shapes2(r, func(a, b S) bool { return g.AtMost(size(a), size(b)) }, prefix+"le", prefix+"ge")
}

// area is a shape that has one.
type area[S any] interface {
	Bounds() g.Box
	Same(S) bool
	Overlaps(S) bool
	Contains(S) bool
}

// byPlace implements the operators for where areas are.
func byPlace[S area[S]](r *registry, prefix string) {
	bounds := func(f func(a, b g.Box) bool, keys ...string) {
		shapes2(r, func(a, b S) bool { return f(a.Bounds(), b.Bounds()) }, keys...)
	}
	bounds(func(a, b g.Box) bool { return g.Less(a.High.X, b.Low.X) }, prefix+"left", prefix+"right")
	bounds(func(a, b g.Box) bool { return g.Less(a.High.Y, b.Low.Y) }, prefix+"below", prefix+"above")
	bounds(func(a, b g.Box) bool { return g.AtMost(a.High.X, b.High.X) }, prefix+"overleft")
	bounds(func(a, b g.Box) bool { return g.AtMost(b.Low.X, a.Low.X) }, prefix+"overright")
	bounds(func(a, b g.Box) bool { return g.AtMost(a.High.Y, b.High.Y) }, prefix+"overbelow")
	bounds(func(a, b g.Box) bool { return g.AtMost(b.Low.Y, a.Low.Y) }, prefix+"overabove")
	shapes2(r, S.Same, prefix+"same")
	shapes2(r, S.Overlaps, prefix+"overlap")
	shapes2(r, S.Contains, prefix+"contain", prefix+"contained")
}

func registerPoints(r *registry) {
	shapes2(r, func(x, y float64) g.Point { return g.Point{X: x, Y: y} }, "construct_point")
	shapes2(r, func(p, q g.Point) bool { return g.Less(p.X, q.X) }, "point_left", "point_right")
	shapes2(r, func(p, q g.Point) bool { return g.Less(p.Y, q.Y) }, "point_below", "point_above")
	shapes2(r, func(p, q g.Point) bool { return g.Equal(p.X, q.X) }, "point_vert")
	shapes2(r, func(p, q g.Point) bool { return g.Equal(p.Y, q.Y) }, "point_horiz")
	shapes2(r, func(p, q g.Point) bool { return !p.Same(q) }, "point_ne")
	shapes2(r, g.Point.Same, "point_eq")
	shapes2(r, g.Point.Distance, "point_distance")
	shapes2(r, g.Point.Slope, "point_slope")
	moves := func(name string, move func(p, by g.Point) g.Point) {
		shapes2(r, move, "point_"+name)
		shapes2(r, func(b g.Box, by g.Point) g.Box { return g.NewBox(move(b.High, by), move(b.Low, by)) }, "box_"+name)
		shapes2(r, func(p g.Path, by g.Point) g.Path {
			for i := range p.Points {
				p.Points[i] = move(p.Points[i], by)
			}
			return p
		}, "path_"+name+"_pt")
	}
	moves("add", g.Point.Add)
	moves("sub", g.Point.Sub)
	moves("mul", g.Point.Mul)
	moves("div", g.Point.Div)
}

func registerLines(r *registry) {
	shapes2(r, func(p, q g.Point) g.Line { return g.NewLine(p, q, pgerr.InvalidParameterValue) }, "line_construct_pp")
	shapes1(r, g.Line.Horizontal, "line_horizontal")
	shapes1(r, g.Line.Vertical, "line_vertical")
	shapes2(r, g.Line.Same, "line_eq")
	shapes2(r, g.Line.Distance, "line_distance")
	shapes2(r, g.Line.Perpendicular, "line_perp")
	shapes2(r, swapped(g.Line.Has), "on_pl")
	shapes2(r, func(l, m g.Line) any { return orNull(l.Crossing(m)) }, "line_interpt")
	shapes2(r, func(l, m g.Line) bool { return l.Crossing(m) != nil }, "line_intersect")
	shapes2(r, func(l, m g.Line) bool { return l.Crossing(m) == nil }, "line_parallel")

	shapes2(r, func(p, q g.Point) g.Segment { return g.Segment{P: p, Q: q} }, "lseg_construct")
	shapes1(r, g.Segment.Length, "lseg_length")
	shapes1(r, func(s g.Segment) bool { return g.Equal(s.P.Y, s.Q.Y) }, "lseg_horizontal")
	shapes1(r, func(s g.Segment) bool { return g.Equal(s.P.X, s.Q.X) }, "lseg_vertical")
	shapes2(r, func(s, t g.Segment) bool { return s.P.Same(t.P) && s.Q.Same(t.Q) }, "lseg_eq")
	shapes2(r, func(s, t g.Segment) bool { return !s.P.Same(t.P) || !s.Q.Same(t.Q) }, "lseg_ne")
	shapes2(r, func(s, t g.Segment) bool { return g.Equal(s.Slope(), t.Slope()) }, "lseg_parallel")
	shapes2(r, func(s, t g.Segment) bool { return g.Equal(s.Slope(), t.Normal()) }, "lseg_perp")
	shapes2(r, func(s, t g.Segment) any { return orNull(s.Crossing(t)) }, "lseg_interpt")
	shapes2(r, func(s, t g.Segment) bool { return s.Crossing(t) != nil }, "lseg_intersect")
	shapes2(r, func(s g.Segment, l g.Line) bool { return s.CrossingLine(l) != nil }, "inter_sl")
	shapes2(r, func(s g.Segment, l g.Line) bool { return l.Has(s.P) && l.Has(s.Q) }, "on_sl")
	shapes2(r, swapped(g.Segment.Has), "on_ps")
	bySize(r, "lseg_", g.Segment.Length)
}

func registerBoxes(r *registry) {
	shapes2(r, g.NewBox, "points_box")
	shapes1(r, g.Box.Area, "box_area")
	shapes1(r, g.Box.Width, "box_width")
	shapes1(r, g.Box.Height, "box_height")
	shapes2(r, g.Box.Around, "boxes_bound_box")
	shapes2(r, g.Box.Has, "box_contain_pt", "on_pb")
	shapes2(r, swapped(g.Box.MeetsLine), "inter_lb")
	shapes2(r, swapped(g.Box.MeetsSegment), "inter_sb")
	shapes2(r, func(s g.Segment, b g.Box) bool { return b.Has(s.P) && b.Has(s.Q) }, "on_sb")
	shapes2(r, func(a, b g.Box) any { return orNull(a.Intersection(b)) }, "box_intersect")
	shapes2(r, func(a, b g.Box) float64 { return a.Center().Distance(b.Center()) }, "box_distance")
	shapes2(r, func(a, b g.Box) bool { return g.AtMost(a.High.Y, b.Low.Y) }, "box_below_eq", "box_above_eq")
	shapes2(r, func(a, b g.Box) bool { return g.Equal(a.Area(), b.Area()) }, "box_eq")
	bySize(r, "box_", g.Box.Area)
	byPlace[g.Box](r, "box_")
}

func registerCircles(r *registry) {
	circle := func(center g.Point, radius float64) g.Circle { return g.Circle{Center: center, Radius: radius} }
	shapes2(r, circle, "cr_circle")
	shapes1(r, g.Circle.Area, "circle_area")
	shapes1(r, g.Circle.Diameter, "circle_diameter")
	shapes1(r, func(c g.Circle) float64 { return c.Radius }, "circle_radius")
	shapes2(r, swapped(g.Circle.Polygon), "circle_poly")
	shapes2(r, g.Circle.Has, "circle_contain_pt", "pt_contained_circle")
	shapes2(r, g.Circle.Distance, "circle_distance")
	shapes2(r, g.Circle.Mul, "circle_mul_pt")
	shapes2(r, g.Circle.Div, "circle_div_pt")
	shapes2(r, func(c g.Circle, p g.Point) g.Circle { return circle(c.Center.Add(p), c.Radius) }, "circle_add_pt")
	shapes2(r, func(c g.Circle, p g.Point) g.Circle { return circle(c.Center.Sub(p), c.Radius) }, "circle_sub_pt")
	shapes2(r, func(c g.Circle, p g.Point) float64 { return c.Distance(circle(p, 0)) }, "dist_cpoint", "dist_pc")
	shapes2(r, func(c g.Circle, p g.Polygon) float64 { return max(0, p.DistanceTo(c.Center)-c.Radius) }, "dist_cpoly", "dist_polyc")
	shapes2(r, func(c, d g.Circle) bool { return g.Equal(c.Area(), d.Area()) }, "circle_eq")
	shapes2(r, func(c, d g.Circle) bool { return g.Less(c.Area(), d.Area()) || g.Less(d.Area(), c.Area()) }, "circle_ne")
	bySize(r, "circle_", g.Circle.Area)
	byPlace[g.Circle](r, "circle_")
}

func registerPaths(r *registry) {
	count := func(p g.Path) int { return len(p.Points) }
	shapes1(r, count, "path_npoints")
	shapes1(r, count, "poly_npoints")
	shapes1(r, g.Path.Length, "path_length")
	shapes1(r, func(p g.Path) any { return orNull(p.Area()) }, "path_area")
	shapes1(r, func(p g.Path) bool { return p.Closed }, "path_isclosed")
	shapes1(r, func(p g.Path) bool { return !p.Closed }, "path_isopen")
	shapes1(r, func(p g.Path) g.Path { return g.Path{Points: p.Points, Closed: true} }, "path_close")
	shapes1(r, func(p g.Path) g.Path { return g.Path{Points: p.Points} }, "path_open")
	shapes2(r, g.Path.Crosses, "path_inter")
	shapes2(r, g.Path.Has, "path_contain_pt(path,point)", "on_ppath")
	shapes2(r, g.Path.DistanceTo, "dist_pathp", "dist_ppath")
	shapes2(r, func(p, q g.Path) any {
		if !p.HasEdges() || !q.HasEdges() {
			return nil
		}
		return p.Distance(q)
	}, "path_distance")
	shapes2(r, func(p, q g.Path) any {
		if p.Closed || q.Closed {
			return nil
		}
		return g.Path{Points: append(p.Points, q.Points...)}
	}, "path_add")
	shapes2(r, func(p, q g.Path) bool { return count(p) == count(q) }, "path_n_eq")
	bySize(r, "path_n_", func(p g.Path) float64 { return float64(count(p)) })

	shapes2(r, g.Polygon.Has, "poly_contain_pt", "pt_contained_poly")
	shapes2(r, g.Polygon.Distance, "poly_distance")
	shapes2(r, g.Polygon.DistanceTo, "dist_polyp", "dist_ppoly")
	byPlace[g.Polygon](r, "poly_")
}

// registerApproaches implements ## and the distances that go with it.
func registerApproaches(r *registry) {
	approaches(r, g.Line.NearPoint, "close_pl", "dist_lp", "dist_pl")
	approaches(r, g.Segment.NearPoint, "close_ps", "dist_sp", "dist_ps")
	approaches(r, g.Segment.NearLine, "close_ls", "dist_sl", "dist_ls")
	approaches(r, g.Segment.Near, "close_lseg", "lseg_distance")
	approaches(r, g.Box.NearPoint, "close_pb", "dist_bp", "dist_pb")
	approaches(r, g.Box.NearSegment, "close_sb", "dist_bs", "dist_sb")
}

func approaches[A, B any](r *registry, near func(A, B) g.Approach, closest string, distances ...string) {
	slope := func(shape any) float64 {
		if s, ok := shape.(interface{ Slope() float64 }); ok {
			return s.Slope()
		}
		return math.NaN()
	}
	shapes2(r, func(a A, b B) float64 { return near(a, b).Distance }, distances...)
	shapes2(r, func(b B, a A) any {
		if found := near(a, b); slope(a) != slope(b) && !math.IsNaN(found.Distance) { // parallels have no one point
			return found.At
		}
		return nil
	}, closest)
}
