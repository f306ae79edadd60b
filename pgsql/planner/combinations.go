package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// Estimates by the most common combinations of values. A condition is tested on each of these, and only for the other rows are the
// keys taken to be independent.

// tested returns the keys that a condition compares with values. ok is false if it does anything else: no function is given the values of the statistics.
func (s *extended) tested(x *expr.Expr, bound expr.Slots) (keys distribution.KeySet, ok bool) {
	if k := s.place(x); k >= 0 {
		return 1 << k, true
	} else if x.Volatile() || x.Costly() || x.Reads().Within(bound) {
		return 0, !x.Volatile() && !x.Costly()
	}
	switch x.Kind {
	case expr.AnyElement, expr.Let:
		bound = bound.Union(expr.SlotsOf(x.Slot))
	case expr.And, expr.Or, expr.Not, expr.IsNull, expr.Compare, expr.In, expr.InArray:
	default:
		return 0, false
	}
	for _, arg := range x.Args {
		more, ok := s.tested(arg, bound)
		if keys |= more; !ok {
			return 0, false
		}
	}
	return keys, true
}

// bestCombinations returns the statistics whose common combinations tell of the most keys of some conditions, at least two. It
// returns the conditions that they tell of, and the others.
func (p *planner) bestCombinations(quals []*expr.Expr) (best *extended, covered, rest []*expr.Expr) {
	most := 2
	for _, s := range p.extendedOf(quals...) {
		var keys distribution.KeySet
		var in, out []*expr.Expr
		for _, x := range quals {
			if more, ok := s.tested(x, expr.Slots{}); ok && more != 0 {
				keys, in = keys|more, append(in, x)
			} else {
				out = append(out, x)
			}
		}
		if s.found.Common != nil && (keys.Len() > most || keys.Len() == most && (best == nil || len(s.found.Keys) < len(best.found.Keys))) {
			best, covered, rest, most = s, in, out, keys.Len()
		}
	}
	return best, covered, rest
}

// combinedShare estimates the share of the rows that meet those of some conditions of which common combinations tell. It returns the others.
func (p *planner) combinedShare(quals []*expr.Expr, own expr.Slots) (share float64, rest []*expr.Expr) {
	for share = 1; len(quals) > 1; {
		s, covered, rest := p.bestCombinations(quals)
		if s == nil {
			break
		}
		share, quals = share*p.byCombinations(s, covered, p.plainly(func() float64 { return p.independentShare(covered, own) })), rest
	}
	return share, quals
}

// combinedAlternatives is combinedShare for the arms of an OR. It returns the share of the rows that meet none.
func (p *planner) combinedAlternatives(arms []*expr.Expr, own expr.Slots) (none float64, rest []*expr.Expr) {
	for none = 1; ; {
		s, covered, rest := p.bestCombinations(arms)
		if s == nil {
			return none, arms
		}
		var share, plain float64 // of the arms so far
		for i, arm := range covered {
			alone := p.plainly(func() float64 { return p.share(arm, own) })
			if keys, _ := s.tested(arm, expr.Slots{}); keys.Len() > 1 {
				share += p.byCombinations(s, covered[i:i+1], alone)
			} else {
				share += alone
			}
			if i > 0 {
				share -= p.byCombinations(s, []*expr.Expr{arm, expr.Any(covered[:i]...)}, plain*alone)
			}
			share, plain = min(max(share, 0), 1), plain+alone-plain*alone
		}
		none, arms = none*(1-share), rest
	}
}

// plainly computes an estimate without the statistics of combinations.
func (p *planner) plainly(estimate func() float64) float64 {
	defer func(was bool) { p.plain = was }(p.plain)
	p.plain = true
	return estimate()
}

// combinedEstimate is a result of byCombinations. Each is computed once, because it may be checked again for every run of the plan.
type combinedEstimate struct {
	of    *extended
	quals []*expr.Expr
	share float64
}

// byCombinations corrects the share that some conditions would have if their keys were independent.
func (p *planner) byCombinations(s *extended, quals []*expr.Expr, plain float64) float64 {
	for _, known := range p.combined {
		if known.of == s && slices.EqualFunc(known.quals, quals, expr.Same) {
			return known.share
		}
	}
	var compiler expr.Compiler
	compiler.NewSlots(int(p.compiler.NewSlots(0)))
	first, given := compiler.NewSlots(len(s.found.Keys)), []*expr.Expr(nil)
	test := compiler.Eval(expr.Replace(expr.All(quals...), func(x *expr.Expr) *expr.Expr {
		if k := s.place(x); k >= 0 {
			return expr.ColumnAt(first+expr.Slot(k), x.Type)
		} else if x.Invariant() && x.Kind != expr.Const {
			given = append(given, x)
			return expr.New(expr.Expr{Kind: expr.Param, Type: x.Type, Number: len(given)})
		}
		return nil
	}))
	rows, _ := p.sizeOf(p.sampledFor(readsOf(quals).List()[0]).table)
	layout, common := compiler.Layout, s.found.Common
	share, known := p.figure(given, rows, func(values []types.Value) (share float64) {
		defer func() {
			if expr.ErrorOf(recover()) != nil {
				share = plain
			}
		}()
		var frame expr.Frame
		frame.Init(layout, estimateEnv(nil), values)
		base, all := 0.0, 0.0
		for _, c := range common {
			copy(frame.Slots[first:], c.Values)
			if all += c.Frequency; test(&frame).Bool() {
				share, base = share+c.Frequency, base+c.Base
			}
		}
		return share + max(min(plain-base, 1-all), 0)
	})
	if !known {
		share = plain
	}
	p.combined = append(p.combined, combinedEstimate{s, quals, share})
	return share
}
