package isn

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"polyreme/pgsql/types"

	"polyreme/pgwire/pgerr"
)

// The types of the extension isn: numbers of products, books, printed music and serials. All are stored as twice their
// EAN-13, and 1 more where the check digit was wrong when it was read.

// standard is a kind of product number, by its name.
type standard string

const (
	ean13 standard = "EAN13" // which has all others
	isbn  standard = "ISBN"
	ismn  standard = "ISMN"
	issn  standard = "ISSN"
	upc   standard = "UPC"
)

// isnTypes are in the order of their OIDs. The short ones are shown with fewer than 13 digits.
var isnTypes = [...]struct {
	standard standard
	short    bool
	name     string
}{
	{ean13, false, "ean13"},
	{isbn, false, "isbn13"},
	{ismn, false, "ismn13"},
	{issn, false, "issn13"},
	{isbn, true, "isbn"},
	{ismn, true, "ismn"},
	{issn, true, "issn"},
	{upc, true, "upc"},
}

// standardOf tells what a number of 13 digits is for.
func standardOf(number string) standard {
	switch {
	case number[0] == '0':
		return upc
	case number[:3] == "977":
		return issn
	case number[:4] == "9790":
		return ismn
	case number[:3] == "978" || number[:3] == "979":
		return isbn
	}
	return ean13
}

func isnDigits(v types.Value) string { return fmt.Sprintf("%013d", v.Int64()>>1) }

func (s standard) errCast(from standard, number string) error {
	return pgerr.New(pgerr.InvalidTextRepresentation, "cannot cast %s to %s for number: \"%s\"", from, s, number)
}

func (s standard) convert(v types.Value, _ int32) (types.Value, error) {
	is := standardOf(isnDigits(v))
	if s == ean13 || s == is {
		return v, nil
	} else if is != ean13 {
		is = "EAN13(" + is + ")"
	}
	return types.Value{}, s.errCast(is, isnDigits(v))
}

// input reads a number in its short or long form. A question mark stands for the right check digit, and an exclamation
// mark at the end says that it was wrong.
func (s standard) input(text []byte, env *types.Env) (types.Value, error) {
	invalid := func() (types.Value, error) {
		return types.Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for %s number: \"%s\"", s, text)
	}
	written, marked := bytes.CutSuffix(text, []byte("!"))
	var symbols []byte
	for i, c := range written {
		switch last := i == len(written)-1; {
		case c >= '0' && c <= '9', last && c == '?':
			symbols = append(symbols, c)
		case (c == 'M' || c == 'm') && symbols == nil:
			symbols = append(symbols, 'M')
		case (c == 'X' || c == 'x') && last && (len(symbols) == 7 || len(symbols) == 9):
			symbols = append(symbols, 'X')
		case c != '-' && c != ' ':
			return invalid()
		}
		if len(symbols) > 13 {
			return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, "value \"%s\" is out of range for %s type", text, s)
		}
	}
	if symbols == nil {
		return invalid()
	}
	given := symbols[len(symbols)-1]
	long, check := lengthenISN(string(symbols[:len(symbols)-1]))
	if long == "" {
		return invalid()
	}
	if is := standardOf(long); is != s && (s != ean13 || len(symbols) < 13) {
		return types.Value{}, s.errCast(is, string(text))
	}
	n, _ := strconv.ParseInt(long+string(checkModulo10(long)), 10, 64)
	switch {
	case given == '?' || given == check && !marked:
		return types.IntValue(n << 1), nil
	case marked || isWeak(env):
		return types.IntValue(n<<1 | 1), nil
	}
	return types.Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "invalid check digit for %s number: \"%s\", should be %c", s, text, check)
}

// lengthenISN takes a number without its check digit. It returns the first 12 digits of its EAN-13, or "" if it is no
// number, and the check digit of the given form.
func lengthenISN(number string) (long string, check byte) {
	switch digits, music := strings.CutPrefix(number, "M"); {
	case music && len(digits) == 8:
		long = "9790" + digits
	case music:
	case len(digits) == 7:
		return "977" + digits + "00", checkModulo11(digits)
	case len(digits) == 9:
		return "978" + digits, checkModulo11(digits)
	case len(digits) == 11:
		long = "0" + digits
	case len(digits) == 12:
		long = digits
	}
	return long, checkModulo10(long)
}

// checkModulo10 is the check digit of an EAN-13, whose digits count once and three times in turn.
func checkModulo10(digits string) byte {
	sum := 0
	for i, c := range digits {
		sum += int(c-'0') * (1 + i%2*2)
	}
	return "0987654321"[sum%10]
}

// checkModulo11 is that of a short ISBN or ISSN, whose digits count by their places from the end.
func checkModulo11(digits string) byte {
	sum := 0
	for i, c := range digits {
		sum += int(c-'0') * (len(digits) + 1 - i)
	}
	return "0X987654321"[sum%11]
}

func ean13Out(dst []byte, v types.Value, _ *types.Env) []byte {
	digits := isnDigits(v)
	for _, c := range []byte(formOf(digits)) {
		if c == '#' {
			c, digits = digits[0], digits[1:]
		}
		dst = append(dst, c)
	}
	if v.Int64()&1 != 0 {
		dst = append(dst, '!')
	}
	return dst
}

func shortISNOut(dst []byte, v types.Value, _ *types.Env) []byte {
	digits, long := isnDigits(v), ean13Out(nil, v, nil)
	switch is := standardOf(digits); {
	case is == upc:
		return append(dst, digits[1:]...)
	case is == issn:
		return fmt.Appendf(dst, "%s-%s%c", digits[3:7], digits[7:10], checkModulo11(digits[3:10]))
	case is == ismn:
		return append(append(dst, 'M'), long[len("979-0"):]...)
	case digits[:3] == "978":
		long[bytes.LastIndexByte(long, '-')+1] = checkModulo11(digits[3:12])
		return append(dst, long[len("978-"):]...)
	}
	return append(dst, long...)
}
