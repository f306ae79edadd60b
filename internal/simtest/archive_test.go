package simtest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/archive/store"
	"polyreme/internal/sqltest"
	"polyreme/node"
	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/service/archiver"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
)

// archived is a cluster with a continuous archive in a directory, whose store and clocks can misbehave.
type archived struct {
	*cluster
	dir, location string
	storeFaults
	clocks sync.Map // by member: how far its clock is ahead, as a time.Duration
}

// withArchive runs a test on so many nodes, with some settings of the archive. The table t(n) is there.
func withArchive(t *testing.T, members int, logBytes uint64, settings string, test func(*archived)) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		a := newArchived(t, dir, members)
		defer a.close()
		a.logBytes = logBytes
		a.begin(settings)
		test(a)
	})
}

func newArchived(t *testing.T, dir string, members int) *archived {
	a := &archived{cluster: newCluster(t, dir, members), dir: dir, location: filepath.Join(dir, "archive")}
	a.wrapStore = func(m *member, s store.Store) store.Store { return faultyStore{s, &a.storeFaults, m} }
	a.now = func(m *member) time.Time {
		ahead, _ := a.clocks.Load(m)
		offset, _ := ahead.(time.Duration)
		return time.Now().Add(offset)
	}
	a.delay.Store(int64(50 * time.Millisecond))
	return a
}

func (a *archived) begin(settings string) {
	a.startVoters()
	a.run("postgres", "CREATE TABLE t(n int PRIMARY KEY, pad text)")
	for _, setting := range append(strings.Fields("_verify_interval=0 "+settings), "='"+a.location+"'") {
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive"+setting)
	}
	a.await()
}

func (a *archived) some() *member {
	return a.members[slices.IndexFunc(a.members, func(m *member) bool { return m.run != nil })]
}

func (a *archived) run(database string, statements ...string) {
	a.t.Helper()
	for _, sql := range statements {
		if got := a.in(a.some(), database, sql); got != "" {
			a.t.Fatalf("%s: %s", sql, got)
		}
	}
}

// burn ends a member that cannot archive its last writes any more.
func (a *archived) burn(m *member) {
	a.unreached.Store(m, true)
	a.crash(m)
	a.unreached.Delete(m)
}

func (a *archived) send(m *member, method, path string, body any) *http.Response {
	a.t.Helper()
	host := a.net.Host(clientHost)
	client := http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return host.Dial(ctx, addr) }, DisableKeepAlives: true,
	}}
	text, _ := json.Marshal(body)
	request, _ := http.NewRequest(method, fmt.Sprintf("http://%s:%d%s", m.name, httpPort, path), bytes.NewReader(text))
	request.Header.Set("Content-Type", "application/json")
	answer, err := client.Do(request)
	if err != nil {
		a.t.Fatal(err)
	}
	return answer
}

func (a *archived) ask(m *member, method, path string, body any) io.ReadCloser {
	a.t.Helper()
	answer := a.send(m, method, path, body)
	if answer.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(answer.Body)
		a.t.Fatalf("%s: %s", path, text)
	}
	return answer.Body
}

func (a *archived) text(m *member, method, path string) string {
	a.t.Helper()
	body := a.ask(m, method, path, nil)
	defer body.Close()
	text, _ := io.ReadAll(body)
	return string(text)
}

func (a *archived) await() { a.t.Helper(); a.text(a.some(), http.MethodPost, "/backup/archived") }

func (a *archived) status() archiver.Status { return a.statusAt(a.some()) }

func (a *archived) statusAt(m *member) archiver.Status {
	var s node.Status
	if err := json.Unmarshal([]byte(a.text(m, http.MethodGet, "/status")), &s); err != nil {
		a.t.Fatal(err)
	}
	return s.Archive
}

