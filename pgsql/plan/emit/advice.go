package emit

import (
	"strings"

	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// advised writes a condition about which there is tree.Advice. https://sqlite.org/optoverview.html
func (e *emitter) advised(x tree.Expr) bool {
	share, known := e.common.Shares[x]
	switch {
	case e.common.Unindexed[x]:
		e.s("+")
		e.expr(x)
	case known:
		e.s("likelihood(")
		e.expr(x)
		e.s(", ")
		e.float(share)
		e.s(")")
	default:
		return false
	}
	return true
}

// HashKey is the key by which values find rows of a hash table.
func HashKey(values []tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(types.ByteaOID, -1, -1), SQL: "hash_key($*)", Args: canonical(values)}
}

// Hashable tells whether values of a type can be keys.
func Hashable(oid types.OID) bool {
	return oid == types.NumericOID || types.Collation(oid) == "" && types.ElemOf(oid) == 0 && oid != types.Float4OID && oid != types.Float8OID
}

// canonical gives equal values one storage form.
func canonical(values []tree.Expr) (keys []tree.Expr) {
	for _, x := range values {
		if x.Type() == types.NumericOID {
			x = &tree.Call{Base: tree.Typed(types.NumericOID, -1, -1), Fn: implemented("trim_scale", types.NumericOID), Args: []tree.Expr{x}}
		}
		keys = append(keys, x)
	}
	return keys
}

// hashTable writes a query that makes one (pgsql/builtin/hashtables.go).
func (e *emitter) hashTable(q *tree.Query) {
	call := &tree.Template{SQL: "hash_rows($*)", Args: []tree.Expr{HashKey(q.Group)}}
	for _, t := range q.Targets {
		call.Args = append(call.Args, t.X)
	}
	if q.Hashing == tree.HashGroups {
		call.SQL, call.Args = "hash_groups($*)", append(groupColumns(q.Targets), canonical(q.Group)...)
	}
	e.selectBody(&tree.Query{Level: q.Level, From: q.From, Where: q.Where, Targets: []tree.Target{{X: call}}}, topLevel, nil)
}

// groupColumns are the arguments of hash_groups before its keys.
func groupColumns(targets []tree.Target) []tree.Expr {
	text, args := "", []tree.Expr{nil}
	for _, t := range targets {
		x, ok := t.X.(*tree.Aggregate)
		if !ok {
			text, args = text+" first:$", append(args, t.X)
			continue
		}
		name, templates := x.Fn.Hashed()
		text += " " + name + ":" + strings.Repeat("$", len(templates))
		for _, sql := range templates {
			args = append(args, &tree.Template{Base: x.Base, SQL: sql, Args: x.Args})
		}
		if x.Filter != nil {
			text, args = text+"?", append(args, x.Filter)
		}
	}
	if text == "" {
		text = " count:" // there are groups all the same
	}
	args[0] = &tree.Const{Val: types.TextValue(text[1:])}
	return args
}
