package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
)

// add adds an operation to a change of the schema.
func (d *Planner) add(op emit.Op) { d.ops = append(d.ops, op) }

// defineOp gives the table, stored under a name, the definition that the catalog has of it
// now, and the name. Columns may be new at the end.
func (d *Planner) defineOp(r *catalog.Relation, name string) emit.Op {
	return emit.Op{Step: emit.DefineTable, SQL: d.tableSQL(r, r.Physical), Defines: r.Physical, Params: []types.Value{types.TextValue(name)}}
}

// dropTables drops stored tables.
func (d *Planner) dropTables(names []string) {
	d.add(emit.Op{Step: emit.DropTables, Params: textValues(names...)})
}

func textValues(texts ...string) (values []types.Value) {
	for _, text := range texts {
		values = append(values, types.TextValue(text))
	}
	return values
}

// dropColumnOp takes a column away that no constraint or index names.
func dropColumnOp(table, column string) emit.Op {
	return emit.Op{Step: emit.DropColumns, Params: textValues(table, column)}
}

// withoutColumns makes a defineOp one that drops columns, if there are any.
func withoutColumns(define emit.Op, columns []types.Value) emit.Op {
	if len(columns) > 0 {
		define.Step, define.Params = emit.DropColumns, append(define.Params, columns...)
	}
	return define
}

// fillOp gives all rows one value in a column that has just been defined. Its Scan computes that value, which is the last parameter.
func fillOp(r *catalog.Relation, c *catalog.Column) emit.Op {
	return emit.Op{Step: emit.FillColumn, SQL: "SELECT ?", Params: textValues(r.Physical, c.Physical)}
}

// indexOps creates the physical index. The first operation defines it.
func (d *Planner) indexOps(r *catalog.Relation, i *catalog.Index) []emit.Op {
	defer d.analyzer.UsePathFor(r)()
	if i.Inverted {
		d.checkNearest(i)
		ops := d.Invert(r, i).create()
		ops[0].Defines, ops[0].Index = i.Physical, i.OID
		return ops
	}
	op := emit.Op{Builds: r.Physical, Defines: i.Physical, Index: i.OID}
	if i.Immediate() {
		op.Step, op.Params = emit.MakeUniqueIndex, []types.Value{}
	}
	where := ""
	if i.Where != "" {
		if where = i.HiddenPredicate(); !i.Computed {
			where = d.physicalExpr(r, i.Where, placeIn(i, emit.InCondition))
		}
		if i.Immediate() {
			op.Params = append(op.Params, types.TextValue(where))
		}
	}
	op.SQL = d.indexSQL(r, i, where)
	return []emit.Op{op}
}

// IndexSQL returns the definition that SQLite would get of an index now.
func (d *Planner) IndexSQL(r *catalog.Relation, i *catalog.Index) string {
	return d.indexOps(r, i)[0].SQL
}

// createStored makes the table that stores the rows of r.
func (d *Planner) createStored(r *catalog.Relation) {
	d.add(emit.Op{SQL: d.tableSQL(r, r.Physical), Defines: r.Physical})
}

// ChangeRows adds a change of rows of the system catalogs that the catalog in memory does not have.
func (d *Planner) ChangeRows(op catalog.Op) { d.add(opOf(op)) }

func opOf(op catalog.Op) emit.Op {
	return emit.Op{SQL: op.SQL, Params: op.Params, Sets: op.Sets, Rows: op.Rows}
}
