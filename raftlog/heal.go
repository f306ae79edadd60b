package raftlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	waltypes "github.com/hashicorp/raft-wal/types"
)

// State is what can be said of a log that is not open, however damaged.
type State struct {
	First Index // 0: the log is empty
	// Reached is an index that the log had reached. Where Closed is set it was its end.
	Reached Index
	Closed  bool
}

// Examine looks at the log in dir, which nobody has open. An ErrDamaged tells what is
// wrong with it; the State holds nevertheless as far as it is known.
func Examine(dir string) (State, error) {
	if _, err := os.Stat(dir); err != nil {
		return State{}, err
	}
	meta, err := openMeta(dir)
	if err != nil {
		return State{}, err
	}
	files := newSegmentFiles()
	s := State{Reached: Index(meta.content.Reached), Closed: meta.content.Closed}
	if segments := meta.content.Segments.Segments; len(segments) > 0 {
		s.First = Index(segments[0].MinIndex)
	}
	return s, errors.Join(checkSegments(dir, files, meta, new(sizes)), files.Close())
}

// Empty makes the log in dir, which nobody has open, one without entries. Its term and
// vote stay. Whoever calls it has all that the log held, durably, in another place.
func Empty(dir string) error {
	meta, err := openMeta(dir)
	if err != nil {
		return err
	}
	err = meta.change(func(c *metaContent) {
		c.Segments = waltypes.PersistentState{NextSegmentID: c.Segments.NextSegmentID}
		c.Reached = 0
	})
	if err != nil {
		return err
	}
	segments, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil {
		return err
	}
	for _, name := range segments {
		if err := os.Remove(name); err != nil {
			return fmt.Errorf("empty the log: %w", err)
		}
	}
	return syncDirectory(dir)
}

// Begin makes a log without entries in dir, where there is none, to follow a snapshot of a term.
func Begin(dir string, term Term) error {
	s, err := OpenStore(StoreConfig{Dir: dir})
	if err != nil {
		return err
	}
	return errors.Join(s.SetUint64([]byte(termKey), uint64(term)), s.Close())
}
