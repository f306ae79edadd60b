package ddl

import (
	"regexp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateTSConfig plans CREATE TEXT SEARCH CONFIGURATION.
func (d *Planner) CreateTSConfig(s *ast.CreateTSConfigStmt) *Change {
	o := d.beginEntity(catalog.PgTSConfigOID, s.Name)
	config := &catalog.TextConfig{}
	o.Definition = config
	var parsed, copied bool
	for i := range s.Options {
		switch option := &s.Options[i]; option.Name {
		case "parser":
			config.Parser, parsed = d.FindEntity(ast.ObjectTSParser, d.optionNames(option), nil, false).OID, true
		case "copy":
			source := d.FindEntity(ast.ObjectTSConfiguration, d.optionNames(option), nil, false)
			config.Parser, config.Map, copied = source.Definition.(*catalog.TextConfig).Parser, source.Mappings(), true
		default:
			d.failf(-1, pgerr.SyntaxError, "text search configuration parameter \"%s\" not recognized", option.Name)
		}
	}
	if parsed && copied {
		d.failf(-1, pgerr.SyntaxError, "cannot specify both PARSER and COPY options")
	} else if config.Parser == 0 {
		d.failf(-1, pgerr.InvalidObjectDefinition, "text search parser is required")
	}
	d.addTextSearch(o, "pg_ts_config_cfgname_index", "cfgname, cfgnamespace")
	return d.Finish()
}

// addTextSearch adds an object. PostgreSQL leaves it to an index to find that its name is taken.
func (d *Planner) addTextSearch(o *catalog.Entity, index, columns string) *catalog.Entity {
	if d.names.Catalog.NamedIn(o.Class, o.Schema, o.Name) != nil {
		d.fail(-1, pgerr.New(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"%s\"", index).
			WithDetail("Key (%s)=(%s, %d) already exists.", columns, o.Name, o.Schema))
	}
	return d.Edit.NewEntity(*o)
}

// AlterTSConfig plans ADD, ALTER and DROP MAPPING.
func (d *Planner) AlterTSConfig(s *ast.AlterTSConfigStmt) *Change {
	o := d.Edit.Entity(d.ownEntity(ast.ObjectTSConfiguration, s.Name, nil).OID)
	kinds := d.tokenKinds(s.Tokens)
	var with []uint32
	for _, name := range s.Dictionaries {
		with = append(with, d.FindEntity(ast.ObjectTSDictionary, name, nil, false).OID)
	}
	config := &catalog.TextConfig{Parser: o.Definition.(*catalog.TextConfig).Parser, Map: slices.Clone(o.Mappings())}
	o.Definition = config
	if s.Replace != nil {
		old := d.FindEntity(ast.ObjectTSDictionary, s.Replace, nil, false).OID
		for i, m := range config.Map {
			if m.Dictionary == old && (kinds == nil || slices.Contains(kinds, m.Kind)) {
				config.Map[i].Dictionary = with[0]
			}
		}
		kinds = nil
	}
	for _, kind := range kinds {
		is := func(m catalog.Mapping) bool { return m.Kind == kind }
		switch has, name := slices.ContainsFunc(config.Map, is), textsearch.Kinds[kind-1][0]; {
		case has && s.Add:
			d.fail(-1, pgerr.New(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"pg_ts_config_map_index\"").
				WithDetail("Key (mapcfg, maptokentype, mapseqno)=(%d, %d, 1) already exists.", o.OID, kind))
		case !has && s.MissingOk:
			d.names.Notice(pgerr.SuccessfulCompletion, "mapping for token type \"%s\" does not exist, skipping", name)
		case !has && with == nil:
			d.failf(-1, pgerr.UndefinedObject, "mapping for token type \"%s\" does not exist", name)
		}
		config.Map = slices.DeleteFunc(config.Map, is)
		for _, dictionary := range with {
			config.Map = append(config.Map, catalog.Mapping{Kind: kind, Dictionary: dictionary})
		}
	}
	slices.SortStableFunc(config.Map, func(a, b catalog.Mapping) int { return int(a.Kind) - int(b.Kind) })
	d.checkUnindexed(o)
	return d.Finish()
}

func (d *Planner) tokenKinds(names []string) (kinds []textsearch.Kind) {
	for _, name := range names {
		at := slices.IndexFunc(textsearch.Kinds[:], func(k [2]string) bool { return k[0] == name })
		if at < 0 {
			d.failf(-1, pgerr.InvalidParameterValue, "token type \"%s\" does not exist", name)
		}
		if kind := textsearch.Kind(at + 1); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// CreateTSDictionary plans CREATE TEXT SEARCH DICTIONARY.
func (d *Planner) CreateTSDictionary(s *ast.CreateTSDictionaryStmt) *Change {
	o := d.beginEntity(catalog.PgTSDictOID, s.Name)
	var template uint32
	var options [][2]string
	for i := range s.Options {
		if option := &s.Options[i]; option.Name == "template" {
			template = d.textTemplate(d.optionNames(option))
		} else {
			options = append(options, d.dictionaryOption(option))
		}
	}
	if template == 0 {
		d.failf(-1, pgerr.InvalidObjectDefinition, "text search template is required")
	}
	o = d.addTextSearch(o, "pg_ts_dict_dictname_index", "dictname, dictnamespace")
	d.setDictionary(o, template, options)
	return d.Finish()
}

func (d *Planner) textTemplate(name []string) uint32 {
	if x := d.names.FindNamed(catalog.PgTSTemplateOID, name, -1); x != nil {
		return x.OID
	}
	// The template of an extension has a dictionary of the same name beside it.
	o := d.names.FindNamed(catalog.PgTSDictOID, name, -1)
	if o == nil || textsearch.FilterOf(o.OID) == nil {
		d.failf(-1, pgerr.UndefinedObject, "text search template \"%s\" does not exist", strings.Join(name, "."))
	}
	return textsearch.FilterOf(o.OID).Template
}

// AlterTSDictionary plans a change of the options of a dictionary.
func (d *Planner) AlterTSDictionary(s *ast.AlterTSDictionaryStmt) *Change {
	o := d.Edit.Entity(d.ownEntity(ast.ObjectTSDictionary, s.Name, nil).OID)
	options := textsearch.Options(o.Dictionary().Options)
	for i := range s.Options {
		option := &s.Options[i]
		if options = slices.DeleteFunc(options, func(old [2]string) bool { return old[0] == option.Name }); option.Arg != nil {
			options = append(options, d.dictionaryOption(option))
		}
	}
	d.setDictionary(o, o.Dictionary().Template, options)
	d.checkUnindexed(append(configsWith(d.names.Catalog, o), o)...)
	return d.Finish()
}

// dictionaryOption returns the name and the value of an option as the catalog has them. Only a number has no quotes.
func (d *Planner) dictionaryOption(o *ast.DefElem) [2]string {
	value := d.optionText(o)
	if strings.ContainsAny(o.Name+value, ",'=") {
		d.failf(-1, pgerr.InvalidParameterValue, "invalid value of text search dictionary parameter \"%s\"", o.Name)
	}
	if _, number := o.Arg.(ast.DefInt); !number {
		value = "'" + value + "'"
	}
	return [2]string{o.Name, value}
}

func (d *Planner) setDictionary(o *catalog.Entity, template uint32, options [][2]string) {
	var list []string
	for _, option := range options {
		list = append(list, option[0]+" = "+option[1])
	}
	builtin := template
	if x := d.names.Catalog.Entity(template); x != nil {
		own := x.Definition.(*catalog.TextTemplate)
		if builtin = own.Builtin(d.names.Catalog); own.Init == 0 && list != nil {
			d.failf(-1, pgerr.SyntaxError, "text search template \"%s\" does not accept options", x.Name)
		}
	}
	o.Definition = catalog.NewDictionary(o.OID, o.Name, template, builtin, strings.Join(list, ", "))
	d.names.Check(-1, o.Dictionary().Check())
}

// configsWith returns the configurations that have a dictionary.
func configsWith(c *catalog.Catalog, dictionary *catalog.Entity) []*catalog.Entity {
	return slices.DeleteFunc(c.Entities(catalog.PgTSConfigOID), func(o *catalog.Entity) bool {
		return !slices.ContainsFunc(o.Mappings(), func(m catalog.Mapping) bool { return m.Dictionary == dictionary.OID })
	})
}

// checkUnindexed refuses to change what a table may compute its indexes, columns or checks by: SQLite takes
// an index for damaged whose expression gives another value than it did.
func (d *Planner) checkUnindexed(changed ...*catalog.Entity) {
	d.names.Found.WholeSchema = true
	hasBody := func(oid uint32) bool {
		f := d.names.Catalog.Function(oid)
		return f != nil && f.Body != ""
	}
	for _, o := range changed {
		named := regexp.MustCompile(`(?i)(^|\W)` + regexp.QuoteMeta(o.Name) + `($|\W)`)
		inBody := slices.ContainsFunc(d.names.Catalog.Functions(), func(f *catalog.Function) bool {
			return named.MatchString(f.Body) || catalog.UsesTextSearch(f.Body, o.OID) || slices.Contains(f.Names, catalog.Named{Class: o.Class, OID: o.OID})
		})
		uses := func(text string) bool {
			return catalog.UsesTextSearch(text, o.OID) || inBody && slices.ContainsFunc(catalog.UsedFunctions(text), hasBody)
		}
		for _, r := range d.names.Catalog.Relations() {
			if !r.System && r.Stored() && (newDropper(d, 0).callsInTable(r, "", uses) != nil || uses(r.Key.Expressions()) || indexedByColumn(r)) {
				d.fail(-1, pgerr.Unsupported("changing %s is not supported while the definition of table \"%s\" may use it", d.printer().Describe(o), r.Name).
					WithHint("Drop the index, generated column or check that does, and add it again afterwards."))
			}
		}
	}
}

// indexedByColumn tells whether one of SQLite's indexes of a table may take its configuration from a column.
func indexedByColumn(r *catalog.Relation) bool {
	return slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool { return c.Type == types.RegconfigOID || c.Type == types.RegdictionaryOID }) &&
		slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool { return i.Where != "" || !i.Inverted && i.HasColumn(0) })
}

// textSearchUsers notes what depends on a configuration or a dictionary that goes.
func (d *dropper) textSearchUsers(o *catalog.Entity) {
	name := d.printer().Describe(o)
	d.needing(name, catalog.Named{Class: o.Class, OID: o.OID})
	d.users(name, func(text string) bool { return catalog.UsesTextSearch(text, o.OID) })
}

// filterUsers notes what depends on the template and the dictionary of an extension.
func (d *dropper) filterUsers(f *textsearch.Filter) {
	for _, o := range d.names.Catalog.Entities(catalog.PgTSDictOID) {
		if o.Dictionary().Template == f.Template {
			d.dropDependentEntity(o, "text search template "+f.Name)
		}
	}
	d.textSearchUsers(d.names.Catalog.Named(catalog.PgTSDictOID, f.Dictionary))
}
