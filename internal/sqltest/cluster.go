package sqltest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/cluster"
	"polyreme/internal/memnet"
	"polyreme/memory"
	"polyreme/pgsql/builtin"
	"polyreme/pgwire"
	"polyreme/raftlog"
	"polyreme/service/database"
	"polyreme/session"
	"polyreme/session/login"
	"polyreme/session/login/provider"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
)

const (
	sqlPort    = 5432
	clientHost = "client"
	closeLimit = time.Minute // for the clients' statements to end with the test
)

// Cluster is nodes that apply one log.
type Cluster struct {
	// BufferSteps is txn.View.Steps of the last transaction that has begun to commit.
	BufferSteps atomic.Int64

	Nodes []*Node

	t       testing.TB
	options Options
	net     *memnet.Network
	log     log
	calls   atomic.Int64
}

// Node is what a node is above the log: its database, locks, sessions and SQL port.
type Node struct {
	Name     string // its host as well
	Store    *databases.Machine
	Sessions *session.Manager

	cluster  *Cluster
	handlers [256]cluster.Handler
	quick    [256]cluster.NowHandler
	server   *pgwire.Server
	proposer proposer
	entries  chan logged // to be applied; of the first node none
}

// Options say how a cluster differs from the usual one.
type Options struct {
	// Cramped gives statements and transactions so little memory that they take the ways for large data at about ten rows.
	Cramped bool
	// Unchecked leaves out the comparison at each COMMIT (package commitcheck), which reads all rows of the written tables.
	// It is for tests that count or time the work of a node, or that damage an index.
	Unchecked bool
	// Clients is how many clients a node keeps connections to SQLite for. 0 is the default.
	Clients int
	// Data is a directory from Prepare, with which each node begins. With "" the databases are empty.
	Data string
	// Format is the one in force until Cluster.Raise. 0 is the newest.
	Format raftlog.Version
}

// Start starts n nodes with empty databases, which end with the test. The first leads.
func Start(t testing.TB, n int) *Cluster {
	t.Helper()
	return StartWith(t, n, Options{})
}

// StartWith is Start with options.
func StartWith(t testing.TB, n int, options Options) *Cluster {
	t.Helper()
	dirs := make([]string, n)
	for i := range dirs {
		dirs[i] = newDir(t)
	}
	return startIn(t, dirs, options)
}

// startIn starts a node in each of some empty directories.
func startIn(t testing.TB, dirs []string, options Options) *Cluster {
	t.Helper()
	c := &Cluster{t: t, options: options, net: memnet.New(), log: newLog()}
	for i, dir := range dirs {
		node := &Node{cluster: c, Name: fmt.Sprintf("n%d", i+1), entries: make(chan logged, behindMax), proposer: proposer{sessions: map[uint32]uint64{}}}
		if err := node.openStore(dir); err != nil {
			t.Fatal(err)
		}
		c.Nodes = append(c.Nodes, node)
	}
	if err := c.log.begin(c.Nodes, cmp.Or(options.Format, raftlog.Newest)); err != nil {
		t.Fatal(err)
	}
	for _, node := range c.Nodes {
		if err := node.serve(); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (n *Node) openStore(dir string) error {
	if err := writeData(dir, n.cluster.options.Data); err != nil {
		return err
	}
	var err error
	statements := -len(n.cluster.Nodes)                                  // only the first keeps any: no result may depend on that
	forgetful := len(n.cluster.Nodes) == 1 && !n.cluster.options.Cramped // nor on anything else that a node remembers; a cramped one has too many entries for that
	n.Store, err = databases.Open(func() sqlfsm.Config {
		return sqlfsm.Config{
			Dir: dir, OnFatal: func(err error) { n.cluster.t.Errorf("node %s stopped: %v", n.Name, err) },
			Register: builtin.Register, Settings: replay.Settings, LoadSchema: new(replay.Schema).Load,
			WriterStatements: statements, Forgetful: forgetful, Readers: n.cluster.options.Clients,
		}
	})
	if err != nil {
		return err
	}
	followed := make(chan struct{})
	go func() { n.follow(); close(followed) }()
	n.cluster.t.Cleanup(func() {
		close(n.entries)
		<-followed
		n.Store.Close()
	})
	return nil
}

// serve starts everything above the log, as node.Node does.
func (n *Node) serve() error {
	t := n.cluster.t
	n.Sessions = session.NewManager(session.Config{
		Databases: database.Open(database.Config{Cluster: n, Machine: n.Store, Logger: logger(n.Name), Probes: n.cluster.probes}),
		Gate:      &login.Gate{Default: login.TrustAll, Secret: n.ID, Providers: provider.Providers{Dial: dialNobody}, Logger: logger(n.Name)}, Nodes: n.cluster.status, Release: "test",
		Dial: n.cluster.net.Host(n.Name).Dial,
	})
	n.server = pgwire.NewServer(pgwire.Config{
		Sessions: n.Sessions, Admit: n.Sessions.Admit, Logger: logger(n.Name), CancelElsewhere: n.cancelElsewhere, Memory: memory.New(memoryLimit, unmeasured{}),
	})
	listener, err := n.cluster.net.Host(n.Name).Listen(sqlPort)
	if err != nil {
		return err
	}
	ended := make(chan struct{}, 1)
	go func() {
		if err := n.server.Serve(listener); !errors.Is(err, net.ErrClosed) {
			t.Errorf("node %s: serve SQL: %v", n.Name, err)
		}
		ended <- struct{}{}
	}()
	t.Cleanup(func() {
		limited, done := context.WithTimeout(context.Background(), closeLimit)
		defer done()
		n.server.Shutdown(limited)
		n.Sessions.Close(limited)
		<-ended
	})
	return nil
}

// logger is silent unless SQLTEST_LOG is set.
func logger(id string) *slog.Logger {
	if os.Getenv("SQLTEST_LOG") == "" {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug})).With("node", id)
}

// Config returns how a client reaches the node.
func (n *Node) Config() *pgconn.Config {
	config, err := pgconn.ParseConfig(fmt.Sprintf("postgres://postgres@%s:%d/postgres?sslmode=disable", n.Name, sqlPort))
	if err != nil {
		panic(err) // the text is ours
	}
	host := n.cluster.net.Host(clientHost)
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.DialFunc = func(ctx context.Context, _, addr string) (net.Conn, error) { return host.Dial(ctx, addr) }
	return config
}

// Query runs statements that must succeed on a connection of their own and returns the rows
// of the last, fields separated by | and rows by newlines.
func (n *Node) Query(sql string) string {
	t := n.cluster.t
	t.Helper()
	conn := n.Connect()
	defer conn.Close(t.Context())
	results, err := conn.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	var rows []string
	for _, row := range results[len(results)-1].Rows {
		rows = append(rows, string(bytes.Join(row, []byte("|"))))
	}
	return strings.Join(rows, "\n")
}

// Connect opens a connection, which ends with the test.
func (n *Node) Connect() *pgconn.PgConn {
	t := n.cluster.t
	t.Helper()
	conn, err := pgconn.ConnectConfig(t.Context(), n.Config())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, done := context.WithTimeout(context.Background(), closeLimit)
		defer done()
		conn.Close(ctx)
	})
	return conn
}

// dialNobody is the network of these nodes for the providers of logins.
func dialNobody(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }

const memoryLimit = 2 << 30

// unmeasured is the memory.Process of a node that shares its process with others. Only its holds count.
type unmeasured struct{}

func (unmeasured) Used() int64 { return 0 }
func (unmeasured) Collect()    {}
