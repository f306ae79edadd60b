package node

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"polyreme/raftlog"
	"polyreme/session"
)

// logFacts is session.LogFacts.
type logFacts struct{ *Node }

func (n logFacts) Appended() (entries, bytes, writes int64, took time.Duration) {
	m := n.metrics
	return m.entries.Load(), m.bytes.Load(), m.writes.Load(), time.Duration(m.took.Load())
}

func (n logFacts) Age(index raftlog.Index) time.Duration {
	if at := n.raftLog.AppendedAt(index); !at.IsZero() {
		return max(time.Since(at), 0)
	}
	return 0
}

func (n logFacts) Files() (files []fs.FileInfo) {
	entries, _ := os.ReadDir(filepath.Join(n.config.DataDir, logDir)) // a log that cannot be read stops the node
	for _, e := range entries {
		if info, err := e.Info(); err == nil && strings.HasSuffix(e.Name(), ".wal") {
			files = append(files, info)
		}
	}
	return files
}

func (n logFacts) Archived() session.Archived {
	s := n.archiver.Status()
	return session.Archived{Index: s.Newest.Index, Time: s.Newest.Time, Failures: int64(n.archiver.Failures()), FailingSince: s.FailingSince}
}
