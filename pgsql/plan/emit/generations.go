package emit

import (
	"strconv"

	"polyreme/pgsql/plan/tree"
)

// SQLite runs the recursive term of a query for one row at a time, and only if it is a plain SELECT that names the query in
// its own FROM. PostgreSQL runs it for all rows of the step before, a generation. That is written as a recursion whose rows
// are whole generations (row_list), and for UNION also all rows before them:
//
//	WITH RECURSIVE g(rows) AS (SELECT (first rows) UNION ALL SELECT (next rows, of row_set(g.rows)) FROM g WHERE rows IS NOT NULL)
//	SELECT r.m1 FROM g CROSS JOIN row_set(g.rows) AS r

// generations writes the query of a tree.CTE that is ByGenerations.
func (e *emitter) generations(c *tree.CTE) {
	q, g := c.Query, generationsOf(c)
	columns := func() {
		for i, t := range q.Targets {
			e.comma(i)
			e.operandColumn(i, t.X)
			e.s(" AS m", strconv.Itoa(i+1))
		}
	}
	list := func(rows func()) {
		e.s("(SELECT row_list(")
		for i := range c.Columns {
			e.comma(i)
			e.s("m", strconv.Itoa(i+1))
		}
		e.s(") FROM (")
		rows()
		e.s(") HAVING count(*) > 0)")
	}
	stored := func(words, name string) {
		e.s(words, "SELECT ")
		columns()
		e.s(" FROM row_set(", g, ".", name, ")")
	}
	term := func(of *tree.Query) {
		e.s(map[bool]string{true: "SELECT ", false: "SELECT DISTINCT "}[q.All])
		columns()
		e.s(" FROM (")
		if of.Recast {
			e.recast(of)
		} else {
			e.query(of, inner)
		}
		e.s(")")
	}
	e.with(q)
	e.s("SELECT ")
	columns()
	e.s(" FROM (WITH RECURSIVE ", g, "(newest, older) AS (SELECT ")
	list(func() { term(q.Left) })
	e.s(", NULL UNION ALL SELECT ")
	e.recursing = append(e.recursing, c)
	list(func() {
		if term(q.Right); !q.All {
			stored(" EXCEPT ", "newest")
			stored(" EXCEPT ", "older")
		}
	})
	e.recursing = e.recursing[:len(e.recursing)-1]
	if e.s(", "); q.All {
		e.s("NULL")
	} else {
		list(func() {
			stored("", "older")
			stored(" UNION ALL ", "newest")
		})
	}
	e.s(" FROM ", g, " WHERE newest IS NOT NULL) SELECT newest FROM ", g, ") AS g CROSS JOIN row_set(g.newest)")
}

func generationsOf(c *tree.CTE) string { return "g" + strconv.Itoa(c.ID) }
