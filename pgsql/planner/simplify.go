package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// simplified returns conditions that say the same as some others, and that indexes and joins can make more of.
func (p *planner) simplified(quals []*expr.Expr) (simpler []*expr.Expr) {
	for _, x := range quals {
		if x.Kind == expr.Compare && x.Args[0].Kind != expr.Column {
			x = withoutBooleanConstant(x)
		}
		if x.Kind != expr.Or && x.Kind != expr.Case && optionalValue(x) == nil {
			simpler = append(simpler, expr.Conjuncts(x)...)
			continue
		}
		parts, made := p.simpler[x]
		if !made {
			parts = factored(p.decided(x))
			p.noteSimpler(x, parts)
		}
		simpler = append(simpler, parts...)
	}
	return withoutRepeats(simpler)
}

func (p *planner) noteSimpler(x *expr.Expr, parts []*expr.Expr) {
	if p.simpler == nil {
		p.simpler = map[*expr.Expr][]*expr.Expr{}
	}
	p.simpler[x] = parts
}

// comparedMax bounds the lists of conditions in which each is compared with each.
const comparedMax = 100

func withoutRepeats(quals []*expr.Expr) []*expr.Expr {
	if len(quals) > comparedMax {
		return quals
	}
	kept := quals[:0]
	for _, x := range quals {
		if x.Volatile() || !hasSame(kept, x) {
			kept = append(kept, x)
		}
	}
	return kept
}

func hasSame(list []*expr.Expr, x *expr.Expr) bool {
	return slices.ContainsFunc(list, func(y *expr.Expr) bool { return expr.Same(x, y) })
}

// decided replaces the parts of an OR or a CASE that only test parameters by their outcome, as in "$1 IS NULL OR id = $1". The plan then
// holds for parameters with the same outcome.
func (p *planner) decided(x *expr.Expr) *expr.Expr {
	if x.Kind == expr.And || x.Kind == expr.Or {
		return expr.Replace(x, func(y *expr.Expr) *expr.Expr {
			if y == x {
				return nil
			}
			return p.decided(y)
		})
	}
	if x.Kind == expr.Case && len(x.Args) > 1 && x.Args[0].Invariant() {
		switch when := p.decided(x.Args[0]); {
		case when == expr.True:
			return p.decided(x.Args[1])
		case when == expr.False && len(x.Args) == 3:
			return p.decided(x.Args[2])
		case when == expr.False:
			return p.decided(expr.Node(expr.Case, x.Type, x.Args[2:]...))
		}
	}
	if given := optionalValue(x); given != nil && p.decided(expr.Node(expr.IsNull, types.BoolOID, given)) == expr.False {
		return expr.Compared(x.Args[0], x.Op, given, x.Order)
	}
	calls := func(y *expr.Expr) bool { return y.Kind == expr.Call || y.Kind == expr.Lookup }
	if !x.Invariant() || x.Kind == expr.Const || expr.Contains(x, calls) {
		return x
	}
	compute := valuesOf([]*expr.Expr{x})
	if compute == nil {
		return x
	}
	holds := func(values []types.Value) bool { return !values[0].IsNull() && values[0].Bool() }
	values, known := compute(p.Facts)
	if !known {
		return x
	}
	outcome := holds(values)
	p.assume(func(f *distribution.Facts) bool {
		values, known := compute(f)
		return known && holds(values) == outcome
	})
	if outcome {
		return expr.True
	}
	return expr.False
}

// optionalValue returns the parameter or constant of a condition such as "id = coalesce($1, id)", or nil.
func optionalValue(x *expr.Expr) *expr.Expr {
	if x.Kind != expr.Compare || x.Args[1].Kind != expr.Coalesce || !x.Args[1].Args[0].Invariant() || x.Invariant() {
		return nil
	}
	return x.Args[1].Args[0]
}

// factored takes the conditions that all arms of an OR have in common out of it.
func factored(x *expr.Expr) []*expr.Expr {
	if x.Kind != expr.Or || x.Volatile() || len(expr.Conjuncts(x.Args[0])) > comparedMax {
		return expr.Conjuncts(x)
	}
	common, _ := split(expr.Conjuncts(x.Args[0]), func(part *expr.Expr) bool {
		return !slices.ContainsFunc(x.Args[1:], func(arm *expr.Expr) bool { return !hasSame(expr.Conjuncts(arm), part) })
	})
	if common == nil {
		return []*expr.Expr{x}
	}
	arms := make([]*expr.Expr, len(x.Args))
	for i, arm := range x.Args {
		_, rest := split(expr.Conjuncts(arm), func(part *expr.Expr) bool { return hasSame(common, part) })
		arms[i] = expr.All(rest...)
	}
	return append(common, expr.Conjuncts(expr.Any(arms...))...)
}

// restrictedBy returns what an OR over several relations says of the one with some slots alone, or nil. others has the slots of
// the others.
func (p *planner) restrictedBy(x *expr.Expr, own, others expr.Slots) *expr.Expr {
	if x.Kind != expr.Or || x.Volatile() || x.Costly() {
		return nil
	}
	arms := make([]*expr.Expr, len(x.Args))
	for i, arm := range x.Args {
		parts, _ := split(expr.Conjuncts(arm), func(y *expr.Expr) bool {
			return y.Reads().Meets(own) && !y.Reads().Meets(others) && p.cannotFail(y, own) // so it raises no error that the OR would not
		})
		if parts == nil {
			return nil
		}
		arms[i] = expr.All(parts...)
	}
	return expr.Any(arms...)
}

