package analyze

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Clause is the part of a query that an expression stands in: it decides where
// aggregates and window functions may be, and names it in messages.
type Clause uint8

// Clauses.
const (
	inOther Clause = iota
	inSelect
	inWhere
	inHaving
	inGroupBy
	inOrderBy
	inDistinctOn
	inJoinOn
	inFromFunction
	inLimit
	inOffset
	inValues
	inInsertTarget
	inUpdateSet
	inReturning
	inWindow
	inRangeOffset
	inRowsOffset
	inGroupsOffset
	inAggregate
	inFilter
	inMergeWhen
	InDefault
	InCheck
	InIndex
	InIndexPredicate
	InGenerated
	InUsing
	InTriggerWhen
	InPartitionKey
	InPartitionBound
	inCopyWhere
)

// InPublication is the row filter of one.
const InPublication = inWhere

// Scope is one level of a query: what its names mean.
type Scope struct {
	parent *Scope
	Items  []Item
	// covered are the items within joins that have an alias, EXCLUDED, and the target of a write within its FROM. They only serve the message for who names them.
	covered []Item
	hidden  []Item // what else is in FROM while the condition of a join is analyzed
	ctes    []*tree.CTE
	tree.Level
	clause   Clause
	windows  []*tree.Window
	from     bool // the FROM clause is being analyzed: items are for LATERAL only
	lateral  bool // a LATERAL item is being analyzed
	apart    bool // the item of FROM that is being analyzed cannot give its condition to the join around it (pullUp)
	nullable bool // an outer join may find no row of that item

	target      ast.Expr          // of the select list, while it is analyzed
	setTargets  []tree.Expr       // the volatile set-returning calls that are whole targets
	returned    *returned         // while RETURNING is analyzed; else nil
	upserts     bool              // RETURNING of INSERT … ON CONFLICT DO UPDATE
	asksSet     bool              // there is a GROUPING (…)
	direct      []tree.Expr       // the direct arguments of hypothetical-set aggregates, which have to be grouped
	hasSets     bool              // GROUP BY has grouping sets
	grouped     []int             // for each expression of GROUP BY, the target that it was named by
	lends       bool              // an aggregate of this query, or a GROUPING (…), stands in a sub-query
	keepUnknown bool              // literals of unknown type stay so in the output
	onLeft      func(*tree.Query) // called after the left side of a set operation: recursive queries
}

// Item is a name in a scope. Exactly one of rte and cols is set: cols is for
// joins whose columns are merged or renamed.
type Item struct {
	name     string
	schema   string
	Entry    *tree.Entry
	cols     []itemColumn
	whole    tree.Expr     // that cols are the fields of, or nil
	from     tree.FromItem // that has the rows which cols are of, or nil
	optional bool          // an outer join may find no such row, or a write may lack it
	access   *tree.Access  // to the view whose columns cols are
	rowType  uint32        // of that view
	hasCols  bool          // its columns are found by their bare names
	hasRel   bool          // it is found by its own name
	barred   bool          // a LATERAL item may not read it: the join between them keeps its rows without it
}

// itemColumn is a column of a join.
type itemColumn struct {
	name string
	x    tree.Expr
}

func (it *Item) count() int {
	if it.Entry != nil {
		n := len(it.Entry.Columns)
		for n > 0 && it.Entry.Columns[n-1].Hidden {
			n--
		}
		return n
	}
	return len(it.cols)
}

func (it *Item) colName(i int) string {
	if it.Entry != nil {
		return it.Entry.Columns[i].Name
	}
	return it.cols[i].name
}

// column is expr of one that the statement reads.
func (it *Item) column(i, pos int) tree.Expr {
	it.access.Need(acl.Select, int16(i+1))
	return tree.Named(it.expr(i, pos))
}

func (it *Item) expr(i, pos int) tree.Expr {
	if it.Entry == nil {
		return tree.Again(it.cols[i].x) // as in PostgreSQL, the column of a view that is written to is computed for each use
	}
	x := tree.NewVar(it.Entry, i, pos)
	if c := &it.Entry.Columns[i]; c.Shown != "" {
		return &tree.Template{Base: tree.Typed(c.OID, c.Typmod, pos), SQL: c.Shown, Args: []tree.Expr{x}}
	}
	return x
}

