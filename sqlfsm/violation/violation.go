// Package violation makes the errors of the statements that apply gives to SQLite: those of DDL, and up to format 7 all writes.
//
// A violated constraint is reported raw: SQLite and this package know physical
// names and storage forms only. pgsql/plan makes PostgreSQL's message of it.
//
// The fields of a raw *pgerr.Error:
//
//	Code        23505, 23502, 23514, 23503, or 42804 (datatype)
//	Schema      RawSchema: marks the error as raw
//	Message     SQLite's text
//	Table       physical name of the table; for 23503 the referencing one; ""
//	            where it is not known
//	Column      physical names of the columns, separated by commas: of the key
//	            (23505; 23503: the referencing columns), the one column (23502),
//	            or all columns of the table (23514)
//	Constraint  physical name where it is known: k<oid> (23514), f<oid>
//	            (23503), i<oid> (23505 of an index on expressions)
//	DataType    23503: RawReferencing when a row names a key that is not there
//	            ("is not present in table"), RawReferenced when a key that is
//	            named was to go ("is still referenced from table")
//	Detail      the values of Column as raftlog.AppendValues encodes them, one
//	            for each, or of an index on expressions those of its terms; ""
//	            where they are not known
//	Where       23502 and 42804: physical names of all columns of the table, of
//	            which Detail then has the values; 23505: i<oid> of the oldest
//	            index that the row violates, which may be another than SQLite's
//	Hint        23505: the values of the terms of the index in Where, as in Detail
//
// The values are found by running the failed operation again inside a savepoint
// with the change hook on: this costs only those who fail, and is the same on
// every node.
package violation

