package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
)

// add adds an operation to a change of the schema.
func (d *Planner) add(op Op) { d.ops = append(d.ops, op) }

// defineOp gives the table, stored under a name, the definition that the catalog has of it
// now, and the name. Columns may be new at the end.
func (d *Planner) defineOp(r *catalog.Relation, name string) Op {
	return Op{Step: DefineTable, SQL: d.tableSQL(r, r.Physical), Defines: r.Physical, Bare: d.hasChecks(r), Params: []types.Value{types.TextValue(name)}}
}

// dropTables drops stored tables.
func (d *Planner) dropTables(names []string) {
	d.add(Op{Step: DropTables, Params: textValues(names...)})
}

func textValues(texts ...string) (values []types.Value) {
	for _, text := range texts {
		values = append(values, types.TextValue(text))
	}
	return values
}

// dropColumnOp takes a column away that no constraint or index names.
func dropColumnOp(table, column string) Op {
	return Op{Step: DropColumns, Params: textValues(table, column)}
}

// withoutColumns makes a defineOp one that drops columns, if there are any.
func withoutColumns(define Op, columns []types.Value) Op {
	if len(columns) > 0 {
		define.Step, define.Params = DropColumns, append(define.Params, columns...)
	}
	return define
}

// fillOp gives all rows one value in a column that has just been defined. Its Scan computes that value, which is the last parameter.
func fillOp(r *catalog.Relation, c *catalog.Column) Op {
	return Op{Step: FillColumn, Params: textValues(r.Physical, c.Physical)}
}

// indexOp creates the physical index. Unless that is a plain one, it stays empty until COMMIT brings its keys.
func (d *Planner) indexOp(r *catalog.Relation, i *catalog.Index) Op {
	op := Op{Defines: i.Physical, Index: i.OID, Bare: !descriptor.IsPlain(d.names.Catalog, i)}
	switch {
	case i.Inverted:
		d.checkNearest(i)
		op.SQL = "CREATE TABLE " + i.Physical + " (k BLOB, b INTEGER, p BLOB, PRIMARY KEY (k, b)) STRICT, WITHOUT ROWID"
		return op
	case op.Bare:
		op.Step = AddIndex
	case i.Immediate():
		op.Step = MakeUniqueIndex
	}
	op.SQL, op.Builds = d.indexSQL(r, i), r.Physical
	return op
}

// createStored makes the table that stores the rows of r.
func (d *Planner) createStored(r *catalog.Relation) {
	d.add(Op{SQL: d.tableSQL(r, r.Physical), Defines: r.Physical, Bare: d.hasChecks(r)})
}

// ChangeRows adds a change of rows of the system catalogs that the catalog in memory does not have.
func (d *Planner) ChangeRows(op catalog.Op) { d.add(opOf(op)) }

func opOf(op catalog.Op) Op {
	return Op{Step: EditRows, Params: op.Params, Rows: op.Rows}
}
