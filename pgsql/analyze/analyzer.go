package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// Analyzer makes typed trees of the syntax trees of expressions, queries and statements that
// change rows.
type Analyzer struct {
	names  *lookup.Names
	prints bool // the tree is to be printed, not to run
	sent   bool // the text is a statement of a client

	Params     []*Param
	Literals   []Literal // that have got a type, where Options.Spelled is set
	forCatalog bool      // the expression is one that the catalog keeps, for sessions with other settings

	body    *body
	within  []*catalog.Function // whose bodies are being analyzed
	path    []string            // that they run with
	inlined int                 // bodies of functions that are in the statement
	settles bool                // see Settling

	recursive []*ast.CommonTableExpr // of WITH RECURSIVE, without the form of a recursive query

	operands    operands
	linkColumns map[*ast.SubLink]string // the names of the columns of scalar sub-queries

	// The definition of a view has to know these.
	Keys       []uint32 // primary keys that grouping relies on
	FieldCalls bool     // a function is called as a field of its row

	ruledView *catalog.Relation   // for whose rules a statement is being analyzed again, or nil
	targets   []*catalog.Relation // the tables that it names as those to change

	// WritesInWith counts the statements in WITH that change rows.
	WritesInWith int
}

// Mode says what a text is, and what it is analyzed for. Modes are combined with |.
type Mode uint8

// CatalogText is the mode of a text that the catalog keeps, and that is to run.
const CatalogText Mode = 0

// Modes.
const (
	Statement Mode = 1 << iota // the text is a statement, as a client has written it
	Printing                   // the tree is to be printed, not to run
)

// New returns an analyzer of the text sql.
func New(sql string, opt lookup.Options, mode Mode) *Analyzer {
	names := lookup.New(sql, opt, mode&Statement != 0)
	a := &Analyzer{names: names, prints: mode&Printing != 0, sent: mode&Statement != 0, path: names.Options.SearchPath}
	a.declareParams(opt.ParamTypes)
	return a
}

// UseSafePath has the bodies of functions analyzed as a command of maintenance runs them: from level 18 on, they see nothing of the
// session's search path.
func (a *Analyzer) UseSafePath() {
	if a.names.Catalog.Level.Has(level.SafePath) {
		a.path = catalog.NamedPath([]string{"pg_catalog", catalog.TemporaryAlias}, catalog.OwnTemporary(a.path))
	}
}

// UsePathFor has the quoted bodies of functions analyzed for a check or an index of a table, until end is called. SQLite keeps what comes of
// them. A role makes it define another's table anew by changing a function or a domain, and must not bring its own schemas into that.
func (a *Analyzer) UsePathFor(table *catalog.Relation) (end func()) {
	cat, role, path := a.names.Catalog, a.names.Role().OID, a.path
	if !cat.ActsAs(role, table.Owner) {
		a.path = slices.DeleteFunc(slices.Clone(path), func(name string) bool {
			s := cat.Schema(name)
			if s == nil || s.OID == table.Schema || name == "public" {
				return false
			}
			trusted := s.Owner == table.Owner || cat.Attributes(s.Owner).Superuser
			return !trusted || lookup.IsTemporaryName(name) || a.names.Lacks(acl.Create, catalog.PgNamespaceOID, s.OID) == nil
		})
	}
	return func() { a.path = path }
}

// Names returns what looks up the names of the text, and has what analysis has found.
func (a *Analyzer) Names() *lookup.Names { return a.names }

// Modifier returns an analyzer of a statement that changes rows and is in no WITH clause.
func (a *Analyzer) Modifier() Modifier { return Modifier{Analyzer: a} }

// fail raises err at a byte offset of the statement, or at none for -1.
func (a *Analyzer) fail(pos int, err *pgerr.Error) { a.names.Fail(pos, err) }

// failf raises a new error.
func (a *Analyzer) failf(pos int, code, format string, args ...any) {
	a.fail(pos, pgerr.New(code, format, args...))
}