func (a *archived) writer() *member {
	a.t.Helper()
	name := a.status().Node
	return a.members[slices.IndexFunc(a.members, func(m *member) bool { return m.name == name })]
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (a *archived) open() *archive.Archive {
	return must(archive.Open(a.t.Context(), a.location, archive.Options{}))
}

// restored returns what a query gives in a cluster that is restored to a target, or why there is none.
func (a *archived) restored(target archive.Target, database, sql string) string {
	a.t.Helper()
	other := newCluster(a.t, must(os.MkdirTemp(a.dir, "restored")), 1)
	if _, err := node.Restore(a.t.Context(), a.open(), target, other.members[0].dir, node.Encryption{}, nil); err != nil {
		return err.Error()
	}
	defer other.close()
	other.repair()
	if builds := must(other.members[0].run.Store().First().Builds(a.t.Context())); len(builds) > 0 {
		a.t.Error("the restored cluster keeps a build")
	}
	return other.in(other.members[0], database, sql)
}

func (a *archived) verify() restore.Report {
	a.t.Helper()
	job := restore.Job{Archive: a.open(), Dir: filepath.Join(a.dir, "verify"), CheckRoom: node.CheckRoom}
	report, err := job.Verify(a.t.Context(), true)
	if err := errors.Join(err, job.Archive.CheckObjects(a.t.Context(), func(int64, int64) {})); err != nil {
		a.t.Fatal(err)
	}
	return report
}

func (a *archived) newestState() *archive.State {
	arch := a.open()
	return must(arch.ReadState(a.t.Context(), *must(arch.Head(a.t.Context())).State))
}

func (a *archived) check(what, got, want string) {
	a.t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		a.t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// fill adds rows of 1 kB that cannot be compressed much.
func fill(from, to int) string {
	return fmt.Sprintf("INSERT INTO t SELECT g, (SELECT string_agg(md5(g || ' ' || i), '') FROM generate_series(1, 30) i) FROM generate_series(%d, %d) g", from, to)
}

// TestArchiveChangesHands: a follower writes, another goes on with its chain, and all nodes burn.
func TestArchiveChangesHands(t *testing.T) {
	withArchive(t, nodes, 0, "_state_interval=10", func(a *archived) {
		if a.writer() == a.leader() {
			a.t.Error("the leader writes the archive")
		}
		a.run("postgres", fill(1, 3000))
		time.Sleep(12 * time.Second)
		a.run("postgres", "UPDATE t SET pad = 'x' WHERE n = 1")
		time.Sleep(12 * time.Second)
		full, first := a.newestState(), a.writer()
		a.burn(first)
		a.run("postgres", "UPDATE t SET pad = upper(pad) WHERE n BETWEEN 1001 AND 1030")
		began := time.Now()
		if a.await(); time.Since(began) > 4*time.Second || a.writer() == first || a.writer() == a.leader() {
			a.t.Errorf("%s writes after %v", a.writer().name, time.Since(began))
		}
		time.Sleep(12 * time.Second)
		if next := a.newestState(); full.Full != len(full.Packs) || next.Chain != full.Chain || next.Index == full.Index || next.Added > full.Added/20 {
			a.t.Errorf("after a change of 1 %% another node has added %d bytes to the chain %s; %s has %d", next.Added, next.Chain, full.Chain, full.Added)
		}
		if a.verify().From.Index != full.Index {
			a.t.Error("no log leads from one state to the next")
		}

		a.repair()
		acknowledged := map[int]time.Time{}
		for n := 5001; n <= 5037; n++ {
			a.run("postgres", fmt.Sprintf("INSERT INTO t VALUES (%d)", n))
			acknowledged[n] = time.Now()
			time.Sleep(100 * time.Millisecond)
		}
		end := time.Now()
		a.down.Store(true)
		a.close()
		last := number(a.restored(archive.Target{}, "postgres", "SELECT max(n) FROM t"))
		if lost := acknowledged[last+1]; last < 5037 && end.Sub(lost) > 2*time.Second {
			a.t.Errorf("the rows after %d are lost, of which the first was acknowledged at %v", last, lost)
		}
	})
}

// TestArchiveOfAnIdleCluster: sessions are kept alive and expired, data are compared, and the store is only looked at.
func TestArchiveOfAnIdleCluster(t *testing.T) {
	withArchive(t, 2, 0, "_verify_interval=60 _state_interval=30", func(a *archived) {
		a.run("postgres", "INSERT INTO t VALUES (1)")
		time.Sleep(3 * time.Minute)
		requests, changes, index, s := a.requests.Load(), a.changes.Load(), a.some().run.Store().AppliedIndex(), a.status()
		if s.Proof.Time.IsZero() || s.Proof.Failure != "" || s.Proof.Reached.Index != s.Newest.Index {
			a.t.Errorf("the newest moment is not proven: %+v", s)
		}
		time.Sleep(11 * time.Minute)
		if now := a.some().run.Store().AppliedIndex(); a.changes.Load() != changes || a.requests.Load()-requests > 2*11*60 || now == index {
			a.t.Errorf("%d requests with %d changes for %d entries", a.requests.Load()-requests, a.changes.Load()-changes, now-index)
		}
		a.run("postgres", "INSERT INTO t VALUES (2)")
		a.await()
		a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT sum(n) FROM t"), "3")
		a.run("postgres", "ALTER SYSTEM RESET polyreme.archive")
		time.Sleep(3 * time.Second)
		requests = a.requests.Load()
		a.run("postgres", "INSERT INTO t VALUES (3)")
		if time.Sleep(time.Minute); a.requests.Load() != requests || a.status().Location != "" {
			a.t.Error("the archive goes on after it was switched off")
		}
	})
}

// TestArchiveWithAFailingStore: writes go on, the nodes are loud, and their logs are held for the archive up to a bound.
func TestArchiveWithAFailingStore(t *testing.T) {
	const logBytes = 256 << 10 // so the log is cut at twice that, and held up to eight times
	withArchive(t, nodes, logBytes, "", func(a *archived) {
		windows := func() int { return len(must(a.open().Windows(a.t.Context()))) }
		outage := func(first, batches int) {
			a.down.Store(true)
			for n := first; n < first+100*batches; n += 100 {
				a.run("postgres", fill(n, n+99))
				time.Sleep(2 * time.Second)
			}
			for _, m := range a.members {
				a.check("status", a.text(m, http.MethodGet, "/status"), `"the archive fails: `)
				a.check("metrics", a.text(m, http.MethodGet, "/metrics"), "\npolyreme_archive_failing 1\n")
			}
			a.down.Store(false)
			time.Sleep(15 * time.Second)
			a.await()
			if status := a.text(a.some(), http.MethodGet, "/status"); strings.Contains(status, `"warnings"`) {
				a.t.Errorf("after the outage: %s", status[strings.Index(status, `"warnings"`):])
			}
		}
		if outage(1, 12); windows() != 1 {
			a.t.Error("a short outage has left a gap")
		}
		within := time.Now().Add(40 * time.Second)
		if outage(2001, 30); windows() != 2 {
			a.t.Errorf("%d windows after an outage that the logs cannot have lasted", windows())
		}
		a.verify()
		a.check("in the gap", a.restored(archive.Target{Time: within}, "postgres", "SELECT 1"), "is outside of what the archive can restore")
		a.check("after it", a.restored(archive.Target{}, "postgres", "SELECT count(*) FROM t"), "4200")

		// Another node takes over from one that alone cannot reach the store; the leader, if it must.
		for _, m := range a.members {
			if m != a.leader() {
				a.unreached.Store(m, true)
			}
		}
		a.run("postgres", "INSERT INTO t VALUES (0)")
		time.Sleep(58 * time.Second)
		applied := a.leader().run.Store().AppliedIndex()
		time.Sleep(2 * time.Second) // the writer reads the log once a second, and the nodes' own entries keep coming
		if s := a.status(); a.writer() != a.leader() || s.Error != "" || s.Covered < applied || len(s.CutOff) != 2 {
			a.t.Errorf("%s leads and had applied %d: %+v", a.leader().name, applied, s)
		}

		a.delay.Store(int64(time.Hour))
		a.run("postgres", "DELETE FROM t WHERE n = 0")
		time.Sleep(20 * time.Second)
		a.check("a store that hangs", a.text(a.some(), http.MethodGet, "/status"), "it does not answer for 10s")
	})
}

// TestArchiveExpires: each moment of the retention can be restored, and the store does not grow.
func TestArchiveExpires(t *testing.T) {
	withArchive(t, 1, 0, "_retention='60s' _state_interval=10", func(a *archived) {
		began, first := time.Now(), a.newestState().Chain
		for n := 1; n <= 100; n++ {
			a.run("postgres", fmt.Sprintf("INSERT INTO t VALUES (%d)", n))
			time.Sleep(3 * time.Second)
		}
		a.check("a minute ago", a.restored(archive.Target{Time: began.Add(239 * time.Second)}, "postgres", "SELECT max(n) FROM t"), "80")
		a.check("earlier", a.restored(archive.Target{Time: began.Add(200 * time.Second)}, "postgres", "SELECT 1"), "is outside")
		a.verify()
		segments, old := must(filepath.Glob(a.location+"/log/*")), must(filepath.Glob(a.location+"/*/*"+first+"*"))
		if len(segments) > 45 || len(old) > 0 {
			a.t.Errorf("%d segments are left, and of the first chain %v", len(segments), old)
		}

		// A store that is full gets room back, and no state is pinned for it.
		a.full.Store(true)
		for n := 1001; n < 1800; n += 10 {
			a.run("postgres", fill(n, n+9))
			time.Sleep(2 * time.Second)
		}
		if states, leases := must(a.open().States(a.t.Context())), a.some().run.Store().First().Stats().Leases; len(states) != 1 || leases > 0 {
			a.t.Errorf("%d states are left, and %d readers wait", len(states), leases)
		}
		a.full.Store(false)
		for _, warning := range []string{"cannot be removed", ""} {
			a.locked.Store(warning != "")
			for range 10 {
				a.run("postgres", "UPDATE t SET pad = now()::text WHERE n = 1")
				time.Sleep(10 * time.Second)
			}
			a.await()
			a.check("expiry", a.status().ExpiryError, warning)
		}
		a.verify()
	})
}

// TestArchiveMendsItself: the verification finds damage, and a full state follows. Neither the size nor
// the date of the object shows it.
func TestArchiveMendsItself(t *testing.T) {
	withArchive(t, 1, 0, "_state_interval=10", func(a *archived) {
		damaged := a.newestState()
		pack := filepath.Join(a.location, "pages", damaged.Packs[0].Name)
		data := must(os.ReadFile(pack))
		data[len(data)/2] ^= 1
		if err := os.WriteFile(pack, data, 0o600); err != nil {
			a.t.Fatal(err)
		}
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive_verify_interval = 30", "INSERT INTO t VALUES (1)")
		time.Sleep(20 * time.Second)
		a.check("status", a.text(a.some(), http.MethodGet, "/status"), "the verification of the archive has failed: the archive is damaged: pages/"+damaged.Packs[0].Name)
		a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT n FROM t"), "1")
		time.Sleep(2 * time.Minute)
		a.check("the proof", a.status().Proof.Failure, "")
		a.check("the damage", a.status().Damage, damaged.Packs[0].Name+" is cut or altered")
	})
}

// TestStatesUnderWrites: pages change, move and go while a slow store takes them. Each state must have the rows that the log gives.
func TestStatesUnderWrites(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.run("postgres", "CREATE DATABASE other", "CREATE DATABASE doomed", "INSERT INTO t SELECT g, repeat('x', 1900) FROM generate_series(1, 10000) g")
		a.run("other", `CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE FUNCTION twice(int) RETURNS int IMMUTABLE SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN 2 * $1; END';
			CREATE TABLE odd(id serial, m mood, doc jsonb, word text, gone int, g int GENERATED ALWAYS AS (id + 1) STORED);
			CREATE INDEX ON odd USING gin(doc); CREATE INDEX ON odd(lower(word), m) WHERE m > 'sad'; CREATE INDEX ON odd(twice(id));
			INSERT INTO odd(m, doc, word) SELECT 'glad', jsonb_build_object('k', g), 'W' || g FROM generate_series(1, 200) g;
			ALTER TABLE odd DROP COLUMN gone, ADD COLUMN late int NOT NULL DEFAULT 7, ADD CHECK (id > 100) NOT VALID`)
		a.await()
		a.delay.Store(int64(2 * time.Second))
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive_state_interval = 1")
		for round, sql := range []string{
			"UPDATE t SET pad = repeat('y', 1900)", "DELETE FROM t WHERE n % 3 = 0", "DROP DATABASE doomed", "CREATE ROLE late",
			"DELETE FROM t WHERE n < 7000", "VACUUM FULL", "CREATE DATABASE copy TEMPLATE other", "TRUNCATE t",
		} {
			a.run("postgres", sql, fmt.Sprintf("INSERT INTO t VALUES (%d)", -round))
			a.run("other", "UPDATE odd SET word = word || 'x' WHERE id > 190")
			if time.Sleep(3 * time.Second); round == 5 {
				a.verify()
			}
		}
		time.Sleep(time.Minute)
		if report := a.verify(); report.From.Index == 0 || report.Databases != 5 {
			a.t.Errorf("%+v", report)
		}
	})
}

