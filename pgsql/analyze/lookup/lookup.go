package lookup

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// RefuseCatalog fails if a write would change the rows of a system catalog.
func (l *Names) RefuseCatalog(rel *catalog.Relation) {
	if !rel.System || rel.Kind != catalog.KindTable || rel.OfLargeObjects() {
		return
	}
	if l.Role().Superuser {
		l.Fail(-1, pgerr.Unsupported("writing to the system catalog %s is not supported", rel.Name).WithHint("Use CREATE, ALTER or DROP."))
	}
	l.Failf(-1, pgerr.InsufficientPrivilege, "permission denied for table %s", rel.Name)
}

// TargetRelation resolves the relation that INSERT, UPDATE, DELETE or TRUNCATE
// changes and checks that it can be.
func (l *Names) TargetRelation(rv *ast.RangeVar, verb string) *catalog.Relation {
	rel := l.Relation(rv)
	switch rel.Kind {
	case catalog.KindTable:
		l.RefuseCatalog(rel)
		return rel
	case catalog.KindView:
		l.Fail(rv.Pos(), pgerr.Unsupported("cannot %s view \"%s\"", verb, rel.Name).WithHint("Name the table behind it."))
	case catalog.KindMatview:
		l.Failf(-1, pgerr.WrongObjectType, "cannot change materialized view \"%s\"", rel.Name)
	case catalog.KindSequence:
		l.Failf(-1, pgerr.WrongObjectType, "cannot change sequence \"%s\"", rel.Name)
	}
	l.Failf(-1, pgerr.WrongObjectType, "cannot change relation \"%s\"", rel.Name)
	return nil
}

