package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/collate"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/operator"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Builder makes typed expressions of typed expressions: operators and conversions.
type Builder struct {
	operator.Applier
	Effects      effect.Set
	KeptSequence bool // it draws from a sequence that is not temporary
	body         *body
	within       []*catalog.Function // whose bodies are being analyzed
	path         []string            // that they run with
	inlined      int                 // bodies of functions that are in the statement
	FieldCalls   bool                // a function is called as a field of its row
}

// Analyzer makes typed trees of the syntax trees of expressions, queries and statements that
// change rows.
type Analyzer struct {
	Builder
	Collator  collate.Collator
	Prints    bool // the tree is to be printed, not to run
	ctes      int
	Keys      []uint32               // primary keys that grouping relies on
	recursive []*ast.CommonTableExpr // of WITH RECURSIVE, without the form of a recursive query
	Steps     tree.Steps             // of a statement that changes rows in several places
	inserted  []*tree.Entry          // of INSERT … ON CONFLICT among them: the tables' rows (Without)
	updated   []*catalog.Relation    // tables that such have changed otherwise
}

// New returns an analyzer of the statement in sql.
func New(sql string, opt lookup.Options) *Analyzer {
	a := &Analyzer{}
	a.SQL, a.Options, a.Catalog, a.Env, a.Temporary = sql, opt, opt.Catalog, opt.Env, catalog.OwnTemporary(opt.SearchPath)
	a.Collator.Reporter = &a.Reporter
	if a.Env == nil {
		a.Env = types.DefaultEnv()
	}
	if opt.Literals == nil {
		a.Options.Literals = a.Env
	}
	if opt.NamedPath == nil {
		a.Options.NamedPath = opt.SearchPath
	}
	a.path = a.Usable(opt.SearchPath)
	a.Options.SearchPath, a.Options.NamedPath = a.path, a.Usable(a.Options.NamedPath)
	a.DeclareParams(opt.ParamTypes)
	a.Common.Pending = opt.Interrupted
	return a
}
