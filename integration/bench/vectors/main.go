// Command vectors measures the search for nearest neighbours at a node and at PostgreSQL with pgvector's HNSW, in turns.
// scripts/bench-vectors.sh starts both servers.
package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"polyreme/internal/embeddings"
)

var (
	rows    = flag.Int("rows", 100_000, "vectors in the table")
	dims    = flag.Int("dims", 768, "dimensions of a vector")
	queries = flag.Int("queries", 50, "queries of each kind")
	inserts = flag.Int("inserts", 1000, "vectors that are added to the indexed table")
)

const (
	wantedRecall = 0.95
	insertBatch  = 100
	search       = "SELECT id FROM items %s ORDER BY v <=> $1 LIMIT 10"
)

// filters are the conditions of the queries. 2 % of the rows pass the second, whose column has an index.
var filters = map[string]string{"query": "", "query of a tenant": "WHERE tenant = 7"}

func main() {
	flag.Parse()
	if flag.NArg() != 3 {
		log.Fatal("usage: vectors [flags] POLYREME_DSN POLYREME_LOG POSTGRESQL_DSN")
	}
	ours, theirs := connect(flag.Arg(0), flag.Arg(1)), connect(flag.Arg(2), os.DevNull)
	theirs.exec("SET maintenance_work_mem = '4GB'; SET hnsw.iterative_scan = relaxed_order")
	for _, clusters := range []int{max(*rows/250, 1), 0} {
		fmt.Printf("\n%d vectors of %d dimensions in %d clusters\n%-22s %10s %10s\n", *rows, *dims, clusters, "ms", "Polyreme", "pgvector")
		compare(ours, theirs, clusters)
	}
}

func compare(ours, theirs *server, clusters int) {
	both := func(what string, measure func(*server) (took time.Duration, note string)) {
		a, ourNote := measure(ours)
		b, theirNote := measure(theirs)
		notes := strings.Trim(ourNote+" | "+theirNote, " |")
		fmt.Printf("%-22s %10.2f %10.2f %6.2f×  %s\n", what, a.Seconds()*1000, b.Seconds()*1000, float64(a)/float64(b), notes)
	}
	both("load", func(s *server) (time.Duration, string) { return s.load(clusters), "" })
	for _, name := range []string{"query", "query of a tenant"} {
		both("exact "+name, func(s *server) (took time.Duration, _ string) {
			s.truth[name], took = s.ask(name)
			return took, ""
		})
	}
	both("build", func(s *server) (time.Duration, string) { return s.build(), "" })
	for _, name := range []string{"query", "query of a tenant"} {
		both(name, func(s *server) (time.Duration, string) { return s.atRecall(name) })
	}
	both("insert, for each row", func(s *server) (time.Duration, string) { return s.insert(), "" })
}

// server is a connection, with the data that it has been given. Both servers get the same.
type server struct {
	conn   *pgx.Conn
	log    string // the file of a node, or os.DevNull
	source *embeddings.Source
	values []string             // that are searched for
	truth  map[string][][]int32 // the exact answers, by the name of the filter
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func connect(dsn, logFile string) *server {
	s := &server{conn: must(pgx.Connect(context.Background(), dsn)), log: logFile, truth: map[string][][]int32{}}
	s.exec("CREATE EXTENSION IF NOT EXISTS vector")
	return s
}

func (s *server) exec(sql string) { must(s.conn.Exec(context.Background(), sql)) }

// add copies so many rows from an id on, in the binary format.
func (s *server) add(first, count int) {
	must(s.conn.CopyFrom(context.Background(), pgx.Identifier{"items"}, []string{"id", "tenant", "v"}, pgx.CopyFromSlice(count, func(i int) ([]any, error) {
		v := binary.BigEndian.AppendUint32(nil, uint32(*dims)<<16)
		for _, x := range s.source.Next() {
			v = binary.BigEndian.AppendUint32(v, math.Float32bits(x))
		}
		return []any{first + i, (first + i) % 50, v}, nil
	})))
}

func (s *server) load(clusters int) time.Duration {
	const batch = 2000
	s.source, s.values = embeddings.New(1, *dims, clusters), nil
	for range *queries {
		s.values = append(s.values, embeddings.Text(s.source.Next()))
	}
	s.exec(fmt.Sprintf("DROP TABLE IF EXISTS items; CREATE TABLE items (id int PRIMARY KEY, tenant int, v vector(%d)); CREATE INDEX ON items (tenant)", *dims))
	began := time.Now()
	for first := 0; first < *rows; first += batch {
		s.add(first, min(batch, *rows-first))
	}
	s.exec("VACUUM ANALYZE items")
	return time.Since(began)
}

// ask runs all queries with a filter, and returns their answers and the median of their times.
func (s *server) ask(filter string) (answers [][]int32, median time.Duration) {
	var times []time.Duration
	for _, value := range s.values {
		began := time.Now()
		found := must(s.conn.Query(context.Background(), fmt.Sprintf(search, filters[filter]), pgx.QueryExecModeExec, value))
		answers, times = append(answers, must(pgx.CollectRows(found, pgx.RowTo[int32]))), append(times, time.Since(began))
	}
	slices.Sort(times)
	return answers, times[len(times)/2]
}

// build ends when the index has all rows. A node fills it after CREATE INDEX has returned, and then says so in its log.
func (s *server) build() time.Duration {
	filled := func() int { return bytes.Count(must(os.ReadFile(s.log)), []byte("index filled")) }
	before, began := filled(), time.Now()
	s.exec("CREATE INDEX ON items USING hnsw (v vector_cosine_ops)")
	for s.log != os.DevNull && filled() == before {
		if time.Sleep(10 * time.Millisecond); time.Since(began) > time.Hour {
			log.Fatalf("the index is not filled after an hour: see %s", s.log)
		}
	}
	return time.Since(began)
}

// atRecall raises hnsw.ef_search until the queries have the wanted recall, or it can be raised no more.
func (s *server) atRecall(filter string) (took time.Duration, note string) {
	for _, effort := range []int{40, 100, 200, 400, 1000} {
		s.exec(fmt.Sprint("SET hnsw.ef_search = ", effort))
		var answers [][]int32
		answers, took = s.ask(filter)
		found, wanted := 0, 0
		for i, truth := range s.truth[filter] {
			found += len(slices.DeleteFunc(answers[i], func(id int32) bool { return !slices.Contains(truth, id) }))
			wanted += len(truth)
		}
		recall := float64(found) / float64(wanted)
		if note = fmt.Sprintf("recall %.3f at ef_search %d", recall, effort); recall >= wantedRecall {
			break
		}
	}
	return took, note
}

func (s *server) insert() time.Duration {
	began := time.Now()
	for n := 0; n < *inserts; n += insertBatch {
		s.add(*rows+n, min(insertBatch, *inserts-n))
	}
	return time.Since(began) / time.Duration(*inserts)
}
