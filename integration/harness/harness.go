// Package harness runs real Polyreme processes for the integration tests.
package harness

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/cluster"
)

// Limits of the waits of tests.
const (
	readyLimit = 30 * time.Second
	stopLimit  = 40 * time.Second
	pollEvery  = 10 * time.Millisecond
)

// Binary returns the path of the polyreme binary: $POLYREME_BINARY, or the one
// that make build has put into bin.
func Binary(t testing.TB) string {
	t.Helper()
	if path := os.Getenv("POLYREME_BINARY"); path != "" {
		return path
	}
	path := filepath.Join(root(t), "bin", "polyreme")
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("no binary at %s: run make build first", path)
	}
	return path
}

// root returns the directory of the module.
func root(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != "/"; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
	}
	return dir
}

// Node is one process with its data directory and addresses.
type Node struct {
	Name string
	Dir  string
	SQL  string
	Peer string
	HTTP string
	// Files is the limit of open files of the process; 0 leaves it as it is.
	Files int
	Join  string
	Args  []string // further flags
	Env   []string // further variables
	// Program is the binary that Start runs, "" for that of Binary.
	Program string
	// Role is the one of Roles that DSN connects as; "" is the superuser.
	Role string

	secure bool
	t      testing.TB
	cmd    *exec.Cmd
	log    *os.File
	exit   chan struct{} // closed when the process has ended
}

// Cluster is several nodes on this machine.
type Cluster struct {
	Nodes   []*Node
	program string // of the nodes that Add starts
	t       testing.TB
}

// Start starts a cluster of n nodes and waits until all are voters.
func Start(t testing.TB, n int) *Cluster {
	t.Helper()
	return StartProgram(t, "", n)
}

// StartProgram is Start with another binary than that of Binary.
func StartProgram(t testing.TB, program string, n int) *Cluster {
	t.Helper()
	c := &Cluster{t: t, program: program}
	for range n {
		c.Add()
	}
	c.WaitVoters(n)
	return c
}

// Prepare returns n nodes that do not run yet.
func Prepare(t testing.TB, n int) *Cluster {
	t.Helper()
	c := &Cluster{t: t}
	for i := range n {
		c.Nodes = append(c.Nodes, NewNode(t, fmt.Sprintf("n%d", i+1)))
	}
	return c
}

// Add starts one more node, which joins the first. args are further flags.
func (c *Cluster) Add(args ...string) *Node {
	c.t.Helper()
	n := NewNode(c.t, fmt.Sprintf("n%d", len(c.Nodes)+1))
	n.Program, n.Args = c.program, args
	if len(c.Nodes) > 0 {
		n.Join = c.Nodes[0].Peer
	}
	c.Nodes = append(c.Nodes, n)
	n.Start()
	n.WaitReady()
	return n
}

// NewNode prepares a node with addresses of its own, without starting it.
func NewNode(t testing.TB, name string) *Node {
	t.Helper()
	n := &Node{Name: name, Dir: filepath.Join(t.TempDir(), "data"), t: t}
	n.SQL, n.Peer, n.HTTP = freeAddr(t), freeAddr(t), freeAddr(t)
	return n
}

// Start runs the process. It is killed when the test ends.
func (n *Node) Start() {
	n.t.Helper()
	args := []string{"start", "--data", n.Dir, "--name", n.Name, "--sql-addr", n.SQL, "--peer-addr", n.Peer, "--http-addr", n.HTTP}
	if n.Join != "" {
		args = append(args, "--join", n.Join)
	}
	program := n.Program
	if program == "" {
		program = Binary(n.t)
	}
	n.cmd = exec.Command(program, append(args, n.Args...)...)
	if n.Files > 0 {
		n.cmd = exec.Command("sh", append([]string{"-c", fmt.Sprintf(`ulimit -n %d && exec "$@"`, n.Files), "sh"}, n.cmd.Args...)...)
	}
	if n.log == nil {
		log, err := os.Create(filepath.Join(n.t.TempDir(), n.Name+".log"))
		if err != nil {
			n.t.Fatal(err)
		}
		n.log = log
		n.t.Cleanup(func() {
			n.Kill()
			if n.t.Failed() {
				data, _ := os.ReadFile(log.Name())
				n.t.Logf("log of %s:\n%s", n.Name, tail(data, 4000))
			}
			log.Close()
		})
	}
	// A node collects its garbage as it does for users, whatever the tests themselves run with.
	env := append(os.Environ(), "POLYREME_PASSWORD="+Password, "GOGC=", "GOMEMLIMIT=")
	n.cmd.Stdout, n.cmd.Stderr, n.cmd.Env = n.log, n.log, append(env, n.Env...)
	n.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := n.cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.exit = make(chan struct{})
	go func(cmd *exec.Cmd, exit chan struct{}) { // ends with the process
		cmd.Wait()
		close(exit)
	}(n.cmd, n.exit)
}

