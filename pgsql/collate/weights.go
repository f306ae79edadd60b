package collate

import (
	"bytes"
	"slices"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
)

// weights are those of a text that are not 0, level by level.
type weights struct {
	primary    []uint32
	secondary  []uint16
	tertiary   []byte
	quaternary []byte // as the library writes them
}

// The weights of a plain small letter.
const (
	commonSecondary = 0x20
	commonTertiary  = 0x02
)

func (w *weights) reset() {
	*w = weights{w.primary[:0], w.secondary[:0], w.tertiary[:0], w.quaternary[:0]}
}

func (w *weights) add(more *weights) {
	w.primary, w.secondary = append(w.primary, more.primary...), append(w.secondary, more.secondary...)
	w.tertiary, w.quaternary = append(w.tertiary, more.tertiary...), append(w.quaternary, more.quaternary...)
}

// library asks golang.org/x/text/collate for weights, which it tells only as keys. It is for one goroutine.
type library struct {
	collator *collate.Collator
	buffer   collate.Buffer
}

func newCollator(tailoring, options string) *collate.Collator {
	return collate.New(language.MustParse(tailorings[tailoring]), collate.OptionsFromTag(language.MustParse("und-u-"+options)))
}

func newLibrary(tailoring string, shifted bool) *library {
	if shifted {
		return &library{collator: newCollator(tailoring, "ka-shifted-ks-level4")}
	}
	return &library{collator: newCollator(tailoring, "ks-level3")}
}

// weigh adds the weights of a text.
func (l *library) weigh(to *weights, text []byte) {
	l.buffer.Reset()
	key := l.collator.Key(&l.buffer, text)
	for ; key[0] != 0 || key[1] != 0; key = key[2:] {
		high := uint32(0)
		if key[0] >= 0x80 {
			high, key = uint32(key[0]&0x7f), key[1:]
		}
		to.primary = append(to.primary, high<<16|uint32(key[0])<<8|uint32(key[1]))
	}
	for key = key[2:]; key[0] != 0 || key[1] != 0; key = key[2:] {
		to.secondary = append(to.secondary, uint16(key[0])<<8|uint16(key[1]))
	}
	tertiary, quaternary, _ := bytes.Cut(key[2:], []byte{0})
	to.tertiary, to.quaternary = append(to.tertiary, tertiary...), append(to.quaternary, quaternary...)
}

// simpleEnd is above the code points of simple characters.
const simpleEnd = 0x460

// isSimple tells whether a table has the weights of a character: the common ones of Latin, Greek and Cyrillic.
func isSimple(r rune) bool {
	return r < 0x180 || r >= 0x386 && r < 0x3d0 || r >= 0x400 && r < simpleEnd
}

// table has what the library says about the simple characters of a tailoring. It is immutable.
type table struct {
	simple [simpleEnd]weights
	// starts and continues tell which are the first and the second of two that have weights together, like ch in Czech.
	starts, continues [simpleEnd]bool
}

// tables has a function that returns the table, for each tableKey that has been asked for.
var tables sync.Map

type tableKey struct {
	tailoring string
	shifted   bool
}

func tableOf(tailoring string, shifted bool) *table {
	get, _ := tables.LoadOrStore(tableKey{tailoring, shifted}, sync.OnceValue(func() *table { return newTable(newLibrary(tailoring, shifted)) }))
	return get.(func() *table)()
}

func newTable(l *library) *table {
	t := &table{}
	var joining []rune // only letters do, and the middle dot of Catalan
	for r := range rune(simpleEnd) {
		if isSimple(r) {
			l.weigh(&t.simple[r], utf8.AppendRune(nil, r))
			if unicode.IsLetter(r) || r == '·' || r == '\u0387' {
				joining = append(joining, r)
			}
		}
	}
	var together, apart weights
	var text []byte
	joins := func(first rune, seconds ...rune) bool {
		together.reset()
		apart.reset()
		text = text[:0]
		for _, second := range seconds {
			text = append(utf8.AppendRune(utf8.AppendRune(text, first), second), 0) // NUL has no weights
			apart.add(&t.simple[first])
			apart.add(&t.simple[second])
		}
		l.weigh(&together, text)
		return !slices.Equal(together.primary, apart.primary) || !slices.Equal(together.secondary, apart.secondary) || !bytes.Equal(together.tertiary, apart.tertiary)
	}
	for _, first := range joining {
		if t.starts[first] = joins(first, joining...); t.starts[first] {
			for _, second := range joining {
				t.continues[second] = t.continues[second] || joins(first, second)
			}
		}
	}
	return t
}

