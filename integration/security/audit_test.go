package security

import (
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

var auditLine = regexp.MustCompile(`msg=AUDIT .* audit_type=(\w+) .* class=(\w+) command="?([A-Z ]+?)"? object_type=.* object_name=(?:""|public\.(\w+)) `)

// TestAuditLog runs statements in one session, and compares the lines that each adds to the log.
func TestAuditLog(t *testing.T) {
	t.Parallel()
	n := harness.Start(t, 1).Nodes[0]
	n.MustQuery(`CREATE TABLE card (id int PRIMARY KEY, number text, note text); CREATE TABLE other (id int); CREATE ROLE auditor; CREATE USER clerk;
		GRANT SELECT (number), UPDATE (number), INSERT, DELETE ON card TO auditor; GRANT ALL ON card, other TO clerk;
		CREATE VIEW shown AS SELECT number FROM card;
		CREATE FUNCTION peek() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(number) FROM card); END';
		CREATE FUNCTION plain() RETURNS text LANGUAGE sql STABLE AS 'SELECT max(number) FROM card';
		CREATE PROCEDURE take(text) LANGUAGE plpgsql AS 'BEGIN END'; CREATE FUNCTION one() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'`)
	n.MustQuery("ALTER SYSTEM SET pgaudit.role = auditor")
	conn := n.Connect()
	const read = "OBJECT READ SELECT card"
	for _, c := range []struct{ sql, want string }{
		{"INSERT INTO card VALUES (1, 'hush', '')", "OBJECT WRITE INSERT card"},
		{"SELECT id, note FROM card; TABLE other; UPDATE card SET note = 'x'; TABLE pg_am", ""},
		{"SELECT * FROM card WHERE id = 1", read},
		{"SELECT * FROM card WHERE id = 1", read},
		{"SELECT id FROM card WHERE number = 'hush'", read},
		{"SELECT c FROM card c", read},
		{"TABLE shown", read},
		{"SELECT peek()", read},
		{"SELECT plain()", read},
		{"SELECT one(), number FROM card", read},
		{"COPY card TO STDOUT", read},
		{"COPY (TABLE shown) TO STDOUT", read},
		{"BEGIN; DECLARE c CURSOR FOR TABLE card; FETCH c; COMMIT", read},
		{"PREPARE p AS TABLE card; EXECUTE p", read},
		{"EXPLAIN ANALYZE TABLE card", read},
		{"CREATE TABLE copied AS TABLE card", read},
		{"INSERT INTO other SELECT length(number) FROM card", read},
		{"UPDATE card SET number = 'hush' WHERE id = 1", "OBJECT WRITE UPDATE card"},
		{"WITH gone AS (DELETE FROM card WHERE id = 2 RETURNING id) TABLE gone", "OBJECT WRITE DELETE card"},
		{"MERGE INTO card USING other ON false WHEN NOT MATCHED THEN INSERT VALUES (7)", "OBJECT WRITE INSERT card"},
		{"SET ROLE clerk; TABLE card", read},
		{"RESET ROLE; SET pgaudit.role = ''; SET pgaudit.log = 'all, -misc'", ""},
		{"TABLE other; SHOW work_mem", "SESSION READ SELECT"},
		{"DELETE FROM other; TRUNCATE other", "SESSION WRITE DELETE; SESSION WRITE TRUNCATE TABLE"},
		{"CREATE INDEX ON other (id); GRANT SELECT ON other TO auditor", "SESSION DDL CREATE INDEX; SESSION ROLE GRANT"},
		{"ALTER ROLE clerk PASSWORD 'hush'", "SESSION ROLE ALTER ROLE"},
		{"DO $$ BEGIN PERFORM FROM other; END $$; CALL take('hush')", "SESSION FUNCTION DO; SESSION READ SELECT; SESSION FUNCTION CALL"},
		{"SET pgaudit.log_catalog = off; TABLE pg_am", ""},
		{"SET pgaudit.log_relation = on; INSERT INTO other SELECT id FROM card", "SESSION WRITE INSERT other; SESSION READ SELECT card"},
		{"SET pgaudit.log = misc_set; SET work_mem = 100; SHOW work_mem", "SESSION MISC SET"},
	} {
		before := len(n.Log())
		if _, err := conn.Exec(t.Context(), c.sql).ReadAll(); err != nil {
			t.Fatalf("%s: %v", c.sql, err)
		}
		var got []string
		for _, m := range auditLine.FindAllStringSubmatch(n.Log()[before:], -1) {
			got = append(got, strings.TrimSpace(strings.Join(m[1:], " ")))
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s has logged %q, want %q", c.sql, got, c.want)
		}
	}
	conn, before := n.Connect(), len(n.Log())
	if _, err := conn.CopyFrom(t.Context(), strings.NewReader("9\thush\t\n"), "COPY card FROM STDIN"); err != nil || !strings.Contains(n.Log()[before:], "class=WRITE command=INSERT") {
		t.Errorf("COPY FROM is not logged: %v", err)
	}
	if strings.Contains(n.Log(), "hush") {
		t.Error("the log has a string")
	}
	for sql, want := range map[string]string{
		"SET ROLE clerk; SET pgaudit.role = ''": "permission denied", "SET ROLE clerk; RESET pgaudit.role": "permission denied",
		"SET pgaudit.log = 'reads'": "no class", "SET pgaudit.log_parameter = on": "0A000",
	} {
		if _, err := n.Query(sql); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", sql, err, want)
		}
	}
}
