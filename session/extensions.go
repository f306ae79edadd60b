package session

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/extension/scripts"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// Extensions with scripts
//
// The client's node reads the files, and runs their statements in the client's transaction. So the log has ordinary changes of the
// schema, and no other node needs the files (docs/decisions/0125).

// languageExtension is the extension that every database has. It has no object in a catalog.Catalog.
const languageExtension = "plpgsql"

// installer runs one statement about such an extension.
type installer struct {
	*functionHost
	pending []string // are the extensions that wait for those which they require
}

// scriptedExtension is CREATE EXTENSION, ALTER EXTENSION … UPDATE or ALTER EXTENSION … SET SCHEMA.
func (s *Session) scriptedExtension(ctx context.Context, p *portal, r *pgwire.Reply) error {
	if err := s.client.CheckWritable(p.Plan.Tag); err != nil {
		return err
	} else if !s.client.Settings().Is(settings.ScriptOf, "") {
		return pgerr.New(pgerr.FeatureNotSupported, "nested %s is not supported", p.Plan.Tag)
	}
	s.currentAuthority(ctx)
	err := s.withEvents(ctx, p.Plan.Tag, func(e *events) error {
		h, leave, err := s.enterFunction(ctx, true)
		if err != nil {
			return err
		}
		defer leave()
		needTransaction(s.client)
		e.compound, e.scripted = true, true
		defer func() { e.compound = false }()
		in, from := &installer{functionHost: h}, len(e.commands)
		switch t := p.Plan.Raw.Stmt.(type) {
		case *ast.CreateExtensionStmt:
			err = in.create(t)
		case *ast.AlterExtensionStmt:
			err = in.update(t)
		case *ast.AlterObjectSchemaStmt:
			err = in.move(t.Names[0], t.NewSchema)
		}
		e.commands = append(e.commands[:from], asOneCommand(e.commands[from:], p.Plan.Tag)...)
		return err
	})
	if err == nil {
		r.CommandComplete(p.Plan.Tag)
	}
	return err
}

// asOneCommand returns the commands of scripts, and after them one for each extension in the place of the changes of its row.
func asOneCommand(commands []ddl.Command, tag string) []ddl.Command {
	var parts, wholes []ddl.Command
	for _, c := range commands {
		if c.Class != catalog.PgExtensionOID {
			parts = append(parts, c)
		} else if c.Tag = tag; !slices.Contains(wholes, c) {
			wholes = append(wholes, c)
		}
	}
	return append(parts, wholes...)
}

func (in *installer) catalog() *catalog.Catalog {
	cat, _ := in.authority()
	return cat
}

// needSuperuser refuses all others, since a script may do anything.
func (in *installer) needSuperuser(verb, name string) error {
	if cat, me := in.authority(); !cat.Attributes(me).Superuser {
		return pgerr.New(pgerr.InsufficientPrivilege, "permission denied to %s extension \"%s\"", verb, name).WithHint("Must be superuser to %s this extension.", verb)
	}
	return nil
}

// own runs a statement that has no text of the client's.
func (in *installer) own(stmt ast.Stmt, text string) error {
	_, err := in.Run(in.ctx, &plpgsql.Statement{Text: text, Raw: ast.RawStmt{Stmt: stmt, End: len(text)}}, nil, plpgsql.NoRows)
	return err
}

func (in *installer) exec(sql string) error {
	st, err := in.parsed(sql)
	if err == nil {
		_, err = in.Run(in.ctx, st, nil, plpgsql.NoRows)
	}
	if err != nil {
		return inBody(err, sql)
	}
	return nil
}

// wish is what CREATE EXTENSION says besides the name.
type wish struct {
	schema, version string
	cascade         bool
}

func (in *installer) create(s *ast.CreateExtensionStmt) error {
	if in.catalog().Extension(s.Name) != nil {
		exists := pgerr.New(pgerr.DuplicateObject, "extension \"%s\" already exists", s.Name)
		if !s.IfNotExists {
			return exists
		}
		exists.Message += ", skipping"
		in.Notice(exists)
		return nil
	}
	var w wish
	for _, o := range s.Options {
		switch text, _ := o.Arg.(ast.DefString); o.Name {
		case "cascade":
			w.cascade = true
		case "schema":
			w.schema = string(text)
		case "new_version":
			w.version = string(text)
		}
	}
	return in.install(s.Name, w)
}

// install installs an extension of either kind, which the database lacks.
func (in *installer) install(name string, w wish) error {
	if extension.Named(name).Rows != "" {
		sql := "CREATE EXTENSION " + catalog.QuoteIdent(name) + " CASCADE"
		if w.schema != "" {
			sql += " SCHEMA " + catalog.QuoteIdent(w.schema)
		}
		return in.exec(sql)
	}
	p, err := in.manager.extensionPackage(name)
	if err = cmp.Or(err, in.needSuperuser("create", name)); err != nil {
		return err
	}
	steps, err := p.Install(w.version)
	if err != nil {
		return err
	}
	schema, err := in.schemaOfNew(name, steps[0].Control, w)
	if err != nil {
		return err
	}
	return in.take(p, steps, schema, w)
}

