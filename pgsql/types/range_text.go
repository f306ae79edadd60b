package types

import (
	"bytes"
	"encoding/binary"
	"strings"

	"polyreme/pgwire/pgerr"
)

func malformedRange(text []byte, detail string) error {
	return pgerr.New(pgerr.InvalidTextRepresentation, "malformed range literal: \"%s\"", text).WithDetail("%s", detail)
}

func rangeIn(t *rangeType, text []byte, env *Env) (Value, error) {
	p := rangeParser{text: text, t: t, env: env}
	r, ok, err := p.whole()
	if err != nil || !ok {
		return EmptyRange(), err
	}
	return r.Value(), nil
}

// rangeParser reads a range as range_in does.
type rangeParser struct {
	text []byte
	pos  int
	t    *rangeType
	env  *Env
}

func (p *rangeParser) skipSpace() {
	for p.pos < len(p.text) && isSpace(p.text[p.pos]) {
		p.pos++
	}
}

// at tells whether the next byte is one of these.
func (p *rangeParser) at(set string) bool {
	return p.pos < len(p.text) && strings.IndexByte(set, p.text[p.pos]) >= 0
}

func (p *rangeParser) atEmpty() bool {
	rest := p.text[p.pos:]
	return len(rest) >= len(emptyRange) && bytes.EqualFold(rest[:len(emptyRange)], []byte(emptyRange))
}

// whole reads the text; ok is false where the range is empty.
func (p *rangeParser) whole() (r Range, ok bool, err error) {
	p.skipSpace()
	if p.atEmpty() {
		p.pos += len(emptyRange)
		if p.skipSpace(); p.pos < len(p.text) {
			return r, false, malformedRange(p.text, "Junk after \"empty\" key word.")
		}
		return r, false, nil
	}
	if !p.at("[(") {
		return r, false, malformedRange(p.text, "Missing left parenthesis or bracket.")
	}
	var lower, upper []byte
	r.Lower.Inclusive = p.text[p.pos] == '['
	p.pos++
	if lower, err = p.bound(); err != nil {
		return r, false, err
	}
	if !p.at(",") {
		return r, false, malformedRange(p.text, "Missing comma after lower bound.")
	}
	p.pos++
	if upper, err = p.bound(); err != nil {
		return r, false, err
	}
	if p.at(",") {
		return r, false, malformedRange(p.text, "Too many commas.")
	}
	r.Upper.Inclusive = p.text[p.pos] == ']'
	p.pos++
	if p.skipSpace(); p.pos < len(p.text) {
		return r, false, malformedRange(p.text, "Junk after right parenthesis or bracket.")
	}
	if r.Lower.Value, err = p.value(lower); err != nil {
		return r, false, err
	}
	if r.Upper.Value, err = p.value(upper); err != nil {
		return r, false, err
	}
	return p.t.settle(r)
}

// bound reads up to a comma or bracket; nil is infinity.
func (p *rangeParser) bound() ([]byte, error) {
	if p.at(",)]") {
		return nil, nil
	}
	text, quoted := []byte{}, false
	for quoted || !p.at(",)]") {
		if p.pos == len(p.text) {
			return nil, malformedRange(p.text, "Unexpected end of input.")
		}
		c := p.text[p.pos]
		p.pos++
		switch {
		case c == '\\':
			if p.pos == len(p.text) {
				return nil, malformedRange(p.text, "Unexpected end of input.")
			}
			text = append(text, p.text[p.pos])
			p.pos++
		case c != '"':
			text = append(text, c)
		case quoted && p.at(`"`):
			text = append(text, c)
			p.pos++
		default:
			quoted = !quoted
		}
	}
	return text, nil
}

// value brings a bound into storage form.
func (p *rangeParser) value(text []byte) ([]byte, error) {
	if text == nil {
		return nil, nil
	}
	v, err := ParseText(p.t.elem, -1, text, p.env)
	return BoundText(p.t.elem, v), err
}

// rangeOut writes a range, which is empty where l is.
func rangeOut(dst []byte, t *rangeType, l Ranges, env *Env) []byte {
	if len(l) == 0 {
		return append(dst, emptyRange...)
	}
	r := l[0]
	brackets := r.append(nil)
	dst = append(dst, brackets[0])
	dst = append(boundOut(dst, t, r.Lower, env), ',')
	return append(boundOut(dst, t, r.Upper, env), brackets[len(brackets)-1])
}

