package cluster

import (
	"runtime"
	"strings"
	"testing"
	"time"
)

// What is costly goes alone, and others between, however many of both wait.
func TestCostlyProposalsGoAlone(t *testing.T) {
	q := newQueue()
	push := func(names string) {
		for name := range strings.FieldsSeq(names) {
			p := newProposal([]byte(name))
			p.costly = name[0] == 'C'
			q.push(p)
		}
	}
	var order []string
	take := func() {
		var batch []string
		for _, p := range q.take(nil) {
			batch = append(batch, string(p.data))
		}
		order = append(order, strings.Join(batch, " "))
	}
	push("a C1 C2 b C3")
	take()
	take()
	push("c d")
	take()
	take()
	take()
	push("C4 e")
	take()
	take()
	if got, want := strings.Join(order, "; "), "a b; C1; c d; C2; C3; e; C4"; got != want {
		t.Errorf("batches %q, want %q", got, want)
	}
	if q.waiting() != 0 {
		t.Errorf("%d proposals are left", q.waiting())
	}
}

// A batch waits for the clients that were answered, until the last of them has come or their time is over.
func TestGather(t *testing.T) {
	q, a := newQueue(), newAlarm()
	defer a.close()
	gathering := func() bool {
		q.mu.Lock()
		defer q.mu.Unlock()
		return q.gathering != nil
	}
	for range 3 { // an alarm serves again after both ends
		q.expect(1, time.Hour)
		q.expect(2, time.Hour) // by another answer
		q.push(newProposal(nil))
		taken := make(chan int, 1)
		go func() {
			q.gather(t.Context(), a)
			taken <- len(q.take(nil))
		}()
		for range 2 {
			for !gathering() && len(taken) == 0 {
				runtime.Gosched()
			}
			q.push(newProposal(nil))
		}
		if n := <-taken; n != 3 {
			t.Fatalf("a batch of %d, want 3", n)
		}
		q.expect(2, gatherMax)
		q.push(newProposal(nil))
		if q.gather(t.Context(), a); len(q.take(nil)) != 1 {
			t.Fatal("no batch without the second client")
		}
	}
}
