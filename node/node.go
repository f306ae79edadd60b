package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"polyreme/cluster"
	"polyreme/cluster/trust"
	"polyreme/console"
	"polyreme/pgsql/builtin"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/raftlog/durable"
	"polyreme/service/archiver"
	"polyreme/service/database"
	"polyreme/service/jobs"
	"polyreme/session"
	"polyreme/session/login"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/txn/plans"
)

const (
	joinProbe       = 3 * time.Second  // for one address of --join to answer
	drainLimit      = 15 * time.Second // for statements to finish at a stop
	releaseLimit    = 2 * time.Second  // for advisory locks to be released at a stop
	handOverLimit   = 5 * time.Second  // for the leadership to move at a stop
	brokenLimit     = time.Second      // for statements to finish on a node that cannot go on
	cancelMethod    = 200              // of the peer port: a CancelRequest for another node
	reportMethod    = 206              // of the peer port: what the console shows of a node
	authorityMethod = 220              // of the peer port: the roots of the cluster, at a rotation
)

// Node is a running server.
type Node struct {
	config   Config
	files    int // most open files
	clients  int // most clients at the same time
	log      *slog.Logger
	lock     *raftlog.DirLock
	identity *identity

	ports ports

	snapshots *snapshot.Store
	store     *databases.Machine // nil on a witness
	raftLog   *raftlog.Store
	cluster   *cluster.Node
	sessions  *session.Manager               // nil on a witness
	catalogs  atomic.Pointer[plans.Catalogs] // of the first database; raft runs before they are there
	keeper    *trust.Keeper                  // nil without TLS
	demotable *demotable                     // is the cluster for its databases; nil on a witness
	gate      *login.Gate
	serves    atomic.Bool
	sql       *pgwire.Server
	http      *http.Server
	console   *console.Console
	metrics   *metrics
	// applyErrors counts the internal errors that the state machines have survived.
	applyErrors atomic.Uint64
	history     history
	archiver    *archiver.Archiver // nil on a witness
	jobs        *jobs.Scheduler    // nil on a witness and on a standby

	longRequests chan struct{} // one for each backup or restore that is being served

	running  sync.WaitGroup // servers, the locks' client and the join
	stopWork context.CancelFunc
	end      end
}

// ports are what a node listens on.
type ports struct {
	sql, peer, http net.Listener
	socket          net.Listener // nil for none
}

// end is why and how a node ends.
type end struct {
	failed chan error    // receives why the node cannot go on
	broken atomic.Bool   // something was sent to failed
	rejoin chan []string // receives the addresses of a cluster to join after all data was dropped
	once   sync.Once     // closes the node
	err    error         // of that
}

// Run runs a node until ctx ends, which drains it, or until it fails.
func Run(ctx context.Context, config Config) error {
	if config.StandbyOf != "" {
		return runStandby(ctx, config)
	}
	if err := leaveFormat1(ctx, config); err != nil || ctx.Err() != nil {
		return err
	}
	if err := Form(ctx, config); ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	for {
		n, err := Open(config)
		if errors.Is(err, raftlog.ErrDamaged) {
			if err = heal(config, err); err == nil {
				continue
			}
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			n.log.Info("told to stop", "why", context.Cause(ctx))
			config.Supervisor.report(Stopping, "stopping")
			return n.Close()
		case err := <-n.end.failed:
			config.Supervisor.report(Waiting, "out of service: "+err.Error())
			n.Close()
			if errors.Is(err, raftlog.ErrDamaged) {
				err = heal(config, err)
			}
			if err != nil {
				return err
			}
		case config.Join = <-n.end.rejoin:
			if err := errors.Join(n.Close(), wipe(config.DataDir)); err != nil {
				return err
			}
		}
	}
}

// Open starts a node. It returns when the node serves; it may still be joining
// its cluster.
func Open(config Config) (*Node, error) {
	if err := config.check(); err != nil {
		return nil, err
	}
	n := &Node{config: config, log: config.Logger}
	n.end.failed, n.end.rejoin = make(chan error, 1), make(chan []string, 1)
	if err := n.open(); err != nil {
		n.Abort() // there is nobody to wait for
		return nil, err
	}
	return n, nil
}