// TestStateWithinALargeTransaction: what was being built then is sound, and goes.
func TestStateWithinALargeTransaction(t *testing.T) {
	for _, sql := range []string{"CREATE INDEX CONCURRENTLY ON register (n DESC, upper(word))", "UPDATE register SET n = 9, word = word || 'x'"} {
		withArchive(t, 1, 0, "_state_interval=1", func(a *archived) {
			m := a.members[0]
			a.run("postgres", indexedTable, "CREATE INDEX ON register (n, word)")
			m.slow.Store(int64(500 * time.Millisecond))
			var client sync.WaitGroup
			defer client.Wait()
			conn := must(a.connect(a.t.Context(), m))
			defer conn.Close(a.t.Context())
			client.Go(func() { sqltest.Run(conn, littleMemory); sqltest.Run(conn, sql) })
			building := func() bool { return len(must(m.run.Store().First().Builds(a.t.Context()))) == 1 }
			for began := time.Now(); !building() && time.Since(began) < time.Minute; {
				time.Sleep(100 * time.Millisecond)
			}
			time.Sleep(3 * time.Second)
			a.down.Store(true)
			moment := a.newestState().Time
			if !building() {
				a.t.Fatalf("%s: nothing is being built", sql)
			}
			m.slow.Store(0)
			client.Wait()
			a.verify()
			const unchanged = "SELECT (count(*), (SELECT count(*) FROM pg_indexes WHERE tablename = 'register')) FROM register WHERE n IS DISTINCT FROM 9"
			a.check(sql, a.restored(archive.Target{}, "postgres", unchanged), "(200,2)")
			a.down.Store(false)
			must(a.restoreDatabase(m, node.DatabaseRequest{Database: "postgres", As: "back", Target: archive.Target{Time: moment}}, func(restore.Progress) {}))
			a.check(sql, a.in(m, "back", unchanged), "(200,2)")
		})
	}
}

