package sqlitefile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// relation is a table of the database that is exported.
type relation struct {
	oid          string
	source, name string // in the database, and in the file
	from         string // what a query reads it by
	attributes   []*attribute
	primary      []string
	rowid        *attribute // the primary key, if a sequence numbers it
	constraints  []*ast.Constraint
	checks       []exportedCheck
	rows         int64
}

type attribute struct {
	source, name string
	typ          string
	form         *form
	notNull      bool
	byDefault    string
	sequence     bool  // it has one
	drawn        int64 // the last value of that
}

func (r *relation) attribute(name string) *attribute {
	if i := slices.IndexFunc(r.attributes, func(a *attribute) bool { return a.source == name }); i >= 0 {
		return r.attributes[i]
	}
	return nil
}

func (ex *exporter) relation(name *ast.RangeVar) *relation {
	if i := slices.IndexFunc(ex.relations, func(r *relation) bool { return r.source == name.Name }); i >= 0 && name.Schema == ex.Schema {
		return ex.relations[i]
	}
	return nil
}

// name takes a name for an object of the database, and reports if that is not its own.
func (ex *exporter) name(names namespace, table, kind, source string) string {
	wanted := source
	if kind != "column" && strings.HasPrefix(fold(source), "sqlite_") {
		wanted = "_" + source
	}
	name := names.take(wanted)
	if name != source {
		ex.Report.changed(table, kind+" "+source, "SQLite reserves its name, or takes it for another: it is "+name)
	}
	return name
}

// omittedSQL lists what a file cannot have, for the schema with an OID: the table, the object and a note.
const omittedSQL = `
	SELECT '', CASE relkind WHEN 'v' THEN 'view ' WHEN 'm' THEN 'materialized view ' ELSE 'sequence ' END || relname, 'only tables are exported'
		FROM pg_class c WHERE relnamespace = %[1]s AND relkind IN ('v', 'm', 'S')
		AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype IN ('a', 'i', 'e'))
	UNION SELECT '', 'function ' || proname, 'only tables are exported' FROM pg_proc p WHERE pronamespace = %[1]s
		AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype IN ('i', 'e'))
	UNION SELECT relname, 'trigger ' || tgname, 'write it anew in SQLite''s SQL' FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid
		WHERE relnamespace = %[1]s AND NOT tgisinternal AND NOT relispartition
	UNION SELECT relname, 'policy ' || polname, 'who can read the file sees all rows' FROM pg_policy JOIN pg_class c ON c.oid = polrelid
		WHERE relnamespace = %[1]s
	UNION SELECT '', 'schema ' || nspname, 'a file has one schema' FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
		WHERE n.oid <> %[1]s AND relkind IN ('r', 'p') AND nspname !~ '^(pg_|information_schema$)'
	ORDER BY 1, 2`

// readSchema finds and locks the tables, and reports what is no table. A partitioned table has the rows of its partitions.
func (ex *exporter) readSchema(ctx context.Context) error {
	found, err := ex.server.texts(ctx, "SELECT oid FROM pg_namespace WHERE nspname = "+literal(ex.Schema))
	if err != nil || found == nil {
		return cmp.Or(err, fmt.Errorf("schema %s does not exist", ex.Schema))
	}
	schema := found[0][0]
	tables, err := ex.server.texts(ctx, `SELECT c.oid, relname, CASE relkind WHEN 'r' THEN 'ONLY ' END FROM pg_class c
		WHERE relnamespace = `+schema+` AND relkind IN ('r', 'p') AND NOT EXISTS (SELECT FROM pg_inherits JOIN pg_class parent ON parent.oid = inhparent
			WHERE inhrelid = c.oid AND parent.relkind = 'p' AND parent.relnamespace = c.relnamespace) ORDER BY relname`)
	if err != nil {
		return err
	}
	for _, row := range tables {
		ex.relations = append(ex.relations, &relation{oid: row[0], source: row[1], from: row[2] + ident(ex.Schema) + "." + ident(row[1])})
	}
	if len(tables) > 0 { // nobody drops or rewrites one that is still to come
		if err := ex.server.exec(ctx, "LOCK "+join(ex.relations, func(r *relation) string { return r.from })+" IN ACCESS SHARE MODE"); err != nil {
			return err
		}
	}
	for _, r := range ex.relations {
		r.name = ex.name(ex.names, "", "table", r.source)
		if err := cmp.Or(ex.readAttributes(ctx, r), ex.readConstraints(ctx, r)); err != nil {
			return fmt.Errorf("table %s: %w", r.source, err)
		}
		if r.attributes == nil {
			ex.Report.omitted("", "table "+r.source, "it has no columns")
		}
	}
	ex.relations = slices.DeleteFunc(ex.relations, func(r *relation) bool { return r.attributes == nil })
	omitted, err := ex.server.texts(ctx, fmt.Sprintf(omittedSQL, schema))
	for _, row := range omitted {
		ex.Report.omitted(row[0], row[1], row[2])
	}
	return err
}