func (n *Node) open() error {
	if err := n.run(n.planFiles, n.listen, n.listenLocally, n.openDir); err != nil {
		return err
	}
	if n.identity.Forming != nil {
		return errForming
	}
	return n.run(n.openData, n.openCluster, n.openServers, n.serve)
}

// run takes steps until one fails.
func (*Node) run(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// listen binds all ports.
func (n *Node) listen() error {
	for _, l := range []struct {
		flag     string
		addr     string
		listener *net.Listener
	}{
		{"--sql-addr", n.config.SQLAddr, &n.ports.sql},
		{"--peer-addr", n.config.PeerAddr, &n.ports.peer},
		{"--http-addr", n.config.HTTPAddr, &n.ports.http},
	} {
		var err error
		*l.listener, err = n.config.Network.Listen(l.addr)
		if errors.Is(err, syscall.EADDRINUSE) {
			return fmt.Errorf("address %s is in use by another program: stop that, or choose another address with %s", l.addr, l.flag)
		}
		if err != nil {
			return fmt.Errorf("listen on %s (%s): %w", l.addr, l.flag, err)
		}
	}
	return nil
}

// openDir takes the data directory: its lock and its identity. A directory
// that is new is written to only when nothing else can be wrong.
func (n *Node) openDir() error {
	dir := n.config.DataDir
	err := n.config.unlock()
	if err != nil {
		return err
	}
	if n.identity, err = loadIdentity(dir); err != nil {
		return err
	}
	if n.identity != nil && len(n.identity.Joining) > 0 && len(n.config.Join) > 0 {
		n.identity.Joining = n.config.Join // the cluster may have moved since the last attempt
	}
	fresh := n.identity == nil
	if fresh {
		if n.identity, err = n.firstIdentity(); err != nil {
			return err
		}
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("create data directory: %w", err)
		}
	}
	if n.lock, err = lockToRun(dir); err != nil {
		return err
	}
	if fresh {
		return n.identity.save(dir)
	}
	if err := n.checkKind(); err != nil {
		return err
	}
	if err := n.identity.finishFounding(dir, n.config.key); err != nil {
		return err
	}
	return errors.Join(n.secure(), n.identity.setAside(dir))
}

// lockToRun takes the lock of a data directory for a node that starts.
func lockToRun(dir string) (*raftlog.DirLock, error) {
	lock, err := raftlog.LockDir(dir)
	if errors.Is(err, raftlog.ErrLocked) {
		err = fmt.Errorf("data directory %s is in use by another process: stop that process or choose another --data directory", dir)
	}
	return lock, err
}

// isFixture tells whether a name in a data directory is that of something which a new node may find there.
func isFixture(name string) bool {
	return slices.Contains([]string{"lock", "lost+found", trust.Dir, dataKeyFile, encryptingDir}, name)
}

// firstIdentity returns that of a new node. One that joins knows its cluster before it gets any data, and so takes
// them to no other.
func (n *Node) firstIdentity() (id *identity, err error) {
	if err := cmp.Or(checkEmpty(n.config.DataDir), n.config.checkFounder()); err != nil {
		return nil, err
	}
	if err := n.secure(); err != nil {
		return nil, err
	}
	id = newIdentity(n.config.Join)
	switch id.Witness = n.config.Witness; {
	case n.config.StandbyOf != "":
		id.Cluster, id.Standby = "", &following{}
	case n.config.BootstrapExpect > 0 && (n.config.NonVoter || id.Witness):
		id.Forming = &forming{}
	case n.config.BootstrapExpect > 0:
		id.Forming = &forming{Backs: id.ID}
	case len(id.Joining) > 0:
		id.Cluster, err = n.probe(id.Joining)
	}
	return id, err
}

