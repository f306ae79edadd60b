package textsearch

import "polyreme/pgsql/types"

// A headline shows where a text matches a query: the best part of it, or several, with the words
// of the query marked.
type headline struct {
	HeadlineOptions
	config *Config
	query  *types.TSQuery
	words  []*types.TSQuery // of the query
	list   []shown
	meter  *types.Meter
}

// shown is a token of the text. One that several words of the query match stands there as often,
// with repeated set from the second on.
type shown struct {
	Token
	match    *types.TSQuery // a word of the query
	place    int
	repeated bool
	in       bool // the headline
}

// counts tells whether a token is a word by which the length of a headline is measured.
func (k Kind) counts() bool { return k != Blank && k != Tag && !k.compound() }

// Headline marks in a text what matches a query.
func (c *Config) Headline(dst, text []byte, q *types.TSQuery, o HeadlineOptions, m *types.Meter) ([]byte, error) {
	h := headline{HeadlineOptions: o, config: c, query: q, words: words(q), meter: m}
	if err := h.read(text); err != nil {
		return nil, err
	}
	var err error
	if o.Fragments == 0 {
		err = h.choose()
	} else {
		err = h.chooseFragments()
	}
	if err != nil {
		return nil, err
	}
	return h.append(dst)
}

// read finds the tokens of the text and which of them match.
func (h *headline) read(text []byte) error {
	place := 0
	n := normalizer{config: h.config, meter: h.meter}
	return n.read(text, func(t Token, forms []Form, found bool) error {
		h.list = append(h.list, shown{Token: t})
		if err := h.meter.Extend(len(h.list)*sortedBytes, sortedBytes); err != nil {
			return err
		}
		last, own := len(h.list)-1, place+1
		for _, f := range forms {
			if f.Advances {
				own++
			}
			h.list[last].place = min(own, types.TSPlaceMax)
			h.mark(last, f.Text)
		}
		if found {
			place = own
		}
		return h.meter.Charge(len(forms) * len(h.words) * scanWork)
	})
}

// mark notes the words of the query that a lexeme of a token matches. The token is repeated for each but the first.
func (h *headline) mark(token int, lexeme []byte) {
	for _, word := range h.words {
		if compareWord(lexeme, word) != 0 {
			continue
		}
		if h.list[token].match == nil {
			h.list[token].match = word
			continue
		}
		again := h.list[token]
		again.match, again.repeated = word, true
		h.list = append(h.list, again)
	}
}

func (h *headline) interesting(i int) bool { return h.list[i].match != nil && !h.list[i].repeated }

// badEnd tells whether a headline should not end with a token: one that is no word or a short one.
func (h *headline) badEnd(i int) bool {
	if h.interesting(i) {
		return false
	}
	switch s := &h.list[i]; s.Kind {
	case Scientific, Version, Float, SignedInt, UnsignedInt, Protocol, Entity:
		return true
	default:
		return !s.Kind.counts() || len(s.Text) <= h.ShortWord
	}
}

// part is a part of the text as a finder.
type part []shown

// find implements finder.
func (p part) find(word *types.TSQuery, where bool) (answer, []int) {
	var at []int
	for i := range p {
		if p[i].match != word {
			continue
		}
		if !where {
			return yes, nil
		}
		if n := len(at); n == 0 || at[n-1] < p[i].place {
			at = append(at, p[i].place)
		}
	}
	if len(at) == 0 {
		return no, nil
	}
	return yes, at
}

// nextMatch returns the next token from i on that matches a word of the query, or -1.
func (h *headline) nextMatch(i int) int {
	for ; i < len(h.list); i++ {
		if h.list[i].match != nil {
			return i
		}
	}
	return -1
}

// cover finds the first and shortest part of the text, from a token on, that matches the query.
func (h *headline) cover(from int) (first, last int, err error) {
	longest := max(10*h.MaxWords, 100) * max(h.Fragments, 1)
	work := matchWork(h.query)
	for first = h.nextMatch(from); first >= 0; first = h.nextMatch(first + 1) {
		for last = first; last >= 0 && last-first < longest; last = h.nextMatch(last + 1) {
			if err := h.meter.Charge(work + len(h.words)*(last-first)); err != nil {
				return 0, 0, err
			}
			if h.query != nil && matches(h.query, part(h.list[first:last+1])) != no {
				return first, last, nil
			}
		}
	}
	return -1, 0, nil
}

// choose makes the best part of the text the headline.
func (h *headline) choose() error {
	if h.All {
		h.show(0, len(h.list)-1)
		return nil
	}
	var best extract
	best.matches = -1
	for from := 0; ; {
		first, last, err := h.cover(from)
		if err != nil {
			return err
		}
		if first < 0 {
			break
		}
		if x := h.extend(first, last); best.matches < 0 || h.better(x, best) {
			best = x
		}
		from = first + 1
	}
	if best.matches < 0 {
		best = h.beginning()
	}
	h.show(best.first, best.last)
	return nil
}

// extract is a part of the text that may become the headline, or a part of it.
type extract struct {
	first, last int
	words       int  // that count
	matches     int  // of them those of the query
	whole       bool // it has all of what matched

	chosen, excluded bool
}

func (h *headline) better(x, than extract) bool {
	switch {
	case x.whole != than.whole:
		return x.whole
	case x.matches != than.matches:
		return x.matches > than.matches
	}
	return !h.badEnd(x.last) && h.badEnd(than.last)
}

// count takes a token into an extract.
func (h *headline) count(x *extract, i int) {
	if h.list[i].Kind.counts() {
		x.words++
	}
	if h.interesting(i) {
		x.matches++
	}
}

