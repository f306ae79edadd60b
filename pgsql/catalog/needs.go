package catalog

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// What local relations need
//
// A local relation may use types, functions, sequences, extensions, entities and tablespaces of the replicated catalog. Its definition names
// them by their OIDs, and its stored values stay right whatever ALTER does to them. A local view may also read permanent relations. Its text has
// their names as Local.Followed has them, so it is printed anew when these change.
//
// A stored row value has the attributes of its type with it, and a child has the columns of its parent. So such a relation is replicated.

// Need is an object of the replicated catalog that a local relation uses.
type Need struct {
	Class, OID uint32
	Column     int16 // of a relation that a view reads; 0 for the object itself
}

// Needs returns the objects of the replicated catalog that the local relations use.
func (l *Local) Needs() []Need {
	if l == nil {
		return nil
	}
	return l.needs
}

// Followed returns the replicated catalog that the local relations were last made to fit. It has all that they need.
func (l *Local) Followed() *Catalog { return l.followed }

// Follow notes that the local relations fit a later replicated catalog as they are.
func (l *Local) Follow(later *Catalog) {
	l.followed, l.needs = later, slices.DeleteFunc(slices.Clone(l.needs), later.Lacks)
}

// HasNamesOf tells whether the catalog has the relations that a view reads, and their columns, under the same names as another one.
func (c *Catalog) HasNamesOf(other *Catalog, view *View) bool {
	same := func(a, b *Column) bool { return a.Name == b.Name && a.Dropped == b.Dropped }
	for _, d := range view.Depends {
		was, is := other.RelationByOID(d.Relation), c.RelationByOID(d.Relation)
		if was == nil || was == is {
			continue
		} else if is == nil || is.Name != was.Name || is.SchemaName != was.SchemaName || int(d.Column) > len(is.Columns) {
			return false
		}
		if both := min(len(was.Columns), len(is.Columns)); !slices.EqualFunc(was.Columns[:both], is.Columns[:both], same) {
			return false
		}
	}
	return true
}

// Lacks tells whether the catalog does not have an object that a local relation may need.
func (c *Catalog) Lacks(n Need) bool { return !c.exists(n.Class, n.OID) && c.extensions[n.OID] == nil }

// DroppedNeeds returns those of the objects that the Edit drops which a local relation of another session may need.
func (e *Edit) DroppedNeeds() (dropped []Need) {
	for _, r := range e.Rewrites() {
		switch {
		case !r.Deletes, r.Class == PgNamespaceOID, r.Class == PgAuthIDOID, r.Class == PgDatabaseOID, r.Class == PgDefaultACLOID, r.Class == PgEnumOID:
		case r.Class == PgClassOID && !e.base.RelationByOID(r.OID).mayBeNeeded():
		case r.Class == PgTypeOID && (e.base.Composite(types.OID(r.OID)) != nil || e.base.types.get(types.OID(r.OID)) != e.base.Declared(types.OID(r.OID))):
		default:
			dropped = append(dropped, Need{Class: r.Class, OID: r.OID})
		}
	}
	return dropped
}

// mayBeNeeded tells whether the relation, which may be nil, is one that a local view can read.
func (r *Relation) mayBeNeeded() bool {
	return r != nil && !r.IsTemporary() && r.Index == nil && r.On() == 0 && r.Kind != KindComposite
}

// needList collects the needs of relations in a catalog.
type needList struct {
	cat     *Catalog
	isLocal func(relation uint32) bool
	needs   []Need
	tied    bool // one of the relations uses what no local one can
}

func (n *needList) sorted() []Need {
	slices.SortFunc(n.needs, func(a, b Need) int {
		return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.OID, b.OID), cmp.Compare(a.Column, b.Column))
	})
	return slices.Compact(n.needs)
}

