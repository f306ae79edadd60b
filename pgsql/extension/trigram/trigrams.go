package trigram

import (
	"hash/crc32"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
)

// Trigrams are all runs of three characters in the words of a text, each word in lower case with two
// blanks before it and one behind. (PostgreSQL's pg_trgm.)

// trigram has its three characters or, where one of them takes more than a byte, a hash of them.
type trigram [3]byte

// trigramWork is the work of making and sorting the trigrams of a byte.
const trigramWork = 60

// register implements the extension pg_trgm.
func register(r builtin.Registry) {
	r.Scalar("show_trgm(text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		all, err := trigrams(e, a[0].Bytes)
		if err != nil {
			return types.Value{}, err
		}
		elements := make([]types.Value, len(all))
		for i, t := range all {
			elements[i] = types.TextValue(t.String())
		}
		array := types.NewArray(elements)
		return array.Value(), nil
	})
	for name, f := range map[string]func(e *builtin.Env, a, b []byte) (float32, error){
		"similarity": similarity, "word_similarity": wordSimilarity(false), "strict_word_similarity": wordSimilarity(true),
	} {
		setting := "pg_trgm." + name + "_threshold"
		r.Scalar(name+"(text,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
			s, err := f(e, a[0].Bytes, a[1].Bytes)
			return types.FloatValue(float64(s)), err
		})
		alike := func(x, y int) builtin.Scalar {
			return func(e *builtin.Env, a []types.Value) (types.Value, error) {
				least, err := threshold(e, setting)
				if err != nil {
					return types.Value{}, err
				}
				s, err := f(e, a[x].Bytes, a[y].Bytes)
				return types.BoolValue(float64(s) >= least), err
			}
		}
		apart := func(x, y int) builtin.Scalar {
			return func(e *builtin.Env, a []types.Value) (types.Value, error) {
				s, err := f(e, a[x].Bytes, a[y].Bytes)
				return types.FloatValue(float64(1 - s)), err
			}
		}
		r.Scalar(name+"_op(text,text)", alike(0, 1))
		if name == "similarity" {
			r.Scalar("similarity_dist(text,text)", apart(0, 1))
			continue
		}
		r.Scalar(name+"_commutator_op(text,text)", alike(1, 0))
		r.Scalar(name+"_dist_op(text,text)", apart(0, 1))
		r.Scalar(name+"_dist_commutator_op(text,text)", apart(1, 0))
	}
	r.Scalar("show_limit()", func(e *builtin.Env, _ []types.Value) (types.Value, error) {
		limit, err := threshold(e, similarityThreshold)
		return types.FloatValue(float64(float32(limit))), err
	})
	r.Scalar("set_limit(float4)", builtin.NeedSession("set_limit", func(_ *builtin.Env, s builtin.Session, a []types.Value) (types.Value, error) {
		_, err := s.SetSetting(similarityThreshold, string(types.AppendFloat(nil, a[0].Float64(), 32, 1)), false)
		return a[0], err
	}))
}

const similarityThreshold = "pg_trgm.similarity_threshold"

// threshold is how much alike texts have to be for the operators %, <% and <<%.
func threshold(e *builtin.Env, setting string) (float64, error) {
	if e.Session == nil {
		return 0, builtin.ErrNoSession("similarity_op")
	}
	text, _ := e.Session.Setting(setting)
	return strconv.ParseFloat(text, 64)
}

// eachTrigram calls yield with the trigrams of a text in their order, and tells whether a word begins
// and ends with each.
func eachTrigram(e *builtin.Env, s []byte, yield func(t trigram, starts, ends bool)) error {
	first, second := ' ', ' '
	var encoded [3 * utf8.UTFMax]byte
	for at, size := 0, 1; size > 0; at += size {
		if err := e.Meter().Charge(trigramWork); err != nil {
			return err
		}
		var c rune
		if c, size = utf8.DecodeRune(s[at:]); !unicode.IsLetter(c) && !unicode.IsDigit(c) {
			if c = ' '; second == ' ' {
				continue
			}
		}
		c = unicode.ToLower(c)
		yield(trigramOf(utf8.AppendRune(utf8.AppendRune(utf8.AppendRune(encoded[:0], first), second), c)), second == ' ', c == ' ')
		if first, second = second, c; c == ' ' {
			first = ' '
		}
	}
	return nil
}

func trigramOf(s []byte) trigram {
	if len(s) == 3 {
		return trigram(s)
	}
	sum := trigramHash(s)
	return trigram{byte(sum), byte(sum >> 8), byte(sum >> 16)}
}

// trigramHash is the checksum of PostgreSQL's legacy CRC-32, which mixes up the two directions of
// the polynomial.
func trigramHash(s []byte) uint32 {
	sum := ^uint32(0)
	for _, c := range s {
		sum = crc32.IEEETable[byte(sum>>24)^c] ^ sum<<8
	}
	return ^sum
}

