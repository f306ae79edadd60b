package statistics

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// pg_statistic_ext_data has the distinct combinations and the dependencies as the texts that PostgreSQL shows, which are JSON, and the
// common combinations as builtin.MCVItem. The expressions have rows in pg_statistic, as if they were the columns of their object.

const selectExtended = "SELECT stxoid, stxdndistinct, stxddependencies, stxdmcv FROM pg_statistic_ext_data WHERE stxoid IN (SELECT value FROM json_each(?1))"

var extendedColumns = []string{"stxoid", "stxdinherit", "stxdndistinct", "stxddependencies", "stxdmcv"}

// extendedOps returns the operations that record the statistics objects of a table with so many rows, as far as these fit into an entry.
func extendedOps(list []*distribution.Extended, rows float64, env *types.Env) (ops []catalog.Op) {
	room := entryBytesMax
	insert := func(op catalog.Op) { ops, room = catalog.AppendOp(ops, op), room-int(types.Footprint(op.Params)) }
	for _, x := range list {
		if ops = append(ops, catalog.DropGathered(x.OID)...); x.Keys == nil || room < 0 {
			continue
		}
		insert(catalog.InsertRow("pg_statistic_ext_data", extendedColumns,
			types.IntValue(int64(x.OID)), types.BoolValue(false), distinctText(x), dependenciesText(x), commonText(x, env)))
		for k, key := range x.Keys {
			if key.Values != nil {
				insert(showColumn(x.OID, int16(-keyNumber(x, k)), key.Values, rows, env))
			}
		}
	}
	return ops
}

// keyNumber is what the texts call a key: the number of a column, or that of an expression with a minus.
func keyNumber(x *distribution.Extended, k int) int {
	if x.Keys[k].Num != 0 {
		return int(x.Keys[k].Num)
	}
	return slices.IndexFunc(x.Keys, func(key distribution.Key) bool { return key.Num == 0 }) - k - 1
}

func setName(x *distribution.Extended, set distribution.KeySet) string {
	var numbers []string
	for k := range set.All() {
		numbers = append(numbers, strconv.Itoa(keyNumber(x, k)))
	}
	return strings.Join(numbers, ", ")
}

func dependencyName(x *distribution.Extended, from distribution.KeySet, to int) string {
	return setName(x, from) + " => " + strconv.Itoa(keyNumber(x, to))
}

// jsonObject is NULL for no members.
func jsonObject(members []string) types.Value {
	if members == nil {
		return types.Value{}
	}
	return types.TextValue("{" + strings.Join(members, ", ") + "}")
}

func distinctText(x *distribution.Extended) types.Value {
	var members []string
	for _, set := range distribution.KeySets(len(x.Keys)) {
		if n, has := x.Distinct[set]; has {
			members = append(members, fmt.Sprintf("%q: %.0f", setName(x, set), n))
		}
	}
	return jsonObject(members)
}

func dependenciesText(x *distribution.Extended) types.Value {
	var members []string
	for _, d := range x.Dependencies {
		members = append(members, fmt.Sprintf("%q: %f", dependencyName(x, d.From, d.To), d.Degree))
	}
	return jsonObject(members)
}

func commonText(x *distribution.Extended, env *types.Env) types.Value {
	if x.Common == nil {
		return types.Value{}
	}
	var items []builtin.MCVItem
	for _, c := range x.Common {
		item := builtin.MCVItem{Values: make([]*string, len(c.Values)), Frequency: c.Frequency, Base: c.Base}
		for k, v := range c.Values {
			if !v.IsNull() {
				item.Values[k] = new(string(types.AppendText(nil, x.Keys[k].Type, -1, v, env)))
			}
		}
		items = append(items, item)
	}
	text, _ := json.Marshal(items) // texts and finite numbers
	return types.TextBytes(text)
}

// loadExtended gives some tables what is stored for their statistics objects.
func loadExtended(conn *sqlite.Conn, cat *catalog.Catalog, tables map[uint32]*distribution.Table, env *types.Env) error {
	var oids []int64
	for _, x := range cat.Entities(catalog.PgStatisticExtOID) {
		if tables[x.Statistics().Table] != nil {
			oids = append(oids, int64(x.OID))
		}
	}
	if oids == nil {
		return nil
	}
	objects := map[uint32]*distribution.Extended{}
	tableOf := func(oid uint32) *distribution.Table { return tables[cat.Entity(oid).Statistics().Table] }
	if err := each(conn, selectExtended, jsonArray(oids), func(column func(int) types.Value) {
		x := &distribution.Extended{OID: uint32(column(0).Int64())}
		if x.Keys, _ = keysOf(cat, cat.Entity(x.OID).Statistics()); x.Keys != nil {
			readSets(x, column(1).Bytes, column(2).Bytes)
			x.Common = readCommon(x, column(3).Bytes, env)
			objects[x.OID], tableOf(x.OID).Extended = x, append(tableOf(x.OID).Extended, x)
		}
	}); err != nil {
		return err
	}
	return each(conn, selectColumns, jsonArray(oids), func(column func(int) types.Value) {
		x := objects[uint32(column(0).Int64())]
		for k := 0; x != nil && k < len(x.Keys); k++ {
			if key := &x.Keys[k]; keyNumber(x, k) == -int(column(1).Int64()) {
				key.Values = readColumn(column, &distribution.Column{Type: key.Type, Order: key.Order}, tableOf(x.OID).Rows, env, false)
			}
		}
	})
}

// readSets is the inverse of distinctText and of dependenciesText.
func readSets(x *distribution.Extended, distinct, dependencies []byte) {
	numbers := map[string]float64{}
	_, _ = json.Unmarshal(distinct, &numbers), json.Unmarshal(dependencies, &numbers) // NULL adds nothing
	x.Distinct = map[distribution.KeySet]float64{}
	for _, set := range distribution.KeySets(len(x.Keys)) {
		if n, has := numbers[setName(x, set)]; has {
			x.Distinct[set] = n
		}
		for to := range x.Keys {
			if degree, has := numbers[dependencyName(x, set, to)]; has {
				x.Dependencies = append(x.Dependencies, distribution.Dependency{From: set, To: to, Degree: degree})
			}
		}
	}
}

// readCommon is the inverse of commonText. It returns nil if a text is no value any more.
func readCommon(x *distribution.Extended, text []byte, env *types.Env) (list []distribution.Combination) {
	var items []builtin.MCVItem
	err := json.Unmarshal(text, &items)
	for _, item := range items {
		c := distribution.Combination{Values: make([]types.Value, len(x.Keys)), Frequency: item.Frequency, Base: item.Base}
		for k := 0; k < min(len(item.Values), len(x.Keys)) && err == nil; k++ {
			if item.Values[k] != nil {
				c.Values[k], err = types.ParseText(x.Keys[k].Type, -1, []byte(*item.Values[k]), env)
			}
		}
		list = append(list, c)
	}
	if err != nil {
		return nil
	}
	return list
}
