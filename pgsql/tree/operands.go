package tree

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// at is operand number i of a node whose operands are xs.
func at(xs []Expr, i int) *Expr {
	if i < len(xs) {
		return &xs[i]
	}
	return nil
}

// only is operand number i of a node that has one.
func only(x *Expr, i int) *Expr {
	if i == 0 {
		return x
	}
	return nil
}

// nth looks for operand number i in the fields of a node, one after the other.
type nth struct {
	i  int
	at *Expr
}

func (n nth) one(x *Expr) nth {
	if n.at == nil && n.i == 0 {
		n.at = x
	}
	n.i--
	return n
}

func (n nth) list(xs []Expr) nth {
	if n.at == nil && n.i < len(xs) {
		n.at = &xs[n.i]
	}
	n.i -= len(xs)
	return n
}

func (n nth) keys(keys []SortKey) nth {
	if n.at == nil && n.i < len(keys) {
		n.at = &keys[n.i].X
	}
	n.i -= len(keys)
	return n
}

func (x *Var) Operand(int) *Expr { return nil }

func (x *Var) Copied() Expr { return x }

func (x *Var) Same(other Expr) bool {
	y, ok := other.(*Var)
	return ok && y.Entry == x.Entry && y.Col == x.Col
}

func (x *Const) Operand(int) *Expr { return nil }

func (x *Const) Copied() Expr { return x }

func (x *Const) Same(other Expr) bool {
	y, ok := other.(*Const)
	return ok && x.Val.Kind == y.Val.Kind && x.Typmod == y.Typmod && x.Val.Int64() == y.Val.Int64() && string(x.Val.Bytes) == string(y.Val.Bytes)
}

func (x *Param) Operand(int) *Expr { return nil }

func (x *Param) Copied() Expr { return x }

func (x *Param) Same(other Expr) bool {
	y, ok := other.(*Param)
	return ok && y.Num == x.Num
}

func (x *Call) Operand(i int) *Expr { return at(x.Args, i) }

func (x *Call) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Call) Same(other Expr) bool {
	y, ok := other.(*Call)
	return ok && y.Fn.OID == x.Fn.OID && (y.Variadic == x.Variadic || x.Fn.Variadic != types.AnyOID) // concat(a) is not concat(VARIADIC a)
}

func (x *Argument) Operand(int) *Expr { return nil }

func (x *Argument) Copied() Expr { return x }

func (x *Argument) Same(other Expr) bool {
	y, ok := other.(*Argument)
	return ok && y.Num == x.Num && y.Field == x.Field
}

func (x *Op) Operand(i int) *Expr { return at(x.Args, i) }

func (x *Op) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Op) Same(other Expr) bool {
	y, ok := other.(*Op)
	return ok && sameOperator(y.Op, x.Op)
}

func (x *Distinct) Operand(i int) *Expr { return nth{i: i}.one(&x.Left).one(&x.Right).at }

func (x *Distinct) Copied() Expr {
	y := *x
	return &y
}

func (x *Distinct) Same(other Expr) bool {
	y, ok := other.(*Distinct)
	return ok && y.Not == x.Not
}

func (x *NullIf) Operand(i int) *Expr { return nth{i: i}.one(&x.Left).one(&x.Right).at }

func (x *NullIf) Copied() Expr {
	y := *x
	return &y
}

func (x *NullIf) Same(other Expr) bool {
	_, ok := other.(*NullIf)
	return ok
}

func (x *ArrayOp) Operand(i int) *Expr {
	return nth{i: i}.one(&x.Left).one(&x.Array).list(x.List).at
}

func (x *ArrayOp) Copied() Expr {
	y := *x
	y.List = slices.Clone(x.List)
	return &y
}

func (x *ArrayOp) Same(other Expr) bool {
	y, ok := other.(*ArrayOp)
	return ok && sameOperator(y.Op, x.Op) && y.All == x.All
}

func (x *Bool) Operand(i int) *Expr { return at(x.Args, i) }

