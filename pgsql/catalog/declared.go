package catalog

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
)

// Types that schemas declare: enums, and domains (domain.go). pgsql/types says what their OIDs
// mean.

// Enum returns the enum oid, or nil.
func (c *Catalog) Enum(oid types.OID) *types.Enum {
	if t := c.types.get(oid); t != nil {
		return t.Enum
	}
	return nil
}

// VersionOf returns the version of a relation, a declared type or function, 0 where there is none.
func (c *Catalog) VersionOf(oid uint32) uint64 {
	switch oid {
	case SharedRelation:
		return c.sharedVersion
	case AuthorityRelation:
		return c.authorityVersion
	}
	if t := c.Declared(types.OID(oid)); t != nil && oid >= FirstUserOID {
		return t.Version
	}
	if r := c.relations.get(oid); r != nil {
		return r.Version
	}
	if f := c.Function(oid); f != nil {
		return f.Version
	}
	if x := c.extensions[oid]; x != nil {
		return x.Version
	}
	if x := c.Entity(oid); x != nil {
		return x.Version
	}
	return 0
}

// Types returns the types that schemas declare, in the order of OIDs and without their arrays.
func (c *Catalog) Types() []*Type {
	var declared []*Type
	for oid, t := range c.types.all() {
		if types.IsDeclared(oid) && t.Elem == 0 && t.Relation == 0 {
			declared = append(declared, t)
		}
	}
	return declared
}

// Declared returns the type that a type is, or is an array over: nil unless a schema declares it.
func (c *Catalog) Declared(oid types.OID) *Type {
	if !types.IsDeclared(oid) {
		return nil
	}
	t := c.TypeByOID(oid)
	if t != nil && t.Elem != 0 {
		return c.TypeByOID(t.Elem)
	}
	return t
}

// arrayOver derives the array over a declared type.
func (t *Type) arrayOver() *Type {
	return &Type{OID: t.Array, Schema: t.Schema, Name: t.ArrayName, Kind: 'b', Elem: t.OID, Owner: t.Owner, Typmod: -1, Version: t.Version}
}

// addType adds a declared type and the array over it.
func (c *Catalog) addType(t *Type) {
	if t == nil {
		return
	}
	for _, t := range [...]*Type{t, t.arrayOver()} {
		if t.OID != 0 { // a shell type has no array
			c.types.set(t.OID, t)
			c.typeNames.set(objectName{t.Schema, t.Name}, t)
		}
	}
}

// removeType undoes addType.
func (c *Catalog) removeType(t *Type) {
	if t == nil {
		return
	}
	c.types.drop(t.OID)
	c.types.drop(t.Array)
	c.typeNames.drop(objectName{t.Schema, t.Name})
	c.typeNames.drop(objectName{t.Schema, t.ArrayName})
}

// NewEnum creates an enum in the schema; array is the name of the type over it.
func (e *Edit) NewEnum(schema *Schema, name, array string, owner uint32, labels []string) *Type {
	oid := types.EnumOID(e.NewOID())
	for e.peekType(oid) != nil { // long ago its number was another object's
		oid = types.EnumOID(e.NewOID())
	}
	values := make([]types.EnumValue, len(labels))
	for i, label := range labels {
		values[i] = types.EnumValue{OID: e.NewOID(), Order: float64(i + 1), Label: label}
	}
	t := &Type{
		OID: oid, Schema: schema.OID, Name: name, Kind: 'e', Array: oid + 1, ArrayName: array, Typmod: -1,
		Enum: types.NewEnum(values), Owner: owner,
	}
	e.types[oid] = t
	return t
}

// Type returns the declared type oid for change, or nil.
func (e *Edit) Type(oid types.OID) *Type {
	if t, changed := e.types[oid]; changed {
		return t
	}
	t := e.base.types.get(oid)
	if t == nil {
		return nil
	}
	changed := *t
	e.types[oid] = &changed
	return &changed
}

