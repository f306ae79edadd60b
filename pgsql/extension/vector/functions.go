package vector

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func register(r builtin.Registry) {
	single.register(r, "vector_norm")
	half.register(r, "l2_norm")
	registerSparse(r)
	r.Scalar("hamming_distance(bit,bit)", bitDistance(hamming).scalar)
	r.Scalar("jaccard_distance(bit,bit)", bitDistance(jaccard).scalar)
}

// workPerByte is the work of a function that goes through a stored value element by element, in about nanoseconds.
const workPerByte = 2

// charged is a function that goes through its first argument element by element.
func charged(f func(a []types.Value) (types.Value, error)) builtin.Scalar {
	return func(e *builtin.Env, a []types.Value) (types.Value, error) {
		if err := e.Meter().Charge(workPerByte * len(a[0].Bytes)); err != nil {
			return types.Value{}, err
		}
		return f(a)
	}
}

// making is charged for a function that computes the elements of a value of a type.
func making(oid types.OID, f func(a []types.Value) (types.Value, error)) builtin.Scalar {
	run := charged(f)
	return func(e *builtin.Env, a []types.Value) (types.Value, error) {
		v, err := run(e, a)
		return e.Types.Zeros(oid, v), err
	}
}

// registerFormats implements the functions by which a query may ask for the formats of a type.
func registerFormats(r builtin.Registry, oid types.OID, name string) {
	r.Scalar(name+"_in(cstring,oid,int4)", making(oid, func(a []types.Value) (types.Value, error) {
		return types.ParseText(oid, int32(a[2].Int64()), a[0].Bytes, nil)
	}))
	r.Scalar(name+"_out("+name+")", charged(func(a []types.Value) (types.Value, error) {
		return types.TextBytes(types.AppendText(nil, oid, -1, a[0], nil)), nil
	}))
	r.Scalar(name+"_send("+name+")", charged(func(a []types.Value) (types.Value, error) {
		return types.BlobValue(types.AppendBinary(nil, oid, -1, a[0], nil)), nil
	}))
}

func (d dense) register(r builtin.Registry, normName string) {
	one, two := "("+d.name+")", "("+d.name+","+d.name+")"
	registerFormats(r, d.oid, d.name)
	registerDistances(r, d.name, d.sum)
	r.Scalar("vector_dims"+one, func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		return types.IntValue(int64(d.dims(a[0].Bytes))), nil
	})
	r.Scalar(normName+one, charged(func(a []types.Value) (types.Value, error) { return types.FloatValue(norm(d.elements(a[0].Bytes))), nil }))
	r.Scalar("l2_normalize"+one, making(d.oid, func(a []types.Value) (types.Value, error) { return d.store(normalized(d.elements(a[0].Bytes))) }))
	r.Scalar("binary_quantize"+one, charged(d.binaryQuantize))
	r.Scalar("subvector("+d.name+",int4,int4)", d.subvector)
	r.Scalar(d.name+"_add"+two, d.pairwise(add))
	r.Scalar(d.name+"_sub"+two, d.pairwise(func(x, y float32) (float32, bool) { return add(x, -y) }))
	r.Scalar(d.name+"_mul"+two, d.pairwise(func(x, y float32) (float32, bool) { return float32(x * y), x != 0 && y != 0 }))
	r.Scalar(d.name+"_concat"+two, func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		joined := slices.Concat(a[0].Bytes, a[1].Bytes)
		return types.BlobValue(joined), d.checkDims(d.dims(joined), -1)
	})
	r.Aggregate("sum"+one, func() builtin.Aggregate { return &total{add: d.pairwise(add)} })
	r.Aggregate("avg"+one, func() builtin.Aggregate { return &mean{dense: d} })
}

func registerSparse(r builtin.Registry) {
	registerFormats(r, sparsevecOID, sparsevec.name)
	registerDistances(r, sparsevec.name, sparseSum)
	r.Scalar("l2_norm(sparsevec)", charged(func(a []types.Value) (types.Value, error) { return types.FloatValue(sparse(a[0].Bytes).norm()), nil }))
	r.Scalar("l2_normalize(sparsevec)", charged(func(a []types.Value) (types.Value, error) {
		s := sparse(a[0].Bytes)
		entries, length := s.entries(), s.norm()
		for n, e := range entries {
			entries[n].value = float32(float64(e.value) / length)
		}
		return storeSparse(s.dims(), slices.DeleteFunc(entries, func(e entry) bool { return e.value == 0 }))
	}))
}

