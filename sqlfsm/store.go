package sqlfsm

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm/advisory"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// FileName is the name of the database file in the data directory.
const FileName = "db.sqlite"

// Defaults of Config.
const (
	readersDefault         = 1000 // one for each client
	writerCacheKiBDefault  = 64 << 10
	readerCacheKiBDefault  = 4 << 10
	checkpointBytesDefault = 8 << 20
	truncateBytesDefault   = 128 << 20
	logBytesMaxDefault     = 2 << 30
	snapshotAgeMaxDefault  = 6 * time.Hour
	stepsMaxDefault        = 20_000_000_000
)

// Config says where the file is and how it is used.
type Config struct {
	Dir      string      // the file is FileName in it
	Database uint32      // that its entries name
	Key      *atrest.Key // encrypts the files; nil: they are plain
	Logger   *slog.Logger

	// OnFatal is told, once, why the state machine stopped. The node must end.
	OnFatal func(error)

	// OnUnforeseen is told of each internal error that the state machine has survived (unforeseen.go). It must not wait.
	OnUnforeseen func()

	// Register puts the functions of the dialect on a new connection; they
	// read env. builtin.Register is the one.
	Register func(conn *sqlite.Conn, env *builtin.Env) error

	// Settings makes env hold the settings of an entry, those not named at
	// their defaults. It is deterministic.
	Settings func(env *builtin.Env, settings []raftlog.Setting) error

	// LoadSchema, if not nil, makes env know the schema as conn sees it. It is
	// called for the writer at first, before each operation of an entry that changes the
	// schema, and after that entry, within its transaction. follows tells that what env knew before
	// was a state of the same schema: not at first, nor where it has been undone.
	LoadSchema func(conn *sqlite.Conn, env *builtin.Env, follows bool) error

	// OnNotify gets what the entries of a committed group notify, in their order.
	// It is called on the goroutine that applies, and must not wait.
	OnNotify func([]Notification)

	// OnCaptured is told that a committed group has added to the change stream. It must not wait.
	OnCaptured func()

	// OnReleased gets the owners whose locks ended with the entries of a committed group.
	// It is called on the goroutine that applies, and must not wait.
	OnReleased func([]Released)

	// OnReplaced is told that a snapshot took the place of the database: what the
	// entries between notified is not known here.
	OnReplaced func()

	// OnLoad makes the bytes of an OpLoad durable, if their database is being loaded, and tells whether it is.
	OnLoad func(database uint32, offset int64, data []byte) (bool, error)

	// OnPageWritten, if not nil, is told each page that the writer writes (PinPages). It must not wait.
	OnPageWritten func(page uint32)

	// DiskIsShort tells whether to give back all space that the file can spare, and at once.
	DiskIsShort func() bool

	Readers          int // how many clients may read at the same time
	WriterCacheKiB   int
	WriterStatements int // that stay prepared; negative for none
	ReaderCacheKiB   int

	CheckpointBytes int64         // size of the write-ahead log that starts a checkpoint
	TruncateBytes   int64         // size of its file that starts one which shortens it
	LogBytesMax     int64         // size at which the oldest readers are ended
	SnapshotAgeMax  time.Duration // age at which a reader is ended

	// Forgetful makes the state machine drop all that it has in memory before each group of entries. Tests compare
	// such a node with others: no outcome may depend on what a node remembers.
	Forgetful bool

	Knows raftlog.Version // the newest version that this node knows; 0 is raftlog.Newest
	// InForce, for a database other than the first, returns the version that is in force in the cluster.
	InForce func() raftlog.Version

	stepsMax int64 // VM steps of one statement in apply; the same on every node
}

