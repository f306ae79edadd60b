package sqlfsm

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/advisory"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
	"polyreme/sqlfsm/xacts"
)

// applier is the writer connection and the state machine's state in memory. It
// belongs to who holds the checkpointer's token: the goroutine on which raft applies, and between its groups the reclaimer.
type applier struct {
	store     *Store
	writer    *connection
	applied   applied
	ledger    *ledger
	versions  versions
	sequences *sequences
	advisory  advisory.Writer
	prepared  twoPhase
	written   written
	xacts     xacts.Writer
	capture   stream.Writer
	deferred  bool // some foreign key is DEFERRABLE INITIALLY DEFERRED, or was
	executor  executor
	decoder   raftlog.Decoder
	batch     raftlog.Batch
	entry     raftlog.Entry
	format    raftlog.Version // that entry is written in
	settings  []raftlog.Setting
	settled   bool // settings are those that the functions see

	notifications notifications
	lockChanges
	undoing
}

// lockChanges are those of row locks.
type lockChanges struct {
	owner    string     // of the running entry's locks
	released []Released // by the entries of the group
}

// undoing knows the entries that SQLite answered by rolling the whole transaction back (the step limit), that have met a stale key, or that a prepared transaction holds up:
// the group is run again without them.
type undoing struct {
	broken map[place]raftlog.Result
	undone bool // such a rollback just happened
	where  place
	// deciding is set while the proposal at where is decided, and not during the steps that a whole raft entry shares.
	deciding bool
	// excluded has the positions of the proposals that fail without running, in the one raft entry of the group (unforeseen.go).
	excluded []int
}

// place is an entry's position in the log.
type place struct {
	index    raftlog.Index
	position int
}

// writerStatements is how many prepared statements the writer keeps.
const writerStatements = 1024

// lockWait bounds how long a group waits for the write lock. Nobody but the
// writer and a truncating checkpoint, which the token keeps apart, holds it for
// long. But a connection that finds the log's header half changed takes it for a
// moment to read the header again (walIndexReadHdr in SQLite's wal.c).
const lockWait = 10 * time.Second

// openApplier opens the writer, creates the tables of an empty file and loads
// the state.
func openApplier(s *Store) (*applier, error) {
	writer, err := s.connect(sqlite.Config{
		CacheKiB: s.config.WriterCacheKiB, StatementCacheSize: s.config.WriterStatements, OnPageWritten: s.config.OnPageWritten,
	})
	if err != nil {
		return nil, err
	}
	writer.conn.SetBusyTimeout(lockWait)
	a := newApplier(s, writer)
	if err := prepareFile(writer.conn, s.config.Knows); err != nil {
		return nil, errors.Join(err, writer.conn.Close())
	}
	if err := a.reload(); err != nil {
		return nil, errors.Join(err, writer.conn.Close())
	}
	writer.conn.SetVMStepLimit(s.config.stepsMax)
	return a, nil
}

// newApplier returns an applier that knows nothing of the file until it has loaded it.
func newApplier(s *Store, writer *connection) *applier {
	a := &applier{store: s, writer: writer, undoing: undoing{broken: make(map[place]raftlog.Result)}}
	a.decoder.Known, a.prepared.applier = s.config.Knows, a
	a.executor.capture = &a.capture
	a.advisory.Database = s.config.Database
	a.sequences = newSequences(writer.conn)
	a.sequences.flushed = map[uint32]int64{}
	writer.env.Sequences, writer.env.Notifier = a.sequences, &a.notifications
	a.executor.attach(writer.conn, writer.env)
	a.executor.settings, a.executor.footprint = s.config.Settings, newFootprint()
	a.executor.used = func(use sqlite.Access, rows int64) {
		if a.prepared.note(use.Table); use.Write {
			s.recent.note(use, rows, a.where.index)
			s.reclaimer.graft.Load().note(use.Table)
		}
	}
	writer.env.Transactions = entryXact(0)
	return a
}

// reload reads all state from the file, whose schema may be another than the statements were prepared for.
func (a *applier) reload() error {
	a.writer.conn.DropStatements()
	return a.load()
}