func (n *needList) relation(r *Relation) {
	n.tied = n.tied || r.Foreign != nil || r.OfType+r.Method != 0
	n.tablespace(r.Tablespace)
	for _, oid := range slices.Concat(r.uses(n.cat), r.Parents) {
		switch used := n.cat.RelationByOID(oid); {
		case used == nil, used.System, n.isLocal(oid):
		case used.Sequence != nil && r.View == nil, r.Kind == KindView && r.On() == 0 && used.mayBeNeeded():
			n.needs = append(n.needs, Need{Class: PgClassOID, OID: oid})
		default:
			n.tied = true
		}
	}
	for _, c := range r.LiveColumns() {
		n.declared(c.Type)
		n.declared(c.Domain)
		n.entity(c.Collation)
		n.text(c.Default)
	}
	for k := range r.AllConstraints {
		n.text(k.Expr)
	}
	for _, i := range r.Indexes {
		n.index(i)
	}
	for _, t := range r.Triggers {
		n.function(t.Function)
		n.text(t.When)
	}
	for i := 0; r.Key != nil && i < len(r.Key.Columns); i++ {
		n.key(r.Key.Columns[i].Expr, r.Key.Columns[i].OpClass, r.Key.Columns[i].Collation)
	}
	if r.View != nil {
		n.view(r.View)
	}
}

// view adds the columns that a query reads, and what its text names.
func (n *needList) view(v *View) {
	n.text(v.SQL)
	for _, d := range v.Depends {
		if r := n.cat.RelationByOID(d.Relation); r.mayBeNeeded() && !r.System && r.ColumnByNum(d.Column) != nil {
			n.needs = append(n.needs, Need{Class: PgClassOID, OID: r.OID, Column: d.Column})
			n.declared(r.ColumnByNum(d.Column).Type)
		}
	}
	for _, key := range v.Keys {
		n.tied = n.tied || n.cat.RelationByOID(n.cat.home(key)).mayBeNeeded() && key >= FirstUserOID
	}
}

func (n *needList) index(i *Index) {
	n.tied = n.tied || i.Unbuilt
	n.tablespace(i.Tablespace)
	n.text(i.Where)
	for _, key := range i.Columns {
		n.declared(key.Type)
		n.key(key.Expr, key.OpClass, key.Collation)
	}
	for _, oid := range i.Excludes {
		n.operator(uint32(oid))
	}
}

func (n *needList) key(expr string, class, collation uint32) {
	n.text(expr)
	n.entity(class)
	n.entity(collation)
	if builtIn := OpClassByOID(class); builtIn != nil {
		n.extension(n.cat.Extension(builtIn.Extension))
	}
}

// text adds what an expression or a query of the catalog names, but for relations.
func (n *needList) text(text string) {
	for _, oid := range UsedTypes(text) {
		n.declared(oid)
	}
	for _, oid := range UsedFunctions(text) {
		n.function(oid)
	}
	for _, oid := range UsedCollations(text) {
		n.entity(oid)
	}
	replaceOperators(text, func(oid uint32) string { n.operator(oid); return "" })
	scanTextSearch(text, func(_, oid uint32) string { n.entity(oid); return "" })
}

func (n *needList) declared(oid types.OID) {
	switch t := n.cat.Declared(oid); {
	case t == nil:
	case t.Relation != 0 || n.cat.Composite(n.cat.BaseType(t.OID)) != nil || n.cat.Composite(types.RangeElem(t.OID)) != nil:
		n.tied = true
	case t.Extension != 0:
		n.extension(n.cat.ExtensionByOID(t.Extension))
	default:
		n.needs = append(n.needs, Need{Class: PgTypeOID, OID: uint32(t.OID)})
	}
}

func (n *needList) function(oid uint32) {
	if f := n.cat.Function(oid); f != nil && f.Extension != 0 {
		n.extension(n.cat.ExtensionByOID(f.Extension))
	} else if f != nil {
		n.needs = append(n.needs, Need{Class: PgProcOID, OID: oid})
	}
}

func (n *needList) operator(oid uint32) {
	n.entity(oid)
	if builtIn := builtin.OperatorByOID(types.OID(oid)); builtIn != nil {
		n.extension(n.cat.Extension(builtIn.Extension))
	}
}

// entity adds nothing for an object that every database has.
func (n *needList) entity(oid uint32) {
	if x := n.cat.Entity(oid); x != nil {
		n.needs = append(n.needs, Need{Class: x.Class, OID: oid})
	}
}

// tablespace adds nothing for one that nobody can drop.
func (n *needList) tablespace(oid uint32) {
	if oid >= FirstUserOID && n.cat.exists(PgTablespaceOID, oid) {
		n.needs = append(n.needs, Need{Class: PgTablespaceOID, OID: oid})
	}
}

func (n *needList) extension(x *Extension) {
	if x != nil {
		n.needs = append(n.needs, Need{Class: PgExtensionOID, OID: x.OID})
	}
}
