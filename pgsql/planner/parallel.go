package planner

import (
	"math"
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/planner/explain"
)

// Parallel plans
//
// There is no search of their own. A path that reads a large table in sequence can be divided among workers, and so can the paths
// above it as long as they do something with each row by itself: filters, projections, Append, and joins that have it on their
// outer side. Whoever needs all rows of such a path puts a Gather on it if that costs less.

// division says how a path can be divided. It is immutable.
type division struct {
	scans    []*dividedScan
	pages    float64 // of those of their tables that have statistics
	shared   float64 // the part of the path's cost that is not divided: that of its hash tables
	settings *distribution.Parallel
}

// dividedScan is a Seq Scan whose table a Gather may cut into morsels.
type dividedScan struct {
	tree   *storage.Tree
	gather *exec.Gather // while the input of that is being built, and else nil
}

// The costs of parallel plans. PostgreSQL's settings scale them.
const (
	setupCostEach = 20.0 // for each unit of parallel_setup_cost
	tupleCostEach = 15.0 // and of parallel_tuple_cost
	// morselCost is the work that a morsel is meant to be: about two milliseconds.
	morselCost     = 50_000.0
	morselPagesMax = 256
	morselsMin     = 4 // for each worker, so that all end at about the same time
)

// division returns that of a Seq Scan, or nil. A small partition has one, since it may be a part of a large table.
func (c *scanCosting) division() *division {
	if !c.p.Parallel || c.p.Facts.Parallel.Workers == 0 || c.gone {
		return nil
	}
	d := division{settings: &c.p.Facts.Parallel}
	if c.p.statistics(c.table) != nil {
		d.pages = c.pages
	}
	if !d.large() && c.table == c.Relation {
		return nil
	}
	d.scans = []*dividedScan{{tree: c.tree}}
	return new(d)
}

// large tells whether the tables are known to be worth dividing. It takes nil.
func (d *division) large() bool {
	return d != nil && d.pages*pageBytes > float64(d.settings.TableBytesMin)
}

// building returns the Gather whose input is being built with the division, or nil. It takes nil.
func (d *division) building() *exec.Gather {
	if d == nil {
		return nil
	}
	return d.scans[0].gather
}

// sharing returns the division with more cost that is not divided. It takes nil.
func (d *division) sharing(cost float64) *division {
	if d == nil {
		return nil
	}
	return &division{d.scans, d.pages, d.shared + cost, d.settings}
}

// divisionOfAll returns that of an Append of some paths, or nil unless all can be divided.
func divisionOfAll(inputs []*path) *division {
	all := &division{}
	for _, in := range inputs {
		if in.division == nil || in.division.shared > 0 {
			return nil
		}
		all.scans, all.pages, all.settings = append(all.scans, in.division.scans...), all.pages+in.division.pages, in.division.settings
	}
	return all
}

// undivided returns a path that cannot be divided.
func undivided(t *path) *path {
	if t.division == nil {
		return t
	}
	whole := *t
	whole.division = nil
	return &whole
}

// readsOutside tells whether a relation, with some conditions on it, reads slots that others set. A worker would not have these.
func readsOutside(r relation, quals []*expr.Expr) bool {
	return !r.props().outer.Empty() || !readsOf(quals).Within(r.props().outputs)
}

// gathered returns a path with a Gather on it if that serves a request better. The result cannot be divided.
func (p *planner) gathered(t *path, req request) *path {
	if !t.division.large() {
		return undivided(t)
	}
	return req.cheaper(undivided(t), p.gather(t))
}

// morselPages returns how many pages each morsel of a path has.
func morselPages(t *path) float64 {
	d := t.division
	return math.Ceil(min(d.pages*morselCost/(t.total-d.shared+1), d.pages/float64(morselsMin*d.settings.Workers), morselPagesMax))
}

func morselsOf(t *path) float64 { return math.Ceil(t.division.pages / morselPages(t)) }

// gatheredCost returns the total cost of a path if workers may share it, without that of passing its rows on.
func (t *path) gatheredCost() float64 {
	if !t.division.large() {
		return t.total
	}
	return min(t.total, t.division.costOf(t.total))
}

// costOf returns what is left of a total cost when the workers share the part that is divided.
func (d *division) costOf(total float64) float64 {
	return d.settings.SetupCost*setupCostEach + d.shared + (total-d.shared)/float64(d.settings.Workers)
}

func (p *planner) gather(in *path) *path {
	d := in.division
	t := &path{rows: in.rows, total: d.costOf(in.total) + in.rows*d.settings.TupleCost*tupleCostEach, sorted: in.sorted}
	t.startup = min(t.total, d.costOf(d.shared)+(in.total-d.shared)/morselsOf(in))
	t.build = func(need expr.Slots) *step {
		s := p.newStep("Gather", t)
		p.query.Parallel = true
		node := &exec.Gather{
			Morsel: exec.Morsel{Table: p.newSlot(), First: p.newSlot(), Last: p.newSlot()}, Pages: int(morselPages(in)),
			Workers: d.settings.Workers, Counters: s.counters(),
		}
		for _, scan := range d.scans {
			scan.gather = node
		}
		input := in.build(need)
		for _, scan := range d.scans {
			scan.gather = nil
		}
		if node.Input, node.Slots, s.node = s.input(input), input.kept(need), node; s.shown != nil {
			s.shown.Details = append(s.shown.Details, explain.Field{Name: "Workers Planned", Value: d.settings.Workers})
		}
		return s
	}
	return t
}

// inStages returns the better of two paths of a group over a path of its input: that which aggregate makes, and one in which the
// workers aggregate each morsel first.
func (g *group) inStages(p *planner, in *path, aggregate func(*group, *path) *path) *path {
	whole := aggregate(g, p.gathered(in, request{}))
	if !in.division.large() || !g.outer.Empty() || slices.ContainsFunc(g.calls, func(c *aggregateCall) bool { return c.order != nil || !c.Combines() }) {
		return whole
	}
	partial, final := &group{keys: g.keys, stage: exec.PartialStage}, &group{keys: g.keys, stage: exec.FinalStage}
	for _, c := range g.calls {
		first := *c
		first.result = expr.ColumnAt(p.newSlot(), 0)
		partial.calls = append(partial.calls, &first)
		final.calls = append(final.calls, &aggregateCall{AggregateFunction: c.AggregateFunction, result: c.result, args: []*expr.Expr{first.result}})
	}
	t := aggregate(partial, in)
	t.division = in.division
	t.rows = min(in.rows, t.rows*morselsOf(t))
	return (&request{}).cheaper(whole, aggregate(final, p.gather(t)))
}
