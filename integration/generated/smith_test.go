package generated

import (
	"fmt"
	"os/exec"
	"strings"
)

// askSmith has sqlsmith draw statements over the schema, from all functions and operators of the catalog. What they give is
// not compared, since SQL leaves most of it open. None may meet an internal error here that PostgreSQL does not have.
func (r *run) askSmith(seed, statements int) {
	out, err := exec.CommandContext(r.t.Context(), "sqlsmith", "--dry-run", "--exclude-catalog", fmt.Sprint("--seed=", seed), fmt.Sprint("--max-queries=", statements),
		fmt.Sprintf("--target=host=127.0.0.1 port=%d user=postgres dbname=generated", r.oracle.Port)).Output()
	if err != nil {
		r.t.Fatalf("sqlsmith (make setup-long installs it): %v", err)
	}
	ours := r.connect(r.cluster.Nodes[0].Config(), "generated")
	ours.must("SET statement_timeout = '500ms'")
	for statement := range strings.SplitSeq(string(out), ";\n") {
		if strings.Contains(statement, "_backend(") { // it might end its own session
			continue
		}
		ours.must("BEGIN")
		if a := ours.ask(statement); a.code() == "XX000" && !r.failsAlike(statement, a.err.Message) {
			r.different++
			r.t.Errorf("sqlsmith: %v\n%s", a.err, strings.Join(strings.Fields(statement), " "))
		} else if a.code() == "0A000" {
			r.refusals["sqlsmith: "+strings.Fields(a.err.Message)[0]+" …"]++
		}
		r.smithed++
		ours.must("ROLLBACK")
	}
}

// badArguments has the beginnings of some messages that end with an argument, and a call that fails for that argument. PostgreSQL, too,
// has XX000 for these, if its plan makes the call and the argument is the same there.
var badArguments = map[string]string{
	"cache lookup failed for text search configuration ": "SELECT to_tsvector(%s::oid::regconfig, 'a')",
	"unrecognized objtype abbreviation: ":                "SELECT acldefault($$%s$$, 0)",
}

// failsAlike tells whether a statement fails on PostgreSQL with a message.
func (r *run) failsAlike(statement, message string) bool {
	for beginning, call := range badArguments { // in any order: one fits at most
		if argument, fits := strings.CutPrefix(message, beginning); fits {
			statement = fmt.Sprintf(call, argument)
		}
	}
	theirs := r.connect(r.oracle, "generated")
	theirs.must("SET statement_timeout = '5s'; BEGIN")
	defer theirs.must("ROLLBACK")
	a := theirs.ask(statement)
	return a.err != nil && a.err.Message == message
}
