package simtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/node"
)

// follower is an encrypted standby of an archived cluster, on the same network.
type follower struct {
	*archived
	own  *member
	stop func() // is nil while it does not run
}

func newFollower(a *archived) *follower {
	f := &follower{archived: a, own: &member{name: "standby", dir: filepath.Join(a.dir, "standby")}}
	must(0, os.WriteFile(f.own.dir+".key", []byte(node.NewMasterKey()), 0o600))
	f.follow()
	return f
}

func (f *follower) ownConfig() node.Config {
	config := f.config(f.own)
	config.Join, config.Encryption.KeyFile = nil, f.own.dir+".key"
	return config
}

func (f *follower) follow() {
	ctx, cancel := context.WithCancel(context.Background())
	config, ended := f.ownConfig(), make(chan error, 1)
	config.StandbyOf = f.location
	go func() { ended <- node.Run(ctx, config) }()
	f.stop = func() {
		if cancel(); f.stop != nil {
			f.stop = nil
			if err := <-ended; err != nil {
				f.t.Errorf("the standby has ended with %v", err)
			}
		}
	}
}

func (f *follower) end() {
	if f.stop != nil {
		f.stop()
	}
}

// kill leaves the directory as it is at this moment.
func (f *follower) kill() {
	synctest.Wait()
	must(0, copyDir(f.own.dir, f.own.dir+".killed"))
	f.end()
	must(0, errors.Join(os.RemoveAll(f.own.dir), os.Rename(f.own.dir+".killed", f.own.dir)))
}

func (f *follower) ownStatus() (s node.Status) {
	must(0, json.Unmarshal([]byte(f.text(f.own, http.MethodGet, "/status")), &s))
	return s
}

func (f *follower) promote(how node.Promotion) (said string, _ error) {
	var out strings.Builder
	err := node.Promote(f.t.Context(), f.ownConfig(), how, &out)
	return out.String(), err
}

// promoted returns what a query gives in the cluster that the standby has become.
func (f *follower) promoted(database, sql string) string {
	run := must(node.Open(f.ownConfig()))
	defer run.Abort()
	must(0, f.exec(f.own, "CREATE TABLE IF NOT EXISTS own ()"))
	return f.in(f.own, database, sql)
}

func (a *archived) expectIn(what, got, want string) {
	a.t.Helper()
	if !strings.Contains(got, want) {
		a.t.Fatalf("%s: %q lacks %q", what, got, want)
	}
}

// TestSimulationOfSwitches kills a standby again and again while clients write to two databases, and demotes the cluster amid
// their writes. The promotion is killed, too. The new cluster has exactly the writes that were acknowledged.
func TestSimulationOfSwitches(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			a, random := newArchived(t, dir, nodes), rand.New(rand.NewPCG(uint64(seed), 11))
			defer a.close()
			a.begin("")
			f := newFollower(a)
			defer f.end()
			a.run("postgres", "CREATE DATABASE shop")
			names := []string{"postgres", "shop"}
			for _, name := range names {
				a.run(name, "CREATE TABLE w (n int)")
			}
			a.slowDown(random)
			var acknowledged [2]atomic.Int64
			var writing sync.WaitGroup
			for i, m := range append(a.members[:nodes:nodes], a.members...) {
				conn := must(a.connectTo(t.Context(), m, names[i%2]))
				writing.Go(func() {
					defer conn.Close(t.Context())
					for ; ; time.Sleep(time.Duration(400+50*i) * time.Millisecond) {
						if _, err := conn.Exec(t.Context(), "BEGIN; INSERT INTO w VALUES (1); COMMIT").ReadAll(); err != nil {
							if !strings.Contains(err.Error(), "demoted") {
								t.Errorf("a write has failed: %v", err)
							}
							return
						}
						acknowledged[i%2].Add(1)
					}
				})
			}
			for range 4 {
				time.Sleep(time.Duration(random.Int64N(int64(35 * time.Second))))
				f.kill()
				f.follow()
			}
			a.text(a.members[random.IntN(nodes)], http.MethodPost, "/cluster/demote")
			writing.Wait()
			f.kill()
			if _, err := f.promote(node.Promotion{Interrupt: func() error { return errKilled }}); !errors.Is(err, errKilled) {
				t.Fatalf("the promotion: %v", err)
			}
			a.expectIn("the promotion", must(f.promote(node.Promotion{})), "nothing is lost")
			for i, name := range names {
				a.check("rows of "+name, f.promoted(name, "SELECT count(*) FROM w"), fmt.Sprint(acknowledged[i].Load()))
			}
			refusal := a.send(a.some(), http.MethodPost, "/cluster/demote?undo", nil)
			defer refusal.Body.Close()
			a.expectIn("undoing", string(must(io.ReadAll(refusal.Body))), "was promoted")
		})
	})
}

