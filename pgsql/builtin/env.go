package builtin

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// Env is what functions on one connection may know besides their arguments. Its
// owner sets the fields before it steps a statement, and uses it from one
// goroutine at a time.
//
// In a replicated write everything here comes from the log entry (and Catalog
// from the database), so that every node computes the same.
type Env struct {
	// Types has the settings for input and output. Types.TransactionTime is
	// now().
	Types types.Env

	// Format is the format of the log that is in force. A function whose result differs between formats asks it
	// for a feature. A new Env has the newest format.
	Format raftlog.Version

	// RowVersion is what the transaction's writes give their rows (VersionAt).
	RowVersion int64

	// StatementTime is statement_timestamp(), in microseconds since 2000-01-01.
	StatementTime int64
	// Clock answers clock_timestamp(). Nil means the transaction time, as in
	// writes, where the real clock must not be seen.
	Clock func() int64
	// Seeded is what setseed() begins in a session. Without one it holds until the next Begin.
	Seeded *Seeded
	// LastUUID is the time in the session's last result of uuidv7(). Without a session the results ascend until the next Begin.
	LastUUID *UUIDTime

	// Sequences, Catalog, Session, Notifier and Transactions may be nil: functions
	// that need them answer 0A000 then.
	Sequences    Sequences
	Catalog      Catalog
	Session      Session
	Notifier     Notifier
	Transactions Transactions

	// Changed has the rows that the running statement has inserted or updated, where it calls UpdateOnce or RowUpdated.
	Changed ChangedRows

	kept map[int64][]byte // rows that operations of one statement leave to those after them (format6_kept.go)
	// Noting tells that a write runs again to find the row that it failed for: NoRowID
	// gives a number that stands for a NULL.
	Noting bool

	conn     *sqlite.Conn // once it is registered
	space    *spill.Space // of an Env without a connection
	meter    *types.Meter // never nil
	names    types.Env    // the functions by which types look up names in Catalog, made once
	seed     [16]byte
	random   *rand.ChaCha8
	lastUUID UUIDTime // in the place of LastUUID
	scratch  []byte
	searched []types.Value // the statement's last search, with its index, if that has named all rows (format6_inverted.go)
	regexps  regexpCache
	// ownTextConfig is the last that default_text_search_config has named. Begin and SetTypes forget it.
	ownTextConfig foundTextConfig
	// lastLocal serves a scan that compares all its rows with one date.
	lastLocal localTime

	templates
}

// templates are texts that were parsed for a function and may come again.
type templates struct {
	dateFormats   map[string]*types.DateFormat
	numberFormats map[string]*types.NumberFormat
	paths         map[string]*types.Path
	queries       map[string]*types.TSQuery
	orders        map[string]types.Order
	changers      map[caseChange]func(dst, text []byte) []byte
}

// NewEnv returns an Env with PostgreSQL's default settings.
func NewEnv() *Env {
	e := &Env{Types: *types.DefaultEnv(), Format: raftlog.Newest, meter: &types.Meter{}}
	e.SetTypes(e.Types)
	return e
}

// Reset makes the Env of a connection like a new one: it has the default settings, and has kept nothing.
func (e *Env) Reset() {
	*e = Env{Format: raftlog.Newest, conn: e.conn, meter: e.meter}
	e.SetTypes(*types.DefaultEnv())
}

// SpillTo tells where the statements that begin from now on have their temporary files (sqlite.Conn.SpillTo).
func (e *Env) SpillTo(space *spill.Space) {
	if e.conn == nil {
		e.space, e.meter.Memory = space, space.Memory()
		return
	}
	e.conn.SpillTo(space)
}

