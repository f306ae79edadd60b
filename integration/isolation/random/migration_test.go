package random

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
)

const (
	// knownMigrations has those of the first seeds that differ from PostgreSQL, each with its first difference.
	knownMigrations = "testdata/known/migrations.txt"
	// pinnedSeeds is how many seeds that file is about.
	pinnedSeeds = 30
)

// TestMigrations plays generated migrations beside two other sessions, with the usual memory and with little.
func TestMigrations(t *testing.T) {
	onPostgres, known := postgresPlayer(t), readPinned(t, knownMigrations)
	schedules := drawAll(migrationTheme, drawMigration)
	var roomy, cramped []*player
	var playing sync.WaitGroup
	playing.Go(func() {
		t.Run("cramped", func(t *testing.T) { cramped = onCluster(t, schedules, manner{cramped: true}) })
	})
	t.Run("roomy", func(t *testing.T) { roomy = onCluster(t, schedules, manner{}) })
	if playing.Wait(); len(roomy) != len(schedules) || len(cramped) != len(schedules) {
		t.Fatal("not all schedules were played")
	}
	statements, failed, refused := 0, 0, 0
	for i, s := range schedules {
		want := onPostgres(t, s)
		statements, failed = statements+len(s.turns), failed+strings.Count(want, "> ERROR")
		for memory, p := range map[string]*player{"roomy": roomy[i], "cramped": cramped[i]} {
			name, got := fmt.Sprint(s.seed, " ", memory), p.out.String()
			switch d := diverge(got, want); {
			case got == want && known[name] != "":
				t.Errorf("seed %s no longer differs: take it out of %s", name, knownMigrations)
			case got == want, d.pin() == known[name]:
			case s.seed > pinnedSeeds && isRefusedOnSnapshot(d):
				refused++
			case known[name] != "" || got != onPostgres(t, s): // on a busy machine a check for deadlocks may come late
				t.Errorf("seed %s:\n%v", name, d)
			}
		}
	}
	t.Logf("%d of %d statements have failed in PostgreSQL; %d further runs were refused at REPEATABLE READ", failed, statements, refused)
	// The generator does not ask a server what has become of its statements, so it has to guess well.
	if len(schedules) >= 10 && failed > statements/4 {
		t.Error("too many statements fail")
	}
}

// isRefusedOnSnapshot tells whether the migrator has got 40001 at REPEATABLE READ, which PostgreSQL has not given. docs/transactions.md
// says when DDL does that. Seeds beyond the pinned ones may differ so, and are counted.
func isRefusedOnSnapshot(d divergence) bool {
	block := d.before[max(strings.LastIndex(d.before, "a: BEGIN"), 0):]
	return strings.HasPrefix(block, "a: BEGIN ISOLATION LEVEL REPEATABLE READ") &&
		slices.ContainsFunc(d.lines, func(line string) bool { return strings.Contains(line, " -- here: ERROR 40001 -- ") })
}
