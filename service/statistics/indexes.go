package statistics

import (
	"cmp"
	"maps"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// The keys of indexes
//
// As in PostgreSQL, an expression of an index has a row in pg_statistic as a column of that index. The terms of a key of an inverted index have
// a row with the negative of the key's number, which pg_stats does not show. They are its common values, followed by an empty one for all others.

const (
	termsTarget = 4 * targetMax
	// indexRows is the size of the sample. Its rows cost more than those for the columns.
	indexRows = 10_000
	// indexWork bounds the work for one index, to about half a second. The sample ends there.
	indexWork = formulaWork / 4
)

// indexColumn is such a row.
type indexColumn struct {
	index  uint32
	number int16
	*distribution.Column
}

// isDescribed tells whether ANALYZE looks at the keys of an index. Those of a partial index say nothing about the other rows.
func isDescribed(i *catalog.Index) bool {
	hasTerms := func(key catalog.IndexColumn) bool { // Queries ask for spans of the keys of ranges and shapes.
		return i.InvertedAs(key) != 0 && !inverted.IsShape(key.Type) && types.RangeElem(key.Type) == 0
	}
	return i.Physical != "" && i.Where == "" && !i.Invalid && (i.Inverted && slices.ContainsFunc(i.Columns, hasTerms) || !i.Inverted && i.HasColumn(0))
}

// describeIndexes samples a table of so many rows for its indexes.
func describeIndexes(conn *sqlite.Conn, cat *catalog.Catalog, table *catalog.Relation, rows int64) (all []indexColumn, _ error) {
	if rows == 0 || !slices.ContainsFunc(table.Indexes, isDescribed) {
		return nil, nil
	}
	rowids, _, err := conn.SampleRows(table.Physical, indexRows, dice())
	if err != nil {
		return nil, err
	}
	trees, err := conn.BeginReading()
	if err != nil {
		return nil, err
	}
	defer trees.End(nil)
	for _, def := range table.Indexes {
		if !isDescribed(def) {
			continue
		}
		ix, err := plan.DescribeIndex(cat, table, def)
		if err != nil { // One of its functions is broken, which must not keep the table from having statistics.
			continue
		}
		s := &indexSample{Index: ix, catalog: cat, env: formulaEnv(cat, indexWork), terms: make([]distribution.TermSample, len(def.Columns))}
		if err := s.read(trees, rowids); err != nil {
			return nil, err
		}
		all = append(all, s.describe(float64(rows))...)
	}
	return all, nil
}

// indexSample has the keys that some rows have in one index.
type indexSample struct {
	*descriptor.Index
	catalog *catalog.Catalog
	env     *builtin.Env
	keys    []sampledKey // of a b-tree
	terms   []distribution.TermSample
	rows    int
}

// sampledKey has values that are cut off just beyond distribution.ValueBytesMax.
type sampledKey struct {
	rowid  int64
	values []types.Value
}

// read takes rows until the work is used up or an expression fails. It goes over the table several times, so that these rows are from all of it.
func (s *indexSample) read(trees storage.Snapshot, rowids []int64) error {
	const passes = 64
	rows, err := s.Open(trees)
	for pass := 0; err == nil && pass < passes; pass++ {
		for i := pass; i < len(rowids); i += passes {
			row, err := rows.Fetch(rowids[i])
			if err != nil || row != nil && s.add(rowids[i], row) != nil {
				return err
			}
		}
	}
	return err
}

func (s *indexSample) add(rowid int64, row []types.Value) error {
	key, err := s.AppendKey(nil, s.env, row)
	if err != nil {
		return err
	}
	if s.Tree.Inverted {
		terms, err := s.Terms(s.env, key)
		if err != nil {
			return err
		}
		for n := range s.terms {
			s.terms[n].Add(builtin.TermsOfColumn(terms, n))
		}
	} else {
		for i := range key {
			key[i].Bytes = key[i].Bytes[:min(len(key[i].Bytes), distribution.ValueBytesMax+1)]
		}
		s.keys = append(s.keys, sampledKey{rowid, types.CloneRow(key)})
	}
	s.rows++
	return s.env.Meter().Charge(int(types.Footprint(row)))
}

func (s *indexSample) describe(rows float64) (all []indexColumn) {
	def := s.Definition
	slices.SortFunc(s.keys, func(a, b sampledKey) int { return cmp.Compare(a.rowid, b.rowid) })
	for i, n := range def.StoredOrder() {
		switch key := def.Columns[n]; {
		case s.rows == 0:
		case def.Inverted && def.InvertedAs(key) != 0:
			all = append(all, indexColumn{def.OID, int16(-n - 1), columnOfTerms(s.terms[n].Describe(rows, termsTarget))})
		case !def.Inverted && key.Num == 0 && s.catalog.ExactCollation(def, n) == "":
			values := distribution.Sample{Type: key.Type, Order: s.catalog.KeyOrder(key)}
			for _, row := range s.keys {
				v := row.values[i]
				if descriptor.StandsForNull(s.catalog, def, n, v) {
					v = types.Value{}
				}
				values.Add(v, len(v.Bytes))
			}
			all = append(all, indexColumn{def.OID, int16(n + 1), values.Describe(rows, targetMax)})
		}
	}
	return all
}

func columnOfTerms(t *distribution.Terms) *distribution.Column {
	c := &distribution.Column{Type: types.ByteaOID}
	for _, term := range append(slices.Sorted(maps.Keys(t.Common)), "") {
		c.Common, c.Frequencies = append(c.Common, types.BlobValue([]byte(term))), append(c.Frequencies, cmp.Or(t.Common[term], t.Rare))
	}
	return c
}

// termsOfColumn is the inverse of columnOfTerms.
func termsOfColumn(c *distribution.Column, as types.OID) *distribution.Terms {
	t := &distribution.Terms{As: as, Common: map[string]float64{}}
	for i := range min(len(c.Common), len(c.Frequencies)) {
		t.Common[string(c.Common[i].Bytes)] = c.Frequencies[i]
	}
	t.Rare = t.Common[""]
	return t
}

// indexOps returns the operations that record the keys of the indexes, as far as these fit into an entry.
func (c counted) indexOps(env *types.Env) (ops []catalog.Op) {
	room := entryBytesMax
	for _, key := range c.keys {
		if ops = append(ops, catalog.DropStatistic(key.index, key.number)); room > 0 {
			ops = append(ops, showColumn(key.index, key.number, key.Column, float64(c.rows), env))
			room -= int(types.Footprint(ops[len(ops)-1].Params))
		}
	}
	return ops
}

// loadIndexes gives some tables what is stored for their indexes.
func loadIndexes(conn *sqlite.Conn, cat *catalog.Catalog, tables []*catalog.Relation, into map[uint32]*distribution.Table, env *types.Env) error {
	indexes := map[int64]*catalog.Index{}
	for _, r := range tables {
		for _, i := range r.Indexes {
			if isDescribed(i) {
				indexes[int64(i.OID)] = i
			}
		}
	}
	if len(indexes) == 0 {
		return nil
	}
	return each(conn, selectColumns, jsonArray(slices.Sorted(maps.Keys(indexes))), func(column func(int) types.Value) {
		def, number := indexes[column(0).Int64()], int(column(1).Int64())
		n, t := max(number, -number)-1, into[def.Table]
		if n < 0 || n >= len(def.Columns) {
			return
		}
		of := def.Columns[n]
		key := distribution.Key{Num: of.Num, Expr: of.Expr, Type: of.Type, Order: cat.KeyOrder(of)}
		if number > 0 {
			key.Values = readColumn(column, &distribution.Column{Type: key.Type, Order: key.Order}, t.Rows, env, false)
		} else if c := readColumn(column, &distribution.Column{Type: types.ByteaOID}, t.Rows, env, false); c != nil {
			key.Terms = termsOfColumn(c, def.InvertedAs(of))
		}
		t.Extended = append(t.Extended, &distribution.Extended{OID: def.OID, OfIndex: true, Keys: []distribution.Key{key}})
	})
}
