package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"polyreme/archive"
	"polyreme/node"
)

const promoteText = `Make a new cluster of one node of a stopped standby. It first applies the rest of its
archive, and leaves word there that stops the writes of the old cluster. Unless that one was
demoted, the command only says what would be lost. docs/standby.md is the manual.

Example:
  polyreme promote --data standby
  polyreme promote --data standby --accept-loss`

func runPromote(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("promote", promoteText, out)
	var e endpoint
	var how node.Promotion
	e.dirFlags(flags, "data directory of the stopped standby (required)")
	flags.BoolVar(&how.AcceptLoss, "accept-loss", false, "go on although the old cluster may have later writes")
	flags.BoolVar(&how.Trial, "trial", false, "make a copy for a rehearsal: the old cluster is not told, and goes on")
	role := roleFlags(flags)
	if err := parse(flags, args); err != nil {
		return err
	}
	if e.dir == "" {
		return errors.New("no data directory: give one with --data DIR")
	}
	if err := actAsOwner(e.dir); err != nil {
		return err
	}
	return node.Promote(ctx, node.Config{DataDir: e.dir, Encryption: orEnvironment(e.encryption), S3Role: role}, how, out)
}

const demoteText = `Stop all writes of the cluster, and wait until its archive has the last one. Its standby can
then be promoted without a loss. Clients may still read. All nodes must run.

Example:
  polyreme cluster demote --config /etc/polyreme/polyreme.conf`

func clusterDemote(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster demote", demoteText, out)
	addr := endpointFlags(flags, "any node but a witness")
	undo := flags.Bool("undo", false, "take writes again, unless a standby was promoted")
	force := flags.Bool("force", false, "with --undo: also if a standby was promoted")
	if err := parse(flags, args); err != nil {
		return err
	}
	path := "/cluster/demote"
	switch {
	case *force && !*undo:
		return errors.New("--force needs --undo")
	case *force:
		path += "?undo&force"
	case *undo:
		path += "?undo"
	}
	body, err := request(ctx, http.MethodPost, *addr, path, nil)
	var last archive.Position
	switch {
	case err != nil:
	case *undo:
		fmt.Fprintln(out, "the cluster takes writes again")
	default:
		if err = json.Unmarshal(body, &last); err == nil {
			fmt.Fprintln(out, "the cluster takes no writes, and its archive has all", positionText("up to ", last))
		}
	}
	return err
}

// printStandby is cluster status for a standby. It fails while that does not follow.
func printStandby(out io.Writer, s *node.StandbyStatus) error {
	fmt.Fprintf(out, "standby of:  %s\napplied:     %s\nlag:         %v\n", printable(s.Archive), positionText("up to ", s.Reached), s.Lag().Round(time.Second))
	if s.Error != "" {
		return errors.New("the standby does not follow: " + printable(s.Error))
	}
	return nil
}
