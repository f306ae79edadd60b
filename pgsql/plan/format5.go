package plan

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// What format 5 has computed otherwise for a unique index. One that lacks catalog.Index.StopsEarly has its keys in that way until it is built anew.

// format5Templates are those of functions that now get the type of a row, too.
var format5Templates = map[string]string{
	"hstore_record($1,@1)":                        "hstore_record($1)",
	"populate_record_anyelement_hstore($1,$2,@1)": "populate_record_anyelement_hstore($1,$2)",
}

// choiceByBytes returns GREATEST or LEAST over the arrays themselves, if x has them compared within rows; else nil.
func choiceByBytes(x *tree.Template) tree.Expr {
	if x.SQL != builtin.FromRowSQL || !x.Checks {
		return nil
	}
	inRows := x.Args[0].(*tree.Choice)
	plain := &tree.Choice{Base: inRows.Base, Kind: inRows.Kind}
	for _, row := range inRows.Args {
		plain.Args = append(plain.Args, row.(*tree.Template).Args[0])
	}
	return plain
}

// asInPlainIndex returns an expression that computes such a key for x, which may be within the body of a call with some arguments.
func asInPlainIndex(x tree.Expr, args []tree.Expr) tree.Expr {
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		switch y := y.(type) {
		case *tree.Row:
			if givenAsRow(y.Column, args) {
				ofFields := *y
				ofFields.Column, ofFields.Present = nil, nil
				return &ofFields
			}
		case *tree.Template:
			if choice, ok := choiceByBytes(y).(*tree.Choice); ok {
				choice.Base = tree.Typed(types.ByteaOID, -1, -1)
				for i, array := range choice.Args {
					choice.Args[i] = &tree.Cast{Base: choice.Base, X: asInPlainIndex(array, args)}
				}
				return &tree.Cast{Base: y.Base, X: choice}
			}
		case *tree.Call:
			call := *y
			call.Args, call.Body = slices.Clone(y.Args), asInPlainIndex(y.Body, y.Args)
			for i, arg := range y.Args {
				call.Args[i] = asInPlainIndex(arg, args)
			}
			if template := format5Templates[y.Fn.SQL]; template != "" {
				call.Fn = new(*y.Fn)
				call.Fn.SQL = template
			}
			return &call
		}
		return nil
	})
}

// givenAsRow tells whether x is an argument for which the call has a row whose fields are known.
func givenAsRow(x tree.Expr, args []tree.Expr) bool {
	if arg, ok := x.(*tree.Argument); ok && arg.Field == 0 {
		_, ok = args[arg.Num-1].(*tree.Row)
		return ok
	}
	return false
}
