package session

import (
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"polyreme/cluster"
	"polyreme/logical/changes"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/service/database"
)

// The log and the other nodes, in the views that PostgreSQL has for its WAL and its standbys. An LSN is an index of the log,
// plus the bytes that the change stream of the database has had (package changes).

// LogFacts is what a node knows of its log.
type LogFacts interface {
	// Appended returns how many entries and bytes it has appended since its start, in how many writes, and how long these took.
	Appended() (entries, bytes, writes int64, took time.Duration)
	// Age returns how long ago the leader has appended an entry, 0 if that is not known.
	Age(raftlog.Index) time.Duration
	Files() []fs.FileInfo
	Archived() Archived
}

// Archived is the state of the continuous archive.
type Archived struct {
	Index        raftlog.Index // the newest entry that can be restored, or 0
	Time         time.Time
	Failures     int64
	FailingSince time.Time
}

// lsnValue returns the LSN that is as far behind pg_current_wal_lsn() as an index is behind the log's end.
func (f *functions) lsnValue(index raftlog.Index) types.Value {
	return types.LSNValue(uint64(index) + uint64(f.db.Store.Stream().Bytes))
}

func timeValue(t time.Time) types.Value {
	if t.IsZero() {
		return types.Value{}
	}
	return types.IntValue(raftlog.Microseconds(t))
}

// listReplication makes the rows of pg_stat_replication: the consumers of slots, and the other nodes that answer.
func (f *functions) listReplication([]types.Value) []builtin.Row {
	cat, me := (*Session)(f).authority()
	rows := f.listConsumers(cat, me)
	if f.manager.config.Nodes == nil || f.manager.config.Log == nil {
		return rows
	}
	for _, n := range f.manager.config.Nodes(f.client.Running()) {
		if n.ID == f.manager.Cluster.ID() || n.Error != "" {
			continue
		}
		row := builtin.Row{
			"pid": types.IntValue(-1 - int64(crc32.ChecksumIEEE([]byte(n.ID))>>2)), "application_name": types.TextValue(n.Name), // no session has it
			"usesysid": types.IntValue(int64(catalog.BootstrapUserOID)), "usename": types.TextValue(cat.Attributes(catalog.BootstrapUserOID).Name),
		}
		if rows = append(rows, row); cat.ActsAs(me, catalog.ReadAllStatsRole) {
			f.showReplica(row, &n)
		}
	}
	return rows
}

func (f *functions) listConsumers(cat *catalog.Catalog, me uint32) (rows []builtin.Row) {
	ctx := f.client.Running()
	slots, _ := f.manager.Slots(ctx) // without them the view has the nodes
	if slots == nil {
		return nil
	}
	for _, b := range f.manager.backends(ctx) {
		p := b.Sending
		at := slices.IndexFunc(slots, func(s database.SlotState) bool { return p != nil && s.Name == p.Slot })
		if at < 0 {
			continue
		}
		row := builtin.Row{
			"pid": types.IntValue(int64(b.PID)), "application_name": types.TextValue(b.Texts["application_name"]),
			"usesysid": types.IntValue(int64(b.Role)), "usename": types.TextValue(cat.Attributes(b.Role).Name),
		}
		if rows = append(rows, row); !cat.ActsAs(me, catalog.ReadAllStatsRole) {
			continue
		}
		b.showClient(row)
		maps.Copy(row, builtin.Row{
			"backend_start": types.IntValue(b.Numbers["backend_start"]), "state": types.TextValue(map[bool]string{false: "catchup", true: "streaming"}[p.CaughtUp]),
			"sync_state": types.TextValue("async"), "sync_priority": types.IntValue(0), "reply_time": timeValue(p.Replied),
		})
		for column, lsn := range map[string]changes.LSN{"sent_lsn": p.Sent, "write_lsn": p.Written, "flush_lsn": p.Flushed, "replay_lsn": p.Applied} {
			if lsn != 0 {
				row[column] = (*Session)(f).shifted(lsn, slots[at].Database, slots[at].Shift)
			}
		}
	}
	return rows
}

