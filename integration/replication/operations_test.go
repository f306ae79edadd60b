package replication

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

const inserts = "SELECT count(*) FROM pg_logical_slot_peek_changes('search', NULL, NULL) WHERE data LIKE '%INSERT%topsecret%'"

// TestSlotOfAnEncryptedNode: the changes that a slot keeps are in no file in plain, and outlive the encryption of their node and a crash.
func TestSlotOfAnEncryptedNode(t *testing.T) {
	n, key := harness.Start(t, 1).Nodes[0], filepath.Join(t.TempDir(), "master.key")
	psql(t, n.DSN(), "CREATE TABLE t (v text)", "SELECT pg_create_logical_replication_slot('search', 'test_decoding')", "INSERT INTO t VALUES ('topsecret')")
	if err := os.WriteFile(key, []byte(run(t, harness.Binary(t), "encryption", "keygen")), 0o600); err != nil {
		t.Fatal(err)
	}
	restart := func() {
		n.Kill()
		n.Start()
		n.WaitReady()
	}
	n.Args = []string{"--encryption-key-file", key}
	restart()
	psql(t, n.DSN(), "SET polyreme.workspace_mem = '1MB'", "INSERT INTO t SELECT i || repeat(' topsecret', 30) FROM generate_series(1, 20000) i", "TRUNCATE t")
	restart()
	if got := psql(t, n.DSN(), inserts); got != "20001" {
		t.Errorf("the slot has %s inserts", got)
	}
	lines := run(t, "pg_recvlogical", "-d", n.DSN(), "-S", "search", "--start", "--no-loop", "-f", "-", "--endpos", psql(t, n.DSN(), "SELECT pg_current_wal_lsn()"))
	if got := strings.Count(lines, "INSERT"); got != 20001 {
		t.Errorf("pg_recvlogical has got %d inserts", got)
	}
	n.Kill()
	err := filepath.WalkDir(n.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if bytes.Contains(data, []byte("topsecret")) {
			t.Errorf("%s is not encrypted", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// TestSlotsAndAStandby: a standby follows a cluster with a slot, and serves no consumer. Its promotion drops the slot.
func TestSlotsAndAStandby(t *testing.T) {
	n, standby, archive := harness.Start(t, 1).Nodes[0], harness.NewNode(t, "standby"), t.TempDir()
	psql(t, n.DSN(), "ALTER SYSTEM SET polyreme.archive = '"+archive+"'")
	run(t, harness.Binary(t), "backup", "status", "--wait", "--http-addr", n.HTTP)
	standby.Args = []string{"--standby-of", archive}
	standby.Start()
	standby.WaitReady()
	psql(t, n.DSN(), "CREATE TABLE t (v text)", "SELECT pg_create_logical_replication_slot('search', 'test_decoding')",
		"INSERT INTO t VALUES ('read')", "SELECT count(*) FROM pg_logical_slot_get_changes('search', NULL, NULL)", "INSERT INTO t VALUES ('topsecret')")
	harness.Await(t, "the standby has the rows", func() bool { got, _ := standby.Query("SELECT count(*) FROM t"); return got == "2" })
	const slot = "SELECT slot_name, confirmed_flush_lsn FROM pg_replication_slots"
	if there, here := psql(t, standby.DSN(), slot), psql(t, n.DSN(), slot); there != here {
		t.Errorf("the standby shows the slot %s, and the cluster %s", there, here)
	}
	for _, sql := range []string{inserts, "SELECT pg_drop_replication_slot('search')", "SELECT pg_create_logical_replication_slot('own', 'pgoutput')"} {
		if got, err := standby.Query(sql); err == nil || !strings.Contains(err.Error(), "this node is a standby") {
			t.Errorf("%s on the standby: %s %v", sql, got, err)
		}
	}
	if out, _ := harness.Run(t, nil, "pg_recvlogical", "-d", standby.DSN(), "-S", "search", "--start", "--no-loop", "-f", "-"); !strings.Contains(out, "this node is a standby") {
		t.Errorf("pg_recvlogical on the standby: %s", out)
	}

	run(t, harness.Binary(t), "cluster", "demote", "--http-addr", n.HTTP)
	standby.Stop()
	run(t, harness.Binary(t), "promote", "--data", standby.Dir)
	standby.Args = nil
	standby.Start()
	standby.WaitReady()
	if got := psql(t, standby.DSN(), slot); got != "" {
		t.Errorf("the new cluster has the slot %s", got)
	}
	psql(t, standby.DSN(), "SELECT pg_create_logical_replication_slot('search', 'test_decoding')", "INSERT INTO t VALUES ('topsecret')")
	if got := psql(t, standby.DSN(), inserts); got != "1" {
		t.Errorf("a slot of the new cluster has %s inserts", got)
	}
}
