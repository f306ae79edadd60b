package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// relationName chooses a name for a new index, sequence or the like.
func (d *Planner) relationName(schema uint32, name1, name2, label string) string {
	return catalog.FreeName(name1, name2, label, func(name string) bool { return d.relationNameTaken(schema, name) })
}

func (d *Planner) relationNameTaken(schema uint32, name string) bool {
	return d.Edit.NameTaken(schema, name) || slices.Contains(d.names.Options.Avoided, catalog.RelationName(schema, name))
}

// constraintName chooses a name for a check or foreign key of r.
func (d *Planner) constraintName(r *catalog.Relation, name2, label string) string {
	return catalog.FreeName(r.Name, name2, label, func(name string) bool { return d.constraintNameTaken(r, name) })
}

func (d *Planner) constraintNameTaken(r *catalog.Relation, name string) bool {
	return r.Constraint(name) != nil || d.Edit.ConstraintNameTaken(r.Schema, name)
}

// keyNames joins column names for an automatic name, as
// ChooseIndexNameAddition does.
func keyNames(names []string) string {
	joined := strings.Join(names, "_")
	if len(joined) >= 2*catalog.IdentifierMax {
		joined = joined[:2*catalog.IdentifierMax]
	}
	return joined
}

// describe is the relation in messages, qualified where it is not visible.
func (d *Planner) describe(r *catalog.Relation) string {
	if r.Rule != nil {
		return "rule " + r.Name + " on " + d.describe(d.names.Catalog.RelationByOID(r.On()))
	}
	if r.Policy != nil {
		return "policy " + r.Name + " on " + d.describe(d.names.Catalog.RelationByOID(r.Policy.Table))
	}
	return kindWord(r) + " " + d.names.Catalog.RelationName(r, d.names.Options.SearchPath)
}

// kindWord is the kind of a relation in statements.
func kindWord(r *catalog.Relation) string { return strings.TrimPrefix(r.Word(), "composite ") }

// relationWords are those of the kinds that statements name.
var relationWords = map[ast.ObjectType]string{
	ast.ObjectTable: "table", ast.ObjectForeignTable: "foreign table", ast.ObjectView: "view", ast.ObjectMatView: "materialized view",
	ast.ObjectIndex: "index", ast.ObjectSequence: "sequence", ast.ObjectType_: "type",
}

// checkName chooses a name for a check of r over some columns.
func (d *Planner) checkName(r *catalog.Relation, columns []int16) string {
	if len(columns) == 1 {
		return d.constraintName(r, r.ColumnByNum(columns[0]).Name, "check")
	}
	return d.constraintName(r, "", "check")
}

// checkNames refuses a change that gives a name twice. The unique keys of the system catalogs would refuse it, too,
// but there that means that another transaction has been faster, and the statement would be tried again and again.
func (d *Planner) checkNames(next *catalog.Catalog, changed []uint32) {
	type place struct {
		schema uint32
		name   string
	}
	taken := map[place]bool{}
	for _, oid := range changed {
		r := next.RelationByOID(oid)
		if r == nil || r.Schema == 0 {
			continue
		}
		claim := func(name string) {
			holder := d.names.Catalog.Relation(r.Schema, name)
			if holder != nil && holder.Index != nil {
				holder = d.names.Catalog.RelationByOID(holder.Index.Table)
			}
			if taken[place{r.Schema, name}] || holder != nil && !slices.Contains(changed, holder.OID) {
				d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", name)
			}
			taken[place{r.Schema, name}] = true
		}
		claim(r.Name)
		for _, i := range r.Indexes {
			claim(i.Name)
		}
		for _, k := range r.Constraints {
			if r.Constraint(k.Name) != k {
				d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", k.Name, r.Name)
			}
		}
	}
}

// copyName chooses a name for an index that r has from another table.
func (d *Planner) copyName(r *catalog.Relation, i *catalog.Index) string {
	columns := keyNames(indexNames(i, r))
	switch {
	case i.IsPrimary():
		return d.keyIndexName(r, "", "pkey")
	case i.Excludes != nil && i.Temporal == 0:
		return d.keyIndexName(r, columns, "excl")
	case i.Constraint != 0:
		return d.keyIndexName(r, columns, "key")
	}
	return d.keyIndexName(r, columns, "idx")
}

// keyIndexName chooses a name for the index of a constraint, which gets it as well.
func (d *Planner) keyIndexName(r *catalog.Relation, name2, label string) string {
	return catalog.FreeName(r.Name, name2, label, func(name string) bool { return d.relationNameTaken(r.Schema, name) || d.constraintNameTaken(r, name) })
}

// skipMissing is IF EXISTS for a relation that does not exist.
func (d *Planner) skipMissing(kind string, rv *ast.RangeVar) {
	d.names.SkipFor(rv.Schema, rv.Name)
	d.names.Notice(pgerr.SuccessfulCompletion, "%s \"%s\" does not exist, skipping", kind, rv.Name)
}

// skipExisting is IF NOT EXISTS for a relation that exists.
func (d *Planner) skipExisting(schema, name string) *Change {
	d.names.SkipFor(schema, name)
	d.names.Notice(pgerr.DuplicateTable, "relation \"%s\" already exists, skipping", name)
	return d.Nothing()
}
