package tree

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Expr is a typed expression.
type Expr interface {
	Type() types.OID
	Mod() int32
	Position() int // a byte offset into the source, or -1

	Operand(i int) *Expr  // where operand number i is kept, which may be nil there; nil after the last
	Copied() Expr         // a node with places of its own for its operands
	Same(other Expr) bool // whether other is the same node but for its operands
}

// Base holds what every expression has.
type Base struct {
	OID    types.OID
	Typmod int32
	Pos    int
}

// Typed is what an expression of a type at a place in the source has.
func Typed(oid types.OID, typmod int32, pos int) Base { return Base{oid, typmod, pos} }

func (b *Base) Type() types.OID { return b.OID }

func (b *Base) Mod() int32 { return b.Typmod }

func (b *Base) Position() int { return b.Pos }

// Var is a column of a range table entry.
type Var struct {
	Base
	Entry *Entry
	Col   int // index into its columns
}

// Const is a constant; a literal of unknown type has oid UnknownOID and its
// text in val.
type Const struct {
	Base
	Val types.Value
	// Folded is the cast of a number or of NULL that has given the value, as definitions show it; or nil.
	Folded *Cast
}

// Param is $n.
type Param struct {
	Base
	Num int
}

// Call is a call of a plain function.
type Call struct {
	Base
	Fn       *builtin.Function
	Args     []Expr
	Variadic bool // the last arguments were gathered into an array by the caller
	Name     string
	Operator *builtin.Operator // of a schema, as which it was written; or nil
	Form     ast.FuncForm      // in which it was written
	Notation *Notation         // of a call with named arguments; else nil
	Defaults int               // how many of the last arguments the call did not give
	Body     Expr              // of a function in SQL: what it computes, over Arguments; nil where it is called
	Strict   bool              // the body is for arguments that are not NULL
}

// Notation is how a call gives its arguments.
type Notation struct {
	Places []int    // in Call.Args, of each as it was written
	Names  []string // of the last of these
}

// Argument stands for an argument of the call in whose body it is.
type Argument struct {
	Base
	Num   int // as in $1
	Field int // of the row that the argument is, from 1 on; 0 for the argument itself
}

// Op is an operator and its one or two operands.
type Op struct {
	Base
	Op   *builtin.Operator
	Args []Expr
}

// Distinct is IS [NOT] DISTINCT FROM over the operator =.
type Distinct struct {
	Base
	Op          *builtin.Operator
	Left, Right Expr
	Not         bool
}

// NullIf is NULLIF over the operator =.
type NullIf struct {
	Base
	Op          *builtin.Operator
	Left, Right Expr
}

// ArrayOp is left op ANY|ALL (array). Where the array is written out as a
// list (IN, ARRAY[…]), list holds its elements and array is nil.
type ArrayOp struct {
	Base
	Op      *builtin.Operator
	Left    Expr
	Array   Expr
	List    []Expr
	Elem    types.OID // type of the list before it was relabelled, 0 if it was not
	All     bool
	Literal *Const // the array that List was made of, which is printed in its place; or nil
}

// IsIn tells whether it is SQLite's IN or NOT IN.
func (x *ArrayOp) IsIn() bool { return !x.All && NativeOp(x.Op, "=") || x.All && NativeOp(x.Op, "<>") }

// Bool is AND, OR (any number of arguments) or NOT (one).
type Bool struct {
	Base
	Kind BoolKind
	Args []Expr
}

// BoolKind is the kind of a Bool.
type BoolKind uint8

// Kinds of Bool.
const (
	And BoolKind = iota
	Or
	Not
)

// Case is CASE; with an argument each when is already the comparison, over
// arg (a *CaseTest stands for it).
type Case struct {
	Base
	Arg   Expr
	Whens []When
	Else  Expr
}

// When is WHEN … THEN ….
type When struct{ When, Then Expr }

// CaseTest stands for the argument of the CASE around it.
type CaseTest struct {
	Base
	Of *Case
}