// extend makes an extract of a cover: longer until it has enough words and ends well, or shorter
// if it has too many.
func (h *headline) extend(first, last int) extract {
	x := extract{first: first, last: first}
	i := first
	for ; i <= last && x.words < h.MaxWords; i++ {
		h.count(&x, i)
		x.last = i
	}
	if x.words < h.MaxWords {
		h.extendRight(&x, i-1, last)
		if x.words < h.MinWords {
			h.extendLeft(&x)
		}
	} else {
		for i = min(i, last); x.words > h.MinWords && h.badEnd(i); i-- {
			if h.list[i].Kind.counts() {
				x.words--
			}
			if h.interesting(i) {
				x.matches--
			}
			x.last = i - 1
		}
	}
	x.whole = x.first <= first && x.last >= last
	return x
}

func (h *headline) extendRight(x *extract, i, last int) {
	for ; i < len(h.list) && x.words < h.MaxWords; i++ {
		if i > last {
			h.count(x, i)
		}
		x.last = i
		if !h.badEnd(i) && x.words >= h.MinWords {
			return
		}
	}
}

func (h *headline) extendLeft(x *extract) {
	i := x.first - 1
	for ; i >= 0; i-- {
		h.count(x, i)
		if x.words >= h.MaxWords || !h.badEnd(i) && x.words >= h.MinWords {
			break
		}
	}
	x.first = max(i, 0)
}

// beginning is the extract of a text that does not match.
func (h *headline) beginning() extract {
	var x extract
	for i := 0; i < len(h.list) && x.words < h.MinWords; i++ {
		h.count(&x, i)
		x.last = i
	}
	return x
}

func (h *headline) show(first, last int) {
	for i := first; i <= last && i < len(h.list); i++ {
		h.list[i].in = !h.list[i].repeated
	}
}

// chooseFragments makes several parts of the text the headline.
func (h *headline) chooseFragments() error {
	var list []extract
	for from := 0; ; {
		first, last, err := h.cover(from)
		if err != nil {
			return err
		}
		if first < 0 {
			break
		}
		for next := first; next <= last; {
			x := h.fragment(next, last)
			list = append(list, x)
			next = x.last + 1
		}
		if err := h.meter.Extend(len(list)*sortedBytes, sortedBytes); err != nil {
			return err
		}
		from = first + 1
	}
	any := false
	for range min(h.Fragments, len(list)) {
		best := -1
		for i, x := range list {
			if !x.chosen && !x.excluded && (best < 0 || x.matches > list[best].matches ||
				x.matches == list[best].matches && x.words < list[best].words) {
				best = i
			}
		}
		if best < 0 {
			break
		}
		any = true
		x := &list[best]
		x.chosen = true
		h.stretch(x)
		h.show(x.first, x.last)
		for i := range list {
			if o := &list[i]; i != best && o.first <= x.last && o.last >= x.first {
				o.excluded = true
			}
		}
		if err := h.meter.Charge(len(list) * scanWork); err != nil {
			return err
		}
	}
	if !any {
		x := h.beginning()
		h.show(x.first, x.last)
	}
	return nil
}

// fragment returns the beginning of a part of the text, with at most as many words as a headline
// may have, from one word of the query to another.
func (h *headline) fragment(first, last int) extract {
	x := extract{first: first, last: last}
	for x.first < last && !h.interesting(x.first) {
		x.first++
	}
	i := x.first
	for ; i <= last && x.words < h.MaxWords; i++ {
		h.count(&x, i)
	}
	if last > i {
		for x.last = i; x.last > x.first && !h.interesting(x.last); x.last-- {
			if h.list[x.last].Kind.counts() {
				x.words--
			}
		}
	}
	return x
}

// stretch makes a fragment longer to both sides.
func (h *headline) stretch(x *extract) {
	if x.words >= h.MaxWords {
		return
	}
	most := (h.MaxWords - x.words) / 2
	first := x.first
	for i, n := x.first-1, 0; i >= 0 && n < most && !h.list[i].in; i-- {
		if h.list[i].Kind.counts() {
			x.words++
			n++
		}
		first = i
	}
	for ; first < x.first && h.badEnd(first); first++ {
		if h.list[first].Kind.counts() {
			x.words--
		}
	}
	x.first = first
	last := x.last
	for i := x.last + 1; i < len(h.list) && x.words < h.MaxWords && !h.list[i].in; i++ {
		if h.list[i].Kind.counts() {
			x.words++
		}
		last = i
	}
	for ; last > x.last && h.badEnd(last); last-- {
		if h.list[last].Kind.counts() {
			x.words--
		}
	}
	x.last = last
}

// append writes the headline.
func (h *headline) append(dst []byte) ([]byte, error) {
	inside, fragments := false, 0
	for i := range h.list {
		s := &h.list[i]
		if s.repeated {
			continue
		}
		if !s.in {
			inside = false
			continue
		}
		if err := h.meter.Extend(len(dst), len(h.Delimiter)+len(h.Start)+len(s.Text)+len(h.Stop)); err != nil {
			return nil, err
		}
		if !inside {
			if inside = true; fragments > 0 {
				dst = append(dst, h.Delimiter...)
			}
			fragments++
		}
		switch {
		case s.Kind == Tag && !h.All:
			dst = append(dst, ' ')
		case s.Kind.compound(): // its parts follow
		case s.match != nil:
			dst = append(append(append(dst, h.Start...), s.Text...), h.Stop...)
		default:
			dst = append(dst, s.Text...)
		}
	}
	return dst, nil
}
