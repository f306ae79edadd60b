package sqlfsm

import (
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Prepared transactions (PREPARE TRANSACTION)
//
// An entry that ends with OpPrepare runs and is undone, and what it did to rows is kept. So are its locks, for
// which others wait at their statements. That it can commit later does not rest on them: after each entry that may
// touch its tables it is tried again, and an entry after which it would fail is not applied (raftlog.Held). Two
// that are prepared are tried in both orders; row changes that fit in pairs fit all together.
//
// The constraints that apply cannot test (txn/recheck) do rest on these locks, and on raftlog.OpUnclaimed where a transaction has taken none.
const preparedTable = `CREATE TABLE IF NOT EXISTS polyreme_prepared(
	xact INTEGER PRIMARY KEY, gid TEXT NOT NULL, owner INTEGER NOT NULL, prepared INTEGER NOT NULL, changes BLOB NOT NULL, reads BLOB) STRICT`

// preparedLocksTable has no row for a transaction that was prepared in a format without raftlog.PreparedLocks.
const preparedLocksTable = `CREATE TABLE IF NOT EXISTS polyreme_prepared_locks(xact INTEGER PRIMARY KEY, locks BLOB NOT NULL) STRICT`

// Limits of prepared transactions, which others pay for.
const (
	PreparedMax          = 100
	preparedLockBytesMax = 4 << 20 // about 300,000 locks
	preparedBytesMax     = 1 << 20
	preparedStepsMax     = 1 << 25
)

// Prepared is a prepared transaction.
type Prepared struct {
	Xact  int64
	GID   string
	Owner uint32
	Time  int64  // µs since 2000-01-01
	Locks []byte // of tables, rows and keys, as package locks reads them; nil for none

	changes raftlog.Entry
	reads   *raftlog.Entry // its queries whose results must stay, or nil; up to format 7 the whole transaction
	tables  []string       // that changes depend on; nil before it is known
}

// Written returns the tables whose rows it changes.
func (p *Prepared) Written() (tables []uint32) {
	for i := range p.changes.Operations {
		if table, ok := catalog.TableOID(p.changes.Operations[i].Table); ok && !slices.Contains(tables, table) {
			tables = append(tables, table)
		}
	}
	return tables
}

// Prepared returns the prepared transactions of the last committed state.
func (s *Store) Prepared() []*Prepared { return *s.prepared.Load() }

// PreparedRelations returns the relations whose definitions must stay until the prepared transactions end.
func (s *Store) PreparedRelations() (relations []uint32) {
	for _, p := range s.Prepared() {
		for _, d := range p.changes.Dependencies {
			relations = append(relations, d.Relation)
		}
	}
	return relations
}

// twoPhase is the applier's part.
type twoPhase struct {
	*applier
	all     []*Prepared // replaced, never changed
	touched []string    // tables that statements with changes have used
	trying  bool        // what runs now is undone afterwards
}

func (t *twoPhase) load() error {
	t.all = nil
	if exists, err := t.writer.conn.HasTable("polyreme_prepared"); !exists {
		return err
	}
	rows, err := allRows(t.writer.conn, "polyreme_prepared")
	for _, row := range rows {
		p, err := decodePrepared(row)
		if err != nil {
			return err
		}
		t.all = append(t.all, p)
	}
	if err != nil {
		return err
	}
	return t.loadLocks()
}

func (t *twoPhase) loadLocks() error {
	if names, err := tableNames(t.writer.conn, "polyreme_prepared_locks"); len(names) == 0 {
		return err
	}
	rows, err := allRows(t.writer.conn, "polyreme_prepared_locks")
	for _, row := range rows {
		if at := slices.IndexFunc(t.all, func(p *Prepared) bool { return p.Xact == row[0].Int64() }); at >= 0 {
			t.all[at].Locks = row[1].Bytes
		}
	}
	return err
}

func decodePrepared(row []types.Value) (*Prepared, error) {
	p := &Prepared{Xact: row[0].Int64(), GID: string(row[1].Bytes), Owner: uint32(row[2].Int64()), Time: row[3].Int64()}
	err := new(raftlog.Decoder).Entry(row[4].Bytes, &p.changes)
	if err == nil && !row[5].IsNull() {
		p.reads = new(raftlog.Entry)
		err = new(raftlog.Decoder).Entry(row[5].Bytes, p.reads)
	}
	return p, err
}

// note takes down a table that a write has used.
func (t *twoPhase) note(table string) {
	if len(t.all) > 0 && !slices.Contains(t.touched, table) {
		t.touched = append(t.touched, table)
	}
}

// mayExclude returns a prepared transaction whose keys nobody has compared with those of an entry, or nil.
func (t *twoPhase) mayExclude(e *raftlog.Entry) *Prepared {
	skipsOne := func(e *raftlog.Entry, tables func() []uint32) bool {
		return slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool {
			return op.Kind == raftlog.OpUnclaimed && slices.ContainsFunc(op.Params, func(table types.Value) bool { return slices.Contains(tables(), uint32(table.Int64())) })
		})
	}
	for _, p := range t.all {
		if skipsOne(e, p.Written) || skipsOne(&p.changes, func() []uint32 { return e.Writes }) {
			return p
		}
	}
	return nil
}

