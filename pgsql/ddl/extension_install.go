package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// This file plans what is done with the extensions whose rows are in the program: a statement makes one visible in a schema.

// languageExtension is the extension that every database has.
const languageExtension = "plpgsql"

// installExtension is CREATE EXTENSION. It returns false where there is nothing to do.
func (d *Planner) installExtension(s *ast.CreateExtensionStmt, owner uint32) bool {
	if s.Name == languageExtension || d.names.Catalog.Extension(s.Name) != nil {
		if !s.IfNotExists {
			d.failf(-1, pgerr.DuplicateObject, "extension \"%s\" already exists", s.Name)
		}
		d.names.Notice(pgerr.DuplicateObject, "extension \"%s\" already exists, skipping", s.Name)
		return false
	}
	of := syscat.ExtensionNamed(s.Name)
	schema, cascade := "", false
	for _, o := range s.Options {
		switch text, _ := o.Arg.(ast.DefString); o.Name {
		case "cascade":
			cascade = true
		case "schema":
			schema = string(text)
		case "new_version":
			if string(text) != of.Version {
				d.failf(-1, pgerr.InvalidParameterValue, "extension \"%s\" has no installation script nor update path for version \"%s\"", of.Name, text)
			}
		}
	}
	home := d.schemaFor(schema, s.Name, -1)
	if lookup.IsTemporaryName(home.Name) {
		d.fail(-1, pgerr.Unsupported("extensions in temporary schemas are not supported"))
	}
	d.addExtension(of, home, owner, cascade)
	return true
}

// addExtension installs an extension, and with cascade those that it requires.
func (d *Planner) addExtension(of *syscat.Extension, home *catalog.Schema, owner uint32, cascade bool) *catalog.Extension {
	own := extension.Named(of.Name)
	var requires []uint32
	for _, name := range of.Requires {
		other := d.names.Catalog.Extension(name)
		if other == nil && !cascade {
			d.fail(-1, pgerr.New(pgerr.UndefinedObject, "required extension \"%s\" is not installed", name).
				WithHint("Use CREATE EXTENSION ... CASCADE to install required extensions too."))
		} else if other == nil {
			d.names.Notice(pgerr.SuccessfulCompletion, "installing required extension \"%s\"", name)
			other = d.addExtension(syscat.ExtensionNamed(name), home, owner, cascade)
		}
		requires = append(requires, other.OID)
	}
	d.checkMembers(of, home)
	x := d.Edit.NewExtension(home, of.Name, of.Version, owner)
	x.Requires = requires
	d.Edit.SetComment(catalog.PgExtensionOID, x.OID, 0, of.Comment)
	for _, f := range builtin.FunctionsOf(x.Name) {
		if args, shown := own.Views[f.Name]; shown {
			d.addExtensionView(x, home, f, args)
		}
		if slices.Contains(own.Restricted, f.Name) {
			d.Edit.SetACL(&catalog.Object{Class: catalog.PgProcOID, OID: uint32(f.OID)}, acl.List{{Grantee: owner, Grantor: owner, Rights: acl.Execute}})
		}
	}
	return x
}

func (d *Planner) addExtensionView(x *catalog.Extension, home *catalog.Schema, f *builtin.Function, args string) {
	r := d.Edit.NewView(home, f.Name, x.Owner, &catalog.View{SQL: "SELECT * FROM " + catalog.FunctionMark(f) + "(" + args + ") AS " + f.Name})
	for i := len(f.Args); i < len(f.AllArgs); i++ {
		d.Edit.NewColumn(r, f.ArgNames[i], f.AllArgs[i], -1).Physical = ""
	}
	d.Edit.SetACL(r.Object(), append(slices.Clone(d.Edit.ACL(r.Object())), acl.Item{Grantee: acl.Public, Grantor: x.Owner, Rights: acl.Select}))
	x.Add(r.Named())
}