// Choice is COALESCE, GREATEST or LEAST.
type Choice struct {
	Base
	Kind ChoiceKind
	Args []Expr
}

// ChoiceKind is the kind of a Choice.
type ChoiceKind uint8

// Kinds of Choice.
const (
	Coalesce ChoiceKind = iota
	Greatest
	Least
)

// NullTest is IS [NOT] NULL.
type NullTest struct {
	Base
	X   Expr
	Not bool
}

// BoolTest is IS [NOT] TRUE|FALSE|UNKNOWN.
type BoolTest struct {
	Base
	X    Expr
	Kind ast.BoolTestKind
	Not  bool
}

// Cast converts x to its type, and to its typmod where that is not -1. Where
// run is false both types have the same storage form and value.
type Cast struct {
	Base
	X        Expr
	Run      bool // false: a relabelling
	Length   bool // a typmod coercion within one type
	Explicit bool
	Implicit bool // not written by the user: FigureColname looks through it
}

// Checked is x as a value of a domain. Its type is the one that the domain is over. Without a
// domain only its elements or fields have one.
type Checked struct {
	Base
	X      Expr
	Domain types.OID
	Value  *Entry // its column is x in the tests
	Tests  []Test
	Each   bool // the tests are for each element of x
	Result bool // x is a call of a function that gives the domain, so no cast was written
}

// Test is a condition, and the error where it is false.
type Test struct {
	Condition Expr
	Error     *pgerr.Error
}

// SubLink is a sub-query in an expression.
type SubLink struct {
	Base
	Kind     ast.SubLinkKind
	Query    *Query
	Tests    []Expr              // Any, All, Row: the left operands
	Ops      []*builtin.Operator // Any, All, Row: one per operand
	Equals   []*builtin.Operator // of all operands but the last, where Ops order rows and are not SQLite's own
	Compared []Expr              // the sub-query's columns as compared, over SubVar
	OpName   string
	Not      bool
}

// SubVar is a column of the sub-query of the SubLink around it.
type SubVar struct {
	Base
	Col       int
	Collation uint32 // of the column, if it matters
}

// Array is ARRAY[…].
type Array struct {
	Base
	Elem   types.OID
	From   types.OID // type of the elements, all constant, before they were cast to elem; or 0
	Elems  []Expr
	Nested bool // the elements are arrays of the same type
}

// Row is a row whose fields are known; its names are those of the columns of a
// whole-row reference.
type Row struct {
	Base
	Args     []Expr
	Names    []string
	Whole    bool   // of a relation
	Entry    *Entry // that relation, nil for a join
	Present  Expr   // of a relation's row: NULL where an outer join found none; or nil
	Optional bool   // an outer join may find no such row, or a write may lack it; then it has Present
	Column   Expr   // has the row as a value already; or nil
	OfSet    bool   // it is the value of a set-returning function in a select list, and NULL where that has ended before others
	Untyped  []bool // of ROW(…): which of Args are text only for want of a type
}

// Written tells whether the row is ROW(…): such rows are compared field by field with
// the operators of the fields, other rows by those of type record.
func (r *Row) Written() bool { return !r.Whole && r.Column == nil && r.OID == types.RecordOID }

// MayBeNull tells whether the row is a value, or that of a query's relation, for which an outer join may find none.
func (r *Row) MayBeNull() bool {
	return r.Column != nil || r.Optional || r.Whole && (r.Entry == nil || r.Entry.Owner != nil && r.Entry.Owner.Query != nil)
}

// FieldSelect is a field of a value of a composite type.
type FieldSelect struct {
	Base
	X      Expr
	Field  int // from 0 on
	Name   string
	Domain types.OID // of the field
}

// OfTrigger tells whether the row is old or new in WHEN: the catalog keeps it as a whole, with
// columns that come later.
func (r *Row) OfTrigger() bool { return r.Entry != nil && r.Entry.Kind == TriggerEntry }

