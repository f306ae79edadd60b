package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// NewVersionSQL is the value that a write gives catalog.VersionColumn.
const NewVersionSQL = builtin.NewVersion + "()"

// Insert writes INSERT.
func Insert(c *tree.Common, i *tree.Insert) Op {
	e := newEmitter(c)
	e.insert(i)
	op := e.changing(i.Returning)
	op.Upserts = i.Conflict != nil
	return op
}

func (e *emitter) insert(i *tree.Insert) {
	e.verb = len(e.buf) + VerbFirst
	e.s("INSERT INTO ")
	e.name(i.Target.Relation.Physical)
	e.s(" AS ")
	e.alias(i.Target)
	e.columnList(i)
	e.insertSource(i)
	if i.Conflict != nil {
		e.conflict(i)
	}
	e.writeReturning(i.Target, i.Returning)
}

func (e *emitter) columnList(i *tree.Insert) {
	e.s("(")
	for n, c := range i.Columns {
		e.comma(n)
		e.name(c.Physical)
	}
	if len(i.Columns) == 0 { // SQLite numbers the rows
		e.s(catalog.RowIDColumn)
	}
	if i.Target.Relation.Versioned {
		e.s(", ", catalog.VersionColumn)
	}
	e.s(") ")
}

func (e *emitter) insertSource(i *tree.Insert) {
	e.s("VALUES ")
	for n, row := range i.Rows {
		e.comma(n)
		e.s("(")
		constants := e.constants
		e.storedList(i, row)
		e.constants = constants // each row is prepared by itself
		e.s(")")
	}
}

func (e *emitter) storedList(i *tree.Insert, row []tree.Expr) {
	for n, x := range row {
		e.comma(n)
		e.storedValue(i.Target.Relation, i.Columns[n], x)
	}
	if len(i.Columns) == 0 {
		e.s("NULL")
	}
	if i.Target.Relation.Versioned {
		e.s(", ", NewVersionSQL)
	}
}

// conflict writes ON CONFLICT.
func (e *emitter) conflict(i *tree.Insert) {
	c := i.Conflict
	e.s(" ON CONFLICT ")
	e.conflictTarget(c)
	if !c.Update {
		e.s(" DO NOTHING")
		return
	}
	e.s(" DO UPDATE SET ")
	defer e.anchored(anchorIn(i.Target))()
	e.assignments(i.Target, c.Set)
	once := len(i.Rows) != 1
	if once {
		// SQLite would update a row again that the statement has inserted or updated.
		// CASE: PostgreSQL looks at that before WHERE.
		e.s(" WHERE CASE WHEN pg_update_once(")
		e.alias(i.Target)
		e.s(".rowid) THEN ")
	} else if c.Where != nil {
		e.s(" WHERE ")
	}
	if c.Where != nil {
		e.expr(c.Where)
	} else if once {
		e.s("1")
	}
	if once {
		e.s(" END")
	}
}

func (e *emitter) conflictTarget(c *tree.Conflict) {
	if c.Keys == nil {
		return
	}
	bare, prefix, place := e.bare, e.prefix, e.place
	e.bare, e.prefix, e.place = c.Index, "", InPlainIndex
	index := c.Index.Relation.IndexByOID(c.Arbiter)
	if index.StopsEarly {
		e.place = InKey
	}
	e.s("(")
	for n, key := range c.Keys {
		e.comma(n)
		from := len(e.buf)
		e.expr(key)
		e.buf = append(e.buf[:from], IndexKey(e.common.Collations.Catalog, index, n, string(e.buf[from:]))...)
	}
	e.s(")")
	if c.Only != nil {
		e.s(" WHERE ")
		e.test(c.Only)
	}
	e.bare, e.prefix, e.place = bare, prefix, place
}

// Change writes an UPDATE or DELETE of one table, which has a condition.
func Change(common *tree.Common, c *tree.Change) []Op {
	e := newEmitter(common)
	defer e.anchored(anchorIn(c.Target))()
	if c.Deletes {
		e.s("DELETE FROM ")
		e.table(c.Target)
	} else {
		e.update(c)
	}
	e.s(" WHERE ")
	e.conjunction(c.Where)
	e.writeReturning(c.Target, c.Returning)
	return []Op{e.changing(c.Returning)}
}

func (e *emitter) update(c *tree.Change) {
	e.verb = len(e.buf) + VerbFirst
	e.s("UPDATE ")
	e.table(c.Target)
	e.s(" SET ")
	e.assignments(c.Target, c.Set)
}

// assignments writes what follows SET.
func (e *emitter) assignments(target *tree.Entry, set []tree.Assignment) {
	for i, v := range set {
		e.comma(i)
		e.name(v.Column.Physical)
		e.s(" = ")
		e.expr(v.X)
	}
	for _, column := range rechecked(target, set) {
		e.s(", ", column.Physical, " = ")
		e.expr(tree.VarOf(target, column.Num))
	}
	if target.Relation.Versioned {
		e.s(", ", catalog.VersionColumn, " = ", NewVersionSQL)
	}
}

// rechecked are the columns that are set to themselves for checks that are NOT VALID: SQLite only tries those of columns that are set.
func rechecked(target *tree.Entry, set []tree.Assignment) (columns []*catalog.Column) {
	for _, k := range target.Relation.Enforced() {
		if k.Kind != catalog.Check || k.Validated || len(k.Columns) == 0 {
			continue
		}
		column := target.Relation.ColumnByNum(k.Columns[0])
		if column != nil && !slices.ContainsFunc(set, func(a tree.Assignment) bool { return a.Column == column }) {
			columns = append(columns, column)
		}
	}
	return columns
}

// storedValue writes the value of a column. SQLite numbers a NULL in its rowid; the
// empty text in its place is refused with a datatype mismatch, which
// TranslateError knows to be a NULL.
func (e *emitter) storedValue(rel *catalog.Relation, c *catalog.Column, x tree.Expr) {
	if c.Physical == rel.RowID && !neverNull(x) {
		e.s("ifnull(")
		e.expr(x)
		e.s(", ", builtin.NoRowID, "())")
		return
	}
	e.expr(x)
}

func neverNull(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Const:
		return !x.Val.IsNull()
	case *tree.Cast:
		return neverNull(x.X)
	case *tree.Call:
		return x.Fn.Name == "nextval"
	}
	return false
}

// writeReturning writes RETURNING. There SQLite knows the table by its own name
// only, and no other table.
func (e *emitter) writeReturning(r *tree.Entry, targets []tree.Target) {
	if len(targets) == 0 {
		return
	}
	e.bare, e.prefix = r, r.Relation.Physical
	defer e.anchored(anchorIn(r))()
	e.s(" RETURNING ")
	for i, t := range targets {
		e.comma(i)
		e.expr(t.X)
	}
	e.bare, e.prefix = nil, ""
}

// changing is the operation that changes rows of a table, with RETURNING.
func (e *emitter) changing(returning []tree.Target) Op {
	return Op{SQL: e.text(), Verb: e.verb, Counts: true, Returns: len(returning) > 0}
}