// checkEmpty refuses to put a new node into a directory of something else.
func checkEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read data directory: %w", err)
	}
	if _, err := os.Stat(filepath.Join(dir, restoringFile)); err == nil {
		return fmt.Errorf("a restore has not come to its end in %s: run it again", dir)
	}
	for _, e := range entries {
		if !isFixture(e.Name()) {
			return fmt.Errorf("data directory %s holds other files (%s) but no node: choose an empty directory with --data", dir, e.Name())
		}
	}
	return nil
}

// probe makes sure that somebody answers at one of the addresses to join, and returns the id of its cluster.
func (n *Node) probe(join []string) (string, error) {
	var failures []string
	for _, addr := range n.config.expand(join) {
		ctx, done := context.WithTimeout(context.Background(), joinProbe)
		id, err := cluster.Probe(ctx, over(n.keeper, n.dialOther), addr, n.config.Knows)
		done()
		if err == nil {
			return id, nil
		}
		failures = append(failures, err.Error())
	}
	return "", fmt.Errorf("no node to join (%s): give the peer address of a running node of the cluster, which is its --peer-addr", strings.Join(failures, "; "))
}

// dialOther connects to another program than this one.
func (n *Node) dialOther(ctx context.Context, addr string) (net.Conn, error) {
	c, err := n.config.Network.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	there, port, err := net.SplitHostPort(c.RemoteAddr().String())
	here, _, err2 := net.SplitHostPort(c.LocalAddr().String())
	for _, l := range []net.Listener{n.ports.sql, n.ports.peer, n.ports.http} {
		if _, own, err3 := net.SplitHostPort(l.Addr().String()); errors.Join(err, err2, err3) == nil && there == here && port == own {
			c.Close()
			return nil, fmt.Errorf("%s is this node itself", addr)
		}
	}
	return c, nil
}

// openData opens what is on disk.
func (n *Node) openData() error {
	if n.config.Witness {
		return n.openWitnessData()
	}
	dir := n.config.DataDir
	var err error
	n.snapshots, err = snapshot.Open(snapshot.Config{
		Dir: dir, Database: filepath.Join(dir, sqlfsm.FileName), Key: n.config.key,
		Inspect: sqlfsm.Inspect, Stamp: sqlfsm.Stamp, Logger: n.log,
	})
	if err != nil {
		return err
	}
	if n.store, err = n.openMachine(); err != nil {
		return err
	}
	n.snapshots.Serve(n.store.OpenImage)
	return n.openLog(n.store.AppliedIndex(), n.store.First().AppliedIndex())
}

// openMachine opens the databases.
func (n *Node) openMachine() (*databases.Machine, error) {
	return databases.OpenWithin(func() sqlfsm.Config {
		return sqlfsm.Config{
			Dir: n.config.DataDir, Key: n.config.key, Logger: n.log, OnFatal: n.fatal, Knows: n.config.Knows, Readers: n.clients, Forgetful: n.config.Forgetful,
			Register: builtin.Register, Settings: replay.Settings, LoadSchema: new(replay.Schema).Load, DiskIsShort: n.diskIsShort,
			OnUnforeseen: func() { n.applyErrors.Add(1) },
		}
	}, n.spareFiles)
}

// openLog opens the log, and checks that it fits databases of which all have its entries up to one index, and the first up to another.
func (n *Node) openLog(all, first raftlog.Index) (err error) {
	dir := n.config.DataDir
	if err := checkLogPresent(dir, all); err != nil {
		return err
	}
	n.metrics = newMetrics(n)
	n.raftLog, err = raftlog.OpenStore(raftlog.StoreConfig{
		Dir: filepath.Join(dir, logDir), Logger: n.log, OnFatal: n.fatal, OnAppend: n.metrics.appended,
		SegmentBytes: n.config.LogSegmentBytes, Key: n.config.key,
	})
	if err != nil {
		return err
	}
	snapshotIndex := raftlog.Index(n.snapshots.LastIndex())
	if err := n.raftLog.DropBelow(snapshotIndex); err != nil {
		return err
	}
	return n.raftLog.CheckReaches(first, snapshotIndex)
}

