package vector

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strconv"

	"polyreme/pgsql/extension/vector/kernel"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// sparse is a stored value of the type sparsevec: a BLOB whose bytes compare as the same vector with all its zeros does.
//
//	for each element that is not 0, by ascending index i from 0:
//	  4 bytes   2i + 1 if the element is negative, and else i with all bits flipped
//	  4 bytes   the element, as kernel.Single
//	4 bytes     twice the dimensions
type sparse []byte

var sparsevec = shape{"sparsevec", 1_000_000_000}

const (
	// entriesMax is how many elements of a sparsevec may be other than 0.
	entriesMax = 16000
	entryBytes = 8
)

// entry is an element and its index, which counts from 0.
type entry struct {
	index int
	value float32
}

func sparseDefinition() types.Definition {
	from := sparsevec.fromArrays(sparseOf)
	for _, d := range []dense{single, half} {
		from[d.oid] = func(v types.Value, _ int32) (types.Value, error) { return sparseOf(d.elements(v.Bytes)) }
	}
	return types.Definition{
		Input: sparseInput, Receive: sparseReceive, Output: sparseOutput, Send: sparseSend, Class: "BLOB", From: from,
		Size: sparsevec.size(func(v []byte) int { return sparse(v).dims() }),
	}
}

func (s sparse) dims() int { return int(binary.BigEndian.Uint32(s[len(s)-4:]) / 2) }

// count returns how many entries it has.
func (s sparse) count() int { return len(s) / entryBytes }

func (s sparse) at(n int) entry {
	key, value := binary.BigEndian.Uint32(s[n*entryBytes:]), kernel.Single.At(s, 2*n+1)
	if value < 0 {
		return entry{int(key / 2), value}
	}
	return entry{int(^key), value}
}

func (s sparse) entries() []entry {
	entries := make([]entry, s.count())
	for n := range entries {
		entries[n] = s.at(n)
	}
	return entries
}

// folded returns so many elements. Each is the sum of those whose index leaves its own as the remainder.
func (s sparse) folded(dims int) []float32 {
	elements := make([]float32, dims)
	for _, e := range s.entries() {
		elements[e.index%dims] += e.value
	}
	return elements
}

// storeSparse makes a value of entries that are not 0.
func storeSparse(dims int, entries []entry) (types.Value, error) {
	if len(entries) > entriesMax {
		return types.Value{}, errTooManyEntries()
	}
	v := make([]byte, 0, len(entries)*entryBytes+4)
	for n, e := range entries {
		switch {
		case e.index < 0 || e.index >= dims:
			return types.Value{}, pgerr.New(pgerr.DataException, "sparsevec index out of bounds")
		case n > 0 && e.index < entries[n-1].index:
			return types.Value{}, pgerr.New(pgerr.DataException, "sparsevec indices must be in ascending order")
		case n > 0 && e.index == entries[n-1].index:
			return types.Value{}, pgerr.New(pgerr.DataException, "sparsevec indices must not contain duplicates")
		}
		if err := sparsevec.checkElement(e.value); err != nil {
			return types.Value{}, err
		}
		key := ^uint32(e.index)
		if e.value < 0 {
			key = uint32(2*e.index + 1)
		}
		v = kernel.Single.Append(binary.BigEndian.AppendUint32(v, key), e.value)
	}
	return types.BlobValue(binary.BigEndian.AppendUint32(v, uint32(2*dims))), nil
}

func errTooManyEntries() error {
	return pgerr.New(pgerr.ProgramLimitExceeded, "sparsevec cannot have more than %d non-zero elements", entriesMax)
}

func sparseOf(elements []float32) (types.Value, error) {
	var entries []entry
	for i, x := range elements {
		if x != 0 {
			entries = append(entries, entry{i, x})
		}
	}
	return storeSparse(len(elements), entries)
}

// sparseInput reads {1:1.5,3:2}/5, where indices count from 1 and may come in any order.
func sparseInput(typmod int32, text []byte, _ *types.Env) (types.Value, error) {
	r := sparsevec.read(text)
	if bytes.Count(text, []byte(",")) >= entriesMax {
		return types.Value{}, errTooManyEntries()
	} else if !r.take('{') {
		return types.Value{}, r.errSyntax().WithDetail("Vector contents must start with \"{\".")
	}
	entries, err := r.entries()
	if err != nil {
		return types.Value{}, err
	} else if !r.take('/') {
		return types.Value{}, r.errSyntax().WithDetail("Unexpected end of input.")
	}
	dims, err := r.integer()
	if err != nil {
		return types.Value{}, err
	} else if !r.ended() {
		return types.Value{}, r.errSyntax().WithDetail("Junk after closing.")
	} else if err := sparsevec.checkDims(dims, typmod); err != nil {
		return types.Value{}, err
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.index, b.index) })
	return storeSparse(dims, entries)
}

