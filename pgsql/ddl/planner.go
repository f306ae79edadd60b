package ddl

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgwire/pgerr"
)

// Planner plans one statement about the schema. It holds the change while it is made: the edit of
// the catalog, and the operations by which SQLite's tables follow it.
type Planner struct {
	analyzer  *analyze.Analyzer
	names     *lookup.Names // the analyzer's
	laterBody LaterBody

	Edit         *catalog.Edit
	ops          []Op
	onCommit     *OnCommit
	altered      []*alteration           // tables whose rows have yet to follow the catalog
	rekeyed      []catalog.ForeignKeyRef // one of whose columns gets other values
	work         Work
	unattended   bool     // the log may get the operations without the work
	refiled      []uint32 // Change.Refiled
	respelled    []uint32 // Change.Respelled
	reshapes     bool     // columns are added, dropped or renamed
	createsTable bool     // the statement is CREATE TABLE, with or without AS

	named      []catalog.Address // the objects that DROP names
	commented  catalog.Address   // that of COMMENT
	restricted *pgerr.Error      // the refusal of a statement that drops without CASCADE, else nil

	restriction Restriction // what Restrict has collected
	follows     bool        // the change has the local relations follow the DDL of others

	// materialized is the view whose rows the table has that is created, or nil.
	materialized *catalog.View
}

// LaterBody returns a text that means in a later catalog what a body with RETURN or BEGIN ATOMIC means in an earlier one.
type LaterBody func(f *catalog.Function, before, after *catalog.Catalog) string

// New begins a change of the schema.
func New(a *analyze.Analyzer, laterBody LaterBody) *Planner {
	a.Names().Options.ChangesSchema = true
	d := &Planner{analyzer: a, names: a.Names(), laterBody: laterBody, Edit: a.Names().Catalog.Edit()}
	d.names.Edit = d.Edit
	if oids := d.names.Options.OIDs; oids != nil {
		d.Edit.Take(oids)
	}
	return d
}

// fail raises err at a byte offset of the statement, or at none for -1.
func (d *Planner) fail(pos int, err *pgerr.Error) { d.names.Fail(pos, err) }

// failf raises a new error.
func (d *Planner) failf(pos int, code, format string, args ...any) {
	d.fail(pos, pgerr.New(code, format, args...))
}

// Names returns what looks up the names of the statement.
func (d *Planner) Names() *lookup.Names { return d.names }

// NeedSuperuser refuses to let others do something.
func (d *Planner) NeedSuperuser(what, hint string) {
	if !d.names.Role().Superuser {
		d.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to %s", what).WithHint("%s", hint))
	}
}

// mustBeSuperuser is NeedSuperuser for the statements whose error has no hint.
func (d *Planner) mustBeSuperuser(what string) {
	if !d.names.Role().Superuser {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be superuser to %s", what)
	}
}

// has tells whether an item of the list in package level holds in the database.
func (d *Planner) has(item level.Level) bool { return d.names.Catalog.Level.Has(item) }
