package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"polyreme/archive"
	"polyreme/archive/location"
	"polyreme/archive/restore"
	"polyreme/archive/store"
	"polyreme/node"
	"polyreme/raftlog/atrest"
	"polyreme/service/archiver"
)

const backupText = `Make, list and verify backups. docs/backup.md is the manual.

Usage:
  polyreme backup create --to ARCHIVE    [--http-addr ADDR]
  polyreme backup status                 [--http-addr ADDR] [--wait]
  polyreme backup list   --from ARCHIVE
  polyreme backup log    --from ARCHIVE  [--around TIME] [--within DURATION]
  polyreme backup verify --from ARCHIVE  [--scratch DIR]
  polyreme backup forget --from ARCHIVE  --at TIME
  polyreme backup keygen
  polyreme backup rekey  --from ARCHIVE

Each of them explains itself with --help. A cluster keeps a continuous archive after
  ALTER SYSTEM SET polyreme.archive = 'ARCHIVE'
` + archiveText

const archiveText = `
ARCHIVE is a directory, or s3://BUCKET/PATH with ?region=NAME and, for another server than
Amazon's, ?endpoint=URL. The environment has the rest:
  AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE; or see --s3-credentials
  AWS_REGION, AWS_ENDPOINT_URL and AWS_CA_BUNDLE, where the defaults do not fit
  POLYREME_ARCHIVE_KEY or POLYREME_ARCHIVE_KEY_FILE, for an archive that is encrypted`

func runBackup(ctx context.Context, args []string, out io.Writer) error {
	return runAction(ctx, "backup", backupText, actions{
		"create": backupCreate, "status": backupStatus, "list": backupList, "log": backupLog, "verify": backupVerify, "keygen": backupKeygen,
		"forget": backupForget, "rekey": backupRekey,
	}, args, out)
}

func backupCreate(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup create", "Copy all databases, roles and settings at one moment from a running node. This command\nwrites the archive, not the node.\n"+
		archiveText+"\n\nExample:\n  polyreme backup create --to /mnt/backup/shop", out)
	to := flags.String("to", "", "an empty place, or an archive of the same cluster (required)")
	addr := endpointFlags(flags, "any node")
	r := reporterFlags(flags, out)
	patience := r.storeFlags(flags, node.DefaultPatience)
	if err := parse(flags, args); err != nil {
		return err
	}
	l, err := location.Parse(*to)
	if err == nil && l.Dir != "" {
		*to, err = filepath.Abs(l.Dir) // so that the result says where it is
	}
	if err != nil {
		return fmt.Errorf("--to: %w", err)
	}
	state, err := copyFromNode(ctx, *addr, *to, *patience, r)
	if err != nil {
		return r.fail(err)
	}
	result := struct {
		archive.Position
		Location    string `json:"location"`
		Databases   int    `json:"databases"`
		Bytes       int64  `json:"bytes"`
		StoredBytes int64  `json:"stored_bytes"`
	}{state.Position, *to, len(state.Files), state.Bytes(), state.Added}
	return r.result(result, "backup of %s: %s, stored as %s in %s\n", positionText("", state.Position), sizeText(result.Bytes), sizeText(state.Added), *to)
}

const (
	// copiesMax is how often a backup begins. A node that dies of each attempt is not asked for ever.
	copiesMax     = 5
	nodeRetryWait = time.Second
)

// copyFromNode stores a node's pages in an archive. If the answer breaks off it waits for the node and begins anew, because
// only the lost request knew which pages have changed since they were sent.
func copyFromNode(ctx context.Context, addr endpoint, to string, patience time.Duration, r *reporter) (*archive.State, error) {
	pages, err := requestData(ctx, addr, "/backup/pages", nil)
	for copies := 1; err == nil; copies++ {
		var state *archive.State
		state, err = node.StoreBackup(ctx, pages, to, r.options(patience), r.progress)
		if pages.Close(); !errors.Is(err, node.ErrBrokenOff) || copies == copiesMax {
			return state, err
		}
		for lost := time.Now(); err != nil && time.Since(lost) < patience && ctx.Err() == nil; {
			r.progress(restore.Progress{Trouble: err.Error()})
			time.Sleep(nodeRetryWait)
			pages, err = requestData(ctx, addr, "/backup/pages", nil)
		}
	}
	return nil, err
}

// requestData asks a node for something that takes long. A password goes to one without TLS only when that asks for it.
func requestData(ctx context.Context, addr endpoint, path string, body any) (io.ReadCloser, error) {
	answer, err := openRequest(ctx, http.MethodPost, addr, path, body)
	if errors.As(err, new(unauthorized)) && addr.dir+addr.ca == "" && os.Getenv("PGPASSWORD") != "" {
		addr.plainPassword = true
		return openRequest(ctx, http.MethodPost, addr, path, body)
	}
	return answer, err
}

