// Command cliffs looks for queries that take far longer at a node than at PostgreSQL. It draws them from grammar.txt, and both servers
// have the tables of ../testdata/tracker.sql. It fails if their answers differ.
//
//	cliffs [-time 1h] [-from 1] POLYREME-URL POSTGRESQL-URL
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	cliff    = 5 // times PostgreSQL's time
	tries    = 3 // of which the best counts, for a query that looks like a cliff
	settings = "SET jit = off; SET max_parallel_workers_per_gather = 0; SET timezone = 'UTC'; SET statement_timeout = '1s'"
)

// answer has the best time of a query, and its sorted rows.
type answer struct {
	took     time.Duration
	rows     []string
	timedOut bool
}

func (a *answer) ask(conn *pgconn.PgConn, query string) {
	began := time.Now()
	results, err := conn.Exec(context.Background(), query).ReadAll()
	if took := time.Since(began); a.took == 0 || took < a.took {
		a.took = took
	}
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "57014" {
		a.timedOut = true
		return
	} else if err != nil {
		log.Fatalf("%s: %v", query, err)
	}
	a.rows = nil
	for _, row := range results[0].Rows {
		a.rows = append(a.rows, string(bytes.Join(row, []byte("|"))))
	}
	slices.Sort(a.rows)
}

func connect(url string) *pgconn.PgConn {
	conn, err := pgconn.Connect(context.Background(), url)
	if err != nil {
		log.Fatal(err)
	}
	new(answer).ask(conn, settings)
	return conn
}

func main() {
	duration, from := flag.Duration("time", time.Minute, "for how long to draw queries"), flag.Uint64("from", 1, "the first seed")
	if flag.Parse(); flag.NArg() != 2 {
		log.Fatal("give the URL of a node and that of PostgreSQL")
	}
	node, postgres, g := connect(flag.Arg(0)), connect(flag.Arg(1)), readGrammar()
	var count, cliffs, wrong int
	var logarithms float64
	for seed, end := *from, time.Now().Add(*duration); time.Now().Before(end); seed++ {
		var ours, theirs answer
		query := g.query(seed)
		for try := 0; try == 0 || try < tries && ours.took > cliff*theirs.took && !ours.timedOut; try++ {
			theirs.ask(postgres, query)
			ours.ask(node, query)
		}
		ratio := ours.took.Seconds() / theirs.took.Seconds()
		count, logarithms = count+1, logarithms+math.Log(ratio)
		if !ours.timedOut && !theirs.timedOut && !slices.Equal(ours.rows, theirs.rows) {
			wrong++
			fmt.Printf("%d\tother rows\t%s\n", seed, query)
		} else if ratio > cliff || ours.timedOut && !theirs.timedOut {
			cliffs++
			fmt.Printf("%d\t%.0f× %.1f ms\t%s\n", seed, ratio, 1000*ours.took.Seconds(), query)
		}
	}
	fmt.Printf("generated: geometric mean %.2f×; of %d queries, %d took over %d× or timed out only here\n", math.Exp(logarithms/float64(count)), count, cliffs, cliff)
	if wrong > 0 {
		log.Fatalf("%d queries gave other rows", wrong)
	}
}
