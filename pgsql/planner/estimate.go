package planner

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// What is assumed where the statistics say nothing. Most are PostgreSQL's (selfuncs.h).
const (
	// unknownRows is the size of a table that was never analyzed. It is large enough for indexes to be preferred.
	unknownRows   = 10_000
	unknownWidth  = 100
	tableRowsMin  = 100 // a table that was analyzed while it was small may have grown since
	equalShare    = 0.005
	inequalShare  = 1.0 / 3
	rangeShare    = 0.005
	matchShare    = 0.01
	unknownShare  = 0.5
	shareMin      = 1e-10
	unknownValues = 10 // of an array
)

// statistics returns what ANALYZE has found out about a table, or nil.
func (p *planner) statistics(table *catalog.Relation) *distribution.Table {
	oid := table.OID
	t, asked := p.known[oid]
	if asked || table.System {
		return t
	}
	if p.known == nil {
		p.known = map[uint32]*distribution.Table{}
	}
	t = p.Facts.Tables[oid]
	if p.known[oid] = t; t != nil && t.Extended != nil && !p.extends {
		p.extends, p.objects = true, map[sampledTable][]*extended{}
	}
	p.assume(func(f *distribution.Facts) bool {
		now := f.Tables[oid]
		return now == t || now != nil && t != nil && now.Read == t.Read
	})
	return t
}

// sizeOf returns how many rows a table has, and how many bytes each.
func (p *planner) sizeOf(table *catalog.Relation) (rows, width float64) {
	if t := p.statistics(table); t != nil {
		return max(t.Rows, 1), float64(cmp.Or(t.Width(), unknownWidth))
	}
	return unknownRows, unknownWidth
}

// columnFacts is what is known of the values of an expression.
type columnFacts struct {
	stats  *distribution.Column // nil where the statistics have nothing
	rows   float64              // of its table; 0 if it is no column of a table
	unique bool
}

func (p *planner) factsOf(x *expr.Expr) (c columnFacts) {
	if x.Kind != expr.Column {
		return p.expressionFacts(x)
	}
	of := p.sampledFor(x.Slot)
	if of.entry == nil {
		return c
	}
	entry, table, column := of.entry, of.table, (*catalog.Column)(nil)
	if c.rows, _ = p.sizeOf(table); x.Slot == entry.rowid {
		c.unique = true
	} else if column = entry.columnOf(table, x.Slot); column != nil {
		c.unique = column.Physical == table.RowID || slices.ContainsFunc(table.Indexes, func(i *catalog.Index) bool {
			return i.Unique && i.Where == "" && len(i.Columns) == 1 && i.Columns[0].Num == column.Num
		})
		if t := p.statistics(table); t != nil && t.Columns[column.Num] != nil && t.Columns[column.Num].Type == column.Type {
			c.stats = t.Columns[column.Num]
		}
	}
	return c
}

// distinct estimates how many values an expression has. It returns 0 if nothing tells.
func (p *planner) distinct(x *expr.Expr) float64 {
	switch c := p.factsOf(x); {
	case x.Invariant():
		return 1
	case c.unique:
		return c.rows
	case c.stats != nil && c.stats.Distinct > 0:
		return c.stats.Distinct
	case x.Type == types.BoolOID:
		return 2
	case c.rows > 0:
		return min(c.rows, 1000)
	}
	return 0
}

// groups estimates how many combinations of values some expressions have in so many rows.
func (p *planner) groups(xs []*expr.Expr, rows float64) float64 {
	var parts []*expr.Expr
	for _, x := range xs {
		parts = p.appendParts(parts, x)
	}
	tableOf := func(x *expr.Expr) sampledTable { return p.sampledFor(x.Reads().List()[0]) }
	count := 1.0
	for len(parts) > 0 {
		of := tableOf(parts[0])
		own, rest := split(parts, func(x *expr.Expr) bool { return tableOf(x) == of })
		count, parts = min(count*p.groupsIn(of, own), rows), rest
	}
	return max(count, 1)
}

// appendParts adds what the values of an expression are counted by: itself if it has statistics, and else the columns that it is made of.
func (p *planner) appendParts(parts []*expr.Expr, x *expr.Expr) []*expr.Expr {
	switch value := p.computed[x.Slot]; {
	case x.Kind == expr.Column && value != nil && !value.Volatile() && !value.Reads().Empty() && (value.Type != types.BoolOID || p.factsOf(value).stats != nil):
		return p.appendParts(parts, value)
	case x.Reads().Empty() || hasSame(parts, x):
	case x.Kind == expr.Column || p.distinct(x) > 0:
		return append(parts, x)
	default:
		for slot := range x.Reads().All() {
			parts = p.appendParts(parts, expr.ColumnAt(slot, 0))
		}
	}
	return parts
}