func TestStandbyServesReads(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		f := newFollower(a)
		defer f.end()
		a.run("postgres", "CREATE TABLE u (id serial PRIMARY KEY, v text)", "INSERT INTO u (v) VALUES ('x')", "CREATE DATABASE shop")
		time.Sleep(4 * time.Second)
		const recovery = `SELECT concat_ws(' ', pg_is_in_recovery()::text, (pg_last_wal_replay_lsn() > '0/0')::text, (pg_last_wal_receive_lsn() > '0/0')::text,
			(now() - pg_last_xact_replay_timestamp() < '10s')::text)`
		a.check("recovery in the cluster", a.in(a.some(), "postgres", recovery), "false")
		for sql, want := range map[string]string{
			"SELECT v FROM u": "x", "SHOW in_hot_standby": "on", "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT v FROM u": "x", "SELECT count(*) > 0 FROM pg_stat_activity": "t",
			"DELETE FROM u": "25006", "BEGIN READ WRITE; DELETE FROM u; COMMIT": "25006", "BEGIN READ WRITE; DROP TABLE u; COMMIT": "25006",
			"SELECT pg_advisory_lock(1)": "25006", recovery: "true true true true", "SELECT pg_get_wal_replay_pause_state()": "not paused",
		} {
			a.expectIn(sql, a.in(f.own, "postgres", sql), want)
		}
		a.check("a new database", a.in(f.own, "shop", "SELECT 1"), "1")
		a.run("postgres", "ALTER TABLE u ADD w int DEFAULT 7")
		time.Sleep(4 * time.Second)
		a.check("a new column", a.in(f.own, "postgres", "SELECT w FROM u"), "7")

		const bounded = "SET polyreme.read_consistency = bounded; SELECT w FROM u"
		a.check("a bounded read", a.in(f.own, "postgres", bounded), "7")
		a.unreached.Store(f.own, true)
		time.Sleep(time.Minute)
		if s := f.ownStatus().Standby; s.Error == "" || s.Lag() < time.Minute {
			a.t.Errorf("without its store the standby says %+v", s)
		}
		a.expectIn("a bounded read", a.in(f.own, "postgres", bounded), "57P03")
		a.check("a read without the store", a.in(f.own, "postgres", "SELECT w FROM u"), "7")
		f.end()
		said, err := f.promote(node.Promotion{AcceptLoss: true})
		a.expectIn(fmt.Sprint("the promotion without the store: ", err), said, "could not be told")
	})
}

// TestStandbyAfterAGap has the archive lose log that the standby needs. Then the standby is promoted behind the cluster's back.
func TestStandbyAfterAGap(t *testing.T) {
	withArchive(t, 1, 0, "", func(a *archived) {
		f := newFollower(a)
		defer f.end()
		time.Sleep(2 * time.Second)
		f.end()
		a.run("postgres", "INSERT INTO t VALUES (1)")
		a.await()
		lost := must(filepath.Glob(a.location + "/log/*"))
		a.run("postgres", "INSERT INTO t VALUES (2)")
		a.await()
		for _, name := range lost {
			must(0, os.Remove(name))
		}
		f.follow()
		time.Sleep(2 * time.Second)
		a.expectIn("the status", f.ownStatus().Standby.Error, "has a gap")
		a.check("rows before the gap", a.in(f.own, "postgres", "SELECT count(*) FROM t"), "0")
		time.Sleep(2 * time.Minute)
		a.check("rows after the next base backup", a.in(f.own, "postgres", "SELECT count(*) FROM t")+f.ownStatus().Standby.Error, "2")

		f.end()
		if said, err := f.promote(node.Promotion{}); err == nil || !strings.Contains(said, "was not demoted") {
			a.t.Fatalf("a promotion that may lose writes: %s%v", said, err)
		}
		time.Sleep(time.Minute)
		a.run("postgres", "INSERT INTO t VALUES (3)")
		a.await()
		must(f.promote(node.Promotion{AcceptLoss: true}))
		time.Sleep(30 * time.Second)
		a.check("rows of the new cluster", f.promoted("postgres", "SELECT count(*) FROM t"), "3")
		a.crash(a.members[0])
		a.start(a.members[0])
		must(0, a.exec(a.members[0], "TABLE t"))
		a.expectIn("a write to the old cluster", a.in(a.some(), "postgres", "INSERT INTO t VALUES (4)"), "25006")
		a.text(a.some(), http.MethodPost, "/cluster/demote?undo&force")
		time.Sleep(time.Minute)
		a.run("postgres", "INSERT INTO t VALUES (4)")
	})
}
