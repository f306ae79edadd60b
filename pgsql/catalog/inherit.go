package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Lineage is the place of a table among those that inherit from each other; a partition inherits
// from its partitioned table. Each has its own table in SQLite (docs/decisions/0039). Its parts are
// replaced, never changed.
// https://www.postgresql.org/docs/15/ddl-inherit.html
type Lineage struct {
	Parents     []uint32      // pg_inherits, in order
	HasSubclass bool          // it has or had children
	Key         *PartitionKey // of a partitioned table, which has no rows of its own
	Bound       *Bound        // of a partition
	// Detaching is pg_inherits.inhdetachpending: DETACH PARTITION CONCURRENTLY has begun. The partition still has
	// the columns and indexes of its table, but queries, writes and foreign keys no longer find it there.
	Detaching bool
}

// Heritage says where a column or a constraint comes from.
type Heritage struct {
	Inherited int16 // from how many parents
	NotLocal  bool  // the table has not declared it as well
}

// Children returns the tables that inherit directly from one: partitions in the order of their
// bounds, others in that of their OIDs. A partition that is being detached is left out.
func (c *Catalog) Children(oid uint32) []*Relation { return Attached(c.AllChildren(oid)) }

// Attached removes the partitions that are being detached from a list of children, or from a family without its
// first table, together with their descendants.
func Attached(tables []*Relation) []*Relation {
	var gone []uint32
	return slices.DeleteFunc(tables, func(r *Relation) bool {
		leaves := r.Detaching || r.Bound != nil && slices.Contains(gone, r.Parents[0])
		if leaves {
			gone = append(gone, r.OID)
		}
		return leaves
	})
}

// AllChildren is Children with a partition that is being detached.
func (c *Catalog) AllChildren(oid uint32) []*Relation {
	var children []*Relation
	for _, child := range c.children.get(oid) {
		children = append(children, c.relations.get(child))
	}
	return sortChildren(children)
}

// Children is Catalog.AllChildren as they now are. They are not marked as changed.
func (e *Edit) Children(oid uint32) (children []*Relation) {
	if !e.Peek(oid).HasSubclass {
		return nil
	}
	candidates := append(sortedKeys(e.relations), e.base.children.get(oid)...)
	slices.Sort(candidates)
	for _, child := range slices.Compact(candidates) {
		if r := e.Peek(child); r != nil && slices.Contains(r.Parents, oid) {
			children = append(children, r)
		}
	}
	return sortChildren(children)
}

func sortChildren(children []*Relation) []*Relation {
	if len(children) > 1 && children[0].Bound != nil {
		slices.SortFunc(children, func(a, b *Relation) int { return a.Bound.compare(b.Bound) })
	}
	return children
}

// Family returns a table and all its descendants, in the order in which PostgreSQL reads them.
func (c *Catalog) Family(r *Relation) []*Relation { return FamilyBy(r, c.Children) }

// Family is Catalog.Family as it now is, but with the partitions that are being detached.
func (e *Edit) Family(r *Relation) []*Relation { return FamilyBy(r, e.Children) }

// FamilyBy is Family by a function that gives the children of a table.
func FamilyBy(r *Relation, children func(uint32) []*Relation) []*Relation {
	all := []*Relation{r}
	if r.Key != nil {
		for _, child := range children(r.OID) {
			all = append(all, FamilyBy(child, children)...)
		}
		return all
	}
	for i := 0; i < len(all); i++ {
		for _, child := range children(all[i].OID) {
			if len(child.Parents) == 1 || !slices.Contains(all, child) {
				all = append(all, child)
			}
		}
	}
	return all
}

// ReferringTo returns the foreign keys that rows of a table may be referred to by: its own, and
// those of the tables that it is a partition of.
func (c *Catalog) ReferringTo(r *Relation) []ForeignKeyRef {
	refs := c.ReferencingForeignKeys(r.OID)
	if r.Bound != nil && !r.Detaching {
		refs = append(refs, c.ReferringTo(c.relations.get(r.Parents[0]))...)
	}
	return refs
}

// Renumber returns the numbers that columns of a relative have in r. 0 stays.
func (r *Relation) Renumber(from *Relation, nums []int16) []int16 {
	nums = slices.Clone(nums)
	for i, num := range nums {
		if num != 0 {
			nums[i] = r.Column(from.ColumnByNum(num).Name).Num
		}
	}
	return nums
}