// RowCompare is a comparison of two rows by <, <=, > or >=.
type RowCompare struct {
	Base
	Op          string
	Left, Right []Expr
	Ops         []*builtin.Operator
}

// Subscript is array[i], array[i:j] and chains of these.
type Subscript struct {
	Base
	X      Expr
	Slice  bool
	Lower  []Expr // nil entries where not written
	Upper  []Expr
	Domain types.OID // of the element, or of the slice
}

// SliceBounds returns the bounds of a slice as SQLite's functions take them: a mask, and both of each dimension. Bit 2i
// of the mask tells that the lower one of dimension i is left out, and bit 2i+1 the upper one.
func (x *Subscript) SliceBounds() []Expr {
	bounds, mask := []Expr{nil}, int64(0)
	for i := range x.Upper {
		for side, bound := range []Expr{x.Lower[i], x.Upper[i]} {
			if bound == nil {
				bound, mask = NewInt(0, types.Int4OID), mask|1<<(2*i+side)
			}
			bounds = append(bounds, bound)
		}
	}
	bounds[0] = NewInt(mask, types.Int4OID)
	return bounds
}

// Folded is how the call of a declared aggregate was written, which has become one of builtin.Fold.
type Folded struct {
	Fn             *builtin.Function
	Args           int // how many of the last arguments are its own
	Distinct, Star bool
}

// Aggregate is an aggregate call.
type Aggregate struct {
	Base
	Fn       *builtin.Function
	Args     []Expr
	Direct   []Expr // WITHIN GROUP: the direct arguments
	Order    []SortKey
	Distinct bool
	Star     bool
	Filter   Expr
	Owner    *Level
	Folds    *Folded        // nil unless Fn is builtin.Fold
	JSON     *JSONAggregate // nil unless it was written as one of SQL/JSON
}

// WindowCall is a window function call.
type WindowCall struct {
	Base
	Fn     *builtin.Function
	Args   []Expr
	Star   bool
	Filter Expr
	Win    *Window
	Folds  *Folded        // nil unless Fn is builtin.Fold
	JSON   *JSONAggregate // nil unless it was written as one of SQL/JSON
}

// Window is a window definition after names are resolved.
type Window struct {
	Name      string
	Partition []Expr
	Order     []SortKey
	Frame     *ast.WindowFrame
	Start     Expr
	End       Expr
}

// Collate is x COLLATE name.
type Collate struct {
	Base
	X         Expr
	Collation uint32
	Implicit  bool // nobody has written it: x is a variable or an argument that has the collation
}

// Template is SQLite SQL with its operands in the places of $1, $2 and so on, like the
// templates of pgsql/builtin.
type Template struct {
	Base
	SQL     string
	Args    []Expr
	Checks  bool      // it only checks its operand, which is what was written
	Shows   bool      // it sees the blanks that fill up a char(n)
	Element bool      // it is printed as a subscript: $1[$2]
	Words   []string  // of one that is printed: what stands before, between and after its first operands; nil for others
	Written types.OID // the type that TypeWord stands for in these
	Postfix bool      // the words follow one operand, as an operator does
	Clause  bool      // the words belong to the call around it: a plan shows them, and not the value
	Lax     bool      // it may have a value where an operand is NULL
	Stable  bool      // its value depends on settings
}

// Default is DEFAULT where INSERT or UPDATE allows it.
type Default struct{ Base }

// SortKey is an item of ORDER BY. For a query's own keys target is the index
// into its targets, else -1 and x is set.
type SortKey struct {
	X          Expr
	Target     int
	Desc       bool
	NullsFirst bool
	ByBytes    bool // USING ~<~, which knows no collation
}

// Target is an item of a select list. Junk targets serve ORDER BY or GROUP BY.
type Target struct {
	X      Expr
	Name   string
	Junk   bool
	Hidden bool // a field of a row among the targets: for the query around it
	// FieldOf is the number of that row's target, from 1 on, and Field that of the field, from 0 on.
	FieldOf, Field int
}

