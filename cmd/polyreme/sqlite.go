package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"

	"polyreme/sqlitefile"
)

const importText = `Copy the tables of a SQLite file into a database, with their keys, defaults, checks, indexes
and rows. All of them arrive, or none. The report has the type of each column, the values that
do not fit their declared type, and all that is changed or omitted.

Usage:
  polyreme import sqlite FILE [flags]

Example:
  polyreme import sqlite app.db --url postgres://postgres@127.0.0.1:5432/app`

const exportText = `Write one state of the tables of a schema into a new SQLite file, with their keys, defaults,
checks, indexes and rows. The report has the type of each column, and all that is changed or omitted.

Usage:
  polyreme export sqlite FILE [flags]

Example:
  polyreme export sqlite app.db --url postgres://postgres@127.0.0.1:5432/app`

func runImport(ctx context.Context, args []string, out io.Writer) (err error) {
	var c sqlitefile.ImportConfig
	flags := newFlags("import", importText, out)
	flags.BoolVar(&c.Lowercase, "lowercase", false, "give all names small letters, so that queries need not quote them")
	flags.BoolVar(&c.DryRun, "dry-run", false, "try everything and report, but keep nothing")
	if c.Config, err = parseSQLite(flags, args, out); err != nil {
		return err
	}
	return sqlitefile.Import(ctx, c)
}

func runExport(ctx context.Context, args []string, out io.Writer) error {
	c, err := parseSQLite(newFlags("export", exportText, out), args, out)
	if err != nil {
		return err
	}
	return sqlitefile.Export(ctx, c)
}

// parseSQLite parses "sqlite FILE" and the flags around it.
func parseSQLite(flags *flag.FlagSet, args []string, out io.Writer) (c sqlitefile.Config, err error) {
	flags.StringVar(&c.URL, "url", "", "the database, as psql takes it; PGHOST, PGUSER, PGPASSWORD and the like give what it lacks")
	flags.StringVar(&c.Schema, "schema", "public", "the schema of the tables")
	asJSON := flags.Bool("json", false, "report in JSON, one object a line")
	words, err := parseWords(flags, args)
	if err != nil {
		return c, err
	}
	if len(words) != 2 || words[0] != "sqlite" {
		return c, fmt.Errorf("expected polyreme %s sqlite FILE: see polyreme %[1]s --help", flags.Name())
	}
	c.File, c.Report = words[1], sqlitefile.Printer(out)
	if *asJSON {
		lines := json.NewEncoder(out)
		lines.SetEscapeHTML(false)
		c.Report = func(f sqlitefile.Finding) { lines.Encode(f) }
	}
	return c, nil
}

// parseWords is parse for a command that has words between its flags.
func parseWords(flags *flag.FlagSet, args []string) (words []string, err error) {
	for {
		if err := parseFlags(flags, args); err != nil || flags.NArg() == 0 {
			return words, err
		}
		words, args = append(words, flags.Arg(0)), flags.Args()[1:]
	}
}
