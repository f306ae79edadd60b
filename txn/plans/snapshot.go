package plans

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// An old snapshot in the new schema
//
// A statement above READ COMMITTED sees the rows of its transaction's snapshot through the newest schema, as in
// PostgreSQL. A table that is new, or was truncated or rewritten, is empty there, and a new column has its missing value. Where that does not
// do, the statement is planned for the schema of the snapshot.

// Snapshot is the schema that the one state of a transaction has.
type Snapshot struct {
	Catalog *catalog.Catalog
	// Emptied are the tables that others have truncated or rewritten since. PostgreSQL shows no rows of them.
	Emptied []uint32
	// Computed has the values that newer columns show in its rows, where the catalog has catalog.MissingUnknown. The keys are the table and the stored name.
	Computed map[uint32]map[string]types.Value
}

// Serves tells whether a plan can run on the snapshot. It was made for a catalog, or for DDL of the transaction on top of that.
func (s Snapshot) Serves(p *Plan, cat *catalog.Catalog) bool {
	serves := true
	for i := 0; cat.Version > s.Catalog.Version && !p.AsStatement() && i < len(p.Touches); i++ {
		switch was, is := s.Catalog.RelationByOID(p.Touches[i]), cat.RelationByOID(p.Touches[i]); {
		case is != nil && is.System && !is.OfLargeObjects(): // The functions of the catalog have to know the objects that its rows name.
			serves = p.Private || slices.ContainsFunc(p.Touches, s.isEmptied)
		case is == nil || !is.Stored() || s.Lacks(is) || was.Version == is.Version:
		case !s.stores(is, cat) || !p.Private && s.keepsPartition(p, is) && !s.losesParents(p):
			return false
		}
	}
	return serves
}

// Shows tells whether the snapshot can show a table as a catalog defines it.
func (s Snapshot) Shows(cat *catalog.Catalog, table uint32) bool {
	is := cat.RelationByOID(table)
	return is == nil || s.Lacks(is) || s.stores(is, cat)
}

// Lacks tells whether the snapshot shows no rows of a table, whatever it has stored.
func (s Snapshot) Lacks(table *catalog.Relation) bool {
	return s.Catalog.RelationByOID(table.OID) == nil || s.isEmptied(table.OID)
}

func (s Snapshot) isEmptied(table uint32) bool { return slices.Contains(s.Emptied, table) }

// Allows tells whether a statement whose plan cannot run on the snapshot may be planned for the schema of that.
func (s Snapshot) Allows(p *Plan) bool {
	return !slices.ContainsFunc(p.Touches, s.isEmptied) && !p.Private && !s.losesParents(p) && (p.Modify == nil || !s.testsOtherwise(p.Catalog))
}

// keepsPartition tells whether a partition of a table has begun to be detached since the snapshot, which still sees it.
func (s Snapshot) keepsPartition(p *Plan, table *catalog.Relation) bool {
	return slices.ContainsFunc(s.Catalog.Children(table.OID), func(was *catalog.Relation) bool {
		is := p.Catalog.RelationByOID(was.OID)
		return is != nil && is.Detaching
	})
}

// losesParents tells whether a write refers to a table that has lost a partition since the snapshot. Foreign keys
// must not find rows there.
func (s Snapshot) losesParents(p *Plan) bool {
	for _, oid := range append([]uint32{p.Target}, p.OtherTargets...) {
		for i, r := 0, p.Catalog.RelationByOID(oid); r != nil && i < len(r.Constraints); i++ {
			was, is := s.Catalog.RelationByOID(r.Constraints[i].RefRelation), p.Catalog.RelationByOID(r.Constraints[i].RefRelation)
			if was == nil || is == nil || was.Key == nil {
				continue
			}
			left := p.Catalog.Family(is)
			if slices.ContainsFunc(s.Catalog.Family(was), func(m *catalog.Relation) bool { return !slices.Contains(left, p.Catalog.RelationByOID(m.OID)) }) {
				return true
			}
		}
	}
	return false
}

// stores tells whether the rows that the snapshot has of a table are rows of its definition in a later catalog, once they have
// its new columns.
func (s Snapshot) stores(is *catalog.Relation, cat *catalog.Catalog) bool {
	was := s.Catalog.RelationByOID(is.OID)
	if len(is.Columns) < len(was.Columns) || !SameFields(was, s.Catalog, cat) {
		return false
	}
	text := func(c *catalog.Column) bool { return c.Type == types.TextOID || c.Type == types.VarcharOID }
	added := is.Columns[len(was.Columns):]
	for i, old := range was.Columns {
		if c := is.Columns[i]; !c.Dropped && (c.Type != old.Type && !(text(c) && text(old)) || c.Collation != old.Collation) {
			return false
		}
	}
	for _, c := range added {
		if c.Missing == catalog.MissingUnknown && !c.Dropped && s.Computed[is.OID][c.Physical].IsNull() {
			return false
		}
	}
	samePlaces := was.RowID == is.RowID || is.RowID == catalog.RowIDColumn // Rows stay where they are when their key is dropped.
	return samePlaces && was.Versioned == is.Versioned && slices.Equal(was.HiddenColumns(), is.HiddenColumns())
}