func (a *archived) restoreDatabase(m *member, asked node.DatabaseRequest, progress func(restore.Progress)) (node.Restored, error) {
	answer := a.ask(m, http.MethodPost, "/backup/restore-database", asked)
	defer answer.Close()
	return node.AwaitDatabase(answer, progress)
}

// TestDatabaseComesBack: all of it or none, whichever node dies, and also on one that gets a snapshot in the middle.
func TestDatabaseComesBack(t *testing.T) {
	withArchive(t, nodes, 256<<10, "", func(a *archived) {
		a.run("postgres", "CREATE ROLE ann LOGIN PASSWORD 'a' SUPERUSER", "CREATE ROLE bob", "CREATE ROLE eve", "CREATE ROLE lou", "CREATE DATABASE shop OWNER ann",
			"ALTER DATABASE shop SET work_mem = '7MB'", "COMMENT ON DATABASE shop IS 'sells'")
		a.run("shop", "CREATE TABLE t(n int PRIMARY KEY, pad text); GRANT SELECT ON t TO bob; CREATE SEQUENCE s")
		a.check("a large object", a.in(a.some(), "shop", "SELECT lo_create(77)"), "77")
		a.run("shop", "GRANT SELECT ON LARGE OBJECT 77 TO lou")
		for n := 1; n < 3000; n += 500 {
			a.run("shop", fill(n, n+499))
			time.Sleep(2 * time.Second)
		}
		a.check("nextval", a.in(a.some(), "shop", "SELECT nextval('s')"), "1")
		time.Sleep(time.Second)
		asked := node.DatabaseRequest{Database: "shop", As: "back", Target: archive.Target{Time: time.Now()}}
		time.Sleep(time.Second)
		a.run("postgres", "DROP DATABASE shop", "DROP ROLE ann", "DROP ROLE bob", "DROP ROLE eve, lou", "CREATE ROLE bob")
		for _, m := range a.members {
			m.slow.Store(int64(300 * time.Millisecond))
		}
		leader := a.leader()
		followers := slices.DeleteFunc(slices.Clone(a.members), func(m *member) bool { return m == leader })
		incoming := func() []string { return must(filepath.Glob(a.dir + "/n*/db.sqlite-others/incoming-*")) }

		_, err := a.restoreDatabase(leader, asked, func(p restore.Progress) {
			if p.Phase == "load" && p.Done > p.Total/3 && leader.run != nil {
				a.burn(leader)
			}
		})
		if err == nil || len(incoming()) != nodes {
			a.t.Fatalf("the load has not broken off: %v, %v", err, incoming())
		}
		a.repair()
		time.Sleep(20 * time.Second)
		a.check("databases", a.in(leader, "postgres", "SELECT count(*) FROM pg_database"), "3")
		a.check("files", strings.Join(incoming(), " "), "")

		loader, absent, returned := followers[0], followers[1], false
		a.burn(absent)
		time.Sleep(calm)
		restored, err := a.restoreDatabase(loader, asked, func(p restore.Progress) {
			if p.Phase == "load" && p.Done > p.Total*2/3 && !returned {
				returned = true
				a.start(absent)
			}
		})
		if err != nil || len(restored.Notices) != 3 {
			a.t.Fatal(restored, err)
		}
		for _, m := range a.members {
			m.slow.Store(0)
		}
		time.Sleep(calm)
		if strings.Contains(a.text(absent, http.MethodGet, "/metrics"), "\npolyreme_snapshots_received_total 0\n") {
			a.t.Error("the node that was absent has got no snapshot")
		}
		a.run("back", "INSERT INTO t VALUES (0)")
		for _, m := range a.members {
			a.check("rows", a.in(m, "back", "SELECT (count(*), current_database(), current_setting('work_mem'), has_table_privilege('bob', 't', 'SELECT')) FROM t"), "(3001,back,7MB,f)")
		}
		a.check("sequence", a.in(loader, "back", "SELECT nextval('s') > 1"), "t")
		a.check("owner", a.in(loader, "back", `SELECT (rolname, rolcanlogin, rolsuper, rolpassword, shobj_description(d.oid, 'pg_database'))
			FROM pg_database d JOIN pg_authid r ON r.oid = datdba WHERE datname = 'back'`), "(ann,f,f,,sells)")
		a.check("roles", a.in(loader, "back", "SELECT string_agg(rolname, ' ' ORDER BY oid) FROM pg_roles WHERE oid >= 16384"), "ann restored_16385 lou bob")
		time.Sleep(calm)
		if equal, err := a.equal(a.t.Context()); err != nil || !equal {
			a.t.Errorf("the replicas are equal: %v, %v", equal, err)
		}
		a.await()
		a.check("from the archive", a.restored(archive.Target{}, "back", "SELECT count(*) FROM t"), "3001")

		for want, asked := range map[string]node.DatabaseRequest{
			`database "back" already exists`:  asked,
			`there was no database "shop" at`: {Database: "shop", As: "other"},
			"give its absolute path":          {From: "archive", Database: "back", As: "other"},
		} {
			_, err := a.restoreDatabase(loader, asked, func(restore.Progress) {})
			a.check("refusal", fmt.Sprint(err), want)
		}
		a.check("scratch", strings.Join(must(filepath.Glob(a.dir+"/n*/scratch/*")), " "), "")
	})
}

