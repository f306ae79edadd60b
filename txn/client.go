package txn

import (
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"polyreme/locks"
	"polyreme/memory"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/service/cumulative"
	"polyreme/service/notify"
	"polyreme/service/oid"
	"polyreme/service/sequence"
	"polyreme/service/statistics"
	"polyreme/service/xactid"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/tablewriter"
)

// Log is where writes are ordered and reads learn how new their data must be.
type Log interface {
	// Propose carries an entry to the log and returns what the state machine
	// made of it, exactly once. An error says that nothing definite is known
	// (08007) or that the entry was not accepted.
	Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error)
	// ProposeWithin is Propose with a limit for how long a majority of the nodes may be
	// out of reach.
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
	// ReadIndex returns an index such that data applied up to it holds every
	// write acknowledged before the call.
	ReadIndex(ctx context.Context) (raftlog.Index, error)
	ReadIndexByLease(ctx context.Context, in raftlog.Interest) (raftlog.Index, error) // the same, trusting the rates of clocks
	// ReadIndexWithin returns an index such that data applied up to it is at most
	// stale old.
	ReadIndexWithin(ctx context.Context, stale time.Duration) (raftlog.Index, error)
	// KnowsCommitted tells whether this node will apply the log up to an index without asking the leader.
	KnowsCommitted(index raftlog.Index) bool
	// WaitApplied returns when the store has applied the log up to an index that this
	// node was told of, or with an error when the log does not come any more.
	WaitApplied(ctx context.Context, index raftlog.Index) error
}

// Node is what a node has for the transactions of its clients.
type Node struct {
	Log    Log
	Store  *sqlfsm.Store
	Locks  *locks.Client
	Now    func() time.Time
	Leads  func() bool // tells whether this node leads a cluster that takes writes
	Logger *slog.Logger
	// AwaitFollowers waits for the other nodes to have applied the log up to an index, but for those that are down or far behind.
	AwaitFollowers func(context.Context, raftlog.Index)
	// Graft has all nodes get ready for a patch whose records end at an index, as far as they can (sqlfsm.Store.Graft).
	Graft func(context.Context, sqlfsm.Patch, raftlog.Index)

	Catalogs   *plans.Catalogs
	Plans      *plans.Cache
	Statistics *statistics.Known
	Xacts      *xactid.IDs
	OIDs       *oid.Reserve
	Values     *sequence.Source
	Advisory   *advisorylock.Holders
	Exports    Exports
	Sizes      cumulative.Sizes
	LockWaits  *cumulative.Histogram
	Inherited  *atomic.Uint64 // cumulative.Traffic.Inherited
	Probes     Probes
}

// Host is the session of a client, as its transactions see it.
type Host interface {
	// Functions answers what functions in queries ask about the session.
	Functions() builtin.Session
	// Waits notes that the client waits for others, until done is called.
	Waits(event string) (done func())
	// Warn has the client warned before its next row.
	Warn(e *pgerr.Error)
	// HoldCursors computes the rest of the rows of the cursors that outlive the transaction, which is about to commit. It tells
	// whether there were any.
	HoldCursors(ctx context.Context) (some bool, err error)
	// Ended tells that the transaction is over. Its queries end now, before the state that
	// they read is released.
	Ended(committed bool)
	// CallFirst runs the functions that a statement calls before it, and adds their results to its
	// parameters.
	CallFirst(ctx context.Context, p *Portal) error
	// Modify runs a write that has a plan.Modify in the transaction.
	Modify(ctx context.Context, p *Portal) (raftlog.StatementResult, error)
	// Scanning calls scan, which runs a query for the DDL of p. Its functions run as a role, unless that is 0.
	Scanning(p *Portal, role uint32, scan func() error) error
	// AlterLargeObjects changes the rows of some, for DDL.
	AlterLargeObjects(ctx context.Context, c ddl.LargeObjectChange) error
	// Audit is told that a query, a write or a COPY FROM begins, if the settings ask for an audit log.
	Audit(p *plans.Plan)
	// Redacted returns the beginning of a statement without its strings, which may be passwords.
	Redacted(p *plans.Plan) string
	// Terminate ends the connection of the client. Any goroutine may call it.
	Terminate(why *pgerr.Error)
}

// Client is what a client has that outlives its transactions. It belongs to the goroutine
// that serves the client.
type Client struct {
	node     *Node
	host     Host
	pid      uint32
	random   *rand.ChaCha8
	seeded   builtin.Seeded
	lastUUID builtin.UUIDTime
	listener *notify.Listener

	// settings are those in force, base those outside of SET LOCAL.
	settings, base *settings.State

	// index is that of the client's newest write, or of what it has waited for: its own reads are never
	// older, at any consistency level. decided is that of the entry that it has proposed last.
	index, decided raftlog.Index
	// acknowledged has all that was committed before its statement, if that has asked.
	acknowledged raftlog.Index
	asked        asked
	// began is when its statement did, in microseconds since 2000-01-01.
	began int64

	locks *locks.Holder
	waits int // how often it has waited for others' locks
	// weakLocks has those of an optimistic attempt. They end with that attempt, also for a leader that hears of them late.
	weakLocks *locks.Holder
	// admitted has what the earlier holders of its table locks did. lockedAt is the same for each table
	// that it keeps writers from.
	admitted raftlog.Index
	lockedAt map[uint32]lockedTable
	// ctids has the tables whose ctids its transaction has named, with the state in which it first did.
	ctids map[uint32]raftlog.Index

	tx               *Transaction    // in progress, or nil
	origin           *raftlog.Origin // SetOrigin
	advisory         advisorylock.Session
	temporary        temporary
	locals           locals
	drawn            sessionValues
	oids             catalog.OIDs // for the objects that it makes
	roleOIDs         catalog.OIDs // reserved by numberRole
	rolesMade        uint32
	functions        catalogFunctions
	formulas         formulaEnv
	buffers          changeset.Session
	descriptors      descriptors
	foreignKeys      tablewriter.ForeignKeys
	hasher           sqlfsm.RowHasher
	watcher          sqlfsm.Watcher
	stepping         *resultset.Query // that computes a row now, unless it has been put aside
	pinned           *resultset.Query // on whose state the queries of a STABLE function run, or nil
	spill, unlimited spill.Space      // Space and ownSpace
	memory           *memory.Account
	building         atomic.Pointer[BuildProgress]
	shownXact        atomic.Int64 // Transaction.xact, for other goroutines
	proposing        atomic.Bool
	usage            cumulative.Pending
	use              func(*sqlfsm.Usage) // counts there
}

