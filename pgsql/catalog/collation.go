package catalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/collate"
	"polyreme/pgsql/types"
)

// OIDs of the class of collations, and of "C".
const (
	PgCollationOID uint32 = 3456
	CCollationOID  uint32 = 950
)

// Providers of locales (collprovider, datlocprovider).
const (
	ProviderDefault byte = 'd' // that of the database
	ProviderLibc    byte = 'c'
	ProviderICU     byte = 'i'
	ProviderBuiltin byte = 'b' // from level 18 on
)

// LocaleNames say how a collation or a database orders texts and changes their case.
type LocaleNames struct {
	Provider       byte
	Collate, CType string // of libc
	ICULocale      string // also of the provider builtin
}

// LocaleNamed is for a name of ICU, such as de or de-AT, or else one of libc.
func LocaleNamed(name string) LocaleNames {
	if language, _, _ := strings.Cut(name, "-"); Empty().NamedIn(PgCollationOID, PgCatalogOID, language+"-x-icu") != nil {
		return LocaleNames{Provider: ProviderICU, Collate: "C", CType: "C", ICULocale: name}
	}
	return LocaleNames{Provider: ProviderLibc, Collate: name, CType: name}
}

// Locale returns what they mean.
func (n LocaleNames) Locale(deterministic bool) (collate.Locale, error) {
	switch n.Provider {
	case ProviderICU:
		return collate.ICU(n.ICULocale, deterministic)
	case ProviderBuiltin:
		return collate.Builtin(n.ICULocale)
	case ProviderLibc:
		return collate.Libc(n.Collate, n.CType)
	}
	return collate.Locale{}, nil
}

// icuValue is ICULocale in a row. The empty name is that of the root.
func (n LocaleNames) icuValue() types.Value {
	if n.Provider != ProviderICU && n.Provider != ProviderBuiltin {
		return null
	}
	return text(n.ICULocale)
}

// Collation is a row of pg_collation.
type Collation struct {
	LocaleNames
	Deterministic bool
	Normalizes    bool  // its order is collate.Locale.Normalizing, and its collversion is normalizingVersion
	Encoding      int64 // -1 for any

	locale func() collate.Locale
}

// normalizingVersion is the collversion of a collation that normalizes. All others have NULL.
const normalizingVersion = "2"

// NewCollation returns one whose names have a Locale.
func NewCollation(names LocaleNames, deterministic, normalizes bool, encoding int64) *Collation {
	return &Collation{names, deterministic, normalizes, encoding, sync.OnceValue(func() collate.Locale {
		l, _ := names.Locale(deterministic) // it was tried before the row was written
		if normalizes {
			return l.Normalizing()
		}
		return l
	})}
}

var pgCollation = newTable("pg_collation", `oid* collname collnamespace collowner collprovider collisdeterministic collencoding
	collcollate collctype colliculocale collversion`)

// Collation returns the definition of an entity that is one, else nil.
func (x *Entity) Collation() *Collation {
	k, _ := x.Definition.(*Collation)
	return k
}

// Needs implements Definition.
func (*Collation) Needs() []Named { return nil }

func (*Collation) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

func (k *Collation) row(w *rowWriter, x *Entity) {
	version := null
	if k.Normalizes {
		version = text(normalizingVersion)
	}
	w.add(pgCollation, cells{
		"oid": number(x.OID), "collname": text(x.Name), "collnamespace": number(x.Schema), "collowner": number(x.Owner),
		"collprovider": char(k.Provider), "collisdeterministic": flag(k.Deterministic), "collencoding": number(k.Encoding),
		"collcollate": expr(k.Collate), "collctype": expr(k.CType), "colliculocale": k.icuValue(), "collversion": version,
	})
}

func readCollation(v []types.Value) *Entity {
	names := LocaleNames{charOf(v[4]), stringOf(v[7]), stringOf(v[8]), stringOf(v[9])}
	return readInSchema(v, NewCollation(names, v[5].Bool(), stringOf(v[10]) == normalizingVersion, v[6].Int64()))
}

// dependsOnCollation writes that an object has a collation, unless that is the system's.
func (w *rowWriter) dependsOnCollation(class, oid uint32, sub int16, collation uint32) {
	if collation >= FirstUserOID {
		w.depend(class, oid, sub, PgCollationOID, collation, 0, 'n')
	}
}

// Locale returns that of a collation; C for 0.
func (c *Catalog) Locale(collation uint32) collate.Locale {
	switch collation {
	case 0, CCollationOID:
	case DefaultCollationOID:
		if d := c.Current(); d != nil {
			return d.Locale
		}
	default:
		if o := c.Named(PgCollationOID, collation); o != nil {
			return o.Collation().locale()
		}
	}
	return collate.Locale{}
}

