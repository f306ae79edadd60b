package emit

import (
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// StepOf writes one step of a statement that has several.
func StepOf(c *tree.Common, s *tree.Step) Op {
	switch {
	case s.Insert != nil:
		return step(Insert(c, s.Insert), s.Counts)
	case s.Change != nil:
		return step(Change(c, s.Change)[0], s.Counts)
	case s.Once != nil:
		return Op{SQL: once(c, s.Once)}
	}
	e := newEmitter(c)
	e.s("SELECT pg_keep(")
	e.int(s.Keep.Kept)
	e.s(", ")
	e.rowList(s.Query, len(s.Keep.Columns), ")")
	return Op{SQL: e.text()}
}

// Columns writes a query for the first columns of another, as a KeptEntry has them. It has at least one.
func Columns(c *tree.Common, q *tree.Query, columns int) string {
	e := newEmitter(c)
	e.s("SELECT ")
	if e.numbered(columns); columns == 0 {
		e.s("NULL")
	}
	e.s(" FROM (")
	e.query(q, inner)
	e.s(")")
	return e.text()
}

func (e *emitter) numbered(columns int) {
	for i := range columns {
		e.comma(i)
		e.s("m")
		e.int(i + 1)
	}
}

func (e *emitter) rowList(q *tree.Query, columns int, end string) {
	e.s("row_list(")
	e.numbered(columns)
	e.s(")", end, " FROM (")
	e.query(q, inner)
	e.s(")")
}

// step makes an operation one of several. Of those that do not count the client is shown nothing.
func step(op Op, counts bool) Op {
	op.Counts = counts
	if !counts {
		op.Returns = false
	}
	return op
}

// kept writes an entry of rows that are kept.
func (w *writer) kept(r *tree.Entry) {
	w.s("row_set(pg_kept(")
	w.int(r.Kept)
	w.s("))")
}

// once writes what fails where MERGE would change a row twice.
func once(c *tree.Common, rows []*tree.Entry) string {
	e := newEmitter(c)
	e.s("SELECT pg_raise('21000', 'MERGE command cannot affect row a second time', NULL, '', '', '', '', ",
		"'Ensure that not more than one source row matches any one target row.') FROM (")
	for i, r := range rows {
		if i > 0 {
			e.s(" UNION ALL ")
		}
		e.s("SELECT m1 FROM ")
		e.kept(r)
	}
	e.s(") GROUP BY m1 HAVING count(*) > 1 LIMIT 1")
	return e.text()
}

// without writes a table without the rows that the statement has inserted.
func (w *writer) without(r *tree.Entry) {
	w.s("(SELECT rowid, * FROM ")
	w.name(r.Relation.Physical)
	w.s(" WHERE rowid NOT IN (SELECT m1 FROM ")
	w.kept(r.Without)
	w.s("))")
}

// withGone writes a table together with its rows that are gone.
func (w *writer) withGone(table *catalog.Relation) {
	w.s("(SELECT rowid AS rowid, * FROM ", table.Physical, " UNION ALL SELECT ", strconv.FormatInt(catalog.GoneRowID, 10), ", * FROM ", catalog.GonePhysical(table.OID), ")")
}