// entries reads up to the closing brace, and leaves out the zeros.
func (r *reader) entries() (entries []entry, _ error) {
	if r.take('}') {
		return nil, nil
	}
	for more := true; more; more = r.take(',') {
		index, err := r.integer()
		if err != nil || !r.take(':') {
			return nil, r.errSyntax()
		}
		x, word, err := r.element()
		if err != nil {
			return nil, err
		} else if x != 0 {
			entries = append(entries, entry{index - 1, x})
		} else if mantissa, _, _ := bytes.Cut(bytes.ToLower(word), []byte("e")); bytes.ContainsAny(mantissa, "123456789") {
			return nil, r.errRange(word)
		}
	}
	if !r.take('}') {
		return nil, r.errSyntax()
	}
	return entries, nil
}

func sparseOutput(dst []byte, v types.Value, _ *types.Env) []byte {
	dst = append(dst, '{')
	for n, e := range sparse(v.Bytes).entries() {
		if n > 0 {
			dst = append(dst, ',')
		}
		dst = appendElement(append(strconv.AppendInt(dst, int64(e.index+1), 10), ':'), e.value)
	}
	return strconv.AppendInt(append(dst, "}/"...), int64(sparse(v.Bytes).dims()), 10)
}

// sparseHeader is how many words of 32 bits the binary format has before the indices and then the values: the dimensions,
// the number of entries, and 0.
const sparseHeader = 3

func sparseReceive(typmod int32, data []byte, _ *types.Env) (types.Value, error) {
	if len(data) < 4*sparseHeader {
		return types.Value{}, types.CheckLength(data, 4*sparseHeader)
	}
	word := func(n int) int { return int(int32(binary.BigEndian.Uint32(data[4*n:]))) }
	dims, count, unused := word(0), word(1), word(2)
	switch err := sparsevec.checkDims(dims, typmod); {
	case err != nil:
		return types.Value{}, err
	case count < 0:
		return types.Value{}, pgerr.New(pgerr.DataException, "sparsevec cannot have negative number of elements")
	case count > entriesMax:
		return types.Value{}, errTooManyEntries()
	case count > dims:
		return types.Value{}, pgerr.New(pgerr.ProgramLimitExceeded, "sparsevec cannot have more elements than dimensions")
	case unused != 0:
		return types.Value{}, errUnused(unused)
	}
	if err := types.CheckLength(data, 4*sparseHeader+count*entryBytes); err != nil {
		return types.Value{}, err
	}
	entries := make([]entry, count)
	for n := range entries {
		if entries[n] = (entry{word(sparseHeader + n), math.Float32frombits(uint32(word(sparseHeader + count + n)))}); entries[n].value == 0 {
			return types.Value{}, pgerr.New(pgerr.DataException, "binary representation of sparsevec cannot contain zero values")
		}
	}
	return storeSparse(dims, entries)
}

func sparseSend(dst []byte, v types.Value, _ *types.Env) []byte {
	entries := sparse(v.Bytes).entries()
	for _, word := range [sparseHeader]int{sparse(v.Bytes).dims(), len(entries), 0} {
		dst = binary.BigEndian.AppendUint32(dst, uint32(word))
	}
	for _, e := range entries {
		dst = binary.BigEndian.AppendUint32(dst, uint32(e.index))
	}
	for _, e := range entries {
		dst = binary.BigEndian.AppendUint32(dst, math.Float32bits(e.value))
	}
	return dst
}

// sparseSum implements summed.
func sparseSum(m kernel.Measure, left, right []byte) (first, second, third float32, _ error) {
	a, b := sparse(left), sparse(right)
	if err := sparsevec.checkSame(a.dims(), b.dims()); err != nil {
		return 0, 0, 0, err
	}
	for i, j := 0, 0; i < a.count() || j < b.count(); {
		x, y := a.atOrBeyond(i), b.atOrBeyond(j)
		switch {
		case x.index < y.index:
			i, y.value = i+1, 0
		case x.index > y.index:
			j, x.value = j+1, 0
		default:
			i, j = i+1, j+1
		}
		p, q, r := m.Terms(x.value, y.value)
		first, second, third = first+p, second+q, third+r
	}
	return first, second, third, nil
}

// atOrBeyond is at, with an entry after all others for a number that is too large.
func (s sparse) atOrBeyond(n int) entry {
	if n >= s.count() {
		return entry{index: math.MaxInt32}
	}
	return s.at(n)
}
