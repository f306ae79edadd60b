package tree

import "slices"

// The set-returning functions of a select list are the calls of the entry Query.Sets, numbered from 0. The arguments of
// a call may read the columns of earlier calls.

// SetColumns returns which columns of Sets a call gives: those from one up to another.
func (q *Query) SetColumns(call int) (from, to int) {
	if call+1 < len(q.SetStart) {
		return q.SetStart[call], q.SetStart[call+1]
	}
	return q.SetStart[call], len(q.Sets.Columns)
}

// SetCallsIn returns the calls whose results some expressions need, also as arguments of other calls, in ascending order.
func (q *Query) SetCallsIn(xs ...Expr) (calls []int) {
	if q.Sets == nil {
		return nil
	}
	walkAll(xs, func(x Expr) bool {
		if v, ok := x.(*Var); ok && v.Entry == q.Sets {
			after, _ := slices.BinarySearch(q.SetStart, v.Col+1)
			calls = append(append(calls, q.InnerSetCalls(after-1)...), after-1)
		}
		return true
	})
	slices.Sort(calls)
	return slices.Compact(calls)
}

// InnerSetCalls returns the calls that the arguments of a call need.
func (q *Query) InnerSetCalls(call int) []int {
	if q.Sets.Kind == KeptEntry {
		return nil
	}
	return q.SetCallsIn(q.Sets.Function.Calls[call])
}

// SetCallsAfterGrouping returns the calls that GROUP BY does not need. They are computed for the groups.
func (q *Query) SetCallsAfterGrouping() (calls []int) {
	before := q.SetCallsIn(q.Group...)
	for call := range q.SetStart {
		if !slices.Contains(before, call) {
			calls = append(calls, call)
		}
	}
	return calls
}

// GroupsBySet tells whether GROUP BY reads a set-returning function.
func GroupsBySet(q *Query) bool { return q.SetCallsIn(q.Group...) != nil }
