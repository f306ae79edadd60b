package sqlitefile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"polyreme/raftlog/durable"
)

type exporter struct {
	Config
	file      file
	server    server
	relations []*relation
	names     namespace // of tables and indexes
}

// Export writes one state of the tables of a schema into a new file. After an error there is no file.
func Export(ctx context.Context, config Config) error {
	ex := &exporter{Config: config, names: sqliteNames()}
	return oneLine(ex.run(ctx))
}

func (ex *exporter) run(ctx context.Context) (err error) {
	for _, path := range []string{ex.File, ex.File + "-wal", ex.File + "-journal"} { // SQLite would apply these to the new file
		if exists(path) {
			return fmt.Errorf("%s exists already: remove it, or choose another name", path)
		}
	}
	if ex.server, err = connect(ctx, ex.URL); err != nil {
		return err
	}
	defer ex.server.close(ctx)
	partial, err := os.CreateTemp(filepath.Dir(ex.File), filepath.Base(ex.File)+".partial-")
	if err != nil {
		return err
	}
	defer os.Remove(partial.Name())
	defer partial.Close()
	if ex.file, err = openFile(partial.Name(), "", false); err != nil {
		return err
	}
	if err := errors.Join(ex.write(ctx), ex.file.conn.Close()); err != nil {
		return fmt.Errorf("%w. Nothing was exported", cmp.Or(context.Cause(ctx), err))
	}
	if err := partial.Sync(); err != nil {
		return err
	}
	if err := os.Link(partial.Name(), ex.File); err != nil { // unlike a rename it replaces nothing
		return err
	}
	done := Finding{Kind: Done, Note: "exported " + count(int64(len(ex.relations)), "table")}
	for _, r := range ex.relations {
		done.Rows += r.rows
	}
	if err = durable.SyncDir(filepath.Dir(ex.File)); err == nil {
		ex.Report(done)
	}
	return err
}

// write fills the file. Its rows come in any order and have passed the checks of the database, so SQLite tests neither
// foreign keys nor checks meanwhile.
func (ex *exporter) write(ctx context.Context) error {
	if err := ex.server.exec(ctx, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"); err != nil {
		return err
	}
	if err := ex.readSchema(ctx); err != nil {
		return err
	}
	if err := ex.file.conn.Exec("PRAGMA foreign_keys=OFF; PRAGMA ignore_check_constraints=ON; PRAGMA user_version=0; BEGIN"); err != nil {
		return err
	}
	for _, r := range ex.relations {
		for _, step := range []func(context.Context, *relation) error{ex.reportTypes, ex.create, ex.copyRows, ex.addIndexes, ex.verifyChecks} {
			if err := step(ctx, r); err != nil {
				return fmt.Errorf("table %s: %w", r.source, err)
			}
		}
	}
	return ex.file.conn.Commit()
}

// reportTypes chooses TEXT for a column that has numbers which SQLite would change.
func (ex *exporter) reportTypes(ctx context.Context, r *relation) error {
	rows, err := ex.server.texts(ctx, "SELECT count(*) FROM "+r.from)
	if err != nil {
		return err
	}
	r.rows, _ = strconv.ParseInt(rows[0][0], 10, 64)
	ex.Report(Finding{Kind: Table, Table: r.source, Rows: r.rows})
	for _, a := range r.attributes {
		wanted := a.form
		f := Finding{Kind: Column, Table: r.source, Column: a.source, From: a.typ}
		if err := ex.eachMisfit(ctx, r, a, wanted, func(_ string, _ []byte) { f.Rows++ }); err != nil {
			return err
		} else if f.Rows > 0 {
			a.form, f.Note = otherForm, fmt.Sprintf("%s would change %s", wanted.typ, count(f.Rows, "value"))
		}
		if f.To = a.form.typ; a == r.rowid {
			f.To, f.Note = "INTEGER", "AUTOINCREMENT"
		}
		if ex.Report(f); f.Rows == 0 {
			continue
		}
		err := ex.eachMisfit(ctx, r, a, wanted, func(row string, value []byte) {
			v, _ := textForm.value(value)
			ex.Report(Finding{Kind: Misfit, Table: r.source, Column: a.source, To: wanted.typ, Row: row, Value: shown(v)})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// eachMisfit finds the values of a column that do not fit a form, with the keys of their rows.
func (ex *exporter) eachMisfit(ctx context.Context, r *relation, a *attribute, f *form, found func(row string, value []byte)) error {
	if !f.lossy {
		return nil
	}
	key := cmp.Or(join(r.primary, ident), "ctid")
	return ex.server.each(ctx, "SELECT "+ident(a.source)+", "+key+" FROM "+r.from+" WHERE "+ident(a.source)+" IS NOT NULL", func(row [][]byte) error {
		if _, fits := f.value(row[0]); !fits {
			found(join(row[1:], func(field []byte) string { return string(field) }), row[0])
		}
		return nil
	})
}

func (ex *exporter) copyRows(ctx context.Context, r *relation) error {
	insert, err := ex.file.conn.Prepare("INSERT INTO " + ident(r.name) + " VALUES (" + strings.Join(slices.Repeat([]string{"?"}, len(r.attributes)), ", ") + ")")
	if err != nil {
		return err
	}
	defer insert.Close()
	columns := join(r.attributes, func(a *attribute) string { return ident(a.source) })
	err = ex.server.each(ctx, "SELECT "+columns+" FROM "+r.from, func(row [][]byte) error {
		for i, field := range row {
			if field == nil {
				continue
			}
			v, _ := r.attributes[i].form.value(field) // reportTypes has seen the same state
			if err := insert.Bind(i+1, v); err != nil {
				return err
			}
		}
		return insert.Run()
	})
	if err != nil || r.rowid == nil {
		return err
	}
	return ex.file.conn.Exec(fmt.Sprintf("DELETE FROM sqlite_sequence WHERE name = %[1]s; INSERT INTO sqlite_sequence SELECT %[1]s, max(%d, coalesce(max(%s), 0)) FROM %s",
		literal(r.name), r.rowid.drawn, ident(r.rowid.name), ident(r.name)))
}