// name is what operators call the node.
func (n *Node) name() string {
	if n.config.Name != "" {
		return n.config.Name
	}
	host, _ := os.Hostname()
	return host
}

// openCluster starts raft.
func (n *Node) openCluster() (err error) {
	c := cluster.Config{
		ID: n.identity.ID, Cluster: n.identity.Cluster, Seeds: n.config.Join, Knows: n.config.Knows, Logger: n.log,
		Listener: n.ports.peer, Dial: over(n.keeper, n.config.Network.Dial), Resolve: n.config.Network.Resolve,
		Advertise: advertised(n.config.AdvertisePeer, n.ports.peer),
		About:     cluster.About{Name: n.name(), Zone: n.config.Zone, Version: Version, Revision: Revision(), Note: n.identity.note(), HTTPAddr: n.ports.http.Addr().String(), Started: time.Now()},
		Log:       n.raftLog, Snapshots: n.snapshots,
		Bootstrap: len(n.identity.Joining) == 0, NonVoter: n.config.NonVoter, ReplaceAfter: n.config.ReplaceAfter, Witness: n.config.Witness,
		Replaces: n.identity.replaces(), Timing: n.config.Timing, Now: n.config.Now,
		Hooks: cluster.Hooks{OnFatal: n.fatal, Warnings: n.warnings, DiskIsShort: n.diskIsShort, Applied: n.metrics.applied},
	}
	if !c.Witness {
		c.FSM, c.Machine, c.Replica, c.SQLAddr = n.store, n.store, n.store, advertised(n.config.AdvertiseSQL, n.ports.sql)
		c.Genesis, c.Upgrader, c.Holders, c.Databases = n.genesis, database.Upgrader{Machine: n.store}, n.store.AdvisoryNodes, n.store.Databases
		c.Needed, c.Placement = n.archiveNeeds, n.placement
		if n.config.StateMachine != nil {
			c.FSM = n.config.StateMachine(c.FSM)
		}
	}
	n.cluster, err = cluster.Open(c)
	return err
}

// genesis returns the first entry of the log, unless the database has it.
func (n *Node) genesis() *raftlog.Entry {
	if n.store.First().SchemaVersion() != 0 {
		return nil
	}
	return replay.GenesisIn(time.Now(), n.config.Locale, n.config.Level)
}

// openServers makes what serves clients.
func (n *Node) openServers() error {
	config := pgwire.Config{Admit: refuseClient, Fault: n.fault, Logger: n.log, ConnectionsMax: n.clients, StrangersMax: strangersMax, Memory: n.config.Memory}
	if !n.config.Witness {
		n.demotable = &demotable{Node: n.cluster, node: n}
		n.cluster.Handle(quietMethod, n.demotable.answerQuiet)
		n.sessions = session.NewManager(session.Config{
			Databases: database.Open(database.Config{
				Cluster: n.demotable, Machine: n.store, Logger: n.log, Name: n.name(), Disk: n.disk, ClusterID: n.cluster.ClusterID,
				ReadOnly: func() bool { return n.demotable.demoted(context.Background()) },
			}),
			Gate: n.gate, Release: Version, Log: logFacts{n}, Dial: n.config.Network.Dial, ExtensionDir: n.config.ExtensionDir,
			Nodes: func(ctx context.Context) []cluster.NodeStatus { return n.cluster.Status(ctx).Nodes },
		})
		n.catalogs.Store(n.sessions.First.Catalogs)
		config.Sessions, config.Admit, config.CancelElsewhere = n.sessions, n.sessions.Admit, n.cancelElsewhere
		if err := n.openArchiver(); err != nil {
			return err
		}
	}
	if n.keeper != nil {
		config.TLS = n.clientTLS
		n.cluster.Handle(authorityMethod, n.takeAuthority)
	}
	n.sql = pgwire.NewServer(config)
	n.cluster.Handle(cancelMethod, n.cancelHere)
	n.cluster.Handle(reportMethod, n.serveReport)
	n.console = console.New(consoleNode{n})
	n.http = newHTTPServer(n.forOwnSite(n.withConsole(n.guarded(n.handler()))), n.log)
	n.serves.Store(true)
	n.cluster.RenewWarnings() // The first round may have come before the databases were open.
	return nil
}