// implied tells whether a predicate holds for all rows that meet some conditions. If that depends on the values of
// parameters, the plan holds for those with the same answer.
func (p *planner) implied(predicate, quals []*expr.Expr) bool {
	answer := func(params []types.Value) bool {
		given := make([]*expr.Expr, len(quals))
		for i, x := range quals {
			given[i] = withValues(x, params)
		}
		return !slices.ContainsFunc(predicate, func(needed *expr.Expr) bool { return !implies(expr.All(given...), withValues(needed, nil)) })
	}
	if answer(nil) {
		return true
	}
	about := readsOf(predicate)
	if !slices.ContainsFunc(quals, func(x *expr.Expr) bool { return x.Reads().Meets(about) && hasParameter(x) }) {
		return false
	}
	outcome := answer(p.Facts.Params)
	p.assume(func(f *distribution.Facts) bool { return answer(f.Params) == outcome })
	return outcome
}

// withValues returns a condition with constants for the parameters that are given, and with one spelling for each test of a boolean.
func withValues(x *expr.Expr, params []types.Value) *expr.Expr {
	x = expr.Replace(x, func(y *expr.Expr) *expr.Expr {
		if y.Kind == expr.Param && y.Number <= len(params) {
			return expr.Constant(params[y.Number-1], y.Type)
		}
		return nil
	})
	if x.Kind == expr.Compare && x.Args[0].Kind == expr.Const {
		x = expr.Compared(x.Args[1], x.Op.Mirrored(), x.Args[0], x.Order)
	}
	return withoutBooleanConstant(x)
}

// withoutConstants returns the outcome of a comparison of two constants that are not NULL, and any other condition as it is. Such
// a one is left where a condition reaches a branch of a UNION that has a constant for the column.
func withoutConstants(x *expr.Expr) *expr.Expr {
	if x.Kind != expr.Compare || slices.ContainsFunc(x.Args, func(arg *expr.Expr) bool { return arg.Kind != expr.Const || arg.Value.IsNull() }) {
		return x
	}
	return expr.Constant(types.BoolValue(x.Op.Holds(x.Order.Compare(&x.Args[0].Value, &x.Args[1].Value))), types.BoolOID)
}

// withoutBooleanConstant turns a condition such as "x = false" into "NOT x".
func withoutBooleanConstant(x *expr.Expr) *expr.Expr {
	if x.Kind != expr.Compare || x.Args[1].Type != types.BoolOID || x.Args[1].Kind != expr.Const || x.Args[1].Value.IsNull() {
		return x
	}
	switch value := x.Args[1].Value.Bool(); {
	case x.Op == expr.NotEqual && value, (x.Op == expr.Equal || x.Op == expr.NotDistinct) && !value:
		return expr.Negated(x.Args[0])
	case x.Op == expr.NotEqual, x.Op == expr.Equal, x.Op == expr.NotDistinct:
		return x.Args[0]
	}
	return x
}

// implies tells whether one condition is sure to hold where another does. It knows the usual cases only.
func implies(given, needed *expr.Expr) bool {
	switch {
	case expr.Same(given, needed):
		return true
	case needed.Kind == expr.And:
		return !slices.ContainsFunc(needed.Args, func(part *expr.Expr) bool { return !implies(given, part) })
	case given.Kind == expr.And && slices.ContainsFunc(given.Args, func(part *expr.Expr) bool { return implies(part, needed) }):
		return true
	case given.Kind == expr.Or:
		return !slices.ContainsFunc(given.Args, func(arm *expr.Expr) bool { return !implies(arm, needed) })
	case needed.Kind == expr.Or:
		return slices.ContainsFunc(needed.Args, func(arm *expr.Expr) bool { return implies(given, arm) })
	case needed.Kind == expr.Not && needed.Args[0].Kind == expr.IsNull && needed.Args[0].Args[0].Kind == expr.Column:
		return expr.Rejects(given, needed.Reads())
	}
	has, ok := restrictionOf(given, needed.Reads())
	wants, wanted := restrictionOf(needed, needed.Reads())
	if !ok || !wanted || !has.constant() || !expr.Same(has.operand, wants.operand) {
		return false
	}
	if wants.op == expr.Distinct && wants.values[0] == expr.Null {
		return true
	}
	if !wants.constant() || wants.row != nil || has.order.Collation != wants.order.Collation {
		return false
	}
	return !slices.ContainsFunc(has.values, func(a *expr.Expr) bool {
		return !slices.ContainsFunc(wants.values, func(b *expr.Expr) bool { return follows(has.op, wants.op, wants.order.Compare(&a.Value, &b.Value)) })
	})
}

// constant tells whether the restriction compares with constants that are not NULL, and is not true for NULL.
func (r *restriction) constant() bool {
	return r.array == nil && r.op != expr.Distinct && !slices.ContainsFunc(r.values, func(v *expr.Expr) bool { return v.Kind != expr.Const || v.Value.IsNull() })
}

// follows tells whether "x wanted b" follows from "x given a", where a and b compare as order says.
func follows(given, wanted expr.Comparison, order int) bool {
	const all = expr.Less | expr.Equal | expr.Greater
	var possible expr.Comparison // how x may compare with b
	switch given &= all; {
	case order == 0:
		possible = given
	case order < 0 && given&expr.Greater == 0:
		possible = expr.Less
	case order > 0 && given&expr.Less == 0:
		possible = expr.Greater
	default:
		possible = all
	}
	return possible&^wanted == 0
}
