package session

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"polyreme/cluster"
	"polyreme/locks"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/advisorylock"
	"polyreme/service/notify"
	"polyreme/service/oid"
	"polyreme/service/plans"
	"polyreme/service/sequence"
	"polyreme/service/xactid"
	"polyreme/sqlfsm"
	"polyreme/txn"
)

// Config configures a Manager.
type Config struct {
	Log    txn.Log
	Store  *sqlfsm.Store
	Locks  txn.Locks // nil: those of this node alone
	Logger *slog.Logger
	// Listeners gets the notifications of the store; nil is one that gets none.
	Listeners *notify.Hub
	// AskXact asks another node for its state of a transaction id; nil where
	// there is none.
	AskXact func(ctx context.Context, node string, id int64) (xactid.State, error)
	// SignalElsewhere gives a signal to the session with a PID on another node, and tells
	// whether there is one; nil where there is no other.
	SignalElsewhere func(ctx context.Context, pid int64, signal Signal) bool
	// Now is the clock from which transactions take their time; nil is
	// time.Now.
	Now func() time.Time
	// Leads tells whether this node leads the cluster; nil is one that is alone.
	Leads func() bool
	// Nodes asks all nodes of the cluster how they are; nil where there is none.
	Nodes   func(ctx context.Context) []cluster.NodeStatus
	Release string // of this node
	// Node is the id of this node, for ever. It holds its clients' advisory locks,
	// and transaction ids lead back to it.
	Node string
}

// Manager makes the sessions of one node and holds what they share.
type Manager struct {
	config  Config
	node    *txn.Node // what it has for transactions
	chores  sync.WaitGroup
	stop    context.CancelFunc // ends them
	started time.Time

	mu       sync.Mutex // guards sessions
	sessions map[*Session]struct{}
}

// NewManager returns a Manager.
func NewManager(config Config) *Manager {
	if config.Now == nil {
		config.Now = time.Now
	}
	if config.Locks == nil {
		config.Locks = locks.Alone()
	}
	if config.Listeners == nil {
		config.Listeners = notify.NewHub()
	}
	if config.Leads == nil {
		config.Leads = func() bool { return true }
	}
	m := &Manager{config: config, started: config.Now(), sessions: map[*Session]struct{}{}}
	m.node = newNode(&m.config)
	m.stop = func() {}
	return m
}

// newNode makes what a node has for transactions.
func newNode(c *Config) *txn.Node {
	n := &txn.Node{
		Log: c.Log, Store: c.Store, Locks: c.Locks, Now: c.Now, Leads: c.Leads, Logger: c.Logger,
		Catalogs: plans.NewCatalogs(c.Store), Plans: plans.NewCache(), OIDs: oid.New(c.Log, c.Now),
		Xacts:    xactid.New(xactid.Config{Node: c.Node, Log: c.Log, Store: c.Store, Now: c.Now, Ask: c.AskXact, Logger: c.Logger}),
		Advisory: advisorylock.New(advisorylock.Config{Node: c.Node, Log: c.Log, Store: c.Store, Now: c.Now, Logger: c.Logger}),
	}
	n.Values = sequence.New(sequence.Config{
		Draw: func(ctx context.Context, oid uint32, count int, limit time.Duration) ([]int64, error) {
			return sequence.Draw(ctx, c.Log, c.Now(), oid, count, limit)
		},
		Set: func(ctx context.Context, oid uint32, value int64, called bool, limit time.Duration) error {
			return sequence.Set(ctx, c.Log, c.Now(), oid, value, called, limit)
		},
		Moves: c.Store.SequenceMoves, Now: c.Now, Definition: n.Catalogs.Sequence,
	})
	return n
}

// XactState tells what this node knows of a transaction id that it gave out.
func (m *Manager) XactState(id int64) xactid.State { return m.node.Xacts.State(id) }

// Start begins what the manager does by itself. Close ends it.
func (m *Manager) Start() {
	m.node.Advisory.Start()
	var ctx context.Context
	ctx, m.stop = context.WithCancel(context.Background())
	m.startChores(ctx)
}