// serve starts the SQL and HTTP servers, and the join if there is one to do.
func (n *Node) serve() error {
	for _, l := range []net.Listener{n.ports.sql, n.ports.socket} {
		if l == nil {
			continue
		}
		n.running.Go(func() {
			if err := n.sql.Serve(l); !errors.Is(err, net.ErrClosed) {
				n.fatal(fmt.Errorf("serve SQL: %w", err))
			}
		})
	}
	n.running.Go(func() {
		if err := n.http.Serve(n.ports.http); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			n.fatal(fmt.Errorf("serve HTTP: %w", err))
		}
	})
	ctx, stop := context.WithCancel(context.Background())
	n.stopWork = stop
	if !n.config.Witness {
		n.tendData(ctx)
	}
	n.running.Go(func() { n.watchRemoval(ctx) })
	n.running.Go(func() { n.keepMembers(ctx) })
	n.running.Go(func() { n.keepHistory(ctx) })
	n.running.Go(func() { n.reloadOnRequest(ctx) })
	n.running.Go(func() {
		if len(n.identity.Joining) > 0 {
			n.config.Supervisor.report(Waiting, "joining the cluster")
			n.join(ctx)
		}
		if !n.end.broken.Load() {
			n.reportReady(ctx)
		}
	})
	n.log.Info("node started", "node", n.identity.ID, "sql", n.ports.sql.Addr().String(),
		"peer", n.ports.peer.Addr().String(), "http", n.ports.http.Addr().String(), "data", n.config.DataDir,
		"release", Version, "commit", Revision())
	return nil
}

// tendData starts the work of a node that has the databases.
func (n *Node) tendData(ctx context.Context) {
	if n.keeper != nil && len(n.identity.Joining) == 0 {
		n.running.Go(func() { n.setPassword(ctx) })
	}
	n.running.Go(func() { n.tellSkipped(ctx) })
	n.running.Go(func() { n.archiver.Run(ctx) })
	n.jobs = jobs.Start(jobs.Config{Databases: n.sessions.Registry, Server: n.sql, Logger: n.log})
	if n.config.Archive != "" {
		n.running.Go(func() { n.setArchive(ctx) })
	}
	n.running.Go(func() { n.sessions.Catalog(ctx) }) // which logs it if nobody can be let in
}

// watchRemoval ends all clients when the node is not a member any more: what it has
// grows old, and it can write nothing.
func (n *Node) watchRemoval(ctx context.Context) {
	select {
	case <-n.cluster.Removed():
		n.sql.Retire(&pgerr.Error{
			Severity: "FATAL", Code: pgerr.AdminShutdown,
			Message: "terminating connection because this node was removed from the cluster",
			Hint:    "Connect to another node.",
		})
	case <-ctx.Done():
	}
}

// join makes the node a member of the cluster it was started to join.
func (n *Node) join(ctx context.Context) {
	if err := n.cluster.Join(ctx, n.identity.Joining); err != nil {
		if ctx.Err() == nil {
			n.fatal(err)
		}
		return
	}
	joined := *n.identity
	joined.Joining, joined.Cluster = nil, n.cluster.ClusterID()
	if err := joined.save(n.config.DataDir); err != nil {
		n.fatal(err)
		return
	}
	n.dropAside()
	select {
	case <-n.cluster.Removed():
	default:
		n.log.Info("joined the cluster", "node", n.identity.ID)
	}
}

// fatal ends the node; the first reason counts.
func (n *Node) fatal(err error) {
	n.end.broken.Store(true)
	select {
	case n.end.failed <- err:
	default:
	}
}

