package planner

import (
	"fmt"
	"testing"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
)

// This file binds the values that stand in several places and are computed once. In tests it checks that no other volatile call does.

// bindLet binds the values of x from a number on, and then what has them.
func (p *planner) bindLet(x *tree.Let, from int) *expr.Expr {
	if from == len(x.Values) {
		return p.bind(x.X)
	}
	return p.compiler.Share(p.bind(x.Values[from]), func(value *expr.Expr) *expr.Expr {
		defer p.standFor(x.Values[from], value)()
		return p.bindLet(x, from+1)
	})
}

// standFor has a node of the tree bound to a value, until done is called.
func (p *planner) standFor(x tree.Expr, value *expr.Expr) (done func()) {
	if p.shared == nil {
		p.shared = map[tree.Expr]*expr.Expr{}
	}
	before := p.shared[x]
	p.shared[x] = value
	return func() { p.shared[x] = before }
}

// partsOf returns what has to be computed for some arguments. That of a row is its value if it has one, and else its fields.
func partsOf(args ...tree.Expr) (parts []tree.Expr) {
	for _, x := range args {
		switch row, isRow := x.(*tree.Row); {
		case !isRow:
			parts = append(parts, x)
		case row.Column != nil:
			parts = append(parts, partsOf(row.Column)...)
		default:
			parts = append(parts, partsOf(row.Args...)...)
		}
	}
	return parts
}

// withArguments binds the arguments of a call for its body, which use binds. A row is bound as a value and field by field, because the
// body may ask for both. What varies in it is computed only once.
func (p *planner) withArguments(x *tree.Call, b *body, use func() *expr.Expr) *expr.Expr {
	var parts []tree.Expr
	for i, uses := range x.Uses() {
		if _, isRow := x.Args[i].(*tree.Row); isRow && (uses > 1 || x.Strict || tree.HasQuery(x.Body)) {
			parts = partsOf(x.Args...) // of all, so that they keep their order
			break
		}
	}
	var from func(n int) *expr.Expr
	from = func(n int) *expr.Expr {
		if n == len(parts) {
			b.args = p.bindArguments(x, x.Fn, x.Args)
			for i, arg := range x.Args {
				if row, ok := arg.(*tree.Row); ok {
					b.fields[i] = p.bindAll(row.Args)
				}
			}
			return use()
		}
		rest := func(value *expr.Expr) *expr.Expr {
			defer p.standFor(parts[n], value)()
			return from(n + 1)
		}
		value := p.bind(parts[n])
		if value.Volatile() || value.CallsStable() {
			return p.compiler.Share(value, rest)
		}
		return rest(value) // an index may have the same expression
	}
	return from(0)
}

// writtenCall is a call in the text of a statement. The copies of a call (tree.Again) have the same body, so one in a body is told by
// the outermost call, too.
type writtenCall struct{ call, within *tree.Call }

// numbered returns what a call has been bound to. In tests a volatile one gets the number of its place in the text.
func (p *planner) numbered(x *tree.Call, bound *expr.Expr) *expr.Expr {
	if !testing.Testing() || !x.Volatile() {
		return bound
	}
	key := writtenCall{call: x}
	if p.body != nil {
		key.within = p.body.outermost
	}
	if p.calls == nil {
		p.calls = map[writtenCall]int32{}
	}
	if p.calls[key] == 0 {
		p.calls[key] = int32(len(p.calls) + 1)
	}
	marked := *bound
	marked.Written = p.calls[key]
	return &marked
}

// assertOnce panics in tests if some expressions that are computed together reach one volatile call or sub-query twice.
func assertOnce(xs ...*expr.Expr) {
	if !testing.Testing() {
		return
	}
	calls, queries := map[int32]bool{}, map[expr.Query]bool{}
	var visit func(x *expr.Expr)
	visit = func(x *expr.Expr) {
		if !x.Volatile() {
			return
		} else if calls[x.Written] || queries[x.Query] {
			panic(fmt.Sprintf("the plan computes a volatile call or sub-query twice: %q", x.Name))
		}
		calls[x.Written], queries[x.Query] = x.Written != 0, x.Query != nil
		if x.Kind == expr.Operator { // only an index looks at its other operands
			visit(x.Args[0])
			return
		}
		for _, arg := range x.Args {
			visit(arg)
		}
	}
	for _, x := range xs {
		visit(x)
	}
}
