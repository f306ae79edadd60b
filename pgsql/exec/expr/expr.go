package expr

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Kind is the kind of a node.
type Kind uint8

// The kinds, with what their Args are.
const (
	Const      Kind = iota // Value
	Param                  // the parameter Number, from 1
	Column                 // Slot
	Call                   // Routine over Args
	Native                 // one of SQLite's operators and functions (natives) over Args, by Name
	Lookup                 // the function Name that ReadsCatalogs, or else a query without tables, which SQLite runs with Args as its parameters
	Compare                // Args[0] Op Args[1], in Order
	RowCompare             // the first of the comparisons Args whose operands differ, or else the last
	In                     // whether Args[0] equals one of the other Args, in Order
	InArray                // whether Args[0] equals an element of the array Args[1], in Order
	AnyElement             // whether Args[1] holds with some element of the array Args[0] in Slot
	And                    // of all Args
	Or                     // of all Args
	Not                    // Args[0]
	IsNull                 // Args[0]
	Case                   // a condition and its result, again and again, and then the result for all other cases
	Coalesce               // the first of Args that is not NULL
	Extreme                // the greatest of Args if Op is Greater, else the least, in Order
	Concat                 // the texts Args, one after the other
	Blanks                 // the char(n) Args[0], whose typmod is Number, as a value that knows its blanks
	Element                // that of the parameter Number at the subscripts Args; only in a Formula
	Let                    // Args[1], with the value of Args[0] in Slot
	Counter                // another number each time
	Subquery               // the result of Query
	Operator               // Args[0], which computes the operator Name over Args[1] and Args[2]; an inverted index may serve it
)

// Comparison is a comparison operator. Its lowest three bits say whether it holds for less, equal and greater values.
type Comparison uint8

// The comparisons.
const (
	Less Comparison = 1 << iota
	Equal
	Greater
	nullSafe // it takes NULL for a value that equals only itself

	LessOrEqual    = Less | Equal
	GreaterOrEqual = Greater | Equal
	NotEqual       = Less | Greater
	NotDistinct    = Equal | nullSafe
	Distinct       = NotEqual | nullSafe
)

var comparisonNames = map[Comparison]string{
	Less: "<", Equal: "=", Greater: ">", LessOrEqual: "<=", GreaterOrEqual: ">=", NotEqual: "<>",
	NotDistinct: "IS NOT DISTINCT FROM", Distinct: "IS DISTINCT FROM",
}

func (c Comparison) String() string { return comparisonNames[c] }

// Holds tells whether the comparison is true for values of which the first is less (negative) or greater (positive).
func (c Comparison) Holds(order int) bool {
	switch {
	case order < 0:
		return c&Less != 0
	case order > 0:
		return c&Greater != 0
	}
	return c&Equal != 0
}

// Mirrored returns the comparison that says the same with its operands swapped.
func (c Comparison) Mirrored() Comparison { return c&^NotEqual | c&Less<<2 | c&Greater>>2 }

// Query is a sub-query in an expression. The planner implements it.
type Query interface {
	// Reads returns the slots of the queries around it that it reads.
	Reads() Slots
	// Volatile tells whether two runs with the same values in these slots may differ.
	Volatile() bool
	// Number plans it, and returns the number by which Frame.Subquery runs it.
	Number() int
}

// Expr is a node of an expression. Kind says which of the other fields it has.
type Expr struct {
	Kind    Kind
	Op      Comparison
	Type    types.OID // 0 where it is not known
	Args    []*Expr
	Value   types.Value
	Number  int
	Slot    Slot // of a volatile Call: the slot of a Counter that the call depends on, or Discard
	Name    string
	Order   Order
	Routine *builtin.ScalarRoutine
	Query   Query
	// Varies tells that the node itself may give another value each time.
	Varies bool
	// Declared tells that the node calls a function of the schema, which runs statements of its own.
	Declared bool
	// Stable tells that this function is declared STABLE.
	Stable bool
	// Source is the number by which the planner knows how the node was written, for EXPLAIN, or 0.
	Source int32
	// Written is the number by which the planner's tests know a volatile call, or 0.
	Written int32

	reads                    Slots
	volatile, costly, stable bool
	size                     int
}

// sizeMax is where the count of nodes stops. Shared operands make trees that are far larger than their memory.
const sizeMax = 1 << 30

