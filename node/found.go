package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"polyreme/cluster"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/snapshot"
	"polyreme/sqlfsm/databases"
)

// Founding a cluster on databases that exist
//
// A restore and the recovery from a lost majority both end with a cluster of one node, which has new ids for itself
// and for the cluster. The identity is the written plan. Each step is durable before the next, and safe to repeat:
//
//	decide   the new identity says "founding". The old node has ended with that: its cluster never meets
//	         these files again, and whoever finds the word takes the other steps, at the latest the next start
//	apply    the databases get the rest of the log, if there is one
//	detach   they forget the old cluster's clients and members (sqlfsm.Detach)
//	drop     the old log goes, all at once
//	begin    the databases are recorded as the snapshot, and an empty log follows it
//	settle   the identity is that of any node

// foundCluster makes a new cluster of one node, which others can join, of the databases in a data directory. The
// caller holds its lock, and has nothing in it open. It need not have an identity. If it has a log, all of that is
// applied first; else the databases must have their entries up to one index. Its CA stays, if it has one.
func foundCluster(dir string, key *atrest.Key) error {
	id := newIdentity(nil)
	id.Founding = true
	if err := id.save(dir); err != nil {
		return err
	}
	return id.finishFounding(dir, key)
}

// finishFounding takes the steps after the first, unless they have been taken.
func (id *identity) finishFounding(dir string, key *atrest.Key) error {
	if !id.Founding {
		return nil
	}
	if err := beginLog(dir, key, id.ID); err != nil {
		// Not to be healed: the others of which healing knows are another cluster now.
		return fmt.Errorf("found a new cluster in %s: %s", dir, err.Error())
	}
	id.Founding = false
	return id.save(dir)
}

// beginLog takes the steps from apply to begin.
func beginLog(dir string, key *atrest.Key, id string) error {
	if err := applyWholeLog(dir, key); err != nil {
		return err
	}
	meta, err := databases.Detach(dir, key, cluster.Alone(id), raftlog.Microseconds(time.Now()))
	if err != nil {
		return err
	}
	if err := dropLog(dir); err != nil {
		return err
	}
	if err := snapshot.Adopt(dir, meta); err != nil {
		return err
	}
	return raftlog.Begin(filepath.Join(dir, logDir), raftlog.Term(meta.Term))
}

// applyWholeLog applies the end of the log, too, of which the node does not know whether it is committed: the
// leader may have known, and told its client.
func applyWholeLog(dir string, key *atrest.Key) error {
	if _, err := os.Stat(filepath.Join(dir, logDir)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	n, err := openOffline(dir, key)
	if err != nil {
		return err
	}
	return errors.Join(n.store.ApplyRest(n.raftLog), n.close())
}

// openOffline opens the databases and the log of a data directory whose lock the caller holds, and nothing else.
func openOffline(dir string, key *atrest.Key) (*Node, error) {
	n := &Node{config: Config{DataDir: dir, key: key}}
	if err := n.config.check(); err != nil {
		return nil, err
	}
	n.log = n.config.Logger
	if err := n.run(n.planFiles, n.openData); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

// droppedLogDir is the name of the old log while it is being removed.
const droppedLogDir = logDir + ".dropped"

// dropLog removes the log, and what else tells of the old members.
func dropLog(dir string) error {
	dropped := filepath.Join(dir, droppedLogDir)
	if err := os.RemoveAll(dropped); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(dir, logDir), dropped); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, membersFile)), durable.SyncDir(dir)); err != nil {
		return err
	}
	return os.RemoveAll(dropped)
}
