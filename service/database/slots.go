package database

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/sqlfsm/advisory"
	"polyreme/sqlfsm/stream"
)

// Replication slots are in the file of their database (sqlfsm/stream/slots.go). The session that uses one holds an advisory lock for it, which no
// client can ask for. So a slot has one consumer in the whole cluster, and is free again when that one's node dies.

// SlotLock is the lock of a slot. Those of temporary schemas have the keys above 0.
func SlotLock(name string) raftlog.AdvisoryLock {
	h := fnv.New64a()
	h.Write([]byte(name))
	return raftlog.AdvisoryLock{Key: int64(h.Sum64() | 1<<63), Temporary: true}
}

// SlotUser returns the PID of the session that uses a slot, 0 for none.
func (d *Database) SlotUser(name string) int64 {
	rows := d.Store.Advisory().Locks()
	if at := slices.IndexFunc(rows, func(row advisory.Row) bool { return row.Granted && row.Lock == SlotLock(name) }); at >= 0 {
		return rows[at].PID
	}
	return 0
}

// AlterSlot has the log apply an operation on slots, waits until this node has done so too, and returns the LSN of that moment.
func (d *Database) AlterSlot(ctx context.Context, s raftlog.Slot) (changes.LSN, error) {
	result, err := d.decide(ctx, s.Entry())
	return changes.LSN(result.Number), err
}

// relayPause is how long the stream must rest before the followers are told of its end. Under load the next entries tell them, at no cost.
const relayPause = 2 * time.Millisecond

// relayChanges returns what the state machine calls when the stream has grown. The leader then has the other nodes, where consumers may wait,
// apply the same sooner than they would by themselves.
func (r *Registry) relayChanges(d *Database) func() {
	timer := time.AfterFunc(time.Hour, func() {
		if d.Open.Err() == nil {
			r.Cluster.PushCommitIfIdle()
		}
	})
	timer.Stop()
	return func() {
		if r.Cluster.IsLeader() {
			timer.Reset(relayPause)
		}
	}
}

// slotBytesOnShortDisk is what a slot may keep at most while the leader's disk is nearly full.
const slotBytesOnShortDisk = 64 << 20

// tendSlots is the leader's chore: it drops the temporary slots whose sessions are gone, gives up the slots that keep too much, and has
// deleted what no slot needs.
func (r *Registry) tendSlots(d *Database) func(context.Context, *catalog.Catalog) {
	return func(ctx context.Context, cat *catalog.Catalog) {
		stream := d.Store.Stream()
		if stream.Slots == nil && !stream.Excess {
			return
		}
		most := r.SlotBytesMax(ctx)
		if r.Disk != nil && r.Disk().Warning() != "" {
			most = min(most, slotBytesOnShortDisk)
		}
		for _, s := range stream.Slots {
			if s.Temporary && d.SlotUser(s.Name) == 0 {
				_, _ = d.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotDrop, Name: s.Name}) // a failure is met again at the next look
			} else if kept := stream.Kept(&s); kept > most {
				stream.Excess = true
				d.Logger.Error("a replication slot is given up: it keeps too much", "slot", s.Name, "database", cat.Current().Name, "bytes", kept, "limit", most)
			}
		}
		for ; stream.Excess; stream = d.Store.Stream() {
			if _, err := d.AlterSlot(ctx, raftlog.Slot{Action: raftlog.SlotTend, Number: most}); err != nil {
				return
			}
		}
	}
}

// SlotBytesMax is max_slot_wal_keep_size of the cluster.
func (r *Registry) SlotBytesMax(ctx context.Context) int64 {
	get := func(string) string { return "" }
	if cat, err := r.First.Catalogs.Newest(ctx); err == nil {
		get = cat.Setting
	}
	return settings.SlotBytesMax(get)
}

// NoteReplication comes before a database gets a slot or a subscription. It adds the database to those in which EachReplicating looks.
func (r *Registry) NoteReplication(ctx context.Context, database uint32) error {
	return r.First.Change(ctx, func(s *catalog.Shared) bool {
		known := settings.SlotDatabases(s.System)
		lacks := !slices.Contains(known, strconv.FormatUint(uint64(database), 10))
		if lacks {
			s.System = settings.WithSlotDatabases(s.System, append(known, fmt.Sprint(database)))
		}
		return lacks
	})
}

// EachReplicating gives take each database that has had slots or subscriptions, as far as this node knows. It opens no other.
func (r *Registry) EachReplicating(ctx context.Context, take func(*catalog.Database, *Database) error) error {
	cat, err := r.First.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	for _, number := range settings.SlotDatabases(cat.System) {
		oid, _ := strconv.ParseUint(number, 10, 32) // NoteReplication has written it
		def := cat.DatabaseByOID(uint32(oid))
		if def == nil {
			continue
		}
		d, err := r.Use(def.File())
		if err != nil {
			return err
		}
		err = take(def, d)
		if d.Release(); err != nil {
			return err
		}
	}
	return nil
}

// SlotState is a slot as an operator sees it.
type SlotState struct {
	stream.Slot
	Database *catalog.Database
	User     int64 // the PID of the session that uses it, or 0
	Kept     int64 // bytes
	// Shift is what the LSNs of its database have more than the indexes of the log.
	Shift int64
}

// Slots returns those of all databases.
func (r *Registry) Slots(ctx context.Context) (all []SlotState, err error) {
	err = r.EachReplicating(ctx, func(def *catalog.Database, d *Database) error {
		stream := d.Store.Stream()
		for _, s := range stream.Slots {
			all = append(all, SlotState{s, def, d.SlotUser(s.Name), stream.Kept(&s), stream.Bytes})
		}
		return nil
	})
	return all, err
}

// SlotWarnings names the slots that are lost, and those that keep more than half of what they may.
func (r *Registry) SlotWarnings(ctx context.Context) (warnings []string) {
	slots, _ := r.Slots(ctx) // a node that cannot read its data has other warnings
	for _, s := range slots {
		if s.Lost {
			warnings = append(warnings, fmt.Sprintf("replication slot %s of database %q is lost: drop it, and have its consumer copy the data anew", s.Name, s.Database.Name))
		} else if s.Kept > r.SlotBytesMax(ctx)/2 {
			warnings = append(warnings, fmt.Sprintf("replication slot %s of database %q keeps more than half of max_slot_wal_keep_size: start its consumer, or drop the slot", s.Name, s.Database.Name))
		}
	}
	return warnings
}
