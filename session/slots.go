package session

import (
	"cmp"
	"context"
	"hash/fnv"
	"regexp"
	"slices"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/plugins"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/database"
	"polyreme/sqlfsm/stream"
	"polyreme/txn"
)

// Replication slots, for the commands of a replication connection and for the functions of SQL.

// mayReplicate refuses a session that may not use slots.
func (s *Session) mayReplicate(ctx context.Context) error {
	if cat, me := s.currentAuthority(ctx); !cat.Attributes(me).Superuser && !cat.Attributes(me).Replication {
		return pgerr.New(pgerr.InsufficientPrivilege, "must be superuser or replication role to use replication slots")
	}
	return nil
}

var slotName = regexp.MustCompile(`^[a-z0-9_]+$`)

func checkSlotName(name string) error {
	const bytesMax = 63
	switch {
	case name == "":
		return pgerr.New(pgerr.InvalidName, "replication slot name \"\" is too short")
	case len(name) > bytesMax:
		return pgerr.New(pgerr.NameTooLong, "replication slot name \"%s\" is too long", name)
	case !slotName.MatchString(name):
		return pgerr.New(pgerr.InvalidName, "replication slot name \"%s\" contains invalid character", name).
			WithHint("Replication slot names may only contain lower case letters, numbers, and the underscore character.")
	}
	return nil
}

// findSlot returns the slot with a name in any database, with all that was acknowledged before, or nil.
func (s *Session) findSlot(ctx context.Context, name string) (*database.SlotState, error) {
	all, err := s.currentSlots(ctx)
	if at := slices.IndexFunc(all, func(slot database.SlotState) bool { return slot.Name == name }); at >= 0 {
		return &all[at], err
	}
	return nil, err
}

func (s *Session) currentSlots(ctx context.Context) ([]database.SlotState, error) {
	if _, err := s.manager.First.Current(ctx); err != nil {
		return nil, txn.Failure(ctx, err)
	}
	return s.manager.Slots(ctx)
}

// holdSlot makes the session the one that uses a slot, until release is called. It keeps its temporary slots all the time.
func (s *Session) holdSlot(ctx context.Context, name string, wait bool) (release func(), err error) {
	if slices.Contains(s.temporarySlots, name) {
		return func() {}, nil
	}
	lock := database.SlotLock(name)
	if err := s.lockSlot(ctx, name, wait); err != nil {
		return nil, err
	}
	return func() {
		if !slices.Contains(s.temporarySlots, name) {
			s.client.DropLock(lock)
		}
	}, nil
}

// lostUserLimit is how long a client waits for a slot whose user no node knows. The leader frees the slots of a dead node within a few
// seconds. A consumer that has lost that node is back sooner, and many consumers give up at the first error.
const lostUserLimit = 10 * time.Second

func (s *Session) lockSlot(ctx context.Context, name string, wait bool) error {
	for deadline := time.Now().Add(lostUserLimit); ; {
		if got, err := s.client.HoldLock(ctx, database.SlotLock(name), wait); got || err != nil {
			return err
		}
		_, _ = s.db.Current(ctx) // to know who has it
		pid := s.db.SlotUser(name)
		if time.Now().After(deadline) || slices.ContainsFunc(s.manager.backends(ctx), func(b backend) bool { return int64(b.PID) == pid }) {
			return errSlotActive(name, pid)
		}
		select {
		case <-time.After(lostUserLimit / 50):
		case <-ctx.Done():
			return txn.Failure(ctx, ctx.Err())
		}
	}
}

func errSlotActive(name string, pid int64) error {
	return pgerr.New(pgerr.ObjectInUse, "replication slot \"%s\" is active for PID %d", name, pid)
}

// useSlot is holdSlot for a slot that is to be read.
func (s *Session) useSlot(ctx context.Context, name string) (slot *stream.Slot, release func(), err error) {
	if err := s.mayReplicate(ctx); err != nil {
		return nil, nil, err
	}
	if release, err = s.holdSlot(ctx, name, false); err != nil {
		return nil, nil, err
	}
	switch found, failure := s.findSlot(ctx, name); {
	case failure != nil:
		err = failure
	case found == nil:
		err = stream.ErrNoSlot(name)
	case found.Database.OID != s.datid:
		err = pgerr.New(pgerr.ObjectNotInPrerequisiteState, "replication slot \"%s\" was not created in this database", name)
	case found.Lost:
		err = stream.ErrSlotLost(name)
	default:
		return &found.Slot, release, nil
	}
	release()
	return nil, nil, err
}

