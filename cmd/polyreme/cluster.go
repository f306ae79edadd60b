package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	"polyreme/cluster"
	"polyreme/node"
)

const clusterText = `Show and change the members of a cluster, through the HTTP port of any node.

Usage:
  polyreme cluster status               [--http-addr ADDR] [--json]
  polyreme cluster wait                 [--voters N] [--timeout DURATION] [--http-addr ADDR]
  polyreme cluster restart --command CMD [--timeout DURATION] [--http-addr ADDR]
  polyreme cluster join --to PEER_ADDR  [--http-addr ADDR]
  polyreme cluster leave                [--node ID|NAME] [--http-addr ADDR]
  polyreme cluster demote               [--undo] [--http-addr ADDR]
  polyreme cluster transfer-leader      [--node ID|NAME] [--http-addr ADDR]

With TLS, where the commands above need --data DIR as well:
  polyreme cluster token --data DIR        [--ttl DURATION] [--uses N] [--monitor]
  polyreme cluster token --new-cluster
  polyreme cluster certificate --data DIR  [--user ROLE] [--ttl DURATION]
  polyreme cluster rotate-ca --data DIR    [--finish] [--http-addr ADDR]

Each of them explains itself with --help.`

const adminLimit = 90 * time.Second

// actions are those of a command, by their names.
type actions map[string]func(context.Context, []string, io.Writer) error

func clusterActions() actions {
	return actions{
		"status": clusterStatus, "wait": clusterWait, "restart": clusterRestart, "demote": clusterDemote,
		"join": clusterJoin, "leave": clusterLeave, "transfer-leader": clusterTransfer,
		"token": clusterToken, "certificate": clusterCertificate, "rotate-ca": clusterRotate,
	}
}

func runCluster(ctx context.Context, args []string, out io.Writer) error {
	return runAction(ctx, "cluster", clusterText, clusterActions(), args, out)
}

// runAction runs the action of a command that the first argument names.
func runAction(ctx context.Context, command, text string, all actions, args []string, out io.Writer) error {
	if len(args) > 1 && isHelp(args[0]) && !isHelp(args[1]) {
		args = []string{args[1], "--help"}
	}
	if len(args) == 0 || isHelp(args[0]) {
		if h, asks := out.(*help); asks {
			h.takeActions(text, all)
		}
		fmt.Fprintln(out, text)
		if len(args) == 0 {
			return errors.New("no action given")
		}
		return nil
	}
	action := all[args[0]]
	if action == nil {
		return fmt.Errorf("unknown action %q: see polyreme %s --help", args[0], command)
	}
	return action(ctx, args[1:], out)
}

func clusterStatus(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster status", "Show the nodes of the cluster.\n\nExample:\n  polyreme cluster status --http-addr 127.0.0.1:8433", out)
	addr := endpointFlags(flags, "any node")
	asJSON := flags.Bool("json", false, "print JSON")
	if err := parse(flags, args); err != nil {
		return err
	}
	body, err := request(ctx, http.MethodGet, *addr, "/status", nil)
	if err != nil {
		return err
	}
	if *asJSON {
		_, err := out.Write(body)
		return err
	}
	var s node.Status
	if err := json.Unmarshal(body, &s); err != nil {
		return fmt.Errorf("answer of %s not understood: %w", *addr, err)
	}
	if s.Standby != nil {
		return printStandby(out, s.Standby)
	}
	err = printStatus(out, s.Status)
	if a := s.Archive; a.Location != "" {
		fmt.Fprintf(out, "archive: %s; verified: %s\n", positionText("restorable up to ", a.Newest), proofText(a.Proof))
	}
	return err
}

