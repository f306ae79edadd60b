package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// join analyzes a JOIN.
func (c *selection) join(t *ast.JoinExpr) (tree.FromItem, []Item) {
	apart, nullable := c.s.apart, c.s.nullable
	keepsLeft, keepsRight := t.Type == ast.JoinLeft || t.Type == ast.JoinFull, t.Type == ast.JoinRight || t.Type == ast.JoinFull
	c.s.apart, c.s.nullable = keepsLeft || keepsRight, nullable || keepsRight
	left, lnames := c.tableExpr(t.Left)
	// The right side may be LATERAL over the left one.
	n := len(c.s.Items)
	c.s.Items = append(c.s.Items[:n:n], lnames...)
	for i := range lnames {
		c.s.Items[n+i].barred = keepsRight
	}
	c.s.apart, c.s.nullable = keepsRight, nullable || keepsLeft
	right, rnames := c.tableExpr(t.Right)
	c.s.Items, c.s.apart, c.s.nullable = c.s.Items[:n], apart, nullable
	for i := range rnames {
		if rnames[i].hasRel {
			c.checkAlias(lnames, &rnames[i], t.Pos())
		}
	}
	matched := slices.Concat(lnames, rnames) // what the condition sees
	if keepsRight {
		makeOptional(lnames)
	}
	if keepsLeft {
		makeOptional(rnames)
	}
	j := &tree.Join{Kind: t.Type, Left: left, Right: right}
	for _, side := range []*tree.FromItem{&j.Left, &j.Right} {
		if p, ok := (*side).(*pulledUp); ok {
			*side = p.item
			defer func() { j.On = tree.Both(j.On, p.cond) }()
			if j.Kind == ast.JoinCross {
				j.Kind = ast.JoinInner
			}
		}
	}
	using := t.Using
	if t.Natural {
		if using = commonNames(lnames, rnames); c.names.Options.Spelled != nil {
			c.names.Options.Spelled[t] = using
		}
		if len(using) == 0 {
			return c.finishJoin(j, t, append(lnames, rnames...))
		}
	}
	if len(using) > 0 {
		j.Using = using
		merged := c.joinUsing(j, using, lnames, rnames, t)
		return c.finishJoin(j, t, merged)
	}
	names := append(lnames[:len(lnames):len(lnames)], rnames...)
	if t.On != nil && !(c.prints && wasNatural(t)) {
		items, from := c.s.Items, c.s.from
		c.s.Items, c.s.hidden, c.s.from = matched, items, false
		j.On = c.CoerceBool(c.ExprIn(c.s, t.On, inJoinOn), "JOIN/ON")
		c.s.Items, c.s.hidden, c.s.from = items, nil, from
	}
	return c.finishJoin(j, t, names)
}

// wasNatural tells whether an outer join has the condition that the text of a view gives to a NATURAL one without common columns.
func wasNatural(t *ast.JoinExpr) bool {
	on, ok := t.On.(*ast.Const)
	return ok && on.Kind == ast.ConstString && on.Text == "true" && t.Type != ast.JoinInner
}

// finishJoin gives the join its alias, which hides the names within.
func (c *selection) finishJoin(j *tree.Join, t *ast.JoinExpr, names []Item) (tree.FromItem, []Item) {
	if t.Alias == nil {
		return j, names
	}
	c.s.covered = append(c.s.covered, names...)
	it := Item{name: t.Alias.Name, from: j, hasCols: true, hasRel: true}
	for i := range names {
		if !names[i].hasCols {
			continue
		}
		for k, n := 0, names[i].count(); k < n; k++ {
			it.cols = append(it.cols, itemColumn{names[i].colName(k), names[i].expr(k, -1)})
		}
	}
	if len(t.Alias.Columns) > len(it.cols) {
		c.failf(-1, pgerr.InvalidColumnReference, "join expression \"%s\" has %d columns available but %d columns specified",
			t.Alias.Name, len(it.cols), len(t.Alias.Columns))
	}
	for i, n := range t.Alias.Columns {
		it.cols[i].name = n
	}
	j.Alias, j.Columns = t.Alias, nil
	for i, column := range it.cols {
		j.Columns = append(j.Columns, tree.Target{X: it.expr(i, -1), Name: column.name})
	}
	return j, []Item{it}
}