// TestArchiveAfterALostMajority: the survivor is shown what the archive has, and its new cluster keeps out of that.
func TestArchiveAfterALostMajority(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		survivor := a.members[slices.IndexFunc(a.members, func(m *member) bool { return m != a.writer() && m != a.leader() })]
		a.burn(survivor)
		a.run("postgres", "INSERT INTO t VALUES (1)")
		a.await()
		a.close()
		if out, err := a.recoverAlone(survivor, a.survey(survivor, "The archive has more than this node: polyreme restore --from '"+a.location)); err != nil {
			a.t.Fatal(out, err)
		}
		a.members = []*member{survivor}
		a.repair()
		a.check("the setting", a.in(survivor, "postgres", "SHOW polyreme.archive"), "")
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive = '"+a.location+"'", "INSERT INTO t VALUES (2)")
		time.Sleep(calm)
		a.check("status", a.status().Error, "is that of another cluster")
		a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT sum(n) FROM t"), "1")
	})
}

// TestArchiveRefusesAnOlderCopy: a node that was put back to a copy of its directory has the cluster's id, and another history.
func TestArchiveRefusesAnOlderCopy(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		m := a.members[0]
		a.burn(m)
		if err := copyDir(m.dir, m.dir+"-copy"); err != nil {
			a.t.Fatal(err)
		}
		a.repair()
		a.run("postgres", "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)")
		a.await()
		a.burn(m)
		m.dir += "-copy"
		for a.repair(); m.run.Store().AppliedIndex() < must(a.open().Head(a.t.Context())).Newest.Index+5; time.Sleep(2 * time.Second) {
			a.check("status", a.status().Error, "that this cluster does not have")
			a.run("postgres", "INSERT INTO t SELECT 10 + count(*) FROM t")
		}
		a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT sum(n) FROM t"), "3")
	})
}

