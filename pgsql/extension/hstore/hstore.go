package hstore

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"

	"polyreme/pgwire/pgerr"
)

// The type of the extension hstore: keys with values that are texts or NULL. It is stored as
// PostgreSQL writes it: each key once, short ones first. Equal values are equal texts.

// pair is a key with its value.
type pair struct {
	Key, Value string
	Null       bool
}

// valueOf makes a value of pairs in any order. Of equal keys the first counts.
func valueOf(pairs []pair) types.Value {
	pairs = slices.Clone(pairs)
	slices.SortStableFunc(pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(len(a.Key), len(b.Key)), strings.Compare(a.Key, b.Key))
	})
	pairs = slices.CompactFunc(pairs, func(a, b pair) bool { return a.Key == b.Key })
	size := 0
	for _, p := range pairs {
		size += len(p.Key) + len(p.Value) + len(`""=>NULL, ""=>NULL`)
	}
	text := make([]byte, 0, size)
	for i, p := range pairs {
		if i > 0 {
			text = append(text, ", "...)
		}
		text = append(appendHstoreText(text, p.Key), "=>"...)
		if p.Null {
			text = append(text, "NULL"...)
		} else {
			text = appendHstoreText(text, p.Value)
		}
	}
	return types.TextBytes(text)
}

func appendHstoreText(dst []byte, s string) []byte {
	dst = append(slices.Grow(dst, len(s)+len(`""=>NULL`)), '"')
	if !strings.Contains(s, `"`) && !strings.Contains(s, `\`) {
		return append(append(dst, s...), '"')
	}
	for i := range len(s) {
		if s[i] == '"' || s[i] == '\\' {
			dst = append(dst, '\\')
		}
		dst = append(dst, s[i])
	}
	return append(dst, '"')
}

// pairsOf are the pairs of a stored value in their order.
func pairsOf(v types.Value) []pair {
	pairs, _ := parse(v.Bytes) // it was made by valueOf
	return pairs
}

// ofArray makes a value of an array in which each value follows its key.
func ofArray(v types.Value) (types.Value, error) {
	array, err := types.DecodeArray(v.Bytes)
	switch {
	case err != nil:
		return types.Value{}, err
	case len(array.Dims) > 2:
		return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "wrong number of array subscripts")
	case len(array.Dims) == 2 && array.Dims[1].Len != 2:
		return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "array must have two columns")
	case len(array.Elems)%2 != 0:
		return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "array must have even number of elements")
	}
	pairs := make([]pair, 0, len(array.Elems)/2)
	for i := 0; i < len(array.Elems); i += 2 {
		key, value := array.Elems[i], array.Elems[i+1]
		if key.IsNull() {
			return types.Value{}, errNullKey()
		}
		pairs = append(pairs, pair{Key: string(key.Bytes), Value: string(value.Bytes), Null: value.IsNull()})
	}
	return valueOf(pairs), nil
}

// errNullKey is the error of a key that is NULL.
func errNullKey() error {
	return pgerr.New(pgerr.NullValueNotAllowed, "null value not allowed for hstore key")
}

// appendJSON writes pairs as a JSON object; a loose one has numbers and booleans.
func appendJSON(dst []byte, pairs []pair, loose bool) []byte {
	dst = append(dst, '{')
	for i, p := range pairs {
		if i > 0 {
			dst = append(dst, ", "...)
		}
		dst = append(types.AppendJSONString(dst, []byte(p.Key)), ": "...)
		switch {
		case p.Null:
			dst = append(dst, "null"...)
		case loose && p.Value == "t":
			dst = append(dst, "true"...)
		case loose && p.Value == "f":
			dst = append(dst, "false"...)
		case loose && isJSONNumber(p.Value):
			dst = append(dst, p.Value...)
		default:
			dst = types.AppendJSONString(dst, []byte(p.Value))
		}
	}
	return append(dst, '}')
}

// isJSONNumber tells whether a text is a number as JSON has them.
func isJSONNumber(s string) bool {
	digits := strings.TrimPrefix(s, "-")
	if digits == "" || digits[0] < '0' || digits[0] > '9' || types.IsSpace(digits[len(digits)-1]) {
		return false
	}
	out, err := types.CanonicalJSON([]byte(s), nil)
	return err == nil && types.JSONKind(out) == 'n'
}

// hstoreReader reads the text of an hstore.
type hstoreReader struct {
	text []byte
	at   int
}

// parse reads key => value, ….
func parse(text []byte) (pairs []pair, err error) {
	r := &hstoreReader{text: text}
	for {
		var p pair
		var quoted, ok bool
		if p.Key, _, ok, err = r.word(true); err != nil || !ok {
			return pairs, err
		}
		if err = r.sign('='); err != nil {
			return nil, err
		}
		if r.at == len(text) {
			return nil, errHstoreEnd()
		}
		if text[r.at] != '>' {
			return nil, r.syntax()
		}
		r.at++
		if p.Value, quoted, ok, err = r.word(false); err != nil {
			return nil, err
		}
		if !ok {
			return nil, errHstoreEnd()
		}
		if p.Null = !quoted && strings.EqualFold(p.Value, "null"); p.Null {
			p.Value = ""
		}
		pairs = append(pairs, p)
		if r.blanks(); r.at == len(text) {
			return pairs, nil
		}
		if err = r.sign(','); err != nil {
			return nil, err
		}
	}
}

func errHstoreEnd() error {
	return pgerr.New(pgerr.InternalError, "Unexpected end of string")
}

func (r *hstoreReader) syntax() error {
	_, size := utf8.DecodeRune(r.text[r.at:])
	return pgerr.New(pgerr.InternalError, "Syntax error near \"%s\" at position %d", r.text[r.at:r.at+size], r.at)
}

func (r *hstoreReader) blanks() {
	for r.at < len(r.text) && types.IsSpace(r.text[r.at]) {
		r.at++
	}
}

// sign passes over blanks and one character.
func (r *hstoreReader) sign(c byte) error {
	if r.blanks(); r.at == len(r.text) {
		return errHstoreEnd()
	}
	if r.text[r.at] != c {
		return r.syntax()
	}
	r.at++
	return nil
}

// word reads a key or a value; ok is false at the end of the text.
func (r *hstoreReader) word(key bool) (word string, quoted, ok bool, err error) {
	if r.blanks(); r.at == len(r.text) {
		return "", false, false, nil
	}
	var out []byte
	if r.text[r.at] == '"' {
		r.at++
		quoted = true
	} else if key && r.text[r.at] == '=' {
		return "", false, false, r.syntax()
	}
	for ; ; r.at++ {
		if r.at == len(r.text) {
			if quoted {
				return "", quoted, false, errHstoreEnd()
			}
			return string(out), quoted, true, nil
		}
		switch c := r.text[r.at]; {
		case c == '\\':
			if r.at++; r.at == len(r.text) {
				return "", quoted, false, errHstoreEnd()
			}
		case quoted && c == '"':
			r.at++
			return string(out), quoted, true, nil
		case !quoted && (types.IsSpace(c) || key && c == '=' || !key && c == ','):
			return string(out), quoted, true, nil
		}
		out = append(out, r.text[r.at])
	}
}

// hstoreSend writes the number of pairs, and each key and value after its length; -1 is NULL.
func hstoreSend(dst []byte, v types.Value, _ *types.Env) []byte {
	pairs := pairsOf(v)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(pairs)))
	for _, p := range pairs {
		dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(p.Key))), p.Key...)
		if p.Null {
			dst = binary.BigEndian.AppendUint32(dst, 1<<32-1)
		} else {
			dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(p.Value))), p.Value...)
		}
	}
	return dst
}

func hstoreRecv(data []byte) (types.Value, error) {
	invalid := pgerr.New(pgerr.InvalidBinaryRepresentation, "insufficient data left in message")
	number := func() (int, bool) {
		if len(data) < 4 {
			return 0, false
		}
		n := int32(data[0])<<24 | int32(data[1])<<16 | int32(data[2])<<8 | int32(data[3])
		data = data[4:]
		return int(n), true
	}
	text := func() (string, bool, bool) {
		n, ok := number()
		if !ok || n > len(data) {
			return "", false, false
		}
		if n < 0 {
			return "", true, true
		}
		s := data[:n]
		data = data[n:]
		return string(s), false, true
	}
	count, ok := number()
	if !ok || count < 0 || count > len(data)/8 {
		return types.Value{}, invalid
	}
	pairs := make([]pair, count)
	for i := range pairs {
		p, null, ok := &pairs[i], false, false
		if p.Key, null, ok = text(); !ok {
			return types.Value{}, invalid
		}
		if null {
			return types.Value{}, errNullKey()
		}
		if p.Value, p.Null, ok = text(); !ok {
			return types.Value{}, invalid
		}
	}
	v := valueOf(pairs)
	if bytes.IndexByte(v.Bytes, 0) >= 0 || !utf8.Valid(v.Bytes) {
		return types.Value{}, types.CheckUTF8(v.Bytes)
	}
	return v, nil
}
