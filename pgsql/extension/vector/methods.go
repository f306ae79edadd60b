package vector

import (
	"math"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Both access methods keep the same codes, and neither has a graph or trained lists. They differ in their options, and in the
// settings by which a user asks for more recall.

// A margin is by how many standard deviations a bound lies below the estimate of a distance. A near row is missed only if its
// estimate errs by more than that.
const (
	// usualMargin lets that happen to 2.3 % of the rows at most.
	usualMargin = 2
	// sureMargin lets it happen to one row in a billion.
	sureMargin = 6
)

// marginFor returns the margin for a setting that is so many times its default. It grows with the eighth root of that.
func marginFor(effort float64) float64 {
	return min(usualMargin*math.Sqrt(math.Sqrt(math.Sqrt(max(effort, 1)))), sureMargin)
}

// number returns a setting, or 0 where there is no session.
func number(s nearest.Search, setting string) float64 {
	n, _ := strconv.ParseFloat(s.Setting(setting), 64)
	return n
}

func hnsw() builtin.AccessMethod {
	margin := func(s nearest.Search) float64 {
		if s.Filtered && s.Setting("hnsw.iterative_scan") == "strict_order" {
			return sureMargin
		}
		return marginFor(number(s, "hnsw.ef_search") / 40)
	}
	check := func(o nearest.Options) error {
		if o.Number("ef_construction", 64) < 2*o.Number("m", 16) {
			return pgerr.New(pgerr.InvalidParameterValue, "ef_construction must be greater than or equal to 2 * m")
		}
		return nil
	}
	m := method(margin, check)
	m.Functions, m.Options = 3, map[string]builtin.Bounds{"m": {Least: 2, Most: 100}, "ef_construction": {Least: 4, Most: 1000}}
	return m
}

func ivfflat() builtin.AccessMethod {
	margin := func(s nearest.Search) float64 {
		probes := number(s, "ivfflat.probes")
		if probes >= s.Options.Number("lists", 100) { // pgvector searches exactly then
			return sureMargin
		}
		return marginFor(probes)
	}
	m := method(margin, func(nearest.Options) error { return nil })
	m.Functions, m.Options = 5, map[string]builtin.Bounds{"lists": {Least: 1, Most: listsMax}}
	return m
}

// coder makes the codes of one type for one distance.
type coder interface {
	// bytes returns the length of the code of a value with so many dimensions.
	bytes(dims int) int
	code(dst, v []byte) []byte
	bound(v []byte, margin float64) nearest.Bound
}

// method returns an access method with all classes. The rows of the extension say which of these it offers.
func method(margin func(nearest.Search) float64, check func(nearest.Options) error) builtin.AccessMethod {
	classes := map[string]*nearest.Class{}
	class := func(name, operator string, c coder) {
		classes[name] = &nearest.Class{
			Operator: operator,
			Check: func(typmod int32, options nearest.Options) error {
				if typmod < 0 {
					return pgerr.New(pgerr.InvalidParameterValue, "column does not have dimensions")
				}
				return check(options)
			},
			CodeBytes: func(typmod int32) int { return c.bytes(int(typmod)) },
			Code:      func(dst []byte, v types.Value) []byte { return c.code(dst, v.Bytes) },
			Bound:     func(v types.Value, s nearest.Search) nearest.Bound { return c.bound(v.Bytes, margin(s)) },
		}
	}
	for name, of := range map[string]space{"vector": single, "halfvec": half, "sparsevec": sparseSpace{}} {
		class(name+"_l2_ops", "<->", signs{of, euclidean})
		class(name+"_ip_ops", "<#>", signs{of, negativeProduct})
		class(name+"_cosine_ops", "<=>", signs{of, cosine})
		class(name+"_l1_ops", "<+>", levels{of})
	}
	class("bit_hamming_ops", "<~>", bitDistance(hamming))
	class("bit_jaccard_ops", "<%>", bitDistance(jaccard))
	return builtin.AccessMethod{Storage: builtin.AsCodes, Classes: classes, IndexScan: true, CanOrderByOperator: true}
}

// ofLength guards a bound against the codes of values with other dimensions. These rows come first, and their distance fails.
func ofLength(bytes int, bound nearest.Bound) nearest.Bound {
	return func(code []byte) float64 {
		if len(code) != bytes {
			return math.Inf(-1)
		}
		return bound(code)
	}
}

// The code of a bit string is its bits, eight to a byte. So its bound is the distance itself.

func (bitDistance) bytes(dims int) int { return dims/8 + 1 }

func (distance bitDistance) code(dst, digits []byte) []byte {
	packed := make([]byte, distance.bytes(len(digits)))
	for i, digit := range digits {
		packed[i/8] |= digit & 1 << (i % 8)
	}
	return append(dst, packed...)
}

func (distance bitDistance) bound(digits []byte, _ float64) nearest.Bound {
	query := distance.code(nil, digits)
	return ofLength(len(query), func(code []byte) float64 { return distance(countBits(query, code)) })
}
