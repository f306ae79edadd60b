# Migrations up, jobs (many at once, unique, canceled) through workers, migrations down.
go_program github.com/riverqueue/river@v0.51.2 github.com/riverqueue/river/riverdriver/riverpgxv5@v0.51.2 <<'END'
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type stroke struct{ N int }

func (stroke) Kind() string { return "stroke" }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	time.AfterFunc(time.Minute, func() { panic("the jobs are not done") })
	ctx := context.Background()
	driver := riverpgxv5.New(must(pgxpool.New(ctx, os.Getenv("DATABASE_URL"))))
	migrator := must(rivermigrate.New(driver, nil))
	must(migrator.Migrate(ctx, rivermigrate.DirectionUp, nil))

	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[stroke]) error { return nil }))
	client := must(river.NewClient(driver, &river.Config{Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 20}}}))
	completed, _ := client.Subscribe(river.EventKindJobCompleted)
	must(0, client.Start(ctx))
	var many []river.InsertManyParams
	for n := range 200 {
		many = append(many, river.InsertManyParams{Args: stroke{n}})
	}
	must(client.InsertMany(ctx, many[:100]))
	must(client.InsertManyFast(ctx, many[100:]))
	later := &river.InsertOpts{ScheduledAt: time.Now().Add(time.Hour), UniqueOpts: river.UniqueOpts{ByArgs: true}}
	must(client.Insert(ctx, stroke{-1}, later))
	second := must(client.Insert(ctx, stroke{-1}, later))
	done := map[int64]bool{}
	for range many {
		done[(<-completed).Job.ID] = true
	}
	state := must(client.JobCancel(ctx, second.Job.ID)).State
	must(0, client.Stop(ctx))
	must(migrator.Migrate(ctx, rivermigrate.DirectionDown, &rivermigrate.MigrateOpts{TargetVersion: -1}))
	fmt.Println(len(done), second.UniqueSkippedAsDuplicate, state)
}
END
program | tee "$WORK/out"
[ "$(cat "$WORK/out")" = '200 true cancelled' ] # and it has logged no error
