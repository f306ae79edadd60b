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
	return emit.Op{Step: emit.DefineTable, SQL: d.tableSQL(r, r.Physical), Params: []types.Value{types.TextValue(name)}}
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

// fillOp gives all rows the one value of an expression in a column that has just been defined.
func fillOp(r *catalog.Relation, c *catalog.Column, value string, params ...types.Value) emit.Op {
	return emit.Op{Step: emit.FillColumn, SQL: "SELECT " + value, Params: append(textValues(r.Physical, c.Physical), params...)}
}

// indexOps creates the physical index, and checks its constraint.
func (d *Planner) indexOps(r *catalog.Relation, i *catalog.Index) []emit.Op {
	defer d.analyzer.UsePathFor(r)()
	if i.Inverted {
		d.checkNearest(i)
		return d.Invert(r, i).create()
	}
	op := emit.Op{Builds: r.Physical}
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
	if i.Asserted() {
		return []emit.Op{op, {SQL: d.raiseConflict(r, i), Queries: !indexServes(i)}}
	}
	unnamed := *i
	unnamed.Physical = ""
	op.Pieces = &emit.Pieces{Index: i.OID, Shape: d.indexSQL(r, &unnamed, where)}
	return []emit.Op{op}
}

// AddSQL adds a physical statement.
func (d *Planner) AddSQL(sql string) { d.ops = append(d.ops, emit.Op{SQL: sql}) }