// Level is a level of queries: what the entries of a FROM clause, and aggregates, belong to.
type Level struct {
	Query *Query // nil where there is none, as around the expressions of the catalog
}

// Query is a SELECT, VALUES or set operation.
type Query struct {
	Level    *Level
	CTEs     []*CTE
	Recurse  bool
	From     []FromItem
	Where    Expr
	Pulled   Expr // conditions of LATERAL sub-queries merged into FROM
	Having   Expr
	Windows  []*Window
	Targets  []Target
	Distinct bool
	On       []Expr // DISTINCT ON
	Values   [][]Expr

	HasAgg, HasWindow bool
	SingleRow         bool // known to give at most one row

	Write *Write // of a statement that changes rows, whose RETURNING are the targets; else nil

	Groups
	SetOperation
	SetFunctions
	Tail
}

// SetOperation is UNION, INTERSECT or EXCEPT.
type SetOperation struct {
	Op          ast.SetOp
	All         bool
	Left, Right *Query
	Out         *Entry // what its own targets read
	Recast      bool   // some targets convert the columns of Out
}

// SetFunctions are the set-returning functions of a select list.
type SetFunctions struct {
	Sets     *Entry // nil where there are none
	SetStart []int  // first column of each call
}

// Tail is what follows the rows of a query.
type Tail struct {
	Order    []SortKey
	Limit    Expr
	Offset   Expr
	WithTies bool
	Locking  []ast.LockingClause // FOR UPDATE and its kin
	Marks    []RowMark           // the tables that these apply to (MarkLocks)
}

// Assignment is a column and its new value.
type Assignment struct {
	Column *catalog.Column
	X      Expr
	// Shared, unless nil, is a volatile sub-query in X that other assignments have too. It runs once for all.
	Shared Expr
}

// Insert is INSERT.
type Insert struct {
	With      *Query // has the WITH clause
	Target    *Entry
	Given     []*catalog.Column // those that the statement names
	Columns   []*catalog.Column // with those that get a default
	Rows      [][]Expr          // VALUES
	Source    *Entry            // SELECT
	Values    []Expr            // SELECT: what each column gets, over source
	Checks    []ViewCheck
	Conflict  *Conflict
	Returning []Target
}

// ViewCheck is the condition of a view WITH CHECK OPTION.
type ViewCheck struct {
	View      string
	Condition Expr
	// Of a policy, which is checked before the row is stored:
	Table, Policy string
	Found         string // where it is about the old row: what messages call that
}

// Visibility is which rows of an entry a statement gets, and by what right.
type Visibility struct {
	Sample     []Expr // TABLESAMPLE: the percentage and the seed
	Method     string // as it was written
	Repeatable bool   // the seed was written, too
	CountsRows bool   // the method takes a number of rows in the place of the percentage
	Access     *Access
	Filter     Expr // of a table: its policies; nil for all rows
}

// Conflict is ON CONFLICT.
type Conflict struct {
	Excluded *Entry      // of DO UPDATE
	Index    *Entry      // the target again: what keys and predicate are over
	Keys     []Expr      // of the unique index that it is about; nil: of any
	Only     Expr        // the index's predicate
	Arbiter  uint32      // its OID
	Checks   []ViewCheck // of the update
	Update   bool
	Set      []Assignment
	Where    Expr
}

// Change is UPDATE or DELETE.
type Change struct {
	From      *Query // has the WITH clause, and what FROM or USING names
	Target    *Entry
	Deletes   bool
	Checks    []ViewCheck
	Set       []Assignment
	Where     Expr
	Returning []Target
}

// CTE is a common table expression.
type CTE struct {
	Name        string
	ID          int
	Query       *Query
	Columns     []Column
	Recursive   bool
	Working     bool // its recursive term is being analyzed
	Refs        int
	Ref         *Entry     // the last reference: at first that of the recursive term
	Traversal   *Traversal // nil unless it has the columns of SEARCH or CYCLE
	Renames     bool       // its columns were named in WITH
	Materialize ast.CTEMaterialize
}

