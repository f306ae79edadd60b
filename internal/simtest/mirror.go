package simtest

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// The database mirror subscribes to the table counted of its own cluster, so that faults hit both ends of the stream. A trigger notes each value that
// arrives: none may be missing, and none may come twice.

// inMirror runs statements there, again until they succeed and the last one gives a row.
func (c *cluster) inMirror(sql string) (row string) {
	c.t.Helper()
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	var last error
	for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		conn, err := c.connectWith(ctx, c.members[0], "mirror", "postgres", "")
		if last = err; err != nil {
			continue
		}
		results, err := conn.Exec(ctx, sql).ReadAll()
		if conn.Close(ctx); err != nil {
			last = err
		} else if result := results[len(results)-1]; len(result.Rows) > 0 {
			return string(result.Rows[0][0])
		} else if !result.CommandTag.Select() {
			return ""
		}
	}
	c.t.Fatalf("%s has no answer (%v)", sql, last)
	return ""
}

// subscribe makes the mirror.
func (c *cluster) subscribe() {
	var hosts []string
	for _, m := range c.members {
		hosts = append(hosts, m.name)
	}
	for _, sql := range []string{"CREATE PUBLICATION counts FOR TABLE counted; ALTER TABLE counted REPLICA IDENTITY FULL", "CREATE DATABASE mirror"} {
		if err := c.exec(c.members[0], sql); err != nil {
			c.t.Fatal(err)
		}
	}
	c.inMirror(`CREATE TABLE counted (n int); CREATE TABLE seen (n int);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.seen VALUES (NEW.n); RETURN NEW; END';
		CREATE TRIGGER note BEFORE INSERT OR UPDATE ON counted FOR EACH ROW EXECUTE FUNCTION note(); ALTER TABLE counted ENABLE REPLICA TRIGGER note`)
	c.inMirror(fmt.Sprintf("CREATE SUBSCRIPTION counts CONNECTION 'host=%s port=%d sslmode=disable connect_timeout=2' PUBLICATION counts", strings.Join(hosts, ","), sqlPort))
}

// checkMirror makes sure that it gets all, once the faults have ended, and ends the subscription.
func (c *cluster) checkMirror() {
	last := c.number("SELECT n FROM counted")
	got := c.inMirror(fmt.Sprintf(`SELECT format('%%s missing, %%s twice', max(n) - min(n) + 1 - count(DISTINCT n), count(*) - count(DISTINCT n))
		FROM seen HAVING max(n) = %d`, last))
	if got != "0 missing, 0 twice" {
		c.t.Errorf("of the values up to %d the subscription has %s", last, got)
	}
	c.inMirror("DROP SUBSCRIPTION IF EXISTS counts")
}
