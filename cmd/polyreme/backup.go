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
	"strings"
	"text/tabwriter"
	"time"

	"polyreme/archive"
	"polyreme/archive/location"
	"polyreme/archive/restore"
	"polyreme/node"
)

const backupText = `Make, list and verify backups. docs/backup.md is the manual.

Usage:
  polyreme backup create --to ARCHIVE    [--http-addr ADDR]
  polyreme backup status                 [--http-addr ADDR] [--wait]
  polyreme backup list   --from ARCHIVE
  polyreme backup log    --from ARCHIVE  [--around TIME] [--within DURATION]
  polyreme backup verify --from ARCHIVE  [--scratch DIR]
  polyreme backup keygen

Each of them explains itself with --help. A cluster keeps a continuous archive after
  ALTER SYSTEM SET polyreme.archive = 'ARCHIVE'
` + archiveText

const archiveText = `
ARCHIVE is a directory, or s3://BUCKET/PATH with ?region=NAME and, for another server than
Amazon's, ?endpoint=URL. The environment has the rest:
  AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE
  POLYREME_ARCHIVE_KEY or POLYREME_ARCHIVE_KEY_FILE, for an archive that is encrypted`

func runBackup(ctx context.Context, args []string, out io.Writer) error {
	return runAction(ctx, "backup", backupText, actions{
		"create": backupCreate, "status": backupStatus, "list": backupList, "log": backupLog, "verify": backupVerify, "keygen": backupKeygen,
	}, args, out)
}

func backupCreate(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup create", "Copy all databases, roles and settings at one moment from a running node. This command\nwrites the archive, not the node.\n"+
		archiveText+"\n\nExample:\n  polyreme backup create --to /mnt/backup/shop", out)
	to := flags.String("to", "", "an empty place, or an archive of the same cluster (required)")
	addr := endpointFlags(flags, "any node")
	r := reporterFlags(flags, out)
	if err := parse(flags, args); err != nil {
		return err
	}
	if _, err := location.Parse(*to); err != nil {
		return fmt.Errorf("--to: %w", err)
	}
	pages, err := requestData(ctx, *addr, "/backup/pages", nil)
	if err != nil {
		return err
	}
	defer pages.Close()
	state, err := node.StoreBackup(ctx, pages, *to, r.progress)
	if err != nil {
		return r.fail(err)
	}
	result := struct {
		archive.Position
		Databases   int   `json:"databases"`
		Bytes       int64 `json:"bytes"`
		StoredBytes int64 `json:"stored_bytes"`
	}{state.Position, len(state.Files), state.Bytes(), state.Added}
	return r.result(result, "backup of %s (entry %d): %s, stored as %s\n", archive.FormatTime(state.Time), state.Index, sizeText(result.Bytes), sizeText(state.Added))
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
	flags := newFlags("backup status", "Show how the continuous archive of a running cluster is doing. It fails if the archive does.\n\nExample:\n  polyreme backup status --wait", out)
	addr := endpointFlags(flags, "any node")
	wait := flags.Bool("wait", false, "wait, for up to a minute, until all that was acknowledged before can be restored")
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
	err = r.result(s, "archive:     %s\nwritten by:  %s\nrestorable:  %s\nlast state:  %s\nverified:    %s\nlag:         %v\n",
		s.Location, cmp.Or(s.Node, "nobody yet"), positionText("up to ", s.Newest), positionText("", s.State), proofText(s.Proof), s.Lag().Round(time.Second))
	if trouble := cmp.Or(s.Error, s.Proof.Failure); trouble != "" {
		return errors.New("the archive fails: " + trouble)
	}
	return err
}

func positionText(prefix string, p archive.Position) string {
	if p.Index == 0 {
		return "nothing yet"
	}
	return fmt.Sprintf("%s%s (entry %d)", prefix, archive.FormatTime(p.Time), p.Index)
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

// fromFlag is for the archive that a command reads.
func fromFlag(flags *flag.FlagSet) (open func(context.Context) (*archive.Archive, error)) {
	from := flags.String("from", "", "the archive (required)")
	return func(ctx context.Context) (*archive.Archive, error) { return openArchive(ctx, *from) }
}

func openArchive(ctx context.Context, from string) (*archive.Archive, error) {
	if _, err := location.Parse(from); err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	return archive.Open(ctx, from, archive.Options{})
}

func backupList(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup list", "Show what can be restored from an archive.\n"+archiveText+"\n\nExample:\n  polyreme backup list --from /mnt/backup/shop", out)
	open, r := fromFlag(flags), reporterFlags(flags, out)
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
	fmt.Fprintf(w, "states:\t%d in %s\nlog:\t%s\nverified:\t%s\n", len(o.States), sizeText(o.PageBytes), sizeText(o.LogBytes), proofText(o.Proof))
	if len(o.Windows) == 0 {
		fmt.Fprintln(w, "restorable:\tnothing yet")
	}
	for _, window := range o.Windows {
		fmt.Fprintf(w, "restorable:\t%s\n", window)
	}
	for _, p := range o.Points {
		fmt.Fprintf(w, "restore point:\t%s  %s\n", archive.FormatTime(p.Time), printable(p.Name))
	}
	w.Flush()
	return r.result(o, "%s", &text)
}

func backupVerify(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup verify", `Prove that an archive can be restored. It reads every object, restores the newest state aside,
compares all rows with those that the state before and the log give, applies the rest of the
log, and checks each database. It changes nothing in the archive.
`+archiveText+"\n\nExample:\n  polyreme backup verify --from /mnt/backup/shop", out)
	open, r := fromFlag(flags), reporterFlags(flags, out)
	scratch := flags.String("scratch", os.TempDir(), "directory with room for one copy of the databases")
	if err := parse(flags, args); err != nil {
		return err
	}
	a, err := open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	if err := a.CheckObjects(ctx, func(done, total int64) { r.progress(restore.Progress{Phase: "objects", Done: done, Total: total}) }); err != nil {
		return r.fail(err)
	}
	dir, err := os.MkdirTemp(*scratch, "polyreme-verify-")
	if err != nil {
		return r.fail(fmt.Errorf("--scratch: %w", err))
	}
	report, err := (&restore.Job{Archive: a, Dir: dir, CheckRoom: node.CheckRoom, Progress: r.progress}).Verify(ctx, true)
	if err != nil {
		return r.fail(err)
	}
	compared := "No log leads to it from an earlier state, so its rows were not compared."
	if report.From.Index != 0 {
		compared = "The log from the state of " + archive.FormatTime(report.From.Time) + " gives the same rows."
	}
	return r.result(report, "All objects are whole. The state of %s is sound.\n%s\nverified up to %s\n", archive.FormatTime(report.State.Time), compared, positionText("", report.Reached))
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
