package snapshot

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// installation is the reader of a staged snapshot. Its bytes are in place
// already, so reading gives nothing; the state machine calls Install instead.
type installation struct{ store *Store }

// Read gives nothing: see Install.
func (*installation) Read([]byte) (int, error) { return 0, io.EOF }

// Close does nothing.
func (*installation) Close() error { return nil }

// Install puts the staged database in the place of the database file, which
// nobody may have open, and settles the metadata. When it fails, or the
// process dies in it, the next Open of the store finishes it.
func (i *installation) Install() error { return i.store.install() }

// install is the swap and settle steps of the plan.
func (s *Store) install() error {
	s.mu.Lock()
	if s.recorded == nil || s.recorded.Kind != kindStaged {
		s.mu.Unlock()
		return errors.New("install snapshot: none is staged")
	}
	r := *s.recorded
	s.mu.Unlock()
	if err := s.swap(); err != nil {
		return fmt.Errorf("install snapshot: %w", err)
	}
	r.Kind = kindLive
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := writeRecord(s.path(metadataName), &r); err != nil {
		return fmt.Errorf("install snapshot: %w", err)
	}
	s.recorded = &r
	s.log.Info("snapshot installed", "index", r.Meta.Index, "bytes", r.Meta.Size)
	return s.at("settled")
}

// swap renames the staged file over the database file. The write-ahead log of
// the old database goes first: SQLite would replay it into the new one.
func (s *Store) swap() error {
	if err := s.at("swap"); err != nil {
		return err
	}
	if err := removeDurably(s.config.Database+"-wal", s.config.Database+"-shm", s.config.Database+sqlite.SumsSuffix, s.config.Database+OthersSuffix); err != nil {
		return err
	}
	if err := s.at("log removed"); err != nil {
		return err
	}
	if err := renameDurably(s.path(StagedName), s.config.Database); err != nil {
		return err
	}
	if err := s.at("renamed"); err != nil {
		return err
	}
	if err := moveCompanions(s.path(StagedName), s.config.Database); err != nil {
		return err
	}
	return s.at("swapped")
}

// recover finishes or forgets what a crash left, and checks the database.
func (s *Store) recover() error {
	staged, err := exists(s.path(StagedName))
	if err != nil {
		return fmt.Errorf("recover snapshot: %w", err)
	}
	planned := s.recorded != nil && s.recorded.Kind == kindStaged
	switch {
	case planned && staged:
		s.log.Warn("finishing an interrupted snapshot install", "index", s.recorded.Meta.Index)
		err = s.finish()
	case planned:
		// The rename was done; only the checksums and the settle step are missing.
		r := *s.recorded
		r.Kind = kindLive
		err = errors.Join(moveCompanions(s.path(StagedName), s.config.Database), writeRecord(s.path(metadataName), &r))
		s.recorded = &r
	case staged:
		err = removeDurably(s.path(StagedName), s.path(StagedName)+sqlite.SumsSuffix)
	}
	if err == nil {
		err = errors.Join(DropIncoming(s.config.Dir), removeDurably(s.path(StagedName)+OthersSuffix))
	}
	if err != nil {
		return fmt.Errorf("recover snapshot: %w", err)
	}
	return s.checkDatabase()
}

// DropIncoming removes what a crash has left of a snapshot that was being received in a data directory.
func DropIncoming(dir string) error {
	incoming := filepath.Join(dir, incomingName)
	return removeDurably(incoming, incoming+OthersSuffix, incoming+"-wal", incoming+"-shm", incoming+"-journal", incoming+sqlite.SumsSuffix)
}

// finish installs the staged database, unless the node's own is further on.
func (s *Store) finish() error {
	present, err := exists(s.config.Database)
	if err != nil {
		return err
	}
	several, err := exists(s.path(StagedName) + OthersSuffix) // then the first does not tell how far the node is
	if err != nil {
		return err
	}
	if present && !several {
		own, err := s.config.Inspect(s.config.Database, s.config.Key)
		if err == nil && own.Index >= s.recorded.Meta.Index {
			r := *s.recorded
			r.Kind = kindLive
			if err := writeRecord(s.path(metadataName), &r); err != nil {
				return err
			}
			s.recorded = &r
			return removeDurably(s.path(StagedName), s.path(StagedName)+sqlite.SumsSuffix)
		}
		// A database that cannot be read, half way through a swap, is
		// replaced by the verified one.
	}
	return s.install()
}

// checkDatabase holds invariant 1.
func (s *Store) checkDatabase() error {
	if s.recorded == nil {
		return nil
	}
	present, err := exists(s.config.Database)
	if err != nil {
		return fmt.Errorf("check database: %w", err)
	}
	if !present {
		return fmt.Errorf("%w: %s is missing, but a snapshot of it at index %d was recorded", raftlog.ErrDamaged, s.config.Database, s.recorded.Applied)
	}
	own, err := s.config.Inspect(s.config.Database, s.config.Key)
	if err != nil {
		return fmt.Errorf("check database: %w", err)
	}
	if own.Index < s.recorded.Applied {
		return fmt.Errorf("%w: %s is at index %d, behind its snapshot at %d", raftlog.ErrDamaged, s.config.Database, own.Index, s.recorded.Applied)
	}
	return nil
}

// moveCompanions renames what belongs to a database file, as far as that was not done.
func moveCompanions(from, to string) error {
	for _, suffix := range []string{sqlite.SumsSuffix, OthersSuffix} {
		if err := renameDurably(from+suffix, to+suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