// Order is that of the values of a type under a collation. A composite type has those of its attributes.
func (c *Catalog) Order(oid types.OID, collation uint32) types.Order {
	r := c.Composite(oid)
	if r == nil {
		return types.Order{Text: c.Locale(collation).Collation()}
	}
	var fields []types.Order
	for _, column := range r.LiveColumns() {
		fields = append(fields, c.Order(column.Type, column.Collation))
	}
	return types.RowOrder(fields)
}

// ByPattern tells whether an operator class orders texts by their bytes whatever their collation, like text_pattern_ops.
func ByPattern(class uint32) bool {
	k := OpClassByOID(class)
	return k != nil && strings.HasSuffix(k.Name, "_pattern_ops")
}

// KeyOrder is the Order of a key of an index.
func (c *Catalog) KeyOrder(key IndexColumn) types.Order {
	if ByPattern(key.OpClass) {
		return types.Order{}
	}
	return c.Order(key.Type, key.Collation)
}

// ExactCollation returns the types.Order.ExactCollation that key number n of an index is under, or "".
func (c *Catalog) ExactCollation(i *Index, n int) string {
	if !i.Exact {
		return ""
	}
	return c.neededCollation(i, n)
}

// neededCollation is ExactCollation for an index that has or gets the exact form.
func (c *Catalog) neededCollation(i *Index, n int) string {
	if !i.Unique && i.Excludes == nil || i.OperatorName(n) != "=" {
		return ""
	}
	return c.KeyOrder(i.Columns[n]).ExactCollation(i.Columns[n].Type)
}

// NeedsExact tells whether an index would take equal keys for different ones without Index.Exact.
func (c *Catalog) NeedsExact(i *Index) bool {
	for n := range i.Columns {
		if c.neededCollation(i, n) != "" || !i.Inverted && i.Columns[n].Num != 0 && i.Columns[n].HasKeyForm() {
			return true
		}
	}
	return false
}

// HasKeyForm tells whether the index has the types.KeyForm of the values.
func (k *IndexColumn) HasKeyForm() bool { return types.HasKeyForm(k.Type, k.Typmod) }

// CollationName returns the name of a collation without its schema, or "".
func (c *Catalog) CollationName(oid uint32) string {
	return cmp.Or(c.Named(PgCollationOID, oid), &Entity{}).Name
}

// collateClause is " COLLATE name" as the search path requires it.
func (p *Printer) collateClause(oid uint32) string {
	return p.showCollations(collateWord + CollationMark(oid))
}

// Texts of the catalog name a collation that a schema declares by its OID: COLLATE "16390".

const collateWord = " COLLATE "

// CollationMark is the name of a collation in texts of the catalog.
func CollationMark(oid uint32) string {
	if oid < FirstUserOID {
		return QuoteIdent(Empty().CollationName(oid))
	}
	return `"` + oidText(oid) + `"`
}

// MarkedCollation is the inverse of CollationMark for those of schemas, without the quotes; it returns 0 for other names.
func MarkedCollation(name string) uint32 {
	oid, _ := strconv.ParseUint(name, 10, 32)
	return uint32(oid)
}

// UsedCollations returns those of schemas that a text of the catalog names.
func UsedCollations(text string) (used []uint32) {
	scanCollations(text, func(oid uint32) string {
		if !slices.Contains(used, oid) {
			used = append(used, oid)
		}
		return ""
	})
	return used
}

// showCollations puts the names of collations in their places.
func (p *Printer) showCollations(text string) string {
	return scanCollations(text, func(oid uint32) string {
		if o := p.Catalog.Named(PgCollationOID, oid); o != nil {
			return p.Catalog.NameOf(o, p.Path)
		}
		return CollationMark(oid)
	})
}

// scanCollations replaces the marks in a text.
func scanCollations(text string, replace func(oid uint32) string) string {
	if !strings.Contains(text, collateWord+`"`) {
		return text
	}
	var b strings.Builder
	for i, end := 0, 0; i < len(text); i = end {
		if end = i + 1; text[i] == '\'' || text[i] == '"' {
			end = QuotedEnd(text, i)
		}
		if text[i] == '"' && strings.HasSuffix(text[:i], collateWord) && MarkedCollation(text[i+1:end-1]) != 0 {
			b.WriteString(replace(MarkedCollation(text[i+1 : end-1])))
		} else {
			b.WriteString(text[i:end])
		}
	}
	return b.String()
}

// collationIn is the collation that a key of a table has without a COLLATE of its own: that of its column or of its expression.
func (p *Printer) collationIn(r *Relation, num int16, expr string) uint32 {
	switch column := r.ColumnByNum(num); {
	case column != nil:
		return column.Collation
	case p.Collation != nil:
		return p.Collation(r, expr)
	}
	return DefaultCollationOID
}
