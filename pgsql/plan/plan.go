package plan

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Kind says which way a statement takes.
type Kind uint8

// Kinds.
const (
	Read    Kind = iota // a query
	Write               // it changes rows, draws from sequences or notifies
	Schema              // Ops go to the log and NewCatalog is the catalog after them
	Utility             // the session does it: Node
	Copy                // COPY: Copy
	Explain             // EXPLAIN: Explain
)

// Column is a column of the result, as RowDescription tells it.
type Column struct {
	Name     string
	Type     types.OID
	Typmod   int32
	Filled   int32  // the typmod of char(n) by which values are filled up where Typmod is -1; or 0
	Relation uint32 // the column's relation and number, 0 for an expression
	Attnum   int16
	Array    types.OID // the array over a domain that clients are told for Type, or 0
}

// ValueMod is the typmod by which the column's values are written.
func (c *Column) ValueMod() int32 { return cmp.Or(c.Filled, c.Typmod) }

// Dependency is a relation, or a type, at the version that the plan was made for; relation 0
// is the whole schema.
type Dependency struct {
	Relation uint32
	Version  uint64
}

// Statement is a planned statement. It is immutable.
type Statement struct {
	KeysOff  bool // a write under session_replication_role = replica: foreign keys are not checked, and do not act
	Kind     Kind
	Node     ast.Stmt
	Tag      string // "SELECT", "INSERT 0", "CREATE TABLE"
	TagCount bool   // the tag is followed by the number of rows
	Params   []types.OID
	// ParamDomains has the domain that clients are told for each of Params, or 0. It is nil where there is none.
	ParamDomains []types.OID
	Columns      []Column
	// Unasked are the columns of a rule's SELECT, in a statement that has none. Only a simple query gets its rows.
	Unasked []Column
	Ops     []ddl.Op // of DDL and TRUNCATE
	Calls   []Call   // of functions, which run before it
	Notices []*pgerr.Error
	Copy    *CopyPlan
	Explain *ExplainPlan

	// Executable tells that pgsql/exec runs it. Planned is its plan. That is nil until it is planned with
	// Options.Facts, unless no facts could change it.
	Executable bool
	Planned    *queryplanner.Query

	Effects  effect.Set // of its tables and functions, if its rows make it call them
	Bounded  bool       // its own text bounds the work
	Volatile bool       // calls a volatile function
	// LooksUpNames tells that it calls to_regclass or one of its kin.
	LooksUpNames bool
	// SkipsFor has the names of the relations for which IF EXISTS or IF NOT EXISTS has skipped something.
	SkipsFor []lookup.UsedName
	// NeedsConstants tells that it had better not be planned with parameters for its constants.
	NeedsConstants bool
	// Temporary tells that nothing but temporary tables changes, which a read-only
	// transaction may do.
	Temporary bool

	// Searches has for some tables a Search for all rows that the statement may come to, if Options.Facts asks for that.
	Searches map[uint32]*Search

	about string // what a part that the executor runs is for (SamePart)

	Basis
	SystemColumns
	Writing
	Locking
	SchemaChange
}

// SystemColumns says how a statement uses ctid and xmin.
type SystemColumns struct {
	// NamesCtid tells that it shows or searches the places of rows.
	NamesCtid bool
	// TakesCtid tells that it may search by places which the client has kept. One that compares the ctids of two scans has its own.
	TakesCtid bool
	// CtidLimits are the ends of the ranges of places that it reads.
	CtidLimits []lookup.CtidLimit
	// NamesXmin tells that it shows or searches the versions of rows, and ShowsXmin that it may show them.
	NamesXmin, ShowsXmin bool
}

// Basis is what a plan is made for.
type Basis struct {
	Depends        []Dependency
	ReadsRelations []uint32
	Accesses       []*tree.Access // are what it does with each relation that it names, for the audit log
	// Descendants are those among them that it only uses as children or partitions of others. Prunings tell
	// which of these it needs for some parameters.
	Descendants map[uint32]bool
	Prunings    []func(params []types.Value) []*catalog.Relation
	opens       []uint32                                         // tables that it is at work on while it runs
	opensBelow  []func(params []types.Value) []*catalog.Relation // those of Prunings that are about their descendants
	names       []lookup.UsedName
	path        []string // that names were looked up in
	overloads   uint64   // catalog.Catalog.Overloads
	role        uint32
}

// Named returns the OIDs of the relations and types that it names, in the order in which they were looked up. Some may come several times.
func (b *Basis) Named() (oids []uint32) {
	for _, n := range b.names {
		if n.OID != 0 {
			oids = append(oids, n.OID)
		}
	}
	return oids
}

// Path is the search path by which its names were looked up.
func (b *Basis) Path() []string { return b.path }

// Opens tells whether the statement is at work on a table while it runs with some parameters.
func (b *Basis) Opens(table uint32, params []types.Value) bool {
	return slices.Contains(b.opens, table) || slices.ContainsFunc(b.opensBelow, func(needs func([]types.Value) []*catalog.Relation) bool {
		return slices.ContainsFunc(needs(params), func(r *catalog.Relation) bool { return r.OID == table })
	})
}

