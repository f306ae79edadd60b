package replication

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
)

// consumer is a replication connection through pglogrepl.
type consumer struct {
	*pgconn.PgConn
	t   testing.TB
	end pglogrepl.LSN // of the last transaction that it has read

	changed   func(line string) // gets each changed row as replay takes it; or nil
	relations map[uint32]*pglogrepl.RelationMessage
}

func newConsumer(t testing.TB, dsn string) *consumer {
	return &consumer{PgConn: connect(t, dsn+"&replication=database"), t: t}
}

func (c *consumer) start(slot string, from pglogrepl.LSN) error {
	options := pglogrepl.StartReplicationOptions{PluginArgs: []string{"proto_version '1'", "publication_names 'p'"}}
	return pglogrepl.StartReplication(c.t.Context(), c.PgConn, slot, from, options)
}

// transaction reads the next one, and returns the first values of the rows that it has inserted.
func (c *consumer) transaction() (values []string, err error) {
	ctx, done := context.WithTimeout(c.t.Context(), time.Minute)
	defer done()
	for {
		received, err := c.ReceiveMessage(ctx)
		if failure, ok := received.(*pgproto3.ErrorResponse); ok {
			err = pgconn.ErrorResponseToPgError(failure)
		}
		if err != nil {
			return nil, err
		}
		data, ok := received.(*pgproto3.CopyData)
		if !ok || data.Data[0] != pglogrepl.XLogDataByteID {
			continue
		}
		wal, err := pglogrepl.ParseXLogData(data.Data[1:])
		if err != nil {
			return nil, err
		}
		switch m, err := pglogrepl.Parse(wal.WALData); m := m.(type) {
		case *pglogrepl.RelationMessage:
			if c.relations == nil {
				c.relations = map[uint32]*pglogrepl.RelationMessage{}
			}
			c.relations[m.RelationID] = m
		case *pglogrepl.InsertMessage:
			values = append(values, string(m.Tuple.Columns[0].Data))
			c.report("row", m.RelationID, m.Tuple)
		case *pglogrepl.UpdateMessage:
			c.report("row", m.RelationID, m.NewTuple)
		case *pglogrepl.DeleteMessage:
			c.report("gone", m.RelationID, m.OldTuple)
		case *pglogrepl.CommitMessage:
			c.end = m.TransactionEndLSN
			return values, nil
		case nil:
			return nil, err
		}
	}
}

func (c *consumer) report(word string, relation uint32, tuple *pglogrepl.TupleData) {
	if c.changed == nil {
		return
	}
	r, row := c.relations[relation], map[string]string{}
	for i, column := range tuple.Columns {
		if column.DataType == pglogrepl.TupleDataTypeText {
			row[r.Columns[i].Name] = string(column.Data)
		}
	}
	text, _ := json.Marshal(row) // Strings cannot fail.
	c.changed(word + " " + r.RelationName + " " + string(text))
}

func (c *consumer) expect(want string) {
	c.t.Helper()
	if values, err := c.transaction(); err != nil || strings.Join(values, " ") != want {
		c.t.Fatalf("a transaction inserts %v (%v), want %s", values, err, want)
	}
}

func (c *consumer) confirm() {
	c.t.Helper()
	if err := pglogrepl.SendStandbyStatusUpdate(c.t.Context(), c.PgConn, pglogrepl.StandbyStatusUpdate{WALWritePosition: c.end}); err != nil {
		c.t.Fatal(err)
	}
}

func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// TestSlotIsTheClusters: a slot begins at its snapshot, has one consumer at a time, and goes on at the same LSN on any node.
func TestSlotIsTheClusters(t *testing.T) {
	c := harness.Start(t, 3)
	writer := c.Nodes[2]
	writer.MustQuery("CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t; INSERT INTO t VALUES (1)")
	first, second := newConsumer(t, c.Nodes[0].DSN()), newConsumer(t, c.Nodes[1].DSN())
	one, err := pglogrepl.IdentifySystem(t.Context(), first.PgConn)
	other, _ := pglogrepl.IdentifySystem(t.Context(), second.PgConn)
	if err != nil || one.SystemID != other.SystemID || one.SystemID != writer.MustQuery("SELECT system_identifier FROM pg_control_system()") {
		t.Fatalf("the nodes are %+v and %+v (%v)", one, other, err)
	}
	made, err := pglogrepl.CreateReplicationSlot(t.Context(), first.PgConn, "s", "pgoutput", pglogrepl.CreateReplicationSlotOptions{})
	if err != nil {
		t.Fatal(err)
	}
	writer.MustQuery("INSERT INTO t VALUES (2), (3)")
	sqltest.Expect(t, c.Nodes[0].Connect(), "BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '"+made.SnapshotName+"'; TABLE t", "1")

	if err := first.start("s", 0); err != nil {
		t.Fatal(err)
	}
	first.expect("2 3")
	if err := newConsumer(t, writer.DSN()).start("s", 0); code(err) != "55006" {
		t.Errorf("a second consumer gets %v", err)
	}
	sqltest.Expect(t, writer.Connect(), "SELECT pg_drop_replication_slot('s')", "ERROR 55006")
	first.confirm()
	harness.Await(t, "the slot has moved", func() bool {
		return writer.MustQuery("SELECT restart_lsn FROM pg_replication_slots") == first.end.String()
	})
	writer.MustQuery("INSERT INTO t VALUES (4)")
	writer.MustQuery("INSERT INTO t VALUES (5)")
	first.expect("4")
	after4 := first.end
	first.expect("5")

	c.Nodes[0].Kill()
	if err := second.start("s", after4); err != nil { // It waits until the slot is free.
		t.Fatal(err)
	}
	if second.expect("5"); second.end != first.end {
		t.Errorf("a transaction ends at %s on one node and at %s on another", first.end, second.end)
	}
	if _, err := pglogrepl.SendStandbyCopyDone(t.Context(), second.PgConn); err != nil {
		t.Fatal(err)
	}
	if err := second.start("s", 0); err != nil { // what was not confirmed comes again
		t.Fatal(err)
	}
	second.expect("4")
}

