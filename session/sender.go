package session

import (
	"context"
	"strconv"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/plugins"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/session/walsender"
	"polyreme/txn"
)

// The commands of a replication connection. Such a connection runs SQL, too.

// replicate runs a text if it is such a command, and tells whether it is.
func (s *Session) replicate(ctx context.Context, text string, r *pgwire.Reply) (known bool, err error) {
	if s.endExport != nil {
		s.endExport()
		s.endExport = nil
	}
	c, err := walsender.Parse(text)
	if c == nil || err != nil {
		return err != nil, err
	}
	if tx := s.client.Tx(); tx != nil && tx.Failed() {
		return true, pgerr.New(pgerr.InFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block")
	}
	switch c.Name {
	case walsender.IdentifySystem:
		err = s.identifySystem(ctx, r)
	case walsender.CreateSlot:
		err = s.createSlotCommand(ctx, c, r)
	case walsender.DropSlot:
		err = s.dropSlot(ctx, c.Slot, c.Wait)
	case walsender.Start:
		err = s.startReplication(ctx, c, r)
	}
	if err == nil {
		r.CommandComplete(c.Name)
	}
	return true, err
}

// answerRow sends one row whose values are texts. An empty one is NULL.
func answerRow(r *pgwire.Reply, columns []pgwire.Column, values ...string) {
	r.RowDescription(columns, nil)
	row := r.StartRow(len(values))
	for _, v := range values {
		if v == "" {
			row = pgwire.AppendNull(row)
		} else {
			row = pgwire.AppendValue(row, types.TextEncoder(types.TextOID, -1), types.TextValue(v), nil)
		}
	}
	r.EndRow(row)
}

func textColumns(names ...string) (columns []pgwire.Column) {
	for _, name := range names {
		columns = append(columns, pgwire.Column{Name: name, Type: types.TextOID, Size: -1, Typmod: -1})
	}
	return columns
}

// identifySystem answers with the timeline 1 for ever: the LSNs of a cluster go on through any failover.
func (s *Session) identifySystem(ctx context.Context, r *pgwire.Reply) error {
	lsn, err := s.currentLSN(ctx)
	if err != nil {
		return err
	}
	columns := textColumns("systemid", "timeline", "xlogpos", "dbname")
	columns[1].Type, columns[1].Size = types.Int4OID, 4
	answerRow(r, columns, strconv.FormatInt(s.systemID(), 10), "1", lsn.String(), s.start.Database)
	return nil
}

func (s *Session) createSlotCommand(ctx context.Context, c *walsender.Command, r *pgwire.Reply) error {
	var pin func() (changes.LSN, error)
	snapshot, tx := "", s.client.Tx()
	switch {
	case c.Snapshot == walsender.ExportSnapshot && tx != nil:
		return errSnapshot(c, "must not be called inside a transaction")
	case c.Snapshot == walsender.ExportSnapshot:
		pin = func() (lsn changes.LSN, err error) {
			node, database := s.snapshotPlace()
			snapshot, lsn, s.endExport, err = s.client.ExportState(ctx, node+"-"+database+"-")
			return lsn, err
		}
	case c.Snapshot == walsender.UseSnapshot && tx == nil:
		return errSnapshot(c, "must be called inside a transaction")
	case c.Snapshot == walsender.UseSnapshot:
		if why := tx.CannotPin(); why != "" {
			return errSnapshot(c, why)
		}
		pin = func() (changes.LSN, error) { return tx.Pin(ctx) }
	}
	lsn, err := s.createSlot(ctx, c.Slot, c.Plugin, c.Temporary, pin)
	if err == nil {
		answerRow(r, textColumns("slot_name", "consistent_point", "snapshot_name", "output_plugin"), c.Slot, lsn.String(), snapshot, c.Plugin)
	}
	return err
}

func errSnapshot(c *walsender.Command, why string) error {
	return pgerr.New(pgerr.ActiveSQLTransaction, "CREATE_REPLICATION_SLOT ... (SNAPSHOT '%s') %s", c.Snapshot, why)
}

func (s *Session) startReplication(ctx context.Context, c *walsender.Command, r *pgwire.Reply) error {
	if s.client.Tx() != nil {
		return pgerr.New(pgerr.ActiveSQLTransaction, "START_REPLICATION cannot run inside a transaction block")
	}
	slot, release, err := s.useSlot(ctx, c.Slot)
	if err != nil {
		return err
	}
	defer release()
	s.calls.reply = r // Row filters run as queries.
	timeout, _ := s.client.Settings().Get("wal_sender_timeout")
	milliseconds, _ := strconv.Atoi(timeout) // the setting has been checked
	return s.withPlugin(ctx, slot, c.Options, func(plugin plugins.Plugin) error {
		sender := &walsender.Sender{
			Source: &slotSource{session: s, name: slot.Name}, Reader: s.db.Store.ChangeReader(slot, c.From), Plugin: plugin,
			Timeout: time.Duration(milliseconds) * time.Millisecond,
		}
		s.sending.Store(sender)
		defer s.sending.Store(nil)
		if err := sender.Run(ctx, slot, r); err != nil {
			return err
		}
		r.CommandComplete("COPY 0")
		return nil
	})
}

// slotSource implements walsender.Source.
type slotSource struct {
	session *Session
	name    string
	seen    raftlog.Index // what the node had applied when Await last returned
}

func (x *slotSource) Await(ctx context.Context) {
	db := x.session.db
	// A wait through the cluster would keep a follower from applying several entries together. CheckCurrent reports a log that does not come.
	_ = db.Store.WaitApplied(ctx, x.seen+1)
	x.seen = db.Store.AppliedIndex()
}

func (x *slotSource) Confirm(ctx context.Context, flushed changes.LSN) error {
	return x.session.confirmSlot(ctx, x.name, flushed)
}

func (x *slotSource) CheckCurrent(ctx context.Context) error {
	_, err := x.session.db.Current(ctx)
	return txn.Failure(ctx, err)
}