func boundOut(dst []byte, t *rangeType, b Bound, env *Env) []byte {
	if b.Value == nil {
		return dst
	}
	from := len(dst)
	dst = AppendText(dst, t.elem, -1, BoundValue(t.elem, b.Value), env)
	if text := dst[from:]; bytes.ContainsAny(text, "[]") {
		return quoteInPlace(dst, from, bytes.Count(text, []byte(`"`))+bytes.Count(text, []byte(`\`)), 0)
	}
	return quoteRecordField(dst, from)
}

func malformedMultirange(text []byte, detail string) error {
	return pgerr.New(pgerr.InvalidTextRepresentation, "malformed multirange literal: \"%s\"", text).WithDetail("%s", detail)
}

// multirangeIn reads ranges in braces, in any order.
func multirangeIn(t *rangeType, text []byte, env *Env) (Value, error) {
	p := rangeParser{text: text, t: t, env: env}
	p.skipSpace()
	if !p.at("{") {
		return Value{}, malformedMultirange(text, "Missing left brace.")
	}
	p.pos++
	var list Ranges
	for first := true; ; first = false {
		if p.skipSpace(); first && p.at("}") {
			break
		}
		if err := p.member(&list); err != nil {
			return Value{}, err
		}
		if p.skipSpace(); p.at("}") {
			break
		}
		if !p.at(",") {
			if p.pos == len(text) {
				return Value{}, malformedMultirange(text, "Unexpected end of input.")
			}
			return Value{}, malformedMultirange(text, "Expected comma or end of multirange.")
		}
		p.pos++
	}
	p.pos++
	if p.skipSpace(); p.pos < len(text) {
		return Value{}, malformedMultirange(text, "Junk after closing right brace.")
	}
	return list.Joined().Value(), nil
}

// member reads a range of a multirange, which ends at a bracket that is not quoted.
func (p *rangeParser) member(to *Ranges) error {
	switch {
	case p.pos == len(p.text):
		return malformedMultirange(p.text, "Unexpected end of input.")
	case p.atEmpty():
		p.pos += len(emptyRange)
		return nil
	case !p.at("[("):
		return malformedMultirange(p.text, "Expected range start.")
	}
	from, quoted := p.pos, false
	for p.pos++; quoted || !p.at("])"); p.pos++ {
		if p.at(`\`) {
			p.pos++
		} else if p.at(`"`) {
			quoted = !quoted
		}
		if p.pos >= len(p.text) {
			return malformedMultirange(p.text, "Unexpected end of input.")
		}
	}
	p.pos++
	one := rangeParser{text: p.text[from:p.pos], t: p.t, env: p.env}
	r, ok, err := one.whole()
	if ok {
		*to = append(*to, r)
	}
	return err
}

func multirangeOut(dst []byte, t *rangeType, v Value, env *Env) []byte {
	dst = append(dst, '{')
	list := ParseRanges(v.Bytes)
	for i := range list {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = rangeOut(dst, t, list[i:], env)
	}
	return append(dst, '}')
}

// The flags of the binary form of a range.
const (
	rangeFlagEmpty = 1 << iota
	rangeFlagLowerInclusive
	rangeFlagUpperInclusive
	rangeFlagLowerInfinite
	rangeFlagUpperInfinite
)

func rangeSend(dst []byte, t *rangeType, l Ranges, env *Env) []byte {
	if len(l) == 0 {
		return append(dst, rangeFlagEmpty)
	}
	r, at := l[0], len(dst)
	dst = append(dst, 0)
	for i, b := range []Bound{r.Lower, r.Upper} {
		if b.Value == nil {
			dst[at] |= rangeFlagLowerInfinite << i
			continue
		}
		if b.Inclusive {
			dst[at] |= rangeFlagLowerInclusive << i
		}
		from := len(dst)
		dst = AppendBinary(append(dst, 0, 0, 0, 0), t.elem, -1, BoundValue(t.elem, b.Value), env)
		binary.BigEndian.PutUint32(dst[from:], uint32(len(dst)-from-4))
	}
	return dst
}

func rangeRecv(t *rangeType, data []byte, env *Env) (Value, error) {
	r, ok, err := rangeReceived(t, data, env)
	if err != nil || !ok {
		return EmptyRange(), err
	}
	return r.Value(), nil
}

func rangeReceived(t *rangeType, data []byte, env *Env) (r Range, ok bool, err error) {
	if len(data) == 0 {
		return r, false, insufficientData()
	}
	flags := data[0]
	if data = data[1:]; flags&rangeFlagEmpty != 0 {
		return r, false, nil
	}
	for i, b := range []*Bound{&r.Lower, &r.Upper} {
		if flags&(rangeFlagLowerInfinite<<i) != 0 {
			continue
		}
		var item []byte
		if item, data, err = cutCounted(data); err != nil {
			return r, false, err
		}
		v, err := ParseBinary(t.elem, -1, item, env)
		if err != nil {
			return r, false, err
		}
		b.Value, b.Inclusive = BoundText(t.elem, v), flags&(rangeFlagLowerInclusive<<i) != 0
	}
	if len(data) > 0 {
		return r, false, pgerr.New(pgerr.InvalidBinaryRepresentation, "improper binary format in range")
	}
	return t.settle(r)
}

// cutCounted reads a length and as many bytes.
func cutCounted(data []byte) (item, rest []byte, err error) {
	if len(data) < 4 {
		return nil, nil, insufficientData()
	}
	n := binary.BigEndian.Uint32(data)
	if data = data[4:]; uint64(n) > uint64(len(data)) {
		return nil, nil, insufficientData()
	}
	return data[:n], data[n:], nil
}

func multirangeSend(dst []byte, t *rangeType, v Value, env *Env) []byte {
	list := ParseRanges(v.Bytes)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(list)))
	for i := range list {
		from := len(dst)
		dst = rangeSend(append(dst, 0, 0, 0, 0), t, list[i:], env)
		binary.BigEndian.PutUint32(dst[from:], uint32(len(dst)-from-4))
	}
	return dst
}

func multirangeRecv(t *rangeType, data []byte, env *Env) (Value, error) {
	if len(data) < 4 {
		return Value{}, insufficientData()
	}
	n := binary.BigEndian.Uint32(data)
	data = data[4:]
	var list Ranges
	for ; n > 0; n-- {
		var item []byte
		var err error
		if item, data, err = cutCounted(data); err != nil {
			return Value{}, err
		}
		r, ok, err := rangeReceived(t, item, env)
		if err != nil {
			return Value{}, err
		}
		if ok {
			list = append(list, r)
		}
	}
	if len(data) > 0 {
		return Value{}, pgerr.New(pgerr.InvalidBinaryRepresentation, "improper binary format in multirange")
	}
	return list.Joined().Value(), nil
}
