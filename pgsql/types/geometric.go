package types

import (
	"bytes"
	"encoding/binary"
	"math"
	"regexp"
	"strings"
	"sync"

	"polyreme/pgwire/pgerr"
)

import g "polyreme/pgsql/types/geometry"

// The geometric types are stored as BLOBs: their coordinates as float8 in network order, and behind
// those of a path a byte for whether it is closed. They have no order.
// https://www.postgresql.org/docs/15/datatype-geometric.html
func init() {
	implementShape(PointOID, "(#,#)", map[OID]conversion{BoxOID: reshape(g.Point.Bounds)})
	implementShape(LineOID, "{#,#,#}", nil)
	implementShape(LsegOID, "[(#,#),(#,#)]", map[OID]conversion{PointOID: reshape(g.Segment.Center)})
	implementShape(BoxOID, "(#,#),(#,#)", map[OID]conversion{
		PointOID: reshape(g.Box.Center), LsegOID: reshape(g.Box.Diagonal), PolygonOID: reshape(g.Box.Polygon), CircleOID: reshape(g.Box.Circle),
	})
	implementShape(CircleOID, "<(#,#),#>", map[OID]conversion{
		PointOID: reshape(func(c g.Circle) g.Point { return c.Center }), BoxOID: reshape(g.Circle.Inscribed),
		PolygonOID: reshape(func(c g.Circle) g.Polygon { return c.Polygon(12) }),
	})
	implementShape(PolygonOID, "", map[OID]conversion{
		PointOID: reshape(func(p g.Polygon) g.Point { return p.Circle().Center }), BoxOID: reshape(g.Polygon.Bounds),
		PathOID: reshape(func(p g.Polygon) g.Path { return p.Path }), CircleOID: reshape(g.Polygon.Circle),
	})
	implementShape(PathOID, "", map[OID]conversion{PolygonOID: reshape(func(p g.Path) g.Polygon {
		if !p.Closed {
			g.Fail(pgerr.New(pgerr.InvalidParameterValue, "open path cannot be converted to polygon"))
		}
		return g.Polygon{Path: p}
	})})
}

const (
	coordinateBytes = 8
	pointBytes      = 2 * coordinateBytes
	pointsMax       = 1 << 17 // of a path: its text is made without a look for cancel
)

// shape is a geometric type.
type shape struct {
	oid  OID
	form string // of its text, with # for each number; "" for any number of points
}

func implementShape(oid OID, form string, to map[OID]conversion) {
	s := shape{oid, form}
	implement(oid, behaviour{input: withoutMods(s.input), receive: withoutMods(s.receive), output: s.output, send: s.send, class: "BLOB", to: to})
}

func reshape[A, B any](f func(A) B) conversion {
	return func(v Value, _ int32) (_ Value, err error) {
		defer g.Catch(&err)
		return ShapeValue(f(ShapeOf[A](v, nil))), nil
	}
}

func coordinate(b []byte, i int) float64 {
	if len(b) < (i+1)*coordinateBytes {
		return math.NaN()
	}
	return math.Float64frombits(binary.BigEndian.Uint64(b[i*coordinateBytes:]))
}

func appendCoordinates(b []byte, list ...float64) []byte {
	for _, f := range list {
		if math.IsNaN(f) { // processors make different ones
			f = math.Float64frombits(0x7ff8 << 48)
		}
		b = binary.BigEndian.AppendUint64(b, math.Float64bits(f))
	}
	return b
}

func isOpen(path []byte) bool { return len(path)%pointBytes == 1 && path[len(path)-1] == 0 }

// ShapeOf returns a value as a shape of package geometry, or a number. charge is that of a path.
func ShapeOf[S any](v Value, charge func(int) error) (s S) {
	point := func(i int) g.Point { return g.Point{X: coordinate(v.Bytes, 2*i), Y: coordinate(v.Bytes, 2*i+1)} }
	switch s := any(&s).(type) {
	case *float64:
		*s = v.Float8()
	case *int64:
		*s = v.Int64()
	case *g.Point:
		*s = point(0)
	case *g.Line:
		*s = g.Line{A: point(0).X, B: point(0).Y, C: point(1).X}
	case *g.Segment:
		*s = g.Segment{P: point(0), Q: point(1)}
	case *g.Box:
		*s = g.Box{High: point(0), Low: point(1)}
	case *g.Circle:
		*s = g.Circle{Center: point(0), Radius: point(1).X}
	case *g.Polygon:
		s.Path = ShapeOf[g.Path](v, charge)
	case *g.Path:
		*s = g.Path{Points: make([]g.Point, max(1, len(v.Bytes)/pointBytes)), Closed: !isOpen(v.Bytes), Charge: charge}
		for i := range s.Points {
			s.Points[i] = point(i)
		}
	}
	return s
}

// ShapeValue is the inverse, also for a bool; nil is NULL. It fails as package geometry does.
func ShapeValue(s any) Value {
	var b []byte
	switch s := s.(type) {
	case nil:
		return Value{}
	case bool:
		return BoolValue(s)
	case int:
		return IntValue(int64(s))
	case float64:
		return Float8Value(s)
	case g.Point:
		b = appendCoordinates(b, s.X, s.Y)
	case g.Line:
		b = appendCoordinates(b, s.A, s.B, s.C)
	case g.Segment:
		b = appendCoordinates(b, s.P.X, s.P.Y, s.Q.X, s.Q.Y)
	case g.Box:
		return ShapeValue(s.Diagonal())
	case g.Circle:
		b = appendCoordinates(b, s.Center.X, s.Center.Y, s.Radius)
	case g.Path:
		b = append(ShapeValue(g.Polygon{Path: s}).Bytes, byte(boolInt(s.Closed)))
	case g.Polygon:
		checkPoints(len(s.Points))
		for _, p := range s.Points {
			b = appendCoordinates(b, p.X, p.Y)
		}
	}
	return BlobValue(b)
}