// respecting runs an entry, unless a prepared transaction could not commit after it.
func (t *twoPhase) respecting(e *raftlog.Entry) (raftlog.Result, error) {
	t.touched = nil
	result, err := t.run(e)
	if err != nil || result.Status != raftlog.Applied {
		return result, err
	}
	touched := t.touched
	for _, p := range t.all {
		if p.tables != nil && p.reads == nil && !e.ChangesSchema && !slices.ContainsFunc(touched, func(name string) bool { return slices.Contains(p.tables, name) }) {
			continue
		}
		t.touched = []string{}
		if ok, err := t.holds(p); err != nil {
			return result, err
		} else if !ok {
			t.broken[t.where], t.undone = heldBy(p), true
			return result, errUndone
		}
		p.tables = t.touched
	}
	return result, nil
}

func heldBy(p *Prepared) raftlog.Result {
	return raftlog.Result{Status: raftlog.Held, Number: uint64(p.Xact), Err: pgerr.New(pgerr.LockNotAvailable, "prepared transaction \"%s\" is in the way", p.GID)}
}

// holds tells whether p could commit after some other entries.
func (t *twoPhase) holds(p *Prepared, after ...*raftlog.Entry) (bool, error) {
	if !t.versions.hold(p.changes.Dependencies) {
		return false, nil
	}
	t.writer.env.Transactions = entryXact(p.Xact)
	defer func() { t.writer.env.Transactions = entryXact(0) }()
	result, err := t.try(append(after, &p.changes)...)
	if result.Status == raftlog.Applied && p.reads != nil {
		result, err = t.try(append(after, p.reads)...)
	}
	return result.Status == raftlog.Applied, err
}

// try runs entries until one fails, and undoes them.
func (t *twoPhase) try(entries ...*raftlog.Entry) (result raftlog.Result, err error) {
	const savepoint = "prepared"
	defer t.capture.Suspend()()
	t.trying = true
	defer func() { t.trying = false }()
	if g := t.store.reclaimer.graft.Load(); g != nil {
		defer func(was bool) { g.spoiled = was }(g.spoiled)
	}
	if err := t.writer.conn.Savepoint(savepoint); err != nil {
		return result, err
	}
	for _, e := range entries {
		if result, err = t.run(e); err != nil {
			return result, err
		} else if result.Status != raftlog.Applied {
			break
		}
	}
	return result, errors.Join(t.writer.conn.RollbackTo(savepoint), t.writer.conn.Release(savepoint))
}

func (t *twoPhase) find(gid types.Value) int {
	return slices.IndexFunc(t.all, func(p *Prepared) bool { return p.GID == string(gid.Bytes) })
}