// Find returns the index of the column, -1 where there is none and -2 where
// there are two.
func (it *Item) Find(name string) int {
	found := -1
	for i, n := 0, it.count(); i < n; i++ {
		if it.colName(i) == name {
			if found >= 0 {
				return -2
			}
			found = i
		}
	}
	return found
}

// NewEntry numbers a range table entry.
func (a *Analyzer) NewEntry(s *Scope, kind tree.EntryKind) *tree.Entry {
	return a.names.Common.NewEntry(&s.Level, kind)
}

// RelationEntry makes the entry of a stored relation.
func (a *Analyzer) RelationEntry(s *Scope, rel *catalog.Relation) *tree.Entry {
	r := a.NewEntry(s, tree.RelationEntry)
	r.Relation = rel
	r.Alias = rel.Name
	r.Schema = rel.SchemaName
	r.Columns = make([]tree.Column, 0, len(rel.Columns))
	for _, c := range rel.Columns {
		if !c.Dropped {
			r.Columns = append(r.Columns, tree.Column{
				Name: c.Name, OID: c.Type, Typmod: c.Typmod, Physical: c.Physical, Relation: rel.OID, Num: c.Num, Domain: c.Domain,
			})
			if !a.prints {
				own := &r.Columns[len(r.Columns)-1]
				own.Shown, own.Virtual = c.Shown, a.virtual(r, c)
			}
		}
	}
	a.noteCollations(rel)
	a.names.Use(rel)
	return r
}

// visible tells whether the items of s may be used from where we are.
func (s *Scope) visible() bool { return !s.from || s.lateral }

// columnRef resolves a name to a column, or to the whole row of a relation.
func (a *Analyzer) columnRef(s *Scope, ref *ast.ColumnRef) tree.Expr {
	if a.names.Options.Variables != nil {
		if x := a.variable(s, ref); x != nil {
			return x
		}
	}
	switch len(ref.Names) {
	case 1:
		return a.asNodeTree(a.bareColumn(s, ref))
	case 2:
		return a.asNodeTree(a.qualifiedColumn(s, "", ref.Names[0], ref.Names[1], ref.Pos()))
	case 3:
		return a.asNodeTree(a.qualifiedColumn(s, ref.Names[0], ref.Names[1], ref.Names[2], ref.Pos()))
	case 4:
		if ref.Names[0] != a.names.Catalog.Current().Name {
			a.failf(ref.Pos(), pgerr.FeatureNotSupported, "cross-database references are not implemented: %s", strings.Join(ref.Names, "."))
		}
		return a.qualifiedColumn(s, ref.Names[1], ref.Names[2], ref.Names[3], ref.Pos())
	}
	a.failf(ref.Pos(), pgerr.SyntaxError, "improper qualified name (too many dotted names): %s", strings.Join(ref.Names, "."))
	return nil
}

func (a *Analyzer) bareColumn(s *Scope, ref *ast.ColumnRef) tree.Expr {
	name := ref.Names[0]
	for level := s; level != nil; level = level.parent {
		if !level.visible() {
			continue
		}
		if x := a.findColumn(level, name, ref.Pos()); x != nil {
			a.spelled(s, ref, tree.Target{X: x, Name: name})
			return x
		}
	}
	for level := s; level != nil; level = level.parent {
		if !level.visible() {
			continue
		}
		for i := range level.Items {
			if it := &level.Items[i]; it.hasRel && it.name == name {
				return a.wholeRow(s, it, ref.Pos())
			}
		}
	}
	if it := s.returnedRow(name); it != nil {
		return a.wholeRow(s, it, ref.Pos())
	}
	if name == "system_user" { // the key word of PostgreSQL 16 gives way to a column
		return a.callNamed(name, nil, ref.Pos())
	}
	a.missingColumn(s, "", name, ref.Pos())
	return nil
}

