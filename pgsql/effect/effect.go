// Package effect names what a statement does besides giving rows, and what it asks that
// is in no table. pgsql/builtin says it of functions, pgsql/plan of statements, where a
// function or a table is resolved; who runs a statement chooses its way by it, and never
// by the statement's text.
package effect

import "strings"

// Set is a set of effects.
type Set uint32

// The effects.
const (
	Reads   Set = 1 << iota // rows of tables
	Inserts                 // rows
	Updates                 // rows
	Deletes                 // rows
	Locks                   // rows that it reads: FOR UPDATE and its kin

	Draws          // values from sequences, or sets them: nextval, setval
	AsksDrawn      // what the session has drawn: currval, lastval
	SequenceRows   // reads or writes the state of sequences otherwise
	AsksXact       // the id of its transaction
	AsksSettings   // any setting, by its name
	AsksLocks      // which locks there are: pg_locks
	Notifies       // the sessions that listen
	Defers         // declares foreign keys that are checked at the end of transactions
	TakesAdvisory  // advisory locks, or releases them
	TakesUntilDone // of them those that end with the transaction
	Calls          // functions that schemas declare and the session runs
	ReadsByCalls   // tables that it does not name: it calls STABLE functions among those, which read on its snapshot
	AsksSession    // what only the client's node knows or does: the clock, the session, other sessions

	end
)

// Changes are the effects on the rows of tables.
const Changes = Inserts | Updates | Deletes

// Has tells whether at least one of some effects is in the set.
func (s Set) Has(some Set) bool { return s&some != 0 }

var names = [...]string{
	"reads", "inserts", "updates", "deletes", "locks rows",
	"draws from sequences", "asks what was drawn", "touches the state of sequences", "asks for the transaction's id", "asks for settings", "asks for locks",
	"notifies", "declares deferred keys", "takes advisory locks", "until the transaction ends",
	"calls functions", "reads by calls", "asks the session",
}

// String lists the effects for people.
func (s Set) String() string {
	var list []string
	for i, name := range names {
		if s.Has(1 << i) {
			list = append(list, name)
		}
	}
	return strings.Join(list, ", ")
}