func backupStatus(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup status", "Show how the continuous archive of a running cluster is doing. It fails unless the archive is sound:\na restore of the newest moment would succeed, on any node.\n\nExample:\n  polyreme backup status --wait", out)
	addr := endpointFlags(flags, "any node")
	wait := flags.Bool("wait", false, "wait, for up to a minute, until each running node finds in the store all that was acknowledged before")
	r := reporterFlags(flags, out)
	if err := parse(flags, args); err != nil {
		return err
	}
	if *wait {
		if _, err := request(ctx, http.MethodPost, *addr, "/backup/archived", nil); err != nil {
			return err
		}
	}
	body, err := request(ctx, http.MethodGet, *addr, "/status", nil)
	if err != nil {
		return err
	}
	var status node.Status
	if err := json.Unmarshal(body, &status); err != nil {
		return fmt.Errorf("answer of %s not understood: %w", *addr, err)
	}
	s := status.Archive
	if s.Location == "" {
		return errors.New("this node knows of no continuous archive: set polyreme.archive, or ask another node than a witness")
	}
	if err := r.result(s, "%s", statusText(s)); err != nil {
		return err
	}
	if at := slices.IndexFunc(s.Problems, func(p archiver.Problem) bool { return p.Failure }); at >= 0 {
		return errors.New(s.Problems[at].Text)
	}
	if trouble := cmp.Or(s.Error, s.Proof.Failure); trouble != "" { // a node of release 0.2.0 lists no problems
		return errors.New("the archive fails: " + trouble)
	}
	return nil
}

func statusText(s archiver.Status) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 4, 2, ' ', 0)
	fmt.Fprintf(w, "archive:\t%s\nwritten by:\t%s\nrestorable:\t%s\n", s.Location, cmp.Or(s.Node, "nobody yet"), positionText("up to ", s.Newest))
	for _, lost := range s.Lost {
		fmt.Fprintf(w, "lost:\t%s\n", lost)
	}
	fmt.Fprintf(w, "base backup:\t%s\nverified:\t%s\nlag:\t%v\n", positionText("", s.State), proofText(s.Proof), s.Lag.Round(time.Second))
	if c := s.Copy; c.Location != "" {
		fmt.Fprintf(w, "copy:\t%s, %s\n", c.Location, positionText("up to ", c.Newest))
	}
	for _, p := range s.Problems {
		fmt.Fprintf(w, "%s:\t%s\n\t%s\n", map[bool]string{true: "failure", false: "warning"}[p.Failure], printable(p.Text), p.Remedy)
	}
	w.Flush()
	return text.String()
}

func positionText(prefix string, p archive.Position) string {
	if p.Index == 0 {
		return "nothing yet"
	}
	return fmt.Sprintf("%s%s (log position %d)", prefix, archive.FormatTime(p.Time), p.Index)
}

func proofText(p archive.Proof) string {
	switch {
	case p.Time.IsZero():
		return "never"
	case p.Failure != "":
		return archive.FormatTime(p.Time) + ", and it FAILED: " + p.Failure
	}
	return archive.FormatTime(p.Time)
}

// briefPatience is for how long a command that only looks at an archive waits for its store.
const briefPatience = 10 * time.Second

// roleFlags say where the credentials of S3 come from. The result has the values of their variables until they are parsed.
func roleFlags(flags *flag.FlagSet) *store.Role {
	const source, metadata = "s3-credentials", "s3-metadata-url"
	role := new(store.Role)
	flags.StringVar(&role.Source, source, store.FromEnvironment, "where the credentials of S3 come from: environment, web-identity, container or instance")
	flags.StringVar(&role.Metadata, metadata, "", "address of the cloud's metadata service, for --"+source+" instance or container")
	role.Source, role.Metadata = cmp.Or(os.Getenv(variableOf(source)), role.Source), os.Getenv(variableOf(metadata))
	return role
}

// storeFlags are those of a command that uses a store. The result is its patience.
func (r *reporter) storeFlags(flags *flag.FlagSet, usual time.Duration) *time.Duration {
	r.role = roleFlags(flags)
	return flags.Duration("retry-for", usual, "for how long to try again while the store is unavailable")
}

// fromFlags are those for the archive that a command reads.
func fromFlags(flags *flag.FlagSet, r *reporter, usual time.Duration) (open func(context.Context) (*archive.Archive, error)) {
	from, patience := flags.String("from", "", "the archive (required)"), r.storeFlags(flags, usual)
	return func(ctx context.Context) (*archive.Archive, error) { return openArchive(ctx, *from, *patience, r) }
}

