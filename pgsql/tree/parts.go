package tree

// Leaves are the entries of join trees, from the left.
func Leaves(items ...FromItem) (all []*Entry) {
	for _, item := range items {
		switch f := item.(type) {
		case *FromEntry:
			all = append(all, f.Entry)
		case *Join:
			all = append(all, Leaves(f.Left, f.Right)...)
		}
	}
	return all
}

// SubLinks are the sub-queries in the expressions of a query, at any depth. Each is there once, although ORDER BY has it too.
func SubLinks(q *Query) (all []*SubLink) {
	seen := map[*Query]bool{}
	WalkQuery(q, func(x Expr) bool {
		if link, ok := x.(*SubLink); ok && !seen[link.Query] {
			all, seen[link.Query] = append(all, link), true
		}
		return true
	})
	return all
}

// Parts calls visit with a query, and with those in its WITH, FROM and set operations.
func Parts(q *Query, visit func(*Query)) {
	if q == nil {
		return
	}
	visit(q)
	for _, c := range q.CTEs {
		Parts(c.Query, visit)
	}
	for _, r := range Leaves(q.From...) {
		Parts(r.Query, visit)
	}
	Parts(q.Left, visit)
	Parts(q.Right, visit)
}

// EachQuery calls visit with a query and all that are in it, once with each.
func EachQuery(q *Query, visit func(*Query)) {
	seen := map[*Query]bool{}
	once := func(q *Query) {
		if !seen[q] {
			seen[q] = true
			visit(q)
		}
	}
	Parts(q, once)
	for _, link := range SubLinks(q) {
		Parts(link.Query, once)
	}
}
