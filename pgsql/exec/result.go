package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
)

// Result gives one row without columns, or with Empty none.
type Result struct{ Empty bool }

type result struct{ empty, given bool }

func (n *Result) open(*Run) iterator { return &result{empty: n.Empty} }

func (it *result) rewind() { it.given = it.empty }

func (it *result) next() (more bool) {
	more, it.given = !it.given, true
	return more
}

// Gate gives the rows of its input if a condition holds that does not depend on them. That is PostgreSQL's One-Time Filter.
type Gate struct {
	Input Node
	If    expr.Test
}

type gate struct {
	*Gate
	r     *Run
	input iterator
	holds bool
}

func (n *Gate) open(r *Run) iterator { return &gate{Gate: n, r: r, input: n.Input.open(r)} }

func (it *gate) rewind() {
	if it.holds = it.r.passes(it.If); it.holds {
		it.input.rewind()
	}
}

func (it *gate) next() bool { return it.holds && it.input.next() }

// Filter gives the rows of its input for which a condition holds.
type Filter struct {
	Input Node
	If    expr.Test
}

type filter struct {
	iterator
	r    *Run
	test expr.Test
}

func (n *Filter) open(r *Run) iterator { return &filter{n.Input.open(r), r, n.If} }

func (it *filter) next() bool {
	for it.iterator.next() {
		if it.test(&it.r.Frame) {
			return true
		}
	}
	return false
}

// Assignment computes the value of a slot.
type Assignment struct {
	Slot  expr.Slot
	Value expr.Eval
}

func (r *Run) assign(list []Assignment) {
	for i := range list {
		r.Slots[list[i].Slot].Assign(list[i].Value(&r.Frame))
	}
}

// Project computes values for each row of its input, in their order.
type Project struct {
	Input  Node
	Values []Assignment
}

type project struct {
	iterator
	r      *Run
	values []Assignment
}

func (n *Project) open(r *Run) iterator { return &project{n.Input.open(r), r, n.Values} }

func (it *project) next() bool {
	if !it.iterator.next() {
		return false
	}
	it.r.assign(it.values)
	return true
}

// ValuesScan gives the rows of VALUES.
type ValuesScan struct {
	Slots []expr.Slot
	Rows  []ValuesRow
}

// ValuesRow is a row of VALUES. One of constants is only a record, since a statement may have millions.
type ValuesRow struct {
	Record []byte
	Values []expr.Eval
}

type valuesScan struct {
	*ValuesScan
	r  *Run
	at int
}

func (n *ValuesScan) open(r *Run) iterator { return &valuesScan{ValuesScan: n, r: r} }

func (it *valuesScan) rewind() { it.at = 0 }

func (it *valuesScan) next() bool {
	if it.at == len(it.Rows) {
		return false
	}
	it.r.Charge(rowWork)
	row := &it.Rows[it.at]
	if row.Record != nil {
		rowstore.Cut(row.Record, it.r.Slots, it.Slots)
	}
	for i, value := range row.Values {
		it.r.Slots[it.Slots[i]].Assign(value(&it.r.Frame))
	}
	it.at++
	return true
}