// groupsIn is groups for some parts of one table, or of none. Columns of a table are seldom independent. So, as in PostgreSQL, several of
// them have a combination for every tenth row at most, unless one of them alone has more values.
func (p *planner) groupsIn(of sampledTable, parts []*expr.Expr) float64 {
	count, most, factors := 1.0, 1.0, 0
	for ; len(parts) > 0; factors++ {
		values, rest := p.jointDistinct(parts)
		if values == 0 {
			values, rest = cmp.Or(p.distinct(parts[0]), 1/equalShare), parts[1:]
		}
		count, most, parts = count*values, max(most, values), rest
	}
	if factors > 1 && of.entry != nil && of.entry.Family == nil && p.statistics(of.table) != nil {
		return min(count, max(p.statistics(of.table).Rows/10, most))
	}
	return count
}

// shareKey names an estimate: a partition has the conditions of its table, and statistics of its own.
type shareKey struct {
	qual, other *expr.Expr
	scanned     *scan
	sampled     bool
}

// selectivity estimates which share of some rows meets all of some conditions. These rows have the slots own.
func (p *planner) selectivity(quals []*expr.Expr, own expr.Slots) float64 {
	if !p.extends || p.plain || len(quals) < 2 {
		return p.independentShare(quals, own)
	}
	combined, quals := p.combinedShare(quals, own)
	dependent, quals := p.dependentShare(quals, own)
	return max(combined*dependent*p.independentShare(quals, own), shareMin)
}

// independentShare is selectivity for conditions that have nothing to do with each other, but for the two sides of a range.
func (p *planner) independentShare(quals []*expr.Expr, own expr.Slots) float64 {
	share := 1.0
	var bounds []restriction // of which the other side has not been met yet
	for _, x := range quals {
		if follow := p.boundsOf(x, own); len(follow) == 1 { // it may be one side of a range
			x = follow[0]
		}
		r, ok := comparisonOf(x, own)
		if !ok || r.op == expr.Equal || r.op&expr.NotEqual == expr.NotEqual || r.op == expr.NotDistinct {
			share *= p.share(x, own)
		} else if at := slices.IndexFunc(bounds, r.opposes); at >= 0 {
			share *= p.rangeShare(bounds[at], r)
			bounds = slices.Delete(bounds, at, at+1)
		} else {
			bounds = append(bounds, r)
		}
	}
	for _, r := range bounds {
		share *= p.share(r.qual, own)
	}
	return max(share, shareMin)
}

func (p *planner) remembered(key shareKey, compute func() float64) float64 {
	key.scanned = p.scanned
	share, known := p.shares[key]
	if !known {
		if share = min(max(compute(), shareMin), 1); p.shares == nil {
			p.shares = map[shareKey]float64{}
		}
		p.shares[key] = share
	}
	return share
}

func (p *planner) share(x *expr.Expr, own expr.Slots) float64 {
	if m, ok := matchOf(x, own); ok && p.boundsOf(x, own) == nil {
		if share, known := p.shareByTerms(m); known {
			return share
		}
	}
	switch x.Kind {
	case expr.And:
		return p.selectivity(x.Args, own)
	case expr.Or:
		none, arms := 1.0, x.Args
		if !p.plain {
			none, arms = p.combinedAlternatives(arms, own)
		}
		for _, arm := range arms {
			none *= 1 - p.share(arm, own)
		}
		return 1 - none
	case expr.Not:
		if r, ok := restrictionOf(x, own); ok && x.Args[0].Kind == expr.Column {
			return p.remembered(shareKey{qual: x}, func() float64 { return p.restrictionShare(r) })
		}
		return max(1-p.share(x.Args[0], own), shareMin)
	case expr.RowCompare:
		return p.remembered(shareKey{qual: x}, func() float64 { return p.rowShare(x.Args, own) })
	case expr.Compare, expr.In, expr.InArray, expr.IsNull, expr.Column:
		if r, ok := restrictionOf(x, own); ok {
			return p.remembered(shareKey{qual: x, other: r.operand}, func() float64 { return p.restrictionShare(r) })
		} else if x.Kind == expr.Compare && x.Op&expr.NotEqual == 0 {
			return p.equalityShare(x.Args[0], x.Args[1], 0, 0)
		} else if x.Kind == expr.Compare && x.Op&expr.NotEqual != expr.NotEqual {
			return inequalShare
		}
		return 1 - equalShare
	case expr.Call, expr.Operator:
		if bounds := p.boundsOf(x, own); bounds != nil {
			return p.selectivity(bounds, own)
		} else if x.Declared {
			return inequalShare
		} else if negatedMatch(x) {
			return 1 - 5*matchShare
		}
		return 5 * matchShare
	}
	return unknownShare
}

