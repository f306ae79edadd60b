package types

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgwire/pgerr"
)

// A range is stored as the text of its bounds in storage form, which are numbers for all of
// PostgreSQL's own range types: [8766,8767) is a day. So one collation orders them all. A
// multirange is its ranges in braces: they are in order, and neither meet nor overlap.
func init() {
	for _, t := range rangeTypes {
		implement(t.oid, t.ofRanges())
		implement(t.multi, t.ofMultiranges())
	}
}

func (t *rangeType) ofRanges() behaviour {
	return behaviour{
		input:     func(_ int32, text []byte, env *Env) (Value, error) { return rangeIn(t, text, env) },
		receive:   func(_ int32, data []byte, env *Env) (Value, error) { return rangeRecv(t, data, env) },
		output:    func(dst []byte, v Value, env *Env) []byte { return rangeOut(dst, t, ParseRanges(v.Bytes), env) },
		send:      func(dst []byte, v Value, env *Env) []byte { return rangeSend(dst, t, ParseRanges(v.Bytes), env) },
		collation: RangeCollation, compare: CompareRanges,
		to: map[OID]conversion{t.multi: func(v Value, _ int32) (Value, error) { return ParseRanges(v.Bytes).Value(), nil }},
	}
}

func (t *rangeType) ofMultiranges() behaviour {
	return behaviour{
		input:     func(_ int32, text []byte, env *Env) (Value, error) { return multirangeIn(t, text, env) },
		receive:   func(_ int32, data []byte, env *Env) (Value, error) { return multirangeRecv(t, data, env) },
		output:    func(dst []byte, v Value, env *Env) []byte { return multirangeOut(dst, t, v, env) },
		send:      func(dst []byte, v Value, env *Env) []byte { return multirangeSend(dst, t, v, env) },
		collation: RangeCollation, compare: CompareRanges,
	}
}

// dataException is data_exception.
const dataException = "22000"

// RangeCollation orders ranges and multiranges.
const RangeCollation = "pg_range"

// rangeType is a type of ranges.
type rangeType struct {
	oid, multi, elem OID
	discrete         bool // its ranges are written [a,b)
}

var rangeTypes = []*rangeType{
	{oid: 3904, multi: 4451, elem: Int4OID, discrete: true},
	{oid: 3906, multi: 4532, elem: NumericOID},
	{oid: 3908, multi: 4533, elem: TimestampOID},
	{oid: 3910, multi: 4534, elem: TimestamptzOID},
	{oid: 3912, multi: 4535, elem: DateOID, discrete: true},
	{oid: 3926, multi: 4536, elem: Int8OID, discrete: true},
}

func builtinRange(is func(*rangeType) bool) *rangeType {
	if i := slices.IndexFunc(rangeTypes, is); i >= 0 {
		return rangeTypes[i]
	}
	return &rangeType{}
}

// RangeElem returns the type of the bounds of a type of ranges or multiranges, or 0.
func RangeElem(oid OID) OID {
	return rangeTypeOf(oid).elem
}

// RangeTypeOf returns the type of the ranges of a multirange, a type of ranges itself, or 0.
func RangeTypeOf(oid OID) OID { return rangeTypeOf(oid).oid }

// RangeOf returns the type of ranges over elem, or 0.
func RangeOf(elem OID) OID {
	return builtinRange(func(t *rangeType) bool { return t.elem == elem }).oid
}

// MultirangeOf returns the type of multiranges over elem, or 0.
func MultirangeOf(elem OID) OID {
	return builtinRange(func(t *rangeType) bool { return t.elem == elem }).multi
}

// Bound is an end of a range: its BoundText, or nil for infinity.
type Bound struct {
	Value     []byte
	Inclusive bool
}

// Range is a range that is not empty.
type Range struct{ Lower, Upper Bound }

// Ranges are those of a multirange in their order; of a range, it or none.
type Ranges []Range

const emptyRange = "empty"

// ParseRange reads a stored range; ok is false where it is empty, or damaged.
func ParseRange(text []byte) (r Range, ok bool) {
	comma, end := bytes.IndexByte(text, ','), len(text)-1
	if comma < 1 || end <= comma {
		return Range{}, false
	}
	r = Range{Bound{text[1:comma], text[0] == '['}, Bound{text[comma+1 : end], text[end] == ']'}}
	for _, b := range []*Bound{&r.Lower, &r.Upper} {
		if len(b.Value) == 0 {
			b.Value = nil
		}
	}
	return r, true
}

// ParseRanges reads a stored range or multirange. On damaged text it ends early.
func ParseRanges(text []byte) Ranges {
	if len(text) < 2 || text[0] != '{' {
		if r, ok := ParseRange(text); ok {
			return Ranges{r}
		}
		return nil
	}
	var list Ranges
	for rest := text[1 : len(text)-1]; len(rest) > 0; {
		end := bytes.IndexAny(rest, ")]")
		r, ok := ParseRange(rest[:end+1])
		if !ok {
			break
		}
		list = append(list, r)
		rest = bytes.TrimPrefix(rest[end+1:], []byte(","))
	}
	return list
}

