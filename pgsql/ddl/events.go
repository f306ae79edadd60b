package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// Events is what event triggers are told of a change of the schema.
type Events struct {
	Commands []Command
	Dropped  []catalog.Dropped
	Rewrites []TableRewrite
	Notices  []*pgerr.Error // of the statement, which come after those of the triggers at its start
}

// Command is a row of pg_event_trigger_ddl_commands(). One about privileges has no address, but a type.
type Command struct {
	catalog.Address
	Tag, Type string
}

// TableRewrite says that PostgreSQL would write the rows of a table anew, and why.
type TableRewrite struct {
	Table  uint32
	Reason int
}

// The bits of a reason.
const (
	rewritesPersistence = 1 << iota
	rewritesDefault
	rewritesColumn
)

// Events returns those of a change that a statement with a tag makes.
func (c *Change) Events(names *lookup.Names, stmt ast.Stmt, tag string) *Events {
	r := reporter{Events: &Events{}, Change: c, names: names, before: names.Catalog, after: cmp.Or(c.Catalog, names.Catalog), tag: tag}
	r.commands(stmt)
	if d := c.planner; d != nil {
		r.Dropped = d.Edit.Dropped(d.named)
		for _, t := range d.altered {
			if t.rewrites != 0 && t.r.Key == nil && t.r.Foreign == nil {
				r.Events.Rewrites = append(r.Events.Rewrites, TableRewrite{t.r.OID, t.rewrites})
			}
		}
	}
	return r.Events
}

// reporter finds the commands of a change.
type reporter struct {
	*Events
	*Change
	names         *lookup.Names
	before, after *catalog.Catalog
	tag           string
}

func (r reporter) tell(tag string, class, oid uint32) {
	if oid != 0 {
		r.Commands = append(r.Commands, Command{Address: catalog.Address{Class: class, OID: oid}, Tag: tag})
	}
}

// relation returns the one that a name in the statement has meant, as it is afterwards; or an empty one.
func (r reporter) relation(rv *ast.RangeVar) *catalog.Relation {
	none := &catalog.Relation{}
	return cmp.Or(r.after.RelationByOID(cmp.Or(r.names.FindRelation(rv), none).OID), none)
}

func (r reporter) part(rv *ast.RangeVar, class uint32, name string) {
	r.tell(r.tag, class, r.after.Part(r.relation(rv), class, name))
}

// privilegeTypes are the types of the commands about privileges.
var privilegeTypes = map[ast.ObjectType]string{
	ast.ObjectTable: "TABLE", ast.ObjectSequence: "SEQUENCE", ast.ObjectDomain: "DOMAIN", ast.ObjectFunction: "FUNCTION", ast.ObjectLanguage: "LANGUAGE",
	ast.ObjectLargeObject: "LARGE OBJECT", ast.ObjectSchema: "SCHEMA", ast.ObjectProcedure: "PROCEDURE", ast.ObjectRoutine: "ROUTINE",
	ast.ObjectType_: "TYPE", ast.ObjectForeignDataWrapper: "FOREIGN DATA WRAPPER", ast.ObjectForeignServer: "FOREIGN SERVER",
}

func (r reporter) commands(stmt ast.Stmt) {
	switch s := stmt.(type) {
	case *ast.DropStmt, *ast.DropOwnedStmt:
	case *ast.GrantStmt:
		r.Commands = []Command{{Tag: r.tag, Type: privilegeTypes[s.Object]}}
	case *ast.AlterDefaultPrivilegesStmt:
		r.Commands = []Command{{Tag: r.tag, Type: privilegeTypes[s.Action.Object] + "S"}}
	case *ast.CommentStmt:
		if r.planner != nil {
			r.Commands = []Command{{Address: r.planner.commented, Tag: r.tag}}
		}
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.SelectStmt:
		r.newTable()
	case *ast.AlterTableStmt:
		r.alteredTable(r.relation(s.Rel))
	case *ast.RefreshMatViewStmt:
		r.tell(r.tag, catalog.PgClassOID, r.relation(s.Rel).OID)
	case *ast.AlterSeqStmt:
		r.tell(r.tag, catalog.PgClassOID, r.relation(s.Rel).OID)
	case *ast.IndexStmt:
		r.newIndexes(r.tag, r.relation(s.Rel))
	case *ast.CreateTrigStmt:
		r.part(s.Rel, catalog.PgTriggerOID, s.Name)
	case *ast.RuleStmt:
		r.part(s.Rel, catalog.PgRewriteOID, s.Name)
	case *ast.PolicyStmt:
		r.part(s.Rel, catalog.PgPolicyOID, s.Name)
	case *ast.AlterObjectSchemaStmt:
		r.renamed(&ast.RenameStmt{Rel: s.Rel})
	case *ast.RenameStmt:
		r.renamed(s)
	case *ast.SubscriptionStmt:
		if s.Action != ast.SubscriptionDrop {
			r.subject()
		}
	case *ast.CreateOpClassStmt:
		for _, oid := range r.Changed {
			if x := r.after.Entity(oid); x != nil && x.Class == catalog.PgOpfamilyOID && r.before.Entity(oid) == nil {
				r.tell("CREATE OPERATOR FAMILY", x.Class, oid)
			}
		}
		r.subject()
	case *ast.PublicationStmt:
		r.publication(s)
	default:
		r.subject()
	}
}

