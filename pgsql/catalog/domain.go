package catalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// Domain is a domain, and the domains that it is over, the nearest first. The array over a domain counts as
// a domain without constraints, which is over the array of the type that its elements have.
type Domain []*Type

// Domain returns the domain oid, nil for other types.
func (c *Catalog) Domain(oid types.OID) Domain { return domainOf(oid, c.types.get) }

// Domain returns the domain as it now is, or nil.
func (e *Edit) Domain(oid types.OID) Domain { return domainOf(oid, e.peekType) }

// peekType returns a declared type as it now is, without marking it changed.
func (e *Edit) peekType(oid types.OID) *Type {
	if t, changed := e.types[oid]; changed {
		return t
	}
	return e.base.types.get(oid)
}

func domainOf(oid types.OID, get func(types.OID) *Type) Domain {
	switch {
	case !types.IsDeclared(oid):
	case types.IsDomainArray(oid):
		if of := domainOf(oid-1, get); of != nil {
			array := of[0].arrayOver()
			array.Base, array.Typmod = of.Base()
			array.Base, array.Collation = types.ArrayOf(array.Base), of[0].Collation
			return Domain{array}
		}
	default:
		if t := get(oid); t != nil && t.Kind == 'd' {
			return append(Domain{t}, domainOf(t.Base, get)...)
		}
	}
	return nil
}

// Elem returns the domain of the elements where values are arrays over one, else 0.
func (d Domain) Elem() types.OID {
	if d == nil {
		return 0
	}
	return d[len(d)-1].Elem
}

// InnerDomains returns the domains that elements, fields and bounds have, at any depth, in values of a type with
// which a domain may go.
func (c *Catalog) InnerDomains(oid, domain types.OID) (inner []*Type) {
	if elem := c.Domain(domain).Elem(); elem != 0 {
		inner = c.Domain(elem)
	}
	inner = slices.Concat(inner, c.Domain(c.BoundDomain(cmp.Or(types.ElemOf(oid), oid))))
	if r := c.Composite(oid); r != nil {
		for _, field := range r.LiveColumns() {
			inner = slices.Concat(inner, c.Domain(field.Domain), c.InnerDomains(field.Type, field.Domain))
		}
	}
	return inner
}

// Base returns the type that the values have.
func (d Domain) Base() (types.OID, int32) {
	last := d[len(d)-1]
	return last.Base, last.Typmod
}

// NotNull tells whether the domain, or one that it is over, allows no NULL.
func (d Domain) NotNull() bool {
	return slices.ContainsFunc(d, func(t *Type) bool { return t.NotNull })
}

// Checks returns the constraints in the order in which they are tested.
func (d Domain) Checks() []*Constraint {
	var all []*Constraint
	for _, t := range slices.Backward(d) {
		own := slices.Clone(t.Checks)
		slices.SortFunc(own, func(a, b *Constraint) int { return strings.Compare(a.Name, b.Name) })
		all = append(all, own...)
	}
	return all
}

// Value makes the relation whose only column is VALUE, for the texts of constraints.
func (d Domain) Value(physical string) *Relation {
	oid, typmod := d.Base()
	return &Relation{Name: "value", Kind: KindTable, Columns: []*Column{
		{Num: 1, Name: "value", Type: oid, Typmod: typmod, Physical: physical, Collation: d[0].Collation},
	}}
}

// IsValue tells whether r is one that Value has made.
func (r *Relation) IsValue() bool { return r != nil && r.OID == 0 }

// DefaultOf returns the expression of what a column gets where no value is given, "" for NULL:
// its own default, or that of its domain or its base type.
func (c *Catalog) DefaultOf(column *Column) string {
	if column.Default == "" && column.Domain != 0 && column.Generated == 0 {
		return c.types.get(column.Domain).Default
	} else if column.Default == "" && types.IsBase(column.Type) && column.Generated == 0 {
		return c.types.get(column.Type).Default
	}
	return column.Default
}

// DomainPhysical returns the name in SQLite of a constraint that a column has from its domain.
func DomainPhysical(c *Column, k *Constraint) string {
	return "d" + strconv.Itoa(int(c.Num)) + "_" + oidText(k.OID)
}

// DomainViolated returns the column and the constraint of its domain that DomainPhysical named,
// or nil.
func (c *Catalog) DomainViolated(r *Relation, physical string) (*Column, *Constraint) {
	for _, column := range r.Columns {
		if column.Domain == 0 {
			continue
		}
		for _, k := range c.Domain(column.Domain).Checks() {
			if DomainPhysical(column, k) == physical {
				return column, k
			}
		}
	}
	return nil, nil
}

// DomainCheck returns a constraint of a domain and the domain, or nil.
func (c *Catalog) DomainCheck(oid uint32) (*Type, *Constraint) {
	for _, t := range c.Types() {
		for _, k := range t.Constraints() {
			if k.OID == oid {
				return t, k
			}
		}
	}
	return nil, nil
}