func (ex *exporter) readAttributes(ctx context.Context, r *relation) error {
	described, err := ex.server.conn.Prepare(ctx, "", "SELECT * FROM "+r.from, nil) // has the types that domains are over
	if err != nil {
		return err
	}
	rows, err := ex.server.texts(ctx, `SELECT attname, format_type(atttypid, atttypmod), attnotnull, pg_get_expr(adbin, adrelid), attgenerated, typtype,
			pg_get_serial_sequence(attrelid::regclass::text, attname), pg_sequence_last_value(pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass)
		FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
		WHERE attrelid = `+r.oid+` AND attnum > 0 AND NOT attisdropped ORDER BY attnum`)
	if err != nil || len(rows) != len(described.Fields) {
		return cmp.Or(err, fmt.Errorf("it was altered while the export began: try again"))
	}
	names := sqliteNames()
	for i, row := range rows {
		a := &attribute{source: row[0], typ: row[1], notNull: row[2] == "t", byDefault: row[3], sequence: row[6] != ""}
		a.name, a.form = ex.name(names, r.source, "column", a.source), cmp.Or(forms[types.OID(described.Fields[i].DataTypeOID)], otherForm)
		a.drawn, _ = strconv.ParseInt(row[7], 10, 64)
		if row[4] != "" {
			a.byDefault = ""
			ex.Report.changed(r.source, "column "+a.source, "it has its values, but is not generated any more")
		}
		if row[5] == "d" {
			ex.Report.changed(r.source, "column "+a.source, "it lacks the default and the constraints of the domain "+a.typ)
		}
		r.attributes = append(r.attributes, a)
	}
	return nil
}

func (ex *exporter) readConstraints(ctx context.Context, r *relation) error {
	rows, err := ex.server.texts(ctx, `SELECT conname, pg_get_constraintdef(k.oid) FROM pg_constraint k WHERE conrelid = `+r.oid+` AND contype IN ('p', 'u', 'c', 'f', 'x')
		AND NOT EXISTS (SELECT FROM pg_constraint whole WHERE whole.oid = k.conparentid AND whole.conrelid = k.conrelid) ORDER BY conname`)
	if err != nil {
		return err
	}
	for _, row := range rows {
		stmt, err := parseOne[*ast.AlterTableStmt]("ALTER TABLE t ADD CONSTRAINT " + ident(row[0]) + " " + row[1])
		if err != nil {
			return fmt.Errorf("constraint %s: %w", row[0], err)
		}
		k := stmt.Cmds[0].Constraint
		if r.constraints = append(r.constraints, k); k.Kind != ast.ConstraintPrimary {
			continue
		}
		r.primary = k.Columns
		if a := r.attribute(k.Columns[0]); len(k.Columns) == 1 && a != nil && a.sequence && strings.HasSuffix(a.form.typ, "INT") {
			r.rowid = a
		}
	}
	return nil
}

// parseOne parses a definition that the server has written.
func parseOne[S ast.Stmt](sql string) (stmt S, err error) {
	all, err := parse.Parse(sql)
	if err == nil && len(all) == 1 {
		if stmt, ok := all[0].Stmt.(S); ok {
			return stmt, nil
		}
	}
	return stmt, cmp.Or(err, fmt.Errorf("the definition is not understood: %s", sql))
}