// rowShare is for a comparison of rows. The later fields decide where the first ones are equal, which may be so for most rows.
func (p *planner) rowShare(fields []*expr.Expr, own expr.Slots) float64 {
	differs, ok := comparisonOf(fields[0], own)
	if !ok || len(fields) == 1 {
		return p.share(fields[0], own)
	}
	equal := differs
	differs.op, equal.op = differs.op&^expr.Equal, expr.Equal
	return p.restrictionShare(differs) + p.restrictionShare(equal)*p.rowShare(fields[1:], own)
}

// negatedMatch tells whether a call is of an operator such as NOT LIKE, !~ or <>, which most rows meet. PostgreSQL's names for the
// functions of these operators tell that.
func negatedMatch(x *expr.Expr) bool {
	if x.Kind == expr.Operator {
		x = x.Args[0]
	}
	return strings.HasSuffix(x.Name, "nlike") || strings.HasSuffix(x.Name, "regexne") || strings.Contains(x.Name+"_", "_ne_")
}

// equalityShare is for an equality of the columns of two relations, which have so many rows. Either number may be 0 for unknown.
func (p *planner) equalityShare(a, b *expr.Expr, rowsA, rowsB float64) float64 {
	values, share := 0.0, 1.0
	for _, side := range []struct {
		x    *expr.Expr
		rows float64
	}{{a, rowsA}, {b, rowsB}} {
		distinct := p.distinct(side.x)
		if distinct == 0 {
			distinct = side.rows
		}
		if values = max(values, distinct); p.factsOf(side.x).stats != nil {
			share *= 1 - p.factsOf(side.x).stats.Nulls
		}
	}
	if values == 0 {
		return equalShare
	}
	return max(share/values, shareMin)
}

func (p *planner) restrictionShare(r restriction) float64 {
	c := p.factsOf(r.operand)
	if r.op&expr.NotEqual == expr.NotEqual {
		r.op ^= expr.NotEqual | expr.Equal
		if c.stats != nil && r.op == expr.Equal {
			return 1 - c.stats.Nulls - p.restrictionShare(r)
		}
		return 1 - p.restrictionShare(r)
	}
	if r.op&expr.NotEqual != 0 {
		if share, known := p.byValues(c, r.values, func(v []types.Value) float64 { return below(c.stats, r.op, v[0]) }); known {
			return share
		}
		return inequalShare
	}
	one := equalShare
	if values := p.distinct(r.operand); values > 0 {
		one = 1 / values
	}
	if c.stats != nil {
		one *= 1 - c.stats.Nulls
	}
	if r.array != nil {
		return p.arrayShare(r.array, c, one)
	}
	const estimatedMax = 100 // values of a list
	if !c.unique && len(r.values) <= estimatedMax || r.op == expr.NotDistinct {
		if share, known := p.byValues(c, r.values, func(values []types.Value) (share float64) {
			for _, v := range values {
				if !v.IsNull() {
					share += c.stats.Equal(v)
				} else if r.op == expr.NotDistinct {
					share += c.stats.Nulls
				}
			}
			return share
		}); known {
			return share
		}
	}
	return one * float64(len(r.values))
}

// arrayShare is for = ANY of an array, where one value has a share.
func (p *planner) arrayShare(array *expr.Expr, c columnFacts, one float64) float64 {
	rows := max(c.rows, 1/one)
	if share, known := p.figure([]*expr.Expr{array}, rows, func(v []types.Value) float64 {
		const estimatedMax = 16 // Each run with another array computes this again.
		count, share := expr.ElementCount(v[0]), 0.0
		if c.stats == nil || c.unique || count == 0 || count > estimatedMax || types.ElemOf(array.Type) != c.stats.Type {
			return min(one*float64(count), 1)
		}
		for r := types.ReadArray(v[0].Bytes); r.Next(); {
			if !r.Elem.IsNull() {
				share += c.stats.Equal(r.Elem)
			}
		}
		return min(share, 1)
	}); known {
		return share
	}
	return one * unknownValues
}

