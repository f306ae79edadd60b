package inverted

import (
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"

	"polyreme/pgsql/types"
)

// A range has one key: its level, which is about the logarithm of its length, and where it begins.
// Those of one level that overlap another range begin within it, or at most their length before it.

// levelBits is how many bits longer the lengths are from one level to the next.
const levelBits = 2

func ranges(elem types.OID) *Class {
	keys := func(v types.Value, _ *types.Meter) ([]string, error) {
		all := types.ParseRanges(v.Bytes)
		if len(all) == 0 {
			return []string{emptyKey}, nil
		}
		from, to := hull(elem, all)
		return []string{RangeKey(valueKey, from, to)}, nil
	}
	return &Class{Operators: []string{"@>", "<@", "&&", "="}, Keys: keys, Query: func(op string, oid types.OID, v types.Value, _ *types.Meter) (Query, error) {
		point := types.Bound{Value: types.BoundText(elem, v)}
		asked := types.Ranges{{Lower: point, Upper: point}}
		if types.RangeElem(oid) != 0 {
			asked = types.ParseRanges(v.Bytes)
		}
		q := AtLeast(1)
		if op == "<@" || op == "=" {
			q = AtLeast(1, emptyKey)
		} else if op == "@>" && len(asked) == 0 {
			return Query{}, nil
		}
		if len(asked) == 0 {
			return q, nil
		}
		from, to := hull(elem, asked)
		if op == "@>" || op == "=" {
			to = from
		}
		q.Of = append(q.Of, Overlapping(valueKey, from, to)...)
		return q, nil
	}}
}

// RangeKey is the key of the range between two numbers.
func RangeKey(prefix string, from, to uint64) string {
	return levelKey(prefix, (bits.Len64(to-from)+levelBits-1)/levelBits*levelBits, from)
}

func levelKey(prefix string, level int, from uint64) string {
	return string(binary.BigEndian.AppendUint64(append([]byte(prefix), byte(level)), from))
}

// Overlapping returns the spans in which the keys of all ranges are that overlap the given one.
func Overlapping(prefix string, from, to uint64) (spans []Query) {
	for level := 0; level <= 64; level += levelBits {
		spans = append(spans, Query{From: levelKey(prefix, level, from-min(from, 1<<level-1)), To: levelKey(prefix, level, to)})
	}
	return spans
}

// hull returns the outer bounds of some ranges as numbers in the same order.
func hull(elem types.OID, all types.Ranges) (from, to uint64) {
	place := func(b types.Bound, infinite uint64) uint64 {
		if b.Value == nil {
			return infinite
		} else if elem == types.NumericOID || elem == types.Float4OID || elem == types.Float8OID {
			return decimal(b.Value)
		} else if !types.BoundsAreNumbers(elem) {
			var first [8]byte // of a type that is not in the order of its bytes all bounds have one place
			if types.Collation(elem) == "" && types.ElemOf(elem) == 0 {
				copy(first[:], types.BoundValue(elem, b.Value).Bytes)
			}
			return binary.BigEndian.Uint64(first[:])
		}
		n, _ := strconv.ParseInt(string(b.Value), 10, 64)
		return uint64(n) ^ 1<<63
	}
	return place(all[0].Lower, 0), place(all[len(all)-1].Upper, math.MaxUint64)
}
