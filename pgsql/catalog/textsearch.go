package catalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The classes of text search.
const (
	PgTSDictOID   uint32 = 3600
	PgTSConfigOID uint32 = 3602
)

// Mapping is a row of pg_ts_config_map. Those of a kind are asked in their order.
type Mapping struct {
	Kind       textsearch.Kind
	Dictionary uint32
}

// TextConfig is the definition of a configuration of text search.
type TextConfig struct {
	Parser uint32
	Map    []Mapping
}

// Dictionary is a row of pg_ts_dict.
type Dictionary struct {
	Template uint32
	Options  string // dictinitoption

	made func() (*textsearch.Dictionary, error)
}

// NewDictionary returns the definition of the dictionary with an OID and a name. builtin is the template of the system or
// of an extension that does what its own does.
func NewDictionary(oid uint32, name string, template, builtin uint32, options string) *Dictionary {
	return &Dictionary{template, options, sync.OnceValues(func() (*textsearch.Dictionary, error) {
		return textsearch.NewDictionary(types.OID(oid), name, types.OID(builtin), options)
	})}
}

// Check tells what is wrong with its template or its options.
func (d *Dictionary) Check() error {
	made, err := d.made()
	if err != nil {
		return err
	}
	return made.Check()
}

// filterDictionaries has the dictionary that the extension of each filter brings.
var filterDictionaries = func() map[*textsearch.Filter]*Dictionary {
	all := map[*textsearch.Filter]*Dictionary{}
	for _, f := range textsearch.Filters() {
		all[f] = NewDictionary(f.Dictionary, f.Name, f.Template, f.Template, "rules = '"+f.Name+"'")
	}
	return all
}()

// filterEntry is the dictionary of a filter if its extension is installed, and else nil. Its row is the extension's to write.
func (c *Catalog) filterEntry(f *textsearch.Filter) *Entity {
	x := c.Extension(f.Name)
	if x == nil {
		return nil
	}
	return &Entity{Class: PgTSDictOID, OID: f.Dictionary, Schema: x.Schema, Owner: x.Owner, Name: f.Name, Definition: filterDictionaries[f]}
}

// Mappings returns those of a configuration, also of one of the system's.
func (o *Entity) Mappings() (all []Mapping) {
	if o.OID >= FirstUserOID {
		return o.Definition.(*TextConfig).Map
	}
	config, _ := textsearch.ConfigOf(types.OID(o.OID)) // one that lacks a stemmer can be copied and mended
	for i := range textsearch.Kinds {
		for _, d := range config.Dictionaries(textsearch.Kind(i + 1)) {
			all = append(all, Mapping{textsearch.Kind(i + 1), uint32(d.OID())})
		}
	}
	return all
}

// DefaultTextConfig checks a value of default_text_search_config, and returns it with its schema.
func (c *Catalog) DefaultTextConfig(value string, path []string) (string, error) {
	if name, ok := ParseName(value); ok {
		if config := c.ResolveNamed(PgTSConfigOID, path, name); config != nil {
			return c.NameOf(config, nil), nil
		}
	}
	return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"default_text_search_config\": \"%s\"", value)
}

// TextConfig implements builtin.Catalog.
func (f *Functions) TextConfig(oid uint32) *textsearch.Config {
	c := f.Current()
	o := c.Named(PgTSConfigOID, oid)
	if o == nil {
		return nil
	}
	config := new(textsearch.Config)
	if parser := c.Entity(o.Definition.(*TextConfig).Parser); parser != nil {
		config.NoHeadlines = parser.Definition.(*TextParser).Headline == 0
	}
	for _, m := range o.Mappings() {
		config.Add(m.Kind, c.textDictionary(m.Dictionary))
	}
	return config
}

// TextDictionary implements builtin.Catalog.
func (f *Functions) TextDictionary(oid uint32) *textsearch.Dictionary {
	return f.Current().textDictionary(oid)
}

func (c *Catalog) textDictionary(oid uint32) *textsearch.Dictionary {
	o := c.Named(PgTSDictOID, oid)
	if o == nil {
		return nil
	}
	d, _ := o.Dictionary().made() // it was tried before the row was written
	return d
}

var (
	pgTSDict      = newTable("pg_ts_dict", `oid* dictname dictnamespace dictowner dicttemplate dictinitoption`)
	pgTSConfig    = newTable("pg_ts_config", `oid* cfgname cfgnamespace cfgowner cfgparser`)
	pgTSConfigMap = newTable("pg_ts_config_map", `mapcfg* maptokentype* mapseqno* mapdict`)
)

