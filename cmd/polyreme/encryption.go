package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"polyreme/node"
)

const encryptionText = `Make and change the master key of encrypted data directories. docs/encryption.md is the manual.

Usage:
  polyreme encryption keygen
  polyreme encryption rotate --data DIR --encryption-key-file FILE
  polyreme encryption rotate --config FILE

Each of them explains itself with --help.`

func runEncryption(ctx context.Context, args []string, out io.Writer) error {
	return runAction(ctx, "encryption", encryptionText, actions{"keygen": encryptionKeygen, "rotate": encryptionRotate}, args, out)
}

const keyFileFlag, keyCommandFlag = "encryption-key-file", "encryption-key-command"

// encryptionFlags are those of each command that opens a data directory.
func encryptionFlags(flags *flag.FlagSet, e *node.Encryption) {
	flags.StringVar(&e.KeyFile, keyFileFlag, "", "file with the master key of an encrypted data directory, from polyreme encryption keygen; further lines have former keys")
	flags.StringVar(&e.KeyCommand, keyCommandFlag, "", "shell command that prints the same, in the place of --"+keyFileFlag)
}

// orEnvironment returns what those flags say or, if neither is given, what their variables say.
func orEnvironment(e node.Encryption) node.Encryption {
	if e.KeyFile == "" && e.KeyCommand == "" {
		e.KeyFile, e.KeyCommand = os.Getenv(variableOf(keyFileFlag)), os.Getenv(variableOf(keyCommandFlag))
	}
	return e
}

func encryptionKeygen(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("encryption keygen", "Print a new master key. Without it the data cannot be read: keep a copy elsewhere.\n\nExample:\n  (umask 077; polyreme encryption keygen > master.key)", out)
	if err := parse(flags, args); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out, node.NewMasterKey())
	return err
}

const rotateKeyText = `Protect the data key of a node with a new master key. Put the new key before the old
one, as the first line of the key file or of the command's output. No data are
rewritten, and the node may run. A start of the node does the same.

Example:
  polyreme encryption rotate --config /etc/polyreme/polyreme.conf`

func encryptionRotate(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("encryption rotate", rotateKeyText, out)
	var e endpoint
	e.dirFlags(flags, "data directory of the node")
	if err := parse(flags, args); err != nil {
		return err
	}
	if e.dir == "" {
		return errors.New("no data directory: give one with --data DIR")
	}
	if err := actAsOwner(e.dir); err != nil {
		return err
	}
	before, after, err := orEnvironment(e.encryption).Rotate(e.dir)
	switch {
	case err != nil:
	case before == after:
		fmt.Fprintf(out, "%s has the master key %s already, and needs no other\n", e.dir, after)
	default:
		fmt.Fprintf(out, "%s has the master key %s now, and needs %s no more\n", e.dir, after, before)
	}
	return err
}
