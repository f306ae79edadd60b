package plan

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// session runs PostgreSQL statements on a database file, as a node does, with
// nothing between: plan, executor or SQLite, text of the values. It runs queries and DDL.
type session struct {
	t      testing.TB
	conn   *sqlite.Conn
	env    *builtin.Env
	cat    *catalog.Catalog
	params []types.Value
}

// newSession opens a new database file.
func newSession(t testing.TB) *session {
	t.Helper()
	conn, err := sqlite.Open(sqlite.Config{Path: filepath.Join(t.TempDir(), "db.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	s := &session{t: t, conn: conn, env: builtin.NewEnv()}
	s.env.Begin(845_000_000_000_000, [16]byte{1})
	if err := builtin.Register(conn, s.env); err != nil {
		t.Fatal(err)
	}
	conn.SpillTo(&spill.Space{Dir: t.TempDir(), SortBytes: 1 << 20, HashBytes: 1 << 20, LimitBytes: -1})
	for _, sql := range []string{
		"BEGIN IMMEDIATE",
		"CREATE TABLE polyreme_sequence (oid INTEGER PRIMARY KEY, last_value INTEGER, is_called INTEGER) STRICT",
		"CREATE TABLE polyreme_relation_version (relation INTEGER PRIMARY KEY, version INTEGER) STRICT",
	} {
		if err := conn.Exec(sql); err != nil && !strings.Contains(err.Error(), "already exists") {
			t.Fatal(err)
		}
	}
	for _, op := range catalog.Genesis() {
		if err := runOp(op, s.query); err != nil {
			t.Fatal(err)
		}
	}
	if err := conn.Exec("COMMIT"); err != nil {
		t.Fatal(err)
	}
	s.cat, err = catalog.Load(s.query)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *session) query(sql string, params []types.Value, yield func([]types.Value) error) error {
	return s.run(ddl.Op{SQL: sql}, params, yield)
}

// run runs one step of DDL, or one query.
func (s *session) run(op ddl.Op, params []types.Value, yield func([]types.Value) error) error {
	var names []string
	for _, name := range op.Params {
		names = append(names, string(name.Bytes))
	}
	switch op.Step {
	case ddl.EditRows:
		for row := range slices.Chunk(op.Params, op.Rows.Width()) {
			if err := s.query(op.Rows.SQL(), row, yield); err != nil {
				return err
			}
		}
		return nil
	case ddl.AddIndex:
		return s.conn.AddEmptyIndex(op.SQL)
	case ddl.DefineTable, ddl.DropColumns:
		return s.conn.Define(names[0], op.SQL, names[1:]...)
	case ddl.DropTables:
		return s.conn.DropTables(names)
	case ddl.ClearTables:
		return s.conn.Clear(names)
	case ddl.DropIndex:
		return s.conn.DropIndex(names[0])
	case ddl.FillColumn, ddl.StoreRows, ddl.DropTrigger: // Only a node alters a table that has rows.
		return nil
	}
	stmt, err := s.conn.Prepare(op.SQL)
	if err != nil {
		return fmt.Errorf("%s: %w", op.SQL, err)
	}
	defer stmt.Close()
	if err := stmt.BindAll(params); err != nil {
		return err
	}
	for {
		row, err := stmt.NextRow()
		if row == nil {
			return err
		} else if yield == nil {
			continue
		}
		if err := yield(row); err != nil {
			return err
		}
	}
}

// execute plans a query without statistics, and has the executor run it.
func (s *session) execute(sql string, yield func([]types.Value) error) error {
	stmts, _ := parse.Parse(sql)
	options := s.options()
	options.Facts = &distribution.Facts{}
	st, err := Plan(stmts[0], sql, options)
	if err != nil {
		return err
	}
	reading, err := s.conn.BeginReading()
	if err != nil {
		return err
	}
	defer reading.End(nil)
	run, row := st.Planned.Start(reading, s.env, s.params), make([]types.Value, len(st.Planned.Columns))
	defer run.Close()
	for {
		if more, err := run.Next(); !more {
			return err
		}
		for i := range row {
			row[i] = run.Column(i)
		}
		if err := yield(row); err != nil {
			return err
		}
	}
}

func (s *session) options() lookup.Options {
	return lookup.Options{Catalog: s.cat, SearchPath: []string{"public"}, User: "postgres", Env: &s.env.Types}
}

// plan plans one statement.
func (s *session) plan(sql string) (*Statement, error) {
	stmts, err := parse.Parse(sql)
	if err != nil {
		return nil, err
	}
	if len(stmts) != 1 {
		return nil, fmt.Errorf("%d statements", len(stmts))
	}
	return Plan(stmts[0], sql, s.options())
}

// exec runs one statement and returns what a client would see of it, one line a
// row.
func (s *session) exec(sql string) string {
	st, err := s.plan(sql)
	if err != nil {
		return errorText(pgerr.From(err))
	}
	if st.Kind == Utility {
		return st.Tag + "\n"
	}
	run, ops := s.run, st.Ops
	if st.Modify != nil {
		s.t.Fatalf("only a node runs %s", sql)
	} else if st.Executable {
		run = func(_ ddl.Op, _ []types.Value, yield func([]types.Value) error) error { return s.execute(sql, yield) }
		ops = []ddl.Op{{}}
	}
	var out strings.Builder
	if len(st.Columns) > 0 {
		for i, c := range st.Columns {
			if i > 0 {
				out.WriteString(" | ")
			}
			fmt.Fprintf(&out, "%s %s", c.Name, types.FormatType(c.Type, c.Typmod))
		}
		out.WriteString("\n")
	}
	rows := 0
	if err := s.conn.Exec("SAVEPOINT statement"); err != nil {
		return err.Error()
	}
	for _, op := range ops {
		err := run(op, s.params, func(row []types.Value) error {
			if st.Executable {
				rows++
				s.writeRow(&out, st.Columns, row[:len(st.Columns)])
			}
			return nil
		})
		if err != nil {
			s.conn.Exec("ROLLBACK TO statement")
			s.conn.Exec("RELEASE statement")
			return errorText(s.translate(st, err))
		}
	}
	if err := s.conn.Exec("RELEASE statement"); err != nil {
		s.conn.Exec("ROLLBACK TO statement")
		s.conn.Exec("RELEASE statement")
		return errorText(s.translate(st, err))
	}
	if st.NewCatalog != nil {
		s.cat = st.NewCatalog
	}
	out.WriteString(st.Tag)
	if st.TagCount {
		fmt.Fprintf(&out, " %d", rows)
	}
	out.WriteString("\n")
	return out.String()
}

func (s *session) writeRow(out *strings.Builder, columns []Column, row []types.Value) {
	if len(row) != len(columns) && len(columns) > 0 {
		fmt.Fprintf(out, "(%d values for %d columns)", len(row), len(columns))
	}
	for i := range columns {
		if i > 0 {
			out.WriteString(" | ")
		}
		if row[i].IsNull() {
			out.WriteString("∅")
			continue
		}
		out.Write(types.AppendText(nil, columns[i].Type, columns[i].ValueMod(), row[i], &s.env.Types))
	}
	out.WriteString("\n")
}

// translate makes the client's error as sqlfsm and the session would.
func (s *session) translate(st *Statement, err error) *pgerr.Error {
	var client *pgerr.Error
	if errors.As(err, &client) {
		return client
	}
	c, ok := sqlite.ConstraintOf(err)
	var engine *sqlite.Error
	if !ok && errors.As(err, &engine) {
		if engine.Message == "datatype mismatch" {
			c, ok = sqlite.Constraint{Kind: sqlite.DatatypeConstraint}, true
		}
	}
	if !ok {
		return pgerr.From(err)
	}
	code := map[sqlite.ConstraintKind]string{
		sqlite.UniqueConstraint: pgerr.UniqueViolation, sqlite.PrimaryKeyConstraint: pgerr.UniqueViolation,
		sqlite.NotNullConstraint: pgerr.NotNullViolation, sqlite.CheckConstraint: pgerr.CheckViolation,
		sqlite.ForeignKeyConstraint: pgerr.ForeignKeyViolation, sqlite.DatatypeConstraint: pgerr.DatatypeMismatch,
	}[c.Kind]
	raw := &pgerr.Error{
		Code: code, Message: err.Error(), Schema: rawSchema, Table: c.Table,
		Column: strings.Join(c.Columns, ","), Constraint: c.Name,
	}
	return TranslateError(s.cat, st, raw, nil, nil)
}

func errorText(e *pgerr.Error) string {
	text := fmt.Sprintf("ERROR %s: %s", e.Code, e.Message)
	if e.Position > 0 {
		text += fmt.Sprintf(" at %d", e.Position)
	}
	return text + "\n"
}

// runOp has SQLite do what apply would.
func runOp(op catalog.Op, query catalog.Query) (err error) {
	ignore := func([]types.Value) error { return nil }
	if op.Rows == nil {
		return query(op.Definition, nil, ignore)
	}
	sql := op.Rows.SQL()
	for params := range slices.Chunk(op.Params, op.Rows.Width()) {
		err = cmp.Or(err, query(sql, params, ignore))
	}
	return err
}
