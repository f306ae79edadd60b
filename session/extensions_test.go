package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// integration/extensions compares the answers with PostgreSQL's. These tests use the one extension with scripts that needs no files.

func TestMembersOnAllNodes(t *testing.T) {
	nodes := sqltest.Start(t, 2).Nodes
	here, there := nodes[0].Connect(), nodes[1].Connect()
	sqltest.Expect(t, here, `CREATE TABLE told (tag text, object text, in_extension bool);
		CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS
			'BEGIN INSERT INTO public.told SELECT command_tag, object_identity, in_extension FROM pg_event_trigger_ddl_commands(); END';
		CREATE EVENT TRIGGER tell ON ddl_command_end EXECUTE FUNCTION tell()`, "")
	sqltest.Expect(t, here, "BEGIN; CREATE EXTENSION pg_cron; ROLLBACK; SELECT count(*) FROM pg_namespace WHERE nspname = 'cron'", "0")
	sqltest.Expect(t, here, "DO 'BEGIN CREATE EXTENSION pg_cron; CREATE TABLE mine (); END'", "")
	for _, c := range [][2]string{
		{"SELECT format('%s:%s', object, in_extension) FROM told WHERE tag = 'CREATE EXTENSION' OR object IN ('cron.job_claim', 'public.mine')", "cron.job_claim:t pg_cron:f public.mine:f"},
		{"SELECT extconfig::regclass[] FROM pg_extension WHERE extname = 'pg_cron'", "{cron.job,cron.jobid_seq,cron.job_run_details,cron.runid_seq}"},
		{"SELECT installed_version FROM pg_available_extensions WHERE name = 'pg_cron'", "1.6"},
		{"SELECT cron.unschedule(cron.schedule('5 seconds', 'SELECT'))", "t"},
		{"DROP TABLE mine", ""},
		{"DROP TABLE cron.job", "ERROR 2BP01"},
		{"DROP SCHEMA cron CASCADE", "ERROR 2BP01"},
		{"ALTER EXTENSION pg_cron SET SCHEMA public", "ERROR 0A000"},
		{"SET polyreme.script_of_extension = pg_cron", "ERROR 55P02"},
		{"CREATE VIEW mine AS TABLE cron.job; DROP EXTENSION pg_cron", "ERROR 2BP01"},
		{"DROP EXTENSION pg_cron; SELECT count(*) FROM pg_namespace WHERE nspname = 'cron'", "0"},
		{"SELECT count(*) FROM pg_depend WHERE deptype = 'e' AND refobjid >= 16384", "0"},
	} {
		sqltest.Expect(t, there, c[0], c[1])
	}
}
