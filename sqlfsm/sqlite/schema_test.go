package sqlite

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// parsedSchema describes the schema as SQLite has it in memory.
func parsedSchema(t testing.TB, c *Conn) string {
	t.Helper()
	var b strings.Builder
	rows := func(sql string) (names []string) {
		s, err := c.Prepare(sql)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		for {
			row, err := s.Step()
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			if !row {
				return names
			}
			if string(s.ColumnBytes(1)) == "Transaction" {
				continue // counts how often the schema was parsed
			}
			for i := range s.ColumnCount() {
				v := s.Column(i)
				fmt.Fprintf(&b, " %s=%d%s", s.ColumnName(i), v.Int64(), v.Bytes)
			}
			b.WriteByte('\n')
			names = append(names, string(s.ColumnBytes(0)))
		}
	}
	for _, table := range rows("SELECT name, type, ncol, wr, strict FROM pragma_table_list WHERE schema = 'main' AND name NOT LIKE 'sqlite%' ORDER BY name") {
		rows("SELECT * FROM pragma_table_xinfo('" + table + "')")
		rows("SELECT * FROM pragma_foreign_key_list('" + table + "')")
		for _, index := range rows("SELECT name, * FROM pragma_index_list('" + table + "')") {
			rows("SELECT * FROM pragma_index_xinfo('" + index + "')")
		}
		rows("EXPLAIN DELETE FROM \"" + table + "\"") // which foreign keys refer to it
	}
	return b.String()
}

