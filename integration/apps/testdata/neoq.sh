# Migrations, and jobs of which a trigger notifies the workers.
go_program github.com/acaloiaro/neoq@v0.72.2 <<'END'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/acaloiaro/neoq"
	"github.com/acaloiaro/neoq/backends/postgres"
	"github.com/acaloiaro/neoq/handler"
	"github.com/acaloiaro/neoq/jobs"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	time.AfterFunc(time.Minute, func() { panic("the jobs are not done") })
	ctx := context.Background()
	queue := must(neoq.New(ctx, neoq.WithBackend(postgres.Backend), postgres.WithConnectionString(os.Getenv("DATABASE_URL"))))
	done := make(chan int64, 100)
	must(0, queue.Start(ctx, handler.New("strokes", func(ctx context.Context) error {
		done <- must(jobs.FromContext(ctx)).ID
		return nil
	})))
	for n := range 30 {
		must(queue.Enqueue(ctx, &jobs.Job{Queue: "strokes", Payload: map[string]any{"n": n}}))
	}
	seen := map[int64]bool{}
	for range 30 {
		seen[<-done] = true
	}
	fmt.Println(len(seen), "jobs")
}
END
says '30 jobs' program
