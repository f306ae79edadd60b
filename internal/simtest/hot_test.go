package simtest

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// TestSimulationOfHotRows loses entries, leaders and clients while the locks of hot rows are handed over.
func TestSimulationOfHotRows(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) { simulateLoads(t, dir, seed, &hot{}) })
	})
}

// hot has two totals that all clients add to, and a ledger of what they have added. Each block adds another amount, so a total
// that has a part of a failed block, or lacks one of a committed block, differs from the ledger.
type hot struct {
	tally
	mu       sync.Mutex // guards what follows
	outcomes []outcome  // of the blocks, whose amounts count from 1
	early    []string   // what was wrong while the clients ran
}

// hotBurst is how many blocks a client runs without a pause.
const hotBurst = 4

// totalsAgree is true while the totals are those of the ledger.
const totalsAgree = `SELECT coalesce(sum(amount) FILTER (WHERE at_teller), 0) = (SELECT total FROM hot_teller)
	AND coalesce(sum(amount), 0) = (SELECT total FROM hot_branch) FROM hot_ledger`

func (*hot) tables() string {
	return `CREATE TABLE hot_teller(id int PRIMARY KEY, total bigint NOT NULL); INSERT INTO hot_teller VALUES (1, 0);
		CREATE TABLE hot_branch(name text PRIMARY KEY, total bigint NOT NULL); INSERT INTO hot_branch VALUES ('main', 0);
		CREATE TABLE hot_ledger(amount int NOT NULL, at_teller bool NOT NULL)`
}

func (*hot) clients() int { return 6 }

func (h *hot) step(w *worker) {
	for i := 0; i < hotBurst && w.conn != nil; i++ {
		h.mu.Lock()
		h.outcomes = append(h.outcomes, unknown)
		amount := len(h.outcomes)
		h.mu.Unlock()
		o := h.add(w, amount)
		h.mu.Lock()
		h.outcomes[amount-1] = o
		h.mu.Unlock()
		h.count("adding", o)
	}
}

// add runs one block. Some read the totals before their end, some roll back, and some have their COMMIT canceled.
func (h *hot) add(w *worker, amount int) outcome {
	atTeller := w.random.IntN(3) == 0
	statements := []string{
		"BEGIN",
		fmt.Sprintf("UPDATE hot_teller SET total = total + %d WHERE id = 1", amount),
		fmt.Sprintf("UPDATE hot_branch SET total = total + %d WHERE name = 'main'", amount),
		fmt.Sprintf("INSERT INTO hot_ledger VALUES (%d, %t)", amount, atTeller),
	}
	var err error
	for i, sql := range statements {
		if err == nil && (i != 1 || atTeller) {
			_, err = w.query("%s", sql)
		}
	}
	if err == nil && w.random.IntN(16) == 0 {
		err = h.look(w)
	}
	if err == nil && w.random.IntN(8) == 0 {
		_, err = w.query("SET LOCAL statement_timeout = '%dms'", 1+w.random.IntN(timeoutMax))
	}
	if err != nil || w.random.IntN(16) == 0 {
		w.query("ROLLBACK")
		return failed
	}
	_, err = w.query("COMMIT")
	if errorCode(err) == "57014" {
		w.query("ROLLBACK")
	}
	return outcomeOf(err)
}

// look reads the totals in a block that has added to them. It must see all or nothing of each other block. A node that has lost
// the lock of a row shows its own version until COMMIT refuses that.
func (h *hot) look(w *worker) error {
	began := time.Now()
	agree, err := w.value(totalsAgree)
	if err == nil && agree != "t" && !w.member.wasSilenced(began.Add(-statementLimit)) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.early = append(h.early, "a block sees totals that differ from the ledger")
	}
	return err
}

func (h *hot) judge(w *worker) (summary string, wrong []string) {
	if agree := w.rows(totalsAgree); len(agree) != 1 || agree[0][0] != "t" {
		wrong = append(wrong, "the totals differ from the ledger")
	}
	entered := map[int]int{}
	for _, row := range w.rows("SELECT amount FROM hot_ledger") {
		entered[number(row[0])]++
	}
	for i, o := range h.outcomes {
		if n := entered[i+1]; n > 1 || o == committed && n == 0 || o == failed && n == 1 {
			wrong = append(wrong, fmt.Sprintf("block %d is %v, and is in the ledger %d times", i+1, o, n))
		}
	}
	inherited := w.cluster.inherited()
	if inherited == 0 {
		wrong = append(wrong, "no row was handed over")
	}
	return fmt.Sprintf("%s, %d rows inherited since the nodes started", h.String(), inherited), append(h.early, wrong...)
}

var inheritedMetric = regexp.MustCompile(`(?m)^polyreme_inherited_rows_total (\d+)$`)

// inherited adds up that metric of all members.
func (c *cluster) inherited() (sum int) {
	for _, m := range c.members {
		response := c.get(m, "/metrics")
		text, err := io.ReadAll(response.Body)
		if err = cmp.Or(err, response.Body.Close()); err != nil {
			c.t.Fatal(err)
		}
		n, _ := strconv.Atoi(string(inheritedMetric.FindSubmatch(text)[1]))
		sum += n
	}
	return sum
}
