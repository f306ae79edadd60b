package cluster_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"polyreme/integration/harness"
)

// readsAndWrites returns how many such system calls a node has made, for files and sockets.
func readsAndWrites(t *testing.T, n *harness.Node) int {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", n.PID()))
	if err != nil {
		t.Fatal(err)
	}
	var bytes, reads, writes int
	if _, err := fmt.Sscanf(string(text), "rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d", &bytes, &bytes, &reads, &writes); err != nil {
		t.Fatal(err)
	}
	return reads + writes
}

// TestSystemCalls pins the reads and writes of a transaction on one node. The numbers allow a read that finds no message yet after each
// statement, and one wake-up of the poller for a commit. Lower them when a change allows that.
func TestSystemCalls(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	n.MustQuery(`CREATE TABLE account (id int PRIMARY KEY, balance int, note text); CREATE TABLE history (account int, delta int);
		INSERT INTO account SELECT generate_series(1, 1000), 0, 'x'; ANALYZE account`)
	const query, insert = "SELECT balance FROM account WHERE id = 7", "INSERT INTO history VALUES (7, 1)"
	conn := n.Connect()
	for _, want := range []struct {
		statements []string
		most       int
	}{
		{[]string{query}, 3},
		{[]string{insert}, 8},
		{[]string{"BEGIN", "UPDATE account SET balance = balance + 1 WHERE id = 7", query, insert, "COMMIT"}, 20},
	} {
		var calls [101]int // The lowest quartile leaves out planning, and the work of timers.
		for round := range calls {
			before := readsAndWrites(t, n)
			for _, sql := range want.statements {
				if _, err := conn.Exec(t.Context(), sql).ReadAll(); err != nil {
					t.Fatal(err)
				}
			}
			calls[round] = readsAndWrites(t, n) - before
		}
		if slices.Sort(calls[:]); calls[len(calls)/4] > want.most {
			t.Errorf("%q takes %d calls, want at most %d; all rounds: %v", want.statements, calls[len(calls)/4], want.most, calls)
		}
	}
}
