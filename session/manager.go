package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"polyreme/cluster"
	"polyreme/logical/publisher"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/cumulative"
	"polyreme/service/database"
	"polyreme/service/querystats"
	"polyreme/service/subscription"
	"polyreme/session/login"
	"polyreme/txn"
)

// Config configures a Manager.
type Config struct {
	Databases *database.Registry
	Gate      *login.Gate
	// Nodes asks all nodes of the cluster how they are.
	Nodes   func(ctx context.Context) []cluster.NodeStatus
	Release string // of this node
	// Log tells of this node's log, and of the archive. It is nil where there is none on disk.
	Log LogFacts
	// Replayed returns the time of the last entry that a standby has applied, and is nil on other nodes. The sessions of a standby
	// begin read-only, and say so to their clients.
	Replayed func() time.Time
	// Dial connects to the publishers of subscriptions.
	Dial publisher.Dial
	// ExtensionDir has the files of the extensions that are not built in; "" for none.
	ExtensionDir string
}

// Manager makes the sessions of one node and holds what they share.
type Manager struct {
	config Config
	*database.Registry
	started    time.Time
	counted    querystats.Table
	nodeCounts nodeCounts
	workers    *subscription.Supervisor

	mu       sync.Mutex // guards sessions
	sessions map[*Session]struct{}
}

// NewManager returns a Manager, which tells other nodes of its sessions.
func NewManager(config Config) *Manager {
	m := &Manager{config: config, Registry: config.Databases, started: time.Now(), sessions: map[*Session]struct{}{}}
	m.serveCounts()
	m.runSubscriptions()
	m.Cluster.Handle(signalMethod, m.answerSignal)
	m.Cluster.Handle(backendsMethod, func(context.Context, []byte) ([]byte, error) { return json.Marshal(m.backendsHere()) })
	return m
}

// currentLimit is how long a client waits for the newest roles and databases. A node that is cut off
// goes by those that it has: it can serve stale reads only.
const currentLimit = time.Second

// Shared returns the roles, databases and rules by which clients are let in.
func (m *Manager) Shared(ctx context.Context) (*catalog.Shared, error) {
	limited, done := context.WithTimeout(ctx, currentLimit)
	defer done()
	cat, err := m.First.Current(limited)
	if err != nil {
		cat, err = m.Registry.Catalog(ctx)
	}
	if errors.Is(err, database.ErrNoData) {
		return nil, pgerr.New(pgerr.CannotConnectNow, "the database is not ready").
			WithHint("This node has no data yet. Join it to a cluster or wait until it has caught up.")
	}
	if err != nil { // the client is a stranger so far, and is not told what the catalog has
		return nil, pgerr.New(pgerr.CannotConnectNow, "the database is not ready").
			WithHint("This node cannot read its system catalogs. Its log says why.")
	}
	return cat.Shared, m.awaitFormat(ctx)
}

// Admit is pgwire.Config.Admit.
func (m *Manager) Admit(ctx context.Context, c *pgwire.Candidate) (uint32, error) {
	shared, err := m.Shared(ctx)
	if err != nil {
		return 0, err
	}
	role, err := m.config.Gate.Admit(ctx, shared, c)
	if strings.HasPrefix(pgerr.Code(err), "28") {
		if cat, behind := m.current(ctx); behind != nil || cat.Generation() != shared.Generation() {
			return 0, errBehind
		}
	}
	return role, err
}

// errBehind takes the place of a refusal that may rest on old roles or databases.
var errBehind = pgerr.New(pgerr.CannotConnectNow, "this node does not have the newest roles and databases yet").
	WithHint("Try again when it has caught up, or connect to another node.")

// current returns the catalog of the first database with all that was acknowledged, if the node has that soon.
func (m *Manager) current(ctx context.Context) (*catalog.Catalog, error) {
	ctx, done := context.WithTimeout(ctx, currentLimit)
	defer done()
	return m.First.Current(ctx)
}