func (x *Bool) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Bool) Same(other Expr) bool {
	y, ok := other.(*Bool)
	return ok && y.Kind == x.Kind
}

func (x *Case) Operand(i int) *Expr {
	n := nth{i: i}.one(&x.Arg)
	if w := n.i / 2; n.at == nil && w < len(x.Whens) {
		return nth{i: n.i % 2}.one(&x.Whens[w].When).one(&x.Whens[w].Then).at
	}
	n.i -= 2 * len(x.Whens)
	return n.one(&x.Else).at
}

func (x *Case) Copied() Expr {
	y := *x
	y.Whens = slices.Clone(x.Whens)
	return &y
}

func (x *Case) Same(other Expr) bool {
	y, ok := other.(*Case)
	return ok && len(y.Whens) == len(x.Whens)
}

func (x *CaseTest) Operand(int) *Expr { return nil }

func (x *CaseTest) Copied() Expr { return x }

func (x *CaseTest) Same(other Expr) bool {
	y, ok := other.(*CaseTest)
	return ok && Equal(x.Of.Arg, y.Of.Arg)
}

func (x *Checked) Operand(i int) *Expr { return only(&x.X, i) }

func (x *Checked) Copied() Expr {
	y := *x
	return &y
}

func (x *Checked) Same(other Expr) bool {
	y, ok := other.(*Checked)
	return ok && y.Domain == x.Domain
}

func (x *Choice) Operand(i int) *Expr { return at(x.Args, i) }

func (x *Choice) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Choice) Same(other Expr) bool {
	y, ok := other.(*Choice)
	return ok && y.Kind == x.Kind
}

func (x *NullTest) Operand(i int) *Expr { return only(&x.X, i) }

func (x *NullTest) Copied() Expr {
	y := *x
	return &y
}

func (x *NullTest) Same(other Expr) bool {
	y, ok := other.(*NullTest)
	return ok && y.Not == x.Not
}

func (x *BoolTest) Operand(i int) *Expr { return only(&x.X, i) }

func (x *BoolTest) Copied() Expr {
	y := *x
	return &y
}

func (x *BoolTest) Same(other Expr) bool {
	y, ok := other.(*BoolTest)
	return ok && y.Not == x.Not && y.Kind == x.Kind
}

func (x *Cast) Operand(i int) *Expr { return only(&x.X, i) }

func (x *Cast) Copied() Expr {
	y := *x
	return &y
}

func (x *Cast) Same(other Expr) bool {
	y, ok := other.(*Cast)
	return ok && y.Run == x.Run && y.Typmod == x.Typmod
}

func (x *Collate) Operand(i int) *Expr { return only(&x.X, i) }

func (x *Collate) Copied() Expr {
	y := *x
	return &y
}

func (x *Collate) Same(other Expr) bool {
	y, ok := other.(*Collate)
	return ok && y.Collation == x.Collation
}

// A sub-query is no operand of its SubLink, nor a body of its Call: walk enters them, rewrite does not.
func (x *SubLink) Operand(i int) *Expr { return at(x.Tests, i) }

func (x *SubLink) Copied() Expr {
	y := *x
	y.Tests = slices.Clone(x.Tests)
	return &y
}

func (x *SubLink) Same(other Expr) bool { return new(comparison).nodes(x, other) }

func (x *SubVar) Operand(int) *Expr { return nil }

func (x *SubVar) Copied() Expr { return x }

func (x *SubVar) Same(other Expr) bool {
	y, ok := other.(*SubVar)
	return ok && y.Col == x.Col
}

func (x *Array) Operand(i int) *Expr { return at(x.Elems, i) }

func (x *Array) Copied() Expr {
	y := *x
	y.Elems = slices.Clone(x.Elems)
	return &y
}

func (x *Array) Same(other Expr) bool {
	y, ok := other.(*Array)
	return ok && y.Nested == x.Nested
}

func (x *Row) Operand(i int) *Expr {
	return nth{i: i}.list(x.Args).one(&x.Present).one(&x.Column).at
}

