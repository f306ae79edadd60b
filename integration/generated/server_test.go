package generated

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// server is a connection to one of the two.
type server struct {
	t    *testing.T
	conn *pgconn.PgConn
	lax  string // what it gets in the place of the grammar's /*lax*/
}

// answer is what has come of a statement.
type answer struct {
	err     *pgconn.PgError
	heading string // the types of its parameters, its columns and its tag
	rows    [][]string
}

func (a answer) code() string {
	if a.err == nil {
		return ""
	}
	return a.err.Code
}

// ask runs a statement: as a simple query unless it has parameters.
func (s server) ask(statement string, values ...string) (a answer) {
	var err error
	statement = strings.ReplaceAll(statement, "/*lax*/", s.lax)
	if len(values) == 0 {
		results := s.conn.Exec(s.t.Context(), statement)
		for results.NextResult() {
			a.read(results.ResultReader())
		}
		err = results.Close()
	} else if described, refused := s.conn.Prepare(s.t.Context(), "", statement, nil); refused != nil {
		err = refused
	} else {
		var params [][]byte
		for i, v := range values {
			params, a.heading = append(params, []byte(v)), a.heading+fmt.Sprintf("$%d %d, ", i+1, sharedOID(described.ParamOIDs[i]))
		}
		for _, f := range described.Fields { // with rows PostgreSQL tells what is left of them when it has folded constants
			a.heading += fmt.Sprintf("(%d), ", f.TypeModifier)
		}
		err = a.read(s.conn.ExecPrepared(s.t.Context(), "", params, nil, nil))
	}
	if err != nil && !errors.As(err, &a.err) || s.conn.IsClosed() {
		s.t.Fatalf("%s: %v", statement, err)
	}
	return a
}

func (a *answer) read(r *pgconn.ResultReader) error {
	for _, f := range r.FieldDescriptions() {
		a.heading += fmt.Sprintf("%s %d, ", f.Name, sharedOID(f.DataTypeOID))
	}
	for r.NextRow() {
		row := make([]string, len(r.Values()))
		for i, v := range r.Values() {
			if row[i] = string(v); v == nil {
				row[i] = "NULL"
			}
		}
		a.rows = append(a.rows, row)
	}
	tag, err := r.Close()
	a.heading += tag.String()
	return err
}

// sharedOID makes the types of the schema, which have other OIDs on each server, integer. That is also what a parameter
// of the domain small is described as here.
func sharedOID(oid uint32) uint32 {
	if oid >= 16384 {
		return 23
	}
	return oid
}

// must runs a statement that has to succeed.
func (s server) must(statement string) [][]string {
	a := s.ask(statement)
	if a.err != nil {
		s.t.Fatalf("%s: %v", statement, a.err)
	}
	return a.rows
}

// difference is how two answers differ. Shrinking keeps its sort.
type difference struct{ sort, detail string }

// open stands for answers that are not the same, and of which neither is wrong.
var open = &difference{sort: "open"}

// dependsOnValues tells whether an error may come of computing an expression that need not be computed.
func dependsOnValues(code string) bool {
	return strings.HasPrefix(code, "21") || strings.HasPrefix(code, "22") || code == "54000"
}

// ofStatement tells whether an error is one of the statement's text, and not of a row. A trigger finds the faults of its own text with a row.
func (a answer) ofStatement() bool {
	return a.code()[:2] == "42" && !strings.Contains(a.err.Where, "PL/pgSQL function trigger")
}

// compare returns how our answer differs from PostgreSQL's, or nil.
func compare(st *statement, theirs, ours answer) *difference {
	a, b := theirs.code(), ours.code()
	switch {
	case a == b && a != "":
		return nil
	case b == "XX000":
	case a == "XX000" && (b == "42804" || b == "") && strings.HasPrefix(theirs.err.Message, "unrecognized node type"): // it fails to convert a default with a slice
		return open
	case a == "0A000" || b == "0A000", dependsOnValues(a), dependsOnValues(b) && !(st.eager && a == ""):
		return open
	case a != "" && b != "" && st.changes && theirs.ofStatement() == ours.ofStatement(): // of several faults, or rows, any may come first
		return open
	case (a == "42P17" || a == "42P22") && b == "": // a definition may have operators and constants here that depend on the time zone, or have no collation
		return open
	case a == b:
		return compareRows(theirs, ours, st.order != nil && st.order.String() != "")
	}
	return &difference{cmp.Or(a, "rows") + " there, " + cmp.Or(b, "rows") + " here", fmt.Sprintf("PostgreSQL: %v\nhere: %v", theirs.err, ours.err)}
}

func compareRows(theirs, ours answer, ordered bool) *difference {
	lines := func(a answer) (all []string) {
		for _, row := range a.rows {
			all = append(all, strings.Join(row, "|"))
		}
		if !ordered {
			slices.Sort(all)
		}
		return append(all, "no more")
	}
	a, b := lines(theirs), lines(ours)
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return &difference{"rows", fmt.Sprintf("PostgreSQL: row %d of %d: %.200s\nhere: row %[1]d of %[4]d: %.200[5]s", i+1, len(a)-1, a[i], len(b)-1, b[i])}
		}
	}
	if theirs.heading != ours.heading {
		return &difference{"heading", "PostgreSQL: " + theirs.heading + "\nhere: " + ours.heading}
	}
	return nil
}
