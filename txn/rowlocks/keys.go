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

// describeForeignKeys finds the foreign keys whose parents others may change. Of a partitioned parent any
// partition may have the row.
func (f *Finder) describeForeignKeys(c *changing) {
	for _, con := range c.relation.Constraints {
		if con.Kind != catalog.ForeignKey {
			continue
		}
		named := f.Plan.Catalog.RelationByOID(con.RefRelation)
		parents := []*catalog.Relation{named}
		if named.Key != nil {
			parents = f.Plan.Catalog.Family(named)
		}
		for _, parent := range parents {
			k := c.over(con.Columns)
			if !parent.Stored() || !f.shares(parent) ||
				!slices.ContainsFunc(c.Rows, func(row sqlfsm.ChangedRow) bool { return row.Stays && row.Differs&k.columns != 0 }) {
				continue
			}
			k.match = f.Plan.Catalog.KeyMatchOf(con, named)
			columns := make([]string, len(con.RefColumns))
			for i, num := range con.RefColumns {
				columns[i] = k.match.Operand(i, parent.Column(named.ColumnByNum(num).Name).Physical)
			}
			if k.parent = parent; parent != named || len(columns) > 1 || columns[0] != parent.RowID {
				k.sql = byValues(parent, columns)
			}
			f.lockTable(parent, locks.RowShare)
			c.foreign = append(c.foreign, k)
		}
	}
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
			f.Items = append(f.Items, locks.OnRow(k.index.OID, hash(f.Plan.Catalog, k.index, values), mode))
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
func hash(cat *catalog.Catalog, ix *catalog.Index, values []types.Value) int64 {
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
		case collation == types.CitextCollation:
			v = types.TextBytes(bytes.ToLower(v.Bytes))
		case collation == types.NumericCollation && bytes.IndexByte(v.Bytes, '.') >= 0:
			v = types.TextBytes(bytes.TrimSuffix(bytes.TrimRight(v.Bytes, "0"), []byte(".")))
		}
		encoded = raftlog.AppendValue(encoded, v)
	}
	h := fnv.New64a()
	h.Write(encoded)
	return int64(h.Sum64())
}

// parent adds the lock of the row that a foreign key refers to.
func (f *Finder) parent(k *key, row []types.Value) error {
	add := func(found []types.Value) {
		if rowid := found[0].Int64(); f.sharesRow(k.parent, rowid) {
			f.parents = append(f.parents, locks.OnRow(k.parent.OID, rowid, locks.ForKeyShare))
		}
	}
	values := k.values(row)
	if values != nil && k.sql != "" {
		return eachRow(f.Workspace.Conn, k.sql, k.match.Parameters(values), add)
	}
	if values != nil {
		add(values)
	}
	return nil
}

// oidOf returns the OID in the physical name of a table, an index or a foreign key, 0 for none.
func oidOf(physical string) uint32 {
	oid, _ := strconv.ParseUint(strings.TrimLeft(physical, "tif"), 10, 32)
	return uint32(oid)
}