// DropType drops a declared type. What uses it is the caller's to drop.
func (e *Edit) DropType(oid types.OID) {
	if t := e.peekType(oid); t != nil {
		for _, k := range t.Constraints() {
			e.dropComments(PgConstraintOID, k.OID)
		}
	}
	e.types[oid] = nil
	e.dropComments(PgTypeOID, uint32(oid))
}

// arraySupport is that of an array over an enum.
var arraySupport = typeSupport{
	category: 'A', subscript: 6179, input: 750, output: 751, receive: 2400, send: 2401, analyze: 3816, align: 'i',
}

// declared writes the rows of a declared type.
func (w *rowWriter) declared(t *Type, domain Domain) {
	switch {
	case t == nil:
		return
	case t.Form != nil || types.IsShell(t.OID):
		w.base(t)
		return
	case t.Enum != nil:
		w.enum(t)
	case t.Kind != 'd':
		w.ranges(t)
	default:
		w.domain(t, domain)
	}
	w.typ(t.arrayOver(), &arraySupport)
	w.depend(PgTypeOID, uint32(t.OID), 0, PgNamespaceOID, t.Schema, 0, 'n')
	w.depend(PgTypeOID, uint32(t.Array), 0, PgTypeOID, uint32(t.OID), 0, 'i')
}

func (w *rowWriter) enum(t *Type) {
	w.add(pgType, cells{
		"oid": number(t.OID), "typname": text(t.Name), "typnamespace": number(t.Schema), "typowner": number(t.Owner), "typlen": number(4),
		"typbyval": flag(true), "typtype": char('e'), "typcategory": char('E'), "typispreferred": flag(false), "typisdefined": flag(true),
		"typdelim": char(','), "typrelid": zero, "typsubscript": zero, "typelem": zero, "typarray": number(t.Array), "typinput": number(3506),
		"typoutput": number(3507), "typreceive": number(3532), "typsend": number(3533), "typmodin": zero, "typmodout": zero, "typanalyze": zero,
		"typalign": char('i'), "typstorage": char('p'), "typnotnull": flag(false), "typbasetype": zero, "typtypmod": number(-1), "typndims": zero,
		"typcollation": zero,
	})
	for _, v := range t.Enum.Values {
		w.add(pgEnum, cells{"oid": number(v.OID), "enumtypid": number(t.OID), "enumsortorder": types.FloatValue(v.Order), "enumlabel": text(v.Label)})
	}
}

// readTypes reads the declared types that have changed.
func (l *loader) readTypes() error {
	if len(l.types) == 0 {
		return nil
	}
	err := l.changed(`t.oid, t.typname, t.typnamespace, t.typowner, a.oid, a.typname, t.typtype, t.typbasetype, t.typtypmod,
		t.typnotnull, t.typdefaultbin, t.typdefault, t.typcollation`,
		"pg_type AS t ON t.oid = relation CROSS JOIN pg_type AS a ON a.oid = t.typarray AND t.typtype IN ('e', 'd', 'r', 'm')", func(v []types.Value) error {
			t := &Type{
				OID: types.OID(oidOf(v[0])), Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3]), Kind: charOf(v[6]),
				Array: types.OID(oidOf(v[4])), ArrayName: stringOf(v[5]), Base: types.OID(oidOf(v[7])), Typmod: int32(v[8].Int64()),
				NotNull: v[9].Bool(), Default: stringOf(v[10]), DefaultText: stringOf(v[11]), Collation: oidOf(v[12]),
			}
			t.Version = l.versions[uint32(t.OID)]
			l.types[t.OID] = t
			return nil
		})
	if err == nil {
		err = l.readBaseTypes()
	}
	if err != nil {
		return err
	}
	values := map[types.OID][]types.EnumValue{}
	err = l.changed("enumtypid, oid, enumsortorder, enumlabel", "pg_enum ON enumtypid = relation", func(v []types.Value) error {
		oid := types.OID(oidOf(v[0]))
		values[oid] = append(values[oid], types.EnumValue{OID: oidOf(v[1]), Order: v[2].Float64(), Label: stringOf(v[3])})
		return nil
	})
	for oid, t := range l.types { // in any order: each for itself
		if t != nil && t.Kind == 'e' {
			t.Enum = types.NewEnum(values[oid])
		}
	}
	if err != nil {
		return err
	}
	if err := l.readRangeDomains(); err != nil {
		return err
	}
	return l.readDomainChecks()
}

