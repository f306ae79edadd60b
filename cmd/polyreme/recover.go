package main

import (
	"context"
	"errors"
	"io"

	"polyreme/node"
	"polyreme/raftlog"
)

const recoverText = `Bring a cluster back that cannot go on. Run it on the data directory of a
stopped node.

When most nodes are lost for good, --new-cluster shows what this node and the
others have, what may be lost, and the command that makes a new cluster of this
node alone.

When one entry of the log crashes every node, the command without further flags
shows the entries that the node has yet to apply; the culprit is among the
first. With --skip-entry it shows that entry and the command that skips it.
All nodes have to skip it before any is started. With --show-entry it only shows
one, applied or not, with its parameters.

Example:
  polyreme recover --data n1 --new-cluster
  polyreme recover --data n1
  polyreme recover --data n1 --show-entry 1234
  polyreme recover --data n1 --skip-entry 1234`

func runRecover(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("recover", recoverText, out)
	var config node.Config
	flags.StringVar(&config.DataDir, "data", "", "data directory of the stopped node (required)")
	anew := flags.Bool("new-cluster", false, "make a new cluster of this node alone")
	index := flags.Uint64("skip-entry", 0, "index of the log entry to take out")
	digest := flags.String("confirm", "", "carry out --new-cluster or --skip-entry; the value is the digest that the command has shown without this flag")
	show := flags.Uint64("show-entry", 0, "index of a log entry to show")
	peerFlags(flags, &config.Peers)
	config.S3Role = roleFlags(flags)
	encryptionFlags(flags, &config.Encryption)
	if err := parse(flags, args); err != nil {
		return err
	}
	if config.DataDir == "" {
		return errors.New("no data directory: give one with --data DIR")
	}
	if err := actAsOwner(config.DataDir); err != nil {
		return err
	}
	config.Encryption = orEnvironment(config.Encryption)
	switch {
	case *anew && (*show != 0 || *index != 0):
		return errors.New("--new-cluster goes with neither --skip-entry nor --show-entry: do one after the other")
	case *anew:
		return node.NewCluster(ctx, config, *digest, out)
	case *show != 0:
		return node.ShowEntry(config, raftlog.Index(*show), out)
	case *index != 0:
		return node.SkipEntry(config, raftlog.Index(*index), *digest, out)
	case *digest != "":
		return errors.New("--confirm needs --skip-entry or --new-cluster")
	}
	return node.ListPending(config, out)
}