// TestSchemaFollows changes the schema on the writer in all the ways of pgsql/plan. A
// reader, and a workspace, must then have in memory what a new connection parses.
func TestSchemaFollows(t *testing.T) {
	path, log := filepath.Join(t.TempDir(), "db"), new(SchemaLog)
	open := func(config Config) *Conn {
		config.Path = path
		c, err := Open(config)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	writer, reader := open(Config{Schema: log}), open(Config{Schema: log, ReadOnly: true})
	writer.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
	commit := func(script string) {
		t.Helper()
		if err := writer.BeginImmediate(); err != nil {
			t.Fatal(err)
		}
		if err := writer.Exec(script); err != nil {
			t.Fatalf("%s: %v", script, err)
		}
		if err := writer.Commit(); err != nil {
			t.Fatal(err)
		}
	}
	commit(`CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 TEXT, CONSTRAINT k1 CHECK (c2 <> '')) STRICT`)
	overlay := NewOverlay(open(Config{ReadOnly: true}))
	workspace, err := overlay.Open(Config{Schema: log})
	if err != nil {
		t.Fatal(err)
	}
	defer workspace.Close()
	parsedSchema(t, reader)
	for _, script := range []string{
		`CREATE TABLE t2(rid INTEGER PRIMARY KEY, c1 INT UNIQUE, c2 INT, CONSTRAINT f2 FOREIGN KEY(c2) REFERENCES t1(c1)) STRICT; CREATE INDEX i2 ON t2(c2)`,
		`CREATE TABLE t3(c1 INTEGER PRIMARY KEY, c2 INT, CONSTRAINT f3 FOREIGN KEY(c2) REFERENCES t3(c1) ON DELETE CASCADE) STRICT`,
		`CREATE UNIQUE INDEX i3 ON t3(c2, c1) WHERE c1 > 0`,
		`ALTER TABLE t1 ADD COLUMN c3 INT DEFAULT 5`,
		`ALTER TABLE t1 DROP CONSTRAINT k1`,
		`DROP INDEX i2`,
		`CREATE TABLE n1(c1 INTEGER PRIMARY KEY, c2 INT); DROP TABLE t3; ALTER TABLE n1 RENAME TO t3; CREATE INDEX i4 ON t3(c2)`,
		`ALTER TABLE t1 DROP COLUMN c3`,
		`ALTER TABLE t2 DROP CONSTRAINT f2; DROP TABLE t1`,
		`CREATE TABLE t5(c1 INT); DROP TABLE t5`,
		`INSERT INTO t3 VALUES(1, 1)`,
		`DROP TABLE t2; DROP TABLE t3`,
	} {
		commit(script)
		before := reader.schema.followed
		if err := reader.BeginRead(); err != nil {
			t.Fatal(err)
		}
		if err := overlay.Reset(); err != nil {
			t.Fatal(err)
		}
		want := parsedSchema(t, open(Config{ReadOnly: true}))
		if got := parsedSchema(t, reader); got != want {
			t.Errorf("reader after %s:\ngot\n%swant\n%s", script, got, want)
		}
		if got := parsedSchema(t, workspace); got != want {
			t.Errorf("workspace after %s:\ngot\n%swant\n%s", script, got, want)
		}
		if err := reader.Rollback(); err != nil {
			t.Fatal(err)
		}
		if followed := reader.schema.followed > before; followed == strings.HasPrefix(script, "INSERT") {
			t.Errorf("after %s the reader has followed: %t", script, followed)
		}
	}
}

// TestSchemaNumberFollowsCreations makes and undoes tables on a connection that sets the
// schema's number itself, and on one where SQLite does.
func TestSchemaNumberFollowsCreations(t *testing.T) {
	var numbers, schemas [2]string
	for i, log := range []*SchemaLog{nil, new(SchemaLog)} {
		c, err := Open(Config{Path: filepath.Join(t.TempDir(), "db"), Schema: log})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		c.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
		number := func() {
			text, err := c.QueryText("PRAGMA schema_version")
			must(t, err)
			numbers[i] += " " + text
		}
		must(t, c.BeginImmediate())
		mustExec(t, c, "CREATE TABLE parent(c1 INTEGER PRIMARY KEY) STRICT")
		mustExec(t, c, "CREATE TABLE child(c1 INT REFERENCES parent(c1) ON DELETE CASCADE) STRICT")
		must(t, c.Commit())
		number()
		mustExec(t, c, "INSERT INTO parent VALUES(1), (2); INSERT INTO child VALUES(1), (2); DELETE FROM parent WHERE c1 = 1")
		must(t, c.BeginImmediate())
		must(t, c.Savepoint("s"))
		mustExec(t, c, "CREATE TABLE t1(c1 INT UNIQUE) STRICT; CREATE INDEX i1 ON t1(c1 DESC)")
		number()
		must(t, c.RollbackTo("s"))
		number()
		mustExec(t, c, "CREATE TABLE t1(c2 TEXT) STRICT")
		if err := c.Exec("CREATE TABLE t1(c3 TEXT) STRICT"); err == nil {
			t.Error("a table was created twice")
		}
		number()
		must(t, c.Rollback())
		number()
		mustExec(t, c, "CREATE TABLE t1(c4 INT) STRICT; DELETE FROM parent")
		number()
		wantRows(t, c, "", "SELECT c1 FROM child")
		schemas[i] = parsedSchema(t, c)
	}
	if numbers[0] != numbers[1] {
		t.Errorf("schema versions are%s, want%s", numbers[1], numbers[0])
	}
	if schemas[0] != schemas[1] {
		t.Errorf("got schema\n%swant\n%s", schemas[1], schemas[0])
	}
}

// BenchmarkSchemaFollows is a CREATE TABLE and a DROP TABLE, and a reader that begins
// after each of them.
func BenchmarkSchemaFollows(b *testing.B) {
	for _, tables := range [...]int{10, 1000, 5000} {
		b.Run(fmt.Sprint(tables), func(b *testing.B) {
			config := Config{Path: filepath.Join(b.TempDir(), "db"), Schema: new(SchemaLog)}
			writer, err := Open(config)
			if err != nil {
				b.Fatal(err)
			}
			defer writer.Close()
			writer.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
			config.ReadOnly = true
			reader, err := Open(config)
			if err != nil {
				b.Fatal(err)
			}
			defer reader.Close()
			commit := func(script string) {
				if err := errors.Join(writer.BeginImmediate(), writer.Exec(script), writer.Commit()); err != nil {
					b.Fatal(err)
				}
				if err := errors.Join(reader.BeginRead(), reader.Rollback()); err != nil {
					b.Fatal(err)
				}
			}
			var script strings.Builder
			for i := range tables {
				fmt.Fprintf(&script, "CREATE TABLE t%d(c1 INTEGER PRIMARY KEY, c2 TEXT UNIQUE, c3 INT REFERENCES t0(c1)) STRICT;", i)
			}
			commit(script.String())
			for b.Loop() {
				commit("CREATE TABLE another(c1 INTEGER PRIMARY KEY, c2 TEXT) STRICT")
				commit("DROP TABLE another")
			}
		})
	}
}