// NewSession implements pgwire.Sessions.
func (m *Manager) NewSession(ctx context.Context, start pgwire.Startup, r *pgwire.Reply) (pgwire.Session, error) {
	s, err := m.openSession(ctx, start, r)
	if err != nil {
		return nil, err
	}
	if err := s.fireLogin(ctx, r); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// openSession is NewSession without the event triggers of a login.
func (m *Manager) openSession(ctx context.Context, start pgwire.Startup, r *pgwire.Reply) (*Session, error) {
	db, err := m.enter(ctx, start)
	if slices.Contains(refusalsByCatalog, pgerr.Code(err)) {
		if _, behind := m.current(ctx); behind != nil {
			return nil, errBehind
		}
		db, err = m.enter(ctx, start)
	}
	if err != nil {
		return nil, err
	}
	var state *settings.State
	cat, err := db.Catalogs.Newest(ctx)
	if err = cmp.Or(err, m.Machine.CheckRoom()); err == nil {
		cat = m.raised(ctx, db, cat)
		state, err = login.Settings(cat, start)
	}
	if err != nil {
		db.Release()
		return nil, err
	}
	if m.config.Replayed != nil {
		state = state.Override("default_transaction_read_only", "on").Override("in_hot_standby", "on")
	}
	s := &Session{
		manager: m, db: db, datid: cat.Current().OID, start: start, began: time.Now(), levelAsked: cat.Version, listener: db.Listeners.Listener(start.Wake),
		replicates: login.Replicates(start), defaults: state, reported: state, calls: calls{system: map[string]*plpgsql.Statement{}},
		statements: map[string]*prepared{}, portals: map[string]*portal{}, cursors: map[string]*cursor{},
	}
	s.client = txn.NewClient(db.Node, (*host)(s), start.PID, state, s.listener, start.Memory)
	s.unwatch = context.AfterFunc(db.Open, func() { (*host)(s).Terminate(errDatabaseGone) })
	s.client.Usage().Counts[cumulative.Sessions]++
	s.client.Usage().Paused = s.uncounted
	s.rests()
	m.mu.Lock()
	m.sessions[s] = struct{}{}
	m.mu.Unlock()
	if err = m.checkLimits(ctx, cat.Attributes(start.Role), cat.Current()); err == nil {
		err = s.checkFirstTextConfig(r)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	if state.Is("log_connections", "on") {
		s.logger().Info("connection authorized", "remote", start.RemoteAddr, "tls", start.TLS != nil)
	}
	r.Encoding = state.Encoding
	state.Reported(nil, r.ParameterStatus)
	return s, nil
}

var errDatabaseGone = &pgerr.Error{Severity: "FATAL", Code: pgerr.AdminShutdown, Message: "terminating connection because its database was dropped, or replaced by a newer state"}

// refusalsByCatalog are the errors of enter that hold only if the node has caught up.
var refusalsByCatalog = []string{pgerr.InvalidCatalogName, pgerr.ObjectNotInPrerequisiteState, pgerr.InsufficientPrivilege}

// enter opens the database that a client has named.
func (m *Manager) enter(ctx context.Context, start pgwire.Startup) (*database.Database, error) {
	cat, err := m.First.Catalogs.Newest(ctx)
	if err != nil {
		return nil, err
	}
	d := cat.Database(start.Database)
	switch {
	case d == nil:
		err = pgerr.New(pgerr.InvalidCatalogName, "database \"%s\" does not exist", start.Database)
	case !d.AllowsConnections:
		err = pgerr.New(pgerr.ObjectNotInPrerequisiteState, "database \"%s\" is not currently accepting connections", d.Name)
	case cat.Rights(start.Role, cat.Object(catalog.PgDatabaseOID, d.OID))&acl.Connect == 0:
		err = pgerr.New(pgerr.InsufficientPrivilege, "permission denied for database \"%s\"", d.Name).WithDetail("User does not have CONNECT privilege.")
	case d.File() != 0:
		err = m.MakeTemplates(ctx)
	}
	if err != nil {
		return nil, err
	}
	return m.Use(d.File())
}

// checkLimits counts the sessions of all nodes.
func (m *Manager) checkLimits(ctx context.Context, role *catalog.Role, d *catalog.Database) error {
	if role.Superuser || role.ConnectionLimit < 0 && d.ConnectionLimit < 0 {
		return nil
	}
	roles, databases := map[uint32]int64{}, map[uint32]int64{}
	for _, b := range m.backends(ctx) {
		roles[b.Role]++
		databases[b.Database]++
	}
	if role.ConnectionLimit >= 0 && roles[role.OID] > role.ConnectionLimit {
		return pgerr.New(pgerr.TooManyConnections, "too many connections for role \"%s\"", role.Name)
	}
	if d.ConnectionLimit >= 0 && databases[d.OID] > d.ConnectionLimit {
		return pgerr.New(pgerr.TooManyConnections, "too many connections for database \"%s\"", d.Name)
	}
	return nil
}

func (m *Manager) forget(s *Session) {
	m.mu.Lock()
	delete(m.sessions, s)
	m.mu.Unlock()
}

// Catalog returns the newest catalog of the first database, or why this node can let no client in.
func (m *Manager) Catalog(ctx context.Context) (*catalog.Catalog, error) {
	cat, err := m.Registry.Catalog(ctx)
	if err == nil {
		err = m.awaitFormat(ctx)
	}
	return cat, err
}

// awaitFormat refuses clients while the format in force is one that this release does not write. The leader raises it
// in a moment, also in a new cluster.
func (m *Manager) awaitFormat(ctx context.Context) error {
	if writable, _ := await(ctx, currentLimit, func() bool { return m.Machine.Version().Writable() }); !writable {
		return cluster.ErrOldFormat
	}
	return nil
}

// await asks again and again, within a limit, until something is so.
func await(ctx context.Context, limit time.Duration, is func() bool) (bool, error) {
	for began, pause := time.Now(), time.Millisecond; !is(); pause = min(2*pause, 100*time.Millisecond) {
		if time.Since(began) >= limit {
			return false, nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return false, context.Cause(ctx)
		}
	}
	return true, nil
}
