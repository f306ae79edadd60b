package planner

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// This file turns the expressions of a plan back into typed trees, which pgsql/deparse prints for EXPLAIN.

// words returns an expression that is printed as some operands with texts before, between and after them.
func words(texts []string, operands ...tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(types.UnknownOID, -1, -1), Words: texts, Args: operands}
}

func word(text string) tree.Expr { return words([]string{text}) }

// listed returns an expression that is printed as some operands with one text between them.
func listed(before, between, after string, operands []tree.Expr) tree.Expr {
	if len(operands) == 0 {
		return word(before + after)
	}
	return words(slices.Concat([]string{before}, slices.Repeat([]string{between}, len(operands)-1), []string{after}), operands...)
}

func infix(left tree.Expr, operator string, right tree.Expr) tree.Expr {
	return &tree.Op{Base: tree.TypedBool(-1), Op: &builtin.Operator{Name: operator}, Args: []tree.Expr{left, right}}
}

// writtenNodesMax bounds the size of an expression. Sub-queries that each use a column of the next one twice would double it again and again.
const writtenNodesMax = 10_000

// whole is written for an expression that is no part of another.
func (p *planner) whole(x *expr.Expr, given expr.Slots) tree.Expr {
	p.showing.left = writtenNodesMax
	return p.written(x, given)
}

var unnamed = word(`"?column?"`)

// printable is whole with a placeholder for a slot that the statement has no name for.
func (p *planner) printable(x *expr.Expr, given expr.Slots) tree.Expr {
	return cmp.Or(p.whole(x, given), unnamed)
}

// written returns an expression as the statement has it, or nil for a slot that has no name there. The columns of a view or a
// sub-query give way to what they stand for. As in PostgreSQL, a value that an input has computed is in parentheses; given has
// the slots of the inputs.
func (p *planner) written(x *expr.Expr, given expr.Slots) tree.Expr {
	p.Common.Check()
	if p.showing.left--; x.Source == 0 {
		return p.assembled(x, given)
	}
	from := p.showing.sources[x.Source-1]
	y, constant := from.x.Copied(), true
	if call, is := y.(*tree.WindowCall); is { // the copy has a window of its own
		call.Win.Name = p.showing.windowNames[from.x.(*tree.WindowCall).Win]
	}
	for i := 0; y.Operand(i) != nil; i++ {
		operand := y.Operand(i)
		if !isLiteral(*operand) && i < len(from.operands) && from.operands[i] != nil {
			*operand = cmp.Or(p.written(from.operands[i], given), *operand, unnamed)
		}
		_, is := (*operand).(*tree.Const)
		constant = constant && (is || *operand == nil)
	}
	if constant && isImmutable(y) && x.Type != types.RecordOID {
		if value := p.valueOf(x, y.Mod()); value != nil {
			return value
		}
	}
	return simplest(y)
}

// isLiteral tells whether x is a constant, perhaps with a collation.
func isLiteral(x tree.Expr) bool {
	if collate, ok := x.(*tree.Collate); ok {
		x = collate.X
	}
	_, is := x.(*tree.Const)
	return is
}

// valueOf computes an expression that reads no row, or returns nil.
func (p *planner) valueOf(x *expr.Expr, typmod int32) tree.Expr {
	if compute := valuesOf([]*expr.Expr{x}); compute != nil && x.Type != 0 {
		if values, known := compute(&distribution.Facts{Params: p.Explain.Facts.Params, Env: p.Explain.Facts.Env}); known {
			return &tree.Const{Base: tree.Typed(x.Type, typmod, -1), Val: values[0].Clone()}
		}
	}
	return nil
}