// schemaOfNew returns the name of the schema that an extension goes into. It creates one that the control file prescribes.
func (in *installer) schemaOfNew(name string, c scripts.Control, w wish) (string, error) {
	cat := in.catalog()
	switch {
	case w.schema != "" && cat.Schema(w.schema) == nil:
		return "", pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", w.schema)
	case c.Schema != "" && w.schema != "" && w.schema != c.Schema && !w.cascade:
		return "", pgerr.New(pgerr.FeatureNotSupported, "extension \"%s\" must be installed in schema \"%s\"", name, c.Schema)
	case c.Schema != "" && cat.Schema(c.Schema) == nil:
		return c.Schema, in.exec("CREATE SCHEMA " + catalog.QuoteIdent(c.Schema))
	}
	for _, schema := range append([]string{c.Schema, w.schema, c.DefaultSchema}, in.client.NamedPath()...) {
		if cat.Schema(schema) != nil {
			return schema, nil
		}
	}
	return "", pgerr.New(pgerr.InvalidSchemaName, "no schema has been selected to create in")
}

// installed returns an extension that the current role is about to change.
func (in *installer) installed(verb, name string) (*catalog.Extension, error) {
	x := in.catalog().Extension(name)
	if x == nil {
		return nil, pgerr.New(pgerr.UndefinedObject, "extension \"%s\" does not exist", name)
	} else if !in.catalog().ActsAs(in.Role(), x.Owner) {
		return nil, pgerr.New(pgerr.InsufficientPrivilege, "must be owner of extension %s", name)
	}
	return x, in.needSuperuser(verb, name)
}

func (in *installer) update(s *ast.AlterExtensionStmt) error {
	x, err := in.installed("update", s.Name)
	if err != nil {
		return err
	}
	var p *scripts.Package
	var steps []scripts.Step
	if s.Version != x.Edition {
		if p, err = in.manager.extensionPackage(s.Name); err != nil {
			return err
		}
		if steps, err = p.Update(x.Edition, s.Version); err != nil {
			return err
		}
	}
	if len(steps) == 0 {
		in.Notice(pgerr.New(pgerr.SuccessfulCompletion, "version \"%s\" of extension \"%s\" is already installed", x.Edition, x.Name))
	}
	return in.take(p, steps, in.catalog().SchemaByOID(x.Schema).Name, wish{})
}

// take runs scripts, each after the extensions that it requires and after the extension has got its version.
func (in *installer) take(p *scripts.Package, steps []scripts.Step, schema string, w wish) error {
	for _, step := range steps {
		places := scripts.Places{Owner: in.client.User(), Schema: schema}
		for _, other := range step.Requires {
			home, err := in.require(p.Name, other, w)
			if err != nil {
				return err
			}
			places.Required = append(places.Required, home)
		}
		text, err := p.Text(step, places)
		if err != nil {
			return err
		}
		row := &ast.ExtensionStepStmt{Name: p.Name, Version: step.Version, Schema: schema, Relocatable: step.Relocatable, Requires: step.Requires, Comment: step.Comment}
		if err := in.record(row); err != nil {
			return err
		}
		if err := in.runScript(p.Name, path.Base(step.File), text, places); err != nil {
			return err
		}
	}
	return nil
}

// record changes the row of an extension. The text is for the audit log.
func (in *installer) record(row *ast.ExtensionStepStmt) error {
	return in.own(row, fmt.Sprintf("CREATE EXTENSION %s SCHEMA %s VERSION %s", catalog.QuoteIdent(row.Name), catalog.QuoteIdent(row.Schema), catalog.QuoteIdent(row.Version)))
}

// require returns the schema of an extension that another one requires, and installs it first if the statement says CASCADE.
func (in *installer) require(by, name string, w wish) (schema string, err error) {
	switch {
	case name == languageExtension:
		return "pg_catalog", nil
	case in.catalog().Extension(name) != nil:
	case !w.cascade:
		return "", pgerr.New(pgerr.UndefinedObject, "required extension \"%s\" is not installed", name).
			WithHint("Use CREATE EXTENSION ... CASCADE to install required extensions too.")
	case name == by || slices.Contains(in.pending, name):
		return "", pgerr.New(pgerr.InvalidRecursion, "cyclic dependency detected between extensions \"%s\" and \"%s\"", name, by)
	default:
		in.Notice(pgerr.New(pgerr.SuccessfulCompletion, "installing required extension \"%s\"", name))
		in.pending = append(in.pending, by)
		if err := in.install(name, wish{schema: w.schema, cascade: true}); err != nil {
			return "", err
		}
		in.pending = in.pending[:len(in.pending)-1]
	}
	return in.catalog().SchemaByOID(in.catalog().Extension(name).Schema).Name, nil
}