// NewClient returns a client that begins with some settings.
func NewClient(node *Node, host Host, pid uint32, state *settings.State, listener *notify.Listener, account *memory.Account) *Client {
	var seed [32]byte
	crand.Read(seed[:])
	c := &Client{
		node: node, host: host, pid: pid, random: rand.NewChaCha8(seed), listener: listener, settings: state, base: state,
		locks: node.Locks.NewHolder(pid), lockedAt: map[uint32]lockedTable{}, drawn: sessionValues{values: map[uint32]int64{}},
	}
	c.memory, c.ctids = account, map[uint32]raftlog.Index{}
	c.buffers.NewBuffer, c.weakLocks = c.newBuffer, node.Locks.NewHolder(pid)
	c.use, c.locals.pins = c.usage.Use, node.Locks.NewHolder(pid)
	c.advisory = advisorylock.Session{Client: advisoryClient{c}, Holders: node.Advisory, PID: int64(pid)}
	return c
}

// LockAsOneStatement has each transaction of the client lock only as many single rows as one statement may.
func (c *Client) LockAsOneStatement() { c.locks.SetBudget(locks.RowsMax) }

// Close releases everything. An open transaction is rolled back.
func (c *Client) Close() {
	if c.tx != nil {
		c.tx.advisoryLocks, c.tx.keepsLocks = nil, false // all advisory locks of the session end below
		c.tx.release(false)
	}
	c.unlock(0)
	c.listener.Stop()
	c.watcher.Forget()
	c.leaveTemporary()
	c.node.OIDs.Give(c.oids)
	c.advisory.Close()
}

// Busy tells that a statement of the client begins at a time.
func (c *Client) Busy(now int64) {
	c.node.Values.Finish(&c.drawn.statement)
	c.memory.Rest()
	c.began = now
}

// Idle tells that the client has all its answers. Outside of a transaction, the locks and the local settings
// of its queries end.
func (c *Client) Idle() {
	c.memory.Rest()
	if c.node.Values.Finish(&c.drawn.statement); c.tx == nil {
		c.unlock(0)
		c.Use(c.base, c.base)
	} else {
		c.tx.rest()
	}
}

// unlock gives up all locks of tables and rows. committed is where the log has their transaction, 0 if it does not.
func (c *Client) unlock(committed raftlog.Index) {
	c.locks.Release(committed)
	clear(c.lockedAt)
	clear(c.ctids)
}

// Tx returns the transaction in progress, or nil.
func (c *Client) Tx() *Transaction { return c.tx }

// Settings are those in force.
func (c *Client) Settings() *settings.State { return c.settings }

// Format returns the format that the cluster writes.
func (c *Client) Format() raftlog.Version { return c.node.Store.Version() }

// Base are the settings outside of SET LOCAL.
func (c *Client) Base() *settings.State { return c.base }

// Use puts settings into force. base are those that go on after the transaction.
// A parameter of the client's own that it has once set stays known, whatever becomes of its value.
func (c *Client) Use(state, base *settings.State) {
	c.settings = state.Knowing(c.settings)
	c.base = base.Knowing(c.settings)
	if t := c.tx; t != nil {
		t.limitAnew()
	}
}

// ForgetOwn takes the client's own parameters with a prefix away, and returns their names.
func (c *Client) ForgetOwn(prefix string) (names []string) {
	c.settings, names = c.settings.WithoutOwn(prefix)
	c.base, _ = c.base.WithoutOwn(prefix)
	return names
}

// Index is that of the client's newest write.
func (c *Client) Index() raftlog.Index { return c.index }

// Proposing tells whether the client waits for the log to take an entry. Any goroutine may call it.
func (c *Client) Proposing() bool { return c.proposing.Load() }

// Running is the context of the statement that runs.
func (c *Client) Running() context.Context { return c.watcher.Running() }

// moment returns the time and randomness of a transaction that begins now.
func (c *Client) moment() raftlog.Moment { return raftlog.Moment{Time: c.Clock(), Seed: c.seed()} }

// seed returns the source of random values for a transaction, or for a query that runs only here.
func (c *Client) seed() (s [16]byte) {
	binary.LittleEndian.PutUint64(s[:], c.random.Uint64())
	binary.LittleEndian.PutUint64(s[8:], c.random.Uint64())
	return s
}

// Clock is the time in microseconds since 2000-01-01 UTC.
func (c *Client) Clock() int64 { return raftlog.Microseconds(c.node.Now()) }

// transactionTime is what now() says.
func (c *Client) transactionTime() int64 {
	if c.tx != nil {
		return c.tx.moment.Time
	}
	return c.Clock()
}

// audit tells the host of a statement that begins.
func (c *Client) audit(p *Portal) {
	if c.settings.Auditing.On() {
		c.host.Audit(p.Plan)
	}
}