func tail(data []byte, n int) string { return string(data[max(0, len(data)-n):]) }

// Log returns what the node has logged.
func (n *Node) Log() string {
	data, err := os.ReadFile(n.log.Name())
	if err != nil {
		return err.Error()
	}
	return string(data)
}

// Kill ends the process at once, as kill -9 does, and waits for its end.
func (n *Node) Kill() {
	if n.cmd == nil || n.cmd.Process == nil {
		return
	}
	n.cmd.Process.Kill()
	<-n.exit
}

// Freeze suspends the process, and returns when all its threads stand still. The signal alone
// does not do that: they run on until one of them has been scheduled to take it.
func (n *Node) Freeze() {
	n.t.Helper()
	n.cmd.Process.Signal(syscall.SIGSTOP)
	var status syscall.WaitStatus
	if _, err := syscall.Wait4(n.PID(), &status, syscall.WUNTRACED, nil); err != nil || status.Exited() || status.Signaled() {
		n.t.Fatalf("node %s is not suspended: status %#x, %v", n.Name, status, err)
	}
}

// Thaw lets a frozen process go on.
func (n *Node) Thaw() { n.cmd.Process.Signal(syscall.SIGCONT) }

// Stop ends the process as an operator would and returns its exit code.
func (n *Node) Stop() int {
	n.t.Helper()
	n.cmd.Process.Signal(syscall.SIGTERM)
	return n.WaitExit()
}

// WaitExit waits for the process to end by itself and returns its exit code.
func (n *Node) WaitExit() int {
	n.t.Helper()
	select {
	case <-n.exit:
	case <-time.After(stopLimit):
		n.t.Fatalf("node %s does not end", n.Name)
	}
	return n.cmd.ProcessState.ExitCode()
}

// Running tells whether the process runs.
func (n *Node) Running() bool {
	select {
	case <-n.exit:
		return false
	default:
		return true
	}
}

// WaitReady waits until the node serves and has caught up.
func (n *Node) WaitReady() {
	n.t.Helper()
	deadline := time.Now().Add(readyLimit)
	for {
		body, code, err := n.Get("/readyz?sync")
		if err == nil && code == http.StatusOK {
			return
		}
		if !n.Running() {
			n.t.Fatalf("node %s has ended:\n%s", n.Name, tail([]byte(n.Log()), 2000))
		}
		if time.Now().After(deadline) {
			n.t.Fatalf("node %s is not ready: %s %v", n.Name, body, err)
		}
		time.Sleep(pollEvery)
	}
}

// Get asks the node's HTTP port.
func (n *Node) Get(path string) (string, int, error) {
	return n.GetAs("postgres:"+Password, path)
}

// GetAs is Get with USER:PASSWORD.
func (n *Node) GetAs(who, path string) (string, int, error) {
	client, scheme := http.Client{Timeout: readyLimit}, "http://"
	if n.secure {
		client.Transport, scheme = &http.Transport{TLSClientConfig: n.TLS(), DisableKeepAlives: true}, "https://"
	}
	r, err := client.Get(scheme + who + "@" + n.HTTP + path)
	if err != nil {
		return "", 0, err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), r.StatusCode, err
}