// runScript runs the statements of one file. What they set ends with it.
func (in *installer) runScript(name, file, text string, places scripts.Places) error {
	outside, base := in.client.Settings(), in.client.Base()
	defer in.client.Use(outside, base)
	searched := []string{catalog.QuoteIdent(places.Schema)}
	for _, schema := range places.Required {
		if schema != "pg_catalog" && !slices.Contains(searched, catalog.QuoteIdent(schema)) { // pg_catalog comes first unless the path names it.
			searched = append(searched, catalog.QuoteIdent(schema))
		}
	}
	inside := outside.Override("search_path", strings.Join(searched, ", ")+", pg_temp").Override("check_function_bodies", "off").
		Override("standard_conforming_strings", "on")
	if outside.MessageLevel < noticeRanks["WARNING"] {
		inside = inside.Override("client_min_messages", "warning")
	}
	in.client.Use(inside, base)
	located := func(err error, characters int) error {
		e := *pgerr.From(err)
		line := 1 + strings.Count(string([]rune(text)[:max(characters-1, 0)]), "\n")
		e.Position, e.Where = 0, strings.TrimPrefix(fmt.Sprintf("%s\nextension script file \"%s\", near line %d", e.Where, file, line), "\n")
		return &e
	}
	raws, err := in.Options().Parse(text)
	if err != nil {
		return located(err, pgerr.From(err).Position)
	}
	for _, raw := range raws {
		if now := in.client.Settings(); !now.Is(settings.ScriptOf, name) { // Also RESET ALL takes it away.
			in.client.Use(now.Override(settings.ScriptOf, name), base)
		}
		if _, ends := raw.Stmt.(*ast.TransactionStmt); ends {
			err = pgerr.New(pgerr.FeatureNotSupported, "transaction control statements are not allowed within an extension script")
		} else {
			err = in.exec(text[raw.Start:raw.End])
		}
		if err != nil {
			return located(err, ast.Character(text, raw.Start))
		}
	}
	return nil
}

// move moves a relocatable extension with its members.
func (in *installer) move(name, schema string) error {
	x, err := in.installed("move", name)
	if err != nil {
		return err
	}
	cat := in.catalog()
	from, to := cat.SchemaByOID(x.Schema).Name, cat.Schema(schema)
	switch {
	case to == nil:
		return pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", schema)
	case cat.ExtensionOf(catalog.Named{Class: catalog.PgNamespaceOID, OID: to.OID}) == x:
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot move extension \"%s\" into schema \"%s\" because the extension contains the schema", name, schema)
	case schema == from:
		return nil
	case x.Fixed:
		return pgerr.New(pgerr.FeatureNotSupported, "extension \"%s\" does not support SET SCHEMA", name)
	}
	for _, m := range x.Members {
		id := in.catalog().Identify(catalog.Address{Class: m.Class, OID: m.OID})
		if sequence := cat.Sequence(m.OID); id.Schema == "" || sequence != nil && sequence.OwnedBy != 0 { // It is in no schema, or goes with its table.
			continue
		} else if id.Schema != from {
			return pgerr.New(pgerr.FeatureNotSupported, "extension \"%s\" does not support SET SCHEMA", name).
				WithDetail("%s %s is not in the extension's schema \"%s\"", id.Type, id.Text, from)
		}
		if m.Class == catalog.PgProcOID {
			id.Type = "routine"
		}
		if err := in.exec("ALTER " + id.Type + " " + id.Text + " SET SCHEMA " + catalog.QuoteIdent(schema)); err != nil {
			return err
		}
	}
	row := &ast.ExtensionStepStmt{Name: name, Version: x.Edition, Schema: schema, Relocatable: true}
	for _, other := range x.Requires {
		row.Requires = append(row.Requires, cat.ExtensionByOID(other).Name)
	}
	return in.record(row)
}

// dumpWithExtension is pg_extension_config_dump.
func (f *functions) dumpWithExtension(table, condition types.Value) (types.Value, error) {
	stmt := &ast.ExtensionConfigStmt{Relation: uint32(table.Int64()), Condition: string(condition.Bytes)}
	return types.TextValue(""), f.client.Amid(func(ctx context.Context) error {
		h, leave, err := (*Session)(f).enterFunction(ctx, true)
		if err != nil {
			return err
		}
		defer leave()
		return (&installer{functionHost: h}).own(stmt, fmt.Sprintf("SELECT pg_extension_config_dump(%d, …)", stmt.Relation))
	})
}