// Dictionary returns the definition of an entity that is one, else nil.
func (x *Entity) Dictionary() *Dictionary {
	d, _ := x.Definition.(*Dictionary)
	return d
}

// Needs implements Definition.
func (d *Dictionary) Needs() []Named {
	if textsearch.FilterOf(d.Template) != nil { // no release has recorded that, and the extension drops its dictionaries itself
		return nil
	}
	return []Named{{PgTSTemplateOID, d.Template}}
}

func (*Dictionary) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

func (d *Dictionary) row(w *rowWriter, x *Entity) {
	w.add(pgTSDict, cells{
		"oid": number(x.OID), "dictname": text(x.Name), "dictnamespace": number(x.Schema), "dictowner": number(x.Owner),
		"dicttemplate": number(d.Template), "dictinitoption": expr(d.Options),
	})
}

func readDictionary(v []types.Value) *Entity {
	return readInSchema(v, NewDictionary(oidOf(v[0]), stringOf(v[1]), oidOf(v[4]), oidOf(v[4]), stringOf(v[5])))
}

// readRest reads what the template does, if a schema declares that.
func (d *Dictionary) readRest(l *loader, x *Entity) error {
	if d.Template < FirstUserOID || textsearch.FilterOf(d.Template) != nil {
		return nil
	}
	return l.query("SELECT tmpllexize FROM pg_ts_template WHERE oid = ?1", []types.Value{number(d.Template)}, func(v []types.Value) error {
		x.Definition = NewDictionary(x.OID, x.Name, d.Template, builtinTemplate(oidOf(v[0])), d.Options)
		return nil
	})
}

// Needs implements Definition.
func (c *TextConfig) Needs() (all []Named) {
	for _, m := range c.Map {
		all = append(all, Named{PgTSDictOID, m.Dictionary})
	}
	return append(all, Named{PgTSParserOID, c.Parser})
}

func (*TextConfig) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

func (c *TextConfig) row(w *rowWriter, x *Entity) {
	count := map[textsearch.Kind]int64{}
	for _, m := range c.Map {
		count[m.Kind]++
		w.add(pgTSConfigMap, cells{
			"mapcfg": number(x.OID), "maptokentype": number(int64(m.Kind)), "mapseqno": number(count[m.Kind]), "mapdict": number(m.Dictionary),
		})
	}
	w.add(pgTSConfig, cells{
		"oid": number(x.OID), "cfgname": text(x.Name), "cfgnamespace": number(x.Schema), "cfgowner": number(x.Owner), "cfgparser": number(c.Parser),
	})
}

func readTextConfig(v []types.Value) *Entity {
	return readInSchema(v, &TextConfig{Parser: oidOf(v[4])})
}

// readRest reads the mappings.
func (c *TextConfig) readRest(l *loader, x *Entity) error {
	const sql = "SELECT maptokentype, mapdict FROM pg_ts_config_map WHERE mapcfg = ?1 ORDER BY maptokentype, mapseqno"
	return l.query(sql, []types.Value{number(x.OID)}, func(v []types.Value) error {
		c.Map = append(c.Map, Mapping{textsearch.Kind(v[0].Int64()), oidOf(v[1])})
		return nil
	})
}

// textSearchMark is how texts of the catalog name a configuration or a dictionary that a schema declares.
var textSearchMark = regexp.MustCompile(`'([0-9]+)'(::regconfig|::regdictionary)`)

// scanTextSearch replaces the OID of each such mark, unless it gets "".
func scanTextSearch(text string, replace func(class, oid uint32) string) string {
	if !strings.Contains(text, "'::reg") {
		return text
	}
	return textSearchMark.ReplaceAllStringFunc(text, func(mark string) string {
		parts, class := textSearchMark.FindStringSubmatch(mark), PgTSDictOID
		if parts[2] == "::regconfig" {
			class = PgTSConfigOID
		}
		oid, _ := strconv.ParseUint(parts[1], 10, 32)
		if name := replace(class, uint32(oid)); name != "" {
			return "'" + strings.ReplaceAll(name, "'", "''") + "'" + parts[2]
		}
		return mark
	})
}

// UsesTextSearch tells whether a text of the catalog names one of some configurations and dictionaries.
func UsesTextSearch(text string, oids ...uint32) (uses bool) {
	scanTextSearch(text, func(_, oid uint32) string {
		uses = uses || slices.Contains(oids, oid)
		return ""
	})
	return uses
}

// showTextSearch puts their names in their places.
func (p *Printer) showTextSearch(text string) string {
	return scanTextSearch(text, func(class, oid uint32) string {
		if o := p.Catalog.Named(class, oid); o != nil {
			return p.Catalog.NameOf(o, p.Path)
		}
		return ""
	})
}
