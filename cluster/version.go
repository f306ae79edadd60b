package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Nodes of two releases work in one cluster while it is upgraded node by node. What they
// say to each other, and what applying the log does, follows the version in force
// (raftlog.Version), which the database file keeps and operators know as the format. The leader
// raises it when every member knows the next one and a rehearsal of the upgrade has worked. Up to
// then each node can go back to the older release, and from then on that release is refused.
//
// That holds for the last release. Nodes of earlier ones are refused from the start, and no client is served in their
// formats. So the leader raises such a format to that of the last release without waiting for members that are down.

// Upgrader brings the databases of an older release up to this one.
type Upgrader interface {
	// Rehearse tells why Upgrade would fail. It changes nothing.
	Rehearse(ctx context.Context) error
	// Upgrade has the log take the entries that are needed, and tells whether there were any.
	Upgrade(ctx context.Context, apply func(*raftlog.Entry) error) (upgraded bool, err error)
	// Pending tells whether the databases of this node still are those of an older release.
	Pending(ctx context.Context) bool
}

const (
	upgradeRetry = 15 * time.Second // after an upgrade has failed: an attempt reads all databases
	upgradeWait  = 20 * time.Second
	upgradePoll  = 100 * time.Millisecond
)

// errNotYet is within the errors of an upgrade that only has to wait.
var errNotYet = errors.New("the upgrade has to wait")

// encode writes an entry so that all members can read it.
func (n *Node) encode(e *raftlog.Entry) []byte {
	return raftlog.EncodeEntryAs(n.cfg.Machine.Version(), e)
}

// upgrade is the leader's work until the cluster and its databases have all that this release knows.
func (n *Node) upgrade(ctx context.Context) {
	before := n.cfg.Machine.Version()
	for reported := ""; ; {
		message, err := "the upgrade fails: the format stays, and the older release can still open the data", n.raiseVersion(ctx)
		if err == nil {
			message, err = "the system catalogs stay those of an older release for now", n.upgradeCatalogs(ctx, before < n.cfg.Knows)
		}
		if err == nil || ctx.Err() != nil {
			return
		}
		pause := upgradeRetry
		if errors.Is(err, errNotYet) {
			pause = n.cfg.Timing.Heartbeat
			n.log.Debug("not upgraded yet", "err", err)
		} else if err.Error() != reported {
			reported = err.Error()
			n.log.Error(message, "err", err)
		}
		if !sleep(ctx, pause) {
			return
		}
	}
}

// raiseVersion puts the newest version in force that all members know. It returns nil when that is
// the newest that this node knows.
func (n *Node) raiseVersion(ctx context.Context) error {
	for n.cfg.Machine.Version() < n.cfg.Knows {
		next, err := n.nextVersion(ctx)
		if err == nil && n.cfg.Upgrader != nil {
			if err = n.cfg.Upgrader.Rehearse(ctx); err == nil { // which may have taken long
				next, err = n.nextVersion(ctx)
			}
		}
		if err != nil {
			return err
		}
		if _, err := n.applyControl(raftlog.OpRaiseVersion, types.IntValue(int64(next))); err != nil {
			return fmt.Errorf("%w: %w", errNotYet, err)
		}
		n.log.Info("all nodes know a newer version: it is in force", "version", next)
	}
	return nil
}

// nextVersion returns the version that can be put in force now.
func (n *Node) nextVersion(ctx context.Context) (raftlog.Version, error) {
	inForce := n.cfg.Machine.Version()
	next, err := n.knownToAll(ctx, inForce+1)
	if err != nil && !inForce.Writable() {
		return raftlog.LastReleased, nil
	}
	return next, err
}

// ErrOldFormat refuses a write before the leader has raised the format.
var ErrOldFormat = pgerr.New(pgerr.CannotConnectNow, "the cluster still has the format of a release before 0.3.0, or this node has not caught up").
	WithHint("Try again in a moment. If the upgrade fails, the log of the leader says why.")

// awaitWritable returns when this release can write entries in the format that is in force.
func (n *Node) awaitWritable(w patience) error {
	for !n.cfg.Machine.Version().Writable() {
		if w.err() != nil || !sleep(n.group.ctx, leadRetry) {
			return cmp.Or(w.ctx.Err(), error(ErrOldFormat))
		}
	}
	return nil
}

// knownToAll returns the newest version that all members know, unless it is before atLeast.
func (n *Node) knownToAll(ctx context.Context, atLeast raftlog.Version) (raftlog.Version, error) {
	next := n.cfg.Knows
	for _, s := range n.Servers() {
		i, err := n.infoOf(ctx, s)
		if err != nil || i.Knows < atLeast { // who does not answer may come back with the older release
			return 0, fmt.Errorf("%w for node %s", errNotYet, s.ID)
		}
		next = min(next, i.Knows)
	}
	return next, nil
}

// upgradeCatalogs gives the databases what this release's system catalogs have. If they needed anything, or the format has just
// been raised, it tells the log that the upgrade is complete.
func (n *Node) upgradeCatalogs(ctx context.Context, raised bool) error {
	if n.cfg.Upgrader == nil {
		return nil
	}
	upgraded, err := n.cfg.Upgrader.Upgrade(ctx, func(e *raftlog.Entry) error {
		switch o := n.proposals.packer.apply([]*proposal{newProposal(n.encode(e))})[0]; {
		case o.err != nil:
			return fmt.Errorf("%w: %w", errNotYet, o.err)
		case o.result.Status == raftlog.SchemaChanged:
			return fmt.Errorf("%w: the schema has changed meanwhile", errNotYet)
		case o.result.Err != nil:
			return o.result.Err
		case o.result.Status != raftlog.Applied:
			return statusError(&o.result)
		}
		return nil
	})
	if (upgraded || raised) && err == nil {
		n.log.Info("the system catalogs are those of this release")
	}
	return err
}

// AwaitUpgrade waits while an upgrade is under way: all members have this release, and the databases
// do not yet. It gives up after upgradeWait, since the node serves clients in the format of the last release, too.
func (n *Node) AwaitUpgrade(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, upgradeWait)
	defer cancel()
	for n.cfg.Upgrader != nil && (n.cfg.Machine.Version() < n.cfg.Knows || n.cfg.Upgrader.Pending(ctx)) {
		if _, err := n.knownToAll(ctx, n.cfg.Knows); err != nil || !sleep(ctx, upgradePoll) {
			return
		}
	}
}

// checkKnows refuses a node that asks to join and could not read the log.
func (n *Node) checkKnows(i Info) error {
	err := release{name: i.Version, commit: i.Revision, knows: i.Knows}.check(i.ID, n.release())
	if err != nil {
		n.peers.refusals.warn(messageRefusing, i.ID, err)
	}
	return err
}
