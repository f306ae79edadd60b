package sqlite

import (
	"strings"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// Short ways to run one statement

// Run runs a statement to its end.
func (c *Conn) Run(sql string, params ...types.Value) error {
	s, err := c.bound(sql, params)
	if err != nil {
		return err
	}
	defer s.Release()
	return s.Run()
}

// QueryRow returns the first row of a query, or nil if there is none.
func (c *Conn) QueryRow(sql string, params ...types.Value) ([]types.Value, error) {
	s, err := c.bound(sql, params)
	if err != nil {
		return nil, err
	}
	defer s.Release()
	return s.NextRow()
}

// QueryRows returns all rows of a query.
func (c *Conn) QueryRows(sql string, params ...types.Value) (rows [][]types.Value, err error) {
	s, err := c.bound(sql, params)
	if err != nil {
		return nil, err
	}
	defer s.Release()
	for {
		row, err := s.NextRow()
		if row == nil {
			return rows, err
		}
		rows = append(rows, row)
	}
}

// bound returns a statement that has its parameters.
func (c *Conn) bound(sql string, params []types.Value) (*Stmt, error) {
	s, err := c.Prepare(sql)
	if err != nil {
		return nil, err
	}
	if err := s.BindAll(params); err != nil {
		s.Release()
		return nil, err
	}
	return s, nil
}

// NextRow returns a copy of the next row, or nil if there is none.
func (s *Stmt) NextRow() ([]types.Value, error) {
	if row, err := s.Step(); err != nil || !row {
		return nil, err
	}
	values := make([]types.Value, s.ColumnCount())
	for i := range values {
		values[i] = s.Column(i).Clone()
	}
	return values, nil
}

// QueryText runs sql and returns its first column of its first row as text;
// "" without a row. It is meant for pragmas and tests.
func (c *Conn) QueryText(sql string) (string, error) {
	s, err := c.Prepare(sql)
	if err != nil {
		return "", err
	}
	defer s.Release()
	row, err := s.Step()
	if err != nil || !row {
		return "", err
	}
	return libc.GoString(lib.Xsqlite3_column_text(c.tls, s.p, 0)), nil
}

// QueryInt64 runs sql and returns its first column of its first row; 0 without
// a row.
func (c *Conn) QueryInt64(sql string) (int64, error) {
	s, err := c.Prepare(sql)
	if err != nil {
		return 0, err
	}
	defer s.Release()
	row, err := s.Step()
	if err != nil || !row {
		return 0, err
	}
	return lib.Xsqlite3_column_int64(c.tls, s.p, 0), nil
}

// Texts returns the texts of the first column of all rows.
func (s *Stmt) Texts() ([]string, error) {
	var names []string
	for {
		row, err := s.Step()
		if err != nil || !row {
			return names, err
		}
		names = append(names, string(s.ColumnBytes(0)))
	}
}

// Quote writes a name for SQL.
func Quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// QueryTexts returns the first column of a query that has one parameter.
func (c *Conn) QueryTexts(sql, param string) ([]string, error) {
	stmt, err := c.Prepare(sql)
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindString(1, param); err != nil {
		return nil, err
	}
	return stmt.Texts()
}

// ColumnNames returns the columns of a table in order.
func (c *Conn) ColumnNames(table string) ([]string, error) {
	return c.QueryTexts("SELECT name FROM pragma_table_info(?1) ORDER BY cid", table)
}
