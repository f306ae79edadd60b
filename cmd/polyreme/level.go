package main

import (
	"errors"
	"flag"

	"polyreme/pgsql/level"
)

// levelVar defines the flag that gives the databases of a new cluster their level.
func levelVar(flags *flag.FlagSet, at *level.Level) {
	const usage = "`VERSION` of PostgreSQL that the databases of a new cluster behave as, 15 or 18 (default: 15); without effect later"
	flags.Func("postgres-version", usage, func(major string) (err error) {
		if *at, err = level.Parse(major); err != nil {
			return errors.New("give 15 or 18")
		}
		return nil
	})
}
