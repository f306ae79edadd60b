package types

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

// numberReader is NUM_processor where it reads.
type numberReader struct {
	f      *numberFormat
	text   string // what is left
	digits []byte // with the decimal point
	point  bool
	after  int  // digits after the point
	sign   byte // 0 none yet
}

// ToNumber is to_number.
func ToNumber(text, pattern string, env *Env) (Numeric, error) {
	f, err := parseNumberFormat(pattern)
	if err != nil {
		return Numeric{}, err
	}
	switch {
	case f.roman && !env.oldInput():
		return f.readRoman(text)
	case f.roman:
		return Numeric{}, pgerr.New(pgerr.FeatureNotSupported, "\"RN\" not supported for input")
	case f.exponent:
		return Numeric{}, pgerr.New(pgerr.FeatureNotSupported, "\"EEEE\" not supported for input")
	}
	r := numberReader{f: f, text: text}
	for _, n := range f.nodes {
		if r.text == "" {
			break
		}
		r.node(n)
	}
	digits := bytes.TrimSuffix(r.digits, []byte{'.'})
	if len(digits) == 0 {
		blank := []byte{' '} // where the sign would be
		if r.sign != 0 {
			blank[0] = r.sign
		}
		return Numeric{}, invalidSyntax("numeric", blank)
	}
	if r.sign == '-' {
		digits = append([]byte{'-'}, digits...)
	}
	n, err := ParseNumeric(digits)
	if err != nil {
		return n, err
	}
	if n, err = n.ApplyTypmod(MakeNumericTypmod(f.pre+f.multi+r.after, r.after)); err != nil || f.multi == 0 {
		return n, err
	}
	if env.edges18() {
		return n.Mul(fromBig(pow10(numericMinSigDigits), int32(numericMinSigDigits+f.multi)))
	}
	return n.Div(fromBig(pow10(f.multi), 0))
}

// readRoman is to_number for a pattern with RN.
func (f *numberFormat) readRoman(text string) (Numeric, error) {
	isRoman := func(n numberNode) bool { return n.key == numberRoman || n.key == numberRomanLower }
	at := slices.IndexFunc(f.nodes, isRoman)
	if slices.ContainsFunc(f.nodes[at+1:], isRoman) {
		return Numeric{}, formatError("cannot use \"RN\" twice")
	} else if f.zero || f.decimal || f.localeSign || f.minus || f.plus || f.angle || f.shift {
		return Numeric{}, pgerr.New(pgerr.SyntaxError, "\"RN\" is incompatible with other formats").WithDetail("\"RN\" may only be used together with \"FM\".")
	}
	r := numberReader{f: f, text: text}
	for _, n := range f.nodes[:at] {
		if r.text != "" {
			r.node(n)
		}
	}
	if r.text == "" {
		return Numeric{}, invalidSyntax("numeric", []byte(" "))
	}
	const letters, lengthMax = "IVXLCDM", 15
	numeral := strings.TrimLeft(r.text, " \t\n\v\f\r")
	numeral = strings.ToUpper(numeral[:min(lengthMax, len(numeral)-len(strings.TrimLeft(numeral, letters+strings.ToLower(letters))))])
	var sum, last int64
	for _, c := range slices.Backward([]byte(numeral)) {
		value := [...]int64{1, 5, 10, 50, 100, 500, 1000}[strings.IndexByte(letters, c)]
		if sum += value; value < last {
			sum -= 2 * value
		}
		last = value
	}
	if romanNumber(sum) != numeral {
		return Numeric{}, pgerr.New(pgerr.InvalidTextRepresentation, "invalid Roman numeral")
	}
	return NumericInt(sum), nil
}

func (r *numberReader) skip() {
	_, size := utf8.DecodeRuneInString(r.text)
	r.text = r.text[size:]
}

// skipWords skips up to n characters that cannot be part of a number.
func (r *numberReader) skipWords(n int) {
	for ; n > 0 && r.text != "" && strings.IndexByte("0123456789.,+-", r.text[0]) < 0; n-- {
		r.skip()
	}
}

func (r *numberReader) node(n numberNode) {
	switch n.key {
	case numberNine, numberZero, numberPoint:
		r.digit(n.key)
	case numberComma, numberGroup:
		if !r.f.fill && r.text[0] == ',' {
			r.skip()
		}
	case numberMinus:
		r.ownSign("-")
	case numberPlus:
		r.ownSign("+")
	case numberSign:
		r.ownSign("+-")
	case numberCurrency:
		r.skipWords(1)
	case numberLiteral:
		r.skip()
	case numberOrdinal, numberOrdinalLower:
		r.skipWords(2)
	}
}

// ownSign reads the sign of MI, PL or SG.
func (r *numberReader) ownSign(signs string) {
	if strings.IndexByte(signs, r.text[0]) < 0 {
		r.skipWords(1)
		return
	}
	r.sign = r.text[0]
	r.skip()
}

// digit reads a digit or the decimal point, whichever comes, with a sign before or
// after it, and skips anything else.
func (r *numberReader) digit(key numberKey) {
	if r.text[0] == ' ' {
		r.skip()
	}
	if r.sign == 0 && key != numberPoint && len(r.digits) == boolInt(r.point) {
		r.leadingSign()
	}
	if r.text == "" {
		return
	}
	read := true
	switch c := r.text[0]; {
	case isDigit(c) && r.point && r.after == r.f.post:
		r.skip()
		return
	case isDigit(c):
		r.digits = append(r.digits, c)
		r.after += boolInt(r.point)
	case c == '.' && r.f.decimal && !r.point:
		r.digits = append(r.digits, c)
		r.point = true
	default:
		read = false
	}
	if r.sign == 0 && len(r.digits) > boolInt(r.point) {
		r.trailingSign(read)
	}
	r.skip()
}

func (r *numberReader) leadingSign() {
	if r.text == "" {
		return
	}
	switch c := r.text[0]; {
	case c == '-' || c == '+':
		r.sign = c
	case c == '<' && r.f.angle:
		r.sign = '-'
	default:
		return
	}
	r.skip()
}

// trailingSign reads a sign behind the last digit, whose place in the pattern
// cannot be told from the text: S follows the digit, MI and PL stand for one.
func (r *numberReader) trailingSign(read bool) {
	isSign := func(s string) bool { return s != "" && (s[0] == '-' || s[0] == '+') }
	switch {
	case r.f.localeSign && read && isSign(r.text[1:]):
		r.skip()
		r.sign = r.text[0]
	case !r.f.localeSign && !read && (r.f.plus || r.f.minus) && isSign(r.text):
		r.sign = r.text[0]
	}
}
