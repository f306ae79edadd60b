package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// This file finds the partitions and the children of a table that may have rows for some conditions. The conditions on partition
// keys become boxes (partition.go), with the constants when the query is planned, and with all values each time that it runs.

// pruning says which inputs of an appended relation may have rows.
type pruning struct {
	of      *partitioning
	numbers []int     // of those that constants do not rule out
	tests   []keyTest // nil unless they rule out more when their values are known
	share   float64   // of those inputs that is expected to be left then
}

// keyTest is a condition on partition keys. It is a restriction of one key, or else the OR of some lists of tests that all have to hold.
type keyTest struct {
	*restriction
	key  int
	arms [][]keyTest
}

// valuesFunc returns the values of a restriction, if they are known.
type valuesFunc func(*restriction) (values []types.Value, known bool)

func (r *appended) prune(p *planner, quals []*expr.Expr) pruning {
	pruned := pruning{of: r.partitions, share: 1}
	if r.partitions == nil || len(quals) == 0 {
		for n := range r.inputs {
			if r.children == nil || !p.excludes(r.children[n], quals) {
				pruned.numbers = append(pruned.numbers, n)
			}
		}
		return pruned
	}
	r.partitions.prepare(p)
	tests := r.partitions.testsOf(p, quals, r.outputs)
	pruned.numbers = r.partitions.survivors(tests, constantValues, nil)
	count := float64(max(len(pruned.numbers), 1))
	eachRestriction(tests, func(s *restriction) {
		if isConstant(s) {
			return
		}
		if pruned.tests, pruned.share = tests, min(pruned.share, max(inequalShare, 1/count)); s.equates() {
			pruned.share = 1 / count
		}
	})
	return pruned
}

// excludes tells whether a CHECK constraint of a table is false for all rows that meet some conditions.
func (p *planner) excludes(child *child, quals []*expr.Expr) bool {
	if len(quals) == 0 {
		return false
	}
	if !child.bound {
		child.bound = true
		for _, c := range child.table.Constraints {
			if c.Kind != catalog.Check || !c.Validated || len(catalog.UsedFunctions(c.Expr)) > 0 {
				continue
			}
			// A function may have given another result when the row was checked.
			if x := p.bindStored(&child.scan, c.Expr); x != nil && expr.Leakproof(x, x.Reads()) && !expr.Contains(x, isCall) {
				child.violations = append(child.violations, expr.Negated(x))
			}
		}
	}
	return slices.ContainsFunc(child.violations, func(x *expr.Expr) bool { return p.implied([]*expr.Expr{x}, quals) })
}

func isCall(x *expr.Expr) bool { return x.Kind == expr.Call || x.Kind == expr.Lookup }

// child is a table that others inherit from, or one of these.
type child struct {
	scan
	violations []*expr.Expr // conditions that its constraints let no row meet
	bound      bool         // the constraints have been analyzed
}

// testsOf returns what some conditions say about the keys. own are the slots of the table.
func (t *partitioning) testsOf(p *planner, quals []*expr.Expr, own expr.Slots) (tests []keyTest) {
	for _, x := range quals {
		if x.Kind == expr.Or {
			var or keyTest
			for _, arm := range x.Args {
				or.arms = append(or.arms, t.testsOf(p, expr.Conjuncts(arm), own))
			}
			if !slices.ContainsFunc(or.arms, func(arm []keyTest) bool { return arm == nil }) {
				tests = append(tests, or)
			}
			continue
		}
		restrictions := p.restrictionsOf([]*expr.Expr{x}, own)
		if x.Kind == expr.Not && x.Args[0].Kind == expr.In && len(x.Args[0].Args) <= comparedMax {
			in := x.Args[0]
			for _, value := range in.Args[1:] {
				restrictions = append(restrictions, p.restrictionsOf([]*expr.Expr{expr.Compared(in.Args[0], expr.NotEqual, value, in.Order)}, own)...)
			}
		}
		for i := range restrictions {
			for n := range t.keys {
				if t.keys[n].serves(&restrictions[i]) {
					tests = append(tests, keyTest{restriction: &restrictions[i], key: n})
				}
			}
		}
	}
	return tests
}

