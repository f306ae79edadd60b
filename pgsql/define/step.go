package define

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exclusion"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
)

// Add adds an operation to a change of the schema.
func (d *Definer) Add(op emit.Op) { d.Ops = append(d.Ops, op) }

// DefineOp gives the table, stored under a name, the definition that the catalog has of it
// now, and the name. Columns may be new at the end.
func (d *Definer) DefineOp(r *catalog.Relation, name string) emit.Op {
	return emit.Op{Step: emit.DefineTable, SQL: d.TableSQL(r, r.Physical), Params: []types.Value{types.TextValue(name)}}
}

// DropTables drops stored tables.
func (d *Definer) DropTables(names []string) {
	op := emit.Op{Step: emit.DropTables}
	for _, name := range names {
		op.Params = append(op.Params, types.TextValue(name))
	}
	d.Add(op)
}

// IndexOps creates the physical index, and checks its constraint.
func (d *Definer) IndexOps(r *catalog.Relation, i *catalog.Index) []emit.Op {
	if i.Inverted {
		return d.Invert(r, i).create()
	}
	op := emit.Op{}
	if i.Immediate() {
		op.Step, op.Params = emit.MakeUniqueIndex, []types.Value{}
	}
	where := ""
	if i.Where != "" {
		where = d.PhysicalExpr(r, i.Where)
		if i.Immediate() {
			op.Params = append(op.Params, types.TextValue(where))
		}
	}
	op.SQL = d.indexSQL(r, i, where)
	if i.Asserted() {
		return []emit.Op{op, {SQL: d.raiseConflict(r, i), Queries: !exclusion.Served(i)}}
	}
	return []emit.Op{op}
}

// AddSQL adds a physical statement.
func (d *Definer) AddSQL(sql string) { d.Ops = append(d.Ops, emit.Op{SQL: sql}) }
