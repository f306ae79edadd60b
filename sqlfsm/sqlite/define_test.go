package sqlite

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// TestDefine compares a table that got another definition with one that was created so.
func TestDefine(t *testing.T) {
	const parent = "CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 TEXT) STRICT"
	const old = "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT, c2 TEXT, CONSTRAINT k1 CHECK (c1 > 0)) STRICT"
	const index = "CREATE INDEX i2 ON t2(c1)"
	const row = "INSERT INTO t2 VALUES(1, 5, 'a')"
	for _, test := range []struct{ name, table, definition, want string }{
		{"foreign key", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT NOT NULL, c2 TEXT, CONSTRAINT f2 FOREIGN KEY (c1) REFERENCES t1 (c1) ON DELETE CASCADE) STRICT", ""},
		{"no constraint", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT, c2 TEXT) STRICT", ""},
		{"new column", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT, c2 TEXT, c3 REAL) STRICT", ""},
		{"fewer columns", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT) STRICT", "sqlite: another definition has other columns: t2 (1)"},
		{"another type", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 TEXT, c2 TEXT) STRICT", "sqlite: another definition has other columns: t2 (1)"},
		{"another row id", "t2", "CREATE TABLE t2 (rid INT, c1 INT, c2 TEXT) STRICT", "sqlite: another definition has other columns: t2 (1)"},
		{"malformed", "t2", "CREATE TABLE t2 (rid INTEGER PRIMARY KEY, c1 INT, c2 TEXT,) STRICT", "sqlite: malformed definition (1)"},
		{"no table", "t7", "CREATE TABLE t7 (c1 INT) STRICT", "sqlite: no such table: t7 (1)"},
	} {
		t.Run(test.name, func(t *testing.T) {
			open := func(definition string) *Conn {
				c, err := Open(Config{Path: filepath.Join(t.TempDir(), "db"), Schema: new(SchemaLog)})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { c.Close() })
				c.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
				if err := c.Exec(parent + ";" + definition + ";" + index); err != nil {
					t.Fatal(err)
				}
				return c
			}
			c := open(old)
			if err := c.Exec(row); err != nil {
				t.Fatal(err)
			}
			if err := c.BeginImmediate(); err != nil {
				t.Fatal(err)
			}
			created := test.definition
			got := ""
			if err := c.Define(test.table, test.definition); err != nil {
				got, created = err.Error(), old
			}
			if got != test.want {
				t.Fatalf("Define = %q, want %q", got, test.want)
			}
			same := func() {
				t.Helper()
				if got, want := parsedSchema(t, c), parsedSchema(t, open(created)); got != want {
					t.Errorf("got\n%swant\n%s", got, want)
				}
				if text, err := c.QueryText("SELECT sql FROM sqlite_schema WHERE name = 't2'"); text != created {
					t.Errorf("the text is %s, %v, want %s", text, err, created)
				}
				if text, err := c.QueryText("SELECT c2 FROM t2 WHERE c1 = 5"); text != "a" {
					t.Errorf("the row has %q, %v", text, err)
				}
				if text, err := c.QueryText("PRAGMA integrity_check"); text != "ok" {
					t.Errorf("integrity check: %s, %v", text, err)
				}
			}
			same()
			if err := c.Commit(); err != nil {
				t.Fatal(err)
			}
			same()
			if err := c.BeginImmediate(); err != nil {
				t.Fatal(err)
			}
			if err := c.Define("t2", old); err != nil && test.name != "new column" {
				t.Fatal(err)
			}
			if err := c.Rollback(); err != nil {
				t.Fatal(err)
			}
			same()
		})
	}
}

