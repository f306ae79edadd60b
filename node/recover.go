package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
)

const (
	recoverList      = 20  // entries that are shown
	recoverTextBytes = 300 // of a statement
	showTextBytes    = 1 << 20
	checkSkippedWait = time.Minute
	checkSkippedNext = time.Second
)

// stoppedNode is the data directory of a node that does not run.
type stoppedNode struct {
	lock    *raftlog.DirLock
	log     *raftlog.Store
	applied raftlog.Index
}

// lockStopped takes the data directory of a node that does not run, and gets its key.
func (c *Config) lockStopped() (*identity, *raftlog.DirLock, error) {
	dir := c.DataDir
	id, err := loadIdentity(dir)
	if err != nil {
		return nil, nil, err
	}
	if id == nil {
		return nil, nil, fmt.Errorf("%s is not the data directory of a node", dir)
	}
	if c.key, err = c.Encryption.Key(dir); err != nil {
		return nil, nil, err
	}
	lock, err := raftlog.LockDir(dir)
	if errors.Is(err, raftlog.ErrLocked) {
		err = errors.New("the node runs: stop it first")
	} else if err == nil && c.key != nil {
		if err = c.Encryption.moveCopies(dir); err != nil {
			lock.Close()
		}
	}
	return id, lock, err
}

func openStopped(config Config) (*stoppedNode, error) {
	dir := config.DataDir
	id, lock, err := config.lockStopped()
	if err != nil {
		return nil, err
	}
	n := &stoppedNode{lock: lock}
	if id.Standby != nil {
		return nil, errors.Join(errors.New("this node is a standby, and has no log"), n.close())
	}
	meta, err := sqlfsm.Inspect(filepath.Join(dir, sqlfsm.FileName), config.key)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, errors.Join(err, n.close())
	}

	if n.log, err = raftlog.OpenStore(raftlog.StoreConfig{Dir: filepath.Join(dir, logDir), Key: config.key}); err != nil {
		return nil, errors.Join(err, n.close())
	}
	if first, err := n.log.FirstIndex(); err == nil && id.Witness { // it may still send any of its entries
		meta.Index = max(first, 1) - 1
	}
	if n.applied, err = databases.Applied(dir, config.key, raftlog.Index(meta.Index), n.log); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *stoppedNode) close() error {
	var err error
	if n.log != nil {
		err = n.log.Close()
	}
	return errors.Join(err, n.lock.Close())
}

// ListPending prints the entries that a stopped node has yet to apply: what kills it at
// each start is among the first.
func ListPending(config Config, out io.Writer) error {
	n, err := openStopped(config)
	if err != nil {
		return err
	}
	defer n.close()
	last, err := n.log.LastIndex()
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "The database has applied entry %d, the log ends at %d.\n", n.applied, last)
	shown := 0
	for i := n.applied + 1; uint64(i) <= last && shown < recoverList; i++ {
		e, err := n.log.Describe(i, recoverTextBytes, false)
		if err != nil {
			return err
		}
		if e.Command {
			fmt.Fprintf(out, "\n%s", e.Text)
			shown++
		}
	}
	return nil
}

// ShowEntry prints an entry of the log of a stopped node whole.
func ShowEntry(config Config, index raftlog.Index, out io.Writer) error {
	n, err := openStopped(config)
	if err != nil {
		return err
	}
	defer n.close()
	e, err := n.log.Describe(index, showTextBytes, true)
	if err != nil {
		return err
	}
	if !e.Command {
		e.Text = fmt.Sprintf("entry %d is raft's own: it changes no data\n", index)
	}
	_, err = io.WriteString(out, e.Text)
	return err
}

// SkipEntry takes an entry out of the log of a stopped node. Without its digest it only
// shows the entry and says what to do.
func SkipEntry(config Config, index raftlog.Index, digest string, out io.Writer) error {
	n, err := openStopped(config)
	if err != nil {
		return err
	}
	defer n.close()
	if index <= n.applied {
		return fmt.Errorf("this node has applied entry %d already (it is at %d), so there is nothing to skip. "+
			"If other nodes skip it, this one has other data than they: it will find that when it runs, and copy theirs", index, n.applied)
	}
	e, err := n.log.Describe(index, recoverTextBytes, false)
	if err != nil {
		return err
	}
	if !e.Command {
		return fmt.Errorf("entry %d is raft's own: it changes no data and cannot be skipped", index)
	}
	if digest == "" {
		fmt.Fprintf(out, "%s\nNothing is changed yet. To take this entry out, with all transactions in it, stop all nodes\n"+
			"and run this on each, with its own --data, before you start any:\n\n"+
			"  polyreme recover --data %s --skip-entry %d --confirm %s\n", e.Text, shellWord(config.DataDir), index, e.Digest)
		return nil
	}
	if err := n.log.Skip(index, digest); err != nil {
		return err
	}
	fmt.Fprintf(out, "Entry %d is skipped on this node. Do the same on all others before you start any.\n", index)
	return nil
}

// tellSkipped tells the other nodes what this one has skipped, once after each start.
func (n *Node) tellSkipped(ctx context.Context) {
	for {
		err := n.proposeSkipped(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		n.log.Debug("skipped entries not compared", "err", err)
		select {
		case <-time.After(checkSkippedNext):
		case <-ctx.Done():
			return
		}
	}
}

func (n *Node) proposeSkipped(ctx context.Context) error {
	ctx, done := context.WithTimeout(ctx, checkSkippedWait)
	defer done()
	index, err := n.cluster.ReadIndex(ctx)
	if err != nil {
		return err
	}
	if err := n.store.WaitApplied(ctx, index); err != nil {
		return err
	}
	e, err := n.store.First().CheckSkipped(ctx)
	if err != nil || e == nil {
		return err
	}
	e.Moment.Time = raftlog.Microseconds(time.Now())
	result, _, err := n.cluster.Propose(ctx, e)
	if err == nil && result.Status != raftlog.Applied {
		err = fmt.Errorf("status %v", result.Status)
	}
	return err
}
