package simtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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
	"polyreme/node"
)

// Ordinary mishaps of an archive. Each has to show within a minute wherever an operator looks, or leave all restorable.

const day = 24 * time.Hour

func (a *archived) do(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

// insert adds the rows from one number to another to t, with a pause after each.
func (a *archived) insert(from, to int, pause time.Duration) {
	a.t.Helper()
	for n := from; n <= to; n++ {
		a.do(a.exec(a.some(), fmt.Sprintf("INSERT INTO t VALUES (%d) ON CONFLICT DO NOTHING", n)))
		time.Sleep(pause)
	}
}

// objects returns the names of those in a folder of the archive.
func (a *archived) objects(folder string) (names []string) {
	for _, path := range must(filepath.Glob(a.location + "/" + folder + "/*")) {
		names = append(names, folder+"/"+filepath.Base(path))
	}
	return names
}

func (a *archived) lose(name string) { a.t.Helper(); a.do(os.Remove(filepath.Join(a.location, name))) }

// alter changes a bit of an object, as a program would: its date changes too.
func (a *archived) alter(name string) {
	a.t.Helper()
	path := filepath.Join(a.location, name)
	data := must(os.ReadFile(path))
	data[len(data)/2] ^= 1
	a.written.Store(name, time.Now())
	a.do(os.WriteFile(path, data, 0o600))
}

// backupFindings returns what doctor says of the archive, a line for each finding.
func (a *archived) backupFindings(m *member) (text string) {
	var findings []node.Finding
	a.do(json.Unmarshal([]byte(a.text(m, http.MethodGet, "/doctor")), &findings))
	for _, f := range findings {
		if f.Topic == "backup" {
			text += fmt.Sprintf("%s: %s\n", f.Level, f.Text)
		}
	}
	return text
}

// shows waits for up to a minute until the status of all nodes has a problem with a text. Doctor and a metric must have it then.
func (a *archived) shows(level node.Level, metric, want string) {
	a.t.Helper()
	deadline := time.Now().Add(time.Minute)
	for _, m := range a.members {
		for ; m.run != nil && !strings.Contains(fmt.Sprint(a.statusAt(m).Problems), want); time.Sleep(250 * time.Millisecond) {
			if time.Now().After(deadline) {
				a.t.Fatalf("%s does not show %q within a minute: %+v", m.name, want, a.statusAt(m))
			}
		}
		if m.run == nil {
			continue
		}
		a.check("metrics", a.text(m, http.MethodGet, "/metrics"), "\npolyreme_archive_"+metric+" 1\n")
		findings := a.backupFindings(m)
		if !slices.ContainsFunc(strings.Split(findings, "\n"), func(line string) bool { return strings.HasPrefix(line, string(level)) && strings.Contains(line, want) }) {
			a.t.Errorf("doctor has no %s with %q:\n%s", level, want, findings)
		}
	}
}

func (a *archived) fails(want string) { a.t.Helper(); a.shows(node.Failure, "failing", want) }

// recovers waits for up to a minute until the archive has no problem, and makes sure that it has the rows of t.
func (a *archived) recovers(rows int) {
	a.t.Helper()
	for deadline := time.Now().Add(time.Minute); len(a.status().Problems) > 0; time.Sleep(time.Second) {
		if time.Now().After(deadline) {
			a.t.Fatalf("the archive does not recover: %+v", a.status().Problems)
		}
	}
	a.await()
	a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT 'has ' || count(*) || '.' FROM t"), fmt.Sprintf("has %d.", rows))
}

// refusesToWait makes sure that backup status --wait fails with a text.
func (a *archived) refusesToWait(m *member, want string) {
	a.t.Helper()
	answer := a.send(m, http.MethodPost, "/backup/archived", nil)
	defer answer.Body.Close()
	a.check("the wait", answer.Status+string(must(io.ReadAll(answer.Body))), want)
}

func (a *archived) restartAll() {
	for _, m := range a.members {
		a.burn(m)
	}
	a.repair()
}

func (a *archived) beginAnew() {
	a.run("postgres", "ALTER SYSTEM RESET polyreme.archive", "ALTER SYSTEM SET polyreme.archive = '"+a.location+"'")
}

// TestArchiveOnAnUnmountedShare: nothing goes into the bare mount point, also not from nodes that start before the mount.
func TestArchiveOnAnUnmountedShare(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		share := a.location + "-share"
		unmounted := func(meanwhile func()) {
			a.do(errors.Join(os.Rename(a.location, share), os.Mkdir(a.location, 0o700)))
			meanwhile()
			a.do(errors.Join(os.Remove(a.location), os.Rename(share, a.location))) // which fails unless it is empty
		}
		unmounted(func() { a.insert(1, 5, time.Second) })
		a.recovers(5)
		unmounted(func() {
			for _, m := range a.members {
				a.burn(m)
				a.do(os.RemoveAll(filepath.Join(m.dir, "archive.json"))) // the log alone has to know
			}
			a.repair()
			a.insert(6, 8, time.Second)
			a.fails("there is no archive at")
			a.refusesToWait(a.some(), "Mount its share")
			time.Sleep(time.Minute) // each node has its turn
		})
		a.recovers(8)
		if windows := must(a.open().Windows(a.t.Context())); len(windows) != 1 {
			a.t.Errorf("the windows are %v", windows)
		}
	})
}