// TestStartAhead: a consumer that asks for an LSN which is yet to come gets the whole transaction that commits after it.
func TestStartAhead(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	psql(t, n.DSN(), "CREATE TABLE t (id int, v text); CREATE PUBLICATION p FOR TABLE t", "SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
	ahead, err := pglogrepl.ParseLSN(n.MustQuery("SELECT pg_current_wal_lsn() + 100000"))
	c := newConsumer(t, n.DSN())
	if err := cmp.Or(err, c.start("s", ahead)); err != nil {
		t.Fatal(err)
	}
	n.MustQuery("INSERT INTO t VALUES (0)")
	n.MustQuery("INSERT INTO t SELECT i, repeat('x', 70000) FROM generate_series(1, 4) i")
	c.expect("1 2 3 4")
}

// TestSlotThatNobodyReads: it warns, is lost at its limit, and gives back its space.
func TestSlotThatNobodyReads(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	psql(t, n.DSN(), "CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t; INSERT INTO t VALUES ('')", "ALTER TABLE t REPLICA IDENTITY FULL",
		"ALTER SYSTEM SET max_slot_wal_keep_size = '4MB'", "SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
	shows := func(path, text string) func() bool {
		return func() bool {
			body, _, _ := n.Get(path)
			return strings.Contains(body, text)
		}
	}
	n.MustQuery("UPDATE t SET v = repeat('x', 3000000)")
	harness.Await(t, "the node warns", shows("/status", "keeps more than half"))
	harness.Await(t, "a metric shows the slot", shows("/metrics", `polyreme_replication_slot_kept_bytes{database="postgres",slot="s"} 3.0`))
	n.MustQuery("UPDATE t SET v = ''")
	harness.Await(t, "the slot is lost", shows("/metrics", `polyreme_replication_slot_lost{database="postgres",slot="s"} 1`))
	sqltest.Expect(t, n.Connect(), "SELECT wal_status FROM pg_replication_slots", "lost")
	if err := newConsumer(t, n.DSN()).start("s", 0); code(err) != "55000" {
		t.Errorf("its consumer gets %v", err)
	}
	size := n.MustQuery("SELECT pg_database_size(current_database())")
	for range 5 {
		n.MustQuery("UPDATE t SET v = repeat('y', 1000000); UPDATE t SET v = ''")
	}
	sqltest.Expect(t, n.Connect(), "SELECT pg_database_size(current_database()) < 1000000 + "+size, "t")
	n.MustQuery("SELECT pg_drop_replication_slot('s')")
}

// TestWhoMayReplicate: it takes the attribute REPLICATION, and a temporary slot ends with its session.
func TestWhoMayReplicate(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	as := func(role string) string { return strings.Replace(n.DSN(), "postgres@", role+"@", 1) }
	n.MustQuery("CREATE USER plain; CREATE USER follower REPLICATION")
	if _, err := pgconn.Connect(t.Context(), as("plain")+"&replication=database"); code(err) != "42501" {
		t.Errorf("a plain role gets %v", err)
	}
	if _, err := pgconn.Connect(t.Context(), n.DSN()+"&replication=true"); code(err) != "0A000" {
		t.Errorf("physical replication gets %v", err)
	}
	c := newConsumer(t, as("follower"))
	for command, want := range map[string]string{
		"CREATE_REPLICATION_SLOT s TEMPORARY LOGICAL wal2json (SNAPSHOT 'nothing')": "s", "SELECT current_user": "follower", "SHOW wal_level": "logical",
		"CREATE_REPLICATION_SLOT x LOGICAL nonsense": "ERROR 58P01", "CREATE_REPLICATION_SLOT x LOGICAL pgoutput USE_SNAPSHOT": "ERROR 25001",
		"CREATE_REPLICATION_SLOT x PHYSICAL": "ERROR 0A000", "CREATE_REPLICATION_SLOT x LOGICAL pgoutput (TWO_PHASE)": "ERROR 0A000", "BASE_BACKUP": "ERROR 0A000",
		"CREATE_REPLICATION_SLOT": "ERROR 42601", `START_REPLICATION SLOT x LOGICAL 0/0 ("a`: "ERROR 42601", "START_REPLICATION SLOT x LOGICAL 0/0": "ERROR 42704",
		"DROP_REPLICATION_SLOT x": "ERROR 42704",
	} {
		sqltest.Expect(t, c.PgConn, command, want)
	}
	sqltest.Expect(t, n.Connect(), "SELECT slot_name FROM pg_replication_slots", "s")
	c.Conn().Close()
	harness.Await(t, "the temporary slot is gone", func() bool { return n.MustQuery("SELECT count(*) FROM pg_replication_slots") == "0" })
}
