package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
)

// switchKeys is what DISABLE or ENABLE TRIGGER ALL does to foreign keys, which are triggers in PostgreSQL. SQLite cannot
// have one end of a key off. So it is no longer told of the key, and writes at the other end check it row by row.
func (d *Planner) switchKeys(table *catalog.Relation, off, only bool) {
	tables := []*catalog.Relation{table}
	if table.Key != nil && !only {
		tables = d.Edit.Family(table)
	}
	var referring []uint32
	for _, r := range tables {
		if r.KeysDisabled == off || off && !d.names.Catalog.HasForeignKeys(r) {
			continue
		}
		if !d.names.Role().Superuser {
			d.failf(-1, pgerr.InsufficientPrivilege, "permission denied: the triggers of the foreign keys of table \"%s\" are system triggers", r.Name)
		}
		d.Edit.Relation(r.OID).KeysDisabled, referring = off, append(referring, r.OID)
		for _, ref := range d.names.Catalog.ReferringTo(r) {
			referring = append(referring, ref.Relation.OID)
		}
		for _, k := range r.Constraints {
			if k.Kind == catalog.ForeignKey {
				d.Edit.Relation(k.RefRelation) // its plans know who checks the key
			}
		}
	}
	for _, oid := range referring {
		d.alter(oid).define()
	}
}

// rekey notes that a column gets other values or another kind of type, after which its foreign keys have to hold again.
func (t *alteration) rekey(c *catalog.Column) {
	for _, ref := range t.names.Catalog.ReferringTo(t.old) {
		named := t.names.Catalog.RelationByOID(ref.Constraint.RefRelation)
		if slices.ContainsFunc(ref.Constraint.RefColumns, func(num int16) bool { return named.ColumnByNum(num).Name == c.Name }) {
			t.rekeyed, t.again = append(t.rekeyed, ref), true
		}
	}
	for _, k := range t.r.Constraints {
		if k.Kind == catalog.ForeignKey && slices.Contains(k.Columns, c.Num) {
			t.rekeyed = append(t.rekeyed, catalog.ForeignKeyRef{Relation: t.r, Constraint: k})
		}
	}
}

// checkRekeyed checks those keys, when all tables have their new rows.
func (d *Planner) checkRekeyed() {
	for _, ref := range d.rekeyed {
		r := d.Edit.Relation(ref.Relation.OID)
		k := r.ConstraintByOID(ref.Constraint.OID)
		if k == nil {
			continue
		}
		for n, num := range k.Columns {
			d.checkForeignTypes(k, r.ColumnByNum(num), d.Edit.Peek(k.RefRelation).ColumnByNum(k.RefColumns[n]))
		}
		was := d.names.Catalog.RelationByOID
		if catalog.KeyConverts(r, k, d.referredBy(r, k)) != catalog.KeyConverts(was(r.OID), k, was(k.RefRelation)) {
			d.Edit.Relation(k.RefRelation) // Its plans know who checks the key.
			d.add(d.defineOp(r, r.Physical))
		}
		if k.Validated {
			(&alteration{Planner: d, old: r, r: r}).checkKey(k)
		}
	}
}

// checkNoKey refuses new values for a column where SQLite would not check its foreign key.
func (t *alteration) checkNoKey(c *catalog.Column) {
	refuse := func(k *catalog.Constraint) {
		t.fail(-1, pgerr.Unsupported("changing the values of column \"%s\" under a foreign key is not supported", c.Name).
			WithHint("Drop constraint \"%s\" first, and add it again afterwards.", k.Name))
	}
	for _, ref := range t.names.Catalog.ReferencingForeignKeys(t.r.OID) {
		if (ref.Relation.OID != t.r.OID || t.r.Key != nil) && slices.Contains(ref.Constraint.RefColumns, c.Num) {
			refuse(ref.Constraint)
		}
	}
	for _, k := range t.r.Constraints {
		if k.Kind == catalog.ForeignKey && slices.Contains(k.Columns, c.Num) && t.Edit.Peek(k.RefRelation).Key != nil {
			refuse(k)
		}
	}
}