// checkMembers refuses a schema that has something of the name of a member.
func (d *Planner) checkMembers(of *syscat.Extension, schema *catalog.Schema) {
	for f := range of.Select("pg_type", "typname typelem") {
		if f[1] == "0" && d.Edit.TypeNameTaken(schema.OID, f[0]) {
			d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", f[0])
		}
	}
	for _, f := range builtin.FunctionsOf(of.Name) {
		if _, shown := extension.Named(of.Name).Views[f.Name]; shown && d.Edit.TypeNameTaken(schema.OID, f.Name) {
			d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", f.Name)
		}
		if d.names.Catalog.FunctionWith(schema.OID, f.Name, f.Args) != nil {
			d.failf(-1, pgerr.DuplicateFunction, "function \"%s\" already exists with same argument types", f.Name)
		}
	}
}

// installedExtension returns the installed extension of a name, or raises 42704.
func (d *Planner) installedExtension(name string) *catalog.Extension {
	x := d.names.Catalog.Extension(name)
	if x == nil && name == languageExtension {
		d.fail(-1, pgerr.Unsupported("the extension \"%s\" cannot be changed", name).WithHint("Every database has it."))
	}
	if x == nil {
		d.failf(-1, pgerr.UndefinedObject, "extension \"%s\" does not exist", name)
	}
	return x
}

// updateExtension is ALTER EXTENSION … UPDATE: there is one version of each.
func (d *Planner) updateExtension(s *ast.AlterExtensionStmt) {
	x := d.installedExtension(s.Name)
	if s.Version != "" && s.Version != x.Edition {
		d.failf(-1, pgerr.InvalidParameterValue, "extension \"%s\" has no update path from version \"%s\" to version \"%s\"", x.Name, x.Edition, s.Version)
	}
	d.names.Notice(pgerr.SuccessfulCompletion, "version \"%s\" of extension \"%s\" is already installed", x.Edition, x.Name)
}

// moveExtension is ALTER EXTENSION … SET SCHEMA.
func (d *Planner) moveExtension(s *ast.AlterObjectSchemaStmt) *Change {
	x := d.installedExtension(s.Names[0])
	schema := d.schemaFor(s.NewSchema, x.Name, -1)
	switch {
	case schema.OID == x.Schema:
		return d.Nothing()
	case lookup.IsTemporaryName(schema.Name):
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	d.checkMembers(syscat.ExtensionNamed(x.Name), schema)
	d.Edit.Extension(x.OID).Schema = schema.OID
	var relations []*catalog.Relation
	for _, m := range x.Members {
		if m.Class != catalog.PgClassOID {
			d.fail(-1, pgerr.Unsupported("moving extension \"%s\" is not supported while it has %s", x.Name, d.rootOf(m).name).
				WithHint("Take that out with ALTER EXTENSION … DROP first."))
		}
		relations = append(relations, d.names.Catalog.RelationByOID(m.OID))
	}
	return d.moveAll(relations, schema)
}

// viewOperators returns the operators of extensions that views use. Their texts are what users wrote,
// which may say LIKE.
func viewOperators(cat *catalog.Catalog) map[uint32][]*builtin.Operator {
	used := map[uint32][]*builtin.Operator{}
	for _, view := range cat.Relations() {
		if view.View == nil || view.System {
			continue
		}
		note := func(op *builtin.Operator) {
			if op != nil && op.Extension != "" {
				used[view.OID] = append(used[view.OID], cmp.Or(builtin.OperatorByOID(op.OID), op))
			}
		}
		a := analyze.New(view.View.SQL, lookup.Options{Catalog: cat, SearchPath: analyze.CatalogPath}, analyze.Printing)
		tree.WalkQuery(a.StoredQuery(view.View.SQL), func(x tree.Expr) bool {
			switch x := x.(type) {
			case *tree.Op:
				note(x.Op)
			case *tree.ArrayOp:
				note(x.Op)
			}
			return true
		})
	}
	return used
}
