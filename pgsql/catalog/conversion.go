package catalog

import (
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// PgConversionOID is the class of conversions between encodings.
const PgConversionOID uint32 = 2607

// Conversion is a row of pg_conversion. One that a schema declares has the function of a built-in one.
// https://www.postgresql.org/docs/15/catalog-pg-conversion.html
type Conversion struct {
	From, To int // the numbers of the encodings
	Function uint32
	Default  bool
}

// Builtin tells whether the system converts between the two encodings by that function.
func (k *Conversion) Builtin() bool {
	for f := range syscat.Select("pg_conversion", "conforencoding contoencoding conproc") {
		if int(fieldOID(f[0])) == k.From && int(fieldOID(f[1])) == k.To && fieldOID(f[2]) == k.Function {
			return true
		}
	}
	return false
}

// Needs implements Definition.
func (*Conversion) Needs() []Named { return nil }

func (*Conversion) describe(p *Printer, x *Entity) string { return p.Catalog.NameOf(x, p.Path) }

var pgConversion = newTable("pg_conversion", `oid* conname connamespace conowner conforencoding contoencoding conproc condefault`)

func (k *Conversion) row(w *rowWriter, x *Entity) {
	w.add(pgConversion, cells{
		"oid": number(x.OID), "conname": text(x.Name), "connamespace": number(x.Schema), "conowner": number(x.Owner), "conforencoding": number(k.From),
		"contoencoding": number(k.To), "conproc": number(k.Function), "condefault": flag(k.Default),
	})
}

func readConversion(v []types.Value) *Entity {
	return readInSchema(v, &Conversion{int(v[4].Int64()), int(v[5].Int64()), oidOf(v[6]), v[7].Bool()})
}
