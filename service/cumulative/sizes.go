package cumulative

import (
	"sync"
	"time"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Size is that of a table without its indexes, or of an index.
type Size struct{ Bytes, Rows int64 }

// Tree names one in SQLite.
type Tree struct{ Table, Name string }

const (
	// glanceLeaves are read to see whether a tree has changed its size, and measureLeaves at first to learn that.
	glanceLeaves  = 64
	measureLeaves = 1 << 13
	leavesMax     = 1 << 17
	// The measure of a tree above keptBytesMin stands for keptFactor times as long as it took, while glances agree with it.
	keptBytesMin = 16 << 20
	keptFactor   = 100
	sizesMax     = 1 << 14
)

// Measure estimates a size in the state of a connection, from ever more leaves until two estimates agree.
func Measure(conn *sqlite.Conn, t Tree) (s Size, err error) {
	var before Size
	for leaves := measureLeaves / 2; err == nil; leaves, before = 2*leaves, s {
		s.Bytes, s.Rows, err = conn.TreeSize(t.Table, t.Name, leaves)
		if s.Bytes < int64(leaves)*sqlite.PageSize/4 || s.near(before) || leaves == leavesMax {
			break
		}
	}
	return s, err
}

// near tells whether two differ by a hundredth at most.
func (s Size) near(other Size) bool {
	return 100*max(s.Bytes-other.Bytes, other.Bytes-s.Bytes) <= s.Bytes && 100*max(s.Rows-other.Rows, other.Rows-s.Rows) <= s.Rows
}

// Sizes remembers those of the large trees of a database. The zero value is ready for use.
type Sizes struct {
	mu    sync.Mutex // guards known
	known map[Tree]measured
}

type measured struct {
	Size
	glance Size
	state  raftlog.Index
	until  time.Time
}

// Of is Measure in the committed state at an index. written is not before the last change of the table.
func (s *Sizes) Of(conn *sqlite.Conn, t Tree, state, written raftlog.Index) (Size, error) {
	s.mu.Lock()
	m, known := s.known[t]
	s.mu.Unlock()
	if known && written <= m.state {
		return m.Size, nil
	}
	began, glance := time.Now(), Size{}
	var err error
	if glance.Bytes, glance.Rows, err = conn.TreeSize(t.Table, t.Name, glanceLeaves); err != nil || glance.Bytes < glanceLeaves*sqlite.PageSize {
		return glance, err
	} else if known && m.Bytes > keptBytesMin && glance.near(m.glance) && began.Before(m.until) {
		return m.Size, nil
	}
	size, err := Measure(conn, t)
	if err != nil {
		return size, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.known == nil || len(s.known) >= sizesMax {
		s.known = map[Tree]measured{}
	}
	s.known[t] = measured{size, glance, state, time.Now().Add(keptFactor * time.Since(began))}
	return size, nil
}