// findColumn looks for a bare column name at one level.
func (a *Analyzer) findColumn(s *Scope, name string, pos int) tree.Expr {
	var found tree.Expr
	for i := range s.Items {
		it := &s.Items[i]
		if !it.hasCols {
			continue
		}
		switch n := it.Find(name); {
		case n == -2 || n >= 0 && found != nil:
			a.failf(pos, pgerr.AmbiguousColumn, "column reference \"%s\" is ambiguous", name)
		case n >= 0:
			a.reachable(it, pos)
			found = it.column(n, pos)
		}
	}
	if found != nil {
		return found
	}
	for i := range s.Items {
		if it := &s.Items[i]; it.hasCols && it.Entry != nil {
			if x := a.systemColumn(s, it.Entry, name, pos); x != nil && found != nil {
				a.failf(pos, pgerr.AmbiguousColumn, "column reference \"%s\" is ambiguous", name)
			} else if x != nil {
				found = x
			}
		}
	}
	return found
}

func (a *Analyzer) qualifiedColumn(s *Scope, schema, rel, name string, pos int) tree.Expr {
	it := a.findItem(s, schema, rel, pos)
	if it == nil {
		a.missingFrom(s, rel, pos)
	}
	switch n := it.Find(name); {
	case n == -2:
		a.failf(pos, pgerr.AmbiguousColumn, "column reference \"%s\" is ambiguous", name)
	case n >= 0:
		return it.column(n, pos)
	}
	if it.Entry != nil {
		if x := a.systemColumn(s, it.Entry, name, pos); x != nil {
			return x
		}
	}
	if it.Entry != nil && a.names.HasFunction(name) {
		if x := a.callByField(s, a.wholeRow(s, it, pos), name, pos); x != nil {
			return x
		}
	}
	a.missingColumn(s, rel, name, pos)
	return nil
}

// findItem returns the item called rel, or nil.
func (a *Analyzer) findItem(s *Scope, schema, rel string, pos int) *Item {
	for level := s; level != nil; level = level.parent {
		if !level.visible() {
			continue
		}
		var found *Item
		for i := range level.Items {
			it := &level.Items[i]
			if !it.hasRel || it.name != rel || schema != "" && it.schema != schema {
				continue
			}
			if found != nil {
				a.failf(pos, pgerr.AmbiguousAlias, "table reference \"%s\" is ambiguous", rel)
			}
			found = it
		}
		if found != nil {
			a.reachable(found, pos)
			return found
		}
	}
	if schema != "" {
		return nil
	}
	return s.returnedRow(rel)
}

// reachable raises 42P10 where a LATERAL item reads one that it may not.
func (a *Analyzer) reachable(it *Item, pos int) {
	if it.barred {
		a.fail(pos, pgerr.New(pgerr.InvalidColumnReference, "invalid reference to FROM-clause entry for table \"%s\"", it.name).
			WithDetail("The combining JOIN type must be INNER or LEFT for a LATERAL reference."))
	}
}

// missingFrom raises PostgreSQL's error for a relation that is not in FROM.
func (a *Analyzer) missingFrom(s *Scope, rel string, pos int) {
	for level := s; level != nil; level = level.parent {
		for _, it := range slices.Concat(level.Items, level.hidden, level.covered) {
			if !it.hasRel {
				continue
			}
			if it.name == rel {
				a.fail(pos, pgerr.New(pgerr.UndefinedTable, "invalid reference to FROM-clause entry for table \"%s\"", rel).
					WithHint("There is an entry for table \"%s\", but it cannot be referenced from this part of the query.", rel))
			}
			if it.Entry != nil && it.Entry.Relation != nil && it.Entry.Aliased && it.Entry.Relation.Name == rel {
				a.fail(pos, pgerr.New(pgerr.UndefinedTable, "invalid reference to FROM-clause entry for table \"%s\"", rel).
					WithHint("Perhaps you meant to reference the table alias \"%s\".", it.name))
			}
		}
	}
	a.failf(pos, pgerr.UndefinedTable, "missing FROM-clause entry for table \"%s\"", rel)
}