// isImmutable tells whether a node gives the same value for the same operands in all sessions.
func isImmutable(x tree.Expr) bool {
	function := func(oid types.OID) bool {
		fn := builtin.FunctionByOID(oid)
		return fn != nil && fn.Volatility == 'i'
	}
	switch x := x.(type) {
	case *tree.Op:
		return function(x.Op.Func)
	case *tree.Call:
		return x.Fn.Volatility == 'i' && !x.Fn.ReturnsSet
	case *tree.Cast:
		from, to := x.X.Type(), x.OID
		if types.ElemOf(from) != 0 && types.ElemOf(to) != 0 {
			from, to = types.ElemOf(from), types.ElemOf(to)
		}
		cast := types.CastLookup(from, to)
		return !x.Run || from == to || cast != nil && (cast.Method != 'f' || function(cast.Func))
	case *tree.Template: // FORMAT JSON of a text is a cast
		return x.OID == types.JSONOID && len(x.Args) == 1 && types.IsText(x.Args[0].Type()) && len(x.Words) == 2 && x.Words[0] == ""
	case *tree.Array, *tree.Bool, *tree.NullTest, *tree.BoolTest, *tree.Choice, *tree.Subscript, *tree.Row:
		return true
	}
	return false
}

// simplest returns a node in the form that PostgreSQL's plans have. It may change the node.
func simplest(x tree.Expr) tree.Expr {
	switch x := x.(type) {
	case *tree.Bool:
		if x.Kind == tree.Not {
			return negation(x.Args[0])
		}
	case *tree.Op:
		if call, ok := x.Args[len(x.Args)-1].(*tree.Call); ok && call.Fn == builtin.CurrentOf {
			if cursor, ok := call.Args[0].(*tree.Const); ok {
				return word("CURRENT OF " + catalog.QuoteIdent(string(cursor.Val.Bytes)))
			}
		}
		if x.Op.Name == "||" && x.OID == types.TextOID && !x.Op.Declared() { // PostgreSQL has put the casts of anytextcat in its place
			for i, arg := range x.Args {
				if !types.IsText(arg.Type()) && arg.Type() != types.UnknownOID {
					x.Args[i] = &tree.Cast{Base: tree.Typed(types.TextOID, -1, -1), X: arg, Explicit: true}
				}
			}
		}
		if name := x.Op.Name; (name == "=" || name == "<>") && len(x.Args) == 2 && !x.Op.Declared() {
			for side, arg := range x.Args {
				if c, ok := arg.(*tree.Const); ok && c.OID == types.BoolOID && !c.Val.IsNull() {
					if c.Val.Bool() == (name == "=") {
						return x.Args[1-side]
					}
					return negation(x.Args[1-side])
				}
			}
		}
	case *tree.Cast:
		if x.OID == types.RecordOID || types.ElemOf(x.OID) == types.RecordOID { // an operator takes any row as it is
			return x.X
		}
	case *tree.Aggregate:
		if f := x.Folds; f != nil {
			if x.Fn, x.Args, x.Distinct, x.Star = f.Fn, x.Args[len(x.Args)-f.Args:], f.Distinct, f.Star; f.Distinct {
				x.Order = x.Order[:len(x.Order)-f.Args] // the analysis has added the arguments
			}
		}
	case *tree.WindowCall:
		if f := x.Folds; f != nil {
			x.Fn, x.Args, x.Star = f.Fn, x.Args[len(x.Args)-f.Args:], f.Star
		}
	case *tree.ArrayOp:
		if x.Array == nil && x.Literal == nil && len(x.List) > 0 {
			if array := arrayOfConstants(x.List, types.ArrayOf(x.List[0].Type())); array != nil && array.Type != 0 {
				x.Literal = &tree.Const{Base: tree.Typed(array.Type, -1, -1), Val: array.Value}
			}
		}
	}
	return x
}

var negators = map[string]string{
	"=": "<>", "<>": "=", "<": ">=", ">=": "<", ">": "<=", "<=": ">", "~~": "!~~", "!~~": "~~", "~~*": "!~~*", "!~~*": "~~*", "~": "!~", "!~": "~",
}

