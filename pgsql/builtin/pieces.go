package builtin

import (
	"unicode/utf8"

	"polyreme/pgsql/types"
)

// pieceBytes is how much text a function takes character by character without asking its meter.
const pieceBytes = 64 << 10

// inPieces makes a text of another, of which cut takes piece after piece.
func inPieces(e *Env, s []byte, cut func(s []byte) (piece, rest []byte), add func(dst, piece []byte) []byte) (types.Value, error) {
	const byteWork = 4
	b := e.buffer()
	for len(s) > pieceBytes {
		if err := e.meter.Charge(byteWork * pieceBytes); err != nil {
			return types.Value{}, err
		}
		piece, rest := cut(s)
		b, s = add(b, piece), rest
	}
	return e.text(add(b, s)), nil
}

func firstPiece(s []byte) (piece, rest []byte) {
	at := characterStart(s, pieceBytes)
	return s[:at], s[at:]
}

func lastPiece(s []byte) (piece, rest []byte) {
	at := characterStart(s, len(s)-pieceBytes)
	return s[at:], s[:at]
}

// characterStart returns where the character begins that has the byte at.
func characterStart(s []byte, at int) int {
	for least := max(0, at-utf8.UTFMax); at > least && !utf8.RuneStart(s[at]); {
		at--
	}
	return at
}

// givenName is an argument that names a unit, a time zone or a setting, without what no name has room for.
func givenName(v types.Value) string {
	if len(v.Bytes) > pieceBytes {
		v.Bytes, _ = firstPiece(v.Bytes)
	}
	return string(v.Bytes)
}
