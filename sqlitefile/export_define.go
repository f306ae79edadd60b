package sqlitefile

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/sqlfsm/sqlite"
)

type exportedCheck struct{ name, sql string }

// columnNames returns those in the file.
func (r *relation) columnNames(sources []string) string {
	return join(sources, func(source string) string { return ident(cmp.Or(r.attribute(source), &attribute{name: source}).name) })
}

// create makes the table with all its constraints, for SQLite cannot add any.
func (ex *exporter) create(_ context.Context, r *relation) error {
	definition := join(r.attributes, func(a *attribute) string { return ex.columnSQL(r, a) })
	for _, k := range r.constraints {
		if sql, err := ex.constraintSQL(r, k); err != nil {
			ex.Report.omitted(r.source, "constraint "+k.Name, err.Error())
		} else if sql != "" {
			definition += ", CONSTRAINT " + ident(k.Name) + " " + sql
		}
	}
	return ex.file.conn.Exec("CREATE TABLE " + ident(r.name) + " (" + definition + ")")
}

func (ex *exporter) columnSQL(r *relation, a *attribute) string {
	if a == r.rowid {
		return ident(a.name) + " INTEGER PRIMARY KEY AUTOINCREMENT"
	}
	sql := ident(a.name) + " " + a.form.typ
	if a.notNull {
		sql += " NOT NULL"
	}
	if a.sequence {
		ex.Report.omitted(r.source, "sequence of column "+a.source, "SQLite numbers only a primary key of one column")
	} else if a.byDefault != "" {
		if value, err := r.defaultSQL(a); err != nil {
			ex.Report.omitted(r.source, "DEFAULT "+a.byDefault+" for column "+a.source, err.Error())
		} else {
			sql += " DEFAULT (" + value + ")"
		}
	}
	return sql
}

// sqliteClocks are the defaults that ask for the time, as PostgreSQL writes them. SQLite's time is UTC.
var sqliteClocks = map[string]string{
	"now()": "CURRENT_TIMESTAMP", "CURRENT_TIMESTAMP": "CURRENT_TIMESTAMP", "LOCALTIMESTAMP": "CURRENT_TIMESTAMP",
	"timezone('UTC'::text, now())": "CURRENT_TIMESTAMP", "(now() AT TIME ZONE 'UTC'::text)": "CURRENT_TIMESTAMP", "CURRENT_DATE": "CURRENT_DATE",
}

func (r *relation) defaultSQL(a *attribute) (string, error) {
	if clock := sqliteClocks[a.byDefault]; clock != "" && a.form.typ == "DATE" {
		return "CURRENT_DATE", nil
	} else if clock != "" && strings.HasPrefix(a.form.typ, "TIMESTAMP") {
		return clock, nil
	}
	e, err := parse.ParseExpr(a.byDefault)
	if err != nil {
		return "", err
	}
	return r.translate(e)
}

var actions = [...]string{
	ast.FKNoAction: "NO ACTION", ast.FKRestrict: "RESTRICT", ast.FKCascade: "CASCADE", ast.FKSetNull: "SET NULL", ast.FKSetDefault: "SET DEFAULT",
}

// constraintSQL is "" for a constraint that is part of its column.
func (ex *exporter) constraintSQL(r *relation, k *ast.Constraint) (string, error) {
	if k.NullsNotDistinct || k.Match == ast.MatchFull || k.Deferrable && k.Kind != ast.ConstraintForeign {
		ex.Report.changed(r.source, "constraint "+k.Name, "SQLite has no NULLS NOT DISTINCT, MATCH FULL or DEFERRABLE keys")
	}
	switch k.Kind {
	case ast.ConstraintPrimary:
		if r.rowid != nil {
			return "", nil
		}
		return "PRIMARY KEY (" + r.columnNames(k.Columns) + ")", nil
	case ast.ConstraintUnique:
		return "UNIQUE (" + r.columnNames(k.Columns) + ")", nil
	case ast.ConstraintCheck:
		sql, err := r.translate(k.Expr)
		if err == nil {
			r.checks = append(r.checks, exportedCheck{k.Name, sql})
		}
		return "CHECK (" + sql + ")", err
	case ast.ConstraintForeign:
		return ex.foreignKeySQL(r, k)
	}
	return "", errors.New("SQLite has no EXCLUDE")
}

func (ex *exporter) foreignKeySQL(r *relation, k *ast.Constraint) (string, error) {
	parent := ex.relation(k.RefTable)
	switch {
	case parent == nil:
		return "", errors.New("the table that it refers to is not in the file")
	case k.OnDeleteColumns != nil:
		return "", errors.New("SQLite's actions set all columns of a key")
	}
	sql := "FOREIGN KEY (" + r.columnNames(k.Columns) + ") REFERENCES " + ident(parent.name) + " (" + parent.columnNames(k.RefColumns) + ")" +
		" ON UPDATE " + actions[k.OnUpdate] + " ON DELETE " + actions[k.OnDelete]
	if k.InitiallyDeferred {
		sql += " DEFERRABLE INITIALLY DEFERRED"
	}
	return sql, nil
}

// verifyChecks reports the checks that rows violate: they were NOT VALID, or SQLite computes them otherwise.
func (ex *exporter) verifyChecks(_ context.Context, r *relation) error {
	for _, k := range r.checks {
		n, err := ex.file.conn.QueryInt64("SELECT count(*) FROM " + ident(r.name) + " WHERE NOT " + k.sql)
		if err != nil {
			return err
		} else if n > 0 {
			ex.Report.changed(r.source, "constraint "+k.name, "in the file it is violated by "+count(n, "row"))
		}
	}
	return nil
}

// addIndexes makes those that are no constraint's.
func (ex *exporter) addIndexes(ctx context.Context, r *relation) error {
	rows, err := ex.server.texts(ctx, `SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = `+r.oid+`
		AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype IN ('p', 'u', 'x')) ORDER BY 1`)
	if err != nil {
		return err
	}
	for _, row := range rows {
		x, err := parseOne[*ast.IndexStmt](row[0])
		if err != nil {
			return err
		}
		sql, refused := ex.indexSQL(r, x)
		if refused == nil {
			if refused = ex.file.conn.Exec(sql); refused != nil && sqlite.Classify(refused) != sqlite.Deterministic {
				return refused
			}
		}
		if refused != nil {
			ex.Report.omitted(r.source, "index "+x.Name, refused.Error())
		} else if x.NullsNotDistinct {
			ex.Report.changed(r.source, "index "+x.Name, "SQLite has no NULLS NOT DISTINCT")
		}
	}
	return nil
}

func (ex *exporter) indexSQL(r *relation, x *ast.IndexStmt) (sql string, err error) {
	if x.AccessMethod != "btree" && x.AccessMethod != "hash" {
		return "", errors.New("SQLite has no " + x.AccessMethod)
	}
	translate := func(e ast.Expr) string {
		sql, failure := r.translate(e)
		err = cmp.Or(err, failure)
		return sql
	}
	keys := join(x.Elems, func(key ast.IndexElem) string {
		order := map[ast.SortDir]string{ast.SortDesc: " DESC"}[key.Dir]
		if key.Expr != nil {
			return translate(key.Expr) + order
		}
		return r.columnNames([]string{key.Name}) + order
	})
	if sql = "CREATE INDEX "; x.Unique {
		sql = "CREATE UNIQUE INDEX "
	}
	sql += ident(ex.name(ex.names, r.source, "index", x.Name)) + " ON " + ident(r.name) + " (" + keys + ")"
	if x.Where != nil {
		sql += " WHERE " + translate(x.Where)
	}
	return sql, err
}
