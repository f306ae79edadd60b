package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"polyreme/cluster"
	"polyreme/node"
	"polyreme/raftlog"
)

const waitText = `Wait until a node is ready: it knows a leader, and has applied all writes that
were acknowledged. The node need not run yet. With --voters, also wait until so
many voters answer and have caught up; use that before you stop a node. The exit
status is 1 if the time runs out.

Example:
  polyreme cluster wait --config /etc/polyreme/polyreme.conf --voters 3`

const (
	waitPause  = 100 * time.Millisecond // is the time between two questions to the node
	waitReport = 10 * time.Second       // is the time between two lines that say what is missing
)

func clusterWait(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster wait", waitText, out)
	addr := endpointFlags(flags, "the node")
	voters := flags.Uint("voters", 0, "how many voters must answer and have caught up")
	timeout := flags.Duration("timeout", 10*time.Minute, "how long to wait")
	if err := parse(flags, args); err != nil {
		return err
	}
	if *timeout <= 0 {
		return errors.New("--timeout must be above 0, as in 30s or 10m")
	}
	if err := node.CheckAddress("--http-addr", addr.addr); err != nil {
		return err
	}
	ctx, done := context.WithTimeout(ctx, *timeout)
	defer done()
	w := waiter{addr: *addr, voters: *voters}
	if err := poll(ctx, *addr, w.check); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out, "ready")
	return err
}

// poll asks a node until check finds nothing missing, or ctx ends. It says from time to time what it waits for.
func poll(ctx context.Context, addr endpoint, check func(context.Context) error) error {
	report := time.NewTicker(waitReport)
	defer report.Stop()
	for obstacle := errors.New("the node does not answer"); ; {
		err := check(ctx)
		switch {
		case err == nil:
			return nil
		case errors.Is(err, errNeedsTLS) && addr.dir == "":
			return err
		case ctx.Err() == nil: // Otherwise the error tells only that the time is over.
			obstacle = err
		}
		select {
		case <-time.After(waitPause):
		case <-report.C:
			fmt.Fprintln(os.Stderr, "still waiting:", obstacle)
		case <-ctx.Done():
			return fmt.Errorf("gave up waiting for %s: %w", addr, obstacle)
		}
	}
}

// waiter checks whether a node and its cluster are ready.
type waiter struct {
	addr   endpoint
	voters uint
	// target is the commit index at the first look. A voter that has applied it has caught up, even under steady writes.
	target raftlog.Index
}

// check returns what is still missing, or nil.
func (w *waiter) check(ctx context.Context) error {
	// The first path answers within two seconds, and so gives a reason. The second also waits for an upgrade.
	for _, path := range []string{"/readyz", "/readyz?sync"} {
		if _, err := request(ctx, http.MethodGet, w.addr, path, nil); err != nil {
			return err
		}
	}
	if w.voters == 0 {
		return nil
	}
	s, err := status(ctx, w.addr)
	if err != nil {
		return err
	}
	return w.checkVoters(s)
}

func (w *waiter) checkVoters(s cluster.Status) error {
	w.target = cmp.Or(w.target, committed(s))
	sound, troubles := uint(0), ""
	for _, n := range s.Nodes {
		switch trouble := troubleOf(n, w.target); {
		case n.Error == "" && !n.Voter:
			troubles += "; " + printable(n.Name) + " has no vote"
		case trouble != "":
			troubles += "; " + trouble
		default:
			sound++
		}
	}
	if sound < w.voters {
		return fmt.Errorf("%d of %d voters are ready%s", sound, w.voters, troubles)
	}
	return nil
}

// committed returns the highest commit index that a node knows.
func committed(s cluster.Status) (index raftlog.Index) {
	for _, n := range s.Nodes {
		index = max(index, n.Commit)
	}
	return index
}

// troubleOf says why a node has not caught up with an index, or returns "".
func troubleOf(n cluster.NodeStatus, target raftlog.Index) string {
	switch name := printable(n.Name); {
	case n.Error != "":
		return name + " does not answer"
	case n.Resigned:
		return name + " is stopping"
	case n.State != "" || n.Applied < target:
		return strings.TrimSuffix(name+" is behind: "+n.State, ": ")
	}
	return ""
}