// PartitionLinks tells the parent and the partitions of a table or an index that is partitioned, or
// is a partition; parent is 0 for the root.
func (f *Functions) PartitionLinks(oid uint32) (parent uint32, partitions []uint32, leaf, ok bool) {
	c := f.Current()
	r := c.RelationByOID(oid)
	if r == nil {
		return 0, nil, false, false
	}
	if r.isPartition() && !r.Detaching {
		parent = r.Parents[0]
	}
	attached := func(table uint32) []uint32 {
		return slices.DeleteFunc(slices.Clone(c.children.get(table)), func(child uint32) bool { return c.relations.get(child).Detaching })
	}
	if partitions = attached(oid); r.Index != nil {
		for _, table := range attached(r.Index.Table) {
			if i := c.relations.get(table).IndexBelow(oid); i != nil {
				partitions = append(partitions, i.OID)
			}
		}
	}
	return parent, partitions, r.Key == nil, r.Key != nil || r.isPartition()
}

// IndexBelow returns the index of a partition that is attached to one of its parent, or nil.
func (r *Relation) IndexBelow(parent uint32) *Index {
	for _, i := range r.Indexes {
		if i.Parent == parent {
			return i
		}
	}
	return nil
}

func (r *Relation) isPartition() bool { return r.Bound != nil || r.Index != nil && r.Parents != nil }

// kindPartitioned and kindPartitionedIndex are relkind of a table and an index that have a Key.
const kindPartitioned, kindPartitionedIndex byte = 'p', 'I'

var (
	pgInherits         = newTable("pg_inherits", `inhrelid* inhparent inhseqno* inhdetachpending`)
	pgPartitionedTable = newTable("pg_partitioned_table", `partrelid* partstrat partnatts partdefid partattrs partclass partcollation partexprs`)
)

func (w *rowWriter) lineage(r *Relation) {
	kind := byte('n')
	if r.Bound != nil {
		kind = 'a'
	} else if r.Index != nil {
		kind = 'P'
	}
	for i, parent := range r.Parents {
		w.add(pgInherits, cells{"inhrelid": number(r.OID), "inhparent": number(parent), "inhseqno": number(i + 1), "inhdetachpending": flag(r.Detaching)})
		w.depend(PgClassOID, r.OID, 0, PgClassOID, parent, 0, kind)
	}
	if r.Key == nil || r.Index != nil {
		return
	}
	var nums []int16
	var classes, collations []uint32
	for _, key := range r.Key.Columns {
		nums, classes, collations = append(nums, key.Num), append(classes, key.OpClass), append(collations, key.Collation)
		if OpClassByOID(key.OpClass) == nil {
			w.depend(PgClassOID, r.OID, 0, PgOpclassOID, key.OpClass, 0, 'n')
		}
	}
	w.add(pgPartitionedTable, cells{
		"partrelid": number(r.OID), "partstrat": char(r.Key.Strategy), "partnatts": number(len(nums)), "partdefid": number(r.Key.Default),
		"partattrs": vector(nums), "partclass": vector(classes), "partcollation": vector(collations), "partexprs": expr(r.Key.Expressions()),
	})
	w.functions(PgClassOID, r.OID, r.Key.Expressions())
}

func (l *loader) readParents() error {
	err := l.changed("inhrelid, inhparent, inhseqno, inhdetachpending", "pg_inherits ON inhrelid = relation", func(v []types.Value) error {
		r, n := l.relations[oidOf(v[0])], int(v[2].Int64())
		r.Parents = append(r.Parents, make([]uint32, max(0, n-len(r.Parents)))...)
		r.Parents[n-1], r.Detaching = oidOf(v[1]), v[3].Bool()
		return nil
	})
	if err != nil {
		return err
	}
	return l.changed("indrelid, inhrelid, inhparent", "pg_index ON indrelid = relation CROSS JOIN pg_inherits ON inhrelid = indexrelid", func(v []types.Value) error {
		l.relations[oidOf(v[0])].IndexByOID(oidOf(v[1])).Parent = oidOf(v[2])
		return nil
	})
}

func (l *loader) readPartitionKeys() error {
	columns := `partrelid, partstrat, partdefid, partattrs, partclass, partcollation, partexprs`
	return l.changed(columns, "pg_partitioned_table ON partrelid = relation", func(v []types.Value) error {
		k := &PartitionKey{Strategy: charOf(v[1]), Default: oidOf(v[2])}
		classes, collations, exprs := numbersOf(v[4]), numbersOf(v[5]), splitExprs(stringOf(v[6]))
		for n, num := range shortsOf(v[3]) {
			key := KeyColumn{Num: num, OpClass: uint32(classes[n]), Collation: uint32(collations[n])}
			if num == 0 {
				key.Expr, exprs = exprs[0], exprs[1:]
			}
			k.Columns = append(k.Columns, key)
		}
		l.relations[oidOf(v[0])].Key = k
		return nil
	})
}
