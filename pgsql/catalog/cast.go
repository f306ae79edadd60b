package catalog

import (
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// PgCastOID is the class of casts.
const PgCastOID uint32 = 2605

// Cast is the definition of a cast that CREATE CAST has made.
// https://www.postgresql.org/docs/15/catalog-pg-cast.html
type Cast struct {
	Source, Target types.OID
	Function       uint32
	Context        byte // 'e' explicit, 'a' in assignments, 'i' implicit
	Method         byte // 'f' by the function, 'i' through text, 'b' the value stays
}

// CastName is the name that the entity of a cast has.
func CastName(source, target types.OID) string {
	return PairName(uint32(source), uint32(target))
}

// Cast returns the cast that has been created from one type to another, or nil.
func (c *Catalog) Cast(source, target types.OID) *Entity {
	if c.Overloads == 0 {
		return nil
	}
	return c.Rival(&Entity{Class: PgCastOID, Name: CastName(source, target)})
}

// Needs implements Definition.
func (k *Cast) Needs() []Named {
	return []Named{{PgTypeOID, uint32(k.Source)}, {PgTypeOID, uint32(k.Target)}, {PgProcOID, k.Function}}
}

var pgCast = newTable("pg_cast", `oid* castsource casttarget castfunc castcontext castmethod`)

func (k *Cast) row(w *rowWriter, x *Entity) {
	w.add(pgCast, cells{
		"oid": number(x.OID), "castsource": number(k.Source), "casttarget": number(k.Target), "castfunc": number(k.Function),
		"castcontext": char(k.Context), "castmethod": char(k.Method),
	})
}

func readCast(v []types.Value) *Entity {
	k := &Cast{types.OID(oidOf(v[1])), types.OID(oidOf(v[2])), oidOf(v[3]), charOf(v[4]), charOf(v[5])}
	return &Entity{Name: CastName(k.Source, k.Target), Definition: k}
}

func (k *Cast) describe(p *Printer, _ *Entity) string {
	return "from " + p.TypeName(k.Source, types.TypmodUnknown) + " to " + p.TypeName(k.Target, types.TypmodUnknown)
}

// SystemCast tells whether every database has a row of pg_cast for two types.
func SystemCast(source, target types.OID) bool {
	for f := range syscat.Select("pg_cast", "castsource casttarget") {
		if f[0] == oidText(uint32(source)) && f[1] == oidText(uint32(target)) {
			return true
		}
	}
	return false
}
