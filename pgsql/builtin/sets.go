package builtin

import (
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// registerSets puts the table-valued functions on a connection.
func registerSets(conn *sqlite.Conn, env *Env, sets []setEntry) error {
	names := make([]string, len(sets))
	for i := range sets {
		names[i] = sets[i].name
	}
	return conn.CreateTableFunctions(names, func(i int) sqlite.TableFunction { return sets[i].function(env) })
}

// function returns what SQLite calls on the connection of env.
func (s *setEntry) function(env *Env) sqlite.TableFunction {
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
	return f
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