// negation returns NOT x, with the negation moved inward.
func negation(x tree.Expr) tree.Expr {
	negator := func(op *builtin.Operator) *builtin.Operator {
		if negators[op.Name] == "" || op.Declared() || !tree.IsComparison(op) && op.Right != types.TextOID {
			return nil
		}
		return &builtin.Operator{Name: negators[op.Name], Right: types.TextOID}
	}
	switch y := x.Copied().(type) {
	case *tree.Op:
		if y.Op = negator(y.Op); y.Op != nil {
			return y
		}
	case *tree.ArrayOp:
		if y.Op, y.All = negator(y.Op), !y.All; y.Op != nil {
			return y
		}
	case *tree.NullTest:
		y.Not = !y.Not
		return y
	case *tree.BoolTest:
		y.Not = !y.Not
		return y
	case *tree.Bool:
		if y.Kind == tree.Not {
			return y.Args[0]
		}
		y.Kind = tree.And + tree.Or - y.Kind
		for i, arg := range y.Args {
			y.Args[i] = negation(arg)
		}
		return y
	}
	return &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: []tree.Expr{x}}
}

// assembled is written for an expression that has no source. It is put together from its parts.
func (p *planner) assembled(x *expr.Expr, given expr.Slots) tree.Expr {
	switch x.Kind {
	case expr.Const:
		oid := x.Type
		if oid == 0 && x.Value.Kind == types.Int {
			oid = types.Int4OID
		}
		return &tree.Const{Base: tree.Typed(cmp.Or(oid, types.UnknownOID), -1, -1), Val: x.Value}
	case expr.Param:
		return cmp.Or(p.valueOf(x, -1), word("$"+strconv.Itoa(x.Number)))
	case expr.Column:
		return p.writtenSlot(x.Slot, given)
	case expr.Subquery:
		return x.Query.(*subquery).reference(given)
	case expr.Let:
		p.showing.values[x.Slot] = x.Args[0]
		return p.written(x.Args[1], given)
	}
	args := make([]tree.Expr, len(x.Args))
	for i, arg := range x.Args {
		args[i] = cmp.Or(p.written(arg, given), unnamed)
	}
	switch x.Kind {
	case expr.Compare:
		return simplest(infix(args[0], x.Op.String(), args[1]))
	case expr.And:
		return &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.And, Args: args}
	case expr.Or:
		return &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: args}
	case expr.Not:
		return negation(args[0])
	case expr.IsNull:
		return &tree.NullTest{Base: tree.TypedBool(-1), X: args[0]}
	case expr.RowCompare:
		var left, right []tree.Expr
		for _, field := range x.Args {
			left, right = append(left, cmp.Or(p.written(field.Args[0], given), unnamed)), append(right, cmp.Or(p.written(field.Args[1], given), unnamed))
		}
		return infix(listed("ROW(", ", ", ")", left), x.Args[0].Op.String(), listed("ROW(", ", ", ")", right))
	case expr.Coalesce:
		return listed("COALESCE(", ", ", ")", args)
	case expr.Case:
		texts := slices.Concat([]string{"CASE WHEN "}, slices.Repeat([]string{" THEN ", " WHEN "}, len(args)/2), []string{" END"})
		texts[len(texts)-2] = " ELSE "
		return words(texts, args...)
	case expr.Call:
		switch x.Name {
		case "pg_row_version":
			return word("xmin")
		case "fold_result":
			return args[1]
		case builtin.PrefixBound:
			return cmp.Or(p.valueOf(x.As(types.TextOID), -1), args[0])
		}
	}
	if len(args) == 0 {
		return nil
	}
	return args[0] // all other nodes that the statement does not have convert or check their first operand
}

func (p *planner) writtenSlot(slot expr.Slot, given expr.Slots) tree.Expr {
	if column := p.showing.columns[slot]; column != nil {
		return column
	} else if text := p.showing.words[slot]; text != "" {
		return word(text)
	} else if p.showing.values[slot] == nil || p.showing.left < 0 {
		return nil
	}
	x := p.written(p.showing.values[slot], expr.Slots{})
	if _, isColumn := x.(*tree.Var); x == nil || isColumn || !given.Has(slot) {
		return x
	}
	if c, ok := x.(*tree.Collate); ok {
		return c
	}
	return words([]string{"(", ")"}, x)
}
