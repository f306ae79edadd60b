package statistics

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Columns are described from a sample, and kept in pg_statistic: common values in its first slot, bounds in the second,
// the correlation in the third. Values are there as texts.

const (
	targetMax     = 100  // default_statistics_target
	targetsMax    = 2000 // of all columns of a table, which bounds sample and entry
	rowsPerTarget = 300  // Chaudhuri, Motwani and Narasayya 1998, "Random Sampling for Histogram Construction"

	selectRows    = "SELECT oid, reltuples FROM pg_class WHERE oid IN (SELECT value FROM json_each(?1))"
	selectColumns = "SELECT starelid, staattnum, stanullfrac, stawidth, stadistinct, stavalues1, stanumbers1, stavalues2, stanumbers3" +
		" FROM pg_statistic WHERE NOT stainherit AND starelid IN (SELECT value FROM json_each(?1))"

	rowsMax = 1e15 // that a table is believed to have
)

// each gives the rows of a query to take.
func each(conn *sqlite.Conn, sql string, param types.Value, take func(column func(int) types.Value)) error {
	s, err := conn.Prepare(sql)
	if err != nil {
		return err
	}
	defer s.Release()
	err = s.Bind(1, param)
	for more := err == nil; more; {
		if more, err = s.Step(); more {
			take(s.Column)
		}
	}
	return err
}

// dice always fall in the same way, so that a table which stays as it is keeps its statistics.
func dice() sqlite.Dice { return rand.New(rand.NewPCG(0, 0)).Int64N }

// sample returns the rowids of so many rows as a JSON array, and about how many the table has.
func sample(conn *sqlite.Conn, table *catalog.Relation, wanted int) (rowids types.Value, rows int64, err error) {
	found, rows, err := conn.SampleRows(table.Physical, wanted, dice())
	return jsonArray(found), rows, err
}

func jsonArray(numbers []int64) types.Value {
	return types.TextValue(strings.ReplaceAll(fmt.Sprint(numbers), " ", ","))
}

// targetOf returns how many common values and steps of a histogram each of some columns gets.
func targetOf(columns []*catalog.Column) int { return min(targetMax, targetsMax/max(len(columns), 1)) }

// selectSample is the query for the rows of a sample. Each column comes with its size, and is NULL where that is too large.
func selectSample(table *catalog.Relation, columns []*catalog.Column) string {
	var list []string
	for _, c := range columns {
		list = append(list, fmt.Sprintf("iif(octet_length(%s) > %d, NULL, %[1]s), octet_length(%[1]s)", c.Physical, distribution.ValueBytesMax))
	}
	return "SELECT " + strings.Join(list, ", ") + " FROM " + table.Physical + " NOT INDEXED WHERE rowid IN (SELECT value FROM json_each(?1))"
}

// describe samples a table.
func describe(conn *sqlite.Conn, cat *catalog.Catalog, table *catalog.Relation) (rows int64, _ map[int16]*distribution.Column, _ error) {
	columns := slices.DeleteFunc(table.LiveColumns(), (*catalog.Column).IsVirtual)
	columns = columns[:min(len(columns), targetsMax/2)]
	target := targetOf(columns)
	rowids, rows, err := sample(conn, table, target*rowsPerTarget)
	if err != nil || len(columns) == 0 || rows == 0 {
		return rows, nil, err
	}
	samples := make([]distribution.Sample, len(columns))
	for i, c := range columns {
		samples[i].Type, samples[i].Order = c.Type, cat.Order(c.Type, c.Collation)
	}
	err = each(conn, selectSample(table, columns), rowids, func(column func(int) types.Value) {
		for i := range samples {
			samples[i].Add(column(2*i), int(column(2*i+1).Int64()))
		}
	})
	described := map[int16]*distribution.Column{}
	for i := 0; i < len(columns) && err == nil; i++ {
		described[columns[i].Num] = samples[i].Describe(float64(rows), target)
	}
	return rows, described, err
}

// valueEnv is what the texts of values are written and read with.
func valueEnv(cat *catalog.Catalog) *types.Env {
	env := *types.DefaultEnv()
	catalogFunctions(cat).Serve(&env)
	return &env
}

func catalogFunctions(cat *catalog.Catalog) *catalog.Functions {
	return &catalog.Functions{Current: func() *catalog.Catalog { return cat }, Path: func() []string { return []string{"pg_catalog"} }}
}

func float4(f float64) types.Value { return types.FloatValue(float64(float32(f))) }

// arrayOf is NULL for no elements.
func arrayOf[T any](elements []T, value func(T) types.Value) types.Value {
	if len(elements) == 0 {
		return types.Value{}
	}
	var values []types.Value
	for _, x := range elements {
		values = append(values, value(x))
	}
	return new(types.NewArray(values)).Value()
}

