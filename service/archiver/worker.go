package archiver

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"polyreme/archive"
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
	from.Node, from.Key = a.config.Name, a.key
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
	log := newShipper(w, a, head)
	chores, err := newChores(ctx, w, a, log, head)
	if err != nil {
		return err
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, end := context.WithCancel(ctx)
	defer end()
	running.Go(func() {
		defer end()
		chores.run(ctx)
	})
	running.Go(func() { w.expire(ctx, a) })
	for tick := time.NewTicker(shipPeriod); ctx.Err() == nil; {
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

// open begins no archive in the place of one that the cluster is known to have had: that may be a mount point without its disk.
func (w *worker) open(ctx context.Context) (*archive.Archive, error) {
	c := &w.node.config
	if w.report.status().Newest.Index > 0 {
		a, err := archive.Open(ctx, w.location, c.Options)
		if errors.Is(err, archive.ErrNone) {
			return nil, fmt.Errorf("the archive at %s is gone: bring it back, or give %s a new location", w.location, settings.Archive)
		} else if err != nil {
			return nil, err
		}
		a.Close()
	}
	return archive.OpenFor(ctx, c.Cluster.ClusterID(), w.location, c.Options)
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
		return fmt.Errorf("the archive at %s has an entry %d that this cluster does not have, as if its data were an older copy: choose a new location", w.location, end.Index)
	}
	return nil
}
