package modify

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// taker is given rows, which are valid for the call.
type taker = func(row []types.Value) error

// arguments are the parameters of a formula on a frame.
func (r *run) arguments(f *plan.Formula, in frame) []types.Value {
	params := make([]types.Value, len(f.Params))
	for i, slot := range f.Params {
		params[i] = in[slot]
	}
	return params
}

func (r *run) portalOf(f *plan.Formula, in frame) *txn.Portal {
	return &txn.Portal{Plan: r.plan.OfPart(f.Part), Params: r.arguments(f, in)}
}

// first returns the first row of a formula on a frame, or nil if it has none.
func (r *run) first(f *plan.Formula, in frame) (row []types.Value, err error) {
	if f.Query != nil {
		return r.evaluate(f, in)
	}
	err = r.tx.Execute(r.ctx, r.portalOf(f, in), txn.Writing{}, keepFirst(&row))
	return row, err
}

func keepFirst(row *[]types.Value) taker {
	return func(values []types.Value) error {
		*row = append(make([]types.Value, 0, len(values)), values...)
		frame(*row).own()
		return txn.ErrEnough
	}
}

// evaluate is first for a formula that reads no table, and so needs no state of the transaction.
func (r *run) evaluate(f *plan.Formula, in frame) ([]types.Value, error) {
	if r.env == nil {
		r.env, r.formulas = r.tx.NewEnv(r.ctx, r.plan.Catalog), map[*plan.Formula]*exec.Run{}
	}
	running := r.formulas[f]
	if running == nil {
		running = f.Query.Start(nil, r.env, r.arguments(f, in))
		r.formulas[f], r.files = running, append(r.files, running)
	} else {
		running.Restart(r.arguments(f, in))
	}
	if more, err := running.Next(); !more {
		return nil, err
	}
	row := make(frame, f.Columns)
	for i := range row {
		row[i] = running.Column(i)
	}
	row.own()
	return row, nil
}

// value returns what a formula with one row and one column gives on a frame.
func (r *run) value(f *plan.Formula, in frame) (types.Value, error) {
	if f.Query == nil {
		row, err := r.first(f, in)
		if err != nil {
			return types.Value{}, err
		}
		return row[0], nil
	}
	r.args = r.args[:0]
	for _, slot := range f.Params {
		r.args = append(r.args, in[slot])
	}
	return f.Query.Function(r.tx.FormulaEnv(r.ctx, r.plan.Catalog), r.args)
}

// compute puts what a formula gives into its frame. There may be none.
func (r *run) compute(f *plan.Formula, in frame) error {
	if f == nil {
		return nil
	}
	row, err := r.first(f, in)
	if err == nil {
		in.take(f, row)
	}
	return err
}

// holds tells whether a condition is true of a frame. There may be none.
func (r *run) holds(f *plan.Formula, in frame) (bool, error) {
	if f == nil {
		return true, nil
	}
	v, err := r.value(f, in)
	return err == nil && !v.IsNull() && v.Bool(), err
}

// listShare is the part of polyreme.workspace_mem from which on the rows of a transition table go to a file.
const listShare = 8

// newRowList returns a list whose value queries can read.
func (r *run) newRowList() *builtin.RowSpool {
	list := builtin.NewRowSpool(r.tx.Space(), r.tx.Threshold(r.tx.Settings().WorkspaceBytes/listShare))
	r.files = append(r.files, list)
	return list
}
