package descriptor

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Index describes an index of a table, or the primary key that is its rowid.
type Index struct {
	Definition *catalog.Index
	// Tree is that of the table for a primary key that is the rowid.
	Tree *storage.Tree
	// Search finds the rows that have a key of AppendKey.
	Search Search
	// Reads are the fields that decide about the key of a row, and about whether the index has that row.
	Reads []int

	// Conflicts takes the keys of two rows under an EXCLUDE constraint, which are equal in its columns with =. It is nil if there are
	// no other columns.
	Conflicts builtin.Formula

	parts     []keyPart
	predicate *source // It is nil unless the index is partial.
}

// source gives a value of a row: the result of a formula, or without one a field.
type source struct {
	formula builtin.Formula
	field   int
	reads   []int // These are the fields of the formula.
}

func (s *source) of(env *builtin.Env, row []types.Value) (types.Value, error) {
	if s.formula == nil {
		return row[s.field], nil
	}
	return s.formula(env, row)
}

// keyPart is one value of a key.
type keyPart struct {
	source
	order storage.Key
	exact bool        // The value is stored as a text, since only texts have collations.
	null  types.Value // It is stored in the place of NULL.
}

// Compiler turns an expression of the catalog into a formula whose arguments are the fields of a row. It also names those that the formula reads.
type Compiler func(of *catalog.Index, expression string) (formula builtin.Formula, reads []int)

// IsRowID tells whether an index stands for the rowid of its table, and so has no tree of its own.
func IsRowID(i *catalog.Index) bool { return i.Primary && i.Physical == "" }

// IsOrdered tells whether an index has one entry for each of its rows, in the order of their keys.
func IsOrdered(i *catalog.Index) bool { return IsRowID(i) || i.Physical != "" && !i.Inverted }

// AddIndex describes one more index of the table.
func (t *Table) AddIndex(cat *catalog.Catalog, def *catalog.Index, compile Compiler) *Index {
	ix := &Index{Definition: def, Tree: IndexTree(cat, t.Relation, def)}
	inField := func(name string) source {
		ix.Reads = append(ix.Reads, t.field(name))
		return source{field: t.field(name)}
	}
	computed := func(expression, hidden string) source {
		if def.Computed {
			return inField(hidden)
		}
		formula, reads := compile(def, expression)
		ix.Reads = append(ix.Reads, reads...)
		return source{formula: formula, reads: reads}
	}
	var whole []int
	for i, n := range def.StoredOrder() {
		part := keyPart{order: ix.Tree.Keys[i], exact: !def.Inverted && cat.ExactCollation(def, n) != ""}
		if column := def.Columns[n]; column.Num != 0 {
			part.source = inField(t.Relation.ColumnByNum(column.Num).Physical)
		} else {
			part.source = computed(column.Expr, def.HiddenKey(n))
		}
		if def.NullsNotDistinct && def.Immediate() {
			part.null = nullMarker(def.Columns[n].Type, part.exact)
		}
		ix.parts, whole = append(ix.parts, part), append(whole, i)
	}
	if def.Where != "" {
		ix.predicate = new(computed(def.Where, def.HiddenPredicate()))
	}
	if IsRowID(def) {
		ix.Tree = t.Tree
	} else if def.Inverted {
		ix.Tree = PostingsTree(t.Relation, def)
	}
	ix.Search = Search{Table: t, Paths: []Path{{ix.Tree, whole}}}
	t.Indexes = append(t.Indexes, ix)
	return ix
}

// nullMarker stands for NULL under NULLS NOT DISTINCT. It has another storage class than all values of its key.
func nullMarker(of types.OID, exact bool) types.Value {
	if types.StrictDecl(of) == "BLOB" && !exact {
		return types.TextValue("")
	}
	return types.BlobValue([]byte{})
}

// StandsForNull tells whether a stored value of the key with a number is that marker.
func StandsForNull(cat *catalog.Catalog, i *catalog.Index, n int, v types.Value) bool {
	return i.NullsNotDistinct && v.Identical(nullMarker(i.Columns[n].Type, cat.ExactCollation(i, n) != ""))
}

// IndexTree returns the order of an index.
func IndexTree(cat *catalog.Catalog, table *catalog.Relation, def *catalog.Index) *storage.Tree {
	tree := &storage.Tree{Name: def.Physical, Partial: def.Where != "", Table: table.Physical}
	for _, n := range def.StoredOrder() {
		column, collation := def.Columns[n], ""
		if !table.System {
			collation = cmp.Or(cat.ExactCollation(def, n), cat.KeyOrder(column).Collation(column.Type))
		}
		key := orderNamed(collation)
		if key.Desc = column.Desc; column.HasKeyForm() {
			key.FormOf = column.Type
		}
		tree.Keys = append(tree.Keys, key)
	}
	return tree
}

func orderNamed(collation string) storage.Key {
	if collation == "" {
		return storage.Key{}
	}
	return storage.Key{Collation: collation, Compare: builtin.CollationNamed(collation)}
}

// AppendKey appends the key of a row as the index stores it, without the rowid. It appends nothing if the predicate leaves the row out.
// The key may share memory with the row.
func (ix *Index) AppendKey(key []types.Value, env *builtin.Env, row []types.Value) ([]types.Value, error) {
	row = ix.Search.Table.Values(row)
	if ix.predicate != nil {
		if holds, err := ix.predicate.of(env, row); err != nil || holds.IsNull() || !holds.Bool() {
			return key, err
		}
	}
	for i := range ix.parts {
		part := &ix.parts[i]
		v, err := part.of(env, row)
		switch {
		case err != nil:
			return key, err
		case v.IsNull():
			v = part.null
		case part.exact:
			v = types.TextBytes(v.Bytes)
		}
		key = append(key, part.order.Form(v))
	}
	return key, nil
}

