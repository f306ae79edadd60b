package ddl

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgwire/pgerr"
)

// indexSQL returns the definition of a b-tree. It has no expressions: NULL stands for a key that is no copy of a field, and 0 for a predicate. Only
// IS NOT NULL of a column is spelt out, because such an index serves apply for a foreign key.
func (d *Planner) indexSQL(r *catalog.Relation, i *catalog.Index) string {
	b := append(make([]byte, 0, 128), "CREATE "...)
	if i.Immediate() {
		b = append(b, "UNIQUE "...)
	}
	b = append(b, "INDEX "+i.Physical+" ON "+r.Physical+" ("...)
	for n, at := range i.StoredOrder() {
		key := i.Columns[at]
		if n > 0 {
			b = append(b, ", "...)
		}
		b = append(b, d.indexKeySQL(r, i, at)...)
		if key.Desc {
			b = append(b, " DESC"...)
		}
	}
	b = append(b, ')')
	if i.Where == "" {
		return string(b)
	}
	for _, c := range r.LiveColumns() {
		if descriptor.SaysNotNull(i.Where, c) {
			return string(b) + " WHERE " + c.Physical + " IS NOT NULL"
		}
	}
	return string(b) + " WHERE 0"
}

// indexKeySQL is one key.
func (d *Planner) indexKeySQL(r *catalog.Relation, i *catalog.Index, at int) string {
	cat, key := d.names.Catalog, i.Columns[at]
	sql, usual := "NULL", ""
	switch c := r.ColumnByNum(key.Num); {
	case !descriptor.IsCopy(cat, i, at):
	case key.Num == 0:
		sql = i.HiddenKey(at)
	default:
		sql, usual = c.Physical, d.order(c).Collation(c.Type)
	}
	if collation := cmp.Or(cat.ExactCollation(i, at), cat.KeyOrder(key).Collation(key.Type)); collation != usual {
		sql += " COLLATE " + cmp.Or(collation, "BINARY")
	}
	return sql
}

// checkNearest refuses an index whose class of distances cannot have its column or its options.
func (d *Planner) checkNearest(i *catalog.Index) {
	class, key := i.NearestClass(), i.Columns[0]
	if class == nil {
		return
	}
	if of := catalog.OpClassByOID(key.OpClass); key.Type != of.Input {
		d.failf(-1, pgerr.DatatypeMismatch, "operator class \"%s\" does not accept data type %s", of.Name, d.names.TypeText(key.Type))
	}
	d.names.Check(-1, class.Check(key.Typmod, i.Options))
}

// dropIndexOps drops what SQLite has of an index.
func (d *Planner) dropIndexOps(i *catalog.Index) []Op {
	ops := d.dropEntriesOps(i)
	for _, h := range i.HiddenColumns() {
		ops = append(ops, dropColumnOp(catalog.TablePhysical(i.Table), h.Physical))
	}
	return ops
}

func (d *Planner) dropEntriesOps(i *catalog.Index) []Op {
	switch {
	case i.Physical == "":
		return nil
	case !i.Inverted:
		return []Op{{Step: DropIndex, Params: textValues(i.Physical)}}
	}
	drop := func(event string) Op { return Op{Step: DropTrigger, Params: textValues(i.Physical + event)} } // Up to format 7, triggers kept the postings.
	return []Op{drop("i"), drop("u"), drop("d"), {Step: DropTables, Params: textValues(i.Physical)}}
}

// buildAgain gives an index all its entries anew.
func (d *Planner) buildAgain(r *catalog.Relation, i *catalog.Index) {
	d.ops = append(d.ops, d.dropEntriesOps(i)...)
	d.add(d.indexOp(r, i))
}
