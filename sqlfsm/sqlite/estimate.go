package sqlite

import (
	"slices"

	"polyreme/pgsql/types"
)

// Estimate replaces what the planner knows of some tables: rows has the three columns of sqlite_stat1 for each, and
// for their indexes. It is a change of their definitions, so that all connections learn of it.
//
// What a connection has in memory then depends on the file alone, not on how it got there, provided that each table has a
// row without an index, and none says less than RowsMin.
func (c *Conn) Estimate(rows []string) error {
	return c.schema.redefine(func() error {
		tables := map[string]bool{}
		for row := range slices.Chunk(rows, 3) {
			tables[row[0]] = true
			c.schema.alters(row[0])
		}
		if err := c.Exec("ANALYZE sqlite_schema"); err != nil {
			return err
		} // makes sqlite_stat1
		cookie, err := c.schema.write("DELETE FROM sqlite_stat1 WHERE tbl IN (" + nameList(tables) + ")")
		if err == nil {
			err = c.insertEstimates(cookie, rows)
		}
		if err != nil {
			return err
		}
		return c.schema.parseAgain(tables, cookie)
	})
}

// RowsMin is what SQLite raises the estimate of a table to when it meets an index that has none.
const RowsMin = 1000

func (c *Conn) insertEstimates(cookie uint32, rows []string) error {
	c.schema.parsed().Fschema_cookie = int32(cookie) // or the statement would parse all
	s, err := c.Prepare("INSERT INTO sqlite_stat1 VALUES (?1, nullif(?2, ''), ?3)")
	if err != nil {
		return err
	}
	defer s.Close()
	for i := 0; i < len(rows) && err == nil; i++ {
		if err = s.Bind(i%3+1, types.TextValue(rows[i])); err == nil && i%3 == 2 {
			err = s.Run()
		}
	}
	return err
}
