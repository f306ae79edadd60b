package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"polyreme/archive"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
)

const (
	shipPeriod = time.Second
	retryPause = time.Second
	lastLimit  = 2 * time.Second // for the last writes to be archived when a worker stops
)

// worker writes the archive while its node has the seat.
type worker struct {
	node     *Archiver
	location string
	report   report
	cancel   context.CancelFunc
	running  sync.WaitGroup
}

// startWorker goes on from the status that the last one has left, with its trouble.
func startWorker(ctx context.Context, a *Archiver, from Status) *worker {
	from.Node, from.Key, from.CutOff = a.config.Name, a.key, nil
	w := &worker{node: a, location: from.Location, report: report{log: a.config.Logger, failures: &a.failures, now: from}}
	w.report.troubles[logJob] = trouble{text: from.Error, since: from.FailingSince}
	ctx, w.cancel = context.WithCancel(ctx)
	a.config.Logger.Info("this node writes the archive", "archive", w.location)
	w.running.Go(func() {
		for ok := true; ok; ok = sleep(ctx, retryPause) {
			w.report.tell(ctx, logJob, w.work(ctx))
		}
	})
	return w
}

func (w *worker) stop() {
	w.cancel()
	w.running.Wait()
}

// work opens the archive, and writes it until ctx ends or it has to be opened anew.
func (w *worker) work(ctx context.Context) error {
	a, err := w.open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	head, err := a.Head(ctx)
	if err != nil {
		return err
	}
	if err := w.checkHistory(ctx, head); err != nil {
		return err
	}
	chores, err := newChores(ctx, w, a, head)
	if err != nil {
		return err
	}
	log := newShipper(w, a, head)
	chores.log = log
	var running sync.WaitGroup
	defer running.Wait()
	ctx, end := context.WithCancel(ctx)
	defer end()
	running.Go(func() {
		defer end()
		chores.run(ctx)
	})
	running.Go(func() {
		defer end()
		newKeeper(w, a).run(ctx)
	})
	running.Go(func() { w.merge(ctx, a) })
	running.Go(func() { w.mirror(ctx, a) })
	for tick := time.NewTicker(shipPeriod); ctx.Err() == nil; {
		w.heed(ctx, a)
		w.report.tell(ctx, logJob, log.ship(ctx, 0))
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
	last, done := context.WithTimeout(context.WithoutCancel(ctx), lastLimit)
	defer done()
	return log.ship(last, 0)
}

// open opens the archive that the cluster has, or begins one if its location is new. Nothing is written there before the log
// has its id. So no node begins a second archive in a mount point without its disk, or in a directory that is not shared.
func (w *worker) open(ctx context.Context) (*archive.Archive, error) {
	c := &w.node.config
	if _, err := catchUp(ctx, c.Cluster); err != nil {
		return nil, err
	}
	p := w.node.policy(ctx)
	if p.location != w.location {
		return nil, errSettingChanged
	}
	var a *archive.Archive
	var err error
	if p.id == settings.NewArchive {
		w.report.update(func(s *Status) { *s = Status{Location: s.Location, Node: s.Node, Key: s.Key} }) // one of release 0.2.0 has no id to tell it by
		a, err = archive.OpenOrBegin(ctx, c.Cluster.ClusterID(), w.location, w.node.options(w.location))
	} else {
		a, err = w.node.openOwn(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	if a.ID() != p.id {
		if err := w.record(ctx, p, a.ID()); err != nil {
			a.Close()
			return nil, err
		}
	}
	w.report.update(func(s *Status) { s.ID = a.ID() })
	return a, nil
}

var errSettingChanged = errors.New("the setting has changed while the archive was opened")

// record has the log take the id of the archive, unless the settings have changed since they were read.
func (w *worker) record(ctx context.Context, read policy, id string) error {
	c, unchanged := &w.node.config, false
	err := c.Change(ctx, func(s *catalog.Shared) bool {
		if unchanged = s.Setting(settings.Archive) == read.location && settings.ArchiveID(s.System) == read.id; unchanged {
			s.System = settings.WithArchiveID(s.System, id)
		}
		return unchanged
	})
	if err != nil {
		return fmt.Errorf("record the id of the archive: %w", err)
	} else if !unchanged {
		return errSettingChanged
	}
	_, err = catchUp(ctx, c.Cluster)
	return err
}

// rebuild notes damage that may spoil the newest moment. The archive is not sound until a new full state is there.
func (w *worker) rebuild(cause error) {
	w.node.failures.Add(1)
	w.node.config.Logger.Error("the archive is damaged: a new full base backup follows", "err", cause)
	w.report.update(func(s *Status) {
		s.Rebuilding, s.Covered = cause.Error(), 0
		if d, is := errors.AsType[*archive.Damage](cause); is && !slices.Contains(s.Suspects, d.Object) {
			s.Suspects = append(slices.Clone(s.Suspects), d.Object)
		}
	})
	w.node.surveyIsDue.Store(true)
}

// checkHistory refuses an archive that has entries which this cluster has not. Its nodes have been put back to an older copy
// of their directories then, and two histories under one id would spoil each other.
func (w *worker) checkHistory(ctx context.Context, head archive.Head) error {
	c := &w.node.config
	committed, err := catchUp(ctx, c.Cluster)
	if err != nil {
		return err
	}
	end := head.LogEnd.Later(head.Newest)
	own, err := c.Log.Command(end.Index)
	var batch raftlog.Batch
	later := end.Index == head.LogEnd.Index && batch.Decode(own.Data) == nil && raftlog.Time(batch.Clock).After(head.LogEnd.Time)
	if end.Index > committed || err == nil && (own.Term != end.Term || later) {
		return fmt.Errorf("the archive at %s has a log position %d that this cluster does not have, as if its data were an older copy: choose a new location", w.location, end.Index)
	}
	return nil
}
