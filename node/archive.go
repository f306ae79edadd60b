package node

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"polyreme/archive"
	"polyreme/archive/location"
	"polyreme/archive/restore"
	"polyreme/archive/store"
	"polyreme/cluster"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/service/archiver"
	"polyreme/service/diskspace"
	"polyreme/txn/plans"
)

const (
	// scratchDir, in the data directory, has the databases that are restored aside. Nothing in it outlives a start.
	scratchDir = "scratch"
	// archiveFile, in the data directory, has the last status of the continuous archive.
	archiveFile = "archive.json"
	// DefaultPatience is for how long a backup or a restore waits for a store that is unavailable.
	DefaultPatience = 10 * time.Minute
	// archivedLimit bounds a wait for the archive where the work can go on without it.
	archivedLimit = 10 * time.Second
)

// openArchiver makes what takes this node's turn at the continuous archive.
func (n *Node) openArchiver() error {
	n.longRequests = make(chan struct{}, longRequestsMax)
	n.archiver = archiver.New(archiver.Config{
		Cluster: n.cluster, Machine: n.store, Log: n.raftLog, Catalog: n.sessions.First.Catalogs.Newest,
		Change: n.sessions.First.Change, Yield: n.yield, Now: n.config.Now, MemoryFile: filepath.Join(n.config.DataDir, archiveFile), Key: n.config.key,
		Name: n.name(), Release: Version, Options: n.archiveOptions(), Job: n.scratchJob("verify"), Logger: n.log,
	})
	return os.RemoveAll(filepath.Join(n.config.DataDir, scratchDir))
}

// setArchive gives the cluster that of the flag, unless it has one.
func (n *Node) setArchive(ctx context.Context) {
	set := func(s *catalog.Shared) (lacks bool) {
		if lacks = s.Setting(settings.Archive) == ""; lacks {
			s.System = slices.DeleteFunc(slices.Clone(s.System), func(item string) bool { return item == settings.Archive+"=" })
			s.System = settings.WithArchiveID(append(s.System, settings.Archive+"="+n.config.Archive), settings.NewArchive)
		}
		return lacks
	}
	for n.sessions.First.Change(ctx, set) != nil {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return
		}
	}
}

// archiveNeeds is cluster.Hooks.Needed, which is asked before there is an archiver.
func (n *Node) archiveNeeds() raftlog.Index {
	if !n.serves.Load() {
		return 0
	}
	return n.archiver.Needed()
}

func (n *Node) archiveOptions() archive.Options {
	return archive.Options{Options: store.Options{Getenv: os.Getenv, Role: n.config.S3Role, CheckRoom: n.checkRoom, CheckPlace: checkArchivePlace}, Wrap: n.config.WrapStore}
}

// checkArchivePlace refuses to begin an archive within the data directory of a node on this machine. It would be lost with
// that node, and a start clears some of its folders.
func checkArchivePlace(dir string) error {
	at, err := filepath.Abs(dir)
	for resolved := false; err == nil && at != filepath.Dir(at); at = filepath.Dir(at) {
		if real, err := filepath.EvalSymlinks(at); !resolved && err == nil {
			at, resolved = real, true
		}
		if id, _ := loadIdentity(at); id != nil {
			return fmt.Errorf("it is within the data directory of a node (%s), and would be lost with that: choose another place", at)
		}
	}
	return err
}

// scratchJob is a restore aside, of an archive that is yet to be named.
func (n *Node) scratchJob(name string) restore.Job {
	return restore.Job{Dir: filepath.Join(n.config.DataDir, scratchDir, name), Key: n.config.key, CheckRoom: n.checkRoom, SpareFiles: n.spareFiles}
}

// checkRoom keeps what the node can do without off a disk that is nearly full. That of an archive may be the node's own.
func (n *Node) checkRoom(dir string, bytes int64) error {
	d, err := diskspace.Measure(dir, n.config.DiskReserve)
	if err != nil {
		return err
	}
	return d.CheckSpare(dir, bytes)
}

// postArchived answers when all that was acknowledged before can be restored from the archive.
func (n *Node) postArchived(w http.ResponseWriter, r *http.Request) {
	ctx, done := context.WithTimeout(r.Context(), adminLimit)
	defer done()
	if err := n.archiver.Await(ctx); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]string{"result": "archived"})
}

