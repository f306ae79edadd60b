package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// createIndexes emits the physical indexes of r.
func (d *Planner) createIndexes(r *catalog.Relation) {
	for _, i := range r.Indexes {
		if i.Physical != "" {
			d.ops = append(d.ops, d.indexOps(r, i)...)
		}
	}
}

// tableSQL returns CREATE TABLE for the physical form of r under a name.
func (d *Planner) tableSQL(r *catalog.Relation, name string) string {
	defer d.analyzer.UsePathFor(r)()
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
	for _, c := range r.Columns {
		if c.IsVirtual() && c.NotNull && !OnClient(d.analyzer, r, c.Default) {
			b = append(b, ", CONSTRAINT "+c.NotNullCheck()+" CHECK ("+d.physicalCondition(r, c.HasValue())+")"...)
		}
	}
	// PostgreSQL tries checks by name, and foreign keys as they were made.
	place := func(k *catalog.Constraint) string { return map[byte]string{catalog.Check: k.Name}[k.Kind] }
	for _, k := range slices.SortedStableFunc(slices.Values(r.Enforced()), func(a, b *catalog.Constraint) int { return cmp.Compare(place(a), place(b)) }) {
		switch k.Kind {
		case catalog.Check:
			if !OnClient(d.analyzer, r, k.Expr) {
				b = append(b, ", "+d.checkSQL(r, k)...)
			}
		case catalog.ForeignKey:
			if !d.names.Catalog.KeyAsserted(r, k, d.referredBy(r, k)) {
				b = append(b, ", "+d.foreignKeySQL(r, k, name)...)
			}
			if mixed := mixesNulls(r, k); mixed != "" {
				b = append(b, ", CONSTRAINT m"+k.Physical()[1:]+" CHECK (NOT "+mixed+")"...)
			}
		}
	}
	if within := d.partitionSQL(r); within != "" {
		b = append(b, ", CONSTRAINT "+r.PartitionCheck()+" CHECK ("+within+")"...)
	}
	for _, c := range r.Columns {
		if c.Domain != 0 && !c.Dropped {
			b = append(b, d.domainSQL(c)...)
		}
	}
	return string(append(b, ") STRICT"...))
}

// referredBy returns the table that a foreign key of r refers to.
func (d *Planner) referredBy(r *catalog.Relation, k *catalog.Constraint) *catalog.Relation {
	if k.RefRelation == r.OID {
		return r
	}
	return d.Edit.Peek(k.RefRelation)
}

// partitionSQL is the condition for the rows that a partition may have, "" for all. A partitioned
// table has none.
func (d *Planner) partitionSQL(r *catalog.Relation) string {
	if r.Key != nil {
		return "0"
	}
	if text := d.Edit.PartitionConstraint(r); text != "" {
		return d.physicalCondition(r, text)
	}
	return ""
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
	if c.NotNull || c.Domain != 0 && d.Edit.Domain(c.Domain).NotNull() {
		sql += " NOT NULL"
	}
	return sql
}

func (d *Planner) checkSQL(r *catalog.Relation, k *catalog.Constraint) string {
	condition := d.physicalCondition(r, k.Expr)
	for _, key := range r.Enforced() {
		// The action of a key may meet a row that violates the check. SQLite only tries those that name a column which is set.
		if !k.Validated && key.Kind == catalog.ForeignKey && strings.ContainsAny(string([]byte{key.OnUpdate, key.OnDelete}), "cn") {
			condition = "(" + condition + ") OR typeof(" + r.ColumnByNum(key.Columns[0]).Physical + ") = ''"
		}
	}
	return "CONSTRAINT " + k.Physical() + " CHECK (" + condition + ")"
}

// constantsMax is how many constants a constraint or an index may have as operands: SQLite
// compares each with all before it (emitter.another).
const constantsMax = 5000

// bareSQL is the SQL of an expression in a constraint or an index.
func (d *Planner) bareSQL(r *tree.Entry, x tree.Expr, in emit.Place) string {
	sql, constants := emit.Bare(&d.names.Common, r, x, in)
	if constants > constantsMax {
		d.fail(-1, pgerr.New(pgerr.StatementTooComplex, "statement is too complex").
			WithDetail("It has more than %d constants as operands.", constantsMax))
	}
	return sql
}

// physicalCondition is physicalExpr for a check.
func (d *Planner) physicalCondition(r *catalog.Relation, text string) string {
	return d.physicalExpr(r, text, emit.InCondition)
}

// physicalExpr emits an expression of the catalog over bare column names.
func (d *Planner) physicalExpr(r *catalog.Relation, text string, in emit.Place) string {
	s := d.analyzer.RelationScope(r)
	x := d.analyzer.CatalogExpr(s, text)
	d.refuseCalls(x)
	sql := d.bareSQL(s.Items[0].Entry, x, in)
	if strings.Contains(sql, "(SELECT ") {
		d.fail(-1, pgerr.Unsupported("the expression %s is not supported in this place", text))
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

// domainSQL returns the constraints that a column has from its domain, for CREATE TABLE.
func (d *Planner) domainSQL(c *catalog.Column) []byte {
	var b []byte
	of := d.Edit.Domain(c.Domain)
	for _, k := range of.Checks() {
		if OnClient(d.analyzer, of.Value(c.Physical), k.Expr) {
			continue
		}
		b = append(b, ", CONSTRAINT "+catalog.DomainPhysical(c, k)+" CHECK ("+d.physicalCondition(of.Value(c.Physical), k.Expr)+")"...)
	}
	return b
}

// refuseCalls raises 0A000 where an expression calls a function that the session would have to run. Checks
// and indexes that do so never come here.
func (d *Planner) refuseCalls(x tree.Expr) {
	tree.Walk(x, func(y tree.Expr) bool {
		if f, ok := y.(*tree.Call); ok && f.Fn.Called() && f.Body == nil {
			d.fail(-1, pgerr.Unsupported("function %s is not supported in a partition key", f.Fn.Name).
				WithHint("A function in SQL whose body is one SELECT without tables can be used there."))
		}
		return true
	})
}

// mixesNulls is the condition under which a row violates MATCH FULL, "" where none can.
func mixesNulls(r *catalog.Relation, k *catalog.Constraint) string {
	if k.Match != 'f' || len(k.Columns) == 1 {
		return ""
	}
	list := physicalColumns(r, k.Columns)
	return "(coalesce(" + list + ") IS NOT NULL AND (" + strings.ReplaceAll(list, ",", " IS NULL OR") + " IS NULL))"
}
