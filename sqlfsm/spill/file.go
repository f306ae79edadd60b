package spill

import (
	"errors"
	"io"
	"os"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog/durable"
)

// File is a temporary file.
type File struct {
	space  *Space
	file   *os.File
	size   int64
	behind durable.Behind
}

// Create makes an empty one.
func (s *Space) Create() (*File, error) {
	if s.files >= filesMax {
		return nil, pgerr.New(pgerr.InsufficientResources, "the session has %d temporary files", filesMax).WithHint("Close cursors, or raise work_mem.")
	}
	file, err := os.CreateTemp(s.Dir, "spill-")
	if err != nil {
		return nil, failure("create", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, failure("create", errors.Join(err, file.Close()))
	}
	s.files++
	s.Made++
	return &File{space: s, file: file}, nil
}

// Size is where the last byte that was written ends.
func (f *File) Size() int64 { return f.size }

// WriteAt writes all of p.
func (f *File) WriteAt(p []byte, at int64) error {
	more := max(at+int64(len(p))-f.size, 0)
	if err := f.space.allows(more); err != nil {
		return err
	}
	if _, err := f.file.WriteAt(p, at); err != nil {
		return failure("write to", err)
	}
	f.size, f.space.used = f.size+more, f.space.used+more
	f.space.Written += more
	if f.space.used < cachedBytes {
		return nil
	}
	if err := f.behind.Wrote(f.file.Fd(), len(p)); err != nil {
		return failure("write to", err)
	}
	return nil
}

// ReadAt fills p, or as much of it as the file has.
func (f *File) ReadAt(p []byte, at int64) (int, error) {
	n, err := f.file.ReadAt(p, at)
	if err != nil && err != io.EOF {
		return n, failure("read from", err)
	}
	return n, nil
}

// Truncate drops what lies beyond a size.
func (f *File) Truncate(size int64) error {
	if size >= f.size {
		return nil
	}
	if err := f.file.Truncate(size); err != nil {
		return failure("truncate", err)
	}
	f.space.used, f.size = f.space.used-(f.size-size), size
	return nil
}

// Close gives the space back. It is idempotent.
func (f *File) Close() {
	if f.size > durable.FreedBytes {
		_ = durable.Shorten(f.size, 0, f.file.Truncate) // else the rest goes at once
	}
	if err := f.file.Close(); !errors.Is(err, os.ErrClosed) { // no other error matters: nobody wants what it holds
		f.space.files--
	}
	f.space.used -= f.size
	f.size = 0
}
