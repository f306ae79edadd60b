package main

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"strings"

	"polyreme/cluster"
	"polyreme/node"
	"polyreme/pgsql/level"
	"polyreme/raftlog"
)

func runVersion(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("version", "Print the release of this program, the commit that it was built from, and the\nnewest format of data that it knows.\n\nExample:\n  polyreme version", out)
	if err := parse(flags, args); err != nil {
		return err
	}
	revision := node.Revision()
	if revision == "" {
		revision = "unknown revision"
	}
	fmt.Fprintf(out, "polyreme %s (%s, PostgreSQL %s, %s %s/%s, format %d)\n",
		node.Version, revision, level.V15.ServerVersion(), runtime.Version(), runtime.GOOS, runtime.GOARCH, raftlog.Newest)
	return nil
}

// printReleases says which nodes run which program, and which format the cluster uses.
func printReleases(out io.Writer, s cluster.Status) {
	var programs []string
	var inForce raftlog.Version
	nodes := map[string][]string{}
	for _, n := range s.Nodes {
		if n.Version == "" { // it has never answered
			continue
		}
		program := cluster.DescribeRelease(n.Version, n.Revision, n.Knows)
		if nodes[program] == nil {
			programs = append(programs, program)
		}
		nodes[program], inForce = append(nodes[program], n.Name), max(inForce, n.Format)
	}
	for _, program := range programs {
		fmt.Fprintf(out, "\n%s: %s", program, strings.Join(nodes[program], ", "))
	}
	if inForce != 0 {
		fmt.Fprintf(out, "\nformat in force: %d", inForce)
	}
}
