package databases

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"polyreme/raftlog/atrest"
)

// spillPattern names the files of spill, in the directory of the databases.
const spillPattern = "spill-*"

// spill is a copy of a database that waits on disk for its turn in an image. Until then it needs no open file.
type spill struct {
	path string
	key  *atrest.Key
	file *os.File // nil until it is read
	read int64    // is how many bytes were read
}

func newSpill(dir string, key *atrest.Key, pages io.Reader) (*spill, error) {
	file, err := os.CreateTemp(dir, spillPattern)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(key.File(file, atrest.Pages).Writer(), pages)
	if err := errors.Join(err, file.Close()); err != nil {
		return nil, errors.Join(err, os.Remove(file.Name()))
	}
	return &spill{path: file.Name(), key: key}, nil
}

func (s *spill) Read(b []byte) (_ int, err error) {
	if s.file == nil {
		if s.file, err = os.Open(s.path); err != nil {
			return 0, err
		}
	}
	n, err := s.key.File(s.file, atrest.Pages).ReadAt(b, s.read)
	s.read += int64(n)
	if n > 0 && errors.Is(err, io.EOF) { // the next call tells it
		err = nil
	}
	return n, err
}

// Close removes the copy.
func (s *spill) Close() (err error) {
	if s.file != nil {
		err = s.file.Close()
	}
	return errors.Join(err, os.Remove(s.path))
}

// RemoveSpills removes those that a crash has left in the directory of the other databases.
func RemoveSpills(dir string) error {
	entries, _ := os.ReadDir(dir) // there may be no directory
	var errs error
	for _, e := range entries {
		if left, _ := filepath.Match(spillPattern, e.Name()); left {
			errs = errors.Join(errs, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return errs
}
