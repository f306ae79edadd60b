package builtin

import (
	"encoding/binary"
	"math/bits"

	"polyreme/pgsql/types"
)

// Combiner is an Aggregate whose rows can be divided among several states, as the workers of a parallel query do. The result is
// the same however they are divided. So sums of floats are not among these.
type Combiner interface {
	Aggregate
	// Partial returns the state as a value, which may alias the scratch memory of e. It is NULL for no rows.
	Partial(e *Env) (types.Value, error)
	// Combine takes in the rows of another state, which come after its own. The value is not NULL.
	Combine(e *Env, partial types.Value) error
}

// Combines tells whether its state is a Combiner.
func (a *aggregateEntry) Combines() bool {
	_, is := a.make().(Combiner)
	return is
}

func (s *sumInt) Partial(e *Env) (types.Value, error) { return s.Result(e) }

func (s *sumInt) Combine(e *Env, partial types.Value) error { return s.Step(e, []types.Value{partial}) }

func (s *boolAll) Partial(e *Env) (types.Value, error) { return s.Result(e) }

func (s *boolAll) Combine(e *Env, partial types.Value) error {
	return s.Step(e, []types.Value{partial})
}

func (s *sumBig) Partial(e *Env) (types.Value, error) {
	if s.count == 0 {
		return types.Value{}, nil
	}
	e.scratch = e.buffer()
	for _, word := range [...]uint64{s.high, s.low, uint64(s.count)} {
		e.scratch = binary.LittleEndian.AppendUint64(e.scratch, word)
	}
	return types.BlobValue(e.scratch), nil
}

func (s *sumBig) Combine(_ *Env, partial types.Value) error {
	word := func(i int) uint64 { return binary.LittleEndian.Uint64(partial.Bytes[8*i:]) }
	var carry uint64
	s.low, carry = bits.Add64(s.low, word(1), 0)
	s.high, s.count = s.high+word(0)+carry, s.count+int64(word(2))
	return nil
}

func (s *sumNumeric) Partial(e *Env) (types.Value, error) {
	total, err := s.total()
	if err != nil || s.count == 0 {
		return types.Value{}, err
	}
	e.scratch = total.Append(binary.LittleEndian.AppendUint64(e.buffer(), uint64(s.count)))
	return types.BlobValue(e.scratch), nil
}

func (s *sumNumeric) Combine(_ *Env, partial types.Value) error {
	s.count += int64(binary.LittleEndian.Uint64(partial.Bytes)) - 1 // the step counts one
	return s.StepNumeric(types.StoredNumeric(partial.Bytes[8:]))
}
