package session_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// TestSchedules runs the schedules of integration/isolation on three nodes in this
// process, on simulated time.
//
// It runs them again with little memory, but for the cases that have thousands of rows. Each table and transaction is a large one then, and
// docs/transactions.md says how these differ. NAME.cramped has the cases whose answers change for that reason.
func TestSchedules(t *testing.T) {
	if golden.Oracle() != "" {
		t.Fatal("integration/isolation asks PostgreSQL")
	}
	golden.Files(t, "../integration/isolation/testdata/*.txt", func(t *testing.T, name, text string) {
		t.Parallel()
		answers := playSchedule(t, text, sqltest.Options{})
		if !golden.Rewriting() || exists(name+".here") || !exists(name+".cramped") {
			golden.Transcript(t, name, answers)
		}
		if t.Failed() {
			return
		}
		changed := changedCases(smallCases(answers), playSchedule(t, smallCases(text), sqltest.Options{Cramped: true}))
		if exists(name + ".cramped") {
			golden.File(t, name+".cramped", changed)
		} else if changed != "" {
			t.Errorf("with little memory these cases have other answers:\n%s", changed)
		}
	})
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func playSchedule(t *testing.T, text string, options sqltest.Options) (answers string) {
	synctest.Test(t, func(t *testing.T) {
		var servers []*pgconn.Config
		for _, n := range sqltest.StartWith(t, 3, options).Nodes {
			servers = append(servers, n.Config())
		}
		answers = sqltest.Schedule(t, servers, false, text)
	})
	return answers
}

var makesManyRows = regexp.MustCompile(`generate_series\(-?\d+, ?\d{4}`)

// smallCases returns a schedule, or its answers, without the cases that have thousands of rows.
func smallCases(text string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(text, "\n\n"), makesManyRows.MatchString), "\n\n")
}

// changedCases returns the cases of a second run that differ from those of the first. A line that differs has the first run's after it.
func changedCases(first, second string) string {
	var changed strings.Builder
	before, after := strings.Split(first, "\n\n"), strings.Split(second, "\n\n")
	for i := range min(len(before), len(after)) {
		if before[i] == after[i] || before[i] == "" {
			continue
		}
		usual := strings.Split(before[i], "\n")
		for n, line := range strings.Split(after[i], "\n") {
			if changed.WriteString(line); n < len(usual) && line != usual[n] {
				changed.WriteString("    # usually " + strings.TrimSpace(usual[n]))
			}
			changed.WriteByte('\n')
		}
		changed.WriteByte('\n')
	}
	return changed.String()
}