// Writing is about INSERT, UPDATE and DELETE.
type Writing struct {
	Target uint32 // the relation
	// OtherTargets are further relations that a WITH clause changes.
	OtherTargets []uint32
	Keys         []uint32 // unique indexes of the target in which it may give a key that another statement gives, too
	Rekeys       bool     // it may take a key of columns away from a row that stays
	DrawsFrom    []uint32 // sequences of nextval and setval, where constants name them
	Parents      []uint32 // tables that it may make rows of the target refer to
	// DrawnKeys are the unique indexes in which its new rows draw their keys.
	DrawnKeys []uint32
	// NamesDrawnKey tells that other statements draw one of the Keys. The leader hears of no lock for such a key.
	NamesDrawnKey bool
	// NamedRows is how many rows the text of a Bounded write names.
	NamedRows int
	// SelfContained tells that such a write reads no other rows but their parents, and that nothing follows from it: no trigger, no action
	// of a foreign key, and no call of a function that a schema declares.
	SelfContained bool
	// Returned has the stored names of the columns that its RETURNING reads, unless ReturnsChange tells that one of these may get a new value.
	Returned      []string
	ReturnsChange bool
	// Reruns tells that it also has no effect which a rollback would leave. NOTIFY has this too, and so may a query without tables.
	Reruns      bool
	ByRowID     bool              // such a write names its one row by a key that is the SQLite rowid
	Conditional bool              // its WHERE asks for more than the key
	Serial      *Serial           // of such an INSERT, or nil
	Modify      *Modify           // nil for a statement that changes no single rows
	Direct      bool              // it is the part of such a write that is given rows to change
	Table       *descriptor.Table // Direct: the target, with the unique indexes that it may give keys
	MeetsRivals bool              // Direct: these are rows of ON CONFLICT
	LocksRivals bool              // MeetsRivals: it locks the rows in its way, as DO UPDATE does
	target      *catalog.Relation
	enforced    []uint32     // Direct: the constraints that the rest of its plan checks
	conversions []conversion // of an INSERT of one row, if it draws from sequences
}

// RowID is a parameter, from 1, or a constant. The zero value is none.
type RowID struct {
	Param int
	Value types.Value
}

// Of returns the value that it has with some parameters.
func (r RowID) Of(params []types.Value) types.Value {
	if r.Param > 0 && r.Param <= len(params) {
		return params[r.Param-1]
	}
	return r.Value
}

// Known tells whether there is one.
func (r RowID) Known() bool { return r.Param > 0 || !r.Value.IsNull() }

// SchemaChange is about statements that change the schema.
type SchemaChange struct {
	NewCatalog *catalog.Catalog
	Changes    []uint32          // relations and schemas that a change of the schema changes
	Rewrites   []catalog.Rewrite // the rows of the system catalogs that it changes or deletes
	Refiled    []uint32          // tables that PostgreSQL would rewrite
	Fill       *Fill             // or nil
	Work       ddl.Work
	Scans      []*Statement              // the plans of Work.Scans; nil for one without a query
	Clears     bool                      // it is a Write that empties tables as a whole, whatever rows a snapshot shows
	Restarts   []catalog.SequenceRestart // the positions that it gives sequences
	OnCommit   *ddl.OnCommit             // of a temporary table that is created
	Function   *catalog.Function         // that is made: one in PL/pgSQL is for the session to check
	Body       []*Statement              // the plans by which the body of such a function in SQL was checked
	Errand     *ddl.Errand               // of a statement about a subscription
	EventTag   string                    // the command tag that event triggers see; "" where it fires none
	Events     *ddl.Events               // nil where the database has no event triggers
	NewNames   []catalog.UniqueName
	edit       *catalog.Edit // that has made NewCatalog, or nil
	asRun      *Statement    // that Rebase has made it of, or nil
	others     []uint32      // the objects that others have changed since asRun
	change     *ddl.Change   // until the plan is made

	Placement   catalog.Placement
	Restriction ddl.Restriction
}

// Fill says that a table gets the rows of the first of Statement.Calls, after Statement.Ops.
type Fill struct {
	Table  *descriptor.Table
	Counts bool // The rows are those of the command tag.
}

// Command is the statement's name in messages: its tag without the oid that INSERT once
// gave.
func (st *Statement) Command() string { return strings.TrimSuffix(st.Tag, " 0") }

// Plan plans one statement of the source text sql.
func Plan(stmt ast.RawStmt, sql string, opt lookup.Options) (*Statement, error) {
	switch opt.Variables = stmt.Variables; s := stmt.Stmt.(type) {
	case *ast.CreateTableAsStmt:
		opt.Defines = s.Into.WithNoData
	case *ast.ViewStmt, *ast.CreateFunctionStmt:
		opt.Defines = true
	}
	a := newPlanner(sql, opt, analyze.Statement)
	return a.finished(func() *Statement {
		if stored, ok := stmt.Variables.(lookup.StoredText); ok {
			if text, ok := stored.StoredText(); ok {
				defer a.names.Turn(a.names.Turn(text))
			}
		}
		st := a.statement(stmt.Stmt)
		if s, ok := stmt.Stmt.(*ast.TruncateStmt); ok {
			a.admin().AuthorizeTruncate(s)
		}
		st.Node = stmt.Stmt
		a.noteEvents(st)
		return st
	})
}

