package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"slices"
	"time"

	"polyreme/archive"
	"polyreme/node"
)

const restoreText = `Make a new cluster of one node from an archive, or bring one database back into a running
cluster under another name. The archive is only read. docs/backup.md is the manual.

Usage:
  polyreme restore --from ARCHIVE --data DIR   [MOMENT]
  polyreme restore --database NAME --as NAME   [MOMENT] [--from ARCHIVE] [--http-addr ADDR]

MOMENT is --at TIME, --before TRANSACTION or --point NAME; without it the newest is restored.
With --database the node reads the archive, by default its cluster's own. The credentials and the key
then come from the node's environment.
` + archiveText + `

Examples:
  polyreme restore --from /mnt/backup/shop --data n1
  polyreme restore --database shop --as shop_before --at '10m ago'`

func runRestore(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("restore", restoreText, out)
	var asked node.DatabaseRequest
	flags.StringVar(&asked.From, "from", "", "the archive")
	flags.StringVar(&asked.Database, "database", "", "the one database to restore, by the name that it had then")
	flags.StringVar(&asked.As, "as", "", "the name of the restored database")
	timeFlag(flags, &asked.Target.Time, "at", "restore what was committed up to this time")
	flags.Func("before", "restore all before this transaction, as backup log numbers it", func(text string) error { return asked.Target.Before.UnmarshalText([]byte(text)) })
	flags.StringVar(&asked.Target.Point, "point", "", "restore up to the newest pg_create_restore_point of this name")
	addr := endpointFlags(flags, "any node, for --database")
	flags.Lookup("data").Usage = "the empty data directory of the new node; with --database and TLS, that of a node whose keys let you in"
	r := reporterFlags(flags, out)
	patience := r.storeFlags(flags, node.DefaultPatience)
	if err := parse(flags, args); err != nil {
		return err
	}
	var moments []string
	flags.Visit(func(f *flag.Flag) {
		if slices.Contains([]string{"at", "before", "point"}, f.Name) {
			moments = append(moments, f.Name)
		}
	})
	switch {
	case len(moments) > 1:
		return errors.New("give only one of --at, --before and --point")
	case len(moments) == 1 && asked.Target == archive.Target{}: // as of a variable that is not set
		return errors.New("--" + moments[0] + " names no moment")
	case (asked.Database == "") != (asked.As == ""):
		return errors.New("--database NAME and --as NEW_NAME go together: a restore overwrites nothing")
	case asked.Database != "":
		asked.Patience = max(*patience, time.Nanosecond) // 0 would be the node's default
		return restoreDatabase(ctx, *addr, asked, r)
	case addr.dir == "":
		return errors.New("no data directory: give an empty one with --data DIR, or name one database with --database")
	}
	return restoreCluster(ctx, asked.From, asked.Target, addr.dir, orEnvironment(addr.encryption), *patience, r)
}

func restoreCluster(ctx context.Context, from string, target archive.Target, dir string, e node.Encryption, patience time.Duration, r *reporter) error {
	a, err := openArchive(ctx, from, patience, r)
	if err != nil {
		return err
	}
	defer a.Close()
	restored, err := node.Restore(ctx, a, target, dir, e, r.progress)
	if err != nil {
		return r.fail(err)
	}
	advice := ""
	if e.KeyFile != "" || e.KeyCommand != "" {
		advice = "\nThe directory is encrypted: give the node the same --" + keyFileFlag + " or --" + keyCommandFlag + ".\n"
	}
	if restored.Advice != "" {
		advice += "\n" + restored.Advice + "\n"
	}
	return r.result(restored, "%srestored %s\n\n%s is a new cluster of one node, without a continuous archive. Start it, and let others join:\n\n  polyreme start --data %[3]s\n%[4]s",
		noticesText(restored), positionText("up to ", restored.Position), dir, advice)
}

func restoreDatabase(ctx context.Context, addr endpoint, asked node.DatabaseRequest, r *reporter) error {
	answer, err := requestData(ctx, addr, "/backup/restore-database", asked)
	if err != nil {
		return err
	}
	defer answer.Close()
	restored, err := node.AwaitDatabase(answer, r.progress)
	if err != nil {
		return r.fail(err)
	}
	return r.result(restored, "%sdatabase %q is %q %s\n", noticesText(restored), asked.As, asked.Database, positionText("as of ", restored.Position))
}

func noticesText(r node.Restored) (text string) {
	for _, notice := range r.Notices {
		text += "notice: " + notice + "\n"
	}
	return text
}