// norm is the Euclidean length, summed in double precision.
func norm(elements []float32) float64 {
	sum := 0.0
	for _, x := range elements {
		sum += float64(float64(x) * float64(x))
	}
	return math.Sqrt(sum)
}

func (s sparse) norm() float64 {
	values := make([]float32, s.count())
	for n := range values {
		values[n] = s.at(n).value
	}
	return norm(values)
}

// normalized scales some elements in place to the length 1, unless all are 0.
func normalized(elements []float32) []float32 {
	if length := norm(elements); length > 0 {
		for i, x := range elements {
			elements[i] = float32(float64(x) / length)
		}
	}
	return elements
}

func (d dense) binaryQuantize(a []types.Value) (types.Value, error) {
	digits := make([]byte, d.dims(a[0].Bytes))
	for i := range digits {
		if digits[i] = '0'; d.format.At(a[0].Bytes, i) > 0 {
			digits[i] = '1'
		}
	}
	return types.TextBytes(digits), nil
}

// subvector takes a start and a count, as substring does.
func (d dense) subvector(_ *builtin.Env, a []types.Value) (types.Value, error) {
	start, size := a[1].Int64()-1, int64(d.format)
	from, to := max(start, 0), min(start+a[2].Int64(), int64(d.dims(a[0].Bytes)))
	if to <= from {
		return types.Value{}, d.checkDims(0, -1)
	}
	return types.BlobValue(a[0].Bytes[from*size : to*size]), nil
}

// arithmetic computes an element of two. nonzero tells that a result of 0 is an underflow.
type arithmetic func(x, y float32) (result float32, nonzero bool)

func add(x, y float32) (float32, bool) { return x + y, false }

func (d dense) pairwise(f arithmetic) builtin.Scalar {
	return making(d.oid, func(a []types.Value) (types.Value, error) {
		left, right := a[0].Bytes, a[1].Bytes
		if err := d.checkSame(d.dims(left), d.dims(right)); err != nil {
			return types.Value{}, err
		}
		v := make([]byte, 0, len(left))
		for i := range d.dims(left) {
			x, nonzero := f(d.format.At(left, i), d.format.At(right, i))
			if x = d.format.Round(x); isInf(x) {
				return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, "value out of range: overflow")
			} else if x == 0 && nonzero {
				return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, "value out of range: underflow")
			}
			v = d.format.Append(v, x)
		}
		return types.BlobValue(v), nil
	})
}

// total is the aggregate sum, which has the precision of its type.
type total struct {
	add builtin.Scalar
	sum types.Value
}

func (t *total) Step(e *builtin.Env, a []types.Value) (err error) {
	if t.sum.IsNull() {
		t.sum = a[0].Clone()
		return nil
	}
	t.sum, err = t.add(e, []types.Value{t.sum, a[0]})
	return err
}

func (t *total) Result(*builtin.Env) (types.Value, error) { return t.sum, nil }

// mean is the aggregate avg, which sums in double precision.
type mean struct {
	dense
	sums  []float64
	count float64
}

func (m *mean) Step(e *builtin.Env, a []types.Value) error {
	v := a[0].Bytes
	if m.count++; m.sums == nil {
		m.sums = make([]float64, m.dims(v))
	} else if err := m.checkDims(m.dims(v), int32(len(m.sums))); err != nil {
		return err
	}
	for i := range m.sums {
		m.sums[i] += float64(m.format.At(v, i))
	}
	return e.Meter().Charge(workPerByte * len(v))
}

func (m *mean) Result(e *builtin.Env) (types.Value, error) {
	if m.sums == nil {
		return types.Value{}, nil
	}
	elements := make([]float32, len(m.sums))
	for i, sum := range m.sums {
		elements[i] = float32(sum / m.count)
	}
	v, err := m.store(elements)
	return e.Types.Zeros(m.oid, v), err
}