// Close ends what Start began. Until ctx ends it releases the advisory locks of
// the sessions that have ended.
func (m *Manager) Close(ctx context.Context) {
	m.stop()
	m.chores.Wait()
	m.node.Advisory.Close(ctx)
}

// NewSession implements pgwire.Sessions.
func (m *Manager) NewSession(ctx context.Context, start pgwire.Startup, r *pgwire.Reply) (pgwire.Session, error) {
	state, err := startSettings(start)
	if err != nil {
		return nil, err
	}
	s := &Session{
		manager: m, start: start, began: m.config.Now(), listener: m.config.Listeners.Listener(start.Wake), defaults: state,
		calls:      calls{system: map[string]*plpgsql.Statement{}},
		statements: map[string]*prepared{}, portals: map[string]*portal{}, cursors: map[string]*cursor{},
	}
	s.client = txn.NewClient(m.node, (*host)(s), start.PID, state, s.listener)
	if err := s.checkStart(ctx); err != nil {
		return nil, err
	}
	r.Encoding = state.Encoding
	state.Reported(nil, r.ParameterStatus)
	s.reported = state
	s.rests()
	m.mu.Lock()
	m.sessions[s] = struct{}{}
	m.mu.Unlock()
	return s, nil
}

// Sessions returns how many sessions are open.
func (m *Manager) Sessions() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.sessions)
}

func (m *Manager) forget(s *Session) {
	m.mu.Lock()
	delete(m.sessions, s)
	m.mu.Unlock()
}

// startSettings applies the startup parameters of a client.
func startSettings(start pgwire.Startup) (*settings.State, error) {
	state := settings.New().Override("session_authorization", start.User)
	set := func(name, value string) error {
		next, err := state.With(name, value)
		if err != nil {
			e := *pgerr.From(err)
			e.Severity = "FATAL"
			return &e
		}
		state = next
		return nil
	}
	for name, value := range start.Parameters {
		switch name {
		case "options":
			pairs, err := splitOptions(value)
			if err != nil {
				return nil, err
			}
			for _, p := range pairs {
				if err := set(p[0], p[1]); err != nil {
					return nil, err
				}
			}
		case "replication":
			if value != "false" && value != "off" && value != "0" && value != "no" {
				e := pgerr.Unsupported("replication connections are not supported")
				e.Severity = "FATAL"
				return nil, e
			}
		default:
			if err := set(name, value); err != nil {
				return nil, err
			}
		}
	}
	return state, nil
}

// splitOptions reads the command-line options of the startup parameter
// "options": -c name=value and --name=value; a backslash quotes a character.
func splitOptions(options string) ([][2]string, error) {
	var words []string
	var word []byte
	in := false
	for i := 0; i < len(options); i++ {
		switch c := options[i]; {
		case c == '\\' && i+1 < len(options):
			i++
			word = append(word, options[i])
			in = true
		case c == ' ' || c == '\t' || c == '\n':
			if in {
				words = append(words, string(word))
			}
			word, in = word[:0], false
		default:
			word = append(word, c)
			in = true
		}
	}
	if in {
		words = append(words, string(word))
	}
	var pairs [][2]string
	for i := 0; i < len(words); i++ {
		w := words[i]
		switch {
		case w == "-c" && i+1 < len(words):
			i++
			w = words[i]
		case len(w) > 2 && w[:2] == "-c" || len(w) > 2 && w[:2] == "--":
			w = w[2:]
		default:
			return nil, &pgerr.Error{Severity: "FATAL", Code: pgerr.SyntaxError, Message: "invalid command-line argument for server process: " + w}
		}
		name, value, ok := cut(w, '=')
		if !ok {
			return nil, &pgerr.Error{Severity: "FATAL", Code: pgerr.SyntaxError, Message: "-c " + w + " requires a value"}
		}
		for j := range name {
			if name[j] == '-' {
				name = name[:j] + "_" + name[j+1:]
			}
		}
		pairs = append(pairs, [2]string{name, value})
	}
	return pairs, nil
}

func cut(s string, sep byte) (before, after string, found bool) {
	for i := range len(s) {
		if s[i] == sep {
			return s[:i], s[i+1:], true
		}
	}
	return s, "", false
}
