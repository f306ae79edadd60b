package collate

import (
	"slices"
	"unicode/utf8"
)

// groups are the characters that can be moved before others: the digits, and the letters of a script. Each has its first
// character in the order of the root locale, and the first of what follows it.
// https://www.unicode.org/reports/tr35/tr35-collation.html#Script_Reordering
var groups = map[string][2]rune{
	"digit": {'0', 'a'}, "latn": {'a', 'α'}, "grek": {'α', 'ⲁ'}, "cyrl": {'а', 'ⰰ'}, "geor": {'ა', 'ա'}, "armn": {'ա', '\u05d0'},
	"hebr": {'\u05d0', '\U00010900'}, "arab": {'\u0621', '\u0710'},
	"deva": {'ॐ', 'অ'}, "beng": {'অ', 'ੴ'}, "guru": {'ੴ', 'ૐ'}, "gujr": {'ૐ', 'ଅ'}, "orya": {'ଅ', 'ௐ'}, "taml": {'ௐ', 'అ'},
	"telu": {'అ', 'ಅ'}, "knda": {'ಅ', 'അ'}, "mlym": {'അ', 'අ'}, "sinh": {'අ', 'ꯀ'}, "thai": {'ก', 'ໞ'},
	"hang": {'ᄀ', 'あ'}, "kana": {'あ', 'ㄅ'}, "bopo": {'ㄅ', 'ꀀ'},
	"hani": {'一', '\u0378'}, // what is unassigned follows
}

// tailoredHan are the weights of the Han characters that a tailoring orders. In the library they come after all others.
var tailoredHan = span{from: 0x160000, to: 0x180000}

// scriptOrder tells which primary weights move, and where to. Nil moves none.
type scriptOrder []span

// span is the weights from one up to another, and what the first of them becomes.
type span struct{ from, to, moved uint32 }

// orderScripts puts some groups before all other letters.
func orderScripts(first []string) (order scriptOrder) {
	if len(first) == 0 {
		return nil
	}
	root := newLibrary("und", false)
	weight := func(r rune) uint32 {
		var w weights
		root.weigh(&w, utf8.AppendRune(nil, r))
		return w.primary[0]
	}
	start := weight('a')
	for _, name := range first {
		if name == "hani" {
			order = append(order, tailoredHan)
		}
		order = append(order, span{from: weight(groups[name][0]), to: weight(groups[name][1])})
		start = min(start, order[len(order)-1].from)
	}
	from := start
	for _, named := range slices.SortedFunc(slices.Values(order), func(a, b span) int { return int(a.from) - int(b.from) }) {
		order, from = append(order, span{from: from, to: named.from}), named.to
	}
	for i := range order {
		order[i].moved = start
		start += order[i].to - order[i].from
	}
	return order
}

func (o scriptOrder) moved(weight uint32) uint32 {
	for _, s := range o {
		if weight >= s.from && weight < s.to {
			return weight - s.from + s.moved
		}
	}
	return weight
}