// systemColumn answers tableoid, ctid, xmin and xmax; the others have no counterpart.
func (a *Analyzer) systemColumn(s *Scope, r *tree.Entry, name string, pos int) tree.Expr {
	if r.Kind == tree.TriggerEntry && IsSystemColumn(name) {
		a.fail(pos, pgerr.Unsupported("system column \"%s\" is not supported in the condition of a trigger", name).WithHint("Test it in the function."))
	}
	if r.Kind != tree.RelationEntry || r.Relation == nil || !IsSystemColumn(name) {
		return nil
	}
	a.checkSystemColumn(s.clause, name, pos)
	r.Access.Need(acl.Select, catalog.SystemColumnNum(name))
	switch name {
	case "tableoid":
		if !r.Relation.Stored() {
			return tree.TableOID(r, pos)
		}
		return tree.TableOIDVar(r, pos)
	case "xmin", "xmax", "cmin", "cmax":
		if r.Relation.System {
			oid := types.XidOID
			if name[0] == 'c' {
				oid = types.CidOID
			}
			return &tree.Const{Base: tree.Typed(oid, -1, pos), Val: types.IntValue(1)}
		}
		switch name {
		case "xmin":
			a.names.Found.NamesXmin = true
			a.names.Found.ShowsXmin = a.names.Found.ShowsXmin || s.clause != inWhere
			return tree.RowVersion(r, pos)
		case "xmax":
			if s.upserts { // PostgreSQL has locked the rows that were there
				return &tree.Template{Base: tree.Typed(types.XidOID, -1, pos), SQL: "iif($1, $2, 0)", Args: []tree.Expr{tree.Found(r), tree.RowVersion(r, pos)}}
			}
			return &tree.Const{Base: tree.Typed(types.XidOID, -1, pos), Val: types.IntValue(0)}
		}
		a.fail(pos, pgerr.Unsupported("system column \"%s\" is not supported", name))
	case "ctid":
		found := &a.names.Found
		if !slices.Contains(found.CtidsOf, r) {
			found.CtidsOf = append(found.CtidsOf, r)
		}
		found.SeeksCtid = found.SeeksCtid || s.clause == inWhere || s.clause == inJoinOn || s.clause == inMergeWhen
		return tree.RowIDAs(types.TidOID, r, pos)
	}
	return nil
}

// IsSystemColumn tells whether all tables have the column by themselves.
func IsSystemColumn(name string) bool {
	switch name {
	case "tableoid", "cmax", "xmax", "cmin", "xmin", "ctid":
		return true
	}
	return false
}

// checkSystemColumn refuses a system column where a table's definition may not have it.
func (a *Analyzer) checkSystemColumn(in Clause, name string, pos int) {
	switch {
	case in == InIndex || in == InIndexPredicate:
		a.FailSystemIndex()
	case in == InPartitionKey:
		a.failf(-1, pgerr.InvalidObjectDefinition, "partition key expressions cannot contain system column references")
	case name == "tableoid":
	case in == inMergeWhen:
		a.failf(pos, pgerr.InvalidColumnReference, "cannot use system column \"%s\" in MERGE WHEN condition", name)
	case in == InCheck:
		a.failf(pos, pgerr.InvalidColumnReference, "system column \"%s\" reference in check constraint is invalid", name)
	case in == InGenerated:
		a.failf(pos, pgerr.InvalidColumnReference, "cannot use system column \"%s\" in column generation expression", name)
	}
}

// FailSystemIndex refuses an index on a system column.
func (a *Analyzer) FailSystemIndex() {
	a.failf(-1, pgerr.FeatureNotSupported, "index creation on system columns is not supported")
}

