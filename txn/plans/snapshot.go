package plans

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
)

// An old snapshot in the new schema
//
// A statement at REPEATABLE READ sees the rows of its transaction's snapshot through the newest schema, as in
// PostgreSQL. Mostly its plan runs on that snapshot as it is. A table that is new, or has new columns, is adopted
// first: it gets the new definition in the transaction's workspace. Where that cannot be done the statement is
// planned for the schema of the snapshot.

// Snapshot is the schema that the one state of a transaction has.
type Snapshot struct {
	Catalog *catalog.Catalog
	Adopted map[uint32]*catalog.Relation // the definitions that tables have got in the workspace
}

// Held returns the definition that a table has there, nil for none.
func (s Snapshot) Held(oid uint32) *catalog.Relation {
	if r := s.Adopted[oid]; r != nil {
		return r
	}
	return s.Catalog.RelationByOID(oid)
}

// Lacks tells whether a plan for a newer catalog can run on the snapshot, and which tables have to be adopted for it.
func (s Snapshot) Lacks(p *Plan) (tables []uint32, runs bool) {
	if p.Version <= s.Catalog.Version || p.AsStatement() || p.Effects.Has(effect.SequenceRows) {
		return nil, false
	}
	writes := p.Kind != plan.Read || p.LocksRows()
	for _, oid := range p.Touches {
		switch was, is := s.Held(oid), p.Catalog.RelationByOID(oid); {
		case is == nil || is.System: // functions of the catalog have to know the objects that its rows name
			return nil, false
		case !is.Stored() || was != nil && was.Version == is.Version:
		case was == nil && is.Kind == catalog.KindTable:
			tables = append(tables, oid)
		case was == nil || !stores(was, is, writes) || s.keepsPartition(p, is) && !s.losesParents(p):
			return nil, false
		case writes || len(is.Columns) > len(was.Columns):
			tables = append(tables, oid)
		}
	}
	for _, oid := range p.DrawsFrom {
		if s.Held(oid) == nil && p.Catalog.Sequence(oid) != nil && !slices.Contains(tables, oid) {
			tables = append(tables, oid)
		}
	}
	return tables, true
}

// Allows tells whether a statement whose plan cannot run on the snapshot may be planned for the schema of that.
func (s Snapshot) Allows(p *Plan) bool {
	adopted := func(oid uint32) bool { return s.Adopted[oid] != nil }
	return !slices.ContainsFunc(p.Touches, adopted) && (p.Kind != plan.Schema || s.Adopted == nil) && !s.losesParents(p)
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

// stores tells whether rows that are stored for one definition of a table are rows of a later one, once they have
// its new columns.
func stores(was, is *catalog.Relation, writes bool) bool {
	if len(is.Columns) < len(was.Columns) {
		return false
	}
	added := is.Columns[len(was.Columns):]
	for i, old := range was.Columns {
		if c := is.Columns[i]; !c.Dropped && c.Type != old.Type {
			return false
		}
	}
	for _, c := range added {
		if c.Missing == catalog.MissingUnknown {
			return false
		}
	}
	return was.RowID == is.RowID && slices.Equal(was.HiddenColumns(), is.HiddenColumns()) && slices.Equal(neededIndexes(was, writes), neededIndexes(is, writes))
}

// neededIndexes are those that a plan cannot do without. SQLite finds rows also without the others.
func neededIndexes(r *catalog.Relation, writes bool) (names []string) {
	for _, i := range r.Indexes {
		if i.Inverted || i.Computed || writes && (i.Unique || i.Excludes != nil) {
			names = append(names, i.Physical)
		}
	}
	return names
}
