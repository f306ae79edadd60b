package analyze

import (
	"polyreme/pgsql/tree"
)

// sortsBefore returns the conditions that the keys sort before the row, and that they are equal
// to it. It gives both the types that they have in common.
func (a *Analyzer) sortsBefore(keys []tree.SortKey, row []tree.Expr) (before, equal tree.Expr) {
	for i := len(keys) - 1; i >= 0; i-- {
		k := &keys[i]
		oid := a.commonType([]tree.Expr{k.X, row[i]}, "WITHIN GROUP")
		k.X = a.coerceCommon(k.X, oid, "WITHIN GROUP")
		pair := []tree.Expr{k.X, direct(a.coerceCommon(row[i], oid, "WITHIN GROUP"))}
		first, last := "$1", "$2"
		if k.NullsFirst {
			first, last = last, first
		}
		compare := " < "
		if k.Desc {
			compare = " > "
		}
		collation := ""
		if c := a.Collations().SQLite(pair...); c != "" {
			collation = " COLLATE " + c
		}
		is := func(sql string) tree.Expr {
			return &tree.Template{Base: tree.TypedBool(-1), SQL: sql, Args: pair}
		}
		ahead := is("(" + first + " IS NOT NULL AND (" + last + " IS NULL OR $1" + collation + compare + "$2))")
		same := is("($1" + collation + " IS $2)")
		if before == nil {
			before, equal = ahead, same
			continue
		}
		before = &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: []tree.Expr{ahead, tree.Both(same, before)}}
		equal = tree.Both(same, equal)
	}
	return before, equal
}

// directSQL marks a direct argument within the FILTER that a hypothetical-set aggregate becomes: it is a value of the group, not of a row.
const directSQL = "( $1 )"

func isDirect(x tree.Expr) bool {
	t, ok := x.(*tree.Template)
	return ok && t.SQL == directSQL
}

func direct(x tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), SQL: directSQL, Args: []tree.Expr{x}}
}