func (c *Config) setDefaults() {
	orInt := func(p *int, v int) {
		if *p == 0 {
			*p = v
		}
	}
	orInt64 := func(p *int64, v int64) {
		if *p == 0 {
			*p = v
		}
	}
	orInt(&c.Readers, readersDefault)
	orInt(&c.WriterCacheKiB, writerCacheKiBDefault)
	orInt(&c.WriterStatements, writerStatements)
	orInt(&c.ReaderCacheKiB, readerCacheKiBDefault)
	orInt64(&c.CheckpointBytes, checkpointBytesDefault)
	orInt64(&c.TruncateBytes, truncateBytesDefault)
	orInt64(&c.LogBytesMax, logBytesMaxDefault)
	orInt64(&c.stepsMax, stepsMaxDefault)
	c.Knows = cmp.Or(c.Knows, raftlog.Newest)
	if c.SnapshotAgeMax == 0 {
		c.SnapshotAgeMax = snapshotAgeMaxDefault
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.OnFatal == nil {
		c.OnFatal = func(error) {}
	}
	if c.OnUnforeseen == nil {
		c.OnUnforeseen = func() {}
	}
	if c.OnNotify == nil {
		c.OnNotify = func([]Notification) {}
	}
	if c.OnCaptured == nil {
		c.OnCaptured = func() {}
	}
	if c.OnReleased == nil {
		c.OnReleased = func([]Released) {}
	}
	if c.OnReplaced == nil {
		c.OnReplaced = func() {}
	}
	if c.DiskIsShort == nil {
		c.DiskIsShort = func() bool { return false }
	}
	if c.Register == nil {
		c.Register = func(*sqlite.Conn, *builtin.Env) error { return nil }
	}
	if c.LoadSchema == nil {
		c.LoadSchema = func(*sqlite.Conn, *builtin.Env, bool) error { return nil }
	}
	if c.Settings == nil {
		c.Settings = func(*builtin.Env, []raftlog.Setting) error { return nil }
	}
}

// Store is an open database file. Its methods may be called from any goroutine
// unless they say otherwise.
type Store struct {
	config Config
	log    *slog.Logger
	path   string

	fsm        FSM
	readers    *readers.Pool
	views      idleViews
	checkpoint checkpointer
	reclaimer  reclaimer
	progress   Progress
	advisory   advisory.View
	recent     recentChanges
	digests    digests
	vocabulary vocabulary

	fileState
	drawn     drawnValues
	stream    atomic.Pointer[stream.Status]
	groups    atomic.Uint64
	proposals atomic.Uint64

	reclaimSteps atomic.Uint64
	grafts       atomic.Uint64

	fault  atomic.Pointer[stopped]
	closed atomic.Bool
}

// fileState is what the Store knows of the file that is there now.
type fileState struct {
	sums         atomic.Pointer[sqlite.PageSums]
	newest       atomic.Pointer[version]
	parsed       atomic.Pointer[sqlite.SchemaLog]
	schema       atomic.Uint64
	prepared     atomic.Pointer[[]*Prepared]
	inForce      atomic.Uint32 // the version
	runningXacts atomic.Bool   // for AnyRunningXact
}

// ErrClosed is returned by the methods of a closed Store.
var ErrClosed = readers.ErrClosed

// Open opens the database file of a data directory, which it creates with the
// tables of its own if there is none.
func Open(config Config) (*Store, error) {
	config.setDefaults()
	s := &Store{config: config, log: config.Logger, path: filepath.Join(config.Dir, FileName)}
	s.fsm.store, s.vocabulary.store = s, s
	s.reclaimer.store, s.reclaimer.wake = s, make(chan struct{}, 1)
	s.readers = s.newPool()
	if err := s.load(); err != nil {
		if fault := s.Fault(); fault != nil { // a damaged page
			err = fault
		}
		return nil, fmt.Errorf("open database %s: %w", s.path, s.asDamage(err))
	}
	if err := s.checkpoint.start(s); err != nil {
		return nil, errors.Join(fmt.Errorf("open database %s: %w", s.path, err), s.fsm.close())
	}
	return s, nil
}

// load opens the writer and reads the state machine's state from the file.
func (s *Store) load() error {
	sums, err := sqlite.OpenPageSums(s.path, s.config.Key, s.damaged)
	if err != nil {
		return err
	}
	s.sums.Store(sums)
	s.parsed.Store(new(sqlite.SchemaLog))
	a, err := openApplier(s)
	if err != nil {
		return err
	}
	rows, err := a.advisory.Rows()
	if err == nil {
		err = s.reclaimer.load(a.writer.conn)
	}
	if err != nil {
		return errors.Join(err, a.writer.conn.Close())
	}
	s.fsm.applier = a
	s.recent.begin(a.applied.index)
	s.advisory.Replace(rows)
	a.sequences.moves++
	s.publish(a)
	return nil
}

// publish tells readers and waiters how far the file is.
func (s *Store) publish(a *applier) {
	s.showState(a)
	s.schema.Store(uint64(a.versions.schema()))
	if was := s.prepared.Load(); was == nil || !slices.Equal(*was, a.prepared.all) {
		s.prepared.Store(new(a.prepared.all))
	}
	s.inForce.Store(uint32(a.applied.version))
	s.runningXacts.Store(a.xacts.AnyRunning())
	s.drawn.publish(a.sequences)
	s.publishStream(a.capture.Status())
	s.progress.Advance(a.applied.index)
}

// showState tells readers that the writer has committed.
func (s *Store) showState(a *applier) {
	s.readers.Settle()
	if state, ok := a.writer.conn.State(); ok {
		s.newest.Store(&version{state, a.applied.index, a.versions.schema()})
	}
}

// version is what polyreme_applied has in a state of the file.
type version struct {
	state  sqlite.State
	index  raftlog.Index
	schema raftlog.SchemaVersion
}

// version returns which state a transaction sees. The newest one is that of all later entries of other databases, too.
func (s *Store) version(conn *sqlite.Conn) (raftlog.Index, raftlog.SchemaVersion, error) {
	passed := s.AppliedIndex()
	index, schema, err := s.written(conn)
	if v := s.newest.Load(); v != nil && v.index == index && v.schema == schema {
		index = max(index, passed)
	}
	return index, schema, err
}

// written is what the file says of that state. Mostly it is the newest, which is
// known without a look into the file.
func (s *Store) written(conn *sqlite.Conn) (raftlog.Index, raftlog.SchemaVersion, error) {
	if state, ok := conn.State(); ok {
		if v := s.newest.Load(); v != nil && v.state == state {
			return v.index, v.schema, nil
		}
	}
	stmt, err := conn.Prepare("SELECT idx, schema FROM polyreme_applied WHERE id = 1")
	if err != nil {
		return 0, 0, err
	}
	defer stmt.Release()
	if row, err := stmt.Step(); err != nil || !row {
		return 0, 0, errors.Join(err, errNoState(row))
	}
	return raftlog.Index(stmt.ColumnInt64(0)), raftlog.SchemaVersion(stmt.ColumnInt64(1)), nil
}

func errNoState(row bool) error {
	if row {
		return nil
	}
	return errors.New("table polyreme_applied is empty")
}

// Close ends all readers and closes the file. Raft must not apply any more.
// It is idempotent.
func (s *Store) Close() error {
	if s.closed.Swap(true) {
		return nil
	}
	s.progress.Close()
	err := s.checkpoint.close()
	s.readers.Close()
	s.closeViews()
	err = errors.Join(err, s.fsm.close(), s.vocabulary.close())
	s.sums.Load().Retire()
	return err
}

// FSM returns the state machine to give to raft.
func (s *Store) FSM() *FSM { return &s.fsm }

// Path returns the name of the database file.
func (s *Store) Path() string { return s.path }

// NewSpace returns a place for temporary files beside the database, without limits. They are encrypted if the database is.
func (s *Store) NewSpace() *spill.Space {
	const sortBytes = 16 << 20
	return &spill.Space{Dir: s.config.Dir, Encrypted: s.config.Key != nil, SortBytes: sortBytes, LimitBytes: -1}
}

// SchemaVersion returns the version of the whole schema in the last committed
// state.
func (s *Store) SchemaVersion() raftlog.SchemaVersion {
	return raftlog.SchemaVersion(s.schema.Load())
}

// connection is a connection of the file with the state of its functions.
type connection struct {
	conn *sqlite.Conn
	env  *builtin.Env
}

// connect opens a connection with the functions of the dialect.
func (s *Store) connect(config sqlite.Config) (*connection, error) {
	config.Schema = s.parsed.Load()
	conn, err := s.open(config)
	if err != nil {
		return nil, err
	}
	return s.equip(conn)
}

// open opens a connection without functions.
func (s *Store) open(config sqlite.Config) (*sqlite.Conn, error) {
	config.Path, config.Sums, config.Key = s.path, s.sums.Load(), s.config.Key
	return sqlite.Open(config)
}

// equip registers the functions on conn, which it closes when it fails.
func (s *Store) equip(conn *sqlite.Conn) (*connection, error) {
	env := builtin.NewEnv()
	if err := errors.Join(s.config.Register(conn, env), rowHash.register(conn), rowSHA.register(conn)); err != nil {
		return nil, errors.Join(fmt.Errorf("register functions: %w", err), conn.Close())
	}
	return &connection{conn: conn, env: env}, nil
}

// Advisory returns the advisory locks of the newest state.
func (s *Store) Advisory() *advisory.View { return &s.advisory }