import (
	"errors"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The marks of a raw error.
const (
	RawSchema      = "polyreme.raw"
	RawReferencing = "referencing"
	RawReferenced  = "referenced"
)

// TooMuchWork is the message of an entry or operation whose functions used up their share.
const TooMuchWork = "functions do more work than a write may"

// explainSavepoint is the savepoint around running an operation again.
const explainSavepoint = "explain"

// ClientError makes the error of a deterministic failure, without looking for
// more than SQLite tells.
func ClientError(err error) *pgerr.Error {
	var client *pgerr.Error
	if errors.As(err, &client) {
		return client
	}
	if errors.Is(err, sqlite.ErrStepLimit) {
		return pgerr.New(pgerr.ProgramLimitExceeded, "statement exceeds the limit of execution steps").
			WithHint("Split the statement into smaller ones.")
	}
	if errors.Is(err, sqlite.ErrWorkLimit) {
		return pgerr.New(pgerr.ProgramLimitExceeded, TooMuchWork).
			WithHint("Compute the values with SELECT first, or write fewer rows at once.")
	}
	if violated, ok := Of(err); ok {
		return rawViolation(violated, err)
	}
	return pgerr.From(err)
}

// The texts of failures that SQLite gives no result code of their own.
const (
	foreignKeyText = "FOREIGN KEY constraint failed"
	mismatchText   = "datatype mismatch" // of an INTEGER PRIMARY KEY
)

// Of returns the constraint that err says is violated.
func Of(err error) (sqlite.Constraint, bool) {
	violated, ok := sqlite.ConstraintOf(err)
	var engine *sqlite.Error
	if !errors.As(err, &engine) {
		return violated, ok
	}
	switch engine.Message {
	case foreignKeyText: // also that of ON DELETE RESTRICT, which is a trigger's
		return sqlite.Constraint{Kind: sqlite.ForeignKeyConstraint}, true
	case mismatchText:
		return sqlite.Constraint{Kind: sqlite.DatatypeConstraint}, true
	}
	return violated, ok
}

// rawViolation is the raw error of a violated constraint.
func rawViolation(violated sqlite.Constraint, err error) *pgerr.Error {
	var engine *sqlite.Error
	errors.As(err, &engine)
	e := &pgerr.Error{
		Code: violationCode(violated.Kind), Message: engine.Message, Schema: RawSchema,
		Table: violated.Table, Column: strings.Join(violated.Columns, ","), Constraint: violated.Name,
	}
	return e
}

func violationCode(kind sqlite.ConstraintKind) string {
	switch kind {
	case sqlite.UniqueConstraint, sqlite.PrimaryKeyConstraint:
		return pgerr.UniqueViolation
	case sqlite.NotNullConstraint:
		return pgerr.NotNullViolation
	case sqlite.CheckConstraint:
		return pgerr.CheckViolation
	case sqlite.ForeignKeyConstraint:
		return pgerr.ForeignKeyViolation
	case sqlite.DatatypeConstraint:
		return pgerr.DatatypeMismatch
	}
	return pgerr.IntegrityConstraintViolation
}

// Manner is how operations run.
type Manner uint8

// The manners.
const (
	AsItIs    Manner = iota
	Replacing        // rows that are in the way of an INSERT or UPDATE go
	Noting           // a NULL for a rowid is nullRowNumber
)

// Rerun runs what failed once more, in a manner, until it has shown enough: the rest of a
// large COPY would take long, with the log standing still.
type Rerun func(how Manner, enough func() bool) error

// ErrEnough ends a rerun.
var ErrEnough = pgerr.New(pgerr.InternalError, "the failure is explained")

func never() bool { return false }

// Explain is ClientError with the values of a violated key. What again does is
// undone. op is the operation that failed. A local fault on the
// way is the error: a node must not answer less than the others.
func Explain(conn *sqlite.Conn, format raftlog.Version, err error, op *raftlog.Operation, again Rerun) (*pgerr.Error, error) {
	client := new(pgerr.Error)
	*client = *ClientError(err)
	violated, ok := Of(err)
	if errors.Is(err, ErrDeferred) {
		violated, ok = sqlite.Constraint{Kind: sqlite.ForeignKeyConstraint}, true
	}
	if !ok || client.Schema != RawSchema {
		return client, nil
	}
	return client, withNulls(conn, violated, op, func(watch *nullRow) error {
		return undone(conn, func() error {
			switch violated.Kind {
			case sqlite.UniqueConstraint, sqlite.PrimaryKeyConstraint:
				if op.Kind == raftlog.OpUniqueIndex {
					return explainIndex(conn, client, op)
				}
				return explainUnique(conn, format, client, violated, again)
			case sqlite.CheckConstraint:
				if watch != nil {
					return watch.explain(conn, client, again)
				}
				return explainCheck(conn, client, again)
			case sqlite.ForeignKeyConstraint:
				return explainForeignKey(conn, format, client, again)
			case sqlite.NotNullConstraint, sqlite.DatatypeConstraint:
				return watch.explain(conn, client, again)
			}
			return nil
		})
	})
}

// undone explains within a savepoint that is undone.
func undone(conn *sqlite.Conn, explain func() error) error {
	if err := conn.Savepoint(explainSavepoint); err != nil {
		return err
	}
	fault := explain()
	if sqlite.Classify(fault) == sqlite.Deterministic {
		fault = nil // the run itself fails, and may use up its steps
	}
	if fault != nil || !conn.InTransaction() {
		return fault
	}
	if err := conn.RollbackTo(explainSavepoint); err != nil {
		return err
	}
	return conn.Release(explainSavepoint)
}

// explainUnique finds the key that exists already: with OR REPLACE the failing
// row is the first to be stored after a row of the table was deleted to make
// room for it.
func explainUnique(conn *sqlite.Conn, format raftlog.Version, client *pgerr.Error, violated sqlite.Constraint, again Rerun) error {
	table := violated.Table
	var index indexed
	var err error
	if table == "" {
		if index, err = indexOf(conn, violated.Name); err != nil || len(index.terms) == 0 {
			return err
		}
		table = index.table
	}
	var row []types.Value
	var replaced [][]types.Value
	stored := false
	conn.SetChangeHook(func(c *sqlite.Change) {
		if stored || c.Depth() != 0 || string(c.Table) != table || row == nil && c.Op != sqlite.Delete {
			return
		}
		// The deleted row has an equal key; it stands in where a foreign key
		// keeps the row from going.
		if t := note(c); c.Op == sqlite.Delete {
			row, replaced = t.old, append(replaced, t.old)
		} else {
			row, stored = t.new, true
		}
	})
	err = again(Replacing, func() bool { return stored })
	conn.SetChangeHook(nil)
	if row == nil {
		return err
	}
	var key []types.Value
	if table == violated.Table {
		var columns []int
		columns, err = columnNumbers(conn, table, violated.Columns)
		key, _ = pick(row, columns)
	} else {
		key, err = index.keyOf(conn, row)
	}
	if len(key) > 0 {
		client.Detail = string(raftlog.AppendValues(nil, key))
	}
	if err == nil && stored && format.Has(raftlog.OldestViolations) {
		return explainOldest(conn, client, table, row, replaced)
	}
	return err
}

// explainCheck finds the row that a check refuses: without the checks it is the
// first to be stored beyond those that were stored with them. Its key may be there
// already, which SQLite looks at after the checks.
func explainCheck(conn *sqlite.Conn, client *pgerr.Error, again Rerun) error {
	stored := 0
	conn.SetChangeHook(func(*sqlite.Change) { stored++ })
	err := again(AsItIs, never)
	conn.SetChangeHook(nil)
	if sqlite.Classify(err) != sqlite.Deterministic || !conn.InTransaction() {
		return err
	}
	if err := conn.RollbackTo(explainSavepoint); err != nil {
		return err
	}
	if err := conn.Exec("PRAGMA ignore_check_constraints=ON"); err != nil {
		return err
	}
	var row *touched
	conn.SetChangeHook(func(c *sqlite.Change) {
		if stored <= 0 && row == nil && c.Op != sqlite.Delete {
			refused := note(c)
			row = &refused
		}
		stored--
	})
	err = again(Replacing, func() bool { return row != nil })
	conn.SetChangeHook(nil)
	if reset := conn.Exec("PRAGMA ignore_check_constraints=OFF"); reset != nil {
		return reset
	}
	if row == nil {
		return err
	}
	columns, failure := conn.ColumnNames(row.table)
	if failure != nil {
		return failure
	}
	if len(columns) == len(row.new) {
		client.Table, client.Column = row.table, strings.Join(columns, ",")
		client.Detail = string(raftlog.AppendValues(nil, row.new))
	}
	return err
}

// columnNumbers returns the positions of columns in a table.
func columnNumbers(conn *sqlite.Conn, table string, columns []string) ([]int, error) {
	stmt, err := conn.Prepare("SELECT cid FROM pragma_table_info(?1) WHERE name = ?2")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	numbers := make([]int, 0, len(columns))
	for _, name := range columns {
		if err := errors.Join(stmt.BindString(1, table), stmt.BindString(2, name)); err != nil {
			return nil, err
		}
		row, err := stmt.Step()
		if err != nil {
			return nil, err
		}
		if !row {
			return nil, nil // the rowid of a table without a name for it
		}
		numbers = append(numbers, int(stmt.ColumnInt64(0)))
		stmt.Reset()
	}
	return numbers, nil
}
