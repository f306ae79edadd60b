// Command polyreme is the Polyreme server and its administration tool.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	_ "polyreme/node/toolchain" // It stops a build whose results would differ from those of other nodes.
	"polyreme/pgwire/pgerr"
)

// command is one sub-command.
type command struct {
	name    string
	summary string
	run     func(ctx context.Context, args []string, out io.Writer) error
}

func commands() []command {
	return []command{
		{"start", "run a node", runStart},
		{"demo", "run a cluster on this machine to try things out", runDemo},
		{"cluster", "show and change the members of a cluster", runCluster},
		{"backup", "make, list and verify backups, and look into the archived log", runBackup},
		{"restore", "make a new cluster, or a database in a running one, from an archive", runRestore},
		{"promote", "make a cluster of a standby", runPromote},
		{"recover", "go on after the loss of the majority, or past an entry that crashes every node", runRecover},
		{"encryption", "make and change the master key of encrypted data directories", runEncryption},
		{"migrate", "move a database in from a running PostgreSQL, and back", runMigrate},
		{"import", "copy a SQLite file into a database", runImport},
		{"export", "write a database into a SQLite file", runExport},
		{"doctor", "examine a node and its cluster, and say what to do", runDoctor},
		{"describe", "print the manual page, a reference, or completions for a shell", runDescribe},
		{"version", "print the version", runVersion},
	}
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "start" {
		keepMonitorAwake()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "polyreme: "+explain(err))
		os.Exit(1)
	}
}

// explain returns the text of an error with its hint, if it has one.
func explain(err error) string {
	if e, ok := errors.AsType[*pgerr.Error](err); ok && e.Hint != "" {
		return err.Error() + ". " + e.Hint
	}
	return err.Error()
}

func run(ctx context.Context, args []string, out io.Writer) error {
	switch {
	case len(args) > 1 && isHelp(args[0]):
		args = append(slices.Clone(args[1:]), "--help")
	case len(args) > 0 && slices.Contains([]string{"--version", "-version", "-v", "-V"}, args[0]):
		args = append([]string{"version"}, args[1:]...)
	case len(args) == 0 || isHelp(args[0]):
		usage(out)
		if len(args) == 0 {
			return errors.New("no command given")
		}
		return nil
	}
	for _, c := range commands() {
		if c.name == args[0] {
			err := c.run(ctx, args[1:], out)
			if errors.Is(err, flag.ErrHelp) {
				return nil
			}
			return err
		}
	}
	return fmt.Errorf("unknown command %q: see polyreme --help", args[0])
}

func isHelp(arg string) bool {
	return arg == "help" || arg == "--help" || arg == "-h" || arg == "-help"
}

func usage(out io.Writer) {
	fmt.Fprintln(out, "Polyreme is a replicated database that speaks the PostgreSQL protocol.\n\nUsage:")
	for _, c := range commands() {
		fmt.Fprintf(out, "  polyreme %-10s %s\n", c.name, c.summary)
	}
	fmt.Fprintln(out, "\nExample:\n  polyreme demo                      # three nodes; then: psql -h 127.0.0.1 -p 5432\n\nEach command explains itself with --help.")
}

// newFlags returns a flag set that explains itself with the usage text.
func newFlags(name, text string, out io.Writer) *flag.FlagSet {
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	if h, asks := out.(*help); asks {
		h.text, h.flags = text, flags
	}
	flags.SetOutput(io.Discard)
	flags.Usage = func() {
		flags.SetOutput(out)
		fmt.Fprintln(out, text)
		fmt.Fprintln(out, "\nFlags:")
		flags.PrintDefaults()
		flags.SetOutput(io.Discard)
	}
	return flags
}

// parse parses the flags, of which nothing may be left over.
func parse(flags *flag.FlagSet, args []string) error {
	err := parseFlags(flags, args)
	if err == nil && flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q: see polyreme %s --help", flags.Arg(0), flags.Name())
	}
	return err
}

// parseFlags parses up to the first argument that is no flag.
func parseFlags(flags *flag.FlagSet, args []string) error {
	help := flags.Usage
	defer func() { flags.Usage = help }()
	flags.Usage = func() {} // a wrong flag is answered by one line
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			help()
			return err
		}
		return fmt.Errorf("%w: see polyreme %s --help", err, flags.Name())
	}
	return nil
}
