package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"time"

	"polyreme/cluster"
	"polyreme/node"
	"polyreme/raftlog"
)

const restartText = `Restart all nodes one after the other, and the leader last. The shell runs your command for
each, with NODE_NAME, NODE_HOST and NODE_ID in its environment. Before each, all nodes must
answer and have caught up. The first failure ends the work.

Example:
  polyreme cluster restart --config /etc/polyreme/polyreme.conf --command 'ssh "$NODE_HOST" systemctl restart polyreme'`

func clusterRestart(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster restart", restartText, out)
	addr := endpointFlags(flags, "any node")
	command := flags.String("command", "", "shell command that restarts one node (required)")
	limit := flags.Duration("timeout", 10*time.Minute, "how long to wait for the command, and for a node to catch up")
	if err := parse(flags, args); err != nil {
		return err
	}
	switch {
	case *command == "":
		return errors.New("no command: give one that restarts the node $NODE_NAME with --command")
	case *limit <= 0:
		return errors.New("--timeout must be above 0, as in 30s or 10m")
	}
	if err := node.CheckAddress("--http-addr", addr.addr); err != nil {
		return err
	}
	r := roller{addr: *addr, command: *command, limit: *limit, out: out, restarted: map[string]time.Time{}}
	if _, err := status(ctx, r.addr); err != nil { // A wrong address or key is not waited for.
		return err
	}
	return r.roll(ctx)
}

// roller restarts the nodes of a cluster.
type roller struct {
	addr    endpoint
	command string
	limit   time.Duration
	out     io.Writer
	// restarted has the nodes for which the command has run, by their ids, each with the time at which it had started before.
	restarted map[string]time.Time
}

func (r *roller) roll(ctx context.Context) error {
	for {
		s, err := r.awaitAll(ctx)
		if err != nil {
			return fmt.Errorf("stopped after %d nodes: %w", len(r.restarted), err)
		}
		left := slices.DeleteFunc(s.Nodes, func(n cluster.NodeStatus) bool { _, done := r.restarted[n.ID]; return done })
		if len(left) == 0 {
			_, err := fmt.Fprintf(r.out, "%d nodes are restarted\n", len(r.restarted))
			return err
		}
		next := left[max(0, slices.IndexFunc(left, func(n cluster.NodeStatus) bool { return n.ID != s.Leader }))]
		if err := r.restart(ctx, next); err != nil {
			return fmt.Errorf("the command has failed for %s, and no further node is restarted: %w", printable(next.Name), err)
		}
		r.restarted[next.ID] = next.Started
	}
}

func (r *roller) restart(ctx context.Context, n cluster.NodeStatus) error {
	ctx, done := context.WithTimeout(ctx, r.limit)
	defer done()
	fmt.Fprintf(r.out, "restarting %s (%s)\n", printable(n.Name), n.Role)
	host, _, _ := net.SplitHostPort(n.PeerAddr)
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", r.command)
	cmd.Env = append(os.Environ(), "NODE_NAME="+n.Name, "NODE_HOST="+host, "NODE_ID="+n.ID)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = os.Stdin, r.out, os.Stderr, time.Second
	return cmp.Or(cmd.Run(), ctx.Err())
}

// awaitAll returns the status once the cluster can spare any node.
func (r *roller) awaitAll(ctx context.Context) (s cluster.Status, _ error) {
	ctx, done := context.WithTimeout(ctx, r.limit)
	defer done()
	var target raftlog.Index // is the commit index at the first look, so that steady writes keep no node from catching up
	err := poll(ctx, r.addr, func(ctx context.Context) (err error) {
		if s, err = status(ctx, r.addr); err != nil {
			return err
		} else if s.Leader == "" {
			return errors.New("there is no leader")
		}
		target = cmp.Or(target, committed(s))
		for _, n := range s.Nodes {
			if trouble := troubleOf(n, target); trouble != "" {
				return errors.New(trouble)
			} else if !n.Voter && !n.NonVoter {
				return errors.New(printable(n.Name) + " has no vote yet")
			} else if before, due := r.restarted[n.ID]; due && !before.IsZero() && before.Equal(n.Started) { // Release 0.2.0 does not say.
				return errors.New(printable(n.Name) + " has not restarted: check the command")
			}
		}
		return nil
	})
	return s, err
}
