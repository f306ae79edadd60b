package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// SQLite takes an index only for a condition of the form that the index has. So such a form is written beside some others.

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