// apart tells whether the weights of a character are its own before a text, which is not empty. A second starter
// may be the middle of three that belong together, like ccs in Hungarian.
func (t *table) apart(r rune, following []byte) bool {
	next, _ := utf8.DecodeRune(following)
	return isSimple(next) && !(t.starts[r] && (t.continues[next] || t.starts[next]))
}

// weigher finds the weights of texts under a collation. It is for one goroutine.
type weigher struct {
	weights // of the last text
	of      *Collation
	library *library
	letters *collate.Collator // compares the primary weights
	one     weights           // of a character
	keys    []byte
}

func newWeigher(c *Collation) *weigher {
	return &weigher{of: c, library: newLibrary(c.tailoring, c.shifted), letters: newCollator(c.tailoring, "ks-level1")}
}

// keptWeightsMax bounds the memory that a weigher keeps.
const keptWeightsMax = 1 << 16

// release gives the weigher back to its collation.
func (w *weigher) release() {
	if cap(w.tertiary) <= keptWeightsMax {
		w.of.weighers.Put(w)
	}
}

func (w *weigher) weigh(text []byte) {
	w.reset()
	for w.of.numeric {
		start := bytes.IndexFunc(text, unicode.IsDigit)
		if start < 0 {
			break
		}
		w.addText(text[:start])
		rest := bytes.TrimLeftFunc(text[start:], unicode.IsDigit)
		w.addNumber(text[start : len(text)-len(rest)])
		text = rest
	}
	w.addText(text)
}

func (w *weigher) addText(text []byte) {
	before := w.weights
	if !w.addSimple(text) {
		w.weights = before
		w.library.weigh(&w.weights, text)
	}
	for i := len(before.primary); i < len(w.primary) && w.of.scripts != nil; i++ {
		w.primary[i] = w.of.scripts.moved(w.primary[i])
	}
}

// addSimple adds weights from the table, and tells whether it has had them all.
func (w *weigher) addSimple(text []byte) bool {
	t := w.of.table
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if text = text[size:]; !isSimple(r) || len(text) > 0 && !t.apart(r, text) {
			return false
		}
		w.add(&t.simple[r])
	}
	return true
}

// numberDigitsMax is what a primary weight can count.
const numberDigitsMax = 1 << 21

// addNumber adds a run of digits: the weight of zero, their count without leading zeros, and theirs.
func (w *weigher) addNumber(digits []byte) {
	zero := w.of.table.simple['0'].primary[0]
	w.one.reset()
	w.library.weigh(&w.one, digits)
	value := w.one.primary
	for len(value) > 1 && value[0] == zero {
		value = value[1:]
	}
	w.primary = append(append(w.primary, w.of.scripts.moved(zero), uint32(min(len(value), numberDigitsMax))), value...)
	w.secondary, w.tertiary = append(w.secondary, commonSecondary), append(w.tertiary, commonTertiary)
}

// appendCases appends a byte for each primary weight of a text's letters, which tells their case.
func (w *weigher) appendCases(dst, text []byte) []byte {
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		own := &w.one
		if isSimple(r) {
			own = &w.of.table.simple[r]
		} else {
			own.reset()
			w.library.weigh(own, text[:size])
		}
		weight := byte(1)
		if (unicode.IsUpper(r) || unicode.IsTitle(r)) != w.of.upperFirst {
			weight = 2
		}
		if !unicode.IsDigit(r) {
			for range own.primary {
				dst = append(dst, weight)
			}
		}
		text = text[size:]
	}
	return dst
}