// prepare keeps a transaction under an identifier, for a role.
func (t *twoPhase) prepare(e *raftlog.Entry, params []types.Value) (raftlog.Result, error) {
	held, understood := t.parseLocks(params[min(len(params), 2):])
	switch {
	case len(params) < 2 || !understood || params[0].Kind != types.Text || params[1].Kind != types.Int || e.Xact == 0 || e.ChangesSchema || e.Sender != 0:
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "this transaction cannot be prepared")), nil
	case t.find(params[0]) >= 0:
		return failed(0, pgerr.New(pgerr.DuplicateObject, "transaction identifier \"%s\" is already in use", params[0].Bytes)), nil
	case len(t.all) >= PreparedMax:
		return failed(0, pgerr.New(pgerr.OutOfMemory, "maximum number of prepared transactions reached")), nil
	}
	owner := e.Owner
	e.Owner, e.Snapshot = "", 0
	// It was allowed, and needs its tables only. Other versions move with what databases share, which waits for nobody.
	e.Dependencies = slices.DeleteFunc(e.Dependencies, func(d raftlog.Dependency) bool { return d.Relation <= raftlog.AuthorityRelation })
	result, kept, err := t.rehearse(e)
	if err != nil || result.Status != raftlog.Applied {
		return result, err
	}
	row := append([]types.Value{types.IntValue(e.Xact), params[0], params[1], types.IntValue(t.applied.clock)}, kept...)
	p, err := decodePrepared(row)
	if err != nil {
		return result, err
	}
	if ok, err := t.holds(p); !ok {
		return conflict(&raftlog.Operation{}), err
	}
	for _, other := range t.all {
		ok, err := t.holds(p, &other.changes)
		if ok {
			ok, err = t.holds(other, &p.changes)
		}
		if !ok {
			return heldBy(other), err
		}
	}
	if err := t.keepLocks(p, held); err != nil {
		return result, err
	}
	t.all, t.released = append(slices.Clip(t.all), p), append(t.released, Released{Owner: owner, Heir: p})
	slices.SortFunc(t.all, func(a, b *Prepared) int { return int(a.Xact - b.Xact) })
	return result, errors.Join(t.writer.conn.Exec(preparedTable), t.writer.conn.Run("INSERT INTO polyreme_prepared VALUES (?1, ?2, ?3, ?4, ?5, ?6)", row...))
}

// preparedLocks are the locks that come with OpPrepare.
type preparedLocks struct {
	encoded  []byte
	advisory []raftlog.AdvisoryLock
}

// WithLocks adds the locks of a transaction to its OpPrepare. An advisory lock may come several times.
func WithLocks(op raftlog.Operation, encoded []byte, advisory []raftlog.AdvisoryLock) (raftlog.Operation, error) {
	if len(encoded) > preparedLockBytesMax {
		return op, pgerr.New(pgerr.ProgramLimitExceeded, "transaction holds too many locks to be prepared").
			WithHint("Lock the table in the place of so many of its rows.")
	}
	a, seen := raftlog.Advisory{Action: raftlog.AdvisoryGuard}, map[raftlog.AdvisoryLock]bool{}
	for _, l := range advisory {
		if !seen[l] {
			a.Locks, seen[l] = append(a.Locks, l), true
		}
	}
	op.Params = slices.Concat(op.Params, []types.Value{types.BlobValue(encoded)}, a.Operation().Params)
	return op, nil
}

// parseLocks reads the parameters of OpPrepare after the first two. An entry need not have any.
func (t *twoPhase) parseLocks(params []types.Value) (held preparedLocks, ok bool) {
	if len(params) == 0 || !t.format.Has(raftlog.PreparedLocks) {
		return held, len(params) == 0
	}
	a, ok := raftlog.ParseAdvisory(params[1:])
	return preparedLocks{params[0].Bytes, a.Locks}, ok && params[0].Kind == types.Blob && len(params[0].Bytes) <= preparedLockBytesMax
}

// keepLocks gives a prepared transaction its locks. The advisory ones it has beside its session, until that gives
// them back.
func (t *twoPhase) keepLocks(p *Prepared, held preparedLocks) error {
	for _, l := range held.advisory {
		if err := t.advisory.Give(p.holder(), l, p.Time); err != nil {
			return err
		}
	}
	if len(held.encoded) == 0 {
		return nil
	}
	p.Locks = slices.Clone(held.encoded)
	return errors.Join(t.writer.conn.Exec(preparedLocksTable),
		t.writer.conn.Run("INSERT INTO polyreme_prepared_locks VALUES (?1, ?2)", types.IntValue(p.Xact), types.BlobValue(p.Locks)))
}

// releaseLocks undoes keepLocks.
func (t *twoPhase) releaseLocks(p *Prepared, committed bool) error {
	released := Released{Finished: p.Xact}
	if committed {
		released.Index = t.where.index
	}
	t.released = append(t.released, released)
	if _, err := t.advisory.End(p.holder()); err != nil || p.Locks == nil {
		return err
	}
	return t.writer.conn.Run("DELETE FROM polyreme_prepared_locks WHERE xact = ?1", types.IntValue(p.Xact))
}

// holder is the transaction as the holder of advisory locks. It belongs to no node.
func (p *Prepared) holder() raftlog.AdvisoryHolder {
	return raftlog.AdvisoryHolder{Run: p.Xact, Session: p.Xact}
}