// TestArchiveThatIsDeleted: an idle cluster notices that. RESET and SET give an archive its label back, or begin a new one.
func TestArchiveThatIsDeleted(t *testing.T) {
	withArchive(t, 2, 0, "", func(a *archived) {
		a.insert(1, 2, time.Second)
		a.run("postgres", "DO 'BEGIN PERFORM pg_create_restore_point(''early''); END'")
		a.await()
		a.lose("polyreme-archive.json")
		a.refusesToWait(a.some(), "it has no polyreme-archive.json")
		a.fails("it has no polyreme-archive.json")
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive = '"+a.location+"'") // as a tool would, again and again
		time.Sleep(calm)
		a.fails("it has no polyreme-archive.json")
		a.beginAnew()
		a.recovers(2)
		a.check("the old history", a.restored(archive.Target{Point: "early"}, "postgres", "SELECT count(*) FROM t"), "2")

		a.do(os.RemoveAll(a.location))
		a.fails("there is no archive at")
		a.beginAnew()
		a.recovers(2)
	})
}

// TestArchiveThatWasDeletedBeforeAnUpgrade: the status that the last release has passed on has no id, and keeps no new archive from being begun.
func TestArchiveThatWasDeletedBeforeAnUpgrade(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.insert(1, 1, calm)
		m, id := a.members[0], a.status().ID
		a.burn(m)
		file := filepath.Join(m.dir, "archive.json")
		a.do(os.WriteFile(file, bytes.Replace(must(os.ReadFile(file)), []byte(id), nil, 1), 0o600))
		a.do(os.RemoveAll(a.location))
		a.repair()
		a.fails("there is no archive at")
		a.beginAnew()
		a.recovers(1)
	})
}

// TestArchiveThatIsNotShared: it is on the disk of one follower only.
func TestArchiveThatIsNotShared(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		a := newArchived(t, dir, nodes)
		defer a.close()
		a.startVoters()
		for _, m := range a.members {
			a.elsewhere.Store(m, a.location+"-on-"+m.name)
		}
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive_verify_interval = 0", "ALTER SYSTEM SET polyreme.archive = '"+a.location+"'")
		for _, m := range a.members {
			a.refusesToWait(m, "cannot use the archive: there is no archive at")
		}
		a.fails("cannot use the archive: there is no archive at")
		a.burn(a.writer())
		time.Sleep(time.Minute)
		if a.fails("there is no archive at"); len(must(filepath.Glob(a.location+"-on-*"))) != 1 {
			t.Error("another node has begun a second archive")
		}
	})
}

