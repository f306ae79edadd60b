package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/emit"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// createIndexes emits the physical indexes of r.
func (d *definer) createIndexes(r *catalog.Relation) {
	for _, i := range r.Indexes {
		if i.Physical != "" {
			d.step(d.indexOp(r, i))
		}
	}
}

// tableSQL returns CREATE TABLE for the physical form of r under a name.
func (d *definer) tableSQL(r *catalog.Relation, name string) string {
	b := append(make([]byte, 0, 512), "CREATE TABLE "+name+" ("...)
	if r.RowID == catalog.RowIDColumn {
		b = append(b, "rid INTEGER PRIMARY KEY, "...)
	}
	first := true
	for _, c := range r.Columns {
		if c.Dropped {
			continue
		}
		if !first {
			b = append(b, ", "...)
		}
		first = false
		b = append(b, d.columnSQL(r, c)...)
	}
	if first && r.RowID == catalog.RowIDColumn {
		b = b[:len(b)-2]
	}
	for _, k := range r.Constraints {
		switch k.Kind {
		case catalog.Check:
			b = append(b, ", "+d.checkSQL(r, k)...)
		case catalog.ForeignKey:
			b = append(b, ", "+d.foreignKeySQL(r, k, name)...)
		}
	}
	for _, c := range r.Columns {
		if c.Domain != 0 && !c.Dropped {
			b = append(b, d.domainSQL(c)...)
		}
	}
	return string(append(b, ") STRICT"...))
}

// dropForeignKey takes a foreign key away from a table.
func (d *definer) dropForeignKey(ref catalog.ForeignKeyRef) {
	r := d.edit.Relation(ref.Relation.OID)
	d.edit.DropConstraint(r, ref.Constraint.OID)
	d.step(d.defineOp(r, r.Physical))
}

func (d *definer) columnSQL(r *catalog.Relation, c *catalog.Column) string {
	if c.Physical == r.RowID {
		return c.Physical + " INTEGER PRIMARY KEY"
	}
	sql := c.Physical + " " + types.StrictDecl(c.Type)
	if c.NotNull || c.Domain != 0 && d.edit.Domain(c.Domain).NotNull() {
		sql += " NOT NULL"
	}
	return sql
}

func (d *definer) checkSQL(r *catalog.Relation, k *catalog.Constraint) string {
	return "CONSTRAINT " + k.Physical() + " CHECK (" + d.physicalExpr(r, k.Expr) + ")"
}

// constantsMax is how many constants a constraint or an index may have as operands: SQLite
// compares each with all before it (emitter.another).
const constantsMax = 5000

// bareSQL is the SQL of an expression in a constraint or an index.
func (d *definer) bareSQL(r *tree.Entry, x tree.Expr) string {
	sql, constants := emit.Bare(&d.Common, r, x)
	if constants > constantsMax {
		d.Fail(-1, pgerr.New(pgerr.StatementTooComplex, "statement is too complex").
			WithDetail("It has more than %d constants as operands.", constantsMax))
	}
	return sql
}

// physicalExpr emits an expression of the catalog over bare column names.
func (d *definer) physicalExpr(r *catalog.Relation, text string) string {
	s := d.relationScope(r)
	x := d.CatalogExpr(s, text)
	d.refuseCalls(x)
	sql := d.bareSQL(s.Items[0].Entry, x)
	if strings.Contains(sql, "(SELECT ") {
		d.Fail(-1, pgerr.Unsupported("the expression %s is not supported in a constraint or index", text))
	}
	return sql
}

// foreignKeySQL is a foreign key of r, which is created under a name: its
// references to itself are to that.
func (d *definer) foreignKeySQL(r *catalog.Relation, k *catalog.Constraint, name string) string {
	ref := d.edit.Peek(k.RefRelation)
	if ref.OID != r.OID {
		name = ref.Physical
	}
	sql := "CONSTRAINT " + k.Physical() + " FOREIGN KEY (" + physicalColumns(r, k.Columns) + ") REFERENCES " +
		name + " (" + physicalColumns(ref, k.RefColumns) + ")"
	for _, on := range [...]struct {
		event  string
		action byte
	}{{" ON UPDATE ", k.OnUpdate}, {" ON DELETE ", k.OnDelete}} {
		switch on.action {
		case 'r':
			sql += on.event + "RESTRICT"
		case 'c':
			sql += on.event + "CASCADE"
		case 'n', 'd':
			// What would SET DEFAULT goes row by row, where SQLite does not act.
			sql += on.event + "SET NULL"
		}
	}
	if k.Deferrable {
		sql += " DEFERRABLE"
		if k.Deferred {
			sql += " INITIALLY DEFERRED"
			d.Effects |= effect.Defers
		}
	}
	return sql
}

func physicalColumns(r *catalog.Relation, nums []int16) string {
	names := make([]string, len(nums))
	for i, num := range nums {
		names[i] = r.Columns[num-1].Physical
	}
	return strings.Join(names, ", ")
}
