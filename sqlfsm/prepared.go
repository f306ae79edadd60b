package sqlfsm

import (
	"errors"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Prepared transactions (PREPARE TRANSACTION)
//
// An entry that ends with OpPrepare runs and is undone, and what it did to rows is kept. That it can
// commit later rests on no lock: after each entry that may touch its tables it is tried again, and an
// entry after which it would fail is not applied (raftlog.Held). Two that are prepared are tried in
// both orders; row changes that fit in pairs fit all together.
const preparedTable = `CREATE TABLE IF NOT EXISTS polyreme_prepared(
	xact INTEGER PRIMARY KEY, gid TEXT NOT NULL, owner INTEGER NOT NULL, prepared INTEGER NOT NULL, changes BLOB NOT NULL, reads BLOB) STRICT`

// Limits of prepared transactions, which others pay for.
const (
	PreparedMax      = 100
	preparedBytesMax = 1 << 20
	preparedStepsMax = 1 << 25
)

// Prepared is a prepared transaction.
type Prepared struct {
	Xact  int64
	GID   string
	Owner uint32
	Time  int64 // µs since 2000-01-01

	changes raftlog.Entry
	reads   *raftlog.Entry // the transaction itself, if it has queries whose results must stay
	tables  []string       // that changes depend on; nil before it is known
}

// Prepared returns the prepared transactions of the last committed state.
func (s *Store) Prepared() []*Prepared { return *s.prepared.Load() }

// twoPhase is the applier's part.
type twoPhase struct {
	*applier
	all     []*Prepared // replaced, never changed
	touched []string    // tables that statements with changes have used
}

func (t *twoPhase) load() error {
	t.all = nil
	if names, err := tableNames(t.writer.conn, "polyreme_prepared"); len(names) == 0 {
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

// note takes down the tables of a statement that has run.
func (t *twoPhase) note(stmt *sqlite.Stmt) {
	if len(t.all) == 0 {
		return
	}
	for _, a := range stmt.Accesses() {
		if a.Table != "" && !slices.Contains(t.touched, a.Table) {
			t.touched = append(t.touched, a.Table)
		}
	}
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
	return raftlog.Result{Status: raftlog.Held, Session: uint64(p.Xact), Err: pgerr.New(pgerr.LockNotAvailable, "prepared transaction \"%s\" is in the way", p.GID)}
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
	switch {
	case len(params) != 2 || params[0].Kind != types.Text || params[1].Kind != types.Int || e.Xact == 0 || e.ChangesSchema || e.Sender != 0:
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
	if t.all = append(slices.Clip(t.all), p); owner != "" {
		t.released = append(t.released, Released{owner, t.where.index})
	}
	slices.SortFunc(t.all, func(a, b *Prepared) int { return int(a.Xact - b.Xact) })
	return result, errors.Join(t.writer.conn.Exec(preparedTable), runWith(t.writer.conn, "INSERT INTO polyreme_prepared VALUES (?1, ?2, ?3, ?4, ?5, ?6)", row...))
}

// rehearse tries an entry, and returns the columns changes and reads.
func (t *twoPhase) rehearse(e *raftlog.Entry) (result raftlog.Result, kept []types.Value, err error) {
	log := &rowLog{room: preparedBytesMax}
	t.executor.log = log
	result, err = t.try(e)
	if t.executor.log = nil; err != nil || result.Status != raftlog.Applied {
		return result, nil, err
	}
	ok := !log.overflows && !log.foreign
	rows, err := log.operations(t.writer.conn, 0)
	changes := raftlog.Entry{Moment: e.Moment, Settings: e.Settings, Dependencies: e.Dependencies, Rehearsed: true, Operations: rows}
	kept = []types.Value{types.BlobValue(raftlog.EncodeEntryAs(raftlog.Version5, &changes)), {}}
	var steps int64
	for i := range e.Operations {
		steps += e.Operations[i].StepsMax
	}
	if slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Read }) {
		kept[1] = types.BlobValue(raftlog.EncodeEntryAs(raftlog.Version5, e))
		ok = ok && steps <= preparedStepsMax && len(kept[1].Bytes) <= preparedBytesMax
	}
	if !ok {
		result = failed(0, pgerr.New(pgerr.ProgramLimitExceeded, "transaction is too large to be prepared").
			WithHint("It may change %d kB of rows, and may not empty a table as a whole.", preparedBytesMax>>10))
	}
	return result, kept, err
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
		if result, err = t.run(&p.changes); err != nil || result.Status != raftlog.Applied {
			return result, err
		}
		for i := range p.changes.Operations {
			table, _ := userTable(p.changes.Operations[i].Table)
			t.written.note(table)
		}
	}
	t.all = slices.Delete(slices.Clone(t.all), at, at+1)
	return result, errors.Join(runWith(t.writer.conn, "DELETE FROM polyreme_prepared WHERE xact = ?1", types.IntValue(p.Xact)), t.recordXact(p.Xact, params[1].Bool()))
}

// has tells whether a transaction is prepared.
func (t *twoPhase) has(xact int64) bool {
	return slices.ContainsFunc(t.all, func(p *Prepared) bool { return p.Xact == xact })
}