// Compare orders two keys as the index does.
func (ix *Index) Compare(a, b []types.Value) int {
	for i := range ix.parts {
		if order := ix.parts[i].order.Order(&a[i], &b[i]); order != 0 {
			return order
		}
	}
	return 0
}

// Evaluates tells whether an index has an expression or a predicate that is computed with its keys, and so may fail for a row.
func Evaluates(i *catalog.Index) bool {
	return i.Physical != "" && !i.Computed && (i.Where != "" || i.HasColumn(0))
}

// IsPlain tells whether an index has an entry for each row, whose keys are copies of fields. Apply keeps such an index by itself. The
// entry of a transaction has to bring the keys of all others.
func IsPlain(cat *catalog.Catalog, i *catalog.Index) bool {
	plain := !i.Inverted && i.Where == ""
	for n := 0; plain && n < len(i.Columns); n++ {
		plain = IsCopy(cat, i, n)
	}
	return plain || i.Physical == ""
}

// IsCopy tells whether the key with a number is stored just as a field of the row is.
func IsCopy(cat *catalog.Catalog, i *catalog.Index, n int) bool {
	key := &i.Columns[n]
	if i.NullsNotDistinct && i.Immediate() || cat.ExactCollation(i, n) != "" {
		return false
	} else if key.Num == 0 {
		return i.Computed
	}
	return !i.Exact || !key.HasKeyForm()
}

// AsWritten returns a key for an error message, with the values of its row in the place of their key forms. The row may have NULL for any of these.
func (ix *Index) AsWritten(key, row []types.Value) []types.Value {
	key, table := slices.Clone(key), ix.Search.Table
	for n, column := range ix.Definition.Columns {
		if column.Num == 0 || !column.HasKeyForm() {
			continue
		}
		if i := table.field(table.Relation.ColumnByNum(column.Num).Physical); !row[i].IsNull() {
			key[n] = table.Fields[i].Value(row[i])
		}
	}
	return key
}

// Entries returns those that the index has for a row, as the log carries them (raftlog.RowChange.Keys). Several terms are sorted.
func (ix *Index) Entries(env *builtin.Env, row []types.Value) (entries [][]types.Value, err error) {
	key, err := ix.AppendKey(nil, env, row)
	if len(key) == 0 || err != nil {
		return nil, err
	} else if !ix.Tree.Inverted {
		return [][]types.Value{types.CloneRow(key)}, nil
	}
	if class := ix.Definition.NearestClass(); class != nil {
		code := []byte{}
		if !key[0].IsNull() {
			code = class.Code(code, key[0])
		}
		return [][]types.Value{{types.IntValue(ix.blockRows()), types.BlobValue(code)}}, nil
	}
	terms, err := ix.Terms(env, key)
	values := make([]types.Value, len(terms))
	for i, term := range terms {
		values[i] = types.BlobValue(term)
	}
	return slices.Collect(slices.Chunk(values, 1)), err
}

// Open returns a reader of the fields Reads.
func (ix *Index) Open(trees storage.Snapshot) (*storage.Rows, error) {
	return storage.OpenRows(trees, ix.Search.Table.Tree, ix.Select(), len(ix.Search.Table.Fields))
}

// Copies returns the names of the fields that are the keys of a plain index, in their order.
func (ix *Index) Copies() (names []string) {
	for _, part := range ix.parts {
		names = append(names, ix.Search.Table.Names[part.field])
	}
	return names
}

// ReadNames returns the names of the fields Reads, each once and in the order of the table.
func (ix *Index) ReadNames() (names []string) {
	for _, c := range ix.Select() {
		names = append(names, c.Name)
	}
	return names
}

// Select returns the columns by which a cursor reads the fields Reads into a row.
func (ix *Index) Select() []storage.Column {
	return slices.DeleteFunc(ix.Search.Table.Select(), func(c storage.Column) bool { return !slices.Contains(ix.Reads, c.Slot) })
}

// EachKey gives take the key of each row that the index should have, in the order of the table. row has only the fields Reads.
func (ix *Index) EachKey(trees storage.Snapshot, env *builtin.Env, take func(rowid int64, key, row []types.Value) error) error {
	const rowWork = 100
	rows, err := ix.Open(trees)
	if err != nil {
		return err
	}
	var key []types.Value
	return rows.Each(func(rowid int64, row []types.Value) error {
		if err := env.Meter().Charge(rowWork); err != nil {
			return err
		}
		if key, err = ix.AppendKey(key[:0], env, row); err != nil || len(key) == 0 {
			return err
		}
		return take(rowid, key, row)
	})
}

// The index of a small table is built in one entry of the log, while all writes wait. So its keys must not be very much larger than
// the table. A key that is only as long as what it is made of needs no limit: its table is large, and it is built ahead.
const (
	longKeyBytes = 256 << 10 // more than PostgreSQL takes, however well it compresses a key
	keyGrowthMax = 16        // how many times as long as its columns a long key may be
)

// CheckGrowth refuses a new B-tree whose expressions make long keys of short values, as repeat(s, 1000000) does.
func (ix *Index) CheckGrowth(key, row []types.Value) error {
	for i := range ix.parts {
		part, sources := &ix.parts[i], 0
		for _, field := range part.reads {
			sources += len(row[field].Bytes)
		}
		if part.formula != nil && ix.Definition.Method == "btree" && len(key[i].Bytes) > max(longKeyBytes, keyGrowthMax*sources) {
			return pgerr.New(pgerr.ProgramLimitExceeded, "an expression of index \"%s\" makes a key of more than %d kB from much shorter values", ix.Definition.Name, longKeyBytes>>10).
				WithHint("Index a hash of the expression, such as its md5().")
		}
	}
	return nil
}
