package plpgsql

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// A composite type may get other attributes while a function runs, by its own DDL or by that of others. As in PostgreSQL, a variable keeps the
// fields that it was given. Its value gets the present attributes only where a statement uses that value.

// mayHaveRows tells whether a variable may have values of composite types.
func (v *variable) mayHaveRows() bool { return v.record || types.IsDeclared(v.typ.OID) }

// laterCatalog returns the present catalog, or nil if the variables cannot be outdated.
func (c *call) laterCatalog() *catalog.Catalog {
	if c.catalog == nil {
		return nil
	}
	if now, _ := c.host.Catalog(); now != c.catalog { // The next statement reports an error.
		return now
	}
	return nil
}

// isOutdated tells whether the type of a parameter has got other attributes since the call began.
func (a *arguments) isOutdated(number int) bool {
	return a.later != nil && !a.later.SameFields(a.call.catalog, a.statement.Params[number-1])
}

// presentShape returns the shape that the rows of a composite type have now.
func (c *call) presentShape(s *shape) *shape {
	if of := c.definitionOf(s.typ); of != nil && of != s.of {
		return c.shapeOf(FieldsOf(of), s.typ)
	}
	return s
}

// definitionOf returns the present one of a composite type, or nil.
func (c *call) definitionOf(typ types.OID) *catalog.Relation {
	if typ == 0 || c.catalog == nil {
		return nil
	}
	return cmp.Or(c.laterCatalog(), c.catalog).Composite(typ)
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
