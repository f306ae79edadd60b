package cube

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"math"
	"slices"

	"polyreme/pgsql/types"

	"polyreme/pgwire/pgerr"
)

// The type of the extension cube. Equal cubes may name different corners, so they need a collation, and that a text: the
// binary format in hexadecimal digits.

const (
	collation     = "pg_cube"
	dimensionsMax = 100

	cubePointBit = 1 << 31 // beside the number of dimensions: only one corner follows
)

// Cube is a box with an Edge for each dimension. In all further dimensions it is at 0.
type Cube []Edge

// Edge has a coordinate of each of two opposite corners.
type Edge [2]float64

// Low is the lesser coordinate.
func (e Edge) Low() float64 {
	if e[0] < e[1] {
		return e[0]
	}
	return e[1]
}

// High is the greater coordinate.
func (e Edge) High() float64 {
	if e[0] > e[1] {
		return e[0]
	}
	return e[1]
}

// At returns the edge of any dimension, counted from 0.
func (c Cube) At(i int) Edge {
	if i < 0 || i >= len(c) {
		return Edge{}
	}
	return c[i]
}

// IsPoint tells whether both corners are the same.
func (c Cube) IsPoint() bool {
	return !slices.ContainsFunc(c, func(e Edge) bool { return cmp.Compare(e[0], e[1]) != 0 })
}

// corners is how many are stored and shown.
func (c Cube) corners() int {
	if c.IsPoint() {
		return 1
	}
	return 2
}

// Value returns the storage form.
func (c Cube) Value() types.Value { return types.TextBytes(hex.AppendEncode(nil, c.appendBinary(nil))) }

// Of reads the storage form.
func Of(v types.Value) Cube {
	var room [64]byte
	data, _ := hex.AppendDecode(room[:0], v.Bytes)
	c, _ := readCube(data)
	return c
}

// errDimensions is an error about a cube that would have too many dimensions.
func errDimensions(code, message string) error {
	return pgerr.New(code, "%s", message).WithDetail("A cube cannot have more than %d dimensions.", dimensionsMax)
}

func (c Cube) appendBinary(dst []byte) []byte {
	header := uint32(len(c))
	if c.IsPoint() {
		header |= cubePointBit
	}
	dst = binary.BigEndian.AppendUint32(dst, header)
	for corner := range c.corners() {
		for _, e := range c {
			dst = types.AppendBinary(dst, types.Float8OID, -1, types.Float8Value(e[corner]), nil)
		}
	}
	return dst
}

func readCube(data []byte) (Cube, error) {
	if len(data) < 4 {
		return nil, types.CheckLength(data, 4)
	}
	header := binary.BigEndian.Uint32(data)
	n := int(header &^ cubePointBit)
	if n > dimensionsMax {
		return nil, errDimensions(pgerr.ProgramLimitExceeded, "cube dimension is too large")
	}
	second := n // where the second corner begins
	if header&cubePointBit != 0 {
		second = 0
	}
	if err := types.CheckLength(data, 4+8*(second+n)); err != nil {
		return nil, err
	}
	number := func(i int) float64 { return math.Float64frombits(binary.BigEndian.Uint64(data[4+8*i:])) }
	c := make(Cube, n)
	for i := range c {
		c[i] = Edge{number(i), number(second + i)}
	}
	return c, nil
}

func cubeRecv(data []byte) (types.Value, error) {
	c, err := readCube(data)
	return c.Value(), err
}

// compare orders stored cubes by their lower corners, then by their upper ones, then by their dimensions.
//
// PostgreSQL looks at the upper corners in the common dimensions before the lower ones in the others, and takes NaN for
// equal to everything. That is not transitive, and would let an index lose rows.
func compare(a, b []byte) int {
	x, y := Of(types.TextBytes(a)), Of(types.TextBytes(b))
	for _, side := range [...]func(Edge) float64{Edge.Low, Edge.High} {
		for i := range max(len(x), len(y)) {
			if c := cmp.Compare(side(x.At(i)), side(y.At(i))); c != 0 {
				return c
			}
		}
	}
	return cmp.Compare(len(x), len(y))
}

func (c Cube) appendEqualKey(dst []byte) []byte {
	for _, e := range c {
		dst = types.AppendEqualKey(dst, types.Float8OID, types.Float8Value(e.Low()))
		dst = types.AppendEqualKey(dst, types.Float8OID, types.Float8Value(e.High()))
	}
	return dst
}
