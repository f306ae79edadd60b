package admin

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
)

// An expression that the catalog keeps stops its types from being dropped or changed. So whoever stores one needs USAGE on them.

// expressions are the texts that an object keeps, by the part of it that has them.
type expressions map[string]string

// useNewTypes requires USAGE on the types that a part names now and has not named before.
func (p Planner) useNewTypes(was, is expressions) {
	for _, part := range slices.Sorted(maps.Keys(is)) {
		if is[part] == was[part] {
			continue
		}
		had := catalog.UsedTypes(was[part])
		for _, oid := range catalog.UsedTypes(is[part]) {
			if !slices.Contains(had, oid) {
				p.useTypes(oid)
			}
		}
	}
}

func (all expressions) add(kind string, number uint32, text string) {
	all[kind+" "+strconv.Itoa(int(number))] += text + " "
}

// relationExpressions takes a table, a view, a policy or a rule, which may be nil.
func relationExpressions(r *catalog.Relation) expressions {
	if r == nil {
		return nil
	}
	all := expressions{"key": r.Key.Expressions()}
	if r.View != nil {
		all["query"] = r.View.SQL
	}
	for _, x := range r.Expressions() {
		if x.Column != nil {
			all.add("default", uint32(x.Column.Num), *x.Text)
		} else {
			all.add("object", x.Of, *x.Text)
		}
	}
	return all
}

// typeExpressions takes a type, which may be nil.
func typeExpressions(t *catalog.Type) expressions {
	if t == nil {
		return nil
	}
	all := expressions{"default": t.Default}
	for _, k := range t.Checks {
		all.add("constraint", k.OID, k.Expr)
	}
	return all
}

// functionExpressions takes a function, which may be nil.
func functionExpressions(f *catalog.Function) expressions {
	if f == nil {
		return nil
	}
	return expressions{"defaults": strings.Join(f.Defaults, " ")}
}