// TestArchiveThatIsACopy: a node whose directory was once equal to the others' is noticed when that falls behind.
func TestArchiveThatIsACopy(t *testing.T) {
	withArchive(t, 2, 0, "", func(a *archived) {
		a.do(copyDir(a.location, a.location+"-copy"))
		a.elsewhere.Store(a.leader(), a.location+"-copy")
		a.insert(1, 1, time.Second)
		a.fails("node " + a.leader().name + " cannot use the archive")
		a.elsewhere.Clear()
		a.recovers(1)
	})
}

func TestArchiveWithinADataDirectory(t *testing.T) {
	withArchive(t, 2, 0, "", func(a *archived) {
		link := filepath.Join(a.dir, "link")
		a.do(os.Symlink(a.members[0].dir, link))
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive = '"+link+"/scratch/archive'")
		a.fails("is within the data directory of a node")
	})
}

// TestArchiveThatIsGivenAway: its place is emptied, and another cluster begins there. The first one leaves that alone.
func TestArchiveThatIsGivenAway(t *testing.T) {
	withArchive(t, 1, 0, "_retention='20s' _state_interval=2", func(a *archived) {
		a.do(os.RemoveAll(a.location))
		other := newArchived(a.t, filepath.Join(a.dir, "other"), 1)
		defer other.close()
		other.location = a.location
		other.begin("")
		other.insert(1, 3, time.Second)
		other.await()
		changes := a.changes.Load()
		a.insert(1, 10, 4*time.Second)
		if a.fails("another archive at"); a.changes.Load() != changes {
			a.t.Error("the first cluster has written to the archive of the second")
		}
		other.recovers(3)
		other.verify()
	})
}

// TestArchiveLosesOldObjects: the status names the moments that are lost, over a restart too, and until the objects are back.
func TestArchiveLosesOldObjects(t *testing.T) {
	withArchive(t, 2, 0, "_state_interval=10", func(a *archived) {
		a.insert(1, 25, time.Second)
		time.Sleep(30 * time.Second)
		states, log := a.objects("state"), a.objects("log")
		for name, damage := range map[string]func(string){log[len(log)-2]: a.lose, log[len(log)-1]: a.lose, log[3]: a.alter, states[0]: a.lose} {
			whole := must(os.ReadFile(filepath.Join(a.location, name)))
			damage(name)
			if a.fails("cannot be restored"); len(a.status().Lost) != 1 {
				a.t.Errorf("without %s: %+v", name, a.status())
			}
			if name == log[len(log)-2] { // it is between the last two states
				job := restore.Job{Archive: a.open(), Dir: filepath.Join(a.dir, "verify"), CheckRoom: node.CheckRoom}
				if _, err := job.Verify(a.t.Context(), true); !errors.Is(err, archive.ErrDamaged) {
					a.t.Errorf("the verification without %s: %v", name, err)
				}
			}
			a.do(os.WriteFile(filepath.Join(a.location, name), whole, 0o600))
			a.recovers(25)
		}

		for _, m := range a.members {
			a.burn(m)
		}
		a.lose(states[0]) // which leaves no trace in the store
		a.repair()
		a.fails("objects that it had are gone")
	})
}

// TestArchiveLosesTheNewestMoment: a full base backup follows, whichever object was needed for it.
func TestArchiveLosesTheNewestMoment(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		rows := 0
		for _, test := range []struct {
			name   string
			damage func(newest *archive.State, log []string)
		}{
			{"a segment is lost", func(_ *archive.State, log []string) { a.lose(log[len(log)-2]) }},
			{"a segment is altered", func(_ *archive.State, log []string) { a.alter(log[len(log)-2]) }},
			{"a pack is lost", func(s *archive.State, _ []string) { a.lose("pages/" + s.Packs[0].Name) }},
			{"a pack is altered", func(s *archive.State, _ []string) { a.alter("pages/" + s.Packs[0].Name) }},
		} {
			a.insert(rows+1, rows+3, 2*time.Second)
			rows += 3
			before := a.newestState()
			test.damage(before, a.objects("log"))
			time.Sleep(30 * time.Second)
			if a.fails("the archive is damaged"); a.newestState().Chain == before.Chain {
				a.t.Errorf("%s, and no full base backup follows", test.name)
			}
			a.await()
			a.check(test.name, a.restored(archive.Target{}, "postgres", "SELECT count(*) FROM t"), fmt.Sprint(rows))
		}
	})
}