// wholeRow makes the row of all columns of an item.
func (a *Analyzer) wholeRow(s *Scope, it *Item, pos int) tree.Expr {
	if s.clause == InGenerated {
		a.fail(pos, pgerr.New(pgerr.InvalidObjectDefinition, "cannot use whole-row variable in column generation expression").
			WithDetail("This would cause the generated column to depend on its own value."))
	}
	if row, ok := it.whole.(*tree.Row); ok && row.Whole && it.optional {
		optional := *row
		optional.Optional = true
		return &optional
	} else if it.whole != nil {
		return it.whole
	}
	if it.Entry != nil && it.Entry.Kind == tree.FunctionEntry && it.count() == 1 && it.Entry.ResultType == 0 {
		return it.column(0, pos)
	}
	row := &tree.Row{Base: tree.Typed(types.RecordOID, -1, pos), Whole: true, Entry: it.Entry}
	for i, n := 0, it.count(); i < n; i++ {
		row.Args = append(row.Args, it.column(i, pos))
		row.Names = append(row.Names, typeFieldName(it, i, row.Args[i]))
	}
	oid := types.OID(it.rowType)
	if it.Entry != nil {
		row.Present = tree.Presence(it.Entry, pos)
		oid = tree.RowType(row)
	} else if it.optional {
		row.Present = presenceIn(it.from)
	}
	row.Optional = it.optional && row.Present != nil
	if types.IsComposite(oid) && a.names.Catalog.Composite(oid) != nil {
		row.OID = oid
	}
	return row
}

// presenceIn returns what is NULL only where an outer join has found no row of an item of FROM.
func presenceIn(item tree.FromItem) tree.Expr {
	j, ok := item.(*tree.Join)
	switch {
	case !ok:
		return tree.Presence(item.(*tree.FromEntry).Entry, -1)
	case j.Kind == ast.JoinRight:
		return presenceIn(j.Right)
	case j.Kind == ast.JoinFull:
		return &tree.Choice{Base: tree.Typed(types.Int8OID, -1, -1), Kind: tree.Coalesce, Args: []tree.Expr{presenceIn(j.Left), presenceIn(j.Right)}}
	}
	return presenceIn(j.Left)
}

// makeOptional notes that an outer join may find no row of some items.
func makeOptional(items []Item) {
	for i := range items {
		items[i].optional = items[i].Entry != nil || items[i].from != nil
	}
}

// typeFieldName is the name of field i of an item's row. The row type of a table or a
// view has the names of its columns, whatever an alias calls them here.
func typeFieldName(it *Item, i int, x tree.Expr) string {
	if v, ok := x.(*tree.Var); ok && v.Entry == it.Entry {
		rel := v.Entry.Relation
		if rel == nil {
			rel = v.Entry.View
		}
		if rel != nil {
			if c := rel.ColumnByNum(v.Entry.Columns[v.Col].Num); c != nil {
				return c.Name
			}
		}
	}
	return it.colName(i)
}

// wholeRowRef is t.* where one expression is wanted.
func (a *Analyzer) wholeRowRef(s *Scope, ref *ast.ColumnRef) tree.Expr {
	if len(ref.Names) == 0 {
		a.failf(ref.Pos(), pgerr.SyntaxError, "row expansion via \"*\" is not supported here")
	}
	schema, n := "", len(ref.Names)
	if n > 1 {
		schema = ref.Names[n-2]
	}
	it := a.findItem(s, schema, ref.Names[n-1], ref.Pos())
	if it == nil && a.names.Options.Variables != nil {
		if x := a.variable(s, &ast.ColumnRef{At: ref.At, Names: ref.Names}); x != nil && types.IsRow(x.Type()) {
			return x
		}
	}
	if it == nil {
		a.missingFrom(s, ref.Names[n-1], ref.Pos())
	}
	return a.wholeRow(s, it, ref.Pos())
}

// checkAlias raises 42712 where a name is used twice.
func (a *Analyzer) checkAlias(items []Item, it *Item, pos int) {
	for i := range items {
		other := &items[i]
		if !other.hasRel || other.name != it.name {
			continue
		}
		if other.Entry != nil && it.Entry != nil && other.Entry.Relation != nil && it.Entry.Relation != nil &&
			!other.Entry.Aliased && !it.Entry.Aliased && other.Entry.Relation != it.Entry.Relation {
			continue
		}
		a.failf(-1, pgerr.DuplicateAlias, "table name \"%s\" specified more than once", it.name)
	}
}

// findCTE returns the visible common table expression of that name, or nil.
func (s *Scope) findCTE(name string) *tree.CTE {
	for level := s; level != nil; level = level.parent {
		for i := len(level.ctes) - 1; i >= 0; i-- {
			if level.ctes[i].Name == name {
				return level.ctes[i]
			}
		}
	}
	return nil
}
