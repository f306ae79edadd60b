package emit

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
)

// What format 5 has written otherwise into a unique index, and ON CONFLICT has to repeat (InPlainIndex).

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