// TestArchiveLosesARestorePoint: the status says how else to get there.
func TestArchiveLosesARestorePoint(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.run("postgres", "INSERT INTO t VALUES (1)", "DO 'BEGIN PERFORM pg_create_restore_point(''early''); END'", "INSERT INTO t VALUES (2)")
		a.await()
		point := a.status().Points[0]
		a.lose(a.objects("point")[0])
		a.fails("restore --before " + point.String())
		a.check("rows", a.restored(archive.Target{Before: point}, "postgres", "SELECT sum(n) FROM t"), "1")
	})
}

// TestRestoreGoesAroundADamagedState: an earlier state and more log give the same rows.
func TestRestoreGoesAroundADamagedState(t *testing.T) {
	withArchive(t, 1, 0, "_state_interval=3", func(a *archived) {
		a.run("postgres", "CREATE DATABASE other")
		a.insert(1, 12, time.Second)
		a.await()
		newest := a.newestState()
		a.close()
		a.alter("pages/" + newest.Packs[newest.Full].Name)
		a.check("rows", a.restored(archive.Target{}, "postgres", "SELECT count(*) FROM t"), "12")
	})
}

func TestBareRetentionIsRefused(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		const set = "ALTER SYSTEM SET polyreme.archive_retention = "
		a.check("7", a.in(a.some(), "postgres", set+"7"), "ERROR 22023")
		a.run("postgres", set+"3600", set+"'7s'")
		time.Sleep(time.Minute)
		a.check("expiry", a.status().ExpiryError, "")
	})
}

// TestClusterWithoutAnArchive shows that in a metric. A new archive is not sound before its first base backup.
func TestClusterWithoutAnArchive(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.check("with one", a.text(a.some(), http.MethodGet, "/metrics"), "\npolyreme_archive_configured 1\n")
		a.run("postgres", "ALTER SYSTEM RESET polyreme.archive")
		a.check("without", a.text(a.some(), http.MethodGet, "/metrics"), "\npolyreme_archive_configured 0\n")
		time.Sleep(calm)
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive = '"+a.location+"-new'")
		a.check("a new one", a.backupFindings(a.some()), "failure: the archive has no base backup yet")
	})
}

// TestSurvivorLooksAtTheArchive: a node without a majority says what the store has, which is more than it has heard of.
func TestSurvivorLooksAtTheArchive(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		survivor := a.members[slices.IndexFunc(a.members, func(m *member) bool { return m != a.writer() && m != a.leader() })]
		a.burn(survivor)
		a.insert(1, 1, 0)
		a.await()
		newest := a.status().Newest
		a.close()
		a.start(survivor)
		time.Sleep(3 * time.Second)
		a.check("doctor", a.backupFindings(survivor), "ok: the archive can restore up to "+archive.FormatTime(newest.Time))
	})
}

// TestArchiveWithAWriterAhead: its clock dates nothing, and expires nothing.
func TestArchiveWithAWriterAhead(t *testing.T) {
	withArchive(t, 2, 0, "_state_interval=5", func(a *archived) {
		a.insert(1, 5, time.Second)
		moment := time.Now().Add(-time.Second / 2)
		a.insert(6, 10, time.Second)
		writer := a.writer()
		a.burn(writer)
		a.do(os.RemoveAll(filepath.Join(writer.dir, "archive.json"))) // so only the other clock can tell
		a.clocks.Store(writer, 8*day)
		a.repair()
		a.insert(11, 40, time.Second)
		if s := a.status(); a.writer() != writer || s.State.Time.After(time.Now()) || s.Newest.Time.After(time.Now()) || s.Failing() {
			a.t.Errorf("%+v", s)
		}
		a.shows(node.Warning, "expiry_failing", "the clock of "+writer.name+" is about 192h0m0s ahead")
		a.check("rows", a.restored(archive.Target{Time: moment}, "postgres", "SELECT max(n) FROM t"), "5")
		a.clocks.Clear()
		a.recovers(40)
	})
}

