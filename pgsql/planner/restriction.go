package planner

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// restriction is a condition that compares an expression over some rows with values that are known before these are read.
type restriction struct {
	qual    *expr.Expr
	operand *expr.Expr
	op      expr.Comparison // Distinct from NULL is IS NOT NULL
	values  []*expr.Expr    // one, or for Equal any number
	array   *expr.Expr      // for Equal: nil, or an array of values
	order   expr.Order
	// anyOrder tells that the comparison is with NULL or a boolean, so the order does not matter.
	anyOrder bool
	// row has the comparisons of the further fields, where rows are compared.
	row []*expr.Expr
}

// known tells whether a value can be had before the rows with some slots.
func known(x *expr.Expr, own expr.Slots) bool { return !x.Volatile() && !x.Reads().Meets(own) }

// comparisonOf is restrictionOf for a plain comparison.
func comparisonOf(x *expr.Expr, own expr.Slots) (r restriction, ok bool) {
	if x.Kind != expr.Compare || x.Volatile() {
		return r, false
	}
	r = restriction{qual: x, operand: x.Args[0], op: x.Op, values: x.Args[1:], order: x.Order}
	if known(r.operand, own) {
		r.operand, r.op, r.values = x.Args[1], x.Op.Mirrored(), x.Args[:1]
	}
	return r, known(r.values[0], own) && !known(r.operand, own)
}

var (
	justNull  = []*expr.Expr{expr.Null}
	justTrue  = []*expr.Expr{expr.True}
	justFalse = []*expr.Expr{expr.False}
)

// restrictionOf returns the restriction that a condition is for the rows with some slots.
func restrictionOf(x *expr.Expr, own expr.Slots) (r restriction, ok bool) {
	if x.Volatile() {
		return r, false
	}
	r = restriction{qual: x, operand: x, op: expr.Equal, values: justTrue, order: x.Order, anyOrder: true}
	switch x.Kind {
	case expr.Compare:
		return comparisonOf(x, own)
	case expr.RowCompare:
		if r, ok = comparisonOf(x.Args[0], own); ok {
			r.qual, r.op, r.row = x, r.op|expr.Equal, x.Args[1:]
		}
		return r, ok
	case expr.In:
		r.operand, r.values, r.anyOrder = x.Args[0], x.Args[1:], false
	case expr.InArray:
		r.operand, r.values, r.array, r.anyOrder = x.Args[0], nil, x.Args[1], false
	case expr.IsNull:
		r.operand, r.op, r.values = x.Args[0], expr.NotDistinct, justNull
	case expr.Not:
		if r.operand, r.values = x.Args[0], justFalse; r.operand.Kind == expr.IsNull {
			r.operand, r.op, r.values = r.operand.Args[0], expr.Distinct, justNull
		}
	case expr.Or:
		return alternativesOf(x, own)
	}
	unknown := func(v *expr.Expr) bool { return v != nil && !known(v, own) }
	return r, unknown(r.operand) && !unknown(r.array) && !slices.ContainsFunc(r.values, unknown)
}

// alternativesOf takes an OR of equalities of one operand for a list.
func alternativesOf(x *expr.Expr, own expr.Slots) (r restriction, ok bool) {
	for i, arm := range x.Args {
		one, ok := restrictionOf(arm, own)
		if !ok || one.op != expr.Equal || one.array != nil || i > 0 && (!expr.Same(one.operand, r.operand) || one.order.Collation != r.order.Collation) {
			return r, false
		}
		r = restriction{qual: x, operand: one.operand, op: expr.Equal, values: append(r.values, one.values...), order: one.order}
	}
	return r, true
}

// equates tells whether the operand has to be one of some values, and fixes whether that is one value.
func (r *restriction) equates() bool { return r.op == expr.Equal || r.op == expr.NotDistinct }

func (r *restriction) fixes() bool { return r.equates() && len(r.values) == 1 }

// isAbout tells whether two restrictions compare the same operand in the same way.
func (r restriction) isAbout(other restriction) bool {
	return expr.Same(r.operand, other.operand) && r.order.Collation == other.order.Collation
}

// opposes tells whether two inequalities bound the same operand from both sides.
func (r restriction) opposes(other restriction) bool {
	return r.op&other.op&expr.NotEqual == 0 && expr.Same(r.operand, other.operand)
}

var (
	patternSyntaxes = map[string]builtin.PatternSyntax{
		"textlike": builtin.LikePattern, "namelike": builtin.LikePattern, "textregexeq": builtin.RegexpPattern,
		"nameregexeq": builtin.RegexpPattern, "text_starts_with": builtin.PlainPrefix,
	}
	timeTypes = map[string]types.OID{"date": types.DateOID, "timestamp": types.TimestampOID, "timestamptz": types.TimestamptzOID}
	timeOps   = map[string]expr.Comparison{"eq": expr.Equal, "lt": expr.Less, "le": expr.Less, "gt": expr.Greater, "ge": expr.Greater}
)

