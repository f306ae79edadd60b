package plans

import (
	"reflect"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
)

// tableLocks returns the locks that PostgreSQL takes for a statement before it runs (manual, 13.3.1). Those of the
// children and partitions that a query or a write goes over are apart from the others. Relations of the system and
// temporary ones have none here.
func tableLocks(st *plan.Statement, stmt ast.Stmt, cat *catalog.Catalog) (named []locks.Item, descendants map[uint32]descendantLocks) {
	l, ddl := lockList{cat: cat}, st.Kind == plan.Schema || st.Clears
	if s, ok := stmt.(*ast.CreateStmt); ok {
		l.ofLikes(st, s)
	}
	if ddl && st.Placement != catalog.InSession {
		l.ofSchemaChange(st, stmt)
	}
	insert, _ := stmt.(*ast.InsertStmt)
	add := func(oid uint32, m locks.Mode) {
		before := len(l.items)
		if l.add(oid, m); ddl && st.Fill == nil || len(l.items) == before {
			return
		}
		// PostgreSQL's planner opens the indexes of each table that is searched.
		if r := cat.RelationByOID(oid); r.Key == nil && (m != locks.RowExclusive || insert == nil && st.Kind != plan.Copy) {
			for _, i := range r.Indexes {
				l.items = append(l.items, locks.OnTable(i.OID, m))
			}
		}
		if st.Descendants[oid] && !ddl {
			if descendants == nil {
				descendants = map[uint32]descendantLocks{}
			}
			descendants[oid], l.items = descendantLocks{len(descendants), slices.Clone(l.items[before:])}, l.items[:before]
		}
	}
	eachUsed(st, add)
	for _, inner := range st.Body { // PostgreSQL analyzes these statements, and does not plan them.
		eachUsed(inner, func(oid uint32, m locks.Mode) {
			if !inner.Descendants[oid] {
				l.add(oid, m)
			}
		})
	}
	for _, r := range st.Rewrites {
		if needsRelation(r) {
			l.add(r.OID, locks.AccessShare)
		}
	}
	if st.Kind == plan.Schema {
		l.ofNewNames(st)
	}
	return l.items, descendants
}

// eachUsed gives take the relations of a statement with their modes, in the order in which the statement names them, and a view before its tables.
func eachUsed(st *plan.Statement, take func(oid uint32, m locks.Mode)) {
	modes, others := map[uint32]locks.Mode{}, slices.Concat([]uint32{st.Target}, st.OtherTargets)
	for _, oid := range others {
		modes[oid] = locks.RowExclusive
	}
	for _, row := range st.Locks {
		modes[row.Relation], others = max(modes[row.Relation], locks.RowShare), append(others, row.Relation)
	}
	for _, oid := range slices.Concat(st.ReadsRelations, others) {
		take(oid, max(modes[oid], locks.AccessShare))
	}
}

// descendantLocks are the lock of a child or a partition, and then those of its indexes.
type descendantLocks struct {
	place int // in the order in which descendants are locked
	items []locks.Item
}

// DescendantLocks returns the locks of the children and partitions that the statement needs for some parameters.
// They are taken after TableLocks.
func (p *Plan) DescendantLocks(params []types.Value) (items []locks.Item) {
	if p.descendants == nil {
		return nil
	}
	if p.Kind == plan.Copy { // its parameters are those of many rows
		params = nil
	}
	needed := map[uint32]bool{}
	for _, needs := range p.Prunings {
		for _, r := range needs(params[:min(len(params), len(p.Params))]) {
			for needed[r.OID] = true; r.Bound != nil; needed[r.OID] = true {
				r = p.Catalog.RelationByOID(r.Parents[0])
			}
		}
	}
	var all []descendantLocks
	for oid := range needed { // in any order: they are sorted
		all = append(all, p.descendants[oid])
	}
	slices.SortFunc(all, func(a, b descendantLocks) int { return a.place - b.place })
	for _, one := range all {
		items = append(items, one.items...)
	}
	return items
}

// lockList has one lock for each relation: the first that was added.
type lockList struct {
	cat   *catalog.Catalog
	items []locks.Item
	seen  map[uint32]bool
}

func (l *lockList) add(oid uint32, m locks.Mode) {
	if Lockable(l.cat.RelationByOID(oid)) {
		l.addOnce(oid, m)
	}
}

// noLock stands for the mode of a relation that is not locked.
const noLock locks.Mode = 0

func (l *lockList) addOnce(oid uint32, m locks.Mode) {
	if m == noLock || l.seen[oid] {
		return
	}
	if l.seen == nil {
		l.seen = map[uint32]bool{}
	}
	l.items, l.seen[oid] = append(l.items, locks.OnTable(oid, m)), true
}

// Lockable tells whether several sessions may use a relation, and one of them may alter it.
func Lockable(r *catalog.Relation) bool {
	return r != nil && (!r.System || r.OfLargeObjects()) && !r.IsTemporary() && r.Index == nil && r.On() == 0
}

// SameRows tells whether rows that were written for one definition of a table fit another, whatever that DemandsMore of them. Either
// may be nil.
func SameRows(was, is *catalog.Relation) bool {
	return was == is || SameColumns(was, is) && slices.Equal(was.Parents, is.Parents) && alike(was.Triggers, is.Triggers) &&
		slices.Equal(was.HiddenColumns(), is.HiddenColumns())
}

// SameColumns is SameRows for rows that were only read.
func SameColumns(was, is *catalog.Relation) bool {
	if was == is || was == nil || is == nil {
		return was == is
	}
	return was.Name == is.Name && was.Schema == is.Schema && was.RowID == is.RowID && alike(was.ColumnsValidatedIn(is), is.Columns)
}

// SameFields tells whether the composite types in the columns of a relation have the same attributes in two catalogs. Where they have
// not, its stored values were written anew. The relation may be nil.
func SameFields(r *catalog.Relation, before, after *catalog.Catalog) bool {
	return r == nil || !slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool { return !c.Dropped && !after.SameFields(before, c.Type) })
}

// OnlyWider tells whether changes of rows that were made for one definition of a table do the same under a later one, CHECK
// constraints and foreign keys aside. It may have more columns, and these no index.
func OnlyWider(was, is *catalog.Relation) bool {
	stored := func(a, b *catalog.Column) bool { return a.Num == b.Num && a.Type == b.Type && a.NotNull == b.NotNull }
	return is != nil && was.RowID == is.RowID && alike(was.Indexes, is.Indexes) && slices.Equal(was.HiddenColumns(), is.HiddenColumns()) &&
		slices.EqualFunc(was.Columns, is.Columns[:min(len(was.Columns), len(is.Columns))], stored)
}

// alike compares the parts of two definitions.
func alike[T any](was, is []*T) bool {
	return slices.EqualFunc(was, is, func(a, b *T) bool { return a == b || reflect.DeepEqual(a, b) })
}
