package builtin

import (
	"encoding/binary"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// registerCollectors implements the aggregates that keep their input.
func registerCollectors(r *registry) {
	for _, t := range []struct {
		name string
		kind types.Kind
	}{{"text", types.Text}, {"bytea", types.Blob}} {
		key := "string_agg(" + t.name + "," + t.name + ")"
		r.aggregate(key, "$1,$2", false, func() Aggregate { return &stringAgg{kind: t.kind} })
	}
	r.aggregate("array_agg(anynonarray)", "$1", false, func() Aggregate { return &arrayAgg{} })
	r.aggregate("array_agg(anyarray)", "$1", false, func() Aggregate { return &arrayAggNested{} })
	registerOrderedSets(r)
}

// stringAgg is string_agg: with one argument, of stringPair's form.
type stringAgg struct {
	kind types.Kind
	out  []byte
	any  bool
}

func (s *stringAgg) Step(e *Env, a []types.Value) error {
	if a[0].IsNull() {
		return nil
	}
	var value, delimiter []byte
	if len(a) == 2 {
		value, delimiter = a[0].Bytes, a[1].Bytes
	} else {
		n, head := binary.Uvarint(a[0].Bytes)
		rest := a[0].Bytes[head:]
		value, delimiter = rest[:n], rest[n:]
	}
	if err := e.meter.Extend(len(s.out), len(value)+len(delimiter)); err != nil {
		return err
	}
	if s.any {
		s.out = append(s.out, delimiter...)
	}
	s.out = append(s.out, value...)
	s.any = true
	return nil
}

func (s *stringAgg) Result(*Env) (types.Value, error) {
	if !s.any {
		return types.Value{}, nil
	}
	v := types.TextBytes(s.out)
	v.Kind = s.kind
	return v, nil
}

// arrayAgg is array_agg of elements.
type arrayAgg struct {
	body  []byte
	count int32
}

func (s *arrayAgg) Step(e *Env, a []types.Value) error {
	if s.count == types.ArrayItemsMax {
		return types.ArrayTooLarge()
	}
	if err := e.meter.Extend(len(s.body), len(a[0].Bytes)); err != nil {
		return err
	}
	s.body = types.AppendArrayElem(s.body, a[0])
	s.count++
	return nil
}

func (s *arrayAgg) Result(e *Env) (types.Value, error) {
	if s.count == 0 {
		return types.Value{}, nil
	}
	n := len(s.body)
	out := types.AppendArrayEnd(s.body, []types.ArrayDim{{Len: s.count, Lower: 1}})
	s.body = out[:n]
	return e.zeros(types.BlobValue(out)), nil
}

// arrayAggNested is array_agg of arrays, all of the same dimensions.
type arrayAggNested struct {
	array types.Array
	size  int
}

func (s *arrayAggNested) Step(e *Env, a []types.Value) error {
	if a[0].IsNull() {
		return pgerr.New(pgerr.NullValueNotAllowed, "cannot accumulate null arrays")
	}
	if err := e.meter.Charge(valueOverhead * len(a[0].Bytes)); err != nil {
		return err
	}
	part, err := types.DecodeArray(a[0].Clone().Bytes)
	if err != nil {
		return err
	}
	if len(part.Dims) == 0 {
		return arraySubscriptError("cannot accumulate empty arrays")
	}
	if s.array.Dims == nil {
		s.array.Dims = append([]types.ArrayDim{{Lower: 1}}, part.Dims...)
	}
	if !sameDims(s.array.Dims[1:], part.Dims) {
		return arraySubscriptError("cannot accumulate arrays of different dimensionality")
	}
	s.array.Dims[0].Len++
	if s.array.Elems = append(s.array.Elems, part.Elems...); len(s.array.Elems) > types.ArrayItemsMax {
		return types.ArrayTooLarge()
	}
	s.size += len(a[0].Bytes)
	return e.meter.Extend(s.size, 0)
}

func (s *arrayAggNested) Result(*Env) (types.Value, error) {
	if s.array.Dims == nil {
		return types.Value{}, nil
	}
	return s.array.Value(), nil
}

// registerOrderedSets implements the WITHIN GROUP aggregates. Their call has the
// direct arguments first, then the sorted one; the caller adds ORDER BY to the
// argument list, so rows come in order. The direct argument is constant.
func registerOrderedSets(r *registry) {
	r.aggregate("mode(anyelement)", "$1,@1", true, func() Aggregate { return &mode{} })
	r.aggregate("percentile_disc(float8,anyelement)", "$1,$2", false, func() Aggregate { return &percentile{} })
	r.aggregate("percentile_cont(float8,float8)", "$1,$2", false, func() Aggregate { return &percentile{continuous: true} })
	r.aggregate("percentile_cont(float8,interval)", "$1,$2", false, func() Aggregate { return &percentile{continuous: true, spans: true} })
	r.aggregate("percentile_cont(_float8,interval)", "$1,$2", false, func() Aggregate {
		return &percentile{continuous: true, spans: true, many: true}
	})
	r.aggregate("percentile_disc(_float8,anyelement)", "$1,$2", false, func() Aggregate { return &percentile{many: true} })
	r.aggregate("percentile_cont(_float8,float8)", "$1,$2", false, func() Aggregate { return &percentile{continuous: true, many: true} })
}

// mode keeps the most frequent value; of equals the first in order.
type mode struct {
	current, best           types.Value
	currentCount, bestCount int64
}

func (s *mode) Step(e *Env, a []types.Value) error {
	oid := types.OID(intArg(a, 1, 0))
	if !e.Format.Has(raftlog.TypedMode) {
		oid = 0
	}
	if s.currentCount > 0 && types.Compare(oid, s.current, a[0]) == 0 {
		s.currentCount++
	} else {
		s.current, s.currentCount = a[0].Clone(), 1
	}
	if s.currentCount > s.bestCount {
		s.best, s.bestCount = s.current, s.currentCount
	}
	return nil
}

func (s *mode) Result(*Env) (types.Value, error) { return s.best, nil }

// keptBytesMax bounds the rows that an aggregate keeps in memory.
const keptBytesMax = 4 * types.ValueBytesMax

func keptRows(size int) error {
	if size <= keptBytesMax {
		return nil
	}
	return pgerr.New(pgerr.OutOfMemory, "out of memory").WithDetail("An aggregate function keeps more than %d MB of rows.", keptBytesMax>>20)
}
