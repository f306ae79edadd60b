package lookup

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Descend has an entry stand for the descendants of its table, too, unless it is named with ONLY.
func (l *Names) Descend(r *tree.Entry, only bool) {
	if r.Only = only; only || !r.Relation.HasSubclass && r.Relation.Key == nil {
		return
	}
	family := slices.DeleteFunc(catalog.FamilyBy(r.Relation, l.Children), func(t *catalog.Relation) bool { return t != r.Relation && l.IsOthers(t) })
	if len(family) == 1 && r.Relation.Key == nil {
		return
	}
	r.Family = family
	if l.Use(r.Relation); l.Found.Descendants == nil {
		l.Found.Descendants = map[uint32]bool{}
	}
	for _, table := range family[1:] {
		if !slices.Contains(l.Found.Relations, table) {
			l.Found.Relations, l.Found.Descendants[table.OID] = append(l.Found.Relations, table), true
		}
	}
}

// Search tells that the client's statement looks for rows of an entry, which has its descendants.
func (l *Names) Search(r *tree.Entry) {
	for _, oid := range l.Options.Gone {
		if oid == r.Relation.OID || slices.ContainsFunc(r.Family, func(table *catalog.Relation) bool { return table.OID == oid }) {
			r.Gone = append(r.Gone, oid)
		}
	}
}

// Children returns those of a table that the statement goes over. A statement that is planned again in its
// course has the ones that it found at first, as far as they are still there (Options.Families).
func (l *Names) Children(oid uint32) (children []*catalog.Relation) {
	first := l.Options.Families
	if first == nil || first.RelationByOID(oid) == nil {
		return l.Catalog.Children(oid)
	}
	for _, was := range first.Children(oid) {
		is := l.Catalog.RelationByOID(was.OID)
		if is == nil || was.Bound != nil && !slices.Equal(was.Parents, is.Parents) {
			continue
		}
		for _, c := range l.Catalog.RelationByOID(oid).LiveColumns() {
			if own := is.Column(c.Name); own == nil {
				l.Failf(-1, pgerr.UndefinedColumn, "could not find inherited attribute \"%s\" of relation \"%s\"", c.Name, is.Name)
			} else if own.Type != c.Type || own.Typmod != c.Typmod {
				l.Failf(-1, pgerr.InvalidColumnDefinition, "attribute \"%s\" of relation \"%s\" does not match parent's type", c.Name, is.Name)
			}
		}
		children = append(children, is)
	}
	return children
}
