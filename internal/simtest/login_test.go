package simtest

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestLoginAtNodeBehind: a node does not refuse a client for a database or a role that it has yet to hear of.
func TestLoginAtNodeBehind(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		for _, m := range c.members {
			c.start(m)
		}
		c.compare()
		ahead, behind := c.members[0], c.members[2]
		expect := func(database, user, want string) {
			t.Helper()
			conn, err := c.connectAs(t.Context(), behind, database, user)
			if err == nil {
				conn.Close(t.Context())
			}
			if got := fmt.Sprint(err); !strings.Contains(got, want) {
				t.Errorf("%s in %s: got %s, want %s", user, database, got, want)
			}
		}
		c.net.Isolate(behind.name, "n0", "n1")
		for _, sql := range []string{"CREATE DATABASE late", "CREATE USER ann"} {
			if err := c.exec(ahead, sql); err != nil {
				t.Fatal(err)
			}
		}
		expect("postgres", "postgres", "<nil>")
		expect("late", "postgres", "57P03")
		expect("postgres", "ann", "57P03")
		behind.slow.Store(int64(30 * time.Second))
		c.net.Heal()
		time.Sleep(5 * time.Second)
		expect("late", "postgres", "57P03")
		expect("postgres", "ann", "57P03")
		behind.slow.Store(0)
		time.Sleep(time.Minute)
		expect("late", "ann", "<nil>")
		expect("none", "postgres", "3D000")
		expect("postgres", "nobody", "28000")
	})
}
