package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgwire/pgerr"
)

func (p *Planner) checkPartitionPersistence(r, parent *catalog.Relation, verb string) {
	if words := map[bool]string{true: "temporary", false: "permanent"}; r.IsTemporary() != parent.IsTemporary() {
		p.failf(-1, pgerr.WrongObjectType, "cannot %s a %s relation as partition of %s relation \"%s\"",
			verb, words[r.IsTemporary()], words[parent.IsTemporary()], parent.Name)
	}
}

// placePartition makes a table the partition of another for some keys, which the default partition loses.
func (p *Planner) placePartition(r, parent *catalog.Relation, bound *ast.PartitionBound) {
	r.Bound = p.partitionBound(r, parent, bound)
	p.linkChild(r, parent)
	if r.Bound.Default {
		setDefaultPartition(parent, r.OID)
	} else {
		p.confinePartition(parent.Key.Default, "updated partition constraint for default partition \"%s\" would be violated by some row")
	}
}

// vacateDefault gives the keys of a partition that has gone to the default one.
func (p *Planner) vacateDefault(parent *catalog.Relation, b *catalog.Bound) {
	if b.Default {
		setDefaultPartition(parent, 0)
	}
	p.confinePartition(parent.Key.Default, "")
}

func setDefaultPartition(r *catalog.Relation, partition uint32) {
	key := *r.Key
	key.Default, r.Key = partition, &key
}

// confinePartition is alteration.confine for a table, if it is there, and its descendants.
func (p *Planner) confinePartition(oid uint32, message string) {
	if r := p.Edit.Peek(oid); r != nil {
		for _, table := range p.Edit.Family(r) {
			p.alter(table.OID).confine(message)
		}
	}
}

// furnishPartition gives a new partition the indexes, foreign keys and row triggers of its table.
func (p *Planner) furnishPartition(r, parent *catalog.Relation) {
	r.HasTriggers = r.HasTriggers || len(p.names.Catalog.ReferringTo(parent)) > 0
	for _, i := range parent.Indexes {
		p.takeIndex(r, parent, i)
	}
	for _, t := range parent.Triggers {
		p.takeTrigger(r, parent, t, false)
	}
	for _, k := range parent.Constraints {
		if k.Kind == catalog.ForeignKey {
			p.takeForeignKey(r, parent, k)
		}
	}
}

func (p *Planner) checkPartitioned(r *catalog.Relation) {
	if r.Key == nil {
		p.failf(-1, pgerr.InvalidObjectDefinition, "table \"%s\" is not partitioned", r.Name)
	}
}

// attachPartition is ATTACH PARTITION.
func (p *Planner) attachPartition(parent *catalog.Relation, c *ast.AlterTableCmd) {
	p.checkPartitioned(parent)
	r := p.familyTable(c.Rel, "ATTACH PARTITION")
	switch {
	case r.Bound != nil:
		p.failf(-1, pgerr.WrongObjectType, "\"%s\" is already a partition", r.Name)
	case r.Parents != nil:
		p.failf(-1, pgerr.WrongObjectType, "cannot attach inheritance child as partition")
	case r.Key == nil && p.Edit.Children(r.OID) != nil:
		p.failf(-1, pgerr.WrongObjectType, "cannot attach inheritance parent as partition")
	}
	p.checkCircle(r, parent)
	p.checkPartitionPersistence(r, parent, "attach")
	for _, column := range r.LiveColumns() {
		if parent.Column(column.Name) == nil {
			p.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "table \"%s\" contains column \"%s\" not found in parent \"%s\"", r.Name, column.Name, parent.Name).
				WithDetail("The new partition may contain only the columns present in parent."))
		}
	}
	for _, k := range parent.Constraints {
		if slices.Contains(p.Edit.Family(r), p.Edit.Peek(k.RefRelation)) {
			p.failf(-1, pgerr.FeatureNotSupported, "cannot attach table \"%s\" as a partition because it is referenced by foreign key \"%s\"", r.Name, k.Name)
		}
	}
	p.checkTransitions(r, "a partition", "on partitions")
	p.placePartition(r, parent, c.Bound)
	p.matchParent(r, parent)
	p.confinePartition(r.OID, "partition constraint of relation \"%s\" is violated by some row")
	p.furnishPartition(r, parent)
}

// detachPartition is DETACH PARTITION.
func (p *Planner) detachPartition(parent *catalog.Relation, c *ast.AlterTableCmd) {
	p.checkPartitioned(parent)
	r := p.familyTable(c.Rel, "DETACH PARTITION")
	if c.Concurrently && parent.Key.Default != 0 {
		p.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot detach partitions concurrently when a default partition exists")
	}
	if !slices.Contains(r.Parents, parent.OID) {
		p.failf(-1, pgerr.UndefinedTable, "relation \"%s\" is not a partition of relation \"%s\"", r.Name, parent.Name)
	}
	for _, ref := range p.names.Catalog.ReferringTo(parent) {
		p.checkUnreferred(r, ref)
	}
	bound, held := r.Bound, p.Edit.PartitionConstraint(r)
	disown(r, parent)
	r.Bound = nil
	for _, i := range r.Indexes {
		i.Parent = 0
	}
	for _, k := range r.Constraints {
		k.Parent, k.Heritage = 0, catalog.Heritage{}
		p.Edit.Relation(k.RefRelation) // its plans have the actions
	}
	for _, t := range slices.Clone(r.Triggers) {
		if t.Parent != 0 {
			p.Edit.DropTrigger(r, t)
		}
	}
	p.vacateDefault(parent, bound)
	p.confinePartition(r.OID, "")
	if c.Concurrently && bound.Modulus == 0 && !slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool { return k.Expr == held }) {
		k := &catalog.Constraint{Kind: catalog.Check, Expr: held, Validated: true, Columns: usedColumns(r, p.analyzer.CatalogExpr(p.analyzer.RelationScope(r), held))}
		k.Name = p.checkName(r, k.Columns)
		p.alter(r.OID).enforce(p.Edit.NewConstraint(r, k))
		p.passCheck(r, k, false)
	}
}

// checkUnreferred refuses to take a partition from its table while a foreign key refers to its rows.
func (p *Planner) checkUnreferred(r *catalog.Relation, ref catalog.ForeignKeyRef) {
	k := ref.Constraint
	p.names.Use(ref.Relation)
	columns, values := keyOf(ref.Relation, k.Columns)
	e := pgerr.New(pgerr.ForeignKeyViolation, "removing partition \"%s\" violates foreign key constraint \"%s\"", r.Name, k.Name)
	e.Schema, e.Table, e.Constraint = ref.Relation.SchemaName, ref.Relation.Name, k.Name
	p.AddSQL(RaiseIf(e, keyDetail(columns, "is still referenced from table \""+ref.Relation.Name+"\"."),
		"SELECT * FROM "+ref.Relation.Physical+" AS t WHERE "+emit.HasKey(p.Edit.Family(r), r.Renumber(p.Edit.Peek(k.RefRelation), k.RefColumns), values)))
}
