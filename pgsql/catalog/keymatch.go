package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// KeyMatch says how the columns of a foreign key are compared. It has for each the ExactCollation of the index that the key
// refers to, or "". It is nil unless that index is an exact one. Apply can check only foreign keys without a KeyMatch.
type KeyMatch []string

// KeyMatchOf returns that of a foreign key, which refers to the table parent.
func (c *Catalog) KeyMatchOf(k *Constraint, parent *Relation) (m KeyMatch) {
	i := parent.IndexByOID(k.Index)
	if i == nil || !i.Exact {
		return nil
	}
	for _, num := range k.RefColumns {
		m = append(m, c.ExactCollation(i, slices.IndexFunc(i.Columns, func(key IndexColumn) bool { return key.Num == num })))
	}
	return m
}

// Exact tells whether column n is compared under an ExactCollation.
func (m KeyMatch) Exact(n int) bool { return m != nil && m[n] != "" }

// Operand turns the SQL for a value of column n into the operand of a comparison.
func (m KeyMatch) Operand(n int, sql string) string {
	if !m.Exact(n) {
		return sql
	}
	return "CAST(" + sql + " AS TEXT) COLLATE " + m[n]
}

// Parameters turns the values of a key into what its Operands are compared with.
func (m KeyMatch) Parameters(key []types.Value) []types.Value {
	key = slices.Clone(key)
	for n := range key {
		if m.Exact(n) && !key[n].IsNull() {
			key[n] = types.TextBytes(key[n].Bytes)
		}
	}
	return key
}

// KeyAsserted tells whether apply is not told of a foreign key from one table to another, so that COMMIT has to check it again.
func (c *Catalog) KeyAsserted(child *Relation, k *Constraint, parent *Relation) bool {
	return k.Period || parent.Key != nil || parent.KeysDisabled || child.KeysDisabled || c.KeyMatchOf(k, parent) != nil || KeyConverts(child, k, parent)
}

// KeyConverts tells whether the index that a foreign key refers to has other keys than copies of the child's columns: it has another type, or a
// value for NULL. Release 0.3 knows no such foreign key.
func KeyConverts(child *Relation, k *Constraint, parent *Relation) bool {
	for n, num := range k.Columns {
		if from, to := child.ColumnByNum(num), parent.ColumnByNum(k.RefColumns[n]); from != nil && to != nil && RefersByCast(from.Type, to.Type) {
			return true
		}
	}
	i := parent.IndexByOID(k.Index)
	return i != nil && i.NullsNotDistinct
}

// RefersByCast tells whether the values of one type can refer to keys of another that is stored differently.
func RefersByCast(value, key types.OID) bool {
	switch key {
	case types.NumericOID:
		return types.IsInteger(value)
	case types.Float4OID, types.Float8OID:
		return types.IsInteger(value) || value == types.NumericOID
	case types.TimestampOID:
		return value == types.DateOID
	case types.DateOID:
		return value == types.TimestampOID
	}
	return false
}
