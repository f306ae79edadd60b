package simtest

import (
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/archive"
	"polyreme/node"
)

// TestSimulationOfJobs kills, stops and cuts off leaders, also right at the start of a minute and amid runs. A short job runs once in
// each minute, unless its run is recorded as lost with its node, and the runs of a long one do not overlap.
func TestSimulationOfJobs(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			a, random := &archived{cluster: newCluster(t, dir, nodes)}, rand.New(rand.NewPCG(uint64(seed), 12))
			defer a.close()
			a.startVoters()
			a.run("postgres", `CREATE EXTENSION pg_cron; CREATE TABLE short (at timestamptz); CREATE TABLE long (began timestamptz, ended timestamptz);
				DO $$ BEGIN
					PERFORM cron.schedule('short', '* * * * *', 'INSERT INTO short VALUES (now())');
					PERFORM cron.schedule('long', '3 seconds', 'SELECT pg_sleep(4); INSERT INTO long VALUES (now(), clock_timestamp())');
				END $$`)
			const minutes = 6
			for i := range minutes {
				leader := a.leader()
				time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute - 10*time.Millisecond + time.Duration(random.Int64N(int64(20*time.Millisecond))))))
				switch i % 3 {
				case 0:
					a.crash(leader)
				case 1:
					must(0, leader.run.Close())
					leader.run = nil
				case 2:
					a.net.Isolate(leader.name, "n0", "n1", "n2")
				}
				time.Sleep(20 * time.Second)
				if a.net.Heal(); leader.run == nil {
					a.start(leader)
				}
				time.Sleep(15 * time.Second)
			}
			a.run("postgres", "UPDATE cron.job SET active = false")
			time.Sleep(10 * time.Second)
			for sql, want := range map[string]string{
				"SELECT count(*) || ' ' || count(DISTINCT date_trunc('minute', start_time)) FROM cron.job_run_details WHERE jobid = 1": "6 6",
				"SELECT count(*) = count(DISTINCT date_trunc('minute', at)) AND count(*) >= 2 FROM short":                              "t",
				"SELECT count(*) <= (SELECT count(*) FROM short) FROM cron.job_run_details WHERE jobid = 1 AND status = 'succeeded'":   "t",
				"SELECT count(*) FROM cron.job_run_details WHERE status = 'running' OR end_time IS NULL":                               "0",
				"SELECT count(*) > 0 FROM cron.job_run_details WHERE return_message = 'server restarted'":                              "t",
				"SELECT count(*) > 40 FROM long": "t",
				"SELECT count(*) FROM long a, long b WHERE a.began < b.began AND b.began < a.ended": "0",
				"SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pg_cron'":          "0",
			} {
				a.check(sql, a.in(a.some(), "postgres", sql), want)
			}
			a.compare()
		})
	})
}

