package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"polyreme/cluster"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// Healing
//
// A node whose files are damaged (raftlog.ErrDamaged) stops. Run then mends the data
// directory, in the first of these ways that is safe, and opens the node again:
//
//	from the log       the log is sound and begins with the first entry: the database is
//	                   removed, and made again from it
//	from the database  the log was closed and the database has all that it held: the
//	                   log begins anew behind the database, as behind a snapshot
//	                   (so does a damaged record of the snapshot)
//	from the others    the node joins its cluster as a new one, which copies the
//	                   database. The old one, which has forgotten entries that it may have
//	                   acknowledged, neither votes nor leads any more: the leader removes it
//	                   before it adds the new one (Raft §4.2; a lost log breaks §5.4)
//
// The damaged files are kept aside until the new node is a member: should the others have
// lost their data too, they are what there is.

const (
	asideDir      = "damaged"
	membersFile   = "members"
	membersPeriod = 2 * time.Second
	healsMax      = 3 // within healPeriod: more often the disk is at fault
	healPeriod    = time.Hour
	leaderLimit   = time.Minute // for the others to elect a leader
)

// repair is what a node remembers of the last time that it was healed.
type repair struct {
	When   time.Time `json:"when"`
	Why    string    `json:"why"`
	Former string    `json:"former,omitempty"` // id of the node that this one replaces
	Often  int       `json:"often"`            // within healPeriod of each other
	Total  int       `json:"total"`
	// Aside is set until the files of the former node are out of the way.
	Aside bool `json:"aside,omitempty"`
}

// replaces returns the id of the node in whose place this one comes, or "".
func (id *identity) replaces() string {
	if id.Repair == nil {
		return ""
	}
	return id.Repair.Former
}

// heals tells how often the node was healed.
func (id *identity) heals() uint64 {
	if id.Repair == nil {
		return 0
	}
	return uint64(id.Repair.Total)
}

// note says for the cluster's status that the node was healed, or "".
func (id *identity) note() string {
	if id.Repair == nil {
		return ""
	}
	return fmt.Sprintf("healed at %s: %s", id.Repair.When.Format(time.RFC3339), id.Repair.Why)
}

// heal mends the data directory of a node that has stopped because of damage. It
// returns nil when the node can be opened again, or else what its operator is to do.
func heal(config Config, damage error) error {
	dir := config.DataDir
	lock, err := raftlog.LockDir(dir)
	if err != nil {
		return errors.Join(damage, err)
	}
	defer lock.Close()
	id, err := loadIdentity(dir)
	if err != nil || id == nil {
		return errors.Join(damage, err)
	}
	if config.key, err = config.Encryption.Key(dir); err != nil {
		return errors.Join(damage, err)
	}
	note := repair{When: time.Now().UTC(), Why: damage.Error(), Often: 1, Total: 1}
	if last := id.Repair; last != nil {
		note.Total += last.Total
		if note.When.Sub(last.When).Abs() < healPeriod {
			note.Often += last.Often
		}
	}
	if note.Often > healsMax {
		return fmt.Errorf("%w: this is the damage number %d within %v, so the disk or the memory of this machine is at fault. "+
			"Let the node join again from another machine", damage, note.Often, healPeriod)
	}
	config.Logger.Error("this node's data are damaged: it is out of service until they are healed", "err", damage)
	how := ""
	if !errors.Is(damage, raftlog.ErrDiverged) {
		if how, err = healAlone(dir, config.key); err != nil {
			return errors.Join(damage, err)
		}
	}
	if how == "" {
		members := knownMembers(id, config)
		if len(members) == 0 {
			return fmt.Errorf("%w. No other node is known that has a copy: restore the directory %s from a backup, "+
				"or, if there are other nodes, give the address of one with --join", damage, dir)
		}
		if err := findLeader(config, members); err != nil {
			return fmt.Errorf("%w. It cannot be replaced, for %w: nothing was changed. Start it again when they have one", damage, err)
		}
		note.Former, note.Aside = id.ID, true
		former := id
		id = newIdentity(members)
		id.Cluster, id.Witness = former.Cluster, former.Witness
		how = "from the other nodes"
	}
	id.Repair = &note
	if err := id.save(dir); err != nil {
		return errors.Join(damage, err)
	}
	config.Logger.Warn("damaged data are replaced", "how", how, "node", id.ID)
	return nil
}

