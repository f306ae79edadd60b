package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"polyreme/cluster"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/archiver"
)

// Demoting a cluster
//
// A cluster that leaves its work to a standby has a record among its settings, and each node that has applied it refuses the
// writes of its clients. For a planned switch nothing may commit after the position that the standby is told. So the command
// then has every node apply the record and finish the writes that it had let through, and only then waits for the archive.

const (
	quietMethod = 222 // of the peer port: it is answered when the node lets no write through, and has none under way
	quietPoll   = 10 * time.Millisecond
)

var errDemoted = pgerr.New(pgerr.ReadOnlySQLTransaction, "this cluster is demoted, and takes no writes").
	WithHint("Connect to the cluster that has taken its place, or run polyreme cluster demote --undo.")

// demotable is the cluster as the databases of a node see it.
type demotable struct {
	*cluster.Node
	node    *Node
	writing atomic.Int64 // counts the writes that were let through, and are not decided yet
}

// ownChange marks the context of the change that sets or removes the record.
type ownChange struct{}

// demoted tells whether this node has applied the record. While its catalog cannot be read no client is served anyway.
func (d *demotable) demoted(ctx context.Context) bool {
	if !d.node.serves.Load() {
		return false
	}
	cat, err := d.node.sessions.First.Catalogs.Newest(context.WithoutCancel(ctx))
	return err == nil && settings.IsDemoted(cat.System, d.ClusterID())
}

func (d *demotable) Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	return d.letThrough(ctx, e, func() (raftlog.Result, raftlog.Index, error) { return d.Node.Propose(ctx, e) })
}

func (d *demotable) ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error) {
	return d.letThrough(ctx, e, func() (raftlog.Result, raftlog.Index, error) { return d.Node.ProposeWithin(ctx, e, limit) })
}

// letThrough counts a write before it looks for the record, so that answerQuiet misses none.
func (d *demotable) letThrough(ctx context.Context, e *raftlog.Entry, propose func() (raftlog.Result, raftlog.Index, error)) (raftlog.Result, raftlog.Index, error) {
	if !archiver.IsWrite(e) || ctx.Value(ownChange{}) != nil {
		return propose()
	}
	d.writing.Add(1)
	defer d.writing.Add(-1)
	if d.demoted(ctx) {
		return refuseEntry(errDemoted)
	}
	return propose()
}

// refuseEntry answers for an entry that is never sent to the log.
func refuseEntry(why *pgerr.Error) (raftlog.Result, raftlog.Index, error) {
	return raftlog.Result{}, 0, new(*why)
}

func (d *demotable) answerQuiet(ctx context.Context, _ []byte) ([]byte, error) {
	if err := d.node.awaitReady(ctx, false); err != nil {
		return nil, err
	} else if !d.demoted(ctx) {
		return nil, errors.New("the cluster is not demoted any more")
	}
	for d.writing.Load() > 0 {
		if !pause(ctx, quietPoll) {
			return nil, errors.New("a write of its clients is still under way")
		}
	}
	return nil, nil
}

// pause waits, and tells whether ctx goes on.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// setDemoted has the log take the record, or its removal.
func (n *Node) setDemoted(ctx context.Context, demoted bool) error {
	changes := false
	err := n.sessions.First.Change(context.WithValue(ctx, ownChange{}, true), func(s *catalog.Shared) bool {
		changes = settings.IsDemoted(s.System, n.cluster.ClusterID()) != demoted
		s.System = settings.WithDemotion(s.System, n.cluster.ClusterID(), demoted)
		return changes
	})
	if err == nil && changes {
		n.log.Warn("the cluster's role has changed", "demoted", demoted)
	}
	return err
}

// yield is archiver.Config.Yield.
func (n *Node) yield(ctx context.Context, confirm func(context.Context) (bool, error)) error {
	if n.demotable.demoted(ctx) {
		return nil
	}
	if promoted, err := confirm(ctx); !promoted { // An operator may have undone both.
		return err
	}
	return n.setDemoted(ctx, true)
}

func (n *Node) postDemote(w http.ResponseWriter, r *http.Request) {
	ctx, done := context.WithTimeout(r.Context(), adminLimit)
	defer done()
	if asked := r.URL.Query(); asked.Has("undo") {
		err := n.archiver.TakeBack(ctx, asked.Has("force"))
		if err != nil && asked.Has("force") {
			n.log.Warn("the archive may still say that this cluster is demoted", "err", err)
		}
		if err == nil || asked.Has("force") {
			err = n.setDemoted(ctx, false)
		}
		if err != nil {
			fail(w, http.StatusConflict, err)
			return
		}
		writeJSON(w, http.StatusOK, map[string]string{"result": "done"})
		return
	}
	if err := n.stopWrites(ctx); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	last, err := n.archiver.HandOver(ctx)
	if err != nil {
		fail(w, http.StatusConflict, fmt.Errorf("the cluster takes no writes, but its standby has not been told: %w: run the command again, or with --undo", err))
		return
	}
	writeJSON(w, http.StatusOK, last)
}

// stopWrites returns when no client can commit anything any more.
func (n *Node) stopWrites(ctx context.Context) error {
	nodes := n.cluster.Status(ctx).Nodes
	for _, other := range nodes {
		if other.Error != "" && !other.Witness {
			return fmt.Errorf("node %s does not answer: start or remove it, and run the command again", other.Name)
		}
	}
	if n.archiver.Status().Location == "" {
		return archiver.ErrNoArchive
	}
	if err := n.setDemoted(ctx, true); err != nil {
		return err
	}
	for _, other := range nodes {
		if other.Witness {
			continue
		}
		if _, err := n.cluster.Call(ctx, other.ID, quietMethod, nil); err != nil {
			return fmt.Errorf("node %s may still take writes: %w: run the command again, or with --undo", other.Name, err)
		}
	}
	return nil
}