func openArchive(ctx context.Context, from string, patience time.Duration, r *reporter) (*archive.Archive, error) {
	if _, err := location.Parse(from); err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	a, err := archive.Open(ctx, from, r.options(patience))
	if err != nil {
		return nil, err
	}
	for _, text := range a.Notices() {
		r.notice(text)
	}
	return a, nil
}

func backupList(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup list", "Show what can be restored from an archive.\n"+archiveText+"\n\nExample:\n  polyreme backup list --from /mnt/backup/shop", out)
	r := reporterFlags(flags, out)
	open := fromFlags(flags, r, briefPatience)
	if err := parse(flags, args); err != nil {
		return err
	}
	a, err := open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	o, err := a.Overview(ctx)
	if err != nil {
		return err
	}
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 4, 2, ' ', 0)
	fmt.Fprintf(w, "cluster:\t%s%s\n", o.Cluster, map[bool]string{true: ", encrypted"}[o.Encrypted])
	fmt.Fprintf(w, "base backups:\t%d in %s\nlog:\t%s\nverified:\t%s\n", len(o.States), sizeText(o.PageBytes), sizeText(o.LogBytes), proofText(o.Proof))
	if len(o.Windows) == 0 {
		fmt.Fprintln(w, "restorable:\tnothing yet")
	}
	for _, window := range o.Windows {
		fmt.Fprintf(w, "restorable:\t%s\n", window)
	}
	for _, k := range o.Kept {
		fmt.Fprintf(w, "kept:\t%s  %s\n", archive.FormatTime(k.Time), map[bool]string{true: "manual", false: "periodic"}[k.Manual])
	}
	for _, window := range o.Lost {
		fmt.Fprintf(w, "lost:\t%s\n", window)
	}
	for _, damage := range o.Damage {
		fmt.Fprintf(w, "damage:\t%s\n", printable(damage))
	}
	for _, p := range o.Points {
		fmt.Fprintf(w, "restore point:\t%s  %s\n", archive.FormatTime(p.Time), printable(p.Name))
	}
	w.Flush()
	return r.result(o, "%s", &text)
}

func backupVerify(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup verify", `Prove that an archive can be restored. It reads every object, restores the newest base backup
into a temporary directory, and compares all rows with a restore of the same moment from the previous
base backup and the log. Then it applies the rest of the log, and checks each database. It changes
nothing in the archive.
`+archiveText+"\n\nExample:\n  polyreme backup verify --from /mnt/backup/shop", out)
	r := reporterFlags(flags, out)
	open := fromFlags(flags, r, node.DefaultPatience)
	scratch := flags.String("scratch", "", "directory with room for one copy of the databases (default: $TMPDIR or /tmp, else /var/tmp or the current one)")
	if err := parse(flags, args); err != nil {
		return err
	}
	a, err := open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	dir, err := makeScratch(*scratch, os.TempDir(), "/var/tmp", ".")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := a.CheckObjects(ctx, func(done, total int64) { r.progress(restore.Progress{Phase: "objects", Done: done, Total: total}) }); err != nil {
		return r.fail(err)
	}
	report, err := (&restore.Job{Archive: a, Dir: dir, Key: atrest.NewKey(atrest.NewSecret()), CheckRoom: node.CheckRoom, Progress: r.progress}).Verify(ctx, true)
	if err != nil {
		return r.fail(err)
	}
	compared := "No log leads to it from an earlier base backup, so its rows were not compared."
	if report.From.Index != 0 {
		compared = "The log from the base backup of " + archive.FormatTime(report.From.Time) + " gives the same rows."
	}
	return r.result(report, "All objects are whole. The base backup of %s is sound.\n%s\nverified up to %s\n", archive.FormatTime(report.State.Time), compared, positionText("", report.Reached))
}

// makeScratch makes a directory in the one that is given, or else in the first of some others that allows it.
func makeScratch(given string, others ...string) (dir string, err error) {
	if given != "" {
		others = []string{given}
	}
	for _, parent := range others {
		if dir, err = os.MkdirTemp(parent, "polyreme-verify-"); err == nil {
			return dir, nil
		}
	}
	return "", fmt.Errorf("no directory can be made in %s: give one that has room for the databases with --scratch (%w)", strings.Join(others, ", "), err)
}

func backupKeygen(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup keygen", "Print a new key for an encrypted archive. Without it nothing can be restored: keep a copy elsewhere.\n\nExample:\n  (umask 077; polyreme backup keygen > archive.key)", out)
	if err := parse(flags, args); err != nil {
		return err
	}
	key, err := archive.NewKey()
	if err == nil {
		_, err = fmt.Fprintln(out, key)
	}
	return err
}
