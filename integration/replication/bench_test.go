package replication

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
)

// BenchmarkSlot measures, here on three nodes and on PostgreSQL in turn, the time from the answer to a COMMIT until a consumer has the change, and
// which part of their rate the inserts of eight clients keep while pg_recvlogical reads a slot.
func BenchmarkSlot(b *testing.B) {
	c := harness.Start(b, 3)
	follower := c.Nodes[(slices.Index(c.Nodes, c.Leader())+1)%len(c.Nodes)]
	postgres := harness.StartPostgres(b, "15") + "?sslmode=disable"
	for _, server := range []struct{ name, writer, reader string }{{"polyreme", c.Leader().DSN(), follower.DSN()}, {"postgres", postgres, postgres}} {
		psql(b, server.writer, "CREATE TABLE t (id bigserial PRIMARY KEY, v text); CREATE PUBLICATION p FOR TABLE t")
		var kept []float64
		for range 3 {
			kept = append(kept, insertRate(b, server.writer, server.reader)/insertRate(b, server.writer, ""))
		}
		b.ReportMetric(100*median(kept), server.name+"-%-of-inserts")
		b.ReportMetric(delay(b, server.writer, server.reader), server.name+"-ms-to-consumer")
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// insertRate has a consumer at reader, unless that is "".
func insertRate(b *testing.B, writer, reader string) float64 {
	script := filepath.Join(b.TempDir(), "insert.sql")
	if err := os.WriteFile(script, []byte("INSERT INTO t (v) VALUES (repeat('x', 100))"), 0o600); err != nil {
		b.Fatal(err)
	}
	if reader != "" {
		psql(b, reader, "SELECT pg_create_logical_replication_slot('rate', 'pgoutput')")
		harness.Background(b, nil, "pg_recvlogical", "-d", reader, "-S", "rate", "--start", "-n", "-f", os.DevNull, "-s", "1", "-o", "proto_version=1", "-o", "publication_names=p")
		defer harness.Await(b, "the slot is dropped", func() bool {
			return sqltest.Run(connect(b, reader), "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots; SELECT pg_drop_replication_slot('rate')") == ""
		})
	}
	return rateOf(b, "-T", "4", "-f", script, writer)
}

// rateOf runs pgbench with eight clients.
func rateOf(b *testing.B, args ...string) float64 {
	out := run(b, "pgbench", append([]string{"-n", "-M", "prepared", "-c", "8"}, args...)...)
	rate, _ := strconv.ParseFloat(regexp.MustCompile(`tps = ([\d.]+)`).FindStringSubmatch(out)[1], 64)
	return rate
}

func delay(b *testing.B, writer, reader string) float64 {
	psql(b, reader, "SELECT pg_create_logical_replication_slot('delay', 'pgoutput')")
	conn, consumer := connect(b, writer), newConsumer(b, reader)
	if err := consumer.start("delay", 0); err != nil {
		b.Fatal(err)
	}
	var delays []float64
	for i := range 200 {
		sqltest.Run(conn, fmt.Sprintf("INSERT INTO t VALUES (%d)", -i))
		committed := time.Now()
		consumer.expect(strconv.Itoa(-i))
		delays = append(delays, time.Since(committed).Seconds()*1000)
	}
	return median(delays)
}

// BenchmarkSubscription has a cluster of three nodes follow a PostgreSQL to which pgbench writes with eight clients. It measures how long the
// cluster needs after the last write. Then it lets a backlog gather, and measures how fast that is applied beside how fast it was written.
func BenchmarkSubscription(b *testing.B) {
	source, target := harness.StartPostgres(b, "15"), anyNode(harness.Start(b, 3))
	run(b, "pgbench", "-i", "-q", "-s", "2", source)
	run(b, "pgbench", "-i", "-q", "-I", "dtp", target)
	psql(b, source, "CREATE PUBLICATION p FOR ALL TABLES")
	psql(b, target, "CREATE SUBSCRIPTION s CONNECTION '"+source+"' PUBLICATION p")
	conn := connect(b, source)
	catchUp := func() time.Duration {
		began, end := time.Now(), sqltest.Run(conn, "SELECT pg_current_wal_flush_lsn()")
		for sqltest.Run(conn, "SELECT bool_and(confirmed_flush_lsn >= '"+end+"' AND NOT temporary) FROM pg_replication_slots") != "t" {
			time.Sleep(5 * time.Millisecond)
		}
		return time.Since(began)
	}
	harness.Await(b, "the tables are copied", func() bool {
		return psql(b, target, "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel") == "t"
	})
	const writing = 10 * time.Second
	write := func() float64 { return rateOf(b, "-T", fmt.Sprint(writing.Seconds()), source) }
	b.ReportMetric(write(), "tps-followed")
	b.ReportMetric(catchUp().Seconds()*1000, "ms-behind")
	psql(b, target, "ALTER SUBSCRIPTION s DISABLE")
	b.ReportMetric(write(), "tps-alone")
	psql(b, target, "ALTER SUBSCRIPTION s ENABLE")
	b.ReportMetric(writing.Seconds()/catchUp().Seconds(), "times-as-fast-as-written")
}

// BenchmarkMemory has one node send a backlog that is a single transaction, with rows of 1 kB, and another apply it. It measures the peak
// memory of both. The publisher is restarted after the write, so that only the sending counts.
func BenchmarkMemory(b *testing.B) {
	for _, megabytes := range []int{200, 800} {
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) {
			publisher, subscriber := harness.Start(b, 1).Nodes[0], harness.Start(b, 1).Nodes[0]
			const table = "CREATE TABLE t (id int PRIMARY KEY, v text)"
			psql(b, publisher.DSN(), table, "CREATE PUBLICATION p FOR TABLE t")
			psql(b, subscriber.DSN(), table, "CREATE SUBSCRIPTION s CONNECTION '"+publisher.DSN()+"' PUBLICATION p WITH (enabled = false, copy_data = false)")
			psql(b, publisher.DSN(), fmt.Sprintf("INSERT INTO t SELECT i, repeat(md5(i::text), 31) FROM generate_series(1, %d) i", 1000*megabytes))
			publisher.Stop()
			publisher.Start()
			publisher.WaitReady()
			subscriber.MustQuery("ALTER SUBSCRIPTION s ENABLE")
			for deadline := time.Now().Add(10 * time.Minute); subscriber.MustQuery("SELECT EXISTS (TABLE t)") != "t"; time.Sleep(time.Second) {
				if time.Now().After(deadline) {
					b.Fatal(subscriber.MustQuery("SELECT * FROM polyreme_subscriptions()"))
				}
			}
			b.ReportMetric(float64(publisher.Memory("VmHWM")>>20), "MB-publisher")
			b.ReportMetric(float64(subscriber.Memory("VmHWM")>>20), "MB-subscriber")
		})
	}
}