func printStatus(out io.Writer, s cluster.Status) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "ID\tNAME\tSQL\tPEER\tHTTP\tROLE\tVOTER\tTERM\tAPPLIED\tLAG\tVERSION\tSTATE")
	leader := "none"
	for _, n := range s.Nodes {
		voter := "no"
		if n.Voter {
			voter = "yes"
		} else if n.ReplaceAfter != 0 {
			voter = "spare"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\t%s\t%s\n",
			n.ID, n.Name, n.SQLAddr, n.PeerAddr, n.HTTPAddr, n.Role, voter, n.Term, n.Applied, n.Lag, n.Version, n.State)
		if n.ID == s.Leader {
			leader = n.Name
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, n := range s.Nodes {
		if n.Pinned {
			fmt.Fprintf(out, "\n%s: pinned as the leader by transfer-leader; its flag --unpin ends that", n.Name)
		}
		if n.Note != "" {
			fmt.Fprintf(out, "\n%s: %s", n.Name, n.Note)
		}
		for _, warning := range n.Warnings {
			fmt.Fprintf(out, "\n%s: warning: %s", n.Name, warning)
		}
	}
	printReleases(out, s)
	_, err := fmt.Fprintf(out, "\nleader: %s\n", leader)
	return err
}

func clusterJoin(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster join", "Tell a running, empty node to join a cluster.\n\nExample:\n  polyreme cluster join --http-addr 127.0.0.1:8435 --to 127.0.0.1:7432", out)
	addr := endpointFlags(flags, "the empty node")
	to := flags.String("to", "", "peer addresses of the cluster, separated by commas (required)")
	if err := parse(flags, args); err != nil {
		return err
	}
	if *to == "" {
		return errors.New("no address to join: give one with --to PEER_ADDR")
	}
	for _, peer := range splitList(*to) {
		if err := node.CheckAddress("--to", peer); err != nil {
			return err
		}
	}
	before, err := nodeID(ctx, *addr)
	if err != nil {
		return err
	}
	if _, err := request(ctx, http.MethodPost, *addr, "/cluster/join", map[string]any{"to": splitList(*to)}); err != nil {
		return err
	}
	if err := waitJoined(ctx, *addr, before); err != nil {
		return err
	}
	fmt.Fprintln(out, "joined")
	return nil
}

// nodeID asks a node for its id.
func nodeID(ctx context.Context, addr endpoint) (string, error) {
	s, err := status(ctx, addr)
	return s.Node, err
}

func status(ctx context.Context, addr endpoint) (cluster.Status, error) {
	var s cluster.Status
	body, err := request(ctx, http.MethodGet, addr, "/status", nil)
	if err != nil {
		return s, err
	}
	return s, json.Unmarshal(body, &s)
}

// waitJoined waits until the node at addr, which had the id before, is a
// member of a cluster of several under its new id.
func waitJoined(ctx context.Context, addr endpoint, before string) error {
	ctx, done := context.WithTimeout(ctx, adminLimit)
	defer done()
	for {
		if s, err := status(ctx, addr); err == nil && s.Node != before && len(s.Nodes) > 1 {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the node at %s has not joined yet: see its log, and polyreme cluster status", addr)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func clusterLeave(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster leave", "Remove a node from its cluster. A leader hands its leadership over first.\n\nExample:\n  polyreme cluster leave --node n3", out)
	addr := endpointFlags(flags, "any node")
	member := flags.String("node", "", "id or name of the node (default: the node asked)")
	if err := parse(flags, args); err != nil {
		return err
	}
	if _, err := request(ctx, http.MethodPost, *addr, "/cluster/leave", map[string]string{"node": *member}); err != nil {
		return err
	}
	fmt.Fprintln(out, "left")
	return nil
}

func clusterTransfer(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster transfer-leader", "Make a node the leader. It stays that until the next election, wherever the writes come from.\n\nExample:\n  polyreme cluster transfer-leader --node n2", out)
	addr := endpointFlags(flags, "any node")
	member := flags.String("node", "", "id or name of the new leader (default: the one with the newest log)")
	unpin := flags.Bool("unpin", false, "move nothing now, and let the leadership follow the writes and the preferred zones again")
	if err := parse(flags, args); err != nil {
		return err
	}
	path, result := "/cluster/transfer-leader", "transferred"
	if *unpin && *member != "" {
		return errors.New("give either --node or --unpin")
	} else if *unpin {
		path, result = "/cluster/unpin-leader", "unpinned"
	}
	if _, err := request(ctx, http.MethodPost, *addr, path, map[string]string{"node": *member}); err != nil {
		return err
	}
	fmt.Fprintln(out, result)
	return nil
}

// request sends a request to the HTTP port of a node and returns the body of
// its answer, or the error that it says.
func request(ctx context.Context, method string, addr endpoint, path string, body any) ([]byte, error) {
	ctx, done := context.WithTimeout(ctx, adminLimit)
	defer done()
	answer, err := openRequest(ctx, method, addr, path, body)
	if err != nil {
		return nil, err
	}
	defer answer.Close()
	return io.ReadAll(io.LimitReader(answer, 1<<20))
}

// openRequest is request for an answer of any length and duration.
func openRequest(ctx context.Context, method string, addr endpoint, path string, body any) (io.ReadCloser, error) {
	if err := node.RefuseURL("--http-addr", addr.addr); err != nil {
		return nil, err
	}
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, method, "http://"+addr.addr+path, bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("--http-addr %q is not HOST:PORT: %w", addr, err)
	}
	client, err := addr.client(r)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(r)
	if err != nil {
		return nil, fmt.Errorf("no node answers at %s: give the HTTP address of a running node with --http-addr (%w)", addr, err)
	}
	if response.StatusCode < 300 {
		return response.Body, nil
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	if err != nil {
		return nil, err
	}
	if bytes.Contains(answer, []byte("HTTPS")) {
		return nil, fmt.Errorf("the node at %s %w", addr, errNeedsTLS)
	}
	if line, _, _ := strings.Cut(string(answer), "\n"); strings.HasPrefix(line, "not ready: ") {
		return nil, errors.New(printable(line))
	}
	var failure struct{ Error, Hint string }
	if json.Unmarshal(answer, &failure) != nil || failure.Error == "" {
		return nil, fmt.Errorf("node at %s answers %s", addr, response.Status)
	}
	if response.StatusCode == http.StatusUnauthorized {
		return nil, unauthorized(failure.Error)
	}
	if failure.Hint != "" {
		return nil, fmt.Errorf("%s (%s)", failure.Error, failure.Hint)
	}
	return nil, errors.New(failure.Error)
}

var errNeedsTLS = errors.New("uses TLS: give its data directory with --data DIR")

// unauthorized is why a node has not let a request in.
type unauthorized string

func (u unauthorized) Error() string { return string(u) }
