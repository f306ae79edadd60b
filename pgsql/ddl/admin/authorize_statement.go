package admin

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
)

// Authorize checks what a statement about the schema names.
func (p Planner) Authorize(stmt ast.Stmt) {
	if p.names.Role().Superuser {
		return
	}
	switch s := stmt.(type) {
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.ViewStmt, *ast.CreateSeqStmt, *ast.CreateExtensionStmt,
		*ast.CreateEnumStmt, *ast.CreateRangeStmt, *ast.CompositeTypeStmt, *ast.CreateDomainStmt,
		*ast.CreateAggregateStmt, *ast.CreateOperatorStmt, *ast.CreateCastStmt, *ast.CreateCollationStmt,
		*ast.CreateTSConfigStmt, *ast.CreateTSDictionaryStmt, *ast.CreateConversionStmt: // by Change
	case *ast.CreateBaseTypeStmt, *ast.AlterBaseTypeStmt: // Their planners ask for a superuser.
	case *ast.ExtensionConfigStmt: // It works only within a script, which a superuser has started.
	case *ast.CreateEventTrigStmt, *ast.AlterTableMoveAllStmt, *ast.WrapperStmt, *ast.UserMappingStmt, *ast.ImportForeignSchemaStmt,
		*ast.CreateOpClassStmt, *ast.CreateOpFamilyStmt, *ast.AlterOpFamilyStmt, *ast.CreateTSParserStmt, *ast.CreateTSTemplateStmt, *ast.CreateAmStmt: // by their planners
	case *ast.ServerStmt:
		if !s.Create {
			p.own(p.findObject(namedObject{kind: ast.ObjectForeignServer, names: []string{s.Name}}))
		}
	case *ast.PublicationStmt:
		if s.Verb != "CREATE" {
			p.own(p.findObject(namedObject{kind: ast.ObjectPublication, names: []string{s.Name}}))
		}
	case *ast.DropStmt:
		p.authorizeDrop(s)
	case *ast.CreateTrigStmt:
		p.names.Require(acl.Trigger, catalog.PgClassOID, p.names.NamedRelation(s.Rel).OID)
	default:
		n, known := altered(stmt)
		if !known {
			p.deny("must be superuser")
		}
		o := p.findObject(n)
		if s, ok := stmt.(*ast.CommentStmt); ok && o != nil && s.Object == ast.ObjectTableConstraint {
			o.Word = "relation"
		}
		if _, refresh := stmt.(*ast.RefreshMatViewStmt); refresh && o != nil && p.names.Catalog.Level.Has(level.Maintain) {
			p.names.Require(acl.Maintain, o.Class, o.OID)
		} else {
			p.own(o)
		}
		if _, index := stmt.(*ast.IndexStmt); index && o != nil {
			p.names.Require(acl.Create, catalog.PgNamespaceOID, o.Schema)
		}
	}
}

