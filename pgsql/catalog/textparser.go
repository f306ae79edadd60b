package catalog

import (
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// The classes of the parsers and templates of text search. Their functions take arguments of type internal, which no function
// of a user can. So one that a schema declares is a built-in one under another name.
const (
	PgTSParserOID   uint32 = 3601
	PgTSTemplateOID uint32 = 3764
)

// TextParser is a row of pg_ts_parser. Its fields are functions, and only Headline may be 0.
type TextParser struct{ Start, Token, End, Headline, Types uint32 }

// TextTemplate is a row of pg_ts_template. Its fields are functions, and Init may be 0.
type TextTemplate struct{ Init, Lexize uint32 }

// builtinTemplate returns the template of the system that has a function for lexemes, or 0.
func builtinTemplate(lexize uint32) uint32 {
	for f := range syscat.Select("pg_ts_template", "oid tmpllexize") {
		if fieldOID(f[1]) == lexize {
			return fieldOID(f[0])
		}
	}
	return 0
}

// Builtin returns the template of the system that does the same, or 0.
func (t *TextTemplate) Builtin(c *Catalog) uint32 {
	own := c.Named(PgTSTemplateOID, builtinTemplate(t.Lexize))
	if own == nil || t.Init != 0 && t.Init != own.Definition.(*TextTemplate).Init {
		return 0
	}
	return own.OID
}

// TextParser implements builtin.Catalog.
func (f *Functions) TextParser(name string) uint32 {
	if parts, ok := ParseName(name); ok {
		if x := f.Current().ResolveNamed(PgTSParserOID, f.path(), parts); x != nil {
			return x.OID
		}
	}
	return 0
}

var (
	pgTSParser   = newTable("pg_ts_parser", `oid* prsname prsnamespace prsstart prstoken prsend prsheadline prslextype`)
	pgTSTemplate = newTable("pg_ts_template", `oid* tmplname tmplnamespace tmplinit tmpllexize`)
)

// Needs implements Definition.
func (*TextParser) Needs() []Named { return nil }

func (*TextParser) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

func (t *TextParser) row(w *rowWriter, x *Entity) {
	w.add(pgTSParser, cells{
		"oid": number(x.OID), "prsname": text(x.Name), "prsnamespace": number(x.Schema), "prsstart": number(t.Start), "prstoken": number(t.Token),
		"prsend": number(t.End), "prsheadline": number(t.Headline), "prslextype": number(t.Types),
	})
}

func readTextParser(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Schema: oidOf(v[2]), Definition: &TextParser{oidOf(v[3]), oidOf(v[4]), oidOf(v[5]), oidOf(v[6]), oidOf(v[7])}}
}

// Needs implements Definition.
func (*TextTemplate) Needs() []Named { return nil }

func (*TextTemplate) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

func (t *TextTemplate) row(w *rowWriter, x *Entity) {
	w.add(pgTSTemplate, cells{
		"oid": number(x.OID), "tmplname": text(x.Name), "tmplnamespace": number(x.Schema), "tmplinit": number(t.Init), "tmpllexize": number(t.Lexize),
	})
}

func readTextTemplate(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Schema: oidOf(v[2]), Definition: &TextTemplate{oidOf(v[3]), oidOf(v[4])}}
}