func elementsOf(v types.Value) []types.Value {
	array, _ := types.DecodeArray(v.Clone().Bytes) // NULL has none
	return array.Elems
}

// showColumn returns the operation that gives a column its row in pg_statistic.
func showColumn(table uint32, column int16, c *distribution.Column, rows float64, env *types.Env) catalog.Op {
	text := func(v types.Value) types.Value { return types.TextBytes(types.AppendText(nil, c.Type, -1, v, env)) }
	distinct := c.Distinct
	if distinct > rows/10 { // they grow with the table
		distinct /= -rows
	}
	values := map[string]types.Value{"stanullfrac": float4(c.Nulls), "stawidth": types.IntValue(int64(c.Width)), "stadistinct": float4(distinct)}
	if common := arrayOf(c.Common, text); !common.IsNull() { // anyarray is stored as text
		values["stakind1"], values["stavalues1"], values["stanumbers1"] = types.IntValue(1), types.TextBytes(common.Bytes), arrayOf(c.Frequencies, float4)
	}
	if bounds := arrayOf(c.Bounds, text); !bounds.IsNull() {
		values["stakind2"], values["stavalues2"] = types.IntValue(2), types.TextBytes(bounds.Bytes)
	}
	if c.Common != nil || c.Bounds != nil {
		values["stakind3"], values["stanumbers3"] = types.IntValue(3), arrayOf([]float64{c.Correlation}, float4)
	}
	return catalog.AddStatistic(table, column, false, values)
}

// load reads what is stored of some tables, but for columns whose texts are no values any more: an enum's were renamed. It takes
// one pass over pg_statistic, which has no index. With coarse it leaves out the lists of values.
func load(conn *sqlite.Conn, cat *catalog.Catalog, tables []*catalog.Relation, coarse bool) (map[uint32]*distribution.Table, error) {
	env, all, oids := valueEnv(cat), make(map[uint32]*distribution.Table, len(tables)), make([]int64, len(tables))
	for i, r := range tables {
		all[r.OID], oids[i] = &distribution.Table{Columns: map[int16]*distribution.Column{}}, int64(r.OID)
	}
	if err := each(conn, selectRows, jsonArray(oids), func(column func(int) types.Value) {
		all[uint32(column(0).Int64())].Rows = within(column(1), 0, rowsMax)
	}); err != nil {
		return nil, err
	}
	err := each(conn, selectColumns, jsonArray(oids), func(column func(int) types.Value) {
		table := cat.RelationByOID(uint32(column(0).Int64()))
		t, of := all[table.OID], table.ColumnByNum(int16(column(1).Int64()))
		if of == nil {
			return
		}
		if c := readColumn(column, &distribution.Column{Type: of.Type, Order: cat.Order(of.Type, of.Collation)}, t.Rows, env, coarse); c != nil {
			t.Columns[of.Num] = c
		}
	})
	if err != nil || coarse {
		return all, err
	}
	if err := loadIndexes(conn, cat, tables, all, env); err != nil {
		return nil, err
	}
	return all, loadExtended(conn, cat, all, env)
}

// readColumn completes a description from a row of selectColumns, for a table with so many rows. It returns nil if a text is no value.
func readColumn(column func(int) types.Value, c *distribution.Column, rows float64, env *types.Env, coarse bool) *distribution.Column {
	distinct := within(column(4), -1, rowsMax)
	c.Nulls, c.Width, c.Distinct = within(column(2), 0, 1), int(max(column(3).Int64(), 0)), max(distinct, -rows*distinct)
	if !coarse {
		c.Common, c.Bounds = elementsOf(column(5)), elementsOf(column(7))
		for _, v := range elementsOf(column(6)) {
			c.Frequencies = append(c.Frequencies, within(v, 0, 1))
		}
	}
	for _, v := range elementsOf(column(8)) {
		c.Correlation = within(v, -1, 1)
	}
	if parseAll(c.Type, c.Common, env) != nil || parseAll(c.Type, c.Bounds, env) != nil {
		return nil
	}
	return c
}

// within returns a stored number as far as it makes sense: restored statistics may have any.
func within(v types.Value, least, most float64) float64 {
	if math.IsNaN(v.Float8()) {
		return 0
	}
	return min(max(v.Float8(), least), most)
}

func parseAll(oid types.OID, texts []types.Value, env *types.Env) (err error) {
	for i := 0; i < len(texts) && err == nil; i++ {
		texts[i], err = types.ParseText(oid, -1, texts[i].Bytes, env)
	}
	return err
}