// TestArchiveBesideAWitness: the node with data writes, although it leads.
func TestArchiveBesideAWitness(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		witness := &member{name: "w", dir: filepath.Join(a.dir, "w")}
		a.members, a.adjust = append(a.members, witness), func(c *node.Config) { c.Witness = c.Name == "w" }
		a.repair()
		a.run("postgres", "INSERT INTO t VALUES (1)")
		if a.await(); a.writer() != a.members[0] || a.in(a.members[0], "postgres", "SELECT count(*) FROM polyreme_nodes") != "2" {
			a.t.Errorf("%s writes", a.writer().name)
		}
		a.check("the witness", a.text(witness, http.MethodGet, "/metrics"), "\npolyreme_witness 1\n")
	})
}

// TestSimulationOfArchives has loads and migrations run under disasters, also of the store. Each state, with the log after it, must
// give the rows that the cluster has in the end.
func TestSimulationOfArchives(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			a, random := newArchived(t, dir, nodes), rand.New(rand.NewPCG(uint64(seed), 13))
			defer a.close()
			a.begin("_state_interval=4")
			loads := []load{&bank{}, &ids{}, &outcomes{}, &schemas{}, &migrations{}}
			for _, l := range loads {
				if err := a.exec(a.some(), l.tables()); err != nil {
					t.Fatal(err)
				}
			}
			a.slowDown(random)
			ctx, stop := context.WithCancel(t.Context())
			var weather sync.WaitGroup
			weather.Go(func() {
				for random := rand.New(rand.NewPCG(uint64(seed), 14)); ctx.Err() == nil; time.Sleep(5 * time.Second) {
					a.down.Store(random.IntN(3) == 0)
				}
				a.down.Store(false)
			})
			a.runLoads(seed, random, loads)
			stop()
			weather.Wait()
			a.compare()
			time.Sleep(calm)
			a.await()
			want, from := usersRows(a.some().run.Store()), a.open()
			states := must(from.States(t.Context()))
			for _, state := range states {
				job := restore.Job{Archive: from, Dir: must(os.MkdirTemp(dir, "restored")), CheckRoom: node.CheckRoom}
				must(job.Cluster(t.Context(), must(from.ReadState(t.Context(), state)), must(from.PlanFrom(t.Context(), state, archive.Target{}))))
				m := must(databases.Open(func() sqlfsm.Config { return sqlfsm.Config{Dir: job.Dir, Register: builtin.Register} }))
				if got := usersRows(m); m.Close() != nil || !maps.Equal(got, want) {
					t.Errorf("the state at entry %d leads to other rows", state.Index)
				}
			}
			if t.Logf("%d states", len(states)); len(states) < 2 {
				t.Error("too little has happened")
			}
		})
	})
}