// boundsOf returns comparisons that follow from a call, and that an index can serve: the range of the texts that begin as a
// pattern does, that of the addresses in a network, or that of the times which compare in a way with a time of another type.
func (p *planner) boundsOf(x *expr.Expr, own expr.Slots) []*expr.Expr {
	if x.Kind == expr.Operator {
		x = x.Args[0]
	}
	if x.Kind != expr.Call || len(x.Args) != 2 || x.Volatile() || known(x.Args[0], own) == known(x.Args[1], own) {
		return nil
	}
	if bounds, made := p.simpler[x]; made && len(bounds) > 0 && !known(bounds[0].Args[0], own) {
		return bounds
	}
	var bounds []*expr.Expr
	if syntax := patternSyntaxes[x.Name]; syntax != 0 && known(x.Args[1], own) {
		bounds = p.prefixBounds(x.Args[0], x.Args[1], syntax)
		if pattern := x.Args[1]; bounds != nil && pattern.Kind == expr.Const && syntax.OnlyPrefix(pattern.Value.Bytes) {
			bounds = []*expr.Expr{expr.Compared(x.Args[0], expr.Equal, text(string(syntax.Prefix(pattern.Value.Bytes))), expr.Order{})}
		}
	} else if x.Name == "texticlike" && types.IsCaseless(x.Args[0].Type) && x.Args[1].Kind == expr.Const {
		bounds = foldedPrefixBounds(x.Args[0], x.Args[1].Value.Bytes)
	} else if at, contains := networkOperands[x.Name]; contains && known(x.Args[at], own) {
		bounds = networkBounds(x.Args[1-at], x.Args[at])
	} else if name := strings.Split(x.Name, "_"); len(name) == 3 && timeTypes[name[0]] != 0 && timeTypes[name[2]] != 0 && timeOps[name[1]] != 0 {
		if known(x.Args[1], own) {
			bounds = p.timeBounds(x.Args[0], timeTypes[name[0]], timeOps[name[1]], x.Args[1], timeTypes[name[2]])
		} else {
			bounds = p.timeBounds(x.Args[1], timeTypes[name[2]], timeOps[name[1]].Mirrored(), x.Args[0], timeTypes[name[0]])
		}
	}
	for _, bound := range bounds {
		if limit := bound.Args[1]; limit.Kind == expr.Call && (limit.Name != builtin.PrefixBound || limit.Args[0].Kind != expr.Const) {
			bound.Source = x.Source // EXPLAIN has no words for the limit
		}
	}
	p.noteSimpler(x, bounds)
	return bounds
}

func (p *planner) prefixBounds(text, pattern *expr.Expr, syntax builtin.PatternSyntax) []*expr.Expr {
	const many = 1000 // keeps patterns with a prefix and without one apart
	hasPrefix, known := p.figure([]*expr.Expr{pattern}, many, func(v []types.Value) float64 { return float64(min(len(syntax.Prefix(v[0].Bytes)), 1)) })
	if known && hasPrefix == 0 {
		return nil
	}
	bound := func(op expr.Comparison, side int64) *expr.Expr {
		return expr.Compared(text, op, call(builtin.PrefixBound, text.Type, pattern, integer(int64(syntax)), integer(side)), expr.Order{})
	}
	return []*expr.Expr{bound(expr.GreaterOrEqual, -1), bound(expr.Less, 1)}
}

// foldedPrefixBounds is for LIKE of a caseless text, which is compared in lower case. Only the ASCII characters of a prefix count.
func foldedPrefixBounds(operand *expr.Expr, pattern []byte) []*expr.Expr {
	prefix := builtin.LikePattern.Prefix(pattern)
	if end := bytes.IndexFunc(prefix, func(r rune) bool { return r >= utf8.RuneSelf-1 }); end >= 0 {
		prefix = prefix[:end]
	}
	if prefix = bytes.ToLower(prefix); len(prefix) == 0 {
		return nil
	}
	bound := func(op expr.Comparison, value []byte) *expr.Expr {
		return expr.Compared(operand, op, text(string(value)).As(operand.Type), expr.OrderOf(operand.Type, types.Order{}))
	}
	return []*expr.Expr{bound(expr.GreaterOrEqual, prefix), bound(expr.Less, builtin.Successor(prefix))}
}

// networkOperands tells which operand of << and its kin is the network that contains the other.
var networkOperands = map[string]int{"network_sub": 1, "network_subeq": 1, "network_sup": 0, "network_supeq": 0}

func networkBounds(address, network *expr.Expr) []*expr.Expr {
	last := call("inet_set_masklen", types.InetOID, call("network_broadcast", types.InetOID, network), integer(-1))
	return []*expr.Expr{
		expr.Compared(address, expr.GreaterOrEqual, call("network_network", types.InetOID, network), expr.Order{}),
		expr.Compared(address, expr.LessOrEqual, last, expr.Order{}),
	}
}

func (p *planner) timeBounds(operand *expr.Expr, of types.OID, op expr.Comparison, value *expr.Expr, valueType types.OID) (bounds []*expr.Expr) {
	bound := func(op expr.Comparison, side int64) *expr.Expr {
		return expr.Compared(operand, op, call("pg_time_bound", of, value, integer(int64(valueType)), integer(int64(of)), integer(side)), expr.Order{})
	}
	if op != expr.Less {
		bounds = append(bounds, bound(expr.GreaterOrEqual, -1))
	}
	if op != expr.Greater {
		bounds = append(bounds, bound(expr.LessOrEqual, 1))
	}
	return bounds
}

// restrictionsOf returns those among some conditions, and those that follow from them.
func (p *planner) restrictionsOf(quals []*expr.Expr, own expr.Slots) (all []restriction) {
	for _, x := range quals {
		for _, y := range append(slices.Clip(p.boundsOf(x, own)), x) {
			if r, ok := restrictionOf(y, own); ok {
				all = slices.Insert(all, p.placeAmong(all, r, own), r)
			}
		}
	}
	return all
}

// placeAmong puts a bound before one of the same side that leaves more rows, since a search takes the first. All else comes last.
func (p *planner) placeAmong(earlier []restriction, r restriction, own expr.Slots) int {
	if side := r.op & expr.NotEqual; (side == expr.Less || side == expr.Greater) && len(earlier) <= comparedMax {
		for at, other := range earlier {
			if other.op&expr.NotEqual == side && r.isAbout(other) && p.share(r.qual, own) < p.share(other.qual, own) {
				return at
			}
		}
	}
	return len(earlier)
}