// BenchmarkDefine gives one of many tables another definition.
func BenchmarkDefine(b *testing.B) {
	for _, tables := range [...]int{10, 1000} {
		b.Run(fmt.Sprint(tables), func(b *testing.B) {
			c, err := Open(Config{Path: filepath.Join(b.TempDir(), "db"), Schema: new(SchemaLog)})
			if err != nil {
				b.Fatal(err)
			}
			defer c.Close()
			definition := func(i int) string {
				return fmt.Sprintf("CREATE TABLE t%d (c1 INTEGER PRIMARY KEY, c2 TEXT, c3 INT REFERENCES t0(c1)) STRICT", i)
			}
			for i := range tables {
				if err := c.Exec(definition(i) + fmt.Sprintf("; CREATE INDEX i%d ON t%d(c2)", i, i)); err != nil {
					b.Fatal(err)
				}
			}
			for b.Loop() {
				if err := c.Define("t5", definition(5)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// marked is an estimate of rows that SQLite does not make: a table that still has it has
// not been parsed again.
const marked = 123

func estimate(c *Conn, table string) *int16 {
	for p := c.schema.parsed().FtblHash.Ffirst; p != 0; p = at[lib.THashElem](p).Fnext {
		if t := at[lib.TTable](at[lib.THashElem](p).Fdata); libc.GoString(t.FzName) == table {
			return &t.FnRowLogEst
		}
	}
	return new(int16)
}

// TestOthersAreNotParsed changes the definition of a table on the writer and in a
// workspace, which then ends. Both must know the schema without parsing other tables.
func TestOthersAreNotParsed(t *testing.T) {
	path, log := filepath.Join(t.TempDir(), "db"), new(SchemaLog)
	allow := func(Action, string, string, string, string) bool { return true }
	writer, err := Open(Config{Path: path, Schema: log})
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	writer.SetAuthorizer(allow)
	pin, err := Open(Config{Path: path, ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer pin.Close()
	const other = "CREATE TABLE t2 (c1 INTEGER PRIMARY KEY, c2 INT, CONSTRAINT f1 FOREIGN KEY (c2) REFERENCES t1 (c1)) STRICT"
	if err := errors.Join(writer.BeginImmediate(), writer.Exec("CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INT) STRICT;"+
		"CREATE TABLE t2 (c1 INTEGER PRIMARY KEY, c2 INT) STRICT; CREATE INDEX i2 ON t2(c2); CREATE TABLE t3 (c1 INT) STRICT"), writer.Commit()); err != nil {
		t.Fatal(err)
	}
	overlay := NewOverlay(pin)
	workspace, err := overlay.Open(Config{Schema: log})
	if err != nil {
		t.Fatal(err)
	}
	defer workspace.Close()
	workspace.SetAuthorizer(allow)
	*estimate(writer, "t1"), *estimate(workspace, "t1") = marked, marked
	want := parsedSchema(t, writer)
	for _, change := range []func() error{
		func() error { return workspace.Define("t2", other) },
		func() error { return workspace.Exec("DROP TABLE t2; CREATE TABLE t4 (c1 INT) STRICT") },
		func() error {
			if err := errors.Join(workspace.Define("t3", "CREATE TABLE t3 (c1 INT, c2 INT) STRICT"),
				writer.BeginImmediate(), writer.Define("t2", other), writer.Commit()); err != nil {
				return err
			}
			want = parsedSchema(t, writer)
			return nil
		},
	} {
		if err := errors.Join(change(), overlay.Reset()); err != nil {
			t.Fatal(err)
		}
		if got := parsedSchema(t, workspace); got != want {
			t.Errorf("workspace: got\n%swant\n%s", got, want)
		}
		if *estimate(writer, "t1") != marked || *estimate(workspace, "t1") != marked {
			t.Errorf("a table that has not changed was parsed again: writer %d, workspace %d", *estimate(writer, "t1"), *estimate(workspace, "t1"))
		}
	}
}

// TestDropTables drops tables that refer to each other and to others.
func TestDropTables(t *testing.T) {
	c, err := Open(Config{Path: filepath.Join(t.TempDir(), "db"), Schema: new(SchemaLog)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
	if err := c.Exec(`CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INT) STRICT; CREATE INDEX i1 ON t1(c2); INSERT INTO t1 VALUES(1, 1)`); err != nil {
		t.Fatal(err)
	}
	*estimate(c, "t1") = marked
	before := parsedSchema(t, c)
	if err := errors.Join(c.BeginImmediate(), c.Exec(`CREATE TABLE t2 (c1 INTEGER PRIMARY KEY, c2 INT REFERENCES t3 (c1), c3 INT REFERENCES t1 (c1)) STRICT;
		CREATE TABLE t3 (c1 INTEGER PRIMARY KEY, c2 INT REFERENCES t2 (c1) ON DELETE RESTRICT) STRICT; CREATE INDEX i3 ON t3(c2);
		INSERT INTO t2 VALUES(1, NULL, 1); INSERT INTO t3 VALUES(1, 1); UPDATE t2 SET c2 = 1`), c.Commit(), c.BeginImmediate()); err != nil {
		t.Fatal(err)
	}
	if err := c.DropTables([]string{"t2", "t4"}); err == nil {
		t.Error("a table that is not there was dropped")
	}
	if n, err := c.QueryInt64("SELECT count(*) FROM t2 JOIN t3 ON t3.c2 = t2.c1"); n != 1 {
		t.Errorf("after an error %d rows, %v", n, err)
	}
	*estimate(c, "t1") = marked
	if err := errors.Join(c.DropTables([]string{"t2", "t3"}), c.Commit()); err != nil {
		t.Fatal(err)
	}
	if *estimate(c, "t1") != marked {
		t.Error("a table that has not changed was parsed again")
	}
	if got := parsedSchema(t, c); got != before {
		t.Errorf("got\n%swant\n%s", got, before)
	}
	if text, err := c.QueryText("PRAGMA integrity_check"); text != "ok" {
		t.Errorf("integrity check: %s, %v", text, err)
	}
	if free, err := c.QueryInt64("PRAGMA freelist_count"); free != 3 {
		t.Errorf("%d free pages, want 3, %v", free, err)
	}
}
