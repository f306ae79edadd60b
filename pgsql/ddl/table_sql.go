package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
)

// createIndexes emits the physical indexes of r.
func (d *Planner) createIndexes(r *catalog.Relation) {
	for _, i := range r.Indexes {
		if i.Physical != "" {
			d.add(d.indexOp(r, i))
		}
	}
}

// tableSQL returns CREATE TABLE for the physical form of r under a name. It has no checks: the table writer tests these.
func (d *Planner) tableSQL(r *catalog.Relation, name string) string {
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
	for _, h := range r.HiddenColumns() {
		b = append(b, ", "+h.Physical+" "+types.StrictDecl(h.Type)...)
	}
	if r.Versioned {
		b = append(b, ", "+catalog.VersionColumnSQL...)
	}
	for _, k := range r.Enforced() {
		if k.Kind == catalog.ForeignKey && !d.names.Catalog.KeyAsserted(r, k, d.referredBy(r, k)) {
			b = append(b, ", "+d.foreignKeySQL(r, k, name)...)
		}
	}
	return string(append(b, ") STRICT"...))
}

// hasChecks tells whether the rows of a table have to meet more than its stored definition says.
func (d *Planner) hasChecks(r *catalog.Relation) bool {
	ofTable := func(k *catalog.Constraint) bool {
		return k.Kind == catalog.Check || k.Match == 'f' || k.Kind == catalog.ForeignKey && catalog.KeyConverts(r, k, d.referredBy(r, k))
	}
	ofColumn := func(c *catalog.Column) bool {
		if c.Domain == 0 {
			return c.IsVirtual() && c.NotNull
		}
		of := d.Edit.Domain(c.Domain)
		return of.NotNull() || len(of.Checks()) > 0
	}
	return r.Key != nil || r.Bound != nil || slices.ContainsFunc(r.Enforced(), ofTable) || slices.ContainsFunc(r.LiveColumns(), ofColumn)
}

// referredBy returns the table that a foreign key of r refers to.
func (d *Planner) referredBy(r *catalog.Relation, k *catalog.Constraint) *catalog.Relation {
	if k.RefRelation == r.OID {
		return r
	}
	return d.Edit.Peek(k.RefRelation)
}

// dropForeignKey takes a foreign key away from a table.
func (d *Planner) dropForeignKey(ref catalog.ForeignKeyRef) {
	r := d.Edit.Relation(ref.Relation.OID)
	d.Edit.DropConstraint(r, ref.Constraint.OID)
	d.add(d.defineOp(r, r.Physical))
}

func (d *Planner) columnSQL(r *catalog.Relation, c *catalog.Column) string {
	if c.Physical == r.RowID {
		return c.Physical + " INTEGER PRIMARY KEY"
	}
	if c.IsVirtual() { // whatever type it gets
		return c.Physical + " ANY"
	}
	sql := c.Physical + " " + d.order(c).StrictDecl(c.Type)
	if c.NotNull { // That of a domain does not hold for what an outer join gives, as in PostgreSQL.
		sql += " NOT NULL"
	}
	return sql
}

// foreignKeySQL is a foreign key of r, which is created under a name: its
// references to itself are to that.
func (d *Planner) foreignKeySQL(r *catalog.Relation, k *catalog.Constraint, name string) string {
	ref := d.Edit.Peek(k.RefRelation)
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
			// The executor runs what would SET DEFAULT, and SQLite does not act then.
			sql += on.event + "SET NULL"
		}
	}
	if k.Deferrable {
		sql += " DEFERRABLE"
		if k.Deferred {
			sql += " INITIALLY DEFERRED"
			d.names.Does(effect.Defers)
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