// fault returns why the node can no longer write its log or apply it, or nil.
func (n *Node) fault() error {
	if err := n.raftLog.Err(); err != nil || n.config.Witness {
		return err
	}
	return n.store.Fault()
}

// Close drains the node and closes everything. It is idempotent. The leadership goes
// first: the other nodes' clients do not notice then how long ours take. A node that
// cannot go on gives it up for good, and its clients have little time.
func (n *Node) Close() error {
	n.end.once.Do(func() {
		limit := drainLimit
		if n.end.broken.Load() {
			limit = brokenLimit
		}
		n.log.Info("stopping: running statements may finish", "within", limit)
		began := time.Now()
		n.resign()
		n.drain(max(limit-time.Since(began), brokenLimit))
		n.releaseLocks(releaseLimit)
		n.resign() // it may have become the leader again, where the others stop as well
		n.end.err = n.close()
		n.log.Info("stopped", "took", time.Since(began).Round(time.Millisecond))
	})
	return n.end.err
}

// Abort closes everything without waiting for statements and without handing
// the leadership over: what a crash leaves behind, but for the process.
func (n *Node) Abort() error {
	n.end.once.Do(func() {
		n.drain(0)
		n.releaseLocks(0)
		n.end.err = n.close()
	})
	return n.end.err
}

// drain ends the client connections: idle ones and those that wait for others at once,
// those whose statements run when these end, or at the limit.
func (n *Node) drain(limit time.Duration) {
	if n.sql == nil {
		return
	}
	ctx, done := context.WithTimeout(context.Background(), limit)
	defer done()
	if n.jobs != nil { // It needs its own session to record how the runs end.
		n.jobs.Close(limit * 2 / 3)
	}
	var waiting sync.WaitGroup
	if n.sessions != nil {
		waiting.Go(func() { n.sessions.EndWaiting(ctx) })
	}
	n.sql.Shutdown(ctx)
	done()
	waiting.Wait()
}

// releaseLocks ends what the sessions leave behind: their locks.
func (n *Node) releaseLocks(limit time.Duration) {
	ctx, done := context.WithTimeout(context.Background(), limit)
	defer done()
	if n.sessions != nil {
		n.sessions.Close(ctx)
	}

	if n.stopWork != nil {
		n.stopWork()
	}
}

// resign gives the leadership, if the node has it, to another one.
func (n *Node) resign() {
	if n.cluster == nil {
		return
	}
	ctx, done := context.WithTimeout(context.Background(), handOverLimit)
	defer done()
	if n.end.broken.Load() {
		n.cluster.Abdicate(ctx)
	} else if err := n.cluster.Resign(ctx); err != nil {
		n.log.Warn("leadership not handed over", "err", err)
	}
}

// Failed receives why the node cannot go on; its owner must close it then.
func (n *Node) Failed() <-chan error { return n.end.failed }

// Store returns the database of the node, for tests that compare nodes.
func (n *Node) Store() *databases.Machine { return n.store }

func (n *Node) close() error {
	var errs []error
	if n.http != nil {
		errs = append(errs, n.http.Close())
	}
	if n.console != nil {
		n.console.Close()
	}
	for _, l := range []net.Listener{n.ports.sql, n.ports.http, n.ports.socket} {
		if l != nil {
			l.Close() // closed already by its server, as a rule
		}
	}
	if n.cluster != nil {
		errs = append(errs, n.cluster.Close())
	} else if n.ports.peer != nil {
		n.ports.peer.Close()
	}
	n.running.Wait()
	for range cap(n.longRequests) {
		n.longRequests <- struct{}{}
	}
	if n.store != nil {
		errs = append(errs, n.store.Close())
	}
	if n.raftLog != nil {
		errs = append(errs, n.raftLog.Close())
	}
	if n.lock != nil {
		errs = append(errs, n.lock.Close())
	}
	return errors.Join(errs...)
}

// wipe removes the node from its data directory. The data key stays for the next one.
func wipe(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() == dataKeyFile {
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return fmt.Errorf("clear data directory: %w", err)
		}
	}
	return durable.SyncDir(dir)
}
