package session_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestAcrossNodes: who listens on one node hears what commits on another.
func TestAcrossNodes(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE job (id int PRIMARY KEY)")
	listener, sender, third := sqltest.Drive(t, c.Nodes[2].Config()), sqltest.Drive(t, c.Nodes[0].Config()), sqltest.Drive(t, c.Nodes[1].Config())
	listener.Run("LISTEN jobs")
	third.Run("LISTEN jobs")
	for _, step := range []struct {
		name       string
		statements []string
		want       []string
	}{
		{"autocommit", []string{"NOTIFY jobs, 'a'", "NOTIFY other, 'b'", "SELECT pg_notify('jobs', 'c')"}, []string{"a", "c"}},
		{"a block", []string{"BEGIN", "NOTIFY jobs, 'd'", "INSERT INTO job VALUES (1)", "SELECT pg_notify('jobs', 'job ' || id) FROM job", "COMMIT"}, []string{"d", "job 1"}},
		{"rolled back", []string{"BEGIN", "NOTIFY jobs, 'lost'", "ROLLBACK"}, nil},
		{"to a savepoint", []string{"BEGIN", "NOTIFY jobs, 'e'", "SAVEPOINT s", "NOTIFY jobs, 'lost'", "ROLLBACK TO s", "NOTIFY jobs, 'f'", "COMMIT"}, []string{"e", "f"}},
		{"twice", []string{"BEGIN", "NOTIFY jobs, 'g'", "NOTIFY jobs, 'h'", "NOTIFY jobs, 'g'", "COMMIT", "NOTIFY jobs, 'g'"}, []string{"g", "h", "g"}},
		{"with a write", []string{"INSERT INTO job VALUES (2) RETURNING pg_notify('jobs', 'job ' || id)"}, []string{"job 2"}},
		{"read only", []string{"BEGIN READ ONLY", "NOTIFY jobs, 'i'", "COMMIT"}, []string{"i"}},
	} {
		t.Run(step.name, func(t *testing.T) {
			sender.Run(step.statements...)
			listener.Hears(sender, step.want...)
			third.Hears(sender, step.want...)
		})
	}
	if _, err := sender.Exec(sender.Ctx, "INSERT INTO job SELECT 1 WHERE pg_notify('jobs', 'lost') IS NOT NULL"); err == nil {
		t.Error("a duplicate key was accepted")
	}
	third.Run("UNLISTEN jobs", "NOTIFY jobs, 'last'")
	listener.Hears(third, "last")
	var n int
	if err := third.QueryRow(third.Ctx, "SELECT count(*) FROM pg_listening_channels()").Scan(&n); err != nil || n != 0 {
		t.Errorf("%d channels, %v", n, err)
	}
}

// TestNotifyConflict: a transaction that the log refuses notifies nobody.
func TestNotifyConflict(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)")
	listener, sender, other := sqltest.Drive(t, c.Nodes[1].Config()), sqltest.Drive(t, c.Nodes[2].Config()), sqltest.Drive(t, c.Nodes[0].Config())
	listener.Run("LISTEN x")
	sender.Run("BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT n FROM counter", "NOTIFY x, 'lost'", "INSERT INTO counter VALUES (1)")
	other.Run("UPDATE counter SET n = 10")
	var e *pgconn.PgError
	if _, err := sender.Exec(sender.Ctx, "COMMIT"); !errors.As(err, &e) || e.Code != "40001" {
		t.Errorf("COMMIT: %v", err)
	}
	sender.Run("NOTIFY x, 'kept'")
	listener.Hears(sender, "kept")
}

// come returns what has come for the client already.
func come(c *sqltest.Client) []string {
	over, done := context.WithCancel(c.Ctx)
	done() // the driver gives what it has and reads nothing
	var all []string
	for {
		n, err := c.WaitForNotification(over)
		if err != nil {
			return all
		}
		all = append(all, n.Payload)
	}
}

