package types

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"
)

// A tid is stored as an INTEGER: block<<16 | offset. The ctid of a row is its SQLite rowid.
// That is wider than PostgreSQL's number of a block, and so the block has up to 48 bits.
func init() {
	implement(TidOID, behaviour{
		input: withoutMods(tidIn), receive: withoutMods(tidRecv), output: tidOut, send: tidSend, class: "INTEGER", hashed: hashedTid,
	})
}

const (
	tidOffsetBits = 16
	tidBytes      = 6  // in PostgreSQL's binary format
	tidWideBytes  = 10 // with a block that does not fit
)

func tidValue(block uint64, offset uint16) Value {
	return IntValue(int64(block<<tidOffsetBits | uint64(offset)))
}

// TidParts takes a tid apart.
func TidParts(v Value) (block uint64, offset uint16) {
	n := uint64(v.Int64())
	return n >> tidOffsetBits, uint16(n)
}

func tidIn(text []byte) (Value, error) {
	_, rest, opened := bytes.Cut(text, []byte("("))
	first, rest, parted := bytes.Cut(rest, []byte(","))
	second, _, closed := bytes.Cut(rest, []byte(")"))
	block, err1 := tidNumber(first)
	offset, err2 := tidNumber(second)
	if block < 0 && block >= math.MinInt32 { // as strtoul wraps it
		block += 1 << 32
	}
	if !opened || !parted || !closed || err1 != nil || err2 != nil || block < 0 || block >= 1<<(64-tidOffsetBits) || offset < 0 || offset > math.MaxUint16 {
		return Value{}, invalidSyntax("tid", text)
	}
	return tidValue(uint64(block), uint16(offset)), nil
}

// tidNumber is strtoul, but for the range.
func tidNumber(text []byte) (int64, error) {
	if len(text) == 0 {
		return 0, nil
	}
	return strconv.ParseInt(string(bytes.TrimLeft(text, " \t\n\v\f\r")), 10, 64)
}

func tidOut(dst []byte, v Value, _ *Env) []byte {
	block, offset := TidParts(v)
	dst = strconv.AppendUint(append(dst, '('), block, 10)
	dst = strconv.AppendUint(append(dst, ','), uint64(offset), 10)
	return append(dst, ')')
}

// tidSend gives a block that has no place in PostgreSQL's format eight bytes: a client that
// knows only four refuses the value, and does not take it for another.
func tidSend(dst []byte, v Value, _ *Env) []byte {
	block, offset := TidParts(v)
	if block > math.MaxUint32 {
		dst = binary.BigEndian.AppendUint64(dst, block)
	} else {
		dst = binary.BigEndian.AppendUint32(dst, uint32(block))
	}
	return binary.BigEndian.AppendUint16(dst, offset)
}

func tidRecv(data []byte) (Value, error) {
	if len(data) == tidWideBytes {
		if block := binary.BigEndian.Uint64(data); block < 1<<(64-tidOffsetBits) {
			return tidValue(block, binary.BigEndian.Uint16(data[8:])), nil
		}
	}
	if err := checkLength(data, tidBytes); err != nil {
		return Value{}, err
	}
	return tidValue(uint64(binary.BigEndian.Uint32(data)), binary.BigEndian.Uint16(data[4:])), nil
}

// hashedTid appends what PostgreSQL has in memory: both halves of the block, the upper one
// first, and the offset.
func hashedTid(dst []byte, v Value, _ *Env) []byte {
	block, offset := TidParts(v)
	dst = binary.LittleEndian.AppendUint16(dst, uint16(block>>16))
	dst = binary.LittleEndian.AppendUint16(dst, uint16(block))
	dst = binary.LittleEndian.AppendUint16(dst, offset)
	if block > math.MaxUint32 {
		dst = binary.LittleEndian.AppendUint16(dst, uint16(block>>32))
	}
	return dst
}