// below returns the share of the rows whose values compare with one by an inequality.
func below(c *distribution.Column, op expr.Comparison, v types.Value) float64 {
	if v.IsNull() {
		return 0
	}
	share := c.Below(v)
	if op == expr.LessOrEqual || op == expr.Greater {
		share += c.Equal(v)
	}
	if op&expr.Greater != 0 {
		share = 1 - c.Nulls - share
	}
	return min(max(share, 0), 1)
}

// rangeShare is for a lower and an upper bound of one operand.
func (p *planner) rangeShare(a, b restriction) float64 {
	return p.remembered(shareKey{qual: a.qual, other: b.qual}, func() float64 {
		c := p.factsOf(a.operand)
		share, known := p.byValues(c, []*expr.Expr{a.values[0], b.values[0]}, func(v []types.Value) float64 {
			return max(below(c.stats, a.op, v[0])+below(c.stats, b.op, v[1])-1+c.stats.Nulls, 1/max(c.stats.Distinct, 1))
		})
		if !known {
			return rangeShare
		}
		return share
	})
}

// byValues estimates a share from the statistics of a column and the values of some expressions, if all that is known.
func (p *planner) byValues(c columnFacts, xs []*expr.Expr, share func([]types.Value) float64) (float64, bool) {
	storedAlike := func(x *expr.Expr) bool {
		return x.Type == 0 || types.StrictDecl(x.Type) == types.StrictDecl(c.stats.Type)
	}
	if c.stats == nil || slices.ContainsFunc(xs, func(x *expr.Expr) bool { return !storedAlike(x) }) {
		return 0, false
	}
	return p.figure(xs, c.rows, share)
}

// figure computes an estimate from the values of some expressions, if these are known. The plan then holds for the
// parameters for which so many times the estimate is of about the same magnitude.
func (p *planner) figure(xs []*expr.Expr, times float64, estimate func([]types.Value) float64) (float64, bool) {
	varies := slices.ContainsFunc(xs, hasParameter)
	if varies && p.servesPartitions() {
		return 0, false
	}
	compute := valuesOf(xs)
	if compute == nil {
		return 0, false
	}
	values, known := compute(p.Facts)
	if !known {
		return 0, false
	}
	figure := estimate(values)
	if varies {
		planned := magnitude(figure * times)
		p.assume(func(f *distribution.Facts) bool {
			values, known := compute(f)
			return !known || magnitude(estimate(values)*times) == planned
		})
	}
	return figure, true
}

// magnitude is the same for numbers of rows that one plan serves.
func magnitude(rows float64) int {
	const fewRows = 16
	return int(math.Log2(max(rows, fewRows)) / 2)
}

// servesPartitions tells whether the scan that is being planned is of a partition. Its plan has to hold for all values of the parameters.
func (p *planner) servesPartitions() bool {
	return p.scanned != nil && p.scanned.table != p.scanned.Relation
}

func hasParameter(x *expr.Expr) bool {
	return expr.Contains(x, func(y *expr.Expr) bool { return y.Kind == expr.Param })
}

// estimateWork bounds what functions may do to give the planner a value.
const estimateWork = 100_000

var errEstimateWork = errors.New("too much work for an estimate")

// estimateEnv returns what functions compute a value for the planner with. settings may be nil.
func estimateEnv(settings *types.Env) *builtin.Env {
	env, portions := builtin.NewEnv(), 1
	if settings != nil {
		env.SetTypes(*settings)
		env.StatementTime = settings.TransactionTime
	}
	env.Meter().More = func() (int64, error) {
		if portions--; portions < 0 {
			return 0, errEstimateWork
		}
		return estimateWork, nil
	}
	return env
}

// valuesOf returns a function that computes some expressions before their statement runs, or nil if that cannot be done.
func valuesOf(xs []*expr.Expr) func(*distribution.Facts) (values []types.Value, known bool) {
	calls := false
	for _, x := range xs {
		if !x.Invariant() || x.Costly() || expr.Contains(x, func(y *expr.Expr) bool { return y.Slot != expr.Discard }) {
			return nil
		}
		calls = calls || len(x.Args) > 0
	}
	var compiler expr.Compiler
	evals := compiler.Evals(xs)
	return func(facts *distribution.Facts) (values []types.Value, known bool) {
		defer func() { known = recover() == nil }() // an error of a function, or a parameter that is not given
		frame := expr.Frame{Params: facts.Params}
		if calls {
			frame.Init(compiler.Layout, estimateEnv(facts.Env), facts.Params)
		}
		for _, eval := range evals {
			values = append(values, *eval(&frame))
		}
		return values, true
	}
}
