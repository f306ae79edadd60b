package fuzzystrmatch

import (
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// register implements what programs use of the extension fuzzystrmatch.
func register(r builtin.Registry) {
	usual := editCosts{insert: 1, remove: 1, replace: 1}
	r.Scalar("levenshtein(text,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return levenshtein(e, a, usual, -1)
	})
	r.Scalar("levenshtein(text,text,int4,int4,int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return levenshtein(e, a, costsOf(a), -1)
	})
	r.Scalar("levenshtein_less_equal(text,text,int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return levenshtein(e, a, usual, a[2].Int64())
	})
	r.Scalar("levenshtein_less_equal(text,text,int4,int4,int4,int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return levenshtein(e, a, costsOf(a), a[5].Int64())
	})
	for _, name := range []string{"soundex", "text_soundex"} {
		r.Scalar(name+"(text)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
			return types.TextValue(soundex(a[0].Bytes)), nil
		})
	}
	r.Scalar("difference(text,text)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		x, y, same := soundex(a[0].Bytes), soundex(a[1].Bytes), 0
		for i := range min(len(x), len(y)) {
			if x[i] == y[i] {
				same++
			}
		}
		if x == "" && y == "" {
			same = soundexLength
		}
		return types.IntValue(int64(same)), nil
	})
}

// editCosts are those of changing one text into another, by the character.
type editCosts struct{ insert, remove, replace int64 }

func costsOf(a []types.Value) editCosts {
	return editCosts{insert: a[2].Int64(), remove: a[3].Int64(), replace: a[4].Int64()}
}

// levenshteinMax is the most characters that a text may have.
const levenshteinMax = 255

// levenshtein returns the least cost of changing one text into the other. Beyond most, if that is
// not negative, it is most + 1.
func levenshtein(e *builtin.Env, a []types.Value, costs editCosts, most int64) (types.Value, error) {
	for _, text := range a[:2] {
		if len(text.Bytes) > levenshteinMax && utf8.RuneCount(text.Bytes) > levenshteinMax {
			return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "levenshtein argument exceeds maximum length of %d characters", levenshteinMax)
		}
	}
	from, to := []rune(string(a[0].Bytes)), []rune(string(a[1].Bytes))
	if err := e.Meter().Charge(2 * len(from) * len(to)); err != nil {
		return types.Value{}, err
	}
	row := make([]int64, len(from)+1) // the costs of making what is read of to out of the first characters of from
	for i := range row {
		row[i] = int64(i) * costs.remove
	}
	for _, c := range to {
		diagonal := row[0]
		row[0] += costs.insert
		for i, f := range from {
			replaced := diagonal
			if f != c {
				replaced += costs.replace
			}
			diagonal = row[i+1]
			row[i+1] = min(replaced, row[i+1]+costs.insert, row[i]+costs.remove)
		}
	}
	distance := row[len(from)]
	if most >= 0 && distance > most {
		distance = most + 1
	}
	return types.IntValue(int64(int32(distance))), nil
}

const soundexLength = 4

// soundex is the first letter of a text and the sorts of those that follow.
func soundex(s []byte) string {
	sort := func(c byte) byte {
		if lower := c | 0x20; lower >= 'a' && lower <= 'z' {
			return "01230120022455012623010202"[lower-'a']
		}
		return c
	}
	letter := func(c byte) bool { c |= 0x20; return c >= 'a' && c <= 'z' }
	for len(s) > 0 && !letter(s[0]) {
		s = s[1:]
	}
	if len(s) == 0 {
		return ""
	}
	out := strings.ToUpper(string(s[:1]))
	for i := 1; i < len(s) && len(out) < soundexLength; i++ {
		if letter(s[i]) && sort(s[i]) != sort(s[i-1]) && sort(s[i]) != '0' {
			out += string(sort(s[i]))
		}
	}
	return out + strings.Repeat("0", soundexLength-len(out))
}
