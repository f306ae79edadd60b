package atrest

import (
	"errors"
	"io"
	"os"
	"sync"

	"polyreme/raftlog/durable"
)

// File reads and writes the plain bytes of a file. With a key the file always has whole blocks, and zeroes fill the
// last one. A write of a part of a block reads that block first, so it needs a file that is open for both.
type File struct {
	key    *Key
	layout Layout
	file   *os.File
}

// File returns the plain view of an open file, which stays the caller's to sync and to close.
func (k *Key) File(file *os.File, l Layout) File { return File{k, l, file} }

// pieceBytes is about how much is encrypted or decrypted for one system call.
const pieceBytes = 128 << 10

// piece has room for that, and for the blocks that reach over its ends.
type piece [pieceBytes + 2*PageBytes]byte

var pieces = sync.Pool{New: func() any { return new(piece) }}

// ReadAt is that of io.ReaderAt.
func (f File) ReadAt(p []byte, offset int64) (n int, err error) {
	if f.key == nil {
		return f.file.ReadAt(p, offset)
	}
	buffer := pieces.Get().(*piece)
	defer pieces.Put(buffer)
	for n < len(p) {
		at := offset + int64(n)
		from, to := f.layout.Cover(at, min(len(p)-n, pieceBytes))
		read, err := f.readBlocks(buffer[:to-from], from)
		if err != nil {
			return n, err
		} else if int64(read) <= at-from {
			return n, io.EOF
		}
		n += copy(p[n:], buffer[at-from:read])
	}
	return n, nil
}

// readBlocks returns how many bytes of some blocks the file has, and clears the others.
func (f File) readBlocks(blocks []byte, offset int64) (int, error) {
	n, err := f.file.ReadAt(blocks, offset)
	if errors.Is(err, io.EOF) {
		end, _ := f.layout.block(offset + int64(n)) // a part of a block cannot be decrypted
		n, err = int(end-offset), nil
		clear(blocks[n:])
	}
	f.key.Decrypt(f.layout, blocks, offset)
	return n, err
}

// WriteAt is that of io.WriterAt.
func (f File) WriteAt(p []byte, offset int64) (n int, err error) {
	if f.key == nil {
		return f.file.WriteAt(p, offset)
	}
	buffer := pieces.Get().(*piece)
	defer pieces.Put(buffer)
	for n < len(p) {
		at := offset + int64(n)
		from, to := f.layout.Cover(at, min(len(p)-n, pieceBytes))
		blocks := buffer[:to-from]
		if _, firstEnd := f.layout.block(from); at > from {
			_, err = f.readBlocks(blocks[:firstEnd-from], from)
		}
		if last, _ := f.layout.block(to - 1); err == nil && last >= at && to > offset+int64(len(p)) {
			_, err = f.readBlocks(blocks[last-from:], last)
		}
		if err != nil {
			return n, err
		}
		taken := copy(blocks[at-from:], p[n:])
		f.key.Encrypt(f.layout, blocks, from)
		if _, err := f.file.WriteAt(blocks, from); err != nil {
			return n, err
		}
		n += taken
	}
	return n, nil
}

// Truncate shortens the file.
func (f File) Truncate(size int64) error {
	if from, to := f.layout.block(size); f.key != nil && from < size {
		if _, err := f.WriteAt(zeroes[:to-size], size); err != nil {
			return err
		}
		size = to
	}
	return f.file.Truncate(size)
}

// Writer is durable.Writer for a file that is empty.
func (f File) Writer() io.Writer {
	return durable.WriterThrough(f.file, io.NewOffsetWriter(f, 0))
}
