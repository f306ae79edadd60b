package analyze

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file refuses what PostgreSQL does: to compare texts of two collations unless COLLATE says which one counts.
// That is looked at only where a statement names a collation or reads a column with one of its own.

// Collations finds those of the statement's expressions.
func (a *Analyzer) Collations() *tree.Collations { return &a.names.Common.Collations }

// collate is x COLLATE name.
func (a *Analyzer) collate(s *Scope, e *ast.CollateExpr) tree.Expr {
	x := a.ResolveUnknown(a.expr(s, e.X))
	return &tree.Collate{Base: tree.Typed(x.Type(), x.Mod(), e.Pos()), X: x, Collation: a.names.CollationFor(x.Type(), e.Collation, e.Pos())}
}

// WithCollation gives a variable or an argument a collation, unless that is 0.
func (a *Analyzer) WithCollation(x tree.Expr, collation uint32) tree.Expr {
	if collation == 0 || !tree.Collatable(x.Type()) {
		return x
	}
	a.Collations().Named = true
	return &tree.Collate{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), X: x, Collation: collation, Implicit: true}
}

// noteCollations looks for columns of a relation that have a collation of their own.
func (a *Analyzer) noteCollations(r *catalog.Relation) {
	k := a.Collations()
	k.Named = k.Named || r != nil && (!r.System || k.Matter()) && slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool {
		return !c.Dropped && c.Collation != catalog.TypeCollation(c.Type)
	})
}

// checkCollations raises the errors of collations that do not fit together in the expressions of a query.
func (a *Analyzer) checkCollations(q *tree.Query) {
	if !a.Collations().Named {
		return
	}
	if q.Op != ast.SetOpNone && (q.Op != ast.Union || !q.All) || q.Distinct {
		for i := range q.Visible() {
			a.noMixed(a.Collations().Output(q, i))
		}
	}
	for i := range q.Order {
		a.checkSortCollation(q.Order[i].X)
	}
	for _, x := range slices.Concat(q.Group, q.On) {
		a.checkSortCollation(x)
	}
	for i := range q.Targets {
		a.checkExprCollations(q.Targets[i].X, "string comparison")
	}
	a.checkExprCollations(q.Where, "string comparison")
	a.checkExprCollations(q.Having, "string comparison")
	for _, item := range q.From {
		a.checkJoinCollations(item)
	}
}

func (a *Analyzer) checkJoinCollations(item tree.FromItem) {
	if j, ok := item.(*tree.Join); ok {
		a.checkJoinCollations(j.Left)
		a.checkJoinCollations(j.Right)
		a.checkExprCollations(j.On, "string hashing")
	}
}

// noMixed raises 42P21 for a mixed collation where one must be known.
func (a *Analyzer) noMixed(c tree.Derived) {
	if c.Rank == tree.Mixed {
		a.fail(c.Pos, pgerr.New(pgerr.CollationMismatch, "collation mismatch between implicit collations \"%s\" and \"%s\"",
			a.names.Catalog.CollationName(c.OID), a.names.Catalog.CollationName(c.Other)).
			WithHint("You can choose the collation by applying the COLLATE clause to one or both expressions."))
	}
}

func (a *Analyzer) checkSortCollation(x tree.Expr) {
	c := a.Collations().Of(x)
	a.noMixed(c)
	if c.Rank == tree.NoCollation && tree.Collatable(x.Type()) {
		a.Indeterminate("string comparison")
	}
}

// Indeterminate raises 42P22.
func (a *Analyzer) Indeterminate(what string) {
	a.fail(-1, pgerr.New(pgerr.IndeterminateCollation, "could not determine which collation to use for %s", what).WithHint(collateHint))
}

const collateHint = "Use the COLLATE clause to set the collation explicitly."

