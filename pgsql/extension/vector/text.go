package vector

import (
	"bytes"
	"errors"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// reader takes the text of a value apart. White space may stand between any two parts.
type reader struct {
	shape
	text, rest []byte
}

func (s shape) read(text []byte) *reader { return &reader{s, text, text} }

func (r *reader) errSyntax() *pgerr.Error {
	return pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for type %s: \"%s\"", r.name, r.text)
}

// ended passes over white space, and tells whether nothing follows.
func (r *reader) ended() bool {
	for len(r.rest) > 0 && types.IsSpace(r.rest[0]) {
		r.rest = r.rest[1:]
	}
	return len(r.rest) == 0
}

// take passes over a sign if that comes next.
func (r *reader) take(sign byte) bool {
	if r.ended() || r.rest[0] != sign {
		return false
	}
	r.rest = r.rest[1:]
	return true
}

// word returns the letters, digits and signs that come next.
func (r *reader) word() []byte {
	r.ended()
	n := 0
	for ; n < len(r.rest); n++ {
		c := r.rest[n]
		if (c < '0' || c > '9') && c != '.' && c != '-' && c != '+' && (c|0x20 < 'a' || c|0x20 > 'z') {
			break
		}
	}
	word := r.rest[:n]
	r.rest = r.rest[n:]
	return word
}

// element reads a finite number as C's strtof does, and returns its text, too.
func (r *reader) element() (float32, []byte, error) {
	word := r.word()
	x, err := strconv.ParseFloat(string(word), 32)
	if errors.Is(err, strconv.ErrSyntax) && bytes.ContainsAny(word, "xX") { // Go wants an exponent after hexadecimal digits
		x, err = strconv.ParseFloat(string(word)+"p0", 32)
	}
	if errors.Is(err, strconv.ErrRange) {
		return 0, nil, r.errRange(word)
	} else if err != nil {
		return 0, nil, r.errSyntax()
	}
	return float32(x), word, r.checkElement(float32(x))
}

// integer reads one, and gives the nearest of 32 bits for a larger one.
func (r *reader) integer() (int, error) {
	n, err := strconv.ParseInt(string(r.word()), 10, 32)
	if errors.Is(err, strconv.ErrSyntax) {
		return 0, r.errSyntax()
	}
	return int(n), nil
}

// appendElement appends the shortest text that is read as the number again.
func appendElement(dst []byte, x float32) []byte { return types.AppendFloat(dst, float64(x), 32, 1) }
