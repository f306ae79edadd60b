package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Reshaped returns a value with the attributes that its composite types have now. The value was made under the catalog was, or under a later one.
// Fields are read by position, and DROP ATTRIBUTE moves them, so whoever keeps a value across DDL has to call this. A damaged value stays as it is.
func (c *Catalog) Reshaped(was *Catalog, oid types.OID, v types.Value) types.Value {
	if v.IsNull() || c.SameFields(was, oid) {
		return v
	}
	elem := types.ElemOf(oid)
	if elem == 0 {
		return c.reshapedRow(was, oid, v)
	}
	array, err := types.DecodeArray(v.Bytes)
	if err != nil {
		return v
	}
	for i := range array.Elems {
		array.Elems[i] = c.Reshaped(was, elem, array.Elems[i])
	}
	return array.Value()
}

// SameFields tells whether all composite types within a type have the attributes that they have in another catalog. A dropped type counts as the same.
func (c *Catalog) SameFields(other *Catalog, oid types.OID) bool {
	return !types.IsDeclared(oid) || c.sameFields(other, oid, map[types.OID]bool{})
}

// sameFields passes over the types that it has seen. A type may be within another in exponentially many ways.
func (c *Catalog) sameFields(other *Catalog, oid types.OID, seen map[types.OID]bool) bool {
	was, is := other.Composite(oid), c.Composite(oid)
	if was == nil || is == nil || seen[oid] {
		return true
	}
	seen[oid] = true
	return slices.EqualFunc(was.LiveColumns(), is.LiveColumns(), func(a, b *Column) bool {
		return a.Num == b.Num && a.Name == b.Name && a.Type == b.Type && a.Typmod == b.Typmod && c.sameFields(other, a.Type, seen)
	})
}

// reshapedRow is Reshaped for one row, which has the names of its fields with it. A field keeps its type, even if its attribute has got another.
func (c *Catalog) reshapedRow(was *Catalog, oid types.OID, v types.Value) types.Value {
	var fields []types.RecordField
	var values []types.Value
	old := types.ReadRecord(v.Bytes)
	for old.Next() {
		fields = append(fields, types.RecordField{Name: string(old.Name), Type: old.Type, Typmod: old.Typmod})
		values = append(values, c.Reshaped(was, old.Type, old.Value))
	}
	if old.Err() != nil {
		return v
	}
	named, columns, row := was.Composite(oid), c.Composite(oid).LiveColumns(), []byte{}
	if slices.EqualFunc(columns, fields, func(c *Column, f types.RecordField) bool { return c.Name == f.Name }) {
		named = c.Composite(oid)
	}
	for _, column := range columns {
		field, value := types.RecordField{Name: column.Name, Type: column.Type, Typmod: column.Typmod}, types.Value{}
		at := slices.IndexFunc(fields, func(f types.RecordField) bool {
			if earlier := named.Column(f.Name); earlier != nil {
				return earlier.Num == column.Num
			}
			return f.Name == column.Name
		})
		if at >= 0 {
			field.Type, field.Typmod, value = fields[at].Type, fields[at].Typmod, values[at]
		}
		row = types.AppendRecord(row, types.AppendRecordField(nil, field), value)
	}
	return types.TextBytes(row)
}
