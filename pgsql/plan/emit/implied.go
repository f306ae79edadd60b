package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Of an OR over several tables SQLite can ask nothing before it has joined them all. What follows from it is written beside it:
//
//	a.k = b.k AND a.x = 1 AND b.y = 2 OR a.k = b.k AND a.x = 3
//	a.k = b.k AND (a.x = 1 OR a.x = 3)

// impliedMax bounds the branches that are looked at, and the conditions of each.
const impliedMax = 16

// implied returns these conditions. They cannot fail, whichever rows they see.
func implied(or *tree.Bool) (all []tree.Expr) {
	var entries []*tree.Entry
	tree.Walk(or, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && !slices.Contains(entries, v.Entry) {
			entries = append(entries, v.Entry)
		}
		return true
	})
	if len(entries) < 2 || len(or.Args) > impliedMax {
		return nil
	}
	var branches [][]tree.Expr
	for _, arg := range or.Args {
		plain := slices.DeleteFunc(tree.Conjuncts(arg), func(x tree.Expr) bool { return !tree.Harmless(x) })
		branches = append(branches, plain[:min(len(plain), impliedMax)])
	}
	for _, x := range branches[0] {
		lacks := func(branch []tree.Expr) bool {
			return !slices.ContainsFunc(branch, func(y tree.Expr) bool { return tree.Equal(x, y) })
		}
		if !slices.ContainsFunc(branches, lacks) {
			all = append(all, x)
		}
	}
	for _, r := range entries {
		own := &tree.Bool{Base: or.Base, Kind: tree.Or, Args: make([]tree.Expr, len(branches))}
		for i, branch := range branches {
			for _, x := range branch {
				if readingOf(x, r) == (reading{own: true}) {
					own.Args[i] = tree.Both(own.Args[i], x)
				}
			}
		}
		if !slices.Contains(own.Args, nil) {
			all = append(all, own)
		}
	}
	return all
}

// timeBounds writes before a comparison of a column with a time of another type, which is a call, the range that
// follows from it in the column's own: an index serves that.
func (e *emitter) timeBounds(x tree.Expr) {
	o, ok := x.(*tree.Op)
	if !ok || !tree.ComparesTimes(o.Op) || tree.Mirrored[o.Op.Name] == "" || e.bare != nil {
		return
	}
	for i, op := range []string{o.Op.Name, tree.Mirrored[o.Op.Name]} {
		v, ok := o.Args[i].(*tree.Var)
		if !ok || v.Entry.Plain() && !inIndex(v) || tree.MayRead(o.Args[1-i], v.Entry) || tree.IsVolatile(o.Args[1-i]) {
			continue
		}
		if op[0] != '<' {
			e.expand("$1 >= pg_time_bound($2,@2,@1,-1) AND ", []tree.Expr{v, o.Args[1-i]}, 0, false, false)
		}
		if op[0] != '>' {
			e.expand("$1 <= pg_time_bound($2,@2,@1,1) AND ", []tree.Expr{v, o.Args[1-i]}, 0, false, false)
		}
	}
}

// otherSpelling writes b before b = true, NOT b before b = false, and the other way round. SQLite finds a partial index by the
// text of its condition.
func (e *emitter) otherSpelling(x tree.Expr) {
	other := "($1 = 1) AND "
	switch y := x.(type) {
	case *tree.Bool:
		if y.Kind == tree.Not {
			x, other = y.Args[0], "($1 = 0) AND "
		}
	case *tree.Op:
		if c, ok := y.Args[len(y.Args)-1].(*tree.Const); ok && c.OID == types.BoolOID && !c.Val.IsNull() && tree.NativeOp(y.Op, "=") {
			if x, other = y.Args[0], "$1 AND "; !c.Val.Bool() {
				other = "(NOT $1) AND "
			}
		}
	}
	partial := func(i *catalog.Index) bool { return i.Where != "" }
	if v, ok := x.(*tree.Var); ok && e.bare == nil && v.Entry.Plain() && slices.ContainsFunc(v.Entry.Relation.Indexes, partial) {
		e.expand(other, []tree.Expr{v}, 0, false, false)
	}
}

func inIndex(v *tree.Var) bool {
	return slices.ContainsFunc(v.Entry.Relation.Indexes, func(i *catalog.Index) bool { return i.HasColumn(v.Entry.Columns[v.Col].Num) })
}

// withoutAffinity returns the operands of a comparison of a float column with a cast. SQLite takes no index of such a column for a
// value that has the affinity REAL. https://sqlite.org/datatype3.html#affinity_of_expressions
func withoutAffinity(op *builtin.Operator, args []tree.Expr) []tree.Expr {
	for i := 0; i < 2 && len(args) == 2; i++ {
		v, column := args[i].(*tree.Var)
		cast, ok := args[1-i].(*tree.Cast)
		if column && ok && cast.Run && (v.OID == types.Float4OID || v.OID == types.Float8OID) && tree.IsComparison(op) && !tree.Reads(cast, v.Entry) {
			args = slices.Clone(args)
			args[1-i] = &tree.Template{Base: cast.Base, SQL: "(+$1)", Args: []tree.Expr{cast}}
		}
	}
	return args
}

func readingOf(x tree.Expr, entries ...*tree.Entry) (of reading) {
	tree.Walk(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Var:
			own := slices.Contains(entries, y.Entry)
			of.own, of.others = of.own || own, of.others || !own
		case *tree.SubLink, *tree.SubVar, *tree.Aggregate, *tree.WindowCall, *tree.Row, *rawExpr:
			of.unclear = true
		case *tree.Call:
			of.unclear = of.unclear || y.Fn.Volatility == 'v'
		}
		return true
	})
	return of
}

// reading tells whose columns an expression reads.
type reading struct {
	own     bool // those of the entries
	others  bool
	unclear bool // it has more in it, or not the same value each time
}
