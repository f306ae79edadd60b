package vector

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"

	"polyreme/pgsql/extension/vector/kernel"
	"polyreme/pgsql/types"
)

// dense is the type vector or halfvec. A value is stored as a BLOB of its elements and nothing else, in a kernel.Format.
type dense struct {
	shape
	oid    types.OID
	format kernel.Format
}

const denseDimsMax = 16000

var (
	single = dense{shape{"vector", denseDimsMax}, vectorOID, kernel.Single}
	half   = dense{shape{"halfvec", denseDimsMax}, halfvecOID, kernel.Half}
)

func (d dense) definition() types.Definition {
	from := d.fromArrays(d.store)
	for _, other := range []dense{single, half} {
		from[other.oid] = func(v types.Value, _ int32) (types.Value, error) { return d.store(other.elements(v.Bytes)) }
	}
	from[sparsevecOID] = func(v types.Value, typmod int32) (types.Value, error) {
		if err := d.checkDims(sparse(v.Bytes).dims(), typmod); err != nil {
			return types.Value{}, err
		}
		return d.store(sparse(v.Bytes).folded(sparse(v.Bytes).dims()))
	}
	return types.Definition{
		Input: d.input, Receive: d.receive, Output: d.output, Send: d.send, Class: "BLOB", Size: d.size(d.dims),
		Compare: d.compare, UnsignZeros: d.unsignZeros,
		From: from, To: map[types.OID]types.Conversion{types.ArrayOf(types.Float4OID): d.toArray},
	}
}

func (d dense) dims(v []byte) int { return len(v) / int(d.format) }

func (d dense) elements(v []byte) []float32 {
	elements := make([]float32, d.dims(v))
	for i := range elements {
		elements[i] = d.format.At(v, i)
	}
	return elements
}

func (d dense) compare(a, b []byte) int {
	for i := range min(d.dims(a), d.dims(b)) {
		if order := cmp.Compare(d.format.At(a, i), d.format.At(b, i)); order != 0 {
			return order
		}
	}
	return cmp.Compare(len(a), len(b))
}

func (d dense) unsignZeros(v []byte) []byte {
	unsigned := make([]byte, 0, len(v))
	for i := range d.dims(v) {
		x := d.format.At(v, i)
		if x == 0 {
			x = 0
		}
		unsigned = d.format.Append(unsigned, x)
	}
	return unsigned
}

// store makes a value of some elements, whose number the type can have.
func (d dense) store(elements []float32) (types.Value, error) {
	v := make([]byte, 0, len(elements)*int(d.format))
	for _, x := range elements {
		if err := d.checkElement(x); err != nil {
			return types.Value{}, err
		}
		rounded := d.format.Round(x)
		if isInf(rounded) {
			return types.Value{}, d.errRange(appendElement(nil, x))
		}
		v = d.format.Append(v, rounded)
	}
	return types.BlobValue(v), nil
}

// input reads [1,2,3].
func (d dense) input(typmod int32, text []byte, _ *types.Env) (types.Value, error) {
	r := d.read(text)
	if !r.take('[') {
		return types.Value{}, r.errSyntax().WithDetail("Vector contents must start with \"[\".")
	} else if r.take(']') {
		return types.Value{}, d.checkDims(0, typmod)
	}
	v := make([]byte, 0, min(bytes.Count(text, []byte(","))+1, d.dimsMax)*int(d.format))
	for more := true; more; more = r.take(',') {
		if d.dims(v) == d.dimsMax {
			return types.Value{}, d.checkDims(d.dimsMax+1, typmod)
		}
		x, word, err := r.element()
		if err != nil {
			return types.Value{}, err
		} else if x = d.format.Round(x); isInf(x) {
			return types.Value{}, d.errRange(word)
		}
		v = d.format.Append(v, x)
	}
	if !r.take(']') {
		return types.Value{}, r.errSyntax()
	} else if !r.ended() {
		return types.Value{}, r.errSyntax().WithDetail("Junk after closing right brace.")
	}
	return types.BlobValue(v), d.checkDims(d.dims(v), typmod)
}

func (d dense) output(dst []byte, v types.Value, _ *types.Env) []byte {
	dst = append(dst, '[')
	for i := range d.dims(v.Bytes) {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendElement(dst, d.format.At(v.Bytes, i))
	}
	return append(dst, ']')
}

// denseHeader is the bytes of the binary format before the elements: 16 bits for the dimensions, and 16 that are 0.
const denseHeader = 4

func (d dense) receive(typmod int32, data []byte, _ *types.Env) (types.Value, error) {
	if len(data) < denseHeader {
		return types.Value{}, types.CheckLength(data, denseHeader)
	}
	dims, unused := int(int16(binary.BigEndian.Uint16(data))), int(int16(binary.BigEndian.Uint16(data[2:])))
	if err := d.checkDims(dims, typmod); err != nil {
		return types.Value{}, err
	} else if unused != 0 {
		return types.Value{}, errUnused(unused)
	}
	data = data[denseHeader:]
	if err := types.CheckLength(data, dims*int(d.format)); err != nil {
		return types.Value{}, err
	}
	elements := make([]float32, dims)
	for i := range elements {
		if d.format == kernel.Half {
			elements[i] = kernel.FromHalf(binary.BigEndian.Uint16(data[2*i:]))
		} else {
			elements[i] = math.Float32frombits(binary.BigEndian.Uint32(data[4*i:]))
		}
	}
	return d.store(elements)
}

func (d dense) send(dst []byte, v types.Value, _ *types.Env) []byte {
	dst = append(binary.BigEndian.AppendUint16(dst, uint16(d.dims(v.Bytes))), 0, 0)
	for i := range d.dims(v.Bytes) {
		if x := d.format.At(v.Bytes, i); d.format == kernel.Half {
			dst = binary.BigEndian.AppendUint16(dst, kernel.ToHalf(x))
		} else {
			dst = binary.BigEndian.AppendUint32(dst, math.Float32bits(x))
		}
	}
	return dst
}

func (d dense) toArray(v types.Value, _ int32) (types.Value, error) {
	elements := make([]types.Value, d.dims(v.Bytes))
	for i := range elements {
		elements[i] = types.Float4Value(d.format.At(v.Bytes, i))
	}
	return types.ArrayValue(elements), nil
}

// sum implements summed.
func (d dense) sum(m kernel.Measure, a, b []byte) (first, second, third float32, err error) {
	if err = d.checkSame(d.dims(a), d.dims(b)); err == nil {
		first, second, third = d.format.Sum(m, a, b)
	}
	return first, second, third, err
}