// Texts of the catalog name a declared type by its OID, 'x'::"1879048192", and the values of an
// enum by their numbers: they mean the same whatever types and values are called later.

// TypeMark is the name of a declared type in texts of the catalog.
func TypeMark(oid types.OID) string { return fmt.Sprintf(`"%010d"`, oid) }

// MarkedType is the inverse of TypeMark, without the quotes; it returns 0 for other names.
func MarkedType(name string) types.OID {
	n := uint64(0)
	for _, c := range []byte(name) {
		if c < '0' || c > '9' || n >= uint64(types.DeclaredEnd) {
			return 0
		}
		n = n*10 + uint64(c-'0')
	}
	if oid := types.OID(n); types.IsDeclared(oid) && len(name) == 10 {
		return oid
	}
	return 0
}

// UsedTypes returns the declared types that a text of the catalog names, as they are named.
func UsedTypes(text string) []types.OID {
	var used []types.OID
	scanTypes(text, func(_ *string, oid types.OID) string {
		if !slices.Contains(used, oid) {
			used = append(used, oid)
		}
		return ""
	})
	return used
}

// showTypes puts the names of types and values in their places.
func (p *Printer) showTypes(text string) string {
	return scanTypes(text, func(literal *string, oid types.OID) string {
		name := p.TypeName(oid, -1)
		if literal == nil {
			return name
		}
		return quote.Literal(p.enumText(*literal, oid)) + "::" + name
	})
}

// enumText is a value that the catalog keeps, as clients write it.
func (p *Printer) enumText(stored string, oid types.OID) string {
	v, err := types.ParseText(oid, -1, []byte(stored), p.Catalog.StoredEnv())
	if err != nil {
		return stored
	}
	return string(types.AppendText(nil, oid, -1, v, &types.Env{Enum: p.Catalog.Enum}))
}

// scanTypes replaces the names of declared types, each together with the literal before it, if
// there is one.
func scanTypes(text string, replace func(literal *string, oid types.OID) string) string {
	if !strings.Contains(text, `"0`) && !strings.Contains(text, `"1`) && !strings.Contains(text, `"2`) {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		if text[i] != '\'' && text[i] != '"' {
			b.WriteByte(text[i])
			i++
			continue
		}
		end := QuotedEnd(text, i)
		if text[i] == '"' {
			if oid := MarkedType(text[i+1 : end-1]); oid != 0 {
				b.WriteString(replace(nil, oid))
			} else {
				b.WriteString(text[i:end])
			}
			i = end
			continue
		}
		literal := text[i:end]
		if rest := text[end:]; strings.HasPrefix(rest, `::"`) {
			after := QuotedEnd(rest, 2)
			if oid := MarkedType(rest[3 : after-1]); oid != 0 {
				value := strings.ReplaceAll(literal[1:len(literal)-1], "''", "'")
				b.WriteString(replace(&value, oid))
				i = end + after
				continue
			}
		}
		b.WriteString(literal)
		i = end
	}
	return b.String()
}

// QuotedEnd returns the offset after what is quoted from at on; the quote stands there twice
// for itself.
func QuotedEnd(text string, at int) int {
	for i := at + 1; i < len(text); i++ {
		if text[i] == text[at] {
			if i++; i == len(text) || text[i] != text[at] {
				return i
			}
		}
	}
	return len(text)
}