func checkPoints(n int) {
	if n > pointsMax {
		g.Fail(pgerr.New(pgerr.ProgramLimitExceeded, "too many points requested"))
	}
}

func (s shape) output(dst []byte, v Value, env *Env) []byte {
	form := s.form
	if form == "" {
		ends := map[bool]string{true: "[]", false: "()"}[isOpen(v.Bytes)]
		form = ends[:1] + strings.TrimPrefix(strings.Repeat(",(#,#)", len(v.Bytes)/pointBytes), ",") + ends[1:]
	}
	for i, n := 0, 0; i < len(form); i++ {
		if form[i] == '#' {
			dst, n = float8Out(dst, Float8Value(coordinate(v.Bytes, n)), env), n+1
		} else {
			dst = append(dst, form[i])
		}
	}
	return dst
}

func (s shape) send(dst []byte, v Value, _ *Env) []byte {
	if s.form != "" {
		return append(dst, v.Bytes...)
	}
	n := len(v.Bytes) / pointBytes
	return append(binary.BigEndian.AppendUint32(append(dst, v.Bytes[n*pointBytes:]...), uint32(n)), v.Bytes[:n*pointBytes]...)
}

func (s shape) receive(data []byte) (_ Value, err error) {
	defer g.Catch(&err)
	head, n := 0, strings.Count(s.form, "#")
	if n == 0 {
		if head = 4 + boolInt(s.oid == PathOID); len(data) < head {
			return Value{}, checkLength(data, head)
		}
		if n = 2 * int(int32(binary.BigEndian.Uint32(data[head-4:]))); n <= 0 {
			return Value{}, pgerr.New(pgerr.InvalidBinaryRepresentation, "invalid number of points in external \"%s\" value", ByOID(s.oid).Name)
		}
		checkPoints(n / 2)
	}
	if err := checkLength(data[head:], n*coordinateBytes); err != nil {
		return Value{}, err
	}
	numbers := make([]float64, n)
	for i := range numbers {
		numbers[i] = coordinate(data[head:], i)
	}
	if s.oid == CircleOID && numbers[2] < 0 {
		return Value{}, pgerr.New(pgerr.InvalidBinaryRepresentation, "invalid radius in external \"circle\" value")
	}
	return s.of(numbers, data[0] != 0, pgerr.InvalidBinaryRepresentation), nil
}

// of makes a value of its numbers. code is that of its errors.
func (s shape) of(numbers []float64, closed bool, code string) Value {
	v := BlobValue(appendCoordinates(nil, numbers...))
	switch two, line := ShapeOf[g.Segment](v, nil), ShapeOf[g.Line](v, nil); {
	case s.oid == PathOID:
		v.Bytes = append(v.Bytes, byte(boolInt(closed)))
	case s.oid == BoxOID:
		return ShapeValue(g.NewBox(two.P, two.Q))
	case s.oid == LineOID && len(numbers) == 4:
		return ShapeValue(g.NewLine(two.P, two.Q, code))
	case s.oid == LineOID && line.Horizontal() && line.Vertical():
		g.Fail(pgerr.New(code, "invalid line specification: A and B cannot both be zero"))
	}
	return v
}

// Forms of input, with # for each number and without blanks.
const (
	pointForm  = `(#,#|\(#,#\))`
	pointsForm = pointForm + `(,?` + pointForm + `)*`
	twoForm    = pointForm + `,?` + pointForm
)

var shapeForms = sync.OnceValue(func() map[OID]*regexp.Regexp {
	either := func(form string, around ...string) *regexp.Regexp {
		return regexp.MustCompile("^(" + strings.ReplaceAll(strings.Join(append(around, "@"), "|"), "@", form) + ")$")
	}
	return map[OID]*regexp.Regexp{
		PointOID: either(pointForm), LineOID: either(twoForm, `\(@\)`, `\[@[\])]`, `\{#,#,#\}`), LsegOID: either(twoForm, `\(@\)`, `\[@[\])]`),
		BoxOID: either(twoForm, `\(@\)`), PathOID: either(pointsForm, `\(@\)`, `\[@[\])]`), PolygonOID: either(pointsForm, `\(@\)`),
		CircleOID: either(pointForm+`,?#`, `<@[>)]`, `\(\(#,#\),?#[>)]`),
	}
})

func (s shape) input(text []byte) (_ Value, err error) {
	defer g.Catch(&err)
	var form []byte
	var numbers []float64
	for rest := trimSpace(text); len(rest) > 0; rest = trimSpace(rest) {
		checkPoints(max(len(numbers)/2, len(form)/8))
		n := bytes.IndexAny(rest, "()[]{}<>,")
		if n == 0 {
			form, rest = append(form, rest[0]), rest[1:]
			continue
		} else if n < 0 {
			n = len(rest)
		}
		f, err := parseFloat(rest[:n], 64, "double precision")
		if pgerr.Code(err) == pgerr.NumericValueOutOfRange {
			return Value{}, err
		} else if err != nil {
			form = nil
			break
		}
		form, numbers, rest = append(form, '#'), append(numbers, f), rest[n:]
	}
	if !shapeForms()[s.oid].Match(form) || s.oid == CircleOID && numbers[2] < 0 {
		return Value{}, invalidSyntax(ByOID(s.oid).Name, text)
	}
	return s.of(numbers, form[0] != '[', pgerr.InvalidTextRepresentation), nil
}