func eachRestriction(tests []keyTest, visit func(*restriction)) {
	for _, test := range tests {
		if test.restriction != nil {
			visit(test.restriction)
		}
		for _, arm := range test.arms {
			eachRestriction(arm, visit)
		}
	}
}

// operands returns the values of the restriction, or its array.
func (r *restriction) operands() []*expr.Expr {
	if r.array != nil {
		return []*expr.Expr{r.array}
	}
	return r.values
}

// elements returns what the restriction compares with, for the values of its operands.
func (r *restriction) elements(operands []types.Value) []types.Value {
	if r.array != nil {
		return expr.Elements(nil, operands[0])
	}
	return operands
}

func isConstant(r *restriction) bool {
	return !slices.ContainsFunc(r.operands(), func(x *expr.Expr) bool { return x.Kind != expr.Const })
}

func constantValues(r *restriction) (values []types.Value, known bool) {
	if !isConstant(r) {
		return nil, false
	}
	for _, x := range r.operands() {
		values = append(values, x.Value)
	}
	return r.elements(values), true
}

// compile returns exec.Append.Prune for a step, or nil.
func (pruned *pruning) compile(s *step) func(*expr.Frame, []int) []int {
	if pruned.tests == nil {
		return nil
	}
	of, tests := pruned.of, pruned.tests
	places, evals := map[int]int{}, map[*restriction][]expr.Eval{}
	for place, n := range pruned.numbers {
		places[n] = place
	}
	eachRestriction(tests, func(r *restriction) { evals[r] = s.evals(r.operands()) })
	return func(f *expr.Frame, numbers []int) []int {
		numbers = of.survivors(tests, func(r *restriction) (values []types.Value, known bool) {
			for _, value := range evals[r] {
				values = append(values, *value(f))
			}
			values = r.elements(values)
			f.Charge(20 * len(places) * len(values))
			return values, true
		}, numbers)
		kept := numbers[:0]
		for _, n := range numbers {
			if place, there := places[n]; there {
				kept = append(kept, place)
			}
		}
		slices.Sort(kept) // the inputs may be in descending order
		return kept
	}
}

// survivors appends the inputs that may have rows for all of some tests.
func (t *partitioning) survivors(tests []keyTest, values valuesFunc, numbers []int) []int {
	boxes, apart := t.boxesOf(tests, values)
	numbers = t.within(t.root, boxes, numbers)
	for _, boxes := range apart {
		also := t.within(t.root, boxes, nil)
		numbers = slices.DeleteFunc(numbers, func(n int) bool { _, found := slices.BinarySearch(also, n); return !found })
	}
	return numbers
}

// boxesMax bounds how many boxes two lists are multiplied out to.
const boxesMax = 256

// boxesOf returns boxes that have all rows which meet some tests. These rows are also in a box of each list in apart.
func (t *partitioning) boxesOf(tests []keyTest, values valuesFunc) (boxes []box, apart [][]box) {
	boxes = []box{make(box, len(t.keys))}
	for _, test := range tests {
		var own []box
		for _, arm := range test.arms {
			some, _ := t.boxesOf(arm, values)
			own = append(own, some...)
		}
		if test.restriction != nil {
			list, known := values(test.restriction)
			if !known {
				continue
			}
			for _, s := range t.keys[test.key].spansOf(test.op, list) {
				own = append(own, make(box, len(t.keys)))
				own[len(own)-1][test.key] = s
			}
		}
		if min(len(boxes), len(own)) > 1 && len(boxes)*len(own) > boxesMax {
			apart = append(apart, own)
		} else {
			boxes = t.intersections(boxes, own)
		}
	}
	return boxes, apart
}
