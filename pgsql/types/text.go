package types

import (
	"bytes"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

func init() {
	asIs := func(_ int32, text []byte, _ *Env) (Value, error) { return TextBytes(text), nil }
	for _, oid := range []OID{TextOID, UnknownOID, CstringOID, RefcursorOID} {
		implement(oid, behaviour{input: asIs, hashed: bytesOut})
	}
	implement(PgNodeTreeOID, behaviour{input: asIs, receive: refuseBinary(PgNodeTreeOID)})
	for _, oid := range []OID{3361, 3402, 5017} { // pg_ndistinct, pg_dependencies and pg_mcv_list, of which only ANALYZE makes values
		implement(oid, behaviour{input: refuseInput(oid), receive: refuseBinary(oid)})
	}
	implement(VarcharOID, behaviour{
		input: withMods(varcharIn), spelling: "character varying", modifier: textModifier("varchar", varcharIn),
	})
	ByOID(VarcharOID).modifier.widens = func(from, to int32) bool { return from >= 0 && to >= from }
	implement(BpcharOID, behaviour{
		input: withMods(bpcharIn), outputFor: bpcharEncoder, spelling: "character", unmodified: "bpchar", hashed: bytesOut, modifier: textModifier("char", bpcharIn),
	})
	implement(NameOID, behaviour{
		input: withoutMods(func(text []byte) (Value, error) { return nameIn(text), nil }), receive: withoutMods(nameRecv), hashed: bytesOut,
	})
	implement(CharOID, behaviour{
		input:   withoutMods(func(text []byte) (Value, error) { return charIn(text), nil }),
		receive: withoutMods(charRecv), output: charOut, send: charSend, spelling: `"char"`,
		hashed: func(dst []byte, v Value, _ *Env) []byte { return hashedInt4(dst, charNumber(v), nil) },
	})
}

// nameBytesMax is the longest identifier: NAMEDATALEN less the final NUL.
const nameBytesMax = 63

// CheckUTF8 returns 22021 where b is not valid UTF-8 or holds a NUL, with
// PostgreSQL's message. Text from a client must pass it before it is parsed.
func CheckUTF8(b []byte) error {
	if utf8.Valid(b) {
		if bytes.IndexByte(b, 0) < 0 {
			return nil
		}
		return pgerr.New(pgerr.CharacterNotInRepertoire, "invalid byte sequence for encoding \"UTF8\": 0x00")
	}
	for i := 0; i < len(b); {
		r, size := utf8.DecodeRune(b[i:])
		if r == utf8.RuneError && size <= 1 {
			return invalidUTF8(b[i:])
		}
		if b[i] == 0 {
			return pgerr.New(pgerr.CharacterNotInRepertoire, "invalid byte sequence for encoding \"UTF8\": 0x00")
		}
		i += size
	}
	return nil
}

// invalidUTF8 reports the sequence that starts b: as many bytes as its first
// byte announces, where there are so many.
func invalidUTF8(b []byte) error {
	n := 1
	switch {
	case b[0]&0xe0 == 0xc0:
		n = 2
	case b[0]&0xf0 == 0xe0:
		n = 3
	case b[0]&0xf8 == 0xf0:
		n = 4
	}
	n = min(n, len(b))
	const digits = "0123456789abcdef"
	var text []byte
	for _, c := range b[:n] {
		if len(text) > 0 {
			text = append(text, ' ')
		}
		text = append(text, '0', 'x', digits[c>>4], digits[c&15])
	}
	return pgerr.New(pgerr.CharacterNotInRepertoire, "invalid byte sequence for encoding \"UTF8\": %s", text)
}

// bytesOut prints a text, or sends a blob, as it is.
func bytesOut(dst []byte, v Value, _ *Env) []byte { return append(dst, v.Bytes...) }

// prefixChars returns the byte length of the first n characters of s, and
// whether s has more than n.
func prefixChars(s []byte, n int) (size int, more bool) {
	if len(s) <= n {
		return len(s), false
	}
	for range n {
		if size >= len(s) {
			return len(s), false
		}
		_, w := utf8.DecodeRune(s[size:])
		size += w
	}
	return size, size < len(s)
}

// charactersMax is MaxAttrSize, the most characters that varchar(n) and char(n) may have.
const charactersMax = 10 << 20

// textModifier is (n) of varchar and char: an explicit cast cuts text to n characters,
// where an assignment refuses what is longer.
func textModifier(name string, input func(typmod int32, text []byte) (Value, error)) *modifier {
	return lengthModifier(name, charactersMax, typmodHeader, func(typmod int32, v Value, explicit bool) (Value, error) {
		if explicit && typmod >= typmodHeader {
			size, _ := prefixChars(v.Bytes, int(typmod-typmodHeader))
			v.Bytes = v.Bytes[:size]
		}
		return input(typmod, v.Bytes)
	})
}

func varcharIn(typmod int32, text []byte) (Value, error) {
	if typmod < typmodHeader {
		return TextBytes(text), nil
	}
	n := int(typmod - typmodHeader)
	size, more := prefixChars(text, n)
	if more && !allBlank(text[size:]) {
		return Value{}, valueTooLong("character varying", n)
	}
	return TextBytes(text[:size]), nil
}

func bpcharIn(typmod int32, text []byte) (Value, error) {
	if typmod < typmodHeader {
		return BlankPadded(text), nil
	}
	n := int(typmod - typmodHeader)
	size, more := prefixChars(text, n)
	if more && !allBlank(text[size:]) {
		return Value{}, valueTooLong("character", n)
	}
	return TextBytes(trimRightBlanks(text[:size])), nil
}

func trimRightBlanks(s []byte) []byte {
	for len(s) > 0 && s[len(s)-1] == ' ' {
		s = s[:len(s)-1]
	}
	return s
}

func allBlank(s []byte) bool { return len(trimRightBlanks(s)) == 0 }

func valueTooLong(typeName string, n int) error {
	return pgerr.New(pgerr.StringDataRightTruncation, "value too long for type %s(%d)", typeName, n)
}

func nameRecv(data []byte) (Value, error) {
	if err := CheckUTF8(data); err != nil {
		return Value{}, err
	}
	if len(data) > nameBytesMax {
		return Value{}, pgerr.New(pgerr.NameTooLong, "identifier too long").
			WithDetail("Identifier must be less than %d characters.", nameBytesMax+1)
	}
	return TextBytes(data), nil
}

func nameIn(text []byte) Value {
	if len(text) <= nameBytesMax {
		return TextBytes(text)
	}
	n := nameBytesMax
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return TextBytes(text[:n])
}

// charIn reads "char": the first byte, or \ooo for a byte beyond ASCII. The
// zero byte is the empty string.
func charIn(text []byte) Value {
	if len(text) == 4 && text[0] == '\\' && isOctal(text[1]) && isOctal(text[2]) && isOctal(text[3]) {
		return charValue((text[1]-'0')<<6 | (text[2]-'0')<<3 | (text[3] - '0'))
	}
	if len(text) > 1 {
		text = text[:1]
	}
	return TextBytes(text)
}

func charValue(c byte) Value {
	if c == 0 {
		return TextBytes([]byte{})
	}
	return TextBytes([]byte{c})
}

func isOctal(c byte) bool { return c >= '0' && c <= '7' }

// charNumber is the cast of "char" to integer: the byte with its sign.
func charNumber(v Value) Value {
	if len(v.Bytes) == 0 {
		return IntValue(0)
	}
	return IntValue(int64(int8(v.Bytes[0])))
}

func charOut(dst []byte, v Value, _ *Env) []byte {
	if len(v.Bytes) == 0 {
		return dst
	}
	c := v.Bytes[0]
	if c < utf8.RuneSelf {
		return append(dst, c)
	}
	return append(dst, '\\', '0'+c>>6, '0'+c>>3&7, '0'+c&7)
}

func charSend(dst []byte, v Value, _ *Env) []byte {
	if len(v.Bytes) == 0 {
		return append(dst, 0)
	}
	return append(dst, v.Bytes[0])
}

func charRecv(data []byte) (Value, error) {
	if err := checkLength(data, 1); err != nil {
		return Value{}, err
	}
	return charValue(data[0]), nil
}