// publication tells of the members that ALTER adds, or else of the publication.
func (r reporter) publication(s *ast.PublicationStmt) {
	if s.Verb == "CREATE" || s.Options != nil {
		r.subject()
	}
	for _, oid := range r.Changed {
		if x := r.after.Entity(oid); x != nil && x.Published() != nil && s.Verb != "CREATE" {
			r.tell(r.tag, x.Class, oid)
		}
	}
}

func (r reporter) renamed(s *ast.RenameStmt) {
	class := map[ast.ObjectType]uint32{
		ast.ObjectTableConstraint: catalog.PgConstraintOID, ast.ObjectTrigger: catalog.PgTriggerOID,
		ast.ObjectRule: catalog.PgRewriteOID, ast.ObjectPolicy: catalog.PgPolicyOID,
	}[s.Object]
	switch {
	case s.Rel == nil:
		r.subject()
	case class != 0:
		r.part(s.Rel, class, s.NewName)
	default:
		table := r.relation(s.Rel)
		if r.tell(r.tag, catalog.PgClassOID, table.OID); s.Sub != "" && table.OID != 0 {
			r.Commands[0].Sub = int32(table.Column(s.NewName).Num)
		}
	}
}

// subject tells of the one object of the tag's kind that the statement makes, or else changes.
func (r reporter) subject() {
	_, word, _ := strings.Cut(strings.ToLower(r.tag), " ")
	kinds := map[string][]string{
		"domain": {"type"}, "function": {"function", "aggregate"}, "routine": {"function", "aggregate", "procedure"},
		"statistics": {"statistics object"}, "foreign data wrapper": {"foreign-data wrapper"},
	}[word]
	var changed []catalog.Address
	for _, oid := range r.Changed {
		a := catalog.Address{OID: oid}
		if x, o := r.after.Entity(oid), r.after.Owned(oid); x != nil {
			a.Class = x.Class
		} else if o != nil && o.Word == "composite type" {
			a.Class, a.OID = catalog.PgTypeOID, r.after.RelationByOID(oid).RowType
		} else if o != nil {
			a.Class = o.Class
		}
		if typ := r.after.Identify(a).Type; typ == word || slices.Contains(kinds, typ) {
			changed = append(changed, a)
		}
	}
	at := slices.IndexFunc(changed, func(a catalog.Address) bool { return r.before.Identify(a).Text == "" })
	if at < 0 && word == "view" { // those that it reads have changed, too
		at = slices.IndexFunc(changed, func(a catalog.Address) bool {
			return r.before.RelationByOID(a.OID).View.SQL != r.after.RelationByOID(a.OID).View.SQL
		})
	}
	if len(changed) > 0 {
		r.tell(r.tag, changed[max(at, 0)].Class, changed[max(at, 0)].OID)
	}
}

// newTable tells what PostgreSQL makes of CREATE TABLE: its sequences, keys and foreign keys are commands of their own.
func (r reporter) newTable() {
	for _, oid := range r.Changed {
		table := r.after.RelationByOID(oid)
		if table == nil || !table.Stored() || r.before.RelationByOID(oid) != nil {
			continue
		}
		r.newSequences("CREATE SEQUENCE", table)
		r.tell(r.tag, catalog.PgClassOID, oid)
		r.newIndexes("CREATE INDEX", table)
		if slices.ContainsFunc(table.Constraints, func(k *catalog.Constraint) bool { return k.Kind == catalog.ForeignKey && k.Parent == 0 }) {
			r.tell("ALTER TABLE", catalog.PgClassOID, oid)
		}
		r.newSequences("ALTER SEQUENCE", table)
	}
}

func (r reporter) alteredTable(table *catalog.Relation) {
	r.newSequences("CREATE SEQUENCE", table)
	for _, s := range r.after.OwnedSequences(table.OID) {
		if was := r.before.RelationByOID(s.OID); was != nil && *was.Sequence != *s.Sequence {
			r.tell("ALTER SEQUENCE", catalog.PgClassOID, s.OID)
		}
	}
	r.tell(r.tag, catalog.PgClassOID, table.OID)
	r.newSequences("ALTER SEQUENCE", table)
}

func (r reporter) newSequences(tag string, table *catalog.Relation) {
	for _, s := range r.after.OwnedSequences(table.OID) {
		if r.before.RelationByOID(s.OID) == nil {
			r.tell(tag, catalog.PgClassOID, s.OID)
		}
	}
}

func (r reporter) newIndexes(tag string, table *catalog.Relation) {
	for _, i := range table.Indexes {
		if r.before.Index(i.OID) == nil && i.Parent == 0 {
			r.tell(tag, catalog.PgClassOID, i.OID)
		}
	}
}

// address is that of an object that DROP names.
func (r root) address() catalog.Address {
	switch {
	case r.relation != nil && r.relation.Kind == catalog.KindComposite:
		return catalog.Address{Class: catalog.PgTypeOID, OID: r.relation.RowType}
	case r.relation != nil:
		return catalog.Address{Class: catalog.PgClassOID, OID: r.relation.OID}
	case r.schema != nil:
		return catalog.Address{Class: catalog.PgNamespaceOID, OID: r.schema.OID}
	case r.declared != nil:
		return catalog.Address{Class: catalog.PgTypeOID, OID: uint32(r.declared.OID)}
	case r.function != nil:
		return catalog.Address{Class: catalog.PgProcOID, OID: uint32(r.function.OID)}
	case r.extension != nil:
		return catalog.Address{Class: catalog.PgExtensionOID, OID: r.extension.OID}
	}
	return catalog.Address{Class: r.entity.Class, OID: r.entity.OID}
}