// Status returns the cluster as the node sees it.
func (n *Node) Status() (cluster.Status, error) {
	var s cluster.Status
	body, code, err := n.Get("/status")
	if err != nil {
		return s, err
	}
	if code != http.StatusOK {
		return s, fmt.Errorf("status %d: %s", code, body)
	}
	return s, json.Unmarshal([]byte(body), &s)
}

// DSN returns the connection string of the node.
func (n *Node) DSN() string {
	if n.secure {
		return n.DSNAs("postgres:"+Password, "postgres")
	}
	role := cmp.Or(n.Role, "postgres")
	return "postgres://" + role + "@" + n.SQL + "/" + role + "?sslmode=disable"
}

// Connect opens a connection, which is closed at the end of the test.
func (n *Node) Connect() *pgconn.PgConn {
	n.t.Helper()
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	c, err := pgconn.Connect(ctx, n.DSN())
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() {
		ctx, done := context.WithTimeout(context.Background(), time.Second)
		defer done()
		c.Close(ctx)
	})
	return c
}

// Query runs statements on a connection of their own and returns the rows of
// the last, fields separated by | and rows by newlines.
func (n *Node) Query(sql string) (string, error) {
	ctx, done := context.WithTimeout(context.Background(), time.Minute)
	defer done()
	c, err := pgconn.Connect(ctx, n.DSN())
	if err != nil {
		return "", err
	}
	defer c.Close(ctx)
	results, err := c.Exec(ctx, sql).ReadAll()
	if err != nil {
		return "", err
	}
	var out []string
	if len(results) > 0 {
		for _, row := range results[len(results)-1].Rows {
			fields := make([]string, len(row))
			for i, f := range row {
				fields[i] = string(f)
			}
			out = append(out, strings.Join(fields, "|"))
		}
	}
	return strings.Join(out, "\n"), nil
}

// MustQuery is Query for statements that must succeed.
func (n *Node) MustQuery(sql string) string {
	n.t.Helper()
	out, err := n.Query(sql)
	if err != nil {
		n.t.Fatalf("%s: %s: %v", n.Name, sql, err)
	}
	return out
}

// Leader waits for a leader and returns it.
func (c *Cluster) Leader() *Node {
	c.t.Helper()
	deadline := time.Now().Add(readyLimit)
	for time.Now().Before(deadline) {
		for _, n := range c.Nodes {
			if !n.Running() {
				continue
			}
			s, err := n.Status()
			if err != nil || s.Leader == "" {
				continue
			}
			for _, m := range s.Nodes {
				if m.ID == s.Leader {
					for _, leader := range c.Nodes {
						if leader.Peer == m.PeerAddr && leader.Running() {
							return leader
						}
					}
				}
			}
		}
		time.Sleep(pollEvery)
	}
	c.t.Fatal("the cluster has no leader")
	return nil
}

// WaitVoters waits until the cluster has n voters that answer.
func (c *Cluster) WaitVoters(n int) {
	c.t.Helper()
	var last cluster.Status
	var err error
	for deadline := time.Now().Add(readyLimit); time.Now().Before(deadline); time.Sleep(pollEvery) {
		if last, err = c.Nodes[0].Status(); err != nil {
			continue
		}
		voters := 0
		for _, m := range last.Nodes {
			if m.Voter && m.Error == "" {
				voters++
			}
		}
		if voters == n && last.Leader != "" {
			return
		}
	}
	c.t.Fatalf("the cluster does not have %d voters: %+v %v", n, last, err)
}

// Run runs a program to its end and returns its output.
func Run(t testing.TB, env []string, name string, args ...string) (string, error) {
	t.Helper()
	ctx, done := context.WithTimeout(context.Background(), 5*time.Minute)
	defer done()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = ctx.Err()
	}
	return string(out), err
}

// PID returns the process id of the node.
func (n *Node) PID() int { return n.cmd.Process.Pid }

// Memory returns a figure of the process's status in bytes: VmRSS is its resident memory, and VmHWM the peak of that.
func (n *Node) Memory(figure string) int64 {
	n.t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	if err != nil {
		n.t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), figure+":")
	var kilobytes int64
	if _, err := fmt.Sscan(rest, &kilobytes); err != nil {
		n.t.Fatal(err)
	}
	return kilobytes << 10
}