// findLeader makes sure that the others can do without this node.
func findLeader(config Config, members []string) error {
	ctx, done := context.WithTimeout(context.Background(), leaderLimit)
	defer done()
	if err := config.check(); err != nil {
		return err
	}
	k, err := config.keeper()
	if err != nil {
		return err
	}
	return cluster.FindLeader(ctx, over(k, config.Network.Dial), config.expand(members))
}

// healAlone mends what a directory can without others, and says how; "" where it
// cannot.
func healAlone(dir string, key *atrest.Key) (how string, err error) {
	log, database := filepath.Join(dir, logDir), filepath.Join(dir, sqlfsm.FileName)
	state, logErr := raftlog.Examine(log)
	recorded, recordErr := snapshot.Recorded(dir)
	if logErr == nil && recordErr == nil && !recorded && state.First == 1 {
		return "the database from the log", dropDatabases(dir)
	}
	if _, err := os.Stat(databases.OthersDir(dir)); err == nil { // without the log nobody knows what each lacks
		return "", nil
	}
	meta, err := sqlfsm.Inspect(database, key)
	if err != nil || len(meta.Configuration.Servers) == 0 {
		return "", nil
	}
	index := raftlog.Index(meta.Index)
	switch {
	case logErr == nil && errors.Is(recordErr, raftlog.ErrDamaged) && state.First <= index+1:
		how = "the snapshot's record from the database"
	case errors.Is(logErr, raftlog.ErrDamaged) && state.Closed && state.Reached <= index:
		how = "the log from the database"
	default:
		return "", nil
	}
	if err := errors.Join(sqlfsm.Stamp(database, key, meta), snapshot.Adopt(dir, meta)); err != nil || logErr == nil {
		return how, err
	}
	return how, raftlog.Empty(log)
}

// dropDatabases removes those of a data directory.
func dropDatabases(dir string) error {
	for _, suffix := range []string{"-wal", "-shm", sqlite.SumsSuffix, snapshot.OthersSuffix, ""} {
		if err := os.RemoveAll(filepath.Join(dir, sqlfsm.FileName+suffix)); err != nil {
			return err
		}
	}
	return durable.SyncDir(dir)
}

// knownMembers returns where others may be found.
func knownMembers(id *identity, config Config) []string {
	var found []string
	for _, addr := range slices.Concat(readMembers(config.DataDir), id.Joining, config.Join) {
		if !slices.Contains(found, addr) && addr != config.AdvertisePeer && addr != config.PeerAddr {
			found = append(found, addr)
		}
	}
	return found
}

// setAside moves the files of a former node out of the way.
func (id *identity) setAside(dir string) error {
	if id.Repair == nil || !id.Repair.Aside {
		return nil
	}
	aside := filepath.Join(dir, asideDir)
	if err := os.MkdirAll(aside, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if name := e.Name(); name != asideDir && name != identityFile && !isFixture(name) {
			target := filepath.Join(aside, name)
			if err := errors.Join(os.RemoveAll(target), os.Rename(filepath.Join(dir, name), target)); err != nil {
				return fmt.Errorf("set damaged files aside: %w", err)
			}
		}
	}
	if err := errors.Join(durable.SyncDir(aside), durable.SyncDir(dir)); err != nil {
		return err
	}
	id.Repair.Aside = false
	return id.save(dir)
}

// dropAside removes what setAside kept: the cluster has given this node a copy.
func (n *Node) dropAside() {
	if err := os.RemoveAll(filepath.Join(n.config.DataDir, asideDir)); err != nil {
		n.log.Warn("damaged files not removed", "err", err)
	}
}

// keepMembers keeps the addresses of the other members in a file, for the day when
// nothing else of the directory can be read.
func (n *Node) keepMembers(ctx context.Context) {
	path := filepath.Join(n.config.DataDir, membersFile)
	kept := readMembers(n.config.DataDir)
	tick := time.NewTicker(membersPeriod)
	defer tick.Stop()
	for {
		members := n.cluster.Peers()
		slices.Sort(members)
		if len(members) > 0 && !slices.Equal(members, kept) {
			if err := durable.WriteFile(path, []byte(strings.Join(members, "\n")+"\n")); err != nil {
				n.log.Warn("addresses of the members not kept", "err", err)
			}
			kept = members
		}
		if ctx.Err() != nil {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done(): // once more: the day may be this one
		}
	}
}

func readMembers(dir string) []string {
	data, err := os.ReadFile(filepath.Join(dir, membersFile))
	if err != nil {
		return nil // there were none, or the other sources have to do
	}
	return strings.Fields(string(data))
}
