package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// passIndex gives the partitions of a table its new index. With only it waits for theirs to be attached.
func (d *Planner) passIndex(r *catalog.Relation, i *catalog.Index, only bool) {
	if r.Key == nil {
		return
	}
	d.checkLocalIndex(r, i)
	if only {
		i.Invalid = d.Edit.Children(r.OID) != nil
		return
	}
	for _, partition := range d.partitions(r) {
		if partition.Foreign == nil {
			i.Invalid = d.takeIndex(partition, r, i).Invalid || i.Invalid
		} else if i.Unique || i.Excludes != nil {
			d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot create unique index on partitioned table \"%s\"", r.Name).
				WithDetail("Table \"%s\" contains partitions that are foreign tables.", r.Name))
		}
	}
}

// checkLocalIndex refuses a constraint that rows of two partitions could violate together.
func (d *Planner) checkLocalIndex(r *catalog.Relation, i *catalog.Index) {
	if i.Excludes != nil && !d.names.Catalog.Level.Has(level.Definitions) {
		d.failf(-1, pgerr.FeatureNotSupported, "exclusion constraints are not supported on partitioned tables")
	}
	word := "UNIQUE"
	if i.IsPrimary() {
		word = "PRIMARY KEY"
	} else if !i.IsUnique() {
		word = "EXCLUDE"
	}
	for _, key := range r.Key.Columns {
		switch at := slices.IndexFunc(i.Columns, func(c catalog.IndexColumn) bool { return c.Num == key.Num }); {
		case !i.Unique && i.Excludes == nil:
		case key.Num == 0:
			d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "unsupported %s constraint with partition key definition", word).
				WithDetail("%s constraints cannot be used when partition keys include expressions.", word))
		case at < 0:
			d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "unique constraint on partitioned table must include all partitioning columns").
				WithDetail("%s constraint on table \"%s\" lacks column \"%s\" which is part of the partition key.", word, r.Name, r.ColumnByNum(key.Num).Name))
		case i.OperatorName(at) != "=":
			d.failf(-1, pgerr.FeatureNotSupported, "cannot match partition key to index on column \"%s\" using non-equal operator \"%s\"",
				r.ColumnByNum(key.Num).Name, i.OperatorName(at))
		}
	}
}

// takeIndex gives a partition one of its table, or attaches one that it has.
func (d *Planner) takeIndex(r, parent *catalog.Relation, i *catalog.Index) *catalog.Index {
	for _, own := range r.Indexes {
		if own.Parent == 0 && (!own.Invalid || d.names.Catalog.Index(i.OID) == nil) && d.sameIndex(r, own, parent, i) && (i.Constraint == 0 || own.Constraint != 0) {
			linkIndex(r, own, i, true)
			return own
		}
	}
	if i.IsPrimary() && r.DeclaredPrimaryKey() != nil {
		d.failf(-1, pgerr.InvalidTableDefinition, "multiple primary keys for table \"%s\" are not allowed", r.Name)
	}
	own := d.copyIndex(r, parent, i)
	linkIndex(r, own, i, false)
	d.alterRows(r, func(t *alteration) { t.build(own) })
	d.passIndex(r, own, false)
	return own
}

func (d *Planner) sameIndex(r *catalog.Relation, own *catalog.Index, parent *catalog.Relation, i *catalog.Index) bool {
	return own.IsUnique() == i.IsUnique() && own.NullsNotDistinct == i.NullsNotDistinct && own.Deferrable == i.Deferrable && own.Method == i.Method &&
		d.sameExpr(r, own.Where, i.Where) && slices.Equal(own.Excludes, i.Excludes) && own.Temporal == i.Temporal &&
		slices.Equal(own.Include, r.Renumber(parent, i.Include)) &&
		slices.EqualFunc(own.Columns, i.Columns, func(a, b catalog.IndexColumn) bool {
			return a.Num == r.Renumber(parent, []int16{b.Num})[0] && d.sameExpr(r, a.Expr, b.Expr) && a.OpClass == b.OpClass && a.Collation == b.Collation
		})
}

// linkIndex makes an index a part of its table's. The constraint of one that stood alone keeps connoinherit.
func linkIndex(r *catalog.Relation, own, to *catalog.Index, stoodAlone bool) {
	if own.Parent, to.HasSubclass = to.OID, true; to.Constraint != 0 {
		k := r.ConstraintByOID(own.Constraint)
		k.Parent, k.Heritage, k.NoInherit = to.Constraint, inherited, k.NoInherit || stoodAlone
	}
}

// attachIndex is ALTER INDEX … ATTACH PARTITION.
func (d *Planner) attachIndex(to *catalog.Relation, rv *ast.RangeVar) {
	found := d.names.NamedRelation(rv)
	if to.Key == nil {
		d.failf(-1, pgerr.WrongObjectType, "ALTER action ATTACH PARTITION cannot be performed on relation \"%s\"", to.Name)
	} else if found.Index == nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "\"%s\" is not an index", found.Name)
	}
	d.CheckChangeable(found)
	parent, i := d.Edit.Index(to.OID)
	r, own := d.Edit.Index(found.OID)
	refuse := func(code, detail string, args ...any) {
		d.fail(-1, pgerr.New(code, "cannot attach index \"%s\" as a partition of index \"%s\"", own.Name, i.Name).WithDetail(detail, args...))
	}
	switch {
	case own.Parent == i.OID:
	case r.IndexBelow(i.OID) != nil:
		refuse(pgerr.ObjectNotInPrerequisiteState, "Another index is already attached for partition \"%s\".", r.Name)
	case own.Parent != 0:
		refuse(pgerr.ObjectNotInPrerequisiteState, "Index \"%s\" is already attached to another index.", own.Name)
	case !slices.Contains(r.Parents, parent.OID):
		refuse(pgerr.ObjectNotInPrerequisiteState, "Index \"%s\" is not an index on any partition of table \"%s\".", own.Name, parent.Name)
	case !d.sameIndex(r, own, parent, i):
		refuse(pgerr.InvalidObjectDefinition, "The index definitions do not match.")
	case i.Constraint != 0 && own.Constraint == 0:
		refuse(pgerr.InvalidObjectDefinition, "The index \"%s\" belongs to a constraint in table \"%s\" but no constraint exists for index \"%s\".", i.Name, parent.Name, own.Name)
	}
	for linkIndex(r, own, i, own.Parent == 0); i != nil; parent, i = d.Edit.Index(i.Parent) {
		i.Invalid = slices.ContainsFunc(d.Edit.Children(parent.OID), func(partition *catalog.Relation) bool {
			below := partition.IndexBelow(i.OID)
			return partition.Foreign == nil && (below == nil || below.Invalid)
		})
	}
}
