package planner

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// The relations that have no input and read no table.

// oneRow is the one row of a query without FROM.
type oneRow struct{ properties }

func (*oneRow) plan(p *planner, req request) *path {
	t := &path{rows: 1, total: operatorCost, sorted: len(req.order), single: true}
	t.build = func(expr.Slots) *step {
		s := p.newStep("Result", t)
		s.node = &exec.Result{}
		return s
	}
	return t
}

// values is VALUES.
type values struct {
	properties
	slots []expr.Slot
	rows  []exec.ValuesRow // without their Values
	// computed has the rows that are not all constants, by their numbers.
	computed map[int][]*expr.Expr
	label    *label // nil unless the plan is explained
}

func (v *values) plan(p *planner, req request) *path {
	t := &path{rows: float64(len(v.rows)), total: float64(len(v.rows)) * rereadCost}
	t.build = func(expr.Slots) *step {
		s := p.newStep("Values Scan", t)
		node := &exec.ValuesScan{Slots: v.slots, Rows: v.rows}
		if len(v.computed) > 0 {
			node.Rows = slices.Clone(v.rows)
			for i := range node.Rows {
				node.Rows[i].Values = s.values(v.computed[i])
			}
		}
		s.sets(v.slots...)
		s.showScanOf(v.label)
		s.node = node
		return s
	}
	return p.filtered(t, req.quals, v.outputs)
}

// functions are some functions side by side, in FROM or in a select list.
type functions struct {
	properties
	calls        []setCall
	ordinality   expr.Slot
	alias        string
	label        *label          // nil unless the plan is explained and they are in FROM
	jsonTable    *tree.JSONTable // for which the only function stands, if the plan is explained; else nil
	declared     bool            // the schema has one of them
	inSelectList bool
	counter      expr.Slot // of the body that they are in, or Discard
}

// setCall is one of them. Without a routine its only argument is its only row.
type setCall struct {
	name    string
	routine *builtin.SetRoutine
	args    []*expr.Expr
	slots   []expr.Slot
	present expr.Slot // is NULL once it has ended before the others; or Discard
	// For EXPLAIN: what is printed as the call, and its function. Either may be nil.
	written *expr.Expr
	fn      *builtin.Function
}

// setRows is how many rows a function is taken to give where nothing tells.
const setRows = 100

func (p *planner) rowsOfCall(c *setCall) float64 {
	var count func([]types.Value) float64
	switch {
	case c.routine == nil:
		return 1
	case c.name == "generate_series" && len(c.args) >= 2:
		count = func(v []types.Value) float64 { return seriesLength(c.args[0].Type, v) }
	case c.name == "unnest" && len(c.args) > 0 && types.ElemOf(c.args[0].Type) != 0:
		count = func(v []types.Value) float64 { return float64(expr.ElementCount(v[0])) }
	default:
		return setRows
	}
	if rows, known := p.figure(c.args, 1, count); known {
		return max(rows, 1)
	} else if c.name == "unnest" {
		return unknownValues
	}
	return seriesRows
}

// seriesRows is how many rows generate_series is taken to give where its arguments do not tell. It is PostgreSQL's number.
const seriesRows = 1000

// seriesLength estimates how many values of a type generate_series gives for some arguments.
func seriesLength(oid types.OID, args []types.Value) float64 {
	if slices.ContainsFunc(args, types.Value.IsNull) {
		return 0
	}
	const dayMicros, monthDays = 86_400e6, 30
	numbers := [3]float64{2: 1} // the first value, the last one, and the step
	for i, v := range args[:min(len(args), len(numbers))] {
		switch isTime := oid == types.TimestampOID || oid == types.TimestamptzOID; {
		case oid == types.NumericOID:
			numbers[i] = types.NumericOf(v).Float64()
		case isTime && i == 2:
			step := types.IntervalOf(v)
			numbers[i] = (float64(step.Months)*monthDays+float64(step.Days))*dayMicros + float64(step.Micros)
		case isTime && (v.Int64() == types.TimestampMinusInfinity || v.Int64() == types.TimestampInfinity):
			return seriesRows
		default:
			numbers[i] = float64(v.Int64())
		}
	}
	steps := (numbers[1] - numbers[0]) / numbers[2]
	if math.IsNaN(steps) || math.IsInf(steps, 0) {
		return seriesRows
	}
	return min(math.Floor(steps)+1, rowsMax)
}

func (f *functions) plan(p *planner, req request) *path {
	t := &path{rows: 1, startup: 2 * rowCost}
	for i := range f.calls {
		t.rows, t.startup = max(t.rows, p.rowsOfCall(&f.calls[i])), t.startup+p.costOf(f.calls[i].args...)
	}
	if f.declared {
		t.startup += declaredCallCost
	}
	if t.total = t.startup + t.rows*rereadCost; len(req.order) > 0 && req.order[0].isAscending(f.ordinality) {
		t.sorted = len(req.order)
	}
	t.build = func(need expr.Slots) *step {
		s, node := p.newStep("Function Scan", t), &exec.RowsFrom{Ordinality: f.ordinality}
		for _, c := range f.calls {
			node.Inputs, node.Slots = append(node.Inputs, f.buildCall(s, &c, need)), append(node.Slots, append(slices.Clip(c.slots), c.present))
		}
		if s.node = node; len(f.calls) == 1 && !need.Has(f.ordinality) {
			s.node = node.Inputs[0]
		}
		s.reads, s.writes, s.volatile = s.reads.Union(f.outer), f.outputs.Intersect(need), f.volatile
		s.showCalls(f)
		return s
	}
	return p.filtered(t, req.quals, f.outputs)
}

// buildCall makes the scan of one function. In FROM a costly or a volatile one is not called again while its arguments have not changed.
func (f *functions) buildCall(s *step, c *setCall, need expr.Slots) exec.Node {
	slots := make([]expr.Slot, len(c.slots))
	for i, slot := range c.slots {
		if need.Has(slot) {
			slots[i] = slot
		}
	}
	scan := &exec.FunctionScan{Routine: c.routine, Args: s.values(c.args), Slots: slots, Present: c.present}
	if f.inSelectList {
		scan.Routine = c.routine.InSelectList()
	}
	if !f.declared && !f.volatile || f.inSelectList {
		return scan
	}
	reads := readsOf(c.args).Union(expr.SlotsOf(f.counter).Intersect(f.outer))
	return &exec.Materialize{Input: scan, Slots: slots, Dependence: exec.Dependence{Slots: reads.List(), Volatile: f.volatile && !s.p.settled(reads)}}
}

// isAscending tells whether the key is a slot that is never NULL, in ascending order.
func (k *sortKey) isAscending(slot expr.Slot) bool {
	return k.x.Kind == expr.Column && k.x.Slot == slot && (!k.desc || k.loose)
}
