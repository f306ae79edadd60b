package subscription

import (
	"context"
	"strings"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/database"
	"polyreme/sqlfsm/stream"
)

// attempt is a worker from one connection to the publisher until its failure.
type attempt struct {
	*worker
	db      *database.Database
	def     *catalog.Subscription
	owner   *catalog.Role
	session Session
	stream  *publisher.Stream

	origin  stream.Origin     // as the last commit has left it
	catalog *catalog.Catalog  // when the last transaction began
	tables  map[uint32]*table // that the publisher has defined, by its OIDs
	firstCopy

	// Of the publisher's last transaction:
	final    changes.LSN // where it commits
	time     int64
	open     bool   // its Commit has not come yet
	skips    bool   // its changes are left out
	changing *table // of the change that is being applied, or nil

	reached changes.LSN // All transactions before it have been applied, or are in the batch.
	batch
}

// batch is what the session's transaction has of the publisher's.
type batch struct {
	transactions, changes int
	began                 time.Time
}

// A batch ends when no more is waiting, or at these bounds: other writers wait for its locks.
const (
	batchChangesMax = 4096
	batchTimeMax    = 100 * time.Millisecond
)

// follow applies the stream until that fails.
func (a *attempt) follow(ctx context.Context) error {
	conn, err := a.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	a.reached = a.origin.Remote
	a.stream, err = conn.Start(ctx, publisher.Request{Slot: a.def.Slot, From: a.reached, Publications: a.def.Publications, Binary: a.def.Binary, OnlyLocal: a.def.OnlyLocal})
	if err != nil {
		return err
	}
	defer a.stream.Close()
	a.note(func(s *Status) { s.PID = a.session.PID() })
	defer a.endSnapshot()
	for err = a.takeSnapshot(ctx); err == nil; {
		var m publisher.Message
		if m, err = a.stream.Next(); err == nil {
			err = a.take(ctx, &m)
		}
		if err == nil && !a.open && (a.stream.Idle() || a.isFull()) {
			err = a.settle(ctx)
		}
	}
	return err
}

func (a *attempt) isFull() bool {
	return a.transactions > 0 && (a.changes >= batchChangesMax || a.final <= a.singlyUntil || time.Since(a.began) > batchTimeMax)
}

func (a *attempt) take(ctx context.Context, m *publisher.Message) error {
	if a.open == (m.Kind == changes.Begin) && m.Kind != publisher.Keepalive {
		return errProtocol("a message of the kind %c is out of its place", m.Kind)
	}
	switch m.Kind {
	case publisher.Keepalive:
		if !a.open {
			a.reached = max(a.reached, m.LSN)
			return a.copyIfDue(ctx, m.LSN)
		}
	case changes.Begin:
		return a.beginTransaction(ctx, m)
	case publisher.Origin:
		a.skips = a.skips || a.def.OnlyLocal
	case publisher.Defines:
		a.tables[m.Table] = &table{Relation: m.Relation}
	case changes.Commit:
		a.open, a.reached = false, m.LSN
	case changes.Truncate:
		return a.truncate(ctx, m)
	case changes.Insert, changes.Update, changes.Delete:
		return a.change(ctx, m)
	}
	return nil
}

func errProtocol(format string, args ...any) error {
	return publisher.Error{Client: pgerr.New(pgerr.ProtocolViolation, "the publisher's stream is malformed: "+format, args...)}
}

func (a *attempt) beginTransaction(ctx context.Context, m *publisher.Message) (err error) {
	if err := a.copyIfDue(ctx, m.LSN); err != nil {
		return err
	}
	if a.transactions++; a.transactions == 1 {
		a.began = time.Now()
	}
	a.final, a.time, a.open, a.skips = m.LSN, m.Time, true, uint64(m.LSN) == a.def.Skip
	if a.skips {
		a.log.Info("a transaction of a subscription is skipped", "lsn", m.LSN.String())
	}
	was := a.catalog
	if a.catalog, err = a.db.Catalogs.Newest(ctx); a.catalog != was {
		a.session.Forget()
	}
	return err
}

// target returns the table of a change, or nil if the change is left out: the subscription does not have the table, or has not begun to copy it.
func (a *attempt) target(oid uint32) (*table, error) {
	t := a.tables[oid]
	if t == nil {
		return nil, errProtocol("the table %d has not been defined", oid)
	} else if a.skips {
		return nil, nil
	}
	a.changing = t
	if err := t.resolve(a.catalog); err != nil {
		return nil, err
	}
	if state := a.origin.Tables[t.local.OID]; state != catalog.TableReady && state != catalog.TableCopies {
		a.changing = nil
		return nil, nil
	}
	return t, t.unfit
}

func (a *attempt) change(ctx context.Context, m *publisher.Message) error {
	t, err := a.target(m.Table)
	if t == nil || err != nil {
		return err
	}
	sql, params, err := t.statement(m)
	if err == nil && sql != "" {
		a.changes++
		a.watchKey(t, m)
		err = a.session.Change(ctx, sql, params)
	}
	if err == nil {
		a.changing = nil
	}
	return err
}

func (a *attempt) truncate(ctx context.Context, m *publisher.Message) error {
	var names []string
	for _, oid := range m.Tables {
		if t, err := a.target(oid); err != nil {
			return err
		} else if t != nil {
			names = append(names, t.only)
		}
	}
	if a.changing = nil; names == nil {
		return nil
	}
	sql := "TRUNCATE " + strings.Join(names, ", ")
	if a.changes += batchChangesMax; m.Restarts { // Its lock keeps out readers, too.
		sql += " RESTART IDENTITY"
	}
	return a.session.Change(ctx, sql, nil)
}

// settle commits the batch, and tells the publisher. A transaction of which nothing was applied moves the origin, too: only a worker that
// can still commit may let the publisher forget it.
func (a *attempt) settle(ctx context.Context) error {
	if a.transactions > 0 {
		if err := a.commit(ctx, a.reached); err != nil {
			return err
		}
	}
	a.stream.Confirm(a.reached)
	a.note(func(s *Status) {
		s.Reached, s.ReachedAt, s.SentAt = a.reached, time.Now(), a.stream.Sent
		if s.Failure != nil && a.snapshot == nil && a.reached >= s.failedAt {
			s.Failure = nil
			a.log.Info("a subscription goes on")
		}
	})
	if a.def.Skip != 0 && a.def.Skip < uint64(a.origin.Remote) {
		return a.alter(ctx, "SKIP (lsn = NONE)")
	}
	return nil
}

// commit ends the session's transaction, and moves the origin to an LSN. It also stores what has changed of the first copy.
func (a *attempt) commit(ctx context.Context, lsn changes.LSN) error {
	move := raftlog.Origin{Action: raftlog.OriginReplay, ID: a.origin.ID, Name: a.origin.Name, LSN: uint64(lsn), Time: a.time, Move: a.origin.Moves + 1}
	if a.marked {
		move.Table, move.State, move.Mark = a.mark.Table, a.origin.Tables[a.mark.Table], a.mark.String()
	}
	if err := a.session.Commit(ctx, move); err != nil {
		return err
	}
	a.origin.Moves, a.origin.Remote, a.batch, a.marked, a.time = move.Move, max(a.origin.Remote, lsn), batch{}, false, 0
	return nil
}