// commonNames lists the columns that both sides of a NATURAL join have.
func commonNames(left, right []Item) []string {
	var out []string
	for i := range left {
		if !left[i].hasCols {
			continue
		}
		for c, n := 0, left[i].count(); c < n; c++ {
			name := left[i].colName(c)
			for r := range right {
				if right[r].hasCols && right[r].Find(name) != -1 {
					out = append(out, name)
					break
				}
			}
		}
	}
	return out
}

// joinUsing builds the condition and the merged columns of USING.
func (c *selection) joinUsing(j *tree.Join, using []string, left, right []Item, t *ast.JoinExpr) []Item {
	merged := Item{hasCols: true}
	conds := &tree.Bool{Base: tree.TypedBool(t.Pos()), Kind: tree.And}
	for i, name := range using {
		for _, other := range using[:i] {
			if other == name {
				c.failf(-1, pgerr.DuplicateColumn, "column name \"%s\" appears more than once in USING clause", name)
			}
		}
		l := c.usingColumn(left, name, "left")
		r := c.usingColumn(right, name, "right")
		merged.cols = append(merged.cols, itemColumn{name, c.mergedColumn(t.Type, l, r)})
		conds.Args = append(conds.Args, c.makeOp(ast.Operator{Name: "="}, l, r, t.Pos()))
	}
	j.On, j.UsingAlias, j.Columns = conds, t.UsingAlias, appendItem(nil, &merged, -1)
	if len(conds.Args) == 1 {
		j.On = conds.Args[0]
	}
	merged = appendUnmerged(merged, left, using)
	merged = appendUnmerged(merged, right, using)
	out := []Item{merged}
	for _, items := range [][]Item{left, right} {
		for _, it := range items {
			it.hasCols = false
			if it.hasRel {
				out = append(out, it)
			}
		}
	}
	if t.UsingAlias != nil {
		c.checkAlias(out, &Item{name: t.UsingAlias.Name, hasRel: true}, -1)
		out = append(out, Item{name: t.UsingAlias.Name, from: j, hasRel: true, cols: merged.cols[:len(using):len(using)]})
	}
	return out
}

func (a *Analyzer) usingColumn(items []Item, name, side string) tree.Expr {
	var found tree.Expr
	for i := range items {
		if !items[i].hasCols {
			continue
		}
		n := items[i].Find(name)
		if n == -2 || n >= 0 && found != nil {
			a.failf(-1, pgerr.AmbiguousColumn, "common column name \"%s\" appears more than once in %s table", name, side)
		}
		if n >= 0 {
			found = items[i].column(n, -1)
		}
	}
	if found == nil {
		a.failf(-1, pgerr.UndefinedColumn, "column \"%s\" specified in USING clause does not exist in %s table", name, side)
	}
	return found
}

// mergedColumn is the value of a USING column by the kind of join.
func (a *Analyzer) mergedColumn(kind ast.JoinType, l, r tree.Expr) tree.Expr {
	oid := a.commonType([]tree.Expr{l, r}, "JOIN/USING")
	lc, rc := a.coerceCommon(l, oid, "JOIN/USING"), a.coerceCommon(r, oid, "JOIN/USING")
	switch kind {
	case ast.JoinInner:
		if lc != l && rc == r {
			return rc
		}
	case ast.JoinRight:
		return rc
	case ast.JoinFull:
		return &tree.Choice{Base: tree.Base{OID: oid, Typmod: tree.CommonTypmod([]tree.Expr{lc, rc}, oid), Pos: -1}, Kind: tree.Coalesce, Args: []tree.Expr{lc, rc}}
	}
	return lc
}

func appendUnmerged(merged Item, items []Item, using []string) Item {
	for i := range items {
		if !items[i].hasCols {
			continue
		}
	columns:
		for c, n := 0, items[i].count(); c < n; c++ {
			name := items[i].colName(c)
			for _, u := range using {
				if u == name {
					continue columns
				}
			}
			merged.cols = append(merged.cols, itemColumn{name, items[i].expr(c, -1)})
		}
	}
	return merged
}