// SetTypes replaces the settings for input and output, and keeps the lookup of
// names through the Env. An owner that assigns Types itself brings its own.
func (e *Env) SetTypes(t types.Env) {
	e.Types = t
	e.Types.Meter, e.ownTextConfig = e.meter, foundTextConfig{}
	if e.names.RegIn == nil {
		e.names = types.Env{RegIn: e.regIn, RegOut: e.regOut, Enum: e.enum, Fields: e.fields, Level: e.level}
		e.names.OldInput = func() bool { return !e.Format.Has(raftlog.LaterDialect) }
	}
	e.Types.OldInput, e.Types.Level = e.names.OldInput, e.names.Level
	e.Types.RegIn, e.Types.RegOut, e.Types.Enum, e.Types.Fields = e.names.RegIn, e.names.RegOut, e.names.Enum, e.names.Fields
}

// Begin starts a transaction (or a log entry): its time and the seed of all
// random values in it. Equal seeds give equal values in the same order of calls.
func (e *Env) Begin(transactionTime int64, seed [16]byte) {
	e.Types.TransactionTime = transactionTime
	e.StatementTime = transactionTime
	e.seed, e.lastUUID = seed, 0
	e.random, e.searched, e.ownTextConfig = nil, nil, foundTextConfig{}
}

// Aside keeps what functions answer by for a statement while others run within it. back returns
// to that; random values go on.
func (e *Env) Aside() (back func()) {
	e.randomSource()
	was := *e
	return func() { *e = was }
}

// randomSource returns the random stream of the transaction.
func (e *Env) randomSource() *rand.ChaCha8 {
	if e.random == nil {
		var key [32]byte
		copy(key[:16], e.seed[:])
		copy(key[16:], "polyreme random.")
		e.random = rand.NewChaCha8(key)
	}
	return e.random
}

// setRandomSeed is setseed(): the stream goes on from the given number.
func (e *Env) setRandomSeed(n uint64) {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], n)
	copy(key[16:], "polyreme setseed")
	e.random = rand.NewChaCha8(key)
}

// Sequences serves nextval and its family.
type Sequences interface {
	NextValue(sequence uint32) (int64, error)
	// CurrentValue is currval: 55000 where nextval was not called in the session.
	CurrentValue(sequence uint32) (int64, error)
	// LastValue is lastval().
	LastValue() (int64, error)
	SetValue(sequence uint32, value int64, called bool) error
}

// Session serves what functions may ask about the client's session.
type Session interface {
	CurrentUser() string
	SessionUser() string

	// SearchPath is where names are looked up, the session's own schema of temporary
	// relations included, without the implicit pg_catalog; NamedPath is what of it
	// search_path names. Not all of these schemas need exist.
	SearchPath() []string
	NamedPath() []string
	BackendPID() int64
	// Setting is SHOW name; ok is false for a parameter that does not exist.
	Setting(name string) (value string, ok bool)
	// SetSetting is set_config; it returns the new value as SHOW prints it.
	SetSetting(name, value string, local bool) (string, error)
	// ResetSetting is set_config with NULL.
	ResetSetting(name string, local bool) (string, error)
	// Fact answers what only the server process knows: "server_start_time" and
	// "conf_load_time" (timestamptz), "client_addr", "client_port",
	// "server_addr", "server_port", "notification_queue_usage"
	// (float8), "replayed_lsn" and "replayed_time" of a standby ... NULL where unknown.
	Fact(name string) types.Value
}