// finished completes a plan; what is raised on the way is the error. There may be none.
func (a planner) finished(plan func() *Statement) (_ *Statement, err error) {
	defer a.keepNotices(&err)
	defer lookup.Recover(&err)
	st := plan()
	if st != nil {
		a.finish(st)
	}
	return st, nil
}

// keepNotices gives an error the notices that came before it. It is for defer.
// Some privileges are checked last here, and whoever lacks them must not learn from notices what the statement would have done.
func (a planner) keepNotices(err *error) {
	if e, ok := errors.AsType[*pgerr.Error](*err); ok && a.names.Found.Notices != nil && e.Code != pgerr.InsufficientPrivilege {
		own := *e
		own.Notices = a.names.Found.Notices
		*err = &own
	}
}

// planner makes the plans of statements.
type planner struct {
	analyzer *analyze.Analyzer
	names    *lookup.Names // the analyzer's
	// explained has the options of the EXPLAIN that the statement is planned for, or is nil.
	explained *explain.Options
}

func newPlanner(sql string, opt lookup.Options, mode analyze.Mode) planner {
	analyzer := analyze.New(sql, opt, mode)
	a := planner{analyzer: analyzer, names: analyzer.Names()}
	a.names.Common.Stored = a.storedOver
	return a
}

// fail raises err at a byte offset of the statement, or at none for -1.
func (a planner) fail(pos int, err *pgerr.Error) { a.names.Fail(pos, err) }

// failf raises a new error.
func (a planner) failf(pos int, code, format string, args ...any) {
	a.fail(pos, pgerr.New(code, format, args...))
}

// finish fills what all statements have in common.
func (a planner) finish(st *Statement) {
	st.Accesses = a.names.Accesses
	if a.names.Permit(); st.Kind == Utility {
		return
	}
	if st.role = a.names.Role().OID; a.names.AsksAuthority() {
		st.rely(catalog.AuthorityRelation, a.names.Catalog.VersionOf(catalog.AuthorityRelation))
	}
	a.checkForeignTables(st)
	a.checkPublished(st)
	bySession := st.Copy != nil && st.Copy.Writes || isCreateAs(st.Node)
	if a.analyzer.WritesInWith > 0 && st.Modify == nil && st.Kind != Explain && !bySession {
		a.fail(-1, pgerr.Unsupported("data-modifying statements in WITH are not supported in this place"))
	}
	st.Params, st.ParamDomains = a.analyzer.ParamTypes(), a.analyzer.ParamDomains()
	st.Volatile, st.NamesCtid = st.Volatile || a.names.Found.Volatile, a.names.Found.CtidsOf != nil
	hasTid := slices.Contains(st.Params, types.TidOID) || slices.Contains(st.Params, types.TidArrayOID)
	st.NamesXmin, st.ShowsXmin, st.CtidLimits = a.names.Found.NamesXmin, a.names.Found.ShowsXmin, a.names.Found.CtidLimits
	st.TakesCtid = st.NamesCtid && hasTid || a.names.Found.SeeksCtid && len(a.names.Found.CtidsOf) == 1
	st.Effects, st.DrawsFrom, st.LooksUpNames = a.names.Found.Effects, a.names.Found.DrawsFrom, a.names.Found.LooksUpNames
	st.SkipsFor = a.names.Found.SkipsFor
	if st.Notices = append(st.Notices, a.names.Found.Notices...); st.Events != nil {
		st.Events.Notices, st.Notices = st.Notices, nil
	}
	a.finishTemporary(st)
	if a.names.Found.WholeSchema {
		st.rely(0, a.names.Catalog.Version)
	}
	for _, r := range a.names.Found.Relations {
		st.ReadsRelations = append(st.ReadsRelations, r.OID)
		st.relyOn(r)
	}
	st.Descendants = a.names.Found.Descendants
	for _, p := range a.names.Common.Prunings {
		if st.Prunings = append(st.Prunings, p.Needs); slices.Contains(a.names.Found.Opened, p.Entry) {
			st.opensBelow = append(st.opensBelow, p.Needs)
		}
	}
	for _, r := range a.names.Found.Opened {
		st.opens = append(st.opens, r.Relation.OID)
	}
	for _, t := range a.names.Found.Types {
		st.rely(t.Object(), t.Version)
	}
	for _, f := range a.names.Found.Functions {
		st.rely(f.Object(), f.Version)
	}
	for _, x := range a.names.Found.Extensions {
		st.rely(x.OID, x.Version)
	}
	for _, x := range a.names.Found.Entities {
		st.rely(x.OID, x.Version)
	}
	st.KeysOff = a.names.Options.Replica && st.Target != 0
	st.overloads = a.names.Catalog.Overloads
	st.names, st.path = a.names.Found.Used, a.names.Options.SearchPath
	for _, n := range a.names.Found.Used {
		st.relyOn(a.names.Catalog.RelationByOID(n.OID))
	}
	st.finishCalls()
	st.finishParts()
}