// checkExprCollations looks at all that compares text within x; what names it in the error.
func (a *Analyzer) checkExprCollations(x tree.Expr, what string) {
	k := a.Collations()
	tree.Walk(x, func(y tree.Expr) bool {
		var mixed bool
		switch y.(type) {
		case *tree.Row, *tree.RowCompare, *tree.SubLink: // each field has its own
		default:
			mixed = k.Operands(y).Rank == tree.Mixed
		}
		switch y := y.(type) {
		case *tree.Op:
			if mixed && tree.IsComparison(y.Op) {
				a.Indeterminate(what)
			}
		case *tree.Distinct, *tree.NullIf:
			if mixed {
				a.Indeterminate(what)
			}
		case *tree.Aggregate:
			for i := range y.Order {
				a.checkSortCollation(y.Order[i].X)
			}
		case *tree.SubLink:
			for i, test := range y.Tests {
				if k.Merge(k.Of(test), k.Output(y.Query, i).AsColumn()).Rank == tree.Mixed {
					a.Indeterminate("string hashing")
				}
			}
			return false // its query was looked at by itself
		}
		return true
	})
}

// collating is what the collation of some arguments means for a function of the table. It is zero where they have
// none, or where the function does not care.
func (a *Analyzer) collating(fn *builtin.Function, args []tree.Expr) builtin.Collating {
	k, cat := a.Collations(), a.names.Catalog
	if fn.LocaleUse() == builtin.NoLocale {
		return builtin.Collating{}
	}
	if !k.Matter() {
		return builtin.Collating{Order: k.Order(args...)} // of a composite type
	}
	c := k.Of(args...)
	if c.Rank == tree.Mixed && fn.Purpose() != "" && cat.Locale(c.OID) != cat.Locale(c.Other) {
		a.Indeterminate(fn.Purpose())
	}
	return builtin.Collating{Order: k.Order(args...), Casing: cat.Locale(c.AsColumn().OID).Casing, Collation: k.SQLite(args...), Level: cat.Level}
}

// collatedOperator returns an operator as it is for the collation of its operands.
func (a *Analyzer) collatedOperator(op *builtin.Operator, args ...tree.Expr) *builtin.Operator {
	fn := builtin.FunctionByOID(op.Func)
	c := a.collating(fn, args)
	if !c.Order.Collated() && c.Casing == "" && c.Collation == types.Collation(args[0].Type()) || fn.LocaleUse() == builtin.NoLocale {
		return op
	}
	collated := *op
	sql, err := fn.Under(c)
	a.names.Check(-1, err)
	if collated.SQL, collated.Collating = sql, c; collated.SQL == op.SQL && c.MatchesAsC() {
		return op
	}
	return &collated
}

// collatedCall returns the function of a call as it is for the collation of the arguments.
func (a *Analyzer) collatedCall(fn *builtin.Function, args []tree.Expr) *builtin.Function {
	if fn.Name == "satisfies_hash_partition" {
		for i, x := range args { // each has its own
			if order := a.Collations().Order(x); !order.Deterministic() {
				args[i] = hidden(builtin.KeysSQL(order, 1), x)
			}
		}
	}
	if fn.LocaleUse() == builtin.NoLocale {
		return fn
	}
	sql, err := fn.Under(a.collating(fn, args))
	if a.names.Check(-1, err); sql == fn.SQL {
		return fn
	}
	collated := *fn
	collated.SQL = sql
	return &collated
}

// hidden is a template over x that is not shown when the expression is printed.
func hidden(sql string, x tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), SQL: sql, Args: []tree.Expr{x}, Checks: true}
}

// byKeys has x, which gives the least or the greatest of some arrays, compare their keys or their elements where their bytes do not tell.
func (a *Analyzer) byKeys(x tree.Expr, arrays []tree.Expr) tree.Expr {
	order := a.Collations().Order(arrays...)
	if !order.Collated() && types.ByElements(x.Type()) {
		for i, array := range arrays {
			arrays[i] = &tree.Template{Base: tree.Typed(types.RecordOID, -1, array.Position()), SQL: builtin.InRowSQL(x.Type()), Args: []tree.Expr{array}, Checks: true}
		}
		return hidden(builtin.FromRowSQL, x)
	} else if !order.Collated() || types.ElemOf(x.Type()) == 0 {
		return x
	}
	for i := range arrays {
		arrays[i] = hidden(builtin.BehindKeysSQL(order), arrays[i])
	}
	return hidden(builtin.WithoutKeysSQL, x)
}

