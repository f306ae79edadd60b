package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/service/diskspace"
)

// restoringFile is in a data directory from before a restore writes anything else until it has an identity. No node starts
// on files without one, and the next restore knows that they are nobody's.
const restoringFile = "unfinished-restore"

// Restored is what a restore has made.
type Restored struct {
	archive.Position          // of the last entry that it has
	Notices          []string `json:"notices,omitempty"`
	Advice           string   `json:"advice,omitempty"` // what is to be done before the node is started
}

// Restore makes a new cluster of one node, in an empty data directory, of what an archive has up to a target. What the superuser
// restores belongs to the owner of the directory. With a master key the files are encrypted from their first byte.
func Restore(ctx context.Context, a *archive.Archive, target archive.Target, dir string, e Encryption, progress func(restore.Progress)) (r Restored, err error) {
	if _, err := leftByRestore(dir); err != nil {
		return r, err
	}
	var fresh *dataKey
	if e.wanted() {
		if fresh, err = e.newDataKey(dir); err != nil {
			return r, err
		}
	}
	plan, err := a.Plan(ctx, target)
	if err != nil {
		return r, err
	}
	owner, err := ownerOf(dir)
	if err != nil {
		return r, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return r, fmt.Errorf("create data directory: %w", err)
	}
	lock, err := raftlog.LockDir(dir)
	if err != nil {
		return r, fmt.Errorf("data directory %s: %w", dir, err)
	}
	defer lock.Close()
	defer func() { err = errors.Join(err, owner.give()) }() // also after a failure, which leaves the lock
	marker := filepath.Join(dir, restoringFile)
	if err := clearRestore(dir); err != nil {
		return r, err
	}
	if err := durable.WriteFile(marker, []byte("polyreme restore has not come to its end here: run it again.\n")); err != nil {
		return r, err
	}
	job := restore.Job{Archive: a, Dir: dir, CheckRoom: CheckRoom, Progress: progress}
	if fresh != nil {
		if err := fresh.save(dir); err != nil {
			return r, err
		}
		job.Key = atrest.NewKey(fresh.secret)
	}
	if r, err = restoreAll(ctx, job, plan); err != nil {
		return r, errors.Join(err, clearRestore(dir))
	}
	r.Advice = owner.advice(dir)
	if err := foundCluster(dir, job.Key); err != nil {
		return r, err
	}
	return r, os.Remove(marker)
}

// restoreAll makes the files of all databases.
func restoreAll(ctx context.Context, job restore.Job, plan archive.Plan) (r Restored, err error) {
	var ofRelease []string
	r.Notices, err = job.WithDetours(ctx, plan, func(state *archive.State, plan archive.Plan) (err error) {
		ofRelease = releaseNotices(state, plan)
		r.Position, err = job.Cluster(ctx, state, plan)
		return err
	})
	r.Notices = append(r.Notices, ofRelease...)
	return r, err
}

// foundByRestore makes a cluster of Config.RestoreFrom, on the node that the others have chosen as its founder. They wait for
// that node, also if it fails here and is started again.
func (n *Node) foundByRestore(ctx context.Context) error {
	c, options := &n.config, n.archiveOptions()
	n.log.Info("this node founds the cluster by a restore", "from", c.RestoreFrom)
	c.Supervisor.report(Waiting, "restoring the cluster")
	options.Patience, options.Retrying = DefaultPatience, func(err error) { n.log.Warn("the restore waits for its store", "err", err) }
	a, err := archive.Open(ctx, c.RestoreFrom, options)
	if err != nil {
		return err
	}
	defer a.Close()
	plan, err := a.Plan(ctx, archive.Target{Time: c.RestoreAt})
	if err != nil {
		return err
	}
	r, err := restoreAll(ctx, restore.Job{Archive: a, Dir: c.DataDir, Key: c.key, CheckRoom: CheckRoom}, plan)
	if err != nil {
		return err
	}
	n.log.Info("the cluster is restored", "up_to", archive.FormatTime(r.Time), "index", r.Index, "notices", append(a.Notices(), r.Notices...))
	return foundCluster(c.DataDir, c.key)
}

// releaseNotices has one if a restore applies the log of another release.
func releaseNotices(state *archive.State, plan archive.Plan) []string {
	if state.Release == Version || len(plan.Segments) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the log is of release %s. Its transactions have ended as they did then, which does not prove equal rows: "+
		"polyreme backup verify compares some, and --at '%s' needs no log", state.Release, archive.FormatTime(state.Time))}
}

// leftByRestore returns what a restore has left in a directory that has no node, the marker last. It refuses all other files.
func leftByRestore(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read data directory: %w", err)
	}
	marked := false
	for _, e := range entries {
		switch name := e.Name(); {
		case name == restoringFile:
			marked = true
		case name != "lock" && name != "lost+found" && !strings.HasPrefix(name, restoringFile+"."):
			names = append(names, name)
		}
	}
	if len(names) > 0 && !marked || slices.Contains(names, identityFile) {
		return nil, fmt.Errorf("%s is not empty, and a restore overwrites nothing: choose an empty directory with --data", dir)
	}
	return append(names, restoringFile), nil
}

// clearRestore removes that.
func clearRestore(dir string) error {
	names, err := leftByRestore(dir)
	for _, name := range names {
		if err == nil {
			err = errors.Join(os.RemoveAll(filepath.Join(dir, name)), durable.SyncDir(dir))
		}
	}
	return err
}

// CheckRoom refuses to write more bytes to a directory than its disk has free.
func CheckRoom(dir string, bytes int64) error {
	d, err := diskspace.Measure(dir, 0)
	if d.Reserve = 0; err != nil {
		return err
	}
	return d.CheckSpare(dir, bytes)
}
