package trigram

import (
	"bytes"
	"math"
	"unicode"
	"unicode/utf8"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/types"
)

// trigramClass is gin_trgm_ops and gist_trgm_ops.
func trigramClass(e *builtin.Env) *inverted.Class {
	c := trigramIndex{e}
	return &inverted.Class{
		Operators: []string{"~~", "~~*", "~", "~*", "%", "%>", "%>>"}, Keys: c.trigramKeys, Query: c.trigramQuery,
		Distances: []string{"<->", "<->>", "<->>>"}, Rings: c.rings,
	}
}

func (c trigramIndex) trigramKeys(v types.Value, _ *types.Meter) ([]string, error) {
	e := c.env
	all, err := trigrams(e, v.Bytes)
	keys := make([]string, len(all))
	for i := range all {
		keys[i] = string(all[i][:])
	}
	return keys, err
}

func (c trigramIndex) trigramQuery(op string, _ types.OID, v types.Value, _ *types.Meter) (inverted.Query, error) {
	e := c.env
	switch op {
	case "~~", "~~*":
		keys, err := patternTrigrams(e, v.Bytes)
		return inverted.All(keys...), err
	case "~", "~*":
		if bytes.ContainsAny(v.Bytes, `\^$.|?*+()[]{}`) {
			return inverted.Query{}, nil
		}
		keys, err := partTrigrams(e, v.Bytes, false, false)
		return inverted.All(keys...), err
	}
	least, err := threshold(e, "pg_trgm."+map[string]string{"%>": "word_", "%>>": "strict_word_"}[op]+"similarity_threshold")
	if err != nil {
		return inverted.Query{}, err
	}
	keys, err := c.trigramKeys(v, nil)
	const rounding = 1 - 1e-6 // similarities have single precision
	return inverted.AtLeast(int(math.Ceil(least*rounding*float64(len(keys)))), keys...), err
}

// rings asks for fewer and fewer of a text's trigrams. No similarity is above the share of these that a row has.
func (c trigramIndex) rings(_ types.OID, v types.Value) (rings []inverted.Ring, _ error) {
	keys, err := c.trigramKeys(v, nil)
	const rounding = 1e-6
	for need := (2*len(keys) + 2) / 3; need > 0; need = 2 * need / 3 {
		query := func() inverted.Query { return inverted.AtLeast(need, keys...) }
		rings = append(rings, inverted.Ring{Query: query, Radius: 1 - float64(need-1)/float64(len(keys)) - rounding})
	}
	return rings, err
}

// patternTrigrams returns trigrams that all texts have which are LIKE a pattern.
func patternTrigrams(e *builtin.Env, pattern []byte) (keys []string, err error) {
	var part []byte
	for i, first := 0, true; i <= len(pattern) && err == nil; i++ {
		if i == len(pattern) || pattern[i] == '%' || pattern[i] == '_' {
			var more []string
			more, err = partTrigrams(e, part, first, i == len(pattern))
			keys, part, first = append(keys, more...), part[:0], false
			continue
		}
		if pattern[i] == '\\' && i+1 < len(pattern) {
			i++
		}
		part = append(part, pattern[i])
	}
	return keys, err
}

// partTrigrams returns those of a part of a text. Unless it is the first or the last, a word may go on beyond it.
func partTrigrams(e *builtin.Env, part []byte, first, last bool) (keys []string, err error) {
	err = eachTrigram(e, part, func(t trigram, _, _ bool) { keys = append(keys, string(t[:])) })
	inWord := func(c rune, _ int) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }
	if !first && inWord(utf8.DecodeRune(part)) {
		keys = keys[min(2, len(keys)):]
	}
	if !last && inWord(utf8.DecodeLastRune(part)) {
		keys = keys[:max(0, len(keys)-1)]
	}
	return keys, err
}

// trigramIndex makes the keys and queries of trigramClass.
type trigramIndex struct{ env *builtin.Env }
