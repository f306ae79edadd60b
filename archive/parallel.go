package archive

import (
	"context"
	"sync"
)

// parallel is how many objects are under way at once. Each takes about twice its size of memory.
const parallel = 4

// inOrder fetches some items at a time, and gives one result after the other to use.
func inOrder[Item, Result any](ctx context.Context, items []Item, fetch func(context.Context, Item) (Result, error), use func(Item, Result) error) error {
	type fetched struct {
		result Result
		err    error
	}
	var fetching sync.WaitGroup
	defer fetching.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var queue []chan fetched
	for i, item := range items {
		for len(queue) < min(parallel, len(items)-i) {
			next, done := items[i+len(queue)], make(chan fetched, 1)
			queue = append(queue, done)
			fetching.Go(func() {
				result, err := fetch(ctx, next)
				done <- fetched{result, err}
			})
		}
		f := <-queue[0]
		if queue = queue[1:]; f.err != nil {
			return f.err
		}
		if err := use(item, f.result); err != nil {
			return err
		}
	}
	return nil
}