// TestWithinATransaction: what is sent while a client is in a transaction waits
// for its end. A session's own notifications come before the answer to it.
func TestWithinATransaction(t *testing.T) {
	c := sqltest.Start(t, 3)
	listener, sender := sqltest.Drive(t, c.Nodes[2].Config()), sqltest.Drive(t, c.Nodes[0].Config())
	listener.Run("LISTEN x", "BEGIN")
	sender.Run("NOTIFY x, '1'", "NOTIFY x, '2'")
	listener.Run("SELECT 1") // waits until this node has applied them
	if got := come(listener); got != nil {
		t.Errorf("within the transaction came %q", got)
	}
	listener.Run("COMMIT")
	if got := come(listener); !slices.Equal(got, []string{"1", "2"}) {
		t.Errorf("with the end of the transaction came %q", got)
	}
	for i := range 20 {
		payload := fmt.Sprint("own ", i)
		listener.Run("NOTIFY x, '" + payload + "'")
		if got := come(listener); !slices.Equal(got, []string{payload}) {
			t.Errorf("with the answer to its own NOTIFY came %q, want %q", got, payload)
		}
	}
}

// TestSlowListener: who takes nothing is ended, and the others go on.
func TestSlowListener(t *testing.T) {
	c := sqltest.Start(t, 3)
	slow, fast, sender := sqltest.Drive(t, c.Nodes[2].Config()), sqltest.Drive(t, c.Nodes[2].Config()), sqltest.Drive(t, c.Nodes[0].Config())
	fast.Run("LISTEN x", "LISTEN y")
	slow.Run("LISTEN x", "BEGIN", "SELECT 1")
	const rounds, each = 6, 1000
	for range rounds {
		sender.Run(fmt.Sprintf("SELECT pg_notify('x', repeat('x', 7900) || g) FROM generate_series(1, %d) g", each))
		for range each {
			if _, err := fast.WaitForNotification(fast.Ctx); err != nil {
				t.Fatal(err)
			}
		}
	}
	var e *pgconn.PgError
	_, err := slow.WaitForNotification(slow.Ctx)
	if !errors.As(err, &e) || e.Severity != "FATAL" || e.Code != "54000" {
		t.Errorf("the slow one: %v", err)
	}
	sender.Run("NOTIFY y, 'on'")
	fast.Hears(sender, "on")
}

// TestManyListeners: all sessions of all nodes hear everything in one order.
func TestManyListeners(t *testing.T) {
	c := sqltest.Start(t, 3)
	var listeners []*sqltest.Client
	for i := range 30 {
		l := sqltest.Drive(t, c.Nodes[i%3].Config())
		l.Run("LISTEN x")
		listeners = append(listeners, l)
	}
	const senders, each = 3, 100
	failed := make(chan error, senders)
	for i := range senders {
		sender := sqltest.Drive(t, c.Nodes[i].Config())
		go func() {
			for j := range each {
				if _, err := sender.Exec(sender.Ctx, fmt.Sprintf("NOTIFY x, '%d.%d'", i, j)); err != nil {
					failed <- err
					return
				}
			}
			failed <- nil
		}()
	}
	for range senders {
		if err := <-failed; err != nil {
			t.Fatal(err)
		}
	}
	var first string
	for i, l := range listeners {
		var all []string
		for range senders * each {
			n, err := l.WaitForNotification(l.Ctx)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, n.Payload)
		}
		if got := strings.Join(all, " "); i == 0 {
			first = got
		} else if got != first {
			t.Errorf("listener %d heard another order:\n%s\n%s", i, got, first)
		}
	}
}

// TestHeardBeforeUnlisten: what was sent before UNLISTEN arrives, although the listener's node learns of it only then.
func TestHeardBeforeUnlisten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 3)
		listener, sender := sqltest.Drive(t, c.Nodes[1].Config()), sqltest.Drive(t, c.Nodes[0].Config())
		for _, unlisten := range []string{"UNLISTEN *", "UNLISTEN x; RESET ALL"} {
			listener.Run("LISTEN x")
			sender.Run("NOTIFY x, 'before'")
			listener.Run(unlisten)
			sender.Run("NOTIFY x, 'after'")
			listener.Hears(sender, "before")
		}
	})
}
