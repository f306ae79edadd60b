package catalog

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

var pgRange = newTable("pg_range", `rngtypid* rngsubtype rngmultitypid rngcollation rngsubopc rngcanonical rngsubdiff`)

// NewRange creates a type of ranges over elem and that of its multiranges, whose names, schemas and
// owners are given, with the functions that make their values. The Subtype of r may be a domain over elem.
func (e *Edit) NewRange(elem types.OID, inC bool, r, multi *Type) {
	for r.OID == 0 || e.peekType(r.OID) != nil {
		r.OID, multi.OID = types.RangeKin(types.RangeOID(elem, inC, e.NewOID()))
	}
	for _, t := range []*Type{r, multi} {
		t.Kind, t.Array, t.Typmod, e.types[t.OID] = types.ByOID(t.OID).Kind, t.OID+1, -1, t
	}
	constructor := func(t *Type, source string, args ...types.OID) *Function {
		return e.NewFunction(e.base.schemas[t.Schema], &Function{
			Function: &builtin.Function{Name: t.Name, Kind: 'f', Volatility: 'i', Strict: t == multi},
			Owner:    t.Owner, ArgTypes: args, ResultType: t.OID, Language: "internal", Body: source, Parallel: 's', Cost: 1,
		})
	}
	bound := cmp.Or(r.Subtype, elem)
	constructor(r, "range_constructor2", bound, bound)
	constructor(r, "range_constructor3", bound, bound, types.TextOID)
	constructor(multi, "multirange_constructor0")
	constructor(multi, "multirange_constructor1", r.OID)
	f := constructor(multi, "multirange_constructor2", r.Array)
	f.Variadic, f.AllTypes, f.ArgModes = r.OID, f.ArgTypes, "v"
}

// Constructs tells whether the function is a part of the type of ranges that it gives.
func (f *Function) Constructs() bool {
	return f.Language == internalLanguage && f.Kind != 'a' && strings.Contains(f.Body, "range_constructor")
}

// asConstructor has it computed as those of PostgreSQL's own ranges are.
func (f *Function) asConstructor() {
	for _, own := range slices.Concat(builtin.Functions("int4range"), builtin.Functions("int4multirange")) {
		if own.Source == f.Body {
			f.SQL, f.Function.Language = own.SQL, own.Language
		}
	}
}

func (w *rowWriter) ranges(t *Type) {
	r, multi := types.RangeKin(t.OID)
	if t.OID == multi {
		w.typ(t, &typeSupport{category: 'R', input: 4231, output: 4232, receive: 4233, send: 4234, analyze: 4242, align: rangeAlign(r)})
		w.depend(PgTypeOID, uint32(multi), 0, PgTypeOID, uint32(r), 0, 'i')
		return
	}
	w.typ(t, &typeSupport{category: 'R', input: 3834, output: 3835, receive: 3836, send: 3837, analyze: 3916, align: rangeAlign(r)})
	collation := uint32(0)
	if types.RangeInC(r) {
		collation = CCollationOID
	} else if types.IsText(types.RangeElem(r)) {
		collation = DefaultCollationOID
	}
	if t.Subtype != 0 {
		w.depend(PgTypeOID, uint32(r), 0, PgTypeOID, uint32(t.Subtype), 0, 'n')
	}
	w.add(pgRange, cells{
		"rngtypid": number(r), "rngsubtype": number(cmp.Or(t.Subtype, types.RangeElem(r))), "rngmultitypid": number(multi),
		"rngcollation": number(collation), "rngsubopc": number(DefaultOpClass("btree", types.RangeElem(r))), "rngcanonical": zero, "rngsubdiff": zero,
	})
}

// rangeAlign is typalign of a type of ranges and of its multiranges.
func rangeAlign(ranges types.OID) byte {
	if _, _, align, _ := physicalType(types.RangeElem(ranges)); align == 'd' {
		return 'd'
	}
	return 'i'
}

// BoundDomain returns the domain that the bounds have in a type of ranges or of multiranges, or 0.
func (c *Catalog) BoundDomain(oid types.OID) types.OID {
	if !types.IsDeclared(oid) || types.RangeElem(oid) == 0 {
		return 0
	}
	ranges, _ := types.RangeKin(oid)
	return cmp.Or(c.TypeByOID(ranges), &Type{}).Subtype
}

func (l *loader) readRangeDomains() error {
	return l.changed("rngtypid, rngsubtype", "pg_range ON rngtypid = relation", func(v []types.Value) error {
		if t, subtype := l.types[types.OID(oidOf(v[0]))], types.OID(oidOf(v[1])); t != nil && types.IsDomain(subtype) {
			t.Subtype = subtype
		}
		return nil
	})
}