// NewDomain creates a domain over a type; array is the name of the type over it.
func (e *Edit) NewDomain(schema *Schema, name, array string, owner uint32, base types.OID, typmod int32) *Type {
	oid := types.DomainOID(e.NewOID())
	for e.peekType(oid) != nil { // long ago its number was another object's
		oid = types.DomainOID(e.NewOID())
	}
	t := &Type{
		OID: oid, Schema: schema.OID, Name: name, Kind: 'd', Array: oid + 1, ArrayName: array, Base: base, Typmod: typmod,
		Owner: owner, Collation: TypeCollation(base),
	}
	e.types[oid] = t
	return t
}

// analyzes are the functions that ANALYZE has for types of some categories.
var analyzes = map[byte]string{'A': "array_typanalyze", 'R': "range_typanalyze"}

// domain writes the row of a domain and those of its constraints.
func (w *rowWriter) domain(t *Type, over Domain) {
	base, _ := over.Base()
	b := types.ByOID(base)
	procedure := func(name string) types.Value {
		if oids := loadProcedures().byName[name]; len(oids) > 0 {
			return number(oids[0])
		}
		return zero
	}
	w.add(pgType, cells{
		"oid": number(t.OID), "typname": text(t.Name), "typnamespace": number(t.Schema), "typowner": number(t.Owner), "typlen": number(b.Len),
		"typbyval": flag(b.ByVal), "typtype": char('d'), "typcategory": char(b.Category), "typispreferred": flag(false), "typisdefined": flag(true),
		"typdelim": char(b.Delim), "typrelid": zero, "typsubscript": zero, "typelem": zero, "typarray": number(t.Array),
		"typinput": procedure("domain_in"), "typoutput": procedure(b.Output), "typreceive": procedure("domain_recv"), "typsend": procedure(b.Send),
		"typmodin": zero, "typmodout": zero, "typanalyze": procedure(analyzes[b.Category]), "typalign": char(b.Align), "typstorage": char(b.Storage),
		"typnotnull": flag(t.NotNull), "typbasetype": number(t.Base), "typtypmod": number(t.Typmod), "typndims": zero,
		"typcollation": number(t.Collation), "typdefaultbin": expr(t.Default), "typdefault": expr(t.DefaultText),
	})
	w.dependsOnCollation(PgTypeOID, uint32(t.OID), 0, t.Collation)
	if types.IsDeclared(t.Base) {
		w.depend(PgTypeOID, uint32(t.OID), 0, PgTypeOID, uint32(t.Base), 0, 'n')
	}
	w.functions(PgTypeOID, uint32(t.OID), t.Default)
	for _, k := range t.Constraints() {
		w.domainConstraint(t, k)
	}
}

func (w *rowWriter) domainConstraint(t *Type, k *Constraint) {
	w.add(pgConstraint, cells{
		"oid": number(k.OID), "conname": text(k.Name), "connamespace": number(t.Schema), "contype": char(k.Kind), "condeferrable": flag(false),
		"condeferred": flag(false), "convalidated": flag(k.Validated), "conrelid": zero, "contypid": number(t.OID), "conindid": zero,
		"conparentid": zero, "confrelid": zero, "confupdtype": char(' '), "confdeltype": char(' '), "confmatchtype": char(' '),
		"conislocal": flag(true), "coninhcount": zero, "connoinherit": flag(false), "conbin": expr(k.Expr),
	})
	w.depend(PgConstraintOID, k.OID, 0, PgTypeOID, uint32(t.OID), 0, 'a')
	w.functions(PgConstraintOID, k.OID, k.Expr)
}

// Constraints returns the checks of a domain, and its constraint of the kind NotNull if it has one.
func (t *Type) Constraints() []*Constraint {
	if t.NotNullBy == nil {
		return t.Checks
	}
	return append(slices.Clip(t.Checks), t.NotNullBy)
}

// readDomainChecks reads the constraints of the domains that have changed.
func (l *loader) readDomainChecks() error {
	err := l.changed("contypid, oid, conname, convalidated, conbin, contype", "pg_constraint ON contypid = relation", func(v []types.Value) error {
		k := &Constraint{OID: oidOf(v[1]), Name: stringOf(v[2]), Kind: charOf(v[5]), Validated: v[3].Bool(), Expr: stringOf(v[4])}
		if t := l.types[types.OID(oidOf(v[0]))]; t != nil && k.Kind == NotNull {
			t.NotNullBy = k
		} else if t != nil {
			t.Checks = append(t.Checks, k)
		}
		return nil
	})
	for _, t := range l.types { // in any order: each for itself
		if t != nil {
			slices.SortFunc(t.Checks, func(a, b *Constraint) int { return cmp.Compare(a.OID, b.OID) })
		}
	}
	return err
}

// domain returns a domain as it is now.
func (l *loader) domain(oid types.OID) Domain {
	get := func(oid types.OID) *Type {
		if t, changed := l.types[oid]; changed {
			return t
		}
		if t := l.brought[oid]; t != nil {
			return t
		}
		return l.base.types.get(oid)
	}
	return domainOf(oid, get)
}