// DatabaseRequest is the body of POST /backup/restore-database.
type DatabaseRequest struct {
	From     string         `json:"from"`     // "" is the cluster's own archive
	Database string         `json:"database"` // its name at the target
	As       string         `json:"as"`
	Target   archive.Target `json:"target"`
	Patience time.Duration  `json:"patience_ns,omitempty"` // for a store that is unavailable; 0 is DefaultPatience
}

// restoreDatabase restores one aside, and loads it into the running cluster.
func (n *Node) restoreDatabase(ctx context.Context, body []byte, s stream) (message, error) {
	var asked DatabaseRequest
	if err := json.Unmarshal(body, &asked); err != nil {
		return message{}, fmt.Errorf("request body is not the expected JSON: %w", err)
	}
	if err := n.sessions.CheckLoad(ctx, asked.As); err != nil {
		return message{}, err
	}
	var sending sync.Mutex // several requests to the store are under way at once
	progress := func(p restore.Progress) {
		if sending.TryLock() { // else the client is getting another
			defer sending.Unlock()
			_ = s.send(ctx, message{Progress: &p}, nil) // ctx ends with a client that is gone
		}
	}
	a, err := n.openSource(ctx, &asked, func(err error) { progress(restore.Progress{Trouble: err.Error()}) })
	if err != nil {
		return message{}, err
	}
	defer a.Close()
	job := n.scratchJob(randomID())
	defer os.RemoveAll(job.Dir)
	job.Archive, job.Progress = a, progress
	d, err := job.Database(ctx, asked.Target, asked.Database, n.store.Version())
	if err != nil {
		return message{}, err
	}
	notices, err := n.sessions.Load(ctx, d, asked.As, job.Progress)
	if err == nil {
		n.log.Info("database restored", "database", asked.Database, "as", asked.As, "index", d.Index)
	}
	return message{Restored: &Restored{Position: d.Position, Notices: slices.Concat(a.Notices(), d.Notices, notices)}}, err
}

// openSource opens the archive that a database is restored from. The cluster's own gets the last writes first. The cluster
// knows then that there have been no others, so that each moment up to now can be restored.
func (n *Node) openSource(ctx context.Context, asked *DatabaseRequest, retrying func(error)) (*archive.Archive, error) {
	own := n.archiver.Status().Location
	if asked.From == "" && own == "" {
		return nil, errors.New("this cluster has no continuous archive: name an archive with --from")
	}
	if asked.From = cmp.Or(asked.From, own); asked.From == own {
		limited, done := context.WithTimeout(ctx, archivedLimit)
		defer done()
		at, now := &asked.Target.Time, time.Now()
		if newest, err := n.archiver.AwaitWritten(limited); err == nil && at.After(newest.Time) && at.Before(now) {
			*at = newest.Time
		}
	}
	if err := location.CheckForNodes(asked.From); err != nil {
		return nil, err
	}
	options := n.archiveOptions()
	options.Patience, options.Retrying = cmp.Or(asked.Patience, DefaultPatience), retrying
	return archive.Open(ctx, asked.From, options)
}

// AwaitDatabase reads a node's answer to POST /backup/restore-database.
func AwaitDatabase(answer io.Reader, progress func(restore.Progress)) (Restored, error) {
	for r := bufio.NewReaderSize(answer, messageBytesMax); ; {
		switch m, err := receive(r); {
		case err != nil:
			return Restored{}, err
		case m.Restored != nil:
			return *m.Restored, nil
		case m.Progress != nil:
			progress(*m.Progress)
		}
	}
}

// archived is how far the continuous archive of a stopped node's cluster can restore.
type archived struct {
	location string // "" for none
	end      cluster.LogEnd
	err      error
}

// lookAtArchive asks the archive that the first database names.
func (n *Node) lookAtArchive(ctx context.Context, clusterID string) (found archived) {
	ctx, done := context.WithTimeout(ctx, archivedLimit)
	defer done()
	if cat, err := plans.NewCatalogs(n.store.First().Store).Newest(ctx); err == nil {
		found.location = cat.Setting(settings.Archive)
	}
	if found.location == "" {
		return found
	}
	a, err := archive.Open(ctx, found.location, n.archiveOptions())
	if found.err = err; err != nil {
		return found
	}
	defer a.Close()
	if a.Cluster() != clusterID {
		found.err = errors.New("it is that of another cluster")
		return found
	}
	head, err := a.Head(ctx)
	return archived{found.location, cluster.LogEnd{Term: head.Newest.Term, Index: head.Newest.Index, Written: head.Newest.Time}, err}
}