// load reads all state from the file.
func (a *applier) load() (err error) {
	conn := a.writer.conn
	if a.applied, err = loadApplied(conn); err != nil {
		return err
	}
	if a.ledger, err = loadLedger(conn); err != nil {
		return err
	}
	if err := errors.Join(a.advisory.Load(conn), a.prepared.load(), a.written.load(conn), a.xacts.Load(conn), a.capture.Load(conn, a.writer.env, &a.xacts)); err != nil {
		return err
	}
	if a.deferred, err = conn.DeclaresDeferred(); err != nil {
		return err
	}
	a.versions = versions{}
	return a.readSchema(false)
}

// schemaChanged reads what is new in the schema. follows tells that it is what was
// there before, and what one entry has changed since.
func (a *applier) schemaChanged(follows bool) error {
	a.writer.conn.DropStatements()
	return a.readSchema(follows)
}

// readSchema is schemaChanged where no prepared statement is of an earlier schema.
func (a *applier) readSchema(follows bool) error {
	conn := a.writer.conn
	altered, err := a.versions.update(conn)
	if err != nil {
		return err
	}
	a.sequences.forget()
	a.executor.trees.ForgetSchema()
	a.capture.ForgetTables()
	if follows {
		a.store.recent.noteSchema(altered, max(a.applied.index, a.where.index))
	}
	a.executor.footprint.unlisted = raftlog.AllTables
	return a.store.config.LoadSchema(conn, a.writer.env, follows)
}

// refusal is why the gate let nobody see a group.
type refusal struct{ why error }

func (r *refusal) Error() string { return r.why.Error() }

// group applies committed raft entries in one transaction and fills results,
// one for each of them. An error is a local fault, a refusal, or unforeseen; nothing was committed
// then.
func (a *applier) group(logs []*raft.Log, results []any) error {
	clear(a.broken)
	for {
		err := a.attempt(logs, results)
		if err == nil {
			return nil
		}
		if refused := (*refusal)(nil); errors.As(err, &refused) {
			if err := a.reload(); err != nil {
				return err
			}
			return refused
		}
		if !a.undone || isLocalFault(err) {
			return err
		}
		// SQLite undid the group because of one entry, whose result is known
		// now. Start over from the file's state, without that entry.
		a.undone = false
		if err := a.reload(); err != nil {
			return err
		}
	}
}

// errUndone ends an attempt whose transaction SQLite has rolled back.
var errUndone = errors.New("the transaction of the group was rolled back")

func (a *applier) attempt(logs []*raft.Log, results []any) error {
	conn := a.writer.conn
	a.notifications.take() // of an attempt that SQLite undid
	a.deciding = false
	a.released, a.executor.footprint.moves = nil, a.executor.footprint.moves[:0]
	before := a.applied.index
	a.advisory.Begin()
	if err := conn.BeginImmediate(); err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	if err := a.entries(logs, results); err != nil {
		if conn.InTransaction() {
			err = errors.Join(err, conn.Rollback())
		}
		return err
	}
	if gate := a.store.fsm.gate; gate != nil {
		if why := gate(a.takeFootprint(before), a.applied.term); why != nil {
			if err := conn.Rollback(); err != nil {
				return fmt.Errorf("rollback: %w", err)
			}
			return &refusal{why}
		}
	}
	a.store.recent.noteMoves(&a.executor.footprint.moveLog)
	space := conn.Space()
	if err := conn.Commit(); err != nil {
		a.store.recent.dropMovesAfter(before)
		return fmt.Errorf("commit: %w", err)
	}
	a.store.reclaimer.note(space)
	return nil
}

// entries applies raft entries within the transaction.
func (a *applier) entries(logs []*raft.Log, results []any) error {
	configured := false
	for i, log := range logs {
		index := raftlog.Index(log.Index)
		if index <= a.applied.index {
			continue // in the file already: raft replays its log after a restart
		}
		switch log.Type {
		case raft.LogCommand:
			decided, err := a.command(index, log.Data)
			if err != nil {
				return fmt.Errorf("apply entry %d: %w", index, err)
			}
			results[i] = decided
		case raft.LogConfiguration:
			a.applied.configuration = append(a.applied.configuration[:0], log.Data...)
			a.applied.configurationIndex = index
			configured = true
		}
		a.applied.index, a.applied.term = index, raftlog.Term(log.Term)
	}
	return a.writeApplied(configured)
}

