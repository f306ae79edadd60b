package authorize

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
)

// Statement checks what a statement about the schema names.
func (c Checker) Statement(stmt ast.Stmt) {
	if c.Role().Superuser {
		return
	}
	switch s := stmt.(type) {
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.ViewStmt, *ast.CreateSeqStmt, *ast.CreateExtensionStmt,
		*ast.CreateEnumStmt, *ast.CreateRangeStmt, *ast.CompositeTypeStmt, *ast.CreateDomainStmt: // by Change
	case *ast.DropStmt:
		c.drop(s)
	case *ast.CreateTrigStmt:
		c.Require(acl.Trigger, catalog.PgClassOID, c.NamedRelation(s.Rel).OID)
	default:
		n, known := altered(stmt)
		if !known {
			c.Deny("must be superuser")
		}
		o := c.Find(n)
		c.Own(o)
		if _, index := stmt.(*ast.IndexStmt); index && o != nil {
			c.Require(acl.Create, catalog.PgNamespaceOID, o.Schema)
		}
	}
}

// altered returns the one object that a statement changes.
func altered(stmt ast.Stmt) (_ Named, known bool) {
	switch s := stmt.(type) {
	case *ast.AlterTableStmt:
		return Named{Rel: s.Rel}, true
	case *ast.IndexStmt:
		return Named{Rel: s.Rel}, true
	case *ast.AlterSeqStmt:
		return Named{Rel: s.Rel}, true
	case *ast.RefreshMatViewStmt:
		return Named{Rel: s.Rel}, true
	case *ast.AlterExtensionStmt:
		return Named{Type: ast.ObjectExtension, Names: []string{s.Name}}, true
	case *ast.AlterEnumStmt:
		return Named{Type: ast.ObjectType_, Names: s.Name}, true
	case *ast.AlterDomainStmt:
		return Named{Type: ast.ObjectType_, Names: s.Names}, true
	case *ast.AlterFunctionStmt:
		return Named{Type: s.Object, Function: &s.Function}, true
	case *ast.AlterOwnerStmt:
		return Named{s.Object, s.Names, nil, s.Function}, true
	case *ast.AlterObjectSchemaStmt:
		return Named{s.Object, s.Names, s.Rel, s.Function}, true
	case *ast.RenameStmt:
		return Named{s.Object, s.Names, s.Rel, s.Function}, true
	case *ast.CommentStmt:
		n := Named{s.Object, s.Names, nil, s.Function}
		switch s.Object {
		case ast.ObjectColumn, ast.ObjectTableConstraint, ast.ObjectDomainConstraint, ast.ObjectTrigger, ast.ObjectPolicy:
			n.Names = s.Names[:len(s.Names)-1]
		case ast.ObjectType_, ast.ObjectDomain:
			n.Names = s.Type.Names
		}
		return n, true
	}
	return Named{}, false
}

// drop is also for the owner of the schema that an object is in.
func (c Checker) drop(s *ast.DropStmt) {
	if s.Owner != nil {
		if o := c.Find(Named{Names: s.Owner}); o != nil {
			o.Word = "relation"
			c.Own(o)
		}
		return
	}
	own := func(n Named) {
		if o := c.Find(n); o != nil && (o.Schema == 0 || !c.Catalog.ActsAs(c.Role().OID, c.Catalog.SchemaByOID(o.Schema).Owner)) {
			c.Own(o)
		}
	}
	for _, names := range s.Names {
		own(Named{Type: s.Object, Names: names})
	}
	for _, t := range s.Types {
		own(Named{Type: s.Object, Names: t.Names})
	}
	for i := range s.Functions {
		own(Named{Type: s.Object, Function: &s.Functions[i]})
	}
}

// Truncated checks the tables of a TRUNCATE that is planned. Descendants go with their parents.
func (c Checker) Truncated(s *ast.TruncateStmt) {
	var below []*catalog.Relation
	for _, name := range s.Rels {
		r := c.NamedRelation(name)
		if c.Require(acl.Truncate, catalog.PgClassOID, r.OID); !name.Only {
			below = append(below, c.Catalog.Family(r)...)
		}
	}
	for _, r := range c.Relations {
		if r.Stored() && !slices.Contains(below, r) {
			if c.Require(acl.Truncate, catalog.PgClassOID, r.OID); r.Key != nil {
				below = append(below, c.Catalog.Family(r)...)
			}
		}
		for _, sequence := range c.Catalog.OwnedSequences(r.OID) {
			if s.RestartIdentity {
				c.Own(sequence.Object())
			}
		}
	}
}