func (f *functions) showReplica(row builtin.Row, n *cluster.NodeStatus) {
	if host, port, err := net.SplitHostPort(n.PeerAddr); err == nil {
		number, _ := strconv.Atoi(port)
		if row["client_addr"], row["client_port"] = addressValue(host), types.IntValue(int64(number)); row["client_addr"].IsNull() {
			row["client_hostname"] = types.TextValue(host)
		}
	}
	lag := func(reached raftlog.Index) types.Value {
		age := f.manager.config.Log.Age(reached + 1)
		v, _ := types.ParseText(types.IntervalOID, -1, fmt.Appendf(nil, "%d microseconds", age.Microseconds()), &f.client.Settings().Env)
		return v
	}
	state, sync, priority := "streaming", "async", int64(0)
	if n.State != "" {
		state = "catchup"
	}
	if n.Voter {
		sync, priority = "quorum", 1
	}
	maps.Copy(row, builtin.Row{
		"state": types.TextValue(state), "sync_state": types.TextValue(sync), "sync_priority": types.IntValue(priority), "reply_time": types.IntValue(f.client.Clock()),
		"sent_lsn": f.lsnValue(n.Last), "write_lsn": f.lsnValue(n.Last), "flush_lsn": f.lsnValue(n.Last), "replay_lsn": f.lsnValue(n.Applied),
		"write_lag": lag(n.Last), "flush_lag": lag(n.Last), "replay_lag": lag(n.Applied),
	})
}

// listSenders makes the rows of pg_stat_get_wal_senders().
func (f *functions) listSenders([]types.Value) []builtin.Row {
	rows := f.listReplication(nil)
	for _, row := range rows {
		maps.DeleteFunc(row, func(column string, _ types.Value) bool {
			return slices.Contains([]string{"usesysid", "usename", "application_name", "client_addr", "client_hostname", "client_port", "backend_start"}, column)
		})
	}
	return rows
}

// listLogFiles makes the rows of pg_ls_waldir().
func (f *functions) listLogFiles([]types.Value) (rows []builtin.Row) {
	if f.manager.config.Log == nil {
		return nil
	}
	for _, file := range f.manager.config.Log.Files() {
		rows = append(rows, builtin.Row{"name": types.TextValue(file.Name()), "size": types.IntValue(file.Size()), "modification": timeValue(file.ModTime())})
	}
	return rows
}

// record builds the value of a function that returns one.
type record []byte

func (r record) with(name string, oid types.OID, v types.Value) record {
	return types.AppendRecord(r, types.AppendRecordField(nil, types.RecordField{Name: name, Type: oid, Typmod: -1}), v)
}

// archiverRecord is pg_stat_get_archiver().
func (f *functions) archiverRecord() types.Value {
	var a Archived
	if f.manager.config.Log != nil {
		a = f.manager.config.Log.Archived()
	}
	c, since := f.countsOfNode("archiver")
	var last types.Value
	if a.Index != 0 {
		last = types.TextValue(fmt.Sprintf("%024X", a.Index))
	}
	return types.TextBytes(record{}.with("archived_count", types.Int8OID, types.IntValue(c[0])).
		with("last_archived_wal", types.TextOID, last).with("last_archived_time", types.TimestamptzOID, timeValue(a.Time)).
		with("failed_count", types.Int8OID, types.IntValue(c[1])).
		with("last_failed_wal", types.TextOID, types.Value{}).with("last_failed_time", types.TimestamptzOID, timeValue(a.FailingSince)).
		with("stats_reset", types.TimestamptzOID, since))
}

// logRecord is pg_stat_get_wal().
func (f *functions) logRecord() types.Value {
	c, since := f.countsOfNode("wal")
	entries, bytes, writes, took := c[0], c[1], c[2], time.Duration(c[3])
	size, _ := types.ParseText(types.NumericOID, -1, strconv.AppendInt(nil, bytes, 10), nil) // each integer is one
	zero := types.IntValue(0)
	return types.TextBytes(record{}.with("wal_records", types.Int8OID, types.IntValue(entries)).with("wal_fpi", types.Int8OID, zero).
		with("wal_bytes", types.NumericOID, size).with("wal_buffers_full", types.Int8OID, zero).
		with("wal_write", types.Int8OID, types.IntValue(writes)).with("wal_sync", types.Int8OID, types.IntValue(writes)).
		with("wal_write_time", types.Float8OID, types.FloatValue(0)).with("wal_sync_time", types.Float8OID, types.FloatValue(1000*took.Seconds())).
		with("stats_reset", types.TimestamptzOID, since))
}
