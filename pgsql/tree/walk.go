package tree

// Walk calls visit with x and every expression below it, sub-queries and bodies included,
// until visit answers false for a branch.
func Walk(x Expr, visit func(Expr) bool) {
	if x == nil || !visit(x) {
		return
	}
	for i := 0; ; i++ {
		operand := x.Operand(i)
		if operand == nil {
			break
		}
		Walk(*operand, visit)
	}
	switch x := x.(type) {
	case *SubLink:
		WalkQuery(x.Query, visit)
	case *Call:
		Walk(x.Body, visit)
	}
}

func walkAll(xs []Expr, visit func(Expr) bool) {
	for _, x := range xs {
		Walk(x, visit)
	}
}

// WalkQuery walks all expressions of a query and of the queries in it.
func WalkQuery(q *Query, visit func(Expr) bool) {
	if q == nil {
		return
	}
	for _, c := range q.CTEs {
		WalkQuery(c.Query, visit)
	}
	WalkQuery(q.Left, visit)
	WalkQuery(q.Right, visit)
	for _, item := range q.From {
		WalkFrom(item, visit)
	}
	for _, t := range q.Targets {
		Walk(t.X, visit)
	}
	if q.Sets != nil && q.Sets.Function != nil {
		walkAll(q.Sets.Function.Calls, visit)
	}
	Walk(q.Where, visit)
	q.Write.walk(visit)
	Walk(q.Having, visit)
	Walk(q.Limit, visit)
	Walk(q.Offset, visit)
	walkAll(q.Group, visit)
	walkAll(q.On, visit)
	for i := range q.Order {
		Walk(q.Order[i].X, visit)
	}
	for _, row := range q.Values {
		walkAll(row, visit)
	}
}

// WalkFrom walks the expressions of an item of FROM.
func WalkFrom(item FromItem, visit func(Expr) bool) {
	switch f := item.(type) {
	case *Join:
		WalkFrom(f.Left, visit)
		WalkFrom(f.Right, visit)
		Walk(f.On, visit)
	case *FromEntry:
		WalkQuery(f.Entry.Query, visit)
		walkAll(f.Entry.Sample, visit)
		Walk(f.Entry.Filter, visit)
		if f.Entry.Function != nil {
			walkAll(f.Entry.Function.Calls, visit)
		}
	}
}

// Contains tells whether wanted answers true for x or for an expression below it.
func Contains(x Expr, wanted func(Expr) bool) bool {
	found := false
	Walk(x, func(y Expr) bool {
		found = found || wanted(y)
		return !found
	})
	return found
}

// QueryContains is contains for all expressions of a query.
func QueryContains(q *Query, wanted func(Expr) bool) bool {
	found := false
	WalkQuery(q, func(y Expr) bool {
		found = found || wanted(y)
		return !found
	})
	return found
}

// Rewrite returns a copy of x in which every node that f answers for is replaced
// by its answer. Sub-queries, aggregates and window functions are not entered: f sees
// them themselves.
func Rewrite(x Expr, f func(Expr) Expr) Expr {
	if x == nil {
		return nil
	}
	if y := f(x); y != nil {
		return y
	}
	switch x := x.(type) {
	case *SubLink, *Aggregate, *WindowCall:
		return x
	case *Case:
		return rewriteCase(x, f)
	case *Let:
		return rewriteShared(x, x.Values, f)
	case *Row:
		if Varies(x.Column) {
			return rewriteShared(x, []Expr{x.Column}, f)
		}
	}
	return rewriteOperands(x.Copied(), f)
}

// Unshared returns a copy of x, which has no sub-query, with columns of its own, which may then be changed in place.
func Unshared(x Expr) Expr {
	return Rewrite(x, func(y Expr) Expr {
		if v, ok := y.(*Var); ok {
			own := *v
			return &own
		}
		return nil
	})
}

func rewriteOperands(x Expr, f func(Expr) Expr) Expr {
	for i := 0; ; i++ {
		operand := x.Operand(i)
		if operand == nil {
			return x
		}
		*operand = Rewrite(*operand, f)
	}
}

// rewriteCase has what stands for the argument of the CASE stand for that of the copy.
func rewriteCase(x *Case, f func(Expr) Expr) Expr {
	c := x.Copied().(*Case)
	return rewriteOperands(c, func(y Expr) Expr {
		if t, ok := y.(*CaseTest); ok && t.Of == x {
			return &CaseTest{Base: t.Base, Of: c}
		}
		return f(y)
	})
}
