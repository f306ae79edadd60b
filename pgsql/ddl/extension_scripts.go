package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/syscat"
	"polyreme/pgwire/pgerr"
)

// A session runs the scripts of an extension statement by statement (session/extensions.go). What these make becomes a member.

// HasScripts tells whether a statement is about an extension whose rows are not in the program.
func HasScripts(stmt ast.Stmt) bool {
	var name string
	switch s := stmt.(type) {
	case *ast.CreateExtensionStmt:
		name = s.Name
	case *ast.AlterExtensionStmt:
		name = s.Name
	case *ast.AlterObjectSchemaStmt:
		if s.Object != ast.ObjectExtension {
			return false
		}
		name = s.Names[0]
	}
	return name != languageExtension && syscat.ExtensionNamed(name) == nil
}

// scripted returns the extension in whose script the statement stands, or nil.
func (d *Planner) scripted() *catalog.Extension {
	if d.names.Options.Setting == nil {
		return nil
	}
	name, _ := d.names.Options.Setting(settings.ScriptOf) // Every session has the parameter.
	return d.names.Catalog.Extension(name)
}

// ExtensionStep plans the change of an extension's own row.
func (d *Planner) ExtensionStep(s *ast.ExtensionStepStmt) *Change {
	home := d.schemaNamed(s.Schema)
	if lookup.IsTemporaryName(home.Name) {
		d.fail(-1, pgerr.Unsupported("extensions in temporary schemas are not supported"))
	}
	x := d.names.Catalog.Extension(s.Name)
	if x == nil {
		x = d.Edit.NewExtension(home, s.Name, s.Version, d.names.Role().OID)
		d.Edit.SetComment(catalog.PgExtensionOID, x.OID, 0, s.Comment)
	}
	x = d.Edit.Extension(x.OID)
	x.Schema, x.Edition, x.Fixed, x.Requires = home.OID, s.Version, !s.Relocatable, nil
	for _, name := range s.Requires {
		if name != languageExtension {
			x.Requires = append(x.Requires, d.installedExtension(name).OID)
		}
	}
	slices.Sort(x.Requires)
	if x.Requires = slices.Compact(x.Requires); extension.Named(s.Name).WorksInBackground {
		d.Edit.NoteBackgroundWork()
	}
	return d.Finish()
}

// ExtensionConfig plans pg_extension_config_dump.
func (d *Planner) ExtensionConfig(s *ast.ExtensionConfigStmt) *Change {
	x, r := d.scripted(), d.names.Catalog.RelationByOID(s.Relation)
	switch {
	case x == nil:
		d.failf(-1, pgerr.FeatureNotSupported, "pg_extension_config_dump() can only be called from an SQL script executed by CREATE EXTENSION")
	case r == nil:
		d.failf(-1, pgerr.UndefinedTable, "OID %d does not refer to a table", s.Relation)
	case r.Kind == catalog.KindComposite || d.names.Catalog.ExtensionOf(r.Named()) != x:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "table \"%s\" is not a member of the extension being created", r.Name)
	}
	d.Edit.Extension(x.OID).Configure(catalog.ConfigTable{Relation: r.OID, Condition: s.Condition})
	return d.Finish()
}

// checkReplaced keeps CREATE OR REPLACE in a script from taking an object that somebody else has put there.
func (d *Planner) checkReplaced(object catalog.Named) {
	d.checkOwn(object, "An extension is not allowed to replace an object that it does not own.")
}

// checkSkipped does the same for CREATE … IF NOT EXISTS.
func (d *Planner) checkSkipped(object catalog.Named) {
	d.checkOwn(object, "An extension may only use CREATE ... IF NOT EXISTS to skip object creation if the conflicting object is one that it already owns.")
}

func (d *Planner) checkOwn(object catalog.Named, rule string) {
	if x := d.scripted(); x != nil && d.names.Catalog.ExtensionOf(object) != x {
		d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "%s is not a member of extension \"%s\"", d.rootOf(object).name, x.Name).WithDetail("%s", rule))
	}
}