func (r Range) append(dst []byte) []byte {
	open, shut := byte('('), byte(')')
	if r.Lower.Inclusive {
		open = '['
	}
	if r.Upper.Inclusive {
		shut = ']'
	}
	dst = append(append(dst, open), r.Lower.Value...)
	return append(append(append(dst, ','), r.Upper.Value...), shut)
}

// Value is the stored form of the range.
func (r Range) Value() Value { return TextBytes(r.append(nil)) }

// EmptyRange is the stored form of a range without anything in it.
func EmptyRange() Value { return TextValue(emptyRange) }

// Value is the stored form of the multirange.
func (l Ranges) Value() Value {
	dst := []byte{'{'}
	for i, r := range l {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = r.append(dst)
	}
	return TextBytes(append(dst, '}'))
}

// CompareRanges orders two stored ranges, or two multiranges.
func CompareRanges(a, b []byte) int {
	if bytes.Equal(a, b) {
		return 0
	}
	x, y := ParseRanges(a), ParseRanges(b)
	return slices.CompareFunc(x, y, func(r, s Range) int {
		return cmp.Or(CompareLower(r.Lower, s.Lower), CompareUpper(r.Upper, s.Upper))
	})
}

// CompareLower orders two lower bounds.
func CompareLower(a, b Bound) int {
	switch {
	case a.Value == nil || b.Value == nil:
		return compareBool(a.Value != nil, b.Value != nil)
	}
	return cmp.Or(compareBounds(a.Value, b.Value), compareBool(!a.Inclusive, !b.Inclusive))
}

// CompareUpper orders two upper bounds.
func CompareUpper(a, b Bound) int {
	switch {
	case a.Value == nil || b.Value == nil:
		return compareBool(a.Value == nil, b.Value == nil)
	}
	return cmp.Or(compareBounds(a.Value, b.Value), compareBool(a.Inclusive, b.Inclusive))
}

// CompareEnds compares an upper bound with a lower one: less than 0 where nothing is in both
// of their ranges, 0 where these have one value in common or one more would join them.
func CompareEnds(upper, lower Bound) int {
	if upper.Value == nil || lower.Value == nil {
		return 1
	}
	return compareBounds(upper.Value, lower.Value)
}

// MakeRange makes a stored range of two bounds as a client gives them.
func MakeRange(oid OID, lower, upper Bound) (Value, error) {
	t := rangeTypeOf(oid)
	r, ok, err := t.settle(Range{lower, upper})
	if err != nil || !ok {
		return EmptyRange(), err
	}
	return r.Value(), nil
}

// settle checks the bounds of a range and brings them into their one form. ok is false where
// the range is empty.
func (t *rangeType) settle(r Range) (Range, bool, error) {
	r.Lower.Inclusive = r.Lower.Inclusive && r.Lower.Value != nil
	r.Upper.Inclusive = r.Upper.Inclusive && r.Upper.Value != nil
	if r.Lower.Value != nil && r.Upper.Value != nil {
		switch c := compareBounds(r.Lower.Value, r.Upper.Value); {
		case c > 0:
			return r, false, pgerr.New(dataException, "range lower bound must be less than or equal to range upper bound")
		case c == 0 && !(r.Lower.Inclusive && r.Upper.Inclusive):
			return r, false, nil
		}
	}
	if !t.discrete {
		return r, true, nil
	}
	var err error
	if r.Lower.Value != nil && !r.Lower.Inclusive {
		err = t.step(&r.Lower)
	}
	if r.Upper.Value != nil && r.Upper.Inclusive && err == nil {
		err = t.step(&r.Upper)
	}
	empty := r.Lower.Value != nil && r.Upper.Value != nil && !r.Upper.Inclusive && bytes.Equal(r.Lower.Value, r.Upper.Value)
	return r, !empty, err
}

// step moves a bound to the next value, which it includes if it did not include this one.
func (t *rangeType) step(b *Bound) error {
	n, err := strconv.ParseInt(string(b.Value), 10, 64)
	if err != nil {
		return pgerr.New(pgerr.InternalError, "bound of a range: %v", err)
	}
	switch {
	case t.elem == DateOID && (n == DateInfinity || n == DateMinusInfinity):
		return nil
	case t.elem == DateOID && !validDate(n+1):
		return outOfRangeDatetime("date")
	case t.elem == Int4OID && n == 1<<31-1:
		return outOfRange("integer")
	case t.elem == Int8OID && n == 1<<63-1:
		return outOfRange("bigint")
	}
	b.Value, b.Inclusive = strconv.AppendInt(nil, n+1, 10), !b.Inclusive
	return nil
}
