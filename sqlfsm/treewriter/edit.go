package treewriter

import (
	"cmp"
	"errors"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// ErrTaken tells that another row has a key which an edit gives. The proposer has to make that edit again for the newest catalog.
var ErrTaken = pgerr.New(pgerr.UniqueViolation, "a key of a system catalog is taken")

// rowEditor applies one raftlog.OpEdit.
type rowEditor struct {
	*rowedit.Edit
	w     *Writer
	table *table
	rows  *sqlite.Editor
	// places has that of each parameter in a row.
	places []int
	search search
	// results has the first value of Set for each changed row.
	results []types.Value
}

// Edit applies a raftlog.OpEdit, and leaves the indexes complete. For each row that it has changed it returns the new value of the first column
// that it sets, or NULL. The Observer learns only of the single rows.
func (w *Writer) Edit(op *raftlog.Operation) (results []types.Value, err error) {
	if len(op.Params) != max(op.Sets, 1)*op.Edit.Width() {
		return nil, errMalformed
	}
	e := &rowEditor{Edit: op.Edit, w: w}
	err = w.editing(func() error {
		if err := e.bind(); err != nil {
			return err
		}
		defer w.forgetRow()
		if err := w.settle(); err != nil {
			return err
		}
		twins := len(w.twins)
		for params := range slices.Chunk(op.Params, e.Width()) {
			if err := e.apply(params); err != nil {
				return err
			}
		}
		if err := w.settle(); err != nil || len(w.twins) == twins {
			return err
		}
		return ErrTaken
	})
	if errors.Is(err, ErrRefused) { // The key is the rowid.
		err = ErrTaken
	}
	return e.results, err
}

func (e *rowEditor) bind() (err error) {
	if e.table, err = e.w.schema.table(e.Table); e.table == nil || err != nil {
		return cmp.Or(err, error(errMalformed))
	}
	var known bool
	if e.places, known = e.table.places(slices.Concat(e.Set, e.Where)); !known || e.table.RowID < 0 {
		return errMalformed
	}
	searched := e.places[len(e.Set):][:min(len(e.Where), rowedit.SearchedMax)]
	e.search = e.w.schema.newSearch(e.table, searched, make([]storage.Key, len(searched)))
	e.w.sizeRows(e.table)
	e.rows, err = e.w.trees.Open(&e.table.Tree)
	return err
}

// apply runs one set of parameters.
func (e *rowEditor) apply(params []types.Value) (err error) {
	if e.Action == rowedit.Insert && len(e.Where) == 0 {
		return e.insert(params)
	}
	if e.Rule == rowedit.Copy {
		if err := e.read(params[0].Int64(), errMalformed); err != nil {
			return err
		}
		params = append([]types.Value{e.w.old[e.places[0]].Clone()}, params[1:]...)
	}
	found, err := e.find(params[len(e.Set):])
	if err == nil && found == nil && (e.Action == rowedit.Insert || e.Action == rowedit.Put) {
		return e.insert(params)
	}
	for i := 0; err == nil && e.Action != rowedit.Insert && i < len(found); i++ {
		err = e.change(found[i], params)
	}
	return err
}

// find returns the rowids of the rows that have some values in the columns of Where.
func (e *rowEditor) find(wanted []types.Value) (found []int64, err error) {
	var candidates []int64
	tree := cmp.Or(e.search.tree, &e.table.Tree)
	if tree.Keys != nil {
		if err := e.w.settle(); err != nil {
			return nil, err
		}
	}
	err = e.w.eachWithKey(tree, e.w.pick(wanted, e.search.prefix), func(rowid int64) (bool, error) {
		candidates = append(candidates, rowid)
		return true, nil
	})
	for i := 0; err == nil && i < len(candidates); i++ {
		if err = e.read(candidates[i], sqlite.ErrLostRow); err == nil && slices.EqualFunc(e.w.pick(e.w.old, e.places[len(e.Set):]), wanted, types.Value.Identical) {
			found = append(found, candidates[i])
		}
	}
	return found, err
}

// read makes a row the Writer's old one, and leaves the cursor there. absent is the error if there is no such row.
func (e *rowEditor) read(rowid int64, absent error) error {
	if found, err := e.rows.FindRow(rowid); !found {
		return cmp.Or(err, absent)
	}
	return e.rows.ReadRow(e.table.DeclaredTable, e.w.old)
}

func (e *rowEditor) change(rowid int64, params []types.Value) error {
	if err := e.read(rowid, sqlite.ErrLostRow); err != nil {
		return err
	}
	row := &Change{Table: e.table.DeclaredTable, Old: e.w.old, OldRowID: rowid, NewRowID: rowid}
	if e.Action == rowedit.Delete {
		e.results = append(e.results, types.Value{})
		return e.w.storeRow(e.table, e.rows, row)
	}
	copy(e.w.new, row.Old)
	return e.store(row, params)
}

// insert numbers a row without a key as SQLite does.
func (e *rowEditor) insert(params []types.Value) error {
	last, err := lastRow(e.rows)
	if err != nil {
		return err
	}
	copy(e.w.new, e.table.Missing)
	e.w.new[e.table.RowID] = types.IntValue(last + 1)
	return e.store(&Change{Table: e.table.DeclaredTable}, params)
}

// store assigns the parameters to the Writer's new row, and writes that row.
func (e *rowEditor) store(row *Change, params []types.Value) error {
	row.New = e.w.new
	first, changes := e.Rule.Next(row.New[e.places[0]], params[0])
	if !changes {
		return nil
	}
	for i, place := range e.places {
		row.New[place] = params[i]
	}
	row.New[e.places[0]] = first
	for place, v := range row.New { // No node could load a catalog with such a value.
		if !e.table.Takes(place, v) && (row.Old == nil || slices.Contains(e.places, place)) {
			return pgerr.New(pgerr.InternalError, "a value does not fit column %s of %s", e.table.Columns[place], e.Table)
		}
	}
	if row.NewRowID = row.New[e.table.RowID].Int64(); row.Old == nil {
		row.OldRowID = row.NewRowID
	}
	if e.results = append(e.results, first); row.keeps(e.places) {
		return nil
	}
	return e.w.storeRow(e.table, e.rows, row)
}