// New completes a node.
func New(x Expr) *Expr {
	if x.Kind == Compare || x.Kind == In || x.Kind == InArray {
		x.Args = withoutBlanks(x.Args)
	}
	x.reads, x.size, x.stable = Slots{}, 1, x.Stable
	x.volatile, x.costly = x.Varies || x.Kind == Counter, x.Declared || x.Kind == Subquery || x.Kind == Lookup
	for _, arg := range x.Args {
		x.reads, x.size = x.reads.Union(arg.reads), min(x.size+arg.size, sizeMax)
		x.volatile, x.costly, x.stable = x.volatile || arg.volatile, x.costly || arg.costly, x.stable || arg.stable
	}
	switch {
	case x.Kind == Let || x.Kind == AnyElement:
		x.reads = x.reads.Without(SlotsOf(x.Slot))
	case x.Kind == Subquery:
		x.reads = x.Query.Reads()
		x.volatile = !x.reads.Empty() && x.Query.Volatile() // one that reads nothing runs once
	case x.Slot != Discard:
		x.reads = x.reads.Union(SlotsOf(x.Slot))
	}
	return &x
}

// withoutBlanks returns the operands of a comparison as an index has them. Their blanks do not count there.
func withoutBlanks(args []*Expr) []*Expr {
	if !slices.ContainsFunc(args, func(arg *Expr) bool { return arg.Kind == Blanks }) {
		return args
	}
	args = slices.Clone(args)
	for i := range args {
		for args[i].Kind == Blanks {
			args[i] = args[i].Args[0]
		}
	}
	return args
}

// Reads returns the slots that x reads and does not set itself.
func (x *Expr) Reads() Slots { return x.reads }

// Volatile tells whether x may give another value although its slots have the same.
func (x *Expr) Volatile() bool { return x.volatile }

// Invariant tells whether x has one value for a whole run of its statement.
func (x *Expr) Invariant() bool { return !x.volatile && x.reads.Empty() }

// Costly tells whether x runs a query or a function of the schema.
func (x *Expr) Costly() bool { return x.costly }

// CallsStable tells whether x calls a function of the schema that is declared STABLE, outside of sub-queries.
func (x *Expr) CallsStable() bool { return x.stable }

// Size counts the nodes of x.
func (x *Expr) Size() int { return x.size }

// Constant returns a constant.
func Constant(v types.Value, oid types.OID) *Expr { return New(Expr{Kind: Const, Value: v, Type: oid}) }

// Constants that are often needed.
var (
	Null  = Constant(types.Value{}, 0)
	True  = Constant(types.BoolValue(true), types.BoolOID)
	False = Constant(types.BoolValue(false), types.BoolOID)
)

// ColumnAt returns the value of a slot.
func ColumnAt(slot Slot, oid types.OID) *Expr { return New(Expr{Kind: Column, Slot: slot, Type: oid}) }

// Node returns a node that has nothing but its kind and its operands.
func Node(kind Kind, oid types.OID, args ...*Expr) *Expr {
	return New(Expr{Kind: kind, Type: oid, Args: args})
}

// Compared returns a comparison.
func Compared(left *Expr, op Comparison, right *Expr, order Order) *Expr {
	if op&NotEqual == 0 || op&NotEqual == NotEqual {
		order = order.ForEquality()
	}
	return New(Expr{Kind: Compare, Type: types.BoolOID, Op: op, Args: []*Expr{left, right}, Order: order})
}

// All returns the AND of some conditions.
func All(conditions ...*Expr) *Expr { return connect(And, conditions) }

// Any returns the OR of some conditions.
func Any(conditions ...*Expr) *Expr { return connect(Or, conditions) }

// connect flattens operands of the same kind, and leaves out constants that do not decide. One that does is the result.
func connect(kind Kind, conditions []*Expr) *Expr {
	var args []*Expr
	for _, x := range conditions {
		switch {
		case x.Kind == kind:
			args = append(args, x.Args...)
		case x.Kind != Const || x.Value.IsNull():
			args = append(args, x)
		case x.Value.Bool() == (kind == Or):
			return x
		}
	}
	switch {
	case len(args) == 1:
		return args[0]
	case len(args) > 1:
		return Node(kind, types.BoolOID, args...)
	case kind == And:
		return True
	}
	return False
}