// ErrTooLargeToPrepare refuses a transaction whose changes the nodes would have to try again and again.
var ErrTooLargeToPrepare = pgerr.New(pgerr.ProgramLimitExceeded, "transaction is too large to be prepared").
	WithHint("It may change %d kB of rows, and may not empty a table as a whole.", preparedBytesMax>>10)

// rehearse tries an entry, and returns the columns changes and reads.
func (t *twoPhase) rehearse(e *raftlog.Entry) (result raftlog.Result, kept []types.Value, err error) {
	if !t.format.Has(raftlog.TreeWrites) {
		return t.rehearseByHook(e)
	}
	changes := raftlog.Entry{Moment: e.Moment, Settings: e.Settings, Dependencies: e.Dependencies, Rehearsed: true}
	reads := changes
	for _, op := range e.Operations {
		switch {
		case op.Kind == raftlog.OpWrite, op.Kind == raftlog.OpUncheck, op.Kind == raftlog.OpCheck, op.Kind == raftlog.OpUnclaimed:
			changes.Operations = append(changes.Operations, op)
		case op.Kind == raftlog.OpRecheck: // It would hold up each writer of a neighbouring key.
		case op.Read:
			reads.Operations = append(reads.Operations, op)
		case op.Kind != raftlog.OpOrigin && op.Kind != raftlog.OpAdvisory:
			return failed(0, ErrTooLargeToPrepare), nil, nil
		}
	}
	kept = []types.Value{types.BlobValue(raftlog.EncodeEntryAs(t.format, &changes)), {}}
	if reads.Operations != nil {
		kept[1] = types.BlobValue(raftlog.EncodeEntryAs(t.format, &reads))
	}
	if rowBytesOf(&changes) > preparedBytesMax || len(kept[1].Bytes) > preparedBytesMax {
		return failed(0, ErrTooLargeToPrepare), nil, nil
	}
	result, err = t.try(e)
	return result, kept, err
}

// rowBytesOf is the size of the rows that an entry writes, without their keys.
func rowBytesOf(e *raftlog.Entry) (bytes int) {
	for _, op := range e.Operations {
		if op.Kind == raftlog.OpWrite && !op.Change.Keys {
			bytes += len(raftlog.AppendValues(nil, op.Params))
		}
	}
	return bytes
}

// spoilBuilds follows the commit of a transaction that was prepared in an earlier format. No list of a tracked build has got its rows.
func (t *twoPhase) spoilBuilds(p *Prepared) (err error) {
	for _, op := range p.changes.Operations {
		if err == nil && op.Kind == raftlog.OpChangeRow {
			err = t.executor.trees.Spoil(op.Table)
		}
	}
	return err
}

// finish commits a prepared transaction, or rolls it back.
func (t *twoPhase) finish(e *raftlog.Entry) (result raftlog.Result, err error) {
	params := e.Operations[0].Params
	if len(params) != 2 {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "no prepared transaction to finish")), nil
	}
	at := t.find(params[0])
	if at < 0 {
		return failed(0, pgerr.New(pgerr.UndefinedObject, "prepared transaction with identifier \"%s\" does not exist", params[0].Bytes)), nil
	}
	p := t.all[at]
	if result.Status = raftlog.Applied; params[1].Bool() {
		committed := p.changes
		committed.Xact = p.Xact
		if result, err = t.run(&committed); err != nil || result.Status != raftlog.Applied {
			return result, err
		}
		t.written.note(p.Written()...)
		if err := t.spoilBuilds(p); err != nil {
			return result, err
		}
	}
	if err := t.releaseLocks(p, params[1].Bool()); err != nil {
		return result, err
	}
	t.all = slices.Delete(slices.Clone(t.all), at, at+1)
	return result, errors.Join(t.writer.conn.Run("DELETE FROM polyreme_prepared WHERE xact = ?1", types.IntValue(p.Xact)), t.recordXact(p.Xact, params[1].Bool()))
}

// has tells whether a transaction is prepared.
func (t *twoPhase) has(xact int64) bool {
	return slices.ContainsFunc(t.all, func(p *Prepared) bool { return p.Xact == xact })
}

// ids returns those of all prepared transactions.
func (t *twoPhase) ids() (ids []int64) {
	for _, p := range t.all {
		ids = append(ids, p.Xact)
	}
	return ids
}
