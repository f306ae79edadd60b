package tree

// Advice is what pgsql/plan/optimize has SQLite's planner told. The zero value leaves all to that.
type Advice struct {
	Shares     map[Expr]float64 // of the rows that meet a condition
	Unindexed  map[Expr]bool    // conditions for which no index is to be taken
	Sequential map[*Entry]bool  // tables that are read in their own order
	Placed     map[*Entry]bool  // entries that are joined after those on their left
	Probed     bool             // the query reports its steps (builtin.Prober)
	Rules      []string         // the names of those that have changed the statement
}

// Inside is what a query wants of a table with descendants or policies, said again where its rows are read. Of each descendant
// the first rows in Order are taken, up to Limit.
type Inside struct {
	Where Expr
	Order []SortKey
	Limit Expr
}

// Hashing is what a query has to do with a hash table. Its keys are Group.
type Hashing uint8

// Ways.
const (
	NoHashing   Hashing = iota
	GroupByHash         // it is to be written as two, of which the lower is HashGroups
	HashGroups          // it makes one of its groups; each target is a column or an aggregate
	HashRows            // it makes one of its rows
)

// Hashed tells whether the entry reads a hash table that its query makes.
func (r *Entry) Hashed() bool { return r.Query != nil && r.Query.Hashing >= HashGroups }

// Merged tells whether the entry is a sub-query that SQLite is likely to make a part of the query around it.
func (r *Entry) Merged() bool { return r.Query != nil && !r.Lateral && !r.Hashed() && Simple(r.Query) }

// Hides tells whether an entry has policies, or is a view with security_barrier.
func (r *Entry) Hides() bool { return r.Filter != nil || r.View.Says("security_barrier") }

// Source is the query that gives the rows of an entry, nil for a table or a function.
func (r *Entry) Source() *Query {
	if r.CTE != nil {
		return r.CTE.Query
	}
	return r.Query
}

// Plain tells whether an entry is written as the name of a table.
func (r *Entry) Plain() bool {
	return r.Kind == RelationEntry && r.Relation.Stored() && r.Family == nil && r.Filter == nil && r.Sample == nil && r.Gone == nil
}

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

// Outside returns a column of a query around q, or an argument of a function, that q reads; nil where there is none.
func Outside(q *Query) (found Expr) {
	within := map[*Level]bool{}
	EachQuery(q, func(q *Query) { within[q.Level] = true })
	QueryContains(q, func(x Expr) bool {
		_, argument := x.(*Argument)
		if v, ok := x.(*Var); argument || ok && !within[v.Entry.Owner] {
			found = x
		}
		return found != nil
	})
	return found
}
