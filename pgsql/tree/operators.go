package tree

import (
	"strings"

	"polyreme/pgsql/builtin"
)

// OrderedSet returns 'o' or 'h' for ordered-set aggregates, else 0.
func OrderedSet(fn *builtin.Function) byte {
	if fn.Aggregate == 'o' || fn.Aggregate == 'h' {
		return fn.Aggregate
	}
	return 0
}

// IsComparison tells whether an operator compares in SQLite's own way.
func IsComparison(op *builtin.Operator) bool {
	switch op.Name {
	case "=", "<>", "<", "<=", ">", ">=":
		return NativeOp(op, op.Name)
	}
	return false
}

// NativeOp tells whether the operator is SQLite's own of that name, under the
// collation of the type.
func NativeOp(op *builtin.Operator, name string) bool {
	if op.Name != name {
		return false
	}
	rest, ok := strings.CutPrefix(op.SQL, "($1 ")
	if c, ok := strings.CutPrefix(rest, "COLLATE "); ok {
		_, rest, _ = strings.Cut(c, " ")
	}
	return ok && rest == name+" $2)"
}

// Mirrored has for each comparison that an index serves the one with its operands swapped.
var Mirrored = map[string]string{"=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}

// sameOperator tells whether two are the same under the same collation. Each use under one has a copy of its own.
// That of a bytewise one depends on whether the statement has met any collation yet.
func sameOperator(a, b *builtin.Operator) bool {
	return a == b || a.OID == b.OID && (a.SQL == b.SQL || !a.Order.Collated() && !b.Order.Collated() && a.Casing == b.Casing)
}