// altered returns the one object that a statement changes.
func altered(stmt ast.Stmt) (_ namedObject, known bool) {
	switch s := stmt.(type) {
	case *ast.AlterTableStmt:
		return namedObject{rel: s.Rel}, true
	case *ast.IndexStmt:
		return namedObject{rel: s.Rel}, true
	case *ast.AlterSeqStmt:
		return namedObject{rel: s.Rel}, true
	case *ast.RefreshMatViewStmt:
		return namedObject{rel: s.Rel}, true
	case *ast.AlterExtensionStmt:
		return namedObject{kind: ast.ObjectExtension, names: []string{s.Name}}, true
	case *ast.ExtensionMemberStmt:
		return namedObject{kind: ast.ObjectExtension, names: []string{s.Name}}, true
	case *ast.RefreshCollationStmt:
		return namedObject{kind: ast.ObjectCollation, names: s.Name}, true
	case *ast.RuleStmt:
		return namedObject{rel: s.Rel}, true
	case *ast.CreateStatsStmt:
		from, _ := s.From[0].(*ast.RangeVar)
		return namedObject{rel: from}, true
	case *ast.AlterEventTrigStmt:
		return namedObject{kind: ast.ObjectEventTrigger, names: []string{s.Name}}, true
	case *ast.AlterStatsStmt:
		return namedObject{kind: ast.ObjectStatistics, names: s.Name}, true
	case *ast.AlterOperatorStmt:
		return namedObject{kind: ast.ObjectOperator, function: &s.Operator}, true
	case *ast.AlterTSConfigStmt:
		return namedObject{kind: ast.ObjectTSConfiguration, names: s.Name}, true
	case *ast.AlterTSDictionaryStmt:
		return namedObject{kind: ast.ObjectTSDictionary, names: s.Name}, true
	case *ast.AlterEnumStmt:
		return namedObject{kind: ast.ObjectType_, names: s.Name}, true
	case *ast.AlterDomainStmt:
		return namedObject{kind: ast.ObjectType_, names: s.Names}, true
	case *ast.AlterFunctionStmt:
		return namedObject{kind: s.Object, function: &s.Function}, true
	case *ast.AlterOwnerStmt:
		return namedObject{s.Object, s.Names, nil, s.Function}, true
	case *ast.AlterObjectSchemaStmt:
		return namedObject{s.Object, s.Names, s.Rel, s.Function}, true
	case *ast.RenameStmt:
		return namedObject{s.Object, s.Names, s.Rel, s.Function}, true
	case *ast.CommentStmt:
		n := namedObject{s.Object, s.Names, nil, s.Function}
		switch s.Object {
		case ast.ObjectColumn, ast.ObjectTableConstraint, ast.ObjectDomainConstraint, ast.ObjectTrigger, ast.ObjectPolicy, ast.ObjectRule:
			n.names = s.Names[:len(s.Names)-1]
		case ast.ObjectType_, ast.ObjectDomain:
			n.names = s.Type.Names
		}
		return n, true
	}
	return namedObject{}, false
}

// authorizeDrop is also for the owner of the schema that an object is in.
func (p Planner) authorizeDrop(s *ast.DropStmt) {
	if s.Owner != nil {
		if o := p.findObject(namedObject{names: s.Owner}); o != nil {
			o.Word = "relation"
			p.own(o)
		}
		return
	}
	own := func(n namedObject) {
		if o := p.findObject(n); o != nil && (o.Schema == 0 || !p.names.Catalog.ActsAs(p.names.Role().OID, p.names.Catalog.SchemaByOID(o.Schema).Owner)) {
			if s.Object == ast.ObjectAggregate {
				o.Word = "aggregate"
			}
			p.own(o)
		}
	}
	for _, names := range s.Names {
		own(namedObject{kind: s.Object, names: names})
	}
	for _, t := range s.Types {
		own(namedObject{kind: s.Object, names: t.Names})
	}
	for i := range s.Functions {
		own(namedObject{kind: s.Object, function: &s.Functions[i]})
	}
}

// AuthorizeTruncate checks the tables of a TRUNCATE that is planned. Descendants go with their parents.
func (p Planner) AuthorizeTruncate(s *ast.TruncateStmt) {
	var below []*catalog.Relation
	for _, name := range s.Rels {
		r := p.names.NamedRelation(name)
		if p.names.Require(acl.Truncate, catalog.PgClassOID, r.OID); !name.Only {
			below = append(below, p.names.Catalog.Family(r)...)
		}
	}
	for _, r := range p.names.Found.Relations {
		if r.Stored() && !slices.Contains(below, r) {
			if p.names.Require(acl.Truncate, catalog.PgClassOID, r.OID); r.Key != nil {
				below = append(below, p.names.Catalog.Family(r)...)
			}
		}
		for _, sequence := range p.names.Catalog.OwnedSequences(r.OID) {
			if s.RestartIdentity {
				p.own(sequence.Object())
			}
		}
	}
}
