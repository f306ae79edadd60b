// Package spill has the temporary files of a client's statements: what its sorts, hash tables and cursors hold beyond work_mem.
//
// A file has no name, so that nothing is left of it after a crash. What goes wrong with one is an error of the statement,
// never a fault of the node. Nothing spills where the log is applied, and no result depends on whether something does.
//
// A Space and all that is made of it belong to one goroutine at a time. Only a sealed Table may be read by several.
package spill

import (
	"errors"
	"os"
	"syscall"

	"polyreme/memory"
	"polyreme/pgwire/pgerr"
)

const (
	// reserveBytesMax is how much of the disk is left to the log and the databases, or a tenth of a small one.
	reserveBytesMax = 1 << 30
	// filesMax is how many a client may have: the node needs the others that the process may open.
	filesMax = 256
	// lookBytes is by how much files grow between two looks at the disk.
	lookBytes = 4 << 20
	// cachedBytes is how much its files may have before they go to the disk as they are written. The system would write it all at once.
	cachedBytes = 32 << 20
)

// Space is where the files of one client are, and how much memory it may use before it needs them.
type Space struct {
	Dir        string
	Encrypted  bool  // each file has a key of its own, which exists only in memory
	SortBytes  int64 // work_mem
	HashBytes  int64 // work_mem times hash_mem_multiplier
	LimitBytes int64 // temp_file_limit; negative for none
	// Account may have things spill earlier. It is nil for the node's own work.
	Account *memory.Account

	// Made and Written count its files and their bytes, until somebody resets them.
	Made, Written int64

	files    int
	used     int64 // by its files
	unlooked int64 // what they have grown by since the last look at the disk

	numbered map[uint64]*Spool
	numbers  uint64 // that were given
}

// Memory returns the Account. It takes nil.
func (s *Space) Memory() *memory.Account {
	if s == nil {
		return nil
	}
	return s.Account
}

// Used returns how many bytes its files have.
func (s *Space) Used() int64 { return s.used }

// allows returns the error for a file that may not grow by some bytes.
func (s *Space) allows(bytes int64) error {
	if s.LimitBytes >= 0 && s.used+bytes > s.LimitBytes {
		return pgerr.New(pgerr.ConfigurationLimitExceeded, "temporary file size exceeds temp_file_limit (%dkB)", s.LimitBytes>>10)
	}
	if s.unlooked += bytes; s.unlooked >= lookBytes {
		var disk syscall.Statfs_t
		if err := syscall.Statfs(s.Dir, &disk); err != nil {
			return failure("write to", err)
		}
		if block := int64(disk.Bsize); int64(disk.Bavail)*block-bytes < min(reserveBytesMax, int64(disk.Blocks)*block/10) {
			return failure("write to", syscall.ENOSPC)
		}
		s.unlooked = 0
	}
	return nil
}

// failure is the client's error. It does not tell where the file is.
func failure(verb string, err error) error {
	if path, ok := errors.AsType[*os.PathError](err); ok {
		err = path.Err
	}
	code, hint := pgerr.IOError, "Look at the disk of the node's data directory."
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		code, hint = pgerr.DiskFull, "Free space on the disk of the node's data directory, or raise work_mem."
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		code, hint = pgerr.InsufficientResources, "Raise the node's limit of open files, or work_mem."
	}
	return pgerr.New(code, "could not %s temporary file: %v", verb, err).WithHint("%s", hint)
}