// usersRows are the digests of all tables but those of the nodes themselves, which go on changing.
func usersRows(m *databases.Machine) map[string][raftlog.DigestBytes]byte {
	all := must(m.Digest(context.Background()))
	maps.DeleteFunc(all, func(table string, _ [raftlog.DigestBytes]byte) bool { return strings.HasPrefix(table, "polyreme_") })
	return all
}

// TestBackupBeforeAnUpgrade: a backup can be made while a node of the last release is a member.
func TestBackupBeforeAnUpgrade(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		a := newArchived(t, dir, 2)
		defer a.close()
		a.members[0].knows, a.members[1].knows = raftlog.LastReleased, raftlog.LastReleased+1
		a.start(a.members[0])
		time.Sleep(calm) // it applies the first entry as its release did, so the other has to get that by a snapshot
		a.repair()
		a.run("postgres", "CREATE DATABASE other")
		a.run("other", "CREATE TABLE t AS SELECT 7 AS n")
		newer := a.members[1]
		pages := a.ask(newer, http.MethodPost, "/backup/pages", nil)
		defer pages.Close()
		if state := must(node.StoreBackup(t.Context(), pages, a.location, archive.Options{}, func(restore.Progress) {})); state.Format != raftlog.LastReleased {
			t.Errorf("the state has format %d", state.Format)
		}
		a.verify()
		a.check("rows", a.restored(archive.Target{}, "other", "SELECT (n, pg_create_restore_point('p') > '0/0') FROM t"), "(7,t)")
	})
}