func (x *Row) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Row) Same(other Expr) bool {
	y, ok := other.(*Row)
	return ok && len(y.Args) == len(x.Args)
}

func (x *RowCompare) Operand(i int) *Expr { return nth{i: i}.list(x.Left).list(x.Right).at }

func (x *RowCompare) Copied() Expr {
	y := *x
	y.Left, y.Right = slices.Clone(x.Left), slices.Clone(x.Right)
	return &y
}

func (x *RowCompare) Same(other Expr) bool {
	y, ok := other.(*RowCompare)
	return ok && y.Op == x.Op
}

func (x *Subscript) Operand(i int) *Expr {
	return nth{i: i}.one(&x.X).list(x.Lower).list(x.Upper).at
}

func (x *Subscript) Copied() Expr {
	y := *x
	y.Lower, y.Upper = slices.Clone(x.Lower), slices.Clone(x.Upper)
	return &y
}

func (x *Subscript) Same(other Expr) bool {
	y, ok := other.(*Subscript)
	return ok && y.Slice == x.Slice
}

func (x *Aggregate) Operand(i int) *Expr {
	return nth{i: i}.list(x.Direct).list(x.Args).keys(x.Order).one(&x.Filter).at
}

func (x *Aggregate) Copied() Expr {
	y := *x
	y.Direct, y.Args, y.Order = slices.Clone(x.Direct), slices.Clone(x.Args), slices.Clone(x.Order)
	return &y
}

func (x *Aggregate) Same(other Expr) bool {
	y, ok := other.(*Aggregate)
	return ok && y.Fn == x.Fn && y.Distinct == x.Distinct && y.Star == x.Star && len(y.Direct) == len(x.Direct) && len(y.Args) == len(x.Args) &&
		slices.EqualFunc(x.Order, y.Order, sameDirection)
}

// sameDirection tells whether two keys are the same but for their expressions.
func sameDirection(k, l SortKey) bool {
	return k.Desc == l.Desc && k.NullsFirst == l.NullsFirst && k.ByBytes == l.ByBytes
}

func (x *WindowCall) Operand(i int) *Expr {
	return nth{i: i}.list(x.Args).one(&x.Filter).list(x.Win.Partition).keys(x.Win.Order).one(&x.Win.Start).one(&x.Win.End).at
}

func (x *WindowCall) Copied() Expr {
	y, win := *x, *x.Win
	win.Partition, win.Order = slices.Clone(win.Partition), slices.Clone(win.Order)
	y.Args, y.Win = slices.Clone(x.Args), &win
	return &y
}

func (x *WindowCall) Same(other Expr) bool {
	y, ok := other.(*WindowCall)
	return ok && y.Fn == x.Fn && y.Star == x.Star && len(y.Args) == len(x.Args) && len(y.Win.Partition) == len(x.Win.Partition) &&
		slices.EqualFunc(x.Win.Order, y.Win.Order, sameDirection) && sameFrame(x.Win.Frame, y.Win.Frame)
}

// sameFrame tells whether two frames, which may be nil, are the same but for their offsets.
func sameFrame(f, g *ast.WindowFrame) bool {
	if f == nil || g == nil {
		return f == g
	}
	return f.Mode == g.Mode && f.Start.Kind == g.Start.Kind && f.End.Kind == g.End.Kind && f.Exclude == g.Exclude
}

func (x *Template) Operand(i int) *Expr { return at(x.Args, i) }

func (x *Template) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

func (x *Template) Same(other Expr) bool {
	y, ok := other.(*Template)
	return ok && y.SQL == x.SQL
}

func (x *Default) Operand(int) *Expr { return nil }

func (x *Default) Copied() Expr { return x }

func (x *Default) Same(Expr) bool { return false }

func (x *FieldSelect) Operand(i int) *Expr { return only(&x.X, i) }

func (x *FieldSelect) Copied() Expr {
	y := *x
	return &y
}

func (x *FieldSelect) Same(other Expr) bool {
	y, ok := other.(*FieldSelect)
	return ok && y.Field == x.Field
}