// Traversal is SEARCH and CYCLE as they were written.
type Traversal struct {
	Query            *Query // without their columns
	Search           *ast.CTESearch
	Cycle            *ast.CTECycle
	Marked, Unmarked Expr
}

// EntryKind is the kind of a range table entry.
type EntryKind uint8

// Kinds of entries.
const (
	RelationEntry EntryKind = iota
	SubqueryEntry
	FunctionEntry
	CTEEntry
	ExcludedEntry // excluded of ON CONFLICT
	TriggerEntry  // old or new in WHEN of a trigger
	KeptEntry     // rows that a parameter has
)

// Entry is a range table entry.
type Entry struct {
	Kind     EntryKind
	ID       int
	Alias    string // visible name
	Schema   string // of a relation without an alias
	Aliased  bool
	Renames  int // how many columns the alias names
	Owner    *Level
	Relation *catalog.Relation
	Family   []*catalog.Relation // Relation and its descendants, where their rows count; else nil
	Only     bool                // it was written with ONLY
	Visibility
	View      *catalog.Relation // whose query stands here
	Query     *Query
	CTE       *CTE
	Function  *TableFunction
	XMLTable  *XMLTable  // that Query has been made of, for printing
	JSONTable *JSONTable // the same
	Columns   []Column
	Target    bool // of INSERT, UPDATE, DELETE
	Lateral   bool
	Param     int      // KeptEntry: the number of the parameter
	Gone      []uint32 // of a relation that is searched: those of its tables that have rows which are gone (lookup.Options.Gone)

	// Old and New are the rows that RETURNING sees of a target by these names, or nil. They are Absent: a written row may lack them.
	Old, New *Entry
	Absent   bool

	ResultType types.OID // of a function whose columns are those of a composite type: that type; else 0
}

// Column is a column of a range table entry.
type Column struct {
	Name     string
	OID      types.OID
	Typmod   int32
	Physical string
	Shown    string // catalog.Column.Shown, unless the query is only printed
	Relation uint32 // relation and column it comes from, for RowDescription
	Num      int16
	Fields   []int    // of a row: the hidden columns with its fields
	Names    []string // of those
	Hidden   bool
	Spread   bool        // of a function in FROM: the query sees its fields as columns
	Called   []string    // in a query that is printed, if the entry has such a column: what this one, or each of its fields, is called
	Defined  *Definition // of such a column of type record: what these are
	Presence bool        // never NULL in a row of the entry
	Domain   types.OID   // that the column has, 0 for none: OID is the type that it is over
	// Virtual returns the expression of a virtual generated column, over the same entry. It is nil for other columns.
	Virtual func() Expr
	// Collation is set where the entry has nothing else to tell it by (Collations.OfColumn).
	Collation uint32
}

// Definition is a column definition list.
type Definition struct {
	Columns []Column
	Checked *Row // has these as its fields, where the function may give others; else nil
}

// TableFunction is a function in FROM.
type TableFunction struct {
	Calls      []Expr // Call, or any expression that gives one row
	Ordinality bool
}

// XMLTable is XMLTABLE as it was written.
type XMLTable struct {
	Lateral        bool
	Namespaces     []Target
	Rows, Document Expr
	Columns        []XMLColumn
}

// XMLColumn is one of its columns.
type XMLColumn struct {
	Column
	Ordinality, NotNull bool
	Path, Default       Expr // nil where not given
}

// FromItem is a node of the join tree.
type FromItem interface{ FromItem() }

// FromEntry is a leaf of the join tree.
type FromEntry struct{ Entry *Entry }

// Join is a join.
type Join struct {
	Kind        ast.JoinType
	Left, Right FromItem
	On          Expr
	Using       []string // of which on was made

	// For printing.
	Alias, UsingAlias *ast.Alias
	Columns           []Target // all where it has an alias, else those of Using
}

func (*FromEntry) FromItem() {}

func (*Join) FromItem() {}
