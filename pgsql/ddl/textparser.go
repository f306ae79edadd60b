package ddl

import (
	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// textMethod is an option of a parser or a template of text search, which names a function.
type textMethod struct {
	option   string
	function *uint32
	args     []types.OID
	optional bool
}

const internal = types.InternalOID

// CreateTSParser plans CREATE TEXT SEARCH PARSER.
func (d *Planner) CreateTSParser(s *ast.CreateTSParserStmt) *Change {
	x, p := d.beginOwnerless(catalog.PgTSParserOID, s.Name), &catalog.TextParser{}
	d.readTextMethods(x, s.Options, []textMethod{
		{"start", &p.Start, []types.OID{internal, types.Int4OID}, false},
		{"gettoken", &p.Token, []types.OID{internal, internal, internal}, false},
		{"end", &p.End, []types.OID{internal}, false},
		{"lextypes", &p.Types, []types.OID{internal}, false},
		{"headline", &p.Headline, []types.OID{internal, internal, types.TsqueryOID}, true},
	})
	builtin := *d.names.Catalog.Named(catalog.PgTSParserOID, textsearch.DefaultParser).Definition.(*catalog.TextParser)
	if p.Headline == 0 {
		builtin.Headline = 0
	}
	if *p != builtin {
		d.fail(-1, pgerr.Unsupported("a text search parser with these functions is not supported").WithHint("Give it the functions of the parser \"default\"."))
	}
	x.Definition = p
	d.addTextSearch(x, "pg_ts_parser_prsname_index", "prsname, prsnamespace")
	return d.Finish()
}

// CreateTSTemplate plans CREATE TEXT SEARCH TEMPLATE.
func (d *Planner) CreateTSTemplate(s *ast.CreateTSTemplateStmt) *Change {
	x, t := d.beginOwnerless(catalog.PgTSTemplateOID, s.Name), &catalog.TextTemplate{}
	d.readTextMethods(x, s.Options, []textMethod{
		{"init", &t.Init, []types.OID{internal}, true},
		{"lexize", &t.Lexize, []types.OID{internal, internal, internal, internal}, false},
	})
	if t.Builtin(d.names.Catalog) == 0 {
		d.fail(-1, pgerr.Unsupported("a text search template with these functions is not supported").WithHint("Give it the functions of a built-in template."))
	}
	x.Definition = t
	d.addTextSearch(x, "pg_ts_template_tmplname_index", "tmplname, tmplnamespace")
	return d.Finish()
}

// beginOwnerless is beginEntity for a parser or a template, which belongs to all superusers.
func (d *Planner) beginOwnerless(class uint32, name []string) *catalog.Entity {
	d.mustBeSuperuser("create " + catalog.ClassWord(class) + "s")
	x := d.beginEntity(class, name)
	x.Owner = 0
	return x
}

func (d *Planner) readTextMethods(x *catalog.Entity, options []ast.DefElem, methods []textMethod) {
	named := map[string]textMethod{}
	for _, m := range methods {
		named[m.option] = m
	}
	for i := range options {
		m, known := named[options[i].Name]
		if !known {
			d.failf(-1, pgerr.SyntaxError, "%s parameter \"%s\" not recognized", x.Word(), options[i].Name)
		}
		*m.function = uint32(d.requireFunction(d.optionNames(&options[i]), m.args...).OID)
	}
	for _, m := range methods {
		if *m.function == 0 && !m.optional {
			d.failf(-1, pgerr.InvalidObjectDefinition, "%s %s method is required", x.Word(), m.option)
		}
	}
}
