package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire/pgerr"
)

// CreateConversion plans CREATE CONVERSION.
func (d *Planner) CreateConversion(s *ast.CreateConversionStmt) *Change {
	x := d.beginEntity(catalog.PgConversionOID, s.Name)
	k := &catalog.Conversion{From: d.encodingNumber("source", s.From), To: d.encodingNumber("destination", s.To), Default: s.Default}
	from, to := charset.All[k.From].Name, charset.All[k.To].Name
	if from == "SQL_ASCII" || to == "SQL_ASCII" {
		d.failf(-1, pgerr.InvalidObjectDefinition, "encoding conversion to or from \"SQL_ASCII\" is not supported")
	}
	k.Function = uint32(d.requireFunction(s.Function, types.Int4OID, types.Int4OID, types.CstringOID, types.InternalOID, types.Int4OID, types.BoolOID).OID)
	if !k.Builtin() {
		d.failf(-1, pgerr.InvalidParameterValue, "function %s does not convert from %s to %s", strings.Join(s.Function, "."), from, to)
	}
	if d.names.Catalog.Rival(x) != nil {
		d.failf(-1, pgerr.DuplicateObject, "conversion \"%s\" already exists", x.Name)
	}
	d.names.UseWholeSchema()
	for _, other := range d.names.Catalog.Entities(catalog.PgConversionOID) {
		if k.Default && other.Schema == x.Schema && *other.Definition.(*catalog.Conversion) == *k {
			d.failf(-1, pgerr.DuplicateObject, "default conversion for %s to %s already exists", from, to)
		}
	}
	x.Definition = k
	d.Edit.NewEntity(*x)
	return d.Finish()
}

func (d *Planner) encodingNumber(side, name string) int {
	n := slices.Index(charset.All, charset.Named(name))
	if n < 0 {
		d.failf(-1, pgerr.UndefinedObject, "%s encoding \"%s\" does not exist", side, name)
	}
	return n
}