// collatedAggregate completes the call of an aggregate that compares its values by itself.
func (a *Analyzer) collatedAggregate(fn *builtin.Function, x tree.Expr) tree.Expr {
	var args []tree.Expr
	switch x := x.(type) {
	case *tree.Aggregate:
		args = x.Args
	case *tree.WindowCall:
		args = x.Args
	}
	switch {
	case len(args) != 1 || fn.Called():
	case fn.Name == "min" || fn.Name == "max":
		return a.byKeys(x, args)
	case fn.Name == "mode" && !a.Collations().Order(args...).Deterministic():
		a.fail(x.Position(), pgerr.Unsupported("nondeterministic collations are not supported for mode()").WithHint("Use GROUP BY and count(*)."))
	}
	return x
}

// inputCollation is the collation that the arguments of a call give those of a function that a schema declares. It is
// 0 where that does what the default does.
func (a *Analyzer) inputCollation(args []tree.Expr) uint32 {
	if !a.Collations().Matter() {
		return 0
	}
	cat, c := a.names.Catalog, a.Collations().Of(args...).AsColumn()
	if c.OID == 0 || cat.Locale(c.OID) == cat.Locale(catalog.DefaultCollationOID) {
		return 0
	}
	return c.OID
}

// calledWith returns a function that a schema declares as it is called with some arguments.
func (a *Analyzer) calledWith(fn *builtin.Function, args []tree.Expr) *builtin.Function {
	if f := a.names.Catalog.Function(uint32(fn.OID)); f != nil && f.Atomic {
		args = a.asDeclaredBy(f)
	}
	collation := a.inputCollation(args)
	if collation == 0 || fn.Extension != "" {
		return fn
	}
	collated := *fn
	collated.Collation = collation
	collated.Declare()
	return &collated
}

// asDeclaredBy returns values of the domains that a function takes. A body that is written with RETURN or BEGIN ATOMIC is bound
// when it is made, so it has their collations and not those of a call.
func (a *Analyzer) asDeclaredBy(f *catalog.Function) (args []tree.Expr) {
	for _, oid := range f.ArgTypes {
		if domain := a.names.Catalog.Domain(oid); domain != nil && domain[0].Collation != catalog.DefaultCollationOID {
			args = append(args, a.WithCollation(&tree.Const{Base: tree.Typed(a.names.Catalog.BaseType(oid), -1, -1)}, domain[0].Collation))
		}
	}
	return args
}

// collationFor is COLLATION FOR (x): the name, or NULL where x has none.
func (a *Analyzer) collationFor(x tree.Expr, pos int) tree.Expr {
	result := &tree.Const{Base: tree.Typed(types.TextOID, -1, pos)}
	if o := a.names.Catalog.Named(catalog.PgCollationOID, a.Collations().Of(x).AsColumn().OID); o != nil {
		result.Val = types.TextValue(a.names.Catalog.NameOf(o, a.names.Options.SearchPath))
	}
	return result
}

// ColumnCollation is that of a column of a table or a view that is made for x; what tells which.
func (a *Analyzer) ColumnCollation(x tree.Expr, what, name string) uint32 {
	c := a.Collations().Of(x).AsColumn()
	switch {
	case c.OID != 0 || !tree.Collatable(x.Type()):
	case what == "view":
		a.Indeterminate("view column \"" + name + "\"")
	default:
		a.fail(-1, pgerr.New(pgerr.IndeterminateCollation, "no collation was derived for column \"%s\" with collatable type %s", name,
			types.FormatType(x.Type(), x.Mod())).WithHint(collateHint))
	}
	return c.OID
}
