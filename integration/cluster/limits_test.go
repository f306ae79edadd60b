package cluster_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"polyreme/integration/harness"
)

// TestLimitsWithoutMajority: whatever a client asks for that needs other nodes ends by the
// client's own limits where there is no majority of them.
func TestLimitsWithoutMajority(t *testing.T) {
	const waitMax = 15 * time.Second // of a read it is 10 s, of a proposal without a limit 30 s
	c := harness.Start(t, 2)
	n := c.Nodes[0]
	n.MustQuery("CREATE TABLE kept(id int); CREATE SEQUENCE numbers")
	var asked, ended sync.WaitGroup
	cut := make(chan struct{})
	for _, limit := range []string{"SET statement_timeout = '1s'", "SET polyreme.commit_timeout = '1s'"} {
		for _, sql := range []string{
			"SELECT nextval('numbers')", "SELECT pg_current_xact_id()", "CREATE TEMP VIEW own AS SELECT kept FROM kept", "INSERT INTO kept VALUES (1)",
		} {
			conn := n.Connect()
			asked.Add(1)
			ended.Go(func() {
				ctx := context.Background()
				_, err := conn.Exec(ctx, limit+"; BEGIN; SELECT count(*) FROM kept").ReadAll()
				asked.Done()
				if err != nil {
					t.Error(err)
					return
				}
				<-cut
				began := time.Now()
				_, err = conn.Exec(ctx, sql).ReadAll()
				if err == nil { // it takes no other node until its end
					_, err = conn.Exec(ctx, "COMMIT").ReadAll()
				}
				if took := time.Since(began); err == nil || took > waitMax {
					t.Errorf("%s; %s: %v after %v", limit, sql, err, took)
				}
			})
		}
	}
	asked.Wait()
	c.Nodes[1].Kill()
	close(cut)
	ended.Wait()
}
