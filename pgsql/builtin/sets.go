package builtin

import (
	"fmt"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// registerSets puts the table-valued functions on a connection.
func registerSets(conn *sqlite.Conn, env *Env, sets []setEntry) error {
	for i := range sets {
		s := &sets[i]
		f := sqlite.TableFunction{Columns: s.columns}
		for n := range s.args {
			f.Args = append(f.Args, "a"+strconv.Itoa(n+1))
		}
		f.Rows = func(args []types.Value) (sqlite.RowIterator, error) {
			if s.strict && anyNull(args) {
				return &rowIterator{}, nil
			}
			rows, err := s.start(env, args)
			if err != nil {
				return nil, err
			}
			if own, ok := rows.(sqlite.Identified); ok {
				return &identifiedRows{rowIterator{rows: rows}, own}, nil
			}
			return &rowIterator{rows: rows}, nil
		}
		if err := conn.CreateTableFunction(s.name, f); err != nil {
			return fmt.Errorf("register table function %s: %w", s.name, err)
		}
	}
	return nil
}

// rowIterator adapts Rows to SQLite; without rows it is empty.
type rowIterator struct {
	rows Rows
	row  []types.Value
}

type identifiedRows struct {
	rowIterator
	sqlite.Identified
}

// Next implements sqlite.RowIterator.
func (r *rowIterator) Next() (bool, error) {
	if r.rows == nil {
		return false, nil
	}
	var err error
	r.row, err = r.rows.Next()
	return r.row != nil, err
}

// Column implements sqlite.RowIterator.
func (r *rowIterator) Column(i int) types.Value {
	if i >= len(r.row) { // for an automatic index SQLite asks for all columns from the 64th on, if it needs one of them
		return types.Value{}
	}
	return r.row[i]
}

// Close implements sqlite.RowIterator.
func (r *rowIterator) Close() {
	if kept, ok := r.rows.(KeptRows); ok {
		kept.Drop()
	}
	r.rows, r.row = nil, nil
}
