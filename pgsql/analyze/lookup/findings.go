package lookup

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Findings is what analysis has found out about a statement: what it does, what its plan depends on,
// and what the client is to be told. Other packages read it, and change it through the methods of Names.
type Findings struct {
	behavior

	Relations   []*catalog.Relation  // all that is read or written
	Opened      []*tree.Entry        // the tables whose rows its own text, or that of a view, reads or writes
	Descendants map[uint32]bool      // those among them that it only uses as children or partitions of others
	Types       []*catalog.Type      // declared types whose names or values were looked up
	Functions   []*catalog.Function  // declared functions that are called
	Extensions  []*catalog.Extension // whose operators are used
	Unseen      []string             // the extensions whose operators might have been used, had the search path their schemas
	Entities    []*catalog.Entity    // of schemas, that are used
	Calls       []Call               // of declared functions, in the text of the statement itself
	CastCalls   bool                 // that text casts to a declared type by a call of its name
	Used        []UsedName           // the names that relations, types and functions were looked up by
	WholeSchema bool                 // any change of the schema outdates the plan
	Changed     []Changed
	Notices     []*pgerr.Error
}

// Changed is a table, with its descendants, whose rows the statement updates or deletes.
type Changed struct {
	Entry   *tree.Entry
	Deletes bool
	Routed  bool // by INSERT … ON CONFLICT DO UPDATE, in whichever partition a row is for
}

// Changes records one.
func (l *Names) Changes(r *tree.Entry, deletes bool) {
	l.Found.Changed = append(l.Found.Changed, Changed{Entry: r, Deletes: deletes})
}

// Upserts records one that an INSERT may make.
func (l *Names) Upserts(r *tree.Entry) {
	l.Found.Changed = append(l.Found.Changed, Changed{Entry: r, Routed: true})
}

// behavior is what a statement does when it runs.
type behavior struct {
	Effects      effect.Set
	Volatile     bool          // it has a volatile operator or function
	LooksUpNames bool          // it calls to_regclass or one of its kin
	CtidsOf      []*tree.Entry // whose column ctid it names
	SeeksCtid    bool          // it names one of these columns in a condition
	CtidLimits   []CtidLimit
	NamesXmin    bool     // it names that column of a table
	ShowsXmin    bool     // it does so outside of WHERE
	KeptSequence bool     // it draws from a sequence that is not temporary
	DrawsFrom    []uint32 // those of them that it names by a constant
	// SkipsFor has the names of the relations for which IF EXISTS or IF NOT EXISTS has skipped something.
	SkipsFor []UsedName
}

// SkipFor adds a name to SkipsFor. Its schema may be "".
func (l *Names) SkipFor(schema, name string) {
	l.Found.SkipsFor = append(slices.Clip(l.Found.SkipsFor), UsedName{path: l.Options.SearchPath, schema: schema, name: name})
}

// Does records effects of the statement.
func (l *Names) Does(effects effect.Set) { l.Found.Effects |= effects }

// DoesNot takes effects back that were recorded.
func (l *Names) DoesNot(effects effect.Set) { l.Found.Effects &^= effects }

// MarkVolatile records that the statement has a volatile operator or function.
func (l *Names) MarkVolatile() { l.Found.Volatile = true }

// MarkKeptSequence records that the statement draws from a sequence that is not temporary.
func (l *Names) MarkKeptSequence(sequence tree.Expr) {
	l.Found.KeptSequence = true
	if k, ok := sequence.(*tree.Const); ok && !k.Val.IsNull() {
		l.Found.DrawsFrom = append(slices.Clip(l.Found.DrawsFrom), uint32(k.Val.Int64()))
	}
}

// Tentatively precedes the analysis of an expression that may not run with the statement. Calling
// undo takes back what has been recorded since about effects, volatility and sequences.
func (l *Names) Tentatively() (undo func()) {
	before := l.Found.behavior
	return func() { l.Found.behavior = before }
}

// Use records that the statement depends on r.
func (l *Names) Use(r *catalog.Relation) {
	delete(l.Found.Descendants, r.OID)
	for _, u := range l.Found.Relations {
		if u == r {
			return
		}
	}
	l.Found.Relations = append(l.Found.Relations, r)
}

// Open records that the statement is at work on the table of an entry while it runs.
func (l *Names) Open(r *tree.Entry) { l.Found.Opened = append(l.Found.Opened, r) }

// UseFunction records that the statement depends on a declared function.
func (l *Names) UseFunction(f *catalog.Function) {
	if !slices.Contains(l.Found.Functions, f) {
		l.Found.Functions = append(l.Found.Functions, f)
	}
}

// UseWholeSchema records that any change of the schema outdates the plan.
func (l *Names) UseWholeSchema() { l.Found.WholeSchema = true }

// WithoutUse runs f, and records no dependency on the relations that it uses. That is for relations
// that are still being made.
func (l *Names) WithoutUse(f func()) {
	used := l.Found.Relations
	f()
	l.Found.Relations = used
}

// ForgetQuery drops the relations and effects found so far: they are those of a query that the
// statement keeps and does not run.
func (l *Names) ForgetQuery() { l.Found.Relations, l.Found.Effects = nil, 0 }

// Notice adds a notice for the client.
func (l *Names) Notice(code, format string, args ...any) {
	l.tell("NOTICE", pgerr.New(code, format, args...))
}

// Warning adds a warning for the client.
func (l *Names) Warning(code, format string, args ...any) {
	l.tell("WARNING", pgerr.New(code, format, args...))
}

func (l *Names) tell(severity string, e *pgerr.Error) {
	e.Severity = severity
	l.Found.Notices = append(l.Found.Notices, e)
}

// Detail gives the last notice its detail.
func (l *Names) Detail(text string) { l.Found.Notices[len(l.Found.Notices)-1].Detail = text }

// Hint gives it its hint.
func (l *Names) Hint(text string) { l.Found.Notices[len(l.Found.Notices)-1].Hint = text }

// Quietly drops the notices that are added until the function that it returns is called.
func (l *Names) Quietly() (end func()) {
	notices := l.Found.Notices
	return func() { l.Found.Notices = notices }
}

// CtidLimit is the condition ctid <= Bound, or ctid < Bound, on a table.
type CtidLimit struct {
	Table *catalog.Relation
	Bound tree.Expr
}

// Value returns the bound if that is a constant or a parameter, and else NULL.
func (l CtidLimit) Value(params []types.Value) types.Value {
	switch x := l.Bound.(type) {
	case *tree.Const:
		return x.Val
	case *tree.Cast: // Drivers send a text. The query reports one that is no tid.
		if v := (CtidLimit{Bound: x.X}).Value(params); !v.IsNull() {
			v, _ = types.Cast(x.X.Type(), x.Type(), -1, v, true, types.DefaultEnv())
			return v
		}
	case *tree.Param:
		if x.Num <= len(params) {
			return params[x.Num-1]
		}
	}
	return types.Value{}
}