// createSlot makes a slot, and returns where it begins. If pin is not nil, that is the place of the state which pin takes after the slot is there.
func (s *Session) createSlot(ctx context.Context, name, plugin string, temporary bool, pin func() (changes.LSN, error)) (changes.LSN, error) {
	if err := cmp.Or(s.mayReplicate(ctx), checkSlotName(name), plugins.Check(plugin)); err != nil {
		return 0, err
	}
	if tx := s.client.Tx(); tx != nil && tx.HasWritten() {
		return 0, pgerr.New(pgerr.ActiveSQLTransaction, "cannot create logical replication slot in transaction that has performed writes")
	}
	if rival, err := s.findSlot(ctx, name); err != nil {
		return 0, err
	} else if rival != nil {
		return 0, stream.ErrSlotExists(name)
	}
	if err := s.manager.NoteReplication(ctx, s.datid); err != nil {
		return 0, txn.Failure(ctx, err)
	}
	release, err := s.holdSlot(ctx, name, false)
	if err != nil {
		return 0, err
	}
	defer release()
	lsn, err := s.db.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotCreate, Name: name, Text: plugin, Number: types.BoolValue(temporary).Int64()})
	if err == nil && temporary {
		s.temporarySlots = append(s.temporarySlots, name)
	}
	if err != nil || pin == nil {
		return lsn, err
	}
	if lsn, err = pin(); err == nil {
		err = s.confirmSlot(ctx, name, lsn)
	}
	return lsn, err
}

func (s *Session) confirmSlot(ctx context.Context, name string, lsn changes.LSN) error {
	_, err := s.db.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotConfirm, Name: name, Number: int64(lsn)})
	return err
}

// dropSlot drops one of any database. With wait it waits for the consumer of one in the session's own.
func (s *Session) dropSlot(ctx context.Context, name string, wait bool) error {
	if err := s.mayReplicate(ctx); err != nil {
		return err
	}
	slot, err := s.findSlot(ctx, name)
	switch {
	case err != nil:
		return err
	case slot == nil:
		return stream.ErrNoSlot(name)
	case slot.Database.OID == s.datid:
		release, err := s.holdSlot(ctx, name, wait)
		if err != nil {
			return err
		}
		defer release()
	case slot.User != 0:
		return errSlotActive(name, slot.User)
	}
	db, err := s.manager.Use(slot.Database.File())
	if err != nil {
		return err
	}
	defer db.Release()
	if _, err := db.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotDrop, Name: name}); err != nil {
		return err
	}
	if at := slices.Index(s.temporarySlots, name); at >= 0 {
		s.temporarySlots = slices.Delete(s.temporarySlots, at, at+1)
		s.client.DropLock(database.SlotLock(name))
	}
	return nil
}

// dropTemporarySlots is for the end of the session. The leader drops those that are left.
func (s *Session) dropTemporarySlots() {
	for _, name := range s.temporarySlots {
		ctx, done := context.WithTimeout(s.db.Open, time.Second)
		_, _ = s.db.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotDrop, Name: name})
		done()
	}
}

// systemID is the number by which consumers know the cluster.
func (s *Session) systemID() int64 {
	h := fnv.New64a()
	if s.manager.ClusterID != nil {
		h.Write([]byte(s.manager.ClusterID()))
	}
	return int64(h.Sum64() >> 1)
}

// currentLSN is the place before which all lies that was acknowledged. Without slots nobody waits for it, and it is this node's.
func (s *Session) currentLSN(ctx context.Context) (changes.LSN, error) {
	var err error
	if s.db.Store.Stream().Captures {
		_, err = s.db.Current(ctx)
	}
	return s.db.Store.Stream().Position, txn.Failure(ctx, err)
}

// listSlots makes the rows of pg_replication_slots. The LSNs of other databases are shifted, so that their distance from
// pg_current_wal_lsn() is the lag.
func (f *functions) listSlots([]types.Value) (rows []builtin.Row, err error) {
	s, ctx := (*Session)(f), f.client.Running()
	s.currentAuthority(ctx)
	slots, err := f.manager.Slots(ctx)
	if slots == nil {
		return nil, err
	}
	flushed := map[string]changes.LSN{}
	for _, b := range f.manager.backends(ctx) {
		if p := b.Sending; p != nil {
			flushed[p.Slot] = min(p.Flushed, p.Sent)
		}
	}
	most := f.manager.SlotBytesMax(ctx)
	for _, slot := range slots {
		row := builtin.Row{
			"slot_name": types.TextValue(slot.Name), "plugin": types.TextValue(slot.Plugin), "slot_type": types.TextValue("logical"),
			"datoid": types.IntValue(int64(slot.Database.OID)), "temporary": types.BoolValue(slot.Temporary), "active": types.BoolValue(slot.User != 0),
			"confirmed_flush_lsn": s.shifted(max(slot.Confirmed, flushed[slot.Name]), slot.Database, slot.Shift),
			"wal_status":          types.TextValue("lost"), "two_phase": types.BoolValue(false),
		}
		if slot.User != 0 {
			row["active_pid"] = types.IntValue(slot.User)
		}
		if !slot.Lost {
			row["restart_lsn"], row["wal_status"] = s.shifted(slot.Confirmed, slot.Database, slot.Shift), types.TextValue("reserved")
			row["safe_wal_size"] = types.IntValue(most - slot.Kept)
		}
		rows = append(rows, row)
	}
	return rows, err
}

// shifted returns an LSN of a database, whose LSNs have so much more than the indexes of the log, as one of the session's.
func (s *Session) shifted(lsn changes.LSN, of *catalog.Database, shift int64) types.Value {
	if of.OID == s.datid {
		return lsn.Value()
	}
	return changes.LSN(max(int64(lsn)-shift+s.db.Store.Stream().Bytes, 0)).Value()
}