// Catalog serves what functions may ask about the schema. All names are those
// of PostgreSQL; ok is false where there is no such object, and the function
// then answers NULL.
type Catalog interface {
	// Database is the name of the current one.
	Database() string
	// Level is that of the current database.
	Level() level.Level
	// Resolve looks up the object that an identifier names: kind is regclass,
	// regtype, regproc, regprocedure, regoper, regoperator, regnamespace,
	// regrole or regcollation by its type OID.
	Resolve(kind types.OID, name string, path []string) (oid uint32, ok bool, err error)
	// Name is the inverse, quoted and qualified as the search path requires.
	Name(kind types.OID, oid uint32, path []string) (name string, ok bool)
	// Enum returns an enum, or nil.
	Enum(oid types.OID) *types.Enum
	// Fields returns those of a composite type.
	Fields(oid types.OID) []types.RecordField
	// TextConfig and TextDictionary return those of text search that a schema declares, or nil.
	TextConfig(oid uint32) *textsearch.Config
	TextDictionary(oid uint32) *textsearch.Dictionary
	// TextParser returns the parser of text search that a name means, or 0.
	TextParser(name string) uint32
	// FormatType names types that are not built in.
	FormatType(oid types.OID, typmod int32) (string, bool)
	// Visible tells whether an object is found by its bare name. Class is the
	// catalog's name: pg_class, pg_type, pg_proc, pg_operator, pg_opclass ...
	Visible(class string, oid uint32, path []string) (visible, ok bool)
	// Definition is the text of pg_get_<what>def: "constraint", "index", "view",
	// "rule", "trigger", "function", "statisticsobj", "partkey" ... Sub is the
	// column of an index definition, 0 for the whole.
	Definition(what string, oid uint32, sub int, pretty bool) (text string, ok bool)
	// ExprText prints an expression of the catalog as pg_get_expr does.
	ExprText(text string, pretty bool) string
	// Describe is pg_describe_object.
	Describe(class, oid uint32, sub int) (text string, ok bool)
	// RoleName is pg_get_userbyid; RoleByName its inverse.
	RoleName(oid uint32) (name string, ok bool)
	// IndexColumnProperty is pg_index_column_has_property.
	IndexColumnProperty(index uint32, column int, name string) (has, ok bool)
	// IndexMethod returns the name of a relation, "" for none, and its access method if it is an index.
	IndexMethod(oid uint32) (name, method string)
	// AccessMethod returns the name of one, "" for none.
	AccessMethod(oid uint32) string
	RoleByName(name string) (oid uint32, ok bool)
	// SerialSequence is pg_get_serial_sequence, already qualified and quoted.
	SerialSequence(relation uint32, column string) (name string, ok bool, err error)
	// HasPrivilege decides the has_*_privilege family: what is "table", "column",
	// "schema", "database", "function", "sequence", "type", "language",
	// "tablespace", "role" ...; privileges is the caller's list.
	HasPrivilege(what string, role, object uint32, column string, privileges string) (has, ok bool, err error)
	// RelationSize is the size in bytes: part is "main", "table", "indexes"
	// or "total".
	RelationSize(part string, oid uint32) (size int64, ok bool, err error)
	// Updatable is pg_relation_is_updatable: the events that a relation takes, as EventUpdate and its kin. If column is not 0
	// only that one counts.
	Updatable(oid uint32, column int16, byTriggers bool) int
	// PartitionLinks tells the parent, 0 for the root, and the partitions of a table or an index
	// that is partitioned or is a partition.
	PartitionLinks(oid uint32) (parent uint32, partitions []uint32, leaf, ok bool)
}

// buffer returns the scratch memory, empty. A result in it lives until the next
// call of a function of the connection.
func (e *Env) buffer() []byte { return e.scratch[:0] }

// scratchKept is how much scratch memory a connection keeps between two calls.
const scratchKept = 1 << 20

// room returns scratch memory, empty, for a value of size bytes.
func (e *Env) room(size int) ([]byte, error) {
	if err := e.meter.Room(size); err != nil {
		return nil, err
	}
	return slices.Grow(e.buffer(), size), nil
}

// text keeps b as the scratch memory and returns it as a text value.
func (e *Env) text(b []byte) types.Value {
	e.scratch = b
	return types.TextBytes(b)
}

// level returns that of the database, or the default outside of any.
func (e *Env) level() level.Level {
	if e.Catalog == nil {
		return level.V15
	}
	return e.Catalog.Level()
}

// edges18 tells whether odd values are treated as in PostgreSQL 18.
func (e *Env) edges18() bool { return e.level().Has(level.EdgeCases) }
