package builtin

import (
	"bytes"

	"polyreme/pgsql/types"
)

// JSONTablePathsMax is how many paths a JSON_TABLE may have for its rows, the NESTED ones included.
const JSONTablePathsMax = (rowSetColumnsMax - 1) / 2

// JSONTable returns the function that makes the rows of a JSON_TABLE with so many paths. It takes the document, the variables of PASSING,
// the array of the paths, an array that has for each path the place of the one that it is nested in, and whether errors of the paths
// are raised. Its first column has the variables. Two more follow for each path: its item and the number of that item, or NULLs.
func JSONTable(paths int) *Function {
	return &Function{Name: "json_table", SQL: "sql_json_table($1,$2,$3,$4,$5)", Kind: 'f', Volatility: 'i', ReturnsSet: true, Columns: numbered("c", 1+2*paths)}
}

func registerJSONTable(r *registry) {
	r.supportSet("sql_json_table", 5, JSONTable(JSONTablePathsMax).Columns, jsonTable)
}

// jsonTableRows are the rows of a JSON_TABLE.
type jsonTableRows struct {
	env    *Env
	raises bool
	root   *jsonScan
	row    []types.Value
}

// jsonScan goes through the items of one path. An item has the rows of all nested paths, one path after the other. If those have none,
// it has one row by itself.
type jsonScan struct {
	path    types.Value
	columns []types.Value // its two of the row
	nested  []*jsonScan

	items  [][]byte
	number int  // of the current item, from 1
	child  int  // the nested path whose turn it is
	owes   bool // the current item has had no row yet
}

func jsonTable(e *Env, a []types.Value) (Rows, error) {
	paths, err := types.DecodeArray(bytes.Clone(a[2].Bytes))
	if err != nil {
		return nil, err
	}
	parents, err := types.DecodeArray(a[3].Bytes)
	if err != nil {
		return nil, err
	}
	t := &jsonTableRows{env: e, raises: a[4].Bool(), row: make([]types.Value, 1+2*len(paths.Elems))}
	scans := make([]jsonScan, len(paths.Elems))
	for i := range scans {
		if scans[i].path, scans[i].columns = paths.Elems[i], t.row[1+2*i:3+2*i]; i > 0 {
			parent := &scans[parents.Elems[i].Int64()]
			parent.nested = append(parent.nested, &scans[i])
		}
	}
	if t.root, t.row[0] = &scans[0], a[1].Clone(); a[0].IsNull() {
		return t, nil
	}
	return t, t.begin(t.root, a[0].Clone())
}

// Next implements Rows.
func (t *jsonTableRows) Next() ([]types.Value, error) {
	if more, err := t.advance(t.root); err != nil || !more {
		return nil, err
	}
	return t.row, nil
}

// begin finds the items of a scan in the item above it.
func (t *jsonTableRows) begin(s *jsonScan, above types.Value) error {
	r, p, err := t.env.beginPassing(above, s.path, t.row[0])
	if err != nil {
		return err
	}
	var to found
	if _, err = r.item(p.First, r.root, &to, r.lax); err != nil {
		to.values = nil
	}
	s.items, s.number, s.child, s.owes = to.values, 0, len(s.nested), false
	return plainly(err, !t.raises)
}

// advance puts the next row of a scan into its columns and those of the scans in it. After the last row they are NULL.
func (t *jsonTableRows) advance(s *jsonScan) (more bool, err error) {
	for {
		for ; s.number > 0 && s.child < len(s.nested); s.child++ {
			child := s.nested[s.child]
			if child.number == 0 {
				if err := t.begin(child, s.columns[0]); err != nil {
					return false, err
				}
			}
			if more, err := t.advance(child); err != nil || more {
				s.owes = false
				return more, err
			}
		}
		if s.owes {
			s.owes = false
			return true, nil
		} else if s.number == len(s.items) {
			s.items, s.number = nil, 0
			clear(s.columns)
			return false, nil
		}
		s.columns[0], s.columns[1] = types.TextBytes(asJSON(s.items[s.number])), types.IntValue(int64(s.number+1))
		s.number, s.child, s.owes = s.number+1, 0, true
	}
}
