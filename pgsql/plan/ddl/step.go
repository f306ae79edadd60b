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
	op := emit.Op{Step: emit.DropTables}
	for _, name := range names {
		op.Params = append(op.Params, types.TextValue(name))
	}
	d.add(op)
}

// indexOps creates the physical index, and checks its constraint.
func (d *Planner) indexOps(r *catalog.Relation, i *catalog.Index) []emit.Op {
	if i.Inverted {
		return d.Invert(r, i).create()
	}
	op := emit.Op{}
	if i.Immediate() {
		op.Step, op.Params = emit.MakeUniqueIndex, []types.Value{}
	}
	where := ""
	if i.Where != "" {
		if where = i.HiddenPredicate(); !i.Computed {
			where = d.physicalExpr(r, i.Where)
		}
		if i.Immediate() {
			op.Params = append(op.Params, types.TextValue(where))
		}
	}
	op.SQL = d.indexSQL(r, i, where)
	if i.Asserted() {
		return []emit.Op{op, {SQL: d.raiseConflict(r, i), Queries: !indexServes(i)}}
	}
	return []emit.Op{op}
}

// AddSQL adds a physical statement.
func (d *Planner) AddSQL(sql string) { d.ops = append(d.ops, emit.Op{SQL: sql}) }
