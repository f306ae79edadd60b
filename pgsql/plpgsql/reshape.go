package plpgsql

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// A composite type may get other attributes while a function runs, by its own DDL or by that of others. Its variables follow before each
// expression and each assignment.

// mayHaveRows tells whether a variable may have values of composite types.
func (v *variable) mayHaveRows() bool { return v.record || types.IsDeclared(v.typ.OID) }

// followTypes gives all variables the attributes that their types have now.
func (c *call) followTypes() {
	if c.catalog != nil {
		c.followCatalog()
	}
}

func (c *call) followCatalog() {
	was := c.catalog
	now, err := c.host.Catalog()
	if now == was || err != nil { // The next statement reports that error.
		return
	}
	c.catalog = now
	for i, declared := range c.variables {
		if at := &c.values[i]; at.shape != nil {
			c.reshapeRecord(was, at)
		} else if !now.SameFields(was, declared.typ.OID) {
			*at = value{scalar: now.Reshaped(was, declared.typ.OID, *at.packed())}
		}
	}
}

// reshapeRecord does so for one record. A field whose attribute has got another type keeps its own.
func (c *call) reshapeRecord(was *catalog.Catalog, at *value) {
	old := at.shape
	for i, f := range old.fields {
		at.fields[i] = c.catalog.Reshaped(was, f.Type.OID, at.fields[i])
	}
	if old.attributes == nil || c.catalog.SameFields(was, old.typ) {
		return
	}
	columns := c.catalog.Composite(old.typ).LiveColumns()
	fields, values := make([]Field, len(columns)), make([]types.Value, len(columns))
	for i, column := range columns {
		fields[i] = fieldOf(column)
		if from := slices.Index(old.attributes, column.Num); from >= 0 {
			fields[i].Type, values[i] = old.fields[from].Type, at.fields[from]
		}
	}
	at.shape, at.fields = c.shapeOf(fields, old.typ), values
}

// attributesOf returns shape.attributes for some fields of the rows of a relation, which may be nil.
func attributesOf(r *catalog.Relation, fields []Field) (numbers []int16) {
	if r == nil || !slices.EqualFunc(r.LiveColumns(), fields, func(c *catalog.Column, f Field) bool { return c.Name == f.Name }) {
		return nil
	}
	for _, c := range r.LiveColumns() {
		numbers = append(numbers, c.Num)
	}
	return numbers
}
