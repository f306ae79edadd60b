package main

import (
	"context"
	"errors"
	"io"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/node"
)

const forgetText = `Let a manual backup expire. Until then the retention of a continuous archive in the same
place leaves it alone.
` + archiveText + `

Example:
  polyreme backup forget --from /mnt/backup/shop --at '2026-03-02 09:00:06.412093+00'`

func backupForget(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup forget", forgetText, out)
	r := reporterFlags(flags, out)
	open := fromFlags(flags, r, briefPatience)
	var at time.Time
	timeFlag(flags, &at, "at", "the time of the backup, exactly as backup list shows it (required)")
	if err := parse(flags, args); err != nil {
		return err
	}
	if at.IsZero() {
		return errors.New("no backup is named: give its time with --at")
	}
	a, err := open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	if err := a.Forget(ctx, at); err != nil {
		return err
	}
	return r.result(map[string]time.Time{"forgotten": at}, "the backup of %s may expire now\n", archive.FormatTime(at))
}

const rekeyText = `Encrypt an archive with a new key. Put the new key before the old one, as the first line of
the key's file, here and on each node that writes the archive. The cluster goes on writing
meanwhile. If the command is interrupted, run it again.
` + archiveText + `

Example:
  POLYREME_ARCHIVE_KEY_FILE=archive.key polyreme backup rekey --from /mnt/backup/shop`

func backupRekey(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("backup rekey", rekeyText, out)
	r := reporterFlags(flags, out)
	open := fromFlags(flags, r, node.DefaultPatience)
	if err := parse(flags, args); err != nil {
		return err
	}
	a, err := open(ctx)
	if err != nil {
		return err
	}
	defer a.Close()
	rewritten, err := a.Rekey(ctx, func(done, total int64) { r.progress(restore.Progress{Phase: "objects", Done: done, Total: total}) })
	if err != nil {
		return r.fail(err)
	}
	return r.result(map[string]int{"rewritten": rewritten}, "%d objects were written again. The archive needs only the first key now.\n", rewritten)
}
