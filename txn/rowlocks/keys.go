package rowlocks

import (
	"bytes"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// key is a unique key or a foreign key of a table whose rows change.
type key struct {
	columns sqlfsm.ColumnSet // that decide about it
	places  []int            // of its values in a row
	// sql finds the values of a unique key by the rowid where they are no columns, and the rowid of what
	// a foreign key refers to where that is not its value. Else it is "".
	sql string

	index  *catalog.Index    // of a unique key
	rowID  bool              // that is the table's rowid
	fresh  bool              // a new row has drawn it
	parent *catalog.Relation // of a foreign key
	match  catalog.KeyMatch  // how that is compared
}

// foreignKey is one of a table whose rows change.
type foreignKey struct {
	key
	constraint *catalog.Constraint
	parents    []key // Scope.parentsOf
	deferred   bool  // its parent is locked only when it is checked
}

// isRowID tells whether an index stands for the rowid of its table.
func isRowID(r *catalog.Relation, ix *catalog.Index) bool {
	return ix.Primary && len(ix.Columns) == 1 && r.ColumnByNum(ix.Columns[0].Num).Physical == r.RowID
}

// plain tells whether the keys of an index are the values of columns, in all rows.
func plain(ix *catalog.Index) bool {
	return ix.Where == "" && !ix.NullsNotDistinct && !slices.ContainsFunc(ix.Columns, func(c catalog.IndexColumn) bool { return c.Num == 0 })
}

// over makes a key of the columns with some numbers.
func (c *changing) over(nums []int16) (k key) {
	for _, num := range nums {
		at := slices.Index(c.Columns, c.relation.ColumnByNum(num).Physical)
		k.places, k.columns = append(k.places, at), k.columns|sqlfsm.ColumnAt(at)
	}
	return k
}

// describeKeys finds the unique keys that are to be locked.
func (f *Finder) describeKeys(c *changing) error {
	bulk := f.many(c.TableChanges) && !f.Plan.Upserts()
	for _, ix := range c.relation.Indexes {
		if c.claims = c.claims || ix.Asserted(); !ix.Unique {
			continue
		}
		k := key{columns: ^sqlfsm.ColumnSet(0)}
		if plain(ix) {
			nums := make([]int16, len(ix.Columns))
			for i := range nums {
				nums[i] = ix.Columns[i].Num
			}
			k = c.over(nums)
			c.referred |= k.columns
		} else if slices.ContainsFunc(c.Rows, func(row sqlfsm.ChangedRow) bool { return row.Stays }) {
			terms, where, err := f.Plan.IndexOf(f.Workspace, ix)
			if err != nil {
				return err
			}
			k.columns = c.named(strings.Join(terms, " ") + " " + where)
			k.sql = "SELECT " + strings.Join(terms, ", ") + " FROM " + c.relation.Physical + " WHERE rowid = ?1" + and(where)
		}
		if ix.Asserted() {
			continue
		}
		k.index, k.rowID = ix, isRowID(c.relation, ix)
		k.fresh = c.Relation == f.Plan.Target && !slices.Contains(f.Plan.Keys, ix.OID)
		if !bulk {
			c.keys = append(c.keys, k)
		} else if slices.ContainsFunc(c.Rows, func(row sqlfsm.ChangedRow) bool { return row.Differs&k.columns != 0 && (row.Found || !k.fresh) }) {
			if all := locks.OnAllRows(ix.OID, locks.StraightWrite); !slices.Contains(f.Unlisted, all) {
				f.Unlisted = append(f.Unlisted, all)
			}
		}
	}
	return nil
}

// named returns the columns whose physical names are among the words of an expression.
func (c *changing) named(expression string) (set sqlfsm.ColumnSet) {
	for word := range strings.FieldsFuncSeq(expression, func(r rune) bool { return r != 'c' && (r < '0' || r > '9') }) {
		if at := slices.Index(c.Columns, word); at >= 0 {
			set |= sqlfsm.ColumnAt(at)
		}
	}
	return set
}

func and(condition string) string {
	if condition == "" {
		return ""
	}
	return " AND (" + condition + ")"
}

// describeForeignKeys finds the foreign keys whose parents others may change.
func (f *Finder) describeForeignKeys(c *changing) {
	for _, con := range c.relation.Constraints {
		if con.Kind != catalog.ForeignKey || con.NotEnforced {
			continue
		}
		own := c.over(con.Columns)
		if !slices.ContainsFunc(c.Rows, func(row sqlfsm.ChangedRow) bool { return row.Stays && row.Differs&own.columns != 0 }) {
			continue
		}
		parents := f.parentsOf(f.Plan.Catalog, con)
		for _, k := range parents {
			f.lockTable(k.parent, locks.RowShare)
		}
		if len(parents) > 0 {
			c.foreign = append(c.foreign, foreignKey{own, con, parents, f.Defers(con)})
		}
	}
}

// parentsOf returns a key for each table in which a foreign key looks for its row, and which others may change. Of a partitioned parent any
// partition may have the row.
func (s Scope) parentsOf(cat *catalog.Catalog, con *catalog.Constraint) (keys []key) {
	named := cat.RelationByOID(con.RefRelation)
	parents := []*catalog.Relation{named}
	if named.Key != nil {
		parents = cat.Family(named)
	}
	for _, parent := range parents {
		if !parent.Stored() || !s.shares(parent) {
			continue
		}
		k := key{parent: parent, match: cat.KeyMatchOf(con, named)}
		columns := make([]string, len(con.RefColumns))
		for i, num := range con.RefColumns {
			columns[i] = k.match.Operand(i, parent.Column(named.ColumnByNum(num).Name).Physical)
		}
		if last := len(columns) - 1; con.Period { // all rows that help to cover the period
			k.sql = byValues(parent, columns[:last]) + " AND " + catalog.OverlapsSQL(named.ColumnByNum(con.RefColumns[last]).Type, columns[last], "?")
		} else if parent != named || len(columns) > 1 || columns[0] != parent.RowID {
			k.sql = byValues(parent, columns)
		}
		keys = append(keys, k)
	}
	return keys
}

// byValues is the query for the rowids of the rows in which some terms have the values of the parameters.
func byValues(r *catalog.Relation, terms []string) string {
	return "SELECT rowid FROM " + r.Physical + " WHERE (" + strings.Join(terms, ") = ? AND (") + ") = ?"
}

// values returns those of the key in a row, nil where one is NULL, which equals nothing.
func (k *key) values(row []types.Value) []types.Value {
	values := make([]types.Value, len(k.places))
	for i, at := range k.places {
		if values[i] = row[at]; values[i].IsNull() {
			return nil
		}
	}
	return values
}

// newKey adds the lock of a unique key, so that another transaction with the same one waits for the
// end of this one. A key is a row of its index, by a hash of its values.
func (f *Finder) newKey(k *key, row *sqlfsm.ChangedRow, values []types.Value) error {
	mode := locks.ForUpdate
	if k.fresh && !row.Found {
		mode = locks.FreshKey
	}
	add := func(values []types.Value) {
		if values != nil && !slices.ContainsFunc(values, types.Value.IsNull) {
			f.Items = append(f.Items, locks.OnRow(k.index.OID, f.hash(k.index, values), mode))
		}
	}
	switch {
	case k.rowID:
		f.Items = append(f.Items, locks.OnRow(k.index.OID, row.After, mode))
	case k.sql != "":
		return eachRow(f.Workspace.Conn, k.sql, []types.Value{types.IntValue(row.After)}, add)
	default:
		add(k.values(values))
	}
	return nil
}

// hash is the same for keys that are equal, on every node.
func (s Scope) hash(ix *catalog.Index, values []types.Value) int64 {
	cat := s.Plan.Catalog
	var encoded []byte
	for i, v := range values {
		key := ix.Columns[min(i, len(ix.Columns)-1)]
		if i < len(ix.Columns) && cat.ExactCollation(ix, i) != "" && len(v.Bytes) > 0 { // the marker of NULL is empty
			encoded = types.AppendEqualKey(encoded, key.Type, cat.KeyOrder(key).Canonical(key.Type, types.BlobValue(v.Bytes)))
			continue
		}
		if key.Collation >= catalog.FirstUserOID && v.Kind == types.Text { // only those can be nondeterministic
			v = cat.KeyOrder(key).Canonical(key.Type, v)
		}
		switch collation := types.Collation(key.Type); {
		case collation == types.CaselessCollation:
			v = types.TextBytes(bytes.ToLower(v.Bytes))
		case collation == types.NumericCollation && bytes.IndexByte(v.Bytes, '.') >= 0:
			v = types.TextBytes(bytes.TrimSuffix(bytes.TrimRight(v.Bytes, "0"), []byte(".")))
		case v.Kind == types.Float && v.Float64() == 0:
			v = types.FloatValue(0) // also for -0
		case collation != "" && collation != types.NumericCollation && len(v.Bytes) > 0:
			v = equalKey(key.Type, v)
		}
		encoded = raftlog.AppendValue(encoded, v)
	}
	h := fnv.New64a()
	h.Write(encoded)
	return int64(h.Sum64())
}

// equalKey returns bytes that equal values of a type share, and that others rarely have: their inserters would wait for each other.
func equalKey(oid types.OID, v types.Value) types.Value {
	key := types.AppendEqualKey(nil, oid, v)
	if len(key) == 0 { // the type has no such bytes
		return v
	}
	if oid == types.JSONBOID || types.RangeElem(oid) != 0 { // the key leaves out their signs
		key = append(key, byte(bytes.Count(v.Bytes, []byte("-"))))
	}
	return types.BlobValue(key)
}

// parent adds the lock of the row that a foreign key refers to.
func (f *Finder) parent(k *foreignKey, row []types.Value) (err error) {
	values := k.values(row)
	if values == nil {
		return nil
	} else if k.deferred {
		return f.Later(k.constraint, values)
	}
	missed := true
	for i := range k.parents {
		var found bool
		if f.parents, found, err = f.appendParent(f.parents, &k.parents[i], values); err != nil {
			return err
		}
		missed = missed && !found
	}
	if missed {
		for i := range values {
			values[i] = values[i].Clone()
		}
		f.Missed.Add(Reference{k.constraint.OID, values})
	}
	return nil
}

// Reference is the value of a foreign key.
type Reference struct {
	Constraint uint32
	Key        []types.Value // nil stands for all values
}

// References are values of foreign keys whose parents are yet to be locked.
type References []Reference

// Add appends a value. Beyond locks.RowsMax of them, it appends the Reference that stands for all values of its foreign key.
func (list *References) Add(r Reference) {
	if len(*list) >= locks.RowsMax {
		if slices.ContainsFunc((*list)[locks.RowsMax:], func(other Reference) bool { return other.Constraint == r.Constraint }) {
			return
		}
		r.Key = nil
	}
	*list = append(*list, r)
}

// appendParent appends the lock of the row that has some values of a foreign key, if that row needs one. found tells that its rowid is known.
func (s Scope) appendParent(items []locks.Item, k *key, values []types.Value) (_ []locks.Item, found bool, err error) {
	add := func(row []types.Value) {
		if found = true; s.sharesRow(k.parent, row[0].Int64()) {
			items = append(items, locks.OnRow(k.parent.OID, row[0].Int64(), locks.ForKeyShare))
		}
	}
	switch {
	case k.parent.Key != nil: // Its partitions have the rows.
	case k.sql == "":
		add(values)
	default:
		err = eachRow(s.Workspace.Conn, k.sql, k.match.Parameters(values), add)
	}
	return items, found, err
}

// Parents returns the locks of the rows that have some values of a foreign key. If one of the values is nil, these are the locks of all rows.
func (s Scope) Parents(cat *catalog.Catalog, con *catalog.Constraint, keys [][]types.Value) (items []locks.Item, err error) {
	parents := s.parentsOf(cat, con)
	if slices.ContainsFunc(keys, func(key []types.Value) bool { return key == nil }) {
		for _, k := range parents {
			if s.shares(k.parent) {
				items = append(items, locks.OnAllRows(k.parent.OID, locks.ForKeyShare))
			}
		}
		return items, nil
	}
	for _, key := range keys {
		for i := 0; err == nil && i < len(parents); i++ {
			items, _, err = s.appendParent(items, &parents[i], key)
		}
	}
	return distinct(items), s.Workspace.Err(err)
}

// ViolatedKey returns the OID of the foreign key that a raw error names.
func ViolatedKey(violation *pgerr.Error) uint32 { return oidOf(violation.Constraint) }

// oidOf returns the OID in the physical name of a table, an index or a foreign key, 0 for none.
func oidOf(physical string) uint32 {
	oid, _ := strconv.ParseUint(strings.TrimLeft(physical, "tif"), 10, 32)
	return uint32(oid)
}