// String is how show_trgm writes a trigram.
func (t trigram) String() string {
	for _, c := range t {
		if c != ' ' && (c < '0' || c > '9') && (c < 'a' || c > 'z') {
			const digits = "0123456789abcdef"
			return string([]byte{'0', 'x', digits[t[0]>>4], digits[t[0]&15], digits[t[1]>>4], digits[t[1]&15], digits[t[2]>>4], digits[t[2]&15]})
		}
	}
	return string(t[:])
}

// trigrams returns the trigrams of a text, sorted and each once.
func trigrams(e *builtin.Env, s []byte) ([]trigram, error) {
	var all []trigram
	var seen map[trigram]bool // of a long text: sorting cannot be interrupted
	if len(s) > 4096 {
		seen = map[trigram]bool{}
	}
	err := eachTrigram(e, s, func(t trigram, _, _ bool) {
		if !seen[t] {
			if all = append(all, t); seen != nil {
				seen[t] = true
			}
		}
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, compareTrigrams)
	return slices.Compact(all), nil
}

// compareTrigrams compares bytes as signed ones, as PostgreSQL does.
func compareTrigrams(a, b trigram) int {
	for i := range a {
		if a[i] != b[i] {
			return int(int8(a[i])) - int(int8(b[i]))
		}
	}
	return 0
}

// common counts the trigrams that two sorted lists share.
func common(a, b []trigram) (n int) {
	for len(a) > 0 && len(b) > 0 {
		switch c := compareTrigrams(a[0], b[0]); {
		case c < 0:
			a = a[1:]
		case c > 0:
			b = b[1:]
		default:
			n++
			a, b = a[1:], b[1:]
		}
	}
	return n
}

// similarity is the share of the trigrams of both texts that they have in common.
func similarity(e *builtin.Env, a, b []byte) (float32, error) {
	x, err := trigrams(e, a)
	if err != nil {
		return 0, err
	}
	y, err := trigrams(e, b)
	if err != nil || len(x) == 0 || len(y) == 0 {
		return 0, err
	}
	n := common(x, y)
	return float32(n) / float32(len(x)+len(y)-n), nil
}

// wordSimilarity is how much a text is like that part of another which is most like it. A strict
// part begins and ends with a word.
func wordSimilarity(strict bool) func(e *builtin.Env, a, b []byte) (float32, error) {
	return func(e *builtin.Env, a, b []byte) (float32, error) {
		want, err := trigrams(e, a)
		if err != nil {
			return 0, err
		}
		// The trigrams of the other text in order, and whether words begin and end there.
		var in []trigram
		var starts, ends []bool
		err = eachTrigram(e, b, func(t trigram, first, last bool) {
			in, starts, ends = append(in, t), append(starts, first), append(ends, last)
		})
		if err != nil || len(want) == 0 || len(in) == 0 {
			return 0, err
		}
		return bestPart(e, want, in, starts, ends, strict)
	}
}

// bestPart goes over the ends that a part may have, and for each over the starts from the best one
// so far on. What is counted are the different trigrams between the two, and those of them that are
// wanted: a trigram counts where it stands last.
func bestPart(e *builtin.Env, want, in []trigram, starts, ends []bool, strict bool) (best float32, err error) {
	wanted := make([]bool, len(in))
	share := func(found, distinct int) float32 { return float32(found) / float32(len(want)+distinct-found) }
	last := map[trigram]int{}
	found, distinct, start := 0, 0, -1
	if strict {
		start = 0
	}
	for end, t := range in {
		if err := e.Meter().Charge(trigramWork); err != nil {
			return 0, err
		}
		_, wanted[end] = slices.BinarySearchFunc(want, t, compareTrigrams)
		if start >= 0 || wanted[end] {
			if _, seen := last[t]; !seen {
				distinct++
				if wanted[end] {
					found++
				}
			}
			last[t] = end
		}
		if strict && !ends[end] || !strict && !wanted[end] {
			continue
		}
		if start < 0 {
			start, distinct = end, 1
		}
		if err := e.Meter().Charge(trigramWork * (end - start + 1)); err != nil {
			return 0, err
		}
		now, from := share(found, distinct), start
		for i, f, d := start, found, distinct; i <= end; i++ {
			if s := share(f, d); s > now && (!strict || starts[i]) {
				now, start, found, distinct = s, i, f, d
			}
			if last[in[i]] == i {
				d--
				if wanted[i] {
					f--
				}
			}
		}
		best = max(best, now)
		for ; from < start; from++ {
			if last[in[from]] == from {
				delete(last, in[from])
			}
		}
	}
	return best, nil
}