func TestOutcomesOfJobs(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.run("postgres", "CREATE DATABASE shop", "CREATE USER ann; CREATE USER gone", "ALTER ROLE ann SET work_mem = '7MB'")
		a.expectIn("another database", a.in(a.some(), "shop", "CREATE EXTENSION pg_cron"), "P0001")
		a.run("shop", "CREATE TABLE seen (who text); GRANT INSERT ON seen TO ann")
		a.run("postgres", "CREATE EXTENSION pg_cron")
		jobs := []struct{ command, user, want string }{
			{"INSERT INTO seen VALUES (session_user || current_setting(''work_mem''))", "ann", "succeeded INSERT 0 1"},
			{"RESET ROLE; TABLE seen", "ann", "failed ERROR:  permission denied for table seen\n"},
			{"SELECT generate_series(1, 3)", "ann", "succeeded 3 rows"},
			{"VACUUM seen", "postgres", "succeeded VACUUM"},
			{"COPY seen FROM STDIN", "ann", "failed ERROR:  COPY from stdin failed: a job has no input"},
			{"BEGIN; DELETE FROM seen", "postgres", "failed the command has left a transaction open"},
			{"SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(9)", "ann", "failed FATAL:  terminating connection"},
			{"SELECT 1", "gone", `failed FATAL:  role "gone" does not exist`},
			{"SELECT pg_sleep(3600)", "ann", "failed job canceled"},
		}
		for _, j := range jobs {
			a.in(a.some(), "postgres", "SELECT cron.schedule_in_database('"+j.command+"', '10 seconds', '"+j.command+"', 'shop', '"+j.user+"')")
		}
		a.run("postgres", "DROP USER gone")
		time.Sleep(15 * time.Second)
		a.run("postgres", "DELETE FROM cron.job")
		time.Sleep(2 * time.Second)
		for _, j := range jobs {
			a.expectIn(j.command, a.in(a.some(), "postgres", "SELECT status || ' ' || return_message FROM cron.job_run_details WHERE command = '"+j.command+"'"), j.want)
		}
		a.check("the role of a job", a.in(a.some(), "shop", "TABLE seen"), "ann7MB")

		a.run("postgres", "INSERT INTO cron.job (schedule, command) VALUES ('1 second', 'SELECT pg_sleep(2)'), ('1 second', 'SELECT 3')")
		a.check("runs while a client has locked another job's rows", a.in(a.some(), "postgres", `SELECT pg_sleep(1.5); BEGIN;
			DELETE FROM cron.job_run_details WHERE command = 'SELECT pg_sleep(2)'; SELECT pg_sleep(7);
			SELECT count(*) > 5 FROM cron.job_run_details WHERE command = 'SELECT 3'`), "t")
		a.run("postgres", "DELETE FROM cron.job")

		const runs = "SELECT count(*) FROM cron.job_run_details WHERE command = 'SELECT 2'"
		a.run("postgres", "ALTER SYSTEM SET cron.launch_active_jobs = off", "INSERT INTO cron.job (schedule, command) VALUES ('1 second', 'SELECT 2'), ('never', 'SELECT 2')")
		time.Sleep(5 * time.Second)
		a.check("runs while they are off", a.in(a.some(), "postgres", runs), "0")
		a.run("postgres", "ALTER SYSTEM SET cron.enable_superuser_jobs = off", "ALTER SYSTEM RESET cron.launch_active_jobs")
		time.Sleep(5 * time.Second)
		a.check("runs of a superuser", a.in(a.some(), "postgres", "SELECT DISTINCT status FROM cron.job_run_details WHERE command = 'SELECT 2'"), "failed")
		a.expectIn("a wrong zone", a.in(a.some(), "postgres", "ALTER SYSTEM SET cron.timezone = 'Mars/Olympus'"), "22023")
	})
}

// TestJobsStayWithTheirCluster: neither a standby nor a restored cluster runs jobs, and neither needs the files of an extension.
func TestJobsStayWithTheirCluster(t *testing.T) {
	dir := t.TempDir()
	must(0, os.WriteFile(filepath.Join(dir, "ticks.control"), []byte("default_version = 1\nrequires = pg_cron"), 0o600))
	must(0, os.WriteFile(filepath.Join(dir, "ticks--1.sql"), []byte("CREATE TABLE tick (); SELECT cron.schedule('1 second', 'INSERT INTO @extschema@.tick DEFAULT VALUES')"), 0o600))
	synctest.Test(t, func(t *testing.T) {
		a := newArchived(t, dir, 1)
		defer a.close()
		a.adjust = func(c *node.Config) { c.ExtensionDir = map[string]string{"n0": dir}[c.Name] }
		a.begin("")
		a.check("a restore without jobs", a.restored(archive.Target{}, "postgres", "SHOW polyreme.background_work"), "on")
		f := newFollower(a)
		defer f.end()
		a.run("postgres", "CREATE EXTENSION ticks CASCADE")
		const ticks = "CREATE TEMPORARY TABLE before AS SELECT count(*) AS n FROM tick; SELECT pg_sleep(4); SELECT count(*) > (TABLE before) FROM tick"
		a.check("jobs of the cluster", a.in(a.some(), "postgres", ticks), "t")
		a.await()
		a.check("jobs after a restore", a.restored(archive.Target{}, "postgres", ticks), "f")
		a.check("a member after a restore", a.restored(archive.Target{}, "postgres", "DROP TABLE tick"), "ERROR 2BP01")

		a.text(a.some(), http.MethodPost, "/cluster/demote")
		time.Sleep(5 * time.Second)
		const count = "SELECT count(*) FROM tick"
		last := a.in(a.some(), "postgres", count)
		time.Sleep(5 * time.Second)
		a.check("jobs of a demoted cluster and its standby", a.in(a.some(), "postgres", count)+" "+a.in(f.own, "postgres", count), last+" "+last)
		f.end()
		must(f.promote(node.Promotion{}))
		run := must(node.Open(f.ownConfig()))
		defer run.Abort()
		must(0, f.exec(f.own, "SELECT 1"))
		a.check("jobs after a promotion", a.in(f.own, "postgres", ticks), "f")
		a.expectIn("the warning", a.text(f.own, http.MethodGet, "/status"), "polyreme.background_work is off")
		must(0, f.exec(f.own, "ALTER SYSTEM RESET polyreme.background_work"))
		a.check("jobs that are switched on", a.in(f.own, "postgres", ticks), "t")
	})
}