// Negated returns NOT x, with the negation moved as far inward as it goes.
func Negated(x *Expr) *Expr {
	switch x.Kind {
	case Const:
		if x.Value.IsNull() {
			return x
		}
		return Constant(types.BoolValue(!x.Value.Bool()), types.BoolOID)
	case Not:
		return x.Args[0]
	case Compare:
		return Compared(x.Args[0], x.Op^(Less|Equal|Greater), x.Args[1], x.Order)
	case And, Or:
		args := make([]*Expr, len(x.Args))
		for i, arg := range x.Args {
			args[i] = Negated(arg)
		}
		return connect(And+Or-x.Kind, args)
	}
	return Node(Not, types.BoolOID, x)
}

// NullTest returns x IS NULL.
func NullTest(x *Expr) *Expr {
	if x.Kind == Const {
		return Constant(types.BoolValue(x.Value.IsNull()), types.BoolOID)
	}
	return Node(IsNull, types.BoolOID, x)
}

// As returns x as a value of another type that is stored in the same way.
func (x *Expr) As(oid types.OID) *Expr {
	if x.Type == oid {
		return x
	}
	y := *x
	y.Type = oid
	return &y
}

// Conjuncts returns the conditions that x joins with AND. x may be nil.
func Conjuncts(x *Expr) []*Expr {
	switch {
	case x == nil || x.Kind == Const && x.Value.Bool():
		return nil
	case x.Kind == And:
		return x.Args[:len(x.Args):len(x.Args)]
	}
	return []*Expr{x}
}

// Same tells whether two expressions compute the same.
func Same(x, y *Expr) bool {
	return x == y || x.Kind == y.Kind && x.size == y.size && x.Slot == y.Slot && x.Op == y.Op && x.Number == y.Number && x.Name == y.Name &&
		x.Routine == y.Routine && x.Query == y.Query && x.Order.Collation == y.Order.Collation && x.Value.Identical(y.Value) &&
		x.Value.Blanks() == y.Value.Blanks() &&
		slices.EqualFunc(x.Args, y.Args, Same)
}

// Replace returns x with each node replaced for which f answers. Sub-queries are not entered.
func Replace(x *Expr, f func(*Expr) *Expr) *Expr {
	if y := f(x); y != nil {
		return y
	}
	var args []*Expr
	for i, arg := range x.Args {
		if next := Replace(arg, f); next != arg {
			if args == nil {
				args = slices.Clone(x.Args)
			}
			args[i] = next
		}
	}
	switch {
	case args == nil:
		return x
	case x.Kind == And || x.Kind == Or:
		return connect(x.Kind, args)
	}
	y := *x
	y.Args = args
	return New(y)
}

// Contains tells whether wanted answers true for x or for a node below it.
func Contains(x *Expr, wanted func(*Expr) bool) bool {
	return wanted(x) || slices.ContainsFunc(x.Args, func(arg *Expr) bool { return Contains(arg, wanted) })
}

// NullWith tells whether x is sure to be NULL where all of some slots are.
func NullWith(x *Expr, slots Slots) bool {
	switch {
	case !x.reads.Meets(slots):
		return false
	case x.Kind == Column:
		return true
	case x.Kind == In || x.Kind == Operator || x.Kind == Blanks:
		return NullWith(x.Args[0], slots)
	case x.Kind == Call && x.Routine.Strict(), x.Kind == Native && x.Name != typeOf, x.Kind == Compare && x.Op&nullSafe == 0, x.Kind == Concat, x.Kind == Not:
		return slices.ContainsFunc(x.Args, func(arg *Expr) bool { return NullWith(arg, slots) })
	}
	return false
}

// Rejects tells whether a condition cannot be true where all of some slots are NULL.
func Rejects(x *Expr, slots Slots) bool {
	rejects := func(arg *Expr) bool { return Rejects(arg, slots) }
	switch {
	case x.Kind == And:
		return slices.ContainsFunc(x.Args, rejects)
	case x.Kind == Or:
		return !slices.ContainsFunc(x.Args, func(arg *Expr) bool { return !rejects(arg) })
	case x.Kind == Not && x.Args[0].Kind == IsNull:
		return NullWith(x.Args[0].Args[0], slots)
	case x.Kind == InArray || x.Kind == RowCompare:
		return NullWith(x.Args[0], slots)
	}
	return NullWith(x, slots)
}

// Leakproof tells whether computing x can tell nothing about the values of some slots, not even by an error.
func Leakproof(x *Expr, slots Slots) bool {
	switch x.Kind {
	case Column:
		return true
	case Compare, RowCompare, In, InArray, And, Or, Not, IsNull:
		return !slices.ContainsFunc(x.Args, func(arg *Expr) bool { return !Leakproof(arg, slots) })
	}
	return !x.volatile && !x.reads.Meets(slots)
}
