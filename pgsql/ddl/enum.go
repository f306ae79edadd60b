package ddl

import (
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateEnum plans CREATE TYPE … AS ENUM.
func (d *Planner) CreateEnum(s *ast.CreateEnumStmt) *Change {
	schema, name := d.newTypeName(s.Name)
	for i, label := range s.Labels {
		d.checkLabel(label)
		if slices.Contains(s.Labels[:i], label) {
			d.failf(-1, pgerr.UniqueViolation, "duplicate key value violates unique constraint \"pg_enum_typid_label_index\"")
		}
	}
	d.Edit.NewEnum(schema, name, d.Edit.ArrayName(schema.OID, name), d.names.Role().OID, s.Labels)
	return d.Finish()
}

func (d *Planner) checkLabel(label string) {
	if len(label) > catalog.IdentifierMax {
		d.fail(-1, pgerr.New(pgerr.InvalidName, "invalid enum label \"%s\"", label).WithDetail("Labels must be %d bytes or less.", catalog.IdentifierMax))
	}
}

// newTypeName resolves the name of a new type, and checks that it is free.
func (d *Planner) newTypeName(names []string) (schema *catalog.Schema, name string) {
	rv := RangeVarOf(names)
	schema = d.schemaFor(rv.Schema, rv.Name, -1)
	d.refuseOthersTemporary(schema)
	if !d.Edit.FreeTypeName(schema.OID, rv.Name) {
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", rv.Name)
	}
	return schema, rv.Name
}

// AlterEnum plans ALTER TYPE … ADD VALUE and RENAME VALUE.
func (d *Planner) AlterEnum(s *ast.AlterEnumStmt) *Change {
	if oid := d.findType(s.Name); oid != 0 && d.names.Catalog.Enum(oid) == nil {
		d.failf(-1, pgerr.WrongObjectType, "%s is not an enum", d.typeText(oid))
	}
	t := d.declaredType(s.Name)
	values := slices.Clone(t.Enum.Values)
	if s.Rename {
		at := d.enumValue(t, s.OldLabel)
		d.checkLabel(s.NewLabel)
		if _, taken := t.Enum.Orders[s.NewLabel]; taken {
			d.failf(-1, pgerr.DuplicateObject, "enum label \"%s\" already exists", s.NewLabel)
		}
		values[at].Label = s.NewLabel
		d.Edit.Type(t.OID).Enum = types.NewEnum(values)
		plain := s.OldLabel[:strings.IndexAny(s.OldLabel+`"`, `'"\`)] // The rest may be escaped in a constant.
		d.keepBodies(d.Edit.Draft(), func(f *catalog.Function) bool { return strings.Contains(f.Body, plain) })
		return d.Finish()
	}
	d.checkLabel(s.NewLabel)
	if _, taken := t.Enum.Orders[s.NewLabel]; taken {
		if s.IfNotExists {
			d.names.Notice(pgerr.DuplicateObject, "enum label \"%s\" already exists, skipping", s.NewLabel)
			return d.Nothing()
		}
		d.failf(-1, pgerr.DuplicateObject, "enum label \"%s\" already exists", s.NewLabel)
	}
	values = append(values, types.EnumValue{OID: d.Edit.NewOID(), Order: d.newOrder(t, s), Label: s.NewLabel})
	d.Edit.Type(t.OID).Enum = types.NewEnum(values)
	return d.Finish()
}

// enumValue returns the place of a value, or raises 22023.
func (d *Planner) enumValue(t *catalog.Type, label string) int {
	at := slices.IndexFunc(t.Enum.Values, func(v types.EnumValue) bool { return v.Label == label })
	if at < 0 {
		d.failf(-1, pgerr.InvalidParameterValue, "\"%s\" is not an existing enum label", label)
	}
	return at
}

// newOrder chooses the number of a value that is added. No row of a table is written anew, so
// that the numbers which are there stay.
func (d *Planner) newOrder(t *catalog.Type, s *ast.AlterEnumStmt) float64 {
	values := t.Enum.Values
	if len(values) == 0 {
		return 1
	}
	neighbor, far := len(values)-1, len(values)
	if s.HasNeighbor {
		neighbor = d.enumValue(t, s.Neighbor)
		if far = neighbor + 1; !s.After {
			far = neighbor - 1
		}
	}
	switch far {
	case -1:
		return values[0].Order - 1
	case len(values):
		return values[far-1].Order + 1
	}
	order := between(values[far].Order, values[neighbor].Order)
	if order == values[far].Order || order == values[neighbor].Order {
		d.fail(-1, pgerr.New(pgerr.ProgramLimitExceeded, "enum %s has no room for a value between \"%s\" and \"%s\"",
			d.names.TypeText(t.OID), values[min(far, neighbor)].Label, values[max(far, neighbor)].Label).
			WithHint("Add it in another place, or make a new type and change the columns to it."))
	}
	return order
}

// between returns a number between two. It is the middle, as in PostgreSQL, while there is much
// room. Then it is near to the first: the next value is likely to go between it and the second,
// beside which this one was asked for. So there is room for more than 400 in one place.
func between(far, neighbor float64) float64 {
	part := 2.0
	if math.Abs(neighbor-far) < 1.0/1024 {
		part = 16
	}
	return far + (neighbor-far)/part
}
