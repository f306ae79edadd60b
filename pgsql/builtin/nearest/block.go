package nearest

import (
	"encoding/binary"

	"polyreme/pgwire/pgerr"
)

// A block has the entries of some consecutive rowids, in their order. The table of an index has it under the key List and the
// first of these rowids. An entry is:
//
//	1 byte    the rowid, less the first of the block
//	uvarint   the length of the code, 0 for NULL
//	          the code

// List is the key under which an index has all its blocks.
const List = 1

const (
	// blockBytesMax keeps a block within its page. SQLite moves what a row WITHOUT ROWID has beyond 1,002 bytes to further pages.
	blockBytesMax = 980
	blockRowsMax  = 128
	entryHeader   = 3
)

// BlockRows returns how many rowids a block spans whose codes have some length. That is a power of two.
func BlockRows(codeBytes int) int {
	rows := blockRowsMax
	for rows > 1 && rows*(entryHeader+codeBytes) > blockBytesMax {
		rows /= 2
	}
	return rows
}

// AppendEntry appends the entry of the row at an offset in its block.
func AppendEntry(dst []byte, offset byte, code []byte) []byte {
	return append(binary.AppendUvarint(append(dst, offset), uint64(len(code))), code...)
}

// CutEntry takes the first entry off a block that is not empty.
func CutEntry(block []byte) (offset byte, code, rest []byte, err error) {
	size, n := binary.Uvarint(block[1:])
	if n <= 0 || size > uint64(len(block)-1-n) {
		return 0, nil, nil, pgerr.New(pgerr.IndexCorrupted, "a block of an index is damaged").WithHint("Create the index anew.")
	}
	return block[0], block[1+n:][:size], block[1+n+int(size):], nil
}

// AppendReplaced appends a block that has an entry in the place of the one at an offset. Either entry may be missing.
func AppendReplaced(dst, block []byte, offset byte, entry []byte) (_ []byte, err error) {
	after := block
	for len(after) > 0 && after[0] < offset {
		if _, _, after, err = CutEntry(after); err != nil {
			return nil, err
		}
	}
	dst = append(append(dst, block[:len(block)-len(after)]...), entry...)
	if len(after) > 0 && after[0] == offset {
		_, _, after, err = CutEntry(after)
	}
	return append(dst, after...), err
}