// TargetColumn finds a column that INSERT or UPDATE names.
func (l *Names) TargetColumn(rel *catalog.Relation, t *ast.ResTarget) *catalog.Column {
	c := rel.Column(t.Name)
	if c == nil {
		if t.Name == "ctid" || t.Name == "xmin" || t.Name == "tableoid" {
			l.Failf(t.Pos(), pgerr.FeatureNotSupported, "cannot assign to system column \"%s\"", t.Name)
		}
		l.Failf(t.Pos(), pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", t.Name, rel.Name)
	}
	return c
}

// UsedName is a name that a plan has looked up, and what it found.
type UsedName struct {
	path         []string
	schema, name string
	isType       bool
	OID          uint32

	isFunction bool
	newest     uint64 // newestFunction
}

// Holds tells whether the name means the same in another catalog.
func (n *UsedName) Holds(cat *catalog.Catalog) bool {
	if n.isFunction {
		return n.newestFunction(cat) <= n.newest
	}
	return n.Means(cat) == n.OID
}

// Means returns the OID of what the name means in another catalog, 0 for nothing.
func (n *UsedName) Means(cat *catalog.Catalog) uint32 {
	if !n.isType {
		if r := n.Find(cat); r != nil {
			return r.OID
		}
		return 0
	}
	t := cat.ResolveType(n.path, n.name)
	if n.schema != "" {
		if s := cat.SchemaNamed(n.path, n.schema); s != nil {
			t = cat.Type(s.OID, n.name)
		}
	}
	if t == nil {
		return 0
	}
	return uint32(t.OID)
}

// Find looks the name up in another catalog.
func (n *UsedName) Find(cat *catalog.Catalog) *catalog.Relation {
	if n.schema == "" {
		return cat.Resolve(n.path, n.name)
	}
	s := cat.SchemaNamed(n.path, n.schema)
	if s == nil {
		return nil
	}
	return cat.Relation(s.OID, n.name)
}

// Schema returns the schema that a name means, or nil.
func (l *Names) Schema(name string) *catalog.Schema {
	return l.Catalog.SchemaNamed(l.Options.SearchPath, name)
}

// lookUp returns the relation of that name, or nil.
func (l *Names) lookUp(rv *ast.RangeVar) *catalog.Relation {
	n := UsedName{path: l.Options.SearchPath}
	n.schema, n.name = l.inBody(catalog.PgClassOID, rv.Schema, rv.Name)
	l.enterSchema(rv.Schema, rv.Pos())
	r := n.Find(l.Catalog)
	if r != nil {
		n.OID = r.OID
		l.Found.Used = append(l.Found.Used, n)
		l.bind(catalog.PgClassOID, rv.Schema, rv.Name, rv.Pos(), r.OID, r.Schema)
	}
	return r
}

// Options is what a statement's meaning depends on besides its text.
type Options struct {
	Catalog           *catalog.Catalog
	SearchPath        []string    // where names are looked up: catalog.EffectivePath, "$user" already replaced
	NamedPath         []string    // where new relations go: catalog.NamedPath; nil is SearchPath
	ParamTypes        []types.OID // declared types of $1…; 0 is to be inferred
	Env               *types.Env  // folding of constants: TimeZone, DateStyle; nil is the default
	Literals          *types.Env  // what the text of a constant means; nil is Env
	User              string
	Role, SessionRole uint32                            // 0 is the system, for which nothing is checked
	Defines           bool                              // the statement keeps its queries and does not run them
	NoRowSecurity     bool                              // row_security is off
	NoViews           bool                              // restrict_nonsystem_relation_kind forbids those of users
	MD5               bool                              // password_encryption says so
	Random            func() string                     // for the salt of a password
	OIDs              *catalog.OIDs                     // new objects draw from them; nil: all from the catalog's NextOID on
	Variables         ast.Variables                     // of the function around the statement, or nil
	ChangesSchema     bool                              // the statement does
	ScansNewest       bool                              // it goes over the newest rows of a table, while its functions may see an older snapshot
	SkipBodies        bool                              // check_function_bodies is off
	Replica           bool                              // session_replication_role says so: foreign keys are not checked
	Applies           bool                              // the statement is a change that a subscription has brought
	Setting           func(name string) (string, error) // the value in the session, for SET … FROM CURRENT; or nil
	Facts             *distribution.Facts               // that a query is planned for; with nil it gets no plan yet, unless no facts could change that

	// Body, if not nil, is the function whose body with RETURN or BEGIN ATOMIC the text is. Its bindings say what names mean.
	Body *catalog.Function
	// Binder, if not nil, is told what the names in the text mean.
	Binder *Binder

	// Spelled, if not nil, gets the columns that each name, star and NATURAL JOIN stands for, by its node.
	Spelled map[any][]string

	// Named, if not nil, is told each relation that the statement names, also where planning fails later.
	Named func(*catalog.Relation)
	// Families, unless nil, is the catalog that says which children and partitions a table has.
	Families *catalog.Catalog
	// RoleOID, unless it is 0, has been reserved for the role that the statement creates.
	RoleOID uint32
	// Gone are the tables of which searches see more rows than they have: those in catalog.GonePhysical.
	Gone []uint32
	// Avoided are names that other transactions are giving. No automatic name is one of them.
	Avoided []catalog.UniqueName

	// Interrupted, if not nil, is asked again and again while the statement is planned. Its
	// error ends that, and is what Plan returns.
	Interrupted func() error
}

// Names finds what names mean: relations, types, functions and operators.
type Names struct {
	Reporter
	Authority
	Options  Options
	Catalog  *catalog.Catalog
	Edit     *catalog.Edit // what the statement makes of it, if it changes the schema
	Env      *types.Env
	regEnv   *types.Env // env with the catalog of the plan; made when it is needed
	plainEnv *types.Env // the result of literalEnv; made when it is needed

	Temporary string // the session's schema of temporary relations, "" for none
	Found     Findings
	Procedure *ast.FuncCall // that of CALL, or nil
	planning  bool          // a statement, not the text of something in the catalog
	Source    bool          // the body of a function, which is as the user has written it
	unseen    []string      // the extensions whose operators the text of the catalog does not mean

	unpopulated unpopulated
}

// New begins to look up the names in sql. planning tells that sql is a statement, and not the text
// of something in the catalog.
func New(sql string, opt Options, planning bool) *Names {
	l := &Names{Options: opt, Catalog: opt.Catalog, Env: opt.Env, Temporary: catalog.OwnTemporary(opt.SearchPath), planning: planning}
	l.SQL, l.Common.Pending = sql, opt.Interrupted
	l.Common.Collations = tree.Collations{Catalog: opt.Catalog, Conflict: l.conflict}
	if l.Env == nil {
		l.Env = types.DefaultEnv()
	}
	if opt.Literals == nil {
		l.Options.Literals = l.Env
	}
	if opt.NamedPath == nil {
		l.Options.NamedPath = opt.SearchPath
	}
	l.Options.SearchPath, l.Options.NamedPath = l.Usable(opt.SearchPath), l.Usable(l.Options.NamedPath)
	return l
}

// Text is one that is analyzed, and what decides about the names in it.
type Text struct {
	SQL        string
	Views      int
	SearchPath []string
	Variables  ast.Variables
	Source     bool
	Checker    uint32
	Body       *catalog.Function
	binder     *Binder
	unseen     []string
}

// Turn goes to another text, and returns the one before.
func (l *Names) Turn(to Text) (from Text) {
	from = Text{l.SQL, l.Views, l.Options.SearchPath, l.Options.Variables, l.Source, l.Checker, l.Options.Body, l.Options.Binder, l.unseen}
	l.Checker, l.Options.Body, l.Options.Binder, l.unseen = to.Checker, to.Body, to.binder, to.unseen
	l.SQL, l.Views, l.Options.SearchPath, l.Options.Variables, l.Source = to.SQL, to.Views, to.SearchPath, to.Variables, to.Source
	return from
}

// AsMade has operators mean what they did when the text of a view, a policy or a rule was made, until the next Turn.
func (l *Names) AsMade(text string) { _, l.unseen = catalog.CutUnseen(text) }

// InStoredText has what follows count as a text of the catalog, until end is called: its positions
// are not those of the statement.
func (l *Names) InStoredText() (end func()) {
	l.Views++
	return func() { l.Views-- }
}

// HideVariables hides those of the function around the statement, until end is called.
func (l *Names) HideVariables() (end func()) {
	variables := l.Options.Variables
	l.Options.Variables = nil
	return func() { l.Options.Variables = variables }
}

// RecordSpellings gives Options.Spelled an empty map, which analysis fills from now on.
func (l *Names) RecordSpellings() { l.Options.Spelled = map[any][]string{} }

// InCatalog runs f with another catalog. The statement does not come to depend on what f looks up.
func (l *Names) InCatalog(cat *catalog.Catalog, f func()) {
	before := *l
	l.Catalog, l.Common.Collations.Catalog = cat, cat
	f()
	before.Found.behavior = l.Found.behavior
	*l = before
}
