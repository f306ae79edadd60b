package inherit

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgwire/pgerr"
)

func (p Planner) checkPersistence(r, parent *catalog.Relation, verb string) {
	if words := map[bool]string{true: "temporary", false: "permanent"}; r.IsTemporary() != parent.IsTemporary() {
		p.Failf(-1, pgerr.WrongObjectType, "cannot %s a %s relation as partition of %s relation \"%s\"",
			verb, words[r.IsTemporary()], words[parent.IsTemporary()], parent.Name)
	}
}

// place makes a table the partition of another for some keys, which the default partition loses.
func (p Planner) place(r, parent *catalog.Relation, bound *ast.PartitionBound) {
	r.Bound = p.bound(r, parent, bound)
	p.link(r, parent)
	if r.Bound.Default {
		setDefault(parent, r.OID)
	} else {
		p.confine(parent.Key.Default, "updated partition constraint for default partition \"%s\" would be violated by some row")
	}
}

// vacate gives the keys of a partition that has gone to the default one.
func (p Planner) vacate(parent *catalog.Relation, b *catalog.Bound) {
	if b.Default {
		setDefault(parent, 0)
	}
	p.confine(parent.Key.Default, "")
}

func setDefault(r *catalog.Relation, partition uint32) {
	key := *r.Key
	key.Default, r.Key = partition, &key
}

// confine is Table.Confine for a table, if it is there, and its descendants.
func (p Planner) confine(oid uint32, message string) {
	if r := p.Edit.Peek(oid); r != nil {
		for _, table := range p.Edit.Family(r) {
			p.Altered(table).Confine(message)
		}
	}
}

// furnish gives a new partition the indexes, foreign keys and row triggers of its table.
func (p Planner) furnish(r, parent *catalog.Relation) {
	r.HasTriggers = r.HasTriggers || len(p.Catalog.ReferringTo(parent)) > 0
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

func (p Planner) checkPartitioned(r *catalog.Relation) {
	if r.Key == nil {
		p.Failf(-1, pgerr.InvalidObjectDefinition, "table \"%s\" is not partitioned", r.Name)
	}
}

// attach is ATTACH PARTITION.
func (p Planner) attach(parent *catalog.Relation, c *ast.AlterTableCmd) {
	p.checkPartitioned(parent)
	r := p.table(c.Rel, "ATTACH PARTITION")
	switch {
	case r.Bound != nil:
		p.Failf(-1, pgerr.WrongObjectType, "\"%s\" is already a partition", r.Name)
	case r.Parents != nil:
		p.Failf(-1, pgerr.WrongObjectType, "cannot attach inheritance child as partition")
	case r.Key == nil && p.Edit.Children(r.OID) != nil:
		p.Failf(-1, pgerr.WrongObjectType, "cannot attach inheritance parent as partition")
	}
	p.checkCircle(r, parent)
	p.checkPersistence(r, parent, "attach")
	for _, column := range r.LiveColumns() {
		if parent.Column(column.Name) == nil {
			p.Fail(-1, pgerr.New(pgerr.DatatypeMismatch, "table \"%s\" contains column \"%s\" not found in parent \"%s\"", r.Name, column.Name, parent.Name).
				WithDetail("The new partition may contain only the columns present in parent."))
		}
	}
	for _, k := range parent.Constraints {
		if slices.Contains(p.Edit.Family(r), p.Edit.Peek(k.RefRelation)) {
			p.Failf(-1, pgerr.FeatureNotSupported, "cannot attach table \"%s\" as a partition because it is referenced by foreign key \"%s\"", r.Name, k.Name)
		}
	}
	p.checkTransitions(r, "a partition", "on partitions")
	p.place(r, parent, c.Bound)
	p.match(r, parent)
	p.confine(r.OID, "partition constraint of relation \"%s\" is violated by some row")
	p.furnish(r, parent)
}

// detach is DETACH PARTITION.
func (p Planner) detach(parent *catalog.Relation, c *ast.AlterTableCmd) {
	p.checkPartitioned(parent)
	r := p.table(c.Rel, "DETACH PARTITION")
	if c.Concurrently && parent.Key.Default != 0 {
		p.Failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot detach partitions concurrently when a default partition exists")
	}
	if !slices.Contains(r.Parents, parent.OID) {
		p.Failf(-1, pgerr.UndefinedTable, "relation \"%s\" is not a partition of relation \"%s\"", r.Name, parent.Name)
	}
	for _, ref := range p.Catalog.ReferringTo(parent) {
		p.checkUnreferred(r, ref)
	}
	bound, held := r.Bound, p.Edit.PartitionConstraint(r)
	unlink(r, parent)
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
	p.vacate(parent, bound)
	p.confine(r.OID, "")
	if c.Concurrently && bound.Modulus == 0 && !slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool { return k.Expr == held }) {
		k := &catalog.Constraint{Kind: catalog.Check, Expr: held, Validated: true, Columns: define.UsedColumns(r, p.CatalogExpr(p.RelationScope(r), held))}
		k.Name = p.CheckName(r, k.Columns)
		p.Altered(r).Enforce(p.Edit.NewConstraint(r, k))
		p.passCheck(r, k, false)
	}
}

// checkUnreferred refuses to take a partition from its table while a foreign key refers to its rows.
func (p Planner) checkUnreferred(r *catalog.Relation, ref catalog.ForeignKeyRef) {
	k := ref.Constraint
	p.Use(ref.Relation)
	columns, values := define.KeyOf(ref.Relation, k.Columns)
	e := pgerr.New(pgerr.ForeignKeyViolation, "removing partition \"%s\" violates foreign key constraint \"%s\"", r.Name, k.Name)
	e.Schema, e.Table, e.Constraint = ref.Relation.SchemaName, ref.Relation.Name, k.Name
	p.AddSQL(define.RaiseIf(e, define.KeyDetail(columns, "is still referenced from table \""+ref.Relation.Name+"\"."),
		"SELECT * FROM "+ref.Relation.Physical+" AS t WHERE "+emit.HasKey(p.Edit.Family(r), r.Renumber(p.Edit.Peek(k.RefRelation), k.RefColumns), values)))
}