// TestArchiveWithAllClocksAhead: the leap itself holds the expiry back, and the times of the archive come back with the clock.
func TestArchiveWithAllClocksAhead(t *testing.T) {
	withArchive(t, 1, 0, "_state_interval=5", func(a *archived) {
		m := a.members[0]
		a.insert(1, 5, time.Second)
		before := time.Now().Add(-time.Second / 2)
		a.insert(6, 10, time.Second)
		a.burn(m)
		a.clocks.Store(m, 8*day)
		a.repair()
		a.insert(11, 20, time.Second)
		a.shows(node.Warning, "expiry_failing", "has leapt ahead")
		a.clocks.Clear()
		a.insert(21, 25, time.Second)
		after := time.Now().Add(-time.Second / 2)
		a.insert(26, 35, time.Second)
		if a.recovers(35); a.status().Newest.Time.After(time.Now()) {
			a.t.Errorf("the archive stays in the future: %+v", a.status())
		}
		a.check("before the leap", a.restored(archive.Target{Time: before}, "postgres", "SELECT max(n) FROM t"), "5")
		refusal := a.restored(archive.Target{Time: after}, "postgres", "SELECT max(n) FROM t")
		a.check("after it", refusal, "is in the log twice")
		var advised archive.Target
		a.do(advised.Before.UnmarshalText([]byte(strings.Fields(refusal[strings.LastIndex(refusal, "--before"):])[1])))
		a.check("as advised", a.restored(advised, "postgres", "SELECT max(n) FROM t"), "25")
	})
}

// TestArchiveWithAClockBehind: no restore to a time has a DELETE that came after it.
func TestArchiveWithAClockBehind(t *testing.T) {
	withArchive(t, 1, 0, "_state_interval=20", func(a *archived) {
		m := a.members[0]
		a.insert(1, 3, time.Second)
		moment := time.Now()
		time.Sleep(2 * time.Second)
		a.run("postgres", "DELETE FROM t")
		time.Sleep(2 * time.Second)
		unknown := time.Now()
		a.clocks.Store(m, -time.Hour)
		for newest, n := a.status().Newest, 10; n < 60; n += 10 {
			a.insert(n, n, 10*time.Second)
			if s := a.status(); s.Newest.Time.Before(newest.Time) {
				a.t.Errorf("the newest moment goes back from %v to %v", newest, s.Newest)
			}
		}
		a.check("before the DELETE", a.restored(archive.Target{Time: moment}, "postgres", "SELECT sum(n) FROM t"), "6")
		a.clocks.Clear()
		a.insert(100, 100, 30*time.Second)
		a.check("with the clock right again", a.restored(archive.Target{Time: moment}, "postgres", "SELECT sum(n) FROM t"), "6")
		a.check("within the wrong time", a.restored(archive.Target{Time: unknown}, "postgres", "SELECT 1"), "the clock of the log went back")
		if states := must(a.open().States(a.t.Context())); len(states) < 3 || !slices.IsSortedFunc(states, func(a, b archive.Listed) int { return a.Time.Compare(b.Time) }) {
			a.t.Errorf("the states are %v", states)
		}
	})
}