// writeApplied brings the row of polyreme_applied up to date.
func (a *applier) writeApplied(configured bool) error {
	at := &a.applied
	if configured {
		if err := a.writer.conn.Run("UPDATE polyreme_applied SET configuration_index = ?1, configuration = ?2 WHERE id = 1",
			types.IntValue(int64(at.configurationIndex)), types.BlobValue(at.configuration)); err != nil {
			return err
		}
	}
	return a.writer.conn.Run("UPDATE polyreme_applied SET idx = ?1, term = ?2, clock = ?3, schema = ?4 WHERE id = 1",
		types.IntValue(int64(at.index)), types.IntValue(int64(at.term)), types.IntValue(at.clock),
		types.IntValue(int64(a.versions.schema())))
}

// entryKeptBytesMax is the size of the entries whose memory the next one uses again:
// that of larger ones would be held for ever.
const entryKeptBytesMax = 16 << 10

// command applies the batch of proposals in one raft entry.
func (a *applier) command(index raftlog.Index, data []byte) ([]raftlog.Result, error) {
	if err := a.batch.Decode(data); err != nil {
		return nil, fmt.Errorf("%w: %w", errBatchDamaged, err)
	}
	a.applied.clock = max(a.applied.clock, a.batch.Clock)
	a.ledger.begin(index)
	a.capture.At(index, a.applied.clock)
	results := make([]raftlog.Result, len(a.batch.Entries))
	for i, encoded := range a.batch.Entries {
		if raftlog.AddressOf(encoded).Database != a.store.config.Database {
			continue
		}
		a.where, a.deciding = place{index, i}, true
		result, err := a.proposal(encoded)
		if err != nil {
			return nil, fmt.Errorf("proposal %d: %w", i, err)
		}
		results[i], a.deciding = result, false
		if err := a.capture.Settle(); err != nil {
			return nil, err
		}
		if len(encoded) > entryKeptBytesMax {
			a.entry = raftlog.Entry{}
		}
	}
	if err := errors.Join(a.sequences.flush(), a.capture.Flush(), a.xacts.Flush(), a.written.flush(a.writer.conn, index)); err != nil {
		return nil, err
	}
	return results, a.ledger.flush(a.writer.conn)
}

// proposal decodes and decides the proposal at a.where.
func (a *applier) proposal(encoded []byte) (raftlog.Result, error) {
	if err := a.decoder.Entry(encoded, &a.entry); err != nil {
		if a.isExcluded() {
			return unforeseenResult(), nil
		}
		return raftlog.Result{}, err
	}
	if err := a.followVersion(encoded); err != nil {
		return raftlog.Result{}, err
	}
	a.format = raftlog.Version(encoded[0])
	a.advisory.Format, a.executor.unlinks = a.format, a.applied.version.Has(raftlog.UnlinkedTrees)
	a.executor.marksRowIDs = a.applied.version.Has(raftlog.TreeWrites)
	// Apply evaluates expressions only for what an older format has left. A transaction that was prepared then must still pass its checks.
	a.writer.env.Format = min(a.applied.version, raftlog.Version7)
	return a.decide(&a.entry)
}

// decide gives an entry its result: the Ledger's, or that of executing it.
func (a *applier) decide(e *raftlog.Entry) (raftlog.Result, error) {
	conn := a.writer.conn
	control := e.Control()
	if e.Request.IsZero() || control == raftlog.OpOpenSession || control == raftlog.OpExpireSessions {
		return a.execute(e, control)
	}
	said, last := a.ledger.judge(e.Request)
	switch said {
	case expired:
		return raftlog.Result{Status: raftlog.SessionExpired}, nil
	case stale:
		return raftlog.Result{Status: raftlog.Stale}, nil
	case answered:
		return a.ledger.outcome(conn, last)
	}
	if err := a.ledger.touch(conn, e.Request.Session, a.applied.clock); err != nil {
		return raftlog.Result{}, err
	}
	result, err := a.execute(e, control)
	if err != nil {
		return result, err
	}
	a.ledger.record(e.Request, &result)
	return result, nil
}

