package builtin

import (
	"math"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Counted is an aggregate that keeps less if it knows beforehand how many of its sorted values are not NULL.
type Counted interface{ Expect(values int) }

// percentile takes its values in order. It implements Counted.
type percentile struct {
	direct           types.Value
	continuous, many bool
	spans            bool // of intervals
	seen, expected   int
	// values has those at the places that the fractions ask for. Without Expect it has all, and places is nil.
	values []types.Value
	places []int
	size   int // of the values
}

func (s *percentile) Expect(values int) { s.expected = values }

// valueOverhead is about what a value takes in memory besides its bytes.
const valueOverhead = 40

func (s *percentile) Step(_ *Env, a []types.Value) error {
	if s.direct.IsNull() && (s.expected == 0 || s.places == nil) {
		if s.direct = a[0].Clone(); s.expected > 0 {
			s.choosePlaces()
		}
	}
	if a[1].IsNull() {
		return nil
	}
	if s.seen++; s.places != nil && s.places[len(s.values)] != s.seen-1 {
		return nil
	}
	s.values = append(s.values, a[1].Clone())
	s.size += valueOverhead + len(a[1].Bytes)
	return keptRows(s.size)
}

// choosePlaces ends them with one that no value has. Result reports the fractions that are wrong.
func (s *percentile) choosePlaces() {
	fractions := []types.Value{s.direct}
	if s.many {
		array, _ := types.DecodeArray(s.direct.Bytes)
		fractions = array.Elems
	}
	s.places = []int{math.MaxInt}
	for _, fraction := range fractions {
		if p := fraction.Float8(); p >= 0 && p <= 1 {
			place := s.placeOf(p, s.expected)
			s.places = append(s.places, int(math.Floor(place)), int(math.Ceil(place)))
		}
	}
	slices.Sort(s.places)
	s.places = slices.Compact(s.places)
}

// placeOf returns where a fraction is among so many values.
func (s *percentile) placeOf(fraction float64, values int) float64 {
	if s.continuous {
		return float64(fraction * float64(values-1))
	}
	return max(math.Ceil(fraction*float64(values))-1, 0)
}

func (s *percentile) valueAt(place int) types.Value {
	if s.places != nil {
		place, _ = slices.BinarySearch(s.places, place)
	}
	return s.values[place]
}

func (s *percentile) Result(*Env) (types.Value, error) {
	if s.direct.IsNull() || s.seen == 0 {
		return types.Value{}, nil
	}
	if !s.many {
		return s.at(s.direct)
	}
	fractions, err := types.DecodeArray(s.direct.Bytes)
	if err != nil {
		return types.Value{}, err
	}
	for i, f := range fractions.Elems {
		if fractions.Elems[i], err = s.at(f); err != nil {
			return types.Value{}, err
		}
	}
	return fractions.Value(), nil
}

func (s *percentile) at(fraction types.Value) (types.Value, error) {
	if fraction.IsNull() {
		return types.Value{}, nil
	}
	p := fraction.Float8()
	if !(p >= 0 && p <= 1) {
		return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, "percentile value %s is not between 0 and 1",
			types.AppendFloat(nil, p, 64, 0))
	}
	place := s.placeOf(p, s.seen)
	if !s.continuous {
		return s.valueAt(int(place)), nil
	}
	first, second := int(math.Floor(place)), int(math.Ceil(place))
	if s.spans {
		return s.span(first, second, place-float64(first))
	}
	low, high := s.valueAt(first).Float8(), s.valueAt(second).Float8()
	if first == second {
		return types.Float8Value(low), nil
	}
	return types.Float8Value(low + float64((place-float64(first))*(high-low))), nil
}

// span interpolates between two intervals.
func (s *percentile) span(first, second int, part float64) (types.Value, error) {
	low := types.IntervalOf(s.valueAt(first))
	if first == second {
		return s.valueAt(first), nil
	}
	step, err := types.IntervalOf(s.valueAt(second)).Sub(low)
	if err == nil {
		step, err = step.Mul(part)
	}
	if err != nil {
		return types.Value{}, err
	}
	return interval(low.Add(step))
}
