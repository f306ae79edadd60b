package raftlog

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"

	"polyreme/raftlog/durable"
)

const (
	// spareName is the file being prepared for the next segment.
	spareName = "spare"
	// zeroesBytes is a page. Linux caches a file in pieces as large as the writes that made it (large folios), and
	// each append and each sync goes through all blocks of its piece.
	zeroesBytes = 4 << 10
)

// segmentFiles is the VFS of the log's segments. A segment is written full of
// zeroes and synced before it is used, so that an append overwrites blocks that
// the file has already: syncing it writes the data and nothing of the file
// system's own books (a preallocated file would have its extents converted, in
// a commit of the journal that all files share). The next segment is prepared
// while the present one fills.
type segmentFiles struct {
	mu     sync.Mutex // guards what follows; not held during I/O
	closed bool
	making chan struct{} // closed when the preparation under way has ended
	spare  string        // directory of a spare that is ready, or ""
	size   uint64        // its size
	// removing is closed when the files that Delete was given so far are gone.
	removing chan struct{}
}

func newSegmentFiles() *segmentFiles { return &segmentFiles{} }

// Close waits for the preparation and the removals under way.
func (s *segmentFiles) Close() error {
	s.mu.Lock()
	s.closed = true
	making, removing := s.making, s.removing
	s.mu.Unlock()
	for _, done := range [...]chan struct{}{making, removing} {
		if done != nil {
			<-done
		}
	}
	return nil
}

// ListDir lists the files of dir but the spare.
func (s *segmentFiles) ListDir(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if !e.IsDir() && e.Name() != spareName {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// Create makes a segment file of size zeroes.
func (s *segmentFiles) Create(dir, name string, size uint64) (File, error) {
	path := filepath.Join(dir, name)
	if _, err := os.Lstat(path); err == nil {
		return nil, &os.PathError{Op: "create", Path: path, Err: os.ErrExist}
	}
	if !s.takeSpare(dir, size) {
		if err := writeZeroes(filepath.Join(dir, spareName), size); err != nil {
			return nil, err
		}
	}
	if err := os.Rename(filepath.Join(dir, spareName), path); err != nil {
		return nil, err
	}
	if err := syncDirectory(dir); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	s.makeSpare(dir, size)
	return segmentFile{f}, nil
}

// takeSpare tells whether a spare of that size is ready in dir.
func (s *segmentFiles) takeSpare(dir string, size uint64) bool {
	s.mu.Lock()
	making := s.making
	s.mu.Unlock()
	if making != nil {
		<-making
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	ready := s.spare == dir && s.size == size
	s.spare = ""
	return ready
}

// makeSpare prepares the next segment. Where that fails the next Create tries
// again and reports the error.
func (s *segmentFiles) makeSpare(dir string, size uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	making := make(chan struct{})
	s.making = making
	go func() { // Close and takeSpare wait for it
		defer close(making)
		if writeZeroes(filepath.Join(dir, spareName), size) == nil {
			s.mu.Lock()
			s.spare, s.size = dir, size
			s.mu.Unlock()
		}
	}()
}

// writeZeroes makes a file of size zeroes durable, in place of one that a crash
// may have left.
func writeZeroes(path string, size uint64) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	zeroes := make([]byte, min(size, zeroesBytes))
	for left := size; left > 0; {
		n := min(left, uint64(len(zeroes)))
		if _, err := f.Write(zeroes[:n]); err != nil {
			return errors.Join(err, f.Close())
		}
		left -= n
	}
	durable.Trickle(path, 0, int64(size))
	return errors.Join(f.Sync(), f.Close())
}

// Delete has a file removed after the earlier ones, for appends wait until it returns. The log does not have that segment
// any more, and where its file stays the next start removes it.
func (s *segmentFiles) Delete(dir, name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return os.Remove(filepath.Join(dir, name))
	}
	earlier, done := s.removing, make(chan struct{})
	s.removing = done
	go func() { // Close waits for it
		defer close(done)
		if earlier != nil {
			<-earlier
		}
		_ = durable.Remove(filepath.Join(dir, name))
	}()
	return nil
}

// OpenReader opens a file for reading.
func (s *segmentFiles) OpenReader(dir, name string) (ReadFile, error) {
	return os.Open(filepath.Join(dir, name))
}

// OpenWriter opens a file for reading and writing.
func (s *segmentFiles) OpenWriter(dir, name string) (File, error) {
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	return segmentFile{f}, nil
}

func syncDirectory(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// segmentFile is a segment open for writing.
type segmentFile struct{ *os.File }

// Sync makes the content durable. The file's size does not change, so nothing
// else has to be.
func (f segmentFile) Sync() error { return datasync(f.File) }

var (
	_ VFS         = (*segmentFiles)(nil)
	_ File        = segmentFile{}
	_ io.ReaderAt = ReadFile(nil)
)