// openSession starts a session under the id that its place in the log gives.
func (a *applier) openSession(e *raftlog.Entry) (raftlog.Result, error) {
	var node types.Value
	if params := e.Operations[0].Params; len(params) > 0 && params[0].Kind == types.Text {
		node = params[0]
	} else {
		node = types.TextValue("")
	}
	id := raftlog.SessionID(a.where.index, a.where.position)
	if err := a.ledger.open(a.writer.conn, id, node, a.applied.clock); err != nil {
		return raftlog.Result{}, err
	}
	return raftlog.Result{Status: raftlog.Applied, Number: id}, nil
}

// expireSessions ends sessions by the log's clock.
func (a *applier) expireSessions(e *raftlog.Entry) (raftlog.Result, error) {
	if params := e.Operations[0].Params; len(params) == 1 && params[0].Kind == types.Int {
		if err := a.ledger.expire(a.writer.conn, params[0].Int64()); err != nil {
			return raftlog.Result{}, err
		}
		if err := errors.Join(a.xacts.Forget(a.applied.clock), a.written.forgetDropped(a.writer.conn), a.capture.RetireDropped()); err != nil {
			return raftlog.Result{}, err
		}
	}
	return raftlog.Result{Status: raftlog.Applied}, nil
}

// execute runs an entry that the Ledger has not seen.
func (a *applier) execute(e *raftlog.Entry, control raftlog.OpKind) (raftlog.Result, error) {
	if a.isExcluded() {
		return unforeseenResult(), nil
	}
	switch control {
	case raftlog.OpOpenSession:
		return a.openSession(e)
	case raftlog.OpExpireSessions:
		return a.expireSessions(e)
	case raftlog.OpFence:
		return raftlog.Result{Status: raftlog.Fenced}, nil
	case raftlog.OpNoop:
		return raftlog.Result{Status: raftlog.Applied}, nil
	case raftlog.OpAdvisory:
		return a.advisory.Apply(e)
	case raftlog.OpDrawXacts:
		return a.drawXacts(e)
	case raftlog.OpSettleXact:
		return a.settleXacts(e)
	case raftlog.OpBeginXact:
		return a.beginXact(e)
	case raftlog.OpSkipped:
		return a.skip(e)
	case raftlog.OpCheckSkipped:
		return a.checkSkipped(e)
	case raftlog.OpDigest:
		return a.digest(e)
	case raftlog.OpCompact:
		a.store.reclaimer.ask(textsOf(e.Operations[0].Params))
		return raftlog.Result{Status: raftlog.Applied}, nil
	case raftlog.OpSlot:
		return a.slot(e)
	case raftlog.OpLoad:
		return a.loadBytes(e)
	case raftlog.OpRaiseVersion:
		return a.raiseVersion(e)
	case raftlog.OpFinishPrepared:
		return a.prepared.finish(e)
	}
	if e.Xact != 0 {
		return a.executeXact(e.Xact, e)
	}
	return a.executeEntry(e)
}

// executeEntry runs the operations of an entry, if they fit the schema.
func (a *applier) executeEntry(e *raftlog.Entry) (raftlog.Result, error) {
	if result, ok := a.broken[a.where]; ok {
		return result, nil
	}
	if err := a.understand(e); err != nil {
		return raftlog.Result{}, err
	}
	if refused, err := a.advisory.Guarded(e); refused != nil || err != nil {
		return *refused, err
	}
	if !a.versions.hold(e.Dependencies) || a.isLate(e) {
		return raftlog.Result{Status: raftlog.SchemaChanged}, nil
	}
	if err := a.written.begin(a.writer.conn, a.format); err != nil {
		return raftlog.Result{}, err
	}
	if broken, err := a.written.broken(a.writer.conn, e.Unchanged); err != nil || broken >= 0 {
		return raftlog.Result{Status: raftlog.Outdated, Statement: broken}, err
	}
	if p := a.prepared.mayExclude(e); p != nil {
		return heldBy(p), nil
	}
	if last := len(e.Operations) - 1; last >= 0 && e.Operations[last].Kind == raftlog.OpPrepare {
		params := e.Operations[last].Params
		e.Operations = e.Operations[:last]
		return a.prepared.prepare(e, params)
	}
	result, err := a.prepared.respecting(e)
	if result.Status == raftlog.Applied {
		a.written.note(e.Writes...)
	}
	return result, err
}
