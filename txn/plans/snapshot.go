package plans

import (
	"cmp"
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	planddl "polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/types"
)

// An old snapshot in the new schema
//
// A statement at REPEATABLE READ sees the rows of its transaction's snapshot through the newest schema, as in
// PostgreSQL. Mostly its plan runs on that snapshot as it is. A table that is new, has new columns or keys, or was
// truncated or rewritten is adopted first: it gets the new definition in the transaction's workspace. Where that cannot
// be done the statement is planned for the schema of the snapshot.

// Snapshot is the schema that the one state of a transaction has. Its maps and lists are replaced, never changed.
type Snapshot struct {
	Catalog *catalog.Catalog
	// Emptied are the tables that others have truncated or rewritten since. PostgreSQL shows no rows of them.
	Emptied []uint32
	// Adopted are the relations that have in the workspace the definitions of Through. That is nil while there are none.
	// Relation 0 stands for the system catalogs.
	Adopted map[uint32]planddl.Use
	Through *catalog.Catalog
}

// For returns the snapshot as a plan needs it that was made for a catalog, or for DDL of the transaction on top of that.
// adopts tells that this is more than it has. Without runs the plan cannot run on it.
func (s Snapshot) For(p *Plan, cat *catalog.Catalog) (next Snapshot, adopts, runs bool) {
	if cat = cat.Replicated(); s.Through != nil && s.Through.Version > cat.Version {
		cat = s.Through
	}
	if cat.Version <= s.Catalog.Version && s.Emptied == nil {
		return s, false, true
	}
	wanted, runs := s.wantedBy(p, cat)
	if !runs {
		return s, false, false
	}
	adopts = s.lacks(p, wanted, cat)
	for oid, use := range s.Adopted {
		if was, is := s.Catalog.RelationByOID(oid), cat.RelationByOID(oid); was == nil || is == nil || !is.Stored() || s.stores(is, cat) || s.isEmptied(oid) {
			wanted[oid] = max(wanted[oid], use)
		}
	}
	s.Through, s.Adopted = cat, wanted
	return s, adopts, true
}

// wantedBy returns the relations that a plan needs to have adopted from a catalog. runs is false if that would not help.
func (s Snapshot) wantedBy(p *Plan, cat *catalog.Catalog) (wanted map[uint32]planddl.Use, runs bool) {
	use, own := useOf(p), needsOwnSchema(p)
	wanted, runs = map[uint32]planddl.Use{}, own || !p.Effects.Has(effect.SequenceRows)
	if use == planddl.Alters {
		wanted[0] = use
	}
	for _, oid := range slices.Concat(p.Touches, p.DrawsFrom) {
		switch was, is := s.Catalog.RelationByOID(oid), cat.RelationByOID(oid); {
		case p.IsLocal() && is == nil, p.Catalog.RelationByOID(oid).IsLocal():
		case is == nil || is.System: // functions of the catalog have to know the objects that its rows name
			runs = runs && own
		case was == nil && (is.Stored() || is.Sequence != nil), s.isEmptied(oid):
			wanted[oid] = use
		case !is.Stored() || was.Version == is.Version:
		case !s.stores(is, cat) || !own && s.Adopted[oid] == 0 && s.keepsPartition(p, is) && !s.losesParents(p):
			return nil, false
		case use != planddl.Reads || len(is.Columns) > len(was.Columns) || slices.ContainsFunc(is.Indexes, use.Needs):
			wanted[oid] = use
		}
	}
	return wanted, runs || slices.ContainsFunc(p.Touches, s.isEmptied)
}

// lacks tells whether the workspace has yet to adopt something of what a plan wants from a catalog.
func (s Snapshot) lacks(p *Plan, wanted map[uint32]planddl.Use, cat *catalog.Catalog) bool {
	held := cmp.Or(s.Through, s.Catalog)
	for oid, use := range wanted { // in any order
		if s.Adopted[oid] < use || oid != 0 && held.VersionOf(oid) != cat.VersionOf(oid) {
			return true
		}
	}
	return needsOwnSchema(p) && held.Version != cat.Version
}

// useOf tells what a plan does with its relations.
func useOf(p *Plan) planddl.Use {
	switch {
	case p.IsLocal():
	case p.Kind == plan.Schema:
		return planddl.Alters
	case p.Kind != plan.Read || p.LocksRows():
		return planddl.Writes
	}
	return planddl.Reads
}

// needsOwnSchema tells whether a plan is DDL, or was made for DDL of its transaction.
func needsOwnSchema(p *Plan) bool { return p.Private || p.Kind == plan.Schema }

func (s Snapshot) isEmptied(table uint32) bool { return slices.Contains(s.Emptied, table) }

// Empty returns the snapshot in which a table has no rows.
func (s Snapshot) Empty(table uint32) Snapshot {
	s.Emptied, s.Adopted = append(slices.Clip(s.Emptied), table), maps.Clone(s.Adopted)
	delete(s.Adopted, table) // it is to be adopted anew
	return s
}

// Adoptions are what a workspace needs to have Adopted.
func (s Snapshot) Adoptions() (list []planddl.Adoption) {
	for _, oid := range slices.Sorted(maps.Keys(s.Adopted)) {
		list = append(list, planddl.Adoption{Was: s.Catalog.RelationByOID(oid), Is: s.Through.RelationByOID(oid), Emptied: s.isEmptied(oid), Use: s.Adopted[oid]})
	}
	return list
}

// Allows tells whether a statement whose plan cannot run on the snapshot may be planned for the schema of that.
func (s Snapshot) Allows(p *Plan) bool {
	adopted := func(oid uint32) bool { return s.Adopted[oid] != 0 || s.isEmptied(oid) }
	return !slices.ContainsFunc(p.Touches, adopted) && (p.Kind != plan.Schema || s.Through == nil) && !p.Private && !s.losesParents(p)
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
		if c.Missing == catalog.MissingUnknown && !c.Dropped {
			return false
		}
	}
	return was.RowID == is.RowID && slices.Equal(was.HiddenColumns(), is.HiddenColumns())
}
