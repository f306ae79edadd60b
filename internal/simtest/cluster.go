package simtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/archive/store"
	agreement "polyreme/cluster"
	"polyreme/internal/memnet"
	"polyreme/node"
	"polyreme/raftlog"
	"polyreme/service/diskspace"
	"polyreme/sqlfsm"
)

const (
	nodes = 3

	sqlPort, peerPort, httpPort = 5432, 7432, 8432

	clientHost   = "client"
	segmentBytes = 1 << 20
	diskReserve  = 16 << 20
	readyLimit   = 5 * time.Minute
	// holderSilence is short enough for nodes that are cut off to lose their locks.
	holderSilence = 2 * time.Second
)

// member is one node: its host, its directory and its present run.
type member struct {
	name string
	dir  string
	run  *node.Node // nil while it is down
	purpose

	knows raftlog.Version // of an older release, 0 for this one

	silencedUntil atomic.Int64 // the end of the last cut that may have taken the locks of its clients, in ns

	diskBytes atomic.Int64 // that its disk has for the first database and the reserve; 0 for no limit

	slow  atomic.Int64 // how long it is at what it applies at once, in ns
	hasty bool         // wrong on purpose: it shows what is not published
	wrong bool         // on purpose as well: it applies other values
}

// purpose says what a data directory is for, if not for a voter with data.
type purpose struct {
	witness      bool
	replaceAfter time.Duration // of a spare
}

// cluster is the nodes of a simulation. It lives inside a bubble.
type cluster struct {
	t        *testing.T
	net      *memnet.Network
	members  []*member
	log      *slog.Logger
	logBytes uint64        // after which a snapshot is taken and the log cut; 0 is the default
	latency  time.Duration // of a message between two nodes, but for disasters
	// adjust, if set, changes the configuration of each run of a member.
	adjust    func(*node.Config)
	wrapStore func(*member, store.Store) store.Store // of the archive; nil leaves it as it is
	now       func(*member) time.Time                // the time of day that a member's clock shows; nil for the right one
}

// hostNetwork is a host of memnet as a node wants it.
type hostNetwork struct{ host *memnet.Host }

func (h hostNetwork) Listen(addr string) (net.Listener, error) {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	return h.host.Listen(n)
}

func (h hostNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return h.host.Dial(ctx, addr)
}

func (h hostNetwork) Resolve(_ context.Context, host string) ([]string, error) {
	return []string{host}, nil
}

// newCluster prepares n members whose data is in dir, one folder each.
func newCluster(t *testing.T, dir string, n int) *cluster {
	c := &cluster{t: t, net: memnet.New(), log: slog.New(slog.DiscardHandler)}
	if os.Getenv("SIM_LOG") != "" {
		c.log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelInfo}))
	}
	for i := range n {
		name := fmt.Sprintf("n%d", i)
		c.members = append(c.members, &member{name: name, dir: filepath.Join(dir, name)})
	}
	return c
}

func (c *cluster) start(m *member) {
	c.t.Helper()
	run, err := node.Open(c.config(m))
	if err != nil {
		c.t.Fatalf("start %s: %v", m.name, err)
	}
	m.run = run
}

func (c *cluster) config(m *member) node.Config {
	addr := func(port int) string { return net.JoinHostPort(m.name, strconv.Itoa(port)) }
	config := node.Config{
		DataDir: m.dir, Name: m.name, Security: node.Security{Insecure: true}, Logger: c.log.With("node", m.name),
		SQLAddr: addr(sqlPort), PeerAddr: addr(peerPort), HTTPAddr: addr(httpPort),
		Timing:  agreement.Timing{HolderSilence: holderSilence, SnapshotBytes: c.logBytes, TrailingBytes: c.logBytes},
		Network: hostNetwork{c.net.Host(m.name)}, LogSegmentBytes: segmentBytes,
		Witness: m.witness, ReplaceAfter: m.replaceAfter, Disk: m.disk, Knows: m.knows, Forgetful: m == c.members[len(c.members)-1],
		StateMachine: func(f agreement.FSM) agreement.FSM {
			if m.wrong {
				f = wrongMachine{f}
			}
			if m.knows != 0 {
				f = olderMachine{f}
			}
			return slowMachine{f, m}
		},
	}
	if c.now != nil {
		config.Now = func() time.Time { return c.now(m) }
	}
	if c.wrapStore != nil {
		config.WrapStore = func(s store.Store) store.Store { return c.wrapStore(m, s) }
	}
	if m != c.members[0] {
		config.Join = []string{net.JoinHostPort(c.members[0].name, strconv.Itoa(peerPort))}
	}
	if c.adjust != nil {
		c.adjust(&config)
	}
	return config
}

// disk measures the simulated disk of a member.
func (m *member) disk() diskspace.Disk {
	d := diskspace.Disk{Total: m.diskBytes.Load(), Reserve: diskReserve}
	if d.Free = d.Total; d.Total == 0 {
		return d
	}
	for _, name := range []string{sqlfsm.FileName, sqlfsm.FileName + "-wal"} {
		if file, err := os.Stat(filepath.Join(m.dir, name)); err == nil {
			d.Free -= file.Size()
		}
	}
	return d
}

// crash ends a member without a word: its connections break first.
func (c *cluster) crash(m *member) {
	c.net.Crash(m.name)
	c.fail(m)
	m.run.Abort()
	m.run = nil
}

// fail reports that a member stopped by itself.
func (c *cluster) fail(m *member) {
	select {
	case err := <-m.run.Failed():
		c.t.Errorf("node %s stopped: %v", m.name, err)
	default:
	}
}

// close ends all members.
func (c *cluster) close() {
	for _, m := range c.members {
		if m.run != nil {
			c.fail(m)
			m.run.Abort()
			m.run = nil
		}
	}
}

// connect opens a client connection to a member.
func (c *cluster) connect(ctx context.Context, m *member) (*pgconn.PgConn, error) {
	return c.connectTo(ctx, m, "postgres")
}

func (c *cluster) connectTo(ctx context.Context, m *member, database string) (*pgconn.PgConn, error) {
	return c.connectAs(ctx, m, database, "postgres")
}

func (c *cluster) connectAs(ctx context.Context, m *member, database, user string) (*pgconn.PgConn, error) {
	return c.connectWith(ctx, m, database, user, "")
}

// connectWith also has further parameters, each with & before it.
func (c *cluster) connectWith(ctx context.Context, m *member, database, user, parameters string) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig("postgres://" + user + "@" + net.JoinHostPort(m.name, strconv.Itoa(sqlPort)) + "/" + database + "?sslmode=disable" + parameters)
	if err != nil {
		return nil, err
	}
	host := c.net.Host(clientHost)
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.DialFunc = func(ctx context.Context, _, addr string) (net.Conn, error) { return host.Dial(ctx, addr) }
	return pgconn.ConnectConfig(ctx, config)
}

// exec runs statements through a member, again until they succeed.
func (c *cluster) exec(m *member, sql string) error {
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	var last error
	for ctx.Err() == nil {
		conn, err := c.connect(ctx, m)
		if err == nil {
			_, err = conn.Exec(ctx, sql).ReadAll()
			conn.Close(ctx)
		}
		if err == nil {
			return nil
		}
		last = err
		time.Sleep(100 * time.Millisecond)
	}
	return fmt.Errorf("%s: %w", sql, last)
}

// copyDir copies a directory of files and folders.
func copyDir(from, to string) error {
	return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, rel)
		if d.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		return copyFile(path, target)
	})
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
