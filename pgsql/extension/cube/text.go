package cube

import (
	"bytes"
	"regexp"
	"sync"

	"polyreme/pgsql/types"

	"polyreme/pgwire/pgerr"
)

func cubeOut(dst []byte, v types.Value, env *types.Env) []byte {
	c := Of(v)
	for corner := range c.corners() {
		if corner > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, '(')
		for i, e := range c {
			if i > 0 {
				dst = append(dst, ", "...)
			}
			dst = types.AppendText(dst, types.Float8OID, -1, types.Float8Value(e[corner]), env)
		}
		dst = append(dst, ')')
	}
	return dst
}

const invalidCube = "invalid input syntax for cube"

// cubeIn reads 1,2 or (1,2) or (1,2),(3,4) or [(1,2),(3,4)].
func cubeIn(text []byte) (types.Value, error) {
	r := cubeReader{rest: types.TrimSpace(text)}
	first, second := r.corners()
	if r.err == nil && len(first) != len(second) {
		r.err = pgerr.New(pgerr.InvalidTextRepresentation, invalidCube).
			WithDetail("Different point dimensions in (%s) and (%s).", bytes.Join(first, []byte(",")), bytes.Join(second, []byte(",")))
	}
	if len(r.rest) > 0 {
		r.fail()
	}
	c := make(Cube, len(first))
	for corner, numbers := range [...][][]byte{first, second} {
		for i := 0; i < len(c) && r.err == nil; i++ {
			c[i][corner], r.err = coordinate(numbers[i])
		}
	}
	return c.Value(), r.err
}

var cubeNumber = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?i:[+-]?(?:(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|inf(?:inity)?)|nan)`)
})

// cubeReader keeps the first error, and reads nothing after it.
type cubeReader struct {
	rest []byte
	err  error
}

func (r *cubeReader) corners() (first, second [][]byte) {
	switch {
	case r.take('['):
		first = r.point()
		r.expect(',')
		second = r.point()
		r.expect(']')
		return first, second
	case bytes.HasPrefix(r.rest, []byte("(")):
		if first = r.point(); r.take(',') {
			return first, r.point()
		}
	default:
		first = r.numbers()
	}
	return first, first
}

func (r *cubeReader) point() (numbers [][]byte) {
	if r.expect('('); !r.take(')') {
		numbers = r.numbers()
		r.expect(')')
	}
	return numbers
}

func (r *cubeReader) numbers() (list [][]byte) {
	for more := r.err == nil; more; more = r.take(',') {
		number := cubeNumber().Find(r.rest)
		if number == nil {
			r.fail()
		} else if len(list) == dimensionsMax {
			r.err = errDimensions(pgerr.InvalidTextRepresentation, invalidCube)
		}
		list, r.rest = append(list, number), types.TrimSpace(r.rest[len(number):])
	}
	return list
}

func (r *cubeReader) take(c byte) bool {
	if r.err != nil || len(r.rest) == 0 || r.rest[0] != c {
		return false
	}
	r.rest = types.TrimSpace(r.rest[1:])
	return true
}

func (r *cubeReader) expect(c byte) {
	if !r.take(c) {
		r.fail()
	}
}

func (r *cubeReader) fail() {
	e := pgerr.New(pgerr.InvalidTextRepresentation, invalidCube)
	switch number := cubeNumber().Find(r.rest); {
	case r.err != nil:
	case len(r.rest) == 0:
		r.err = e.WithDetail("syntax error at end of input")
	case number != nil:
		r.err = e.WithDetail("syntax error at or near \"%s\"", number)
	default:
		r.err = e.WithDetail("syntax error at or near \"%.1s\"", r.rest)
	}
}

func coordinate(text []byte) (float64, error) {
	v, err := types.ParseText(types.Float8OID, -1, text, nil)
	if err != nil {
		return 0, err
	}
	return v.Float8(), nil
}
