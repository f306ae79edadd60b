package plans

import (
	"slices"

	"polyreme/pgsql/plan/emit"
)

// AsRun returns the plan for DDL that has run, and has to do the same when it is planned again.
func (p *Plan) AsRun() *Plan {
	if p.Ran != nil {
		return p
	}
	next := *p
	next.Ran = p
	return &next
}

// StoresAs tells whether a new plan of DDL gives the rows of tables the same values as an earlier one. It does not if others have replaced a function
// that computes them.
func (p *Plan) StoresAs(was *Plan) bool {
	if (p.Fill == nil) != (was.Fill == nil) || len(p.Calls) != len(was.Calls) {
		return false
	}
	for place, op := range was.Ops {
		if stores := op.Step == emit.FillColumn || op.Verb != 0 && op.Builds != ""; !stores {
			continue
		}
		candidates := p.Ops
		if was.Volatile { // Random values depend on the place of their operation.
			candidates = p.Ops[min(place, len(p.Ops)):min(place+1, len(p.Ops))]
		}
		if !slices.ContainsFunc(candidates, func(other emit.Op) bool { return other.SQL == op.SQL }) {
			return false
		}
	}
	return true
}