// TestArchiveWithASilentStore: a stalled upload costs ten seconds, and a writer without answers loses its seat after as many.
func TestArchiveWithASilentStore(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		archivedWithin := func(n int, limit time.Duration) {
			a.t.Helper()
			a.insert(n, n, 0)
			index := a.some().run.Store().AppliedIndex()
			if time.Sleep(limit); must(a.open().Head(a.t.Context())).Newest.Index < index {
				a.t.Errorf("row %d is not in the archive after %v", n, limit)
			}
		}
		a.stalls.Store("PUT log/", true)
		archivedWithin(1, store.StallLimit+3*time.Second)
		for _, request := range []string{"PUT log/", "PUT probe/"} { // backup status --wait outlasts one, too
			a.stalls.Store(request, true)
			a.run("postgres", "UPDATE t SET pad = '"+request+"'")
			a.await()
		}
		time.Sleep(calm)
		writer := a.writer()
		a.silent.Store(writer, true)
		archivedWithin(2, store.StallLimit+5*time.Second)
		a.fails("node " + writer.name + " cannot use the archive")
		a.silent.Clear()
		a.recovers(2)
	})
}

// TestCommandsOutlastTrouble: a backup and a restore go on where they were, after minutes of refusals and a silent request.
func TestCommandsOutlastTrouble(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		a.run("postgres", "ALTER SYSTEM RESET polyreme.archive", "CREATE DATABASE other", "INSERT INTO t VALUES (1)")
		time.Sleep(calm)
		var waiting sync.WaitGroup
		defer waiting.Wait()
		troubleOnce := func(request string) func(restore.Progress) {
			var once sync.Once
			return func(restore.Progress) {
				once.Do(func() {
					a.busy.Store(true)
					waiting.Go(func() {
						time.Sleep(4 * time.Minute)
						a.stalls.Store(request, true)
						a.busy.Store(false)
					})
				})
			}
		}
		options := archive.Options{Patience: node.DefaultPatience, Wrap: func(s store.Store) store.Store { return faultyStore{s, &a.storeFaults, nil} }}
		a.location += "-manual"
		pages, began := a.ask(a.some(), http.MethodPost, "/backup/pages", nil), time.Now()
		defer pages.Close()
		state := must(node.StoreBackup(a.t.Context(), pages, a.location, options, troubleOnce("PUT pages/")))
		if time.Since(began) < 4*time.Minute || len(a.objects("pages")) != len(state.Packs) {
			a.t.Errorf("after %v the store has %d packs for %d", time.Since(began), len(a.objects("pages")), len(state.Packs))
		}
		from, trouble := must(archive.Open(a.t.Context(), a.location, options)), troubleOnce("GET pages/")
		trouble(restore.Progress{})
		must(node.Restore(a.t.Context(), from, archive.Target{}, filepath.Join(a.dir, "back"), node.Encryption{}, nil))
		if _, pending := a.stalls.Load("GET pages/"); pending {
			a.t.Error("no download has stalled")
		}
	})
}

// TestArchiveThatCannotBeListed: writes succeed, and neither a restore nor the expiry would.
func TestArchiveThatCannotBeListed(t *testing.T) {
	withArchive(t, 1, 0, "_retention='40s' _state_interval=5", func(a *archived) {
		a.unlists.Store("sums/")
		a.insert(1, 10, 2*time.Second)
		a.shows(node.Warning, "expiry_failing", "list sums/: the listing is denied")
		a.unlists.Store("log/")
		a.fails("list log/: the listing is denied")
		a.unlists.Store("")
		a.recovers(10)
	})
}

// TestNewWriterFindsNoGap: the log in the archive ends before a gap, and a state follows that. A new writer goes on from the state.
func TestNewWriterFindsNoGap(t *testing.T) {
	withArchive(t, 1, 64<<10, "", func(a *archived) {
		a.insert(0, 0, 2*time.Second)
		a.down.Store(true)
		a.restartAll() // so the writer does not read ahead
		for n := 1; n < 3000; n += 100 {
			a.run("postgres", fill(n, n+99))
			time.Sleep(2 * time.Second)
		}
		a.down.Store(false)
		time.Sleep(calm)
		a.await()
		before := must(a.open().Windows(a.t.Context()))
		a.restartAll()
		a.insert(5000, 5000, calm)
		a.recovers(3002)
		if after := must(a.open().Windows(a.t.Context())); len(before) != 2 || len(after) != 2 {
			a.t.Errorf("the windows were %v, and are %v", before, after)
		}
	})
}
