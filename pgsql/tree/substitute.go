package tree

// A Substitution is Rewrite that also enters aggregates, window functions and sub-queries. It changes the
// sub-queries in place, each once, however many expressions have it.
type Substitution struct {
	replace func(Expr) Expr
	entered map[*Query]bool
}

// Substitute returns the substitution that replaces every node which replace answers for.
func Substitute(replace func(Expr) Expr) *Substitution {
	return &Substitution{replace, map[*Query]bool{}}
}

// In returns x with the nodes replaced.
func (s *Substitution) In(x Expr) Expr { return Rewrite(x, s.node) }

func (s *Substitution) node(x Expr) Expr {
	if y := s.replace(x); y != nil {
		return y
	}
	switch x := x.(type) {
	case *SubLink:
		if !s.entered[x.Query] {
			s.query(x.Query)
			s.list(x.Tests)
		}
		return x
	case *Aggregate, *WindowCall:
		return rewriteOperands(x.Copied(), s.node)
	}
	return nil
}

func (s *Substitution) query(whole *Query) {
	Parts(whole, func(q *Query) {
		if s.entered[q] {
			return
		}
		s.entered[q] = true
		for _, item := range q.From {
			s.from(item)
		}
		for _, row := range q.Values {
			s.list(row)
		}
		q.Where = s.In(q.Where)
		q.Limit, q.Offset = s.In(q.Limit), s.In(q.Offset)
		s.list(q.Group)
		s.AfterGrouping(q)
		s.SetCalls(q)
	})
}

// AfterGrouping replaces the nodes in what a query shows, sorts by, and asks of its groups.
func (s *Substitution) AfterGrouping(q *Query) {
	for i := range q.Targets {
		q.Targets[i].X = s.In(q.Targets[i].X)
	}
	for i := range q.Order {
		if k := &q.Order[i]; k.Target >= 0 {
			k.X = q.Targets[k.Target].X
		} else {
			k.X = s.In(k.X)
		}
	}
	s.list(q.On)
	q.Having = s.In(q.Having)
}

// SetCalls replaces the nodes in the set-returning functions of a select list.
func (s *Substitution) SetCalls(q *Query) {
	if q.Sets != nil {
		s.list(q.Sets.Function.Calls)
	}
}

func (s *Substitution) from(item FromItem) {
	switch f := item.(type) {
	case *Join:
		s.from(f.Left)
		s.from(f.Right)
		f.On = s.In(f.On)
	case *FromEntry:
		s.list(f.Entry.Sample)
		f.Entry.Filter = s.In(f.Entry.Filter)
		if f.Entry.Function != nil {
			s.list(f.Entry.Function.Calls)
		}
	}
}

func (s *Substitution) list(xs []Expr) {
	for i := range xs {
		xs[i] = s.In(xs[i])
	}
}
