package tree

// A virtual generated column is a Var like any other, so that it has its own name, privileges and dependencies. What computes an
// expression puts Column.Virtual in its place.

// IsVirtual tells whether x is a virtual generated column.
func IsVirtual(x Expr) bool {
	v, ok := x.(*Var)
	return ok && v.Entry.Columns[v.Col].Virtual != nil
}

// Expanded returns x with the expressions of its virtual generated columns in their places. It does not enter sub-queries.
func Expanded(x Expr) Expr {
	if !Contains(x, IsVirtual) {
		return x
	}
	return Rewrite(x, func(y Expr) Expr {
		if v, ok := y.(*Var); ok && IsVirtual(v) {
			return v.Entry.Columns[v.Col].Virtual()
		}
		return nil
	})
}
