package descriptor

import (
	"cmp"
	"encoding/binary"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Search says how the rows of a table are found that have some values. These values are its key, and none of them is NULL.
type Search struct {
	Table *Table
	// Terms has a condition for each value of the key. The search of an Index has none: its one path decides.
	Terms []Term
	// Paths are the trees that can serve, the best one first. In a state that has none of them, the table has to be scanned.
	Paths []Path
}

// Term is the condition that a column of a row equals a value or, for the PERIOD of a foreign key, overlaps it.
type Term struct {
	Column *catalog.Column
	order  storage.Key
	exact  bool // See keyPart.
	period bool
	// castTo is the type of the value, if the column has to be cast to it.
	castTo types.OID
}

// Path is a tree whose first keys are values of a search's key.
type Path struct {
	Tree *storage.Tree
	// Values has the place in the search's key for each of these.
	Values []int
}

// ForeignKey describes both ends of one. The keys of all its searches have their values in the order of the constraint's columns, and of the parent's types.
type ForeignKey struct {
	Constraint *catalog.Constraint
	// Parents has a search for each table that may store a referenced row.
	Parents  []*Search
	Children *Search
	// Referenced is the table that the constraint names, followed by its partitions.
	Referenced []*catalog.Relation
}

// NewForeignKey describes the foreign key with an OID. It returns nil if the catalog lacks that key, or does not enforce it.
func NewForeignKey(cat *catalog.Catalog, oid uint32) *ForeignKey {
	child, k := cat.ConstraintByOID(oid)
	if k == nil || k.NotEnforced {
		return nil
	}
	named := cat.RelationByOID(k.RefRelation)
	terms, match := make([]Term, len(k.Columns)), cat.KeyMatchOf(k, named)
	for i, num := range k.RefColumns { // The referenced column decides which values are equal.
		column := named.ColumnByNum(num)
		collation := cat.Order(column.Type, column.Collation).Collation(column.Type)
		if match.Exact(i) {
			collation = match[i]
		}
		terms[i] = Term{order: orderNamed(collation), exact: match.Exact(i), period: k.Period && i == len(terms)-1}
		if catalog.RefersByCast(child.ColumnByNum(k.Columns[i]).Type, column.Type) {
			terms[i].castTo = column.Type
		}
	}
	f := &ForeignKey{Constraint: k, Children: newSearch(cat, child, k.Columns, terms)}
	f.Within(cat, named)
	return f
}

// Within makes the rows of a table the only parents. That is the table which the constraint names, or one of its partitions.
func (f *ForeignKey) Within(cat *catalog.Catalog, part *catalog.Relation) {
	k := f.Constraint
	if f.Referenced, f.Parents = []*catalog.Relation{part}, nil; part.Key != nil {
		f.Referenced = cat.Family(part)
	}
	for _, table := range f.Referenced {
		if table.Key == nil {
			f.Parents = append(f.Parents, newSearch(cat, table, table.Renumber(cat.RelationByOID(k.RefRelation), k.RefColumns), f.Children.Terms))
		}
	}
}

// newSearch makes the search that applies some terms to the columns of a table.
func newSearch(cat *catalog.Catalog, table *catalog.Relation, columns []int16, terms []Term) *Search {
	s := &Search{Table: NewTable(table), Terms: slices.Clone(terms)}
	for i, num := range columns {
		c := table.ColumnByNum(num)
		if s.Terms[i].Column, s.Terms[i].order.FormOf = c, 0; types.HasKeyForm(c.Type, c.Typmod) {
			s.Terms[i].order.FormOf = c.Type
		}
	}
	for _, def := range table.Indexes {
		if !IsOrdered(def) || def.Invalid || !s.implies(def.Where) {
			continue
		}
		if path := s.pathBy(def, IndexTree(cat, table, def)); path.Values != nil {
			s.Paths = append(s.Paths, path)
		}
	}
	slices.SortStableFunc(s.Paths, func(a, b Path) int { return cmp.Compare(len(b.Values), len(a.Values)) })
	return s
}

// implies tells whether all rows of the search meet the predicate of an index, which may be "".
func (s *Search) implies(predicate string) bool {
	return predicate == "" || slices.ContainsFunc(s.Terms, func(t Term) bool { return SaysNotNull(predicate, t.Column) })
}

// SaysNotNull tells whether the predicate of an index holds for just the rows that have a value in a column.
func SaysNotNull(predicate string, c *catalog.Column) bool {
	return predicate == "("+catalog.QuoteIdent(c.Name)+" IS NOT NULL)" && !types.IsRow(c.Type) && !c.IsVirtual()
}

// pathBy returns the path through an index, which has no values if the index cannot serve.
func (s *Search) pathBy(def *catalog.Index, tree *storage.Tree) Path {
	path := Path{Tree: tree}
	if IsRowID(def) {
		path.Tree = s.Table.Tree
	}
	for i, n := range def.StoredOrder() {
		at := slices.IndexFunc(s.Terms, func(t Term) bool { return t.Column.Num == def.Columns[n].Num && t.equatesAs(tree.Keys[i]) })
		if at < 0 || slices.Contains(path.Values, at) {
			break
		}
		path.Values = append(path.Values, at)
	}
	return path
}

// equatesAs tells whether the term holds for just the values that a key of an index takes for equal.
func (t *Term) equatesAs(key storage.Key) bool {
	equality := func(k storage.Key) string { return expr.OrderNamed(k.Collation, t.Column.Type).ForEquality().Collation }
	if t.casts() { // Several numbers may round to one float.
		return t.castTo != types.Float4OID && t.castTo != types.Float8OID
	}
	return !t.period && (key.Collation == t.order.Collation || !t.exact && equality(key) == equality(t.order))
}

func (t *Term) casts() bool { return t.castTo != 0 && t.castTo != t.Column.Type }

// cast converts a value of the column. One that can equal no value of the other type becomes a blob, as no key is. That blob has the number of a date or a time.
func (t *Term) cast(v types.Value) types.Value {
	key, err := types.Cast(t.Column.Type, t.castTo, -1, v, false, types.DefaultEnv())
	back := v
	if err == nil && t.castTo == types.DateOID { // Only midnight equals a date.
		back, err = types.Cast(t.castTo, t.Column.Type, -1, key, false, types.DefaultEnv())
	}
	if err != nil || !back.Identical(v) {
		return types.BlobValue(binary.BigEndian.AppendUint64(nil, uint64(v.Int64())))
	}
	return key
}

// castBack returns the only value of the column that can equal a key, and any value if there is none.
func (t *Term) castBack(key types.Value) types.Value {
	if !t.casts() {
		return key
	} else if key.Kind == types.Blob {
		return types.IntValue(int64(binary.BigEndian.Uint64(key.Bytes)))
	}
	if v, err := types.Cast(t.castTo, t.Column.Type, -1, key, false, types.DefaultEnv()); err == nil {
		return v
	}
	return types.IntValue(0)
}

// DecidedBy tells whether all rows that a path finds have the key.
func (s *Search) DecidedBy(path *Path) bool {
	return len(path.Values) >= len(s.Terms) && !slices.ContainsFunc(s.Terms, func(t Term) bool { return t.casts() })
}

// KeyOf returns the key by which a row is found whose columns have some values. Mostly that is the same slice.
func (s *Search) KeyOf(values []types.Value) []types.Value {
	for i := range s.Terms {
		if t := &s.Terms[i]; t.casts() && !values[i].IsNull() {
			values = slices.Clone(values)
			values[i] = t.cast(values[i])
		} else if t.order.FormOf != 0 {
			values = slices.Clone(values)
			values[i] = t.order.Form(values[i])
		}
	}
	return values
}

func (t *Term) stored(v types.Value) types.Value {
	if t.exact && !v.IsNull() {
		return types.TextBytes(v.Bytes)
	} else if v.Kind == types.Blob { // The key of a parent comes from the executor.
		return t.order.Form(v)
	}
	return v
}

// AppendPrefix appends what the entries of a path begin with, for the rows that have a key.
func (s *Search) AppendPrefix(prefix []types.Value, path *Path, key []types.Value) []types.Value {
	for _, at := range path.Values {
		v := key[at]
		if s.Terms != nil {
			v = s.Terms[at].stored(s.Terms[at].castBack(v))
		}
		if v.Kind == types.Float && path.Tree == s.Table.Tree { // An integer may refer to a float, but a table is searched by integers only.
			if whole := types.IntValue(int64(v.Float64())); types.CompareNative(v, whole) == 0 {
				v = whole
			}
		}
		prefix = append(prefix, v)
	}
	return prefix
}

// Compare orders two keys by all their values but a period.
func (s *Search) Compare(a, b []types.Value) int {
	for i := range s.Terms {
		t := &s.Terms[i]
		x, y := t.stored(a[i]), t.stored(b[i])
		if order := t.order.Order(&x, &y); order != 0 && !t.period {
			return order
		}
	}
	return 0
}

// Matches tells whether the columns of the terms, which have some values in a row, meet the conditions of a key.
func (s *Search) Matches(values, key []types.Value) bool {
	if s.Compare(s.KeyOf(values), key) != 0 {
		return false
	}
	last := len(key) - 1
	return !s.Terms[last].period || values[last].Identical(key[last]) || len(types.ParseRanges(values[last].Bytes).Intersect(types.ParseRanges(key[last].Bytes))) > 0
}

// Select returns the columns of the terms, in their order.
func (s *Search) Select() []storage.Column {
	columns := make([]storage.Column, len(s.Terms))
	for i, t := range s.Terms {
		columns[i] = storage.Column{Name: t.Column.Physical, Slot: i}
	}
	return columns
}

// Tree describes an index under a name that has the keys of the search in the order of Compare, as AppendStored gives them.
func (s *Search) Tree(name string) *storage.Tree {
	tree := &storage.Tree{Name: name, Table: s.Table.Tree.Name}
	for _, t := range s.Terms {
		tree.Keys = append(tree.Keys, t.order)
	}
	return tree
}

// AppendStored appends a key as an entry of that index has it.
func (s *Search) AppendStored(entry, key []types.Value) []types.Value {
	for i, v := range key {
		entry = append(entry, s.Terms[i].stored(v))
	}
	return entry
}
