package spill

import (
	"errors"
	"os"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
)

// tailBytes is how much of what is appended in small pieces goes to the system at once.
const tailBytes = 128 << 10

// File is a temporary file.
type File struct {
	space  *Space
	file   *os.File
	plain  atrest.File // reads and writes it
	size   int64
	tail   []byte // its last bytes, which the system does not have yet
	behind durable.Behind
}

// Create makes an empty one.
func (s *Space) Create() (*File, error) {
	if s.files >= filesMax {
		return nil, pgerr.New(pgerr.InsufficientResources, "the session has %d temporary files", filesMax).WithHint("Close cursors, or raise work_mem.")
	}
	if err := s.Account.OpenFile(); err != nil {
		return nil, err
	}
	file, err := createUnnamed(s.Dir)
	if err != nil {
		s.Account.CloseFile()
		return nil, failure("create", err)
	}
	s.files++
	s.Made++
	var key *atrest.Key
	if s.Encrypted {
		key = atrest.NewKey(atrest.NewSecret())
	}
	return &File{space: s, file: file, plain: key.File(file, atrest.Pages)}, nil
}

func createUnnamed(dir string) (*os.File, error) {
	file, err := os.CreateTemp(dir, "spill-")
	if err != nil {
		return nil, err
	} else if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// Size is where the last byte that was written ends.
func (f *File) Size() int64 { return f.size }

// WriteAt writes all of p.
func (f *File) WriteAt(p []byte, at int64) error {
	more := max(at+int64(len(p))-f.size, 0)
	if err := f.space.allows(more); err != nil {
		return err
	}
	if err := f.write(p, at); err != nil {
		return err
	}
	f.size, f.space.used = f.size+more, f.space.used+more
	f.space.Written += more
	return nil
}

// stored is where the tail begins.
func (f *File) stored() int64 { return f.size - int64(len(f.tail)) }

// write has the tail take p if that is small and belongs there.
func (f *File) write(p []byte, at int64) error {
	end := at + int64(len(p))
	joins := at >= f.stored() && at <= f.size && len(p) < bufferBytes
	if len(f.tail) > 0 && end > f.stored() && (!joins || end > f.stored()+tailBytes) {
		if err := f.store(f.tail, f.stored()); err != nil {
			return err
		}
		f.tail, joins = f.tail[:0], joins && at == f.size
	}
	if !joins {
		return f.store(p, at)
	}
	f.tail = append(f.tail, p[copy(f.tail[at-f.stored():], p):]...)
	return nil
}

// store gives the system some bytes.
func (f *File) store(p []byte, at int64) error {
	_, err := f.plain.WriteAt(p, at)
	if err == nil && f.space.used >= cachedBytes {
		err = f.behind.Wrote(f.file.Fd(), len(p))
	}
	if err != nil {
		return failure("write to", err)
	}
	return nil
}

// ReadAt fills p, or as much of it as the file has.
func (f *File) ReadAt(p []byte, at int64) (n int, err error) {
	if stored := f.stored(); at < stored {
		if n, err = f.plain.ReadAt(p[:min(int64(len(p)), stored-at)], at); err != nil {
			return n, failure("read from", err)
		}
	}
	if from := at + int64(n) - f.stored(); from >= 0 && from < int64(len(f.tail)) {
		n += copy(p[n:], f.tail[from:])
	}
	return n, nil
}

// Truncate drops what lies beyond a size.
func (f *File) Truncate(size int64) error {
	if size >= f.size {
		return nil
	}
	stored := f.stored()
	if size < stored {
		if err := f.plain.Truncate(size); err != nil {
			return failure("truncate", err)
		}
	}
	f.tail = f.tail[:max(size-stored, 0)]
	f.space.used, f.size = f.space.used-(f.size-size), size
	return nil
}

// Close gives the space back. It is idempotent.
func (f *File) Close() {
	if f.size > durable.FreedBytes {
		_ = durable.Shorten(f.stored(), 0, f.file.Truncate) // else the rest goes at once
	}
	if err := f.file.Close(); !errors.Is(err, os.ErrClosed) { // no other error matters: nobody wants what it holds
		f.space.files--
		f.space.Account.CloseFile()
	}
	f.space.used -= f.size
	f.size, f.tail = 0, nil
}
