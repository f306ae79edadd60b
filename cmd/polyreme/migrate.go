package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"strings"

	"polyreme/migrate"
)

const migrateText = `Move a database from a running PostgreSQL into a cluster, with a short pause of its writes at
the end. Each command may be killed, and goes on when it is run again.

Usage:
  polyreme migrate check    --from URL --to URL    list what the cluster lacks
  polyreme migrate [start]  --from URL --to URL    check, copy, follow and compare
  polyreme migrate compare  --from URL --to URL    compare every table again
  polyreme migrate cutover  --from URL --to URL    switch to the cluster
  polyreme migrate back     --from URL --to URL    switch back, after cutover --stream-back
  polyreme migrate stop     --from URL --to URL    give the move up, or end the stream back

Example:
  polyreme migrate --from postgres://postgres@db.example/shop --to postgres://postgres@n1,n2,n3/shop

Each of them explains itself with --help.`

func runMigrate(ctx context.Context, args []string, out io.Writer) error {
	if len(args) > 0 && strings.HasPrefix(args[0], "-") && !isHelp(args[0]) {
		args = append([]string{"start"}, args...)
	}
	all := actions{}
	for _, a := range []struct {
		name, text string
		run        func(context.Context, migrate.Config) error
		flags      func(*flag.FlagSet, *migrate.Config)
	}{
		{"check", "List all that the source uses and the cluster lacks. It leaves both as they are.", migrate.Check, schemaFlags},
		{"start", "Check the source, copy its roles, schema and rows, wait until the cluster has caught up, and\n" +
			"compare every table. The cluster goes on following the source afterwards.", migrate.Start, startFlags},
		{"compare", "Compare every table. The writers of each wait for a moment.", migrate.Compare, nil},
		{"cutover", "Make the source read-only, end its sessions, wait for its last change, and set the sequences.", migrate.Cutover, cutoverFlags},
		{"back", "Make the database in the cluster read-only, wait until the source has its last change, set\n" +
			"the sequences, and let clients write to the source again.", migrate.Back, nil},
		{"stop", "Remove the publications, subscriptions and slots of a move. The data stay.", migrate.Stop, nil},
	} {
		all[a.name] = func(ctx context.Context, args []string, out io.Writer) error {
			c := migrate.Config{Out: out}
			flags := newFlags("migrate "+a.name, a.text+"\n\nExample:\n  polyreme migrate "+a.name+" --from postgres://postgres@db.example/shop --to postgres://postgres@n1/shop", out)
			flags.StringVar(&c.From, "from", "", "the database in PostgreSQL, as psql takes it, with a superuser")
			flags.StringVar(&c.To, "to", "", "the database in the cluster, with a superuser and best with the hosts of all nodes")
			if a.flags != nil {
				a.flags(flags, &c)
			}
			if err := parse(flags, args); err != nil {
				return err
			} else if c.From == "" || c.To == "" {
				return errors.New("give both --from and --to: see polyreme migrate --help")
			}
			return a.run(ctx, c)
		}
	}
	return runAction(ctx, "migrate", migrateText, all, args, out)
}

func schemaFlags(flags *flag.FlagSet, c *migrate.Config) {
	flags.StringVar(&c.PgDump, "pg-dump", "", "the `program` that reads the schema, of the source's version or a later one; by default it is looked for")
	flags.BoolVar(&c.OmitRefused, "omit-refused", false, "leave out what the cluster refuses")
}

func startFlags(flags *flag.FlagSet, c *migrate.Config) {
	schemaFlags(flags, c)
	flags.StringVar(&c.FromForNodes, "from-for-nodes", "", "how the nodes reach the source, if not by --from")
	flags.BoolVar(&c.Follow, "follow", false, "go on showing the lag until the command is interrupted")
}

func cutoverFlags(flags *flag.FlagSet, c *migrate.Config) {
	flags.BoolVar(&c.StreamBack, "stream-back", false, "have the source follow the cluster afterwards, so that there is a way back")
	flags.StringVar(&c.ToForSource, "to-for-source", "", "how the source reaches the cluster, if not by --to")
}