// TestArchiveLeavesASlowNode: it has only what its writer has applied, so one that falls behind loses its seat.
func TestArchiveLeavesASlowNode(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		slow, leader := a.writer(), a.leader()
		slow.slow.Store(int64(20 * time.Second))
		for n := range 12 {
			a.check("insert", a.in(leader, "postgres", fmt.Sprintf("INSERT INTO t VALUES (%d)", n)), "")
			time.Sleep(500 * time.Millisecond)
		}
		if newest := must(a.open().Head(a.t.Context())).Newest; time.Since(newest.Time) > 2*time.Second {
			a.t.Errorf("the archive is %v behind", time.Since(newest.Time))
		}
		slow.slow.Store(0)
		time.Sleep(30 * time.Second)
	})
}

// TestArchiveWithAnotherLog: whole objects that do not give the cluster's data, as a release with other results would find them.
func TestArchiveWithAnotherLog(t *testing.T) {
	withArchive(t, 1, 0, "_state_interval=5", func(a *archived) {
		ctx, from := a.t.Context(), a.open()
		a.run("postgres", "INSERT INTO t VALUES (1)")
		a.await()
		plan := must(from.Plan(ctx, archive.Target{}))
		time.Sleep(10 * time.Second)
		job := restore.Job{Archive: from, Dir: filepath.Join(a.dir, "verify"), CheckRoom: node.CheckRoom}
		for _, test := range []struct {
			want   string
			change func(*archive.Segment)
		}{
			{`ends as "applied" here, and ended as "conflict"`, func(s *archive.Segment) {
				s.Commands[len(s.Commands)-1].Outcomes = archive.EncodeOutcomes([]raftlog.Result{{Status: raftlog.Conflict}})
			}},
			{"is not the same in the base backup of", func(s *archive.Segment) { s.Commands = nil }},
		} {
			err := from.ReadLog(ctx, plan.Segments, func(s *archive.Segment) error { test.change(s); return from.WriteSegment(ctx, s) })
			if _, found := job.Verify(ctx, true); err != nil || !errors.Is(found, restore.ErrDiffers) || !strings.Contains(found.Error(), test.want) {
				a.t.Errorf("%v, %v; want %s", err, found, test.want)
			}
		}
	})
}
