package statistics

import (
	"errors"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Extended statistics are computed from the same rows as those of columns. docs/decisions/0135.

// keysOf returns the keys of a statistics object, and for each the formula of its value, which is nil for a column. It returns nil if ANALYZE
// cannot compute one of them.
func keysOf(cat *catalog.Catalog, def *catalog.Statistics) (keys []distribution.Key, formulas []*expr.Formula) {
	table := cat.RelationByOID(def.Table)
	for _, num := range def.Columns {
		c := table.ColumnByNum(num)
		keys, formulas = append(keys, distribution.Key{Num: num, Type: c.Type, Order: cat.Order(c.Type, c.Collation)}), append(formulas, nil)
	}
	for _, text := range def.Exprs {
		formula, of, err := plan.RowFormula(cat, table, text)
		if formula == nil || err != nil {
			return nil, nil
		}
		keys, formulas = append(keys, distribution.Key{Expr: text, Type: of, Order: cat.Order(of, catalog.TypeCollation(of))}), append(formulas, formula)
	}
	return keys, formulas
}

// extend samples a table for its statistics objects. One without keys in the result has nothing.
func extend(conn *sqlite.Conn, cat *catalog.Catalog, table *catalog.Relation, all int64) (list []*distribution.Extended, err error) {
	objects := cat.StatisticsOf(table.OID)
	if len(objects) == 0 || all == 0 || len(table.LiveColumns()) > targetsMax/2 {
		return nil, nil
	}
	rows, err := sampleRows(conn, table)
	for i := 0; i < len(objects) && err == nil; i++ {
		x, def := &distribution.Extended{OID: objects[i].OID}, objects[i].Statistics()
		if def.Target == 0 || slices.ContainsFunc(def.Columns, func(num int16) bool { return table.Tunings[num].Target == 1 }) { // SET STATISTICS 0
			continue
		}
		keys, formulas := keysOf(cat, def)
		if values := keyValues(cat, keys, formulas, rows); len(values) > 0 {
			x.Keys = keys
			describeJointly(x, def, values, float64(all))
		}
		list = append(list, x)
	}
	return list, err
}

// sampledRow has the values of a row by the numbers of their columns, from 1. It implements expr.Variables.
type sampledRow struct {
	values []types.Value
	long   []bool // the value is too long to be looked at
	missed bool   // such a value has been asked for
}

func (r *sampledRow) Value(num int) *types.Value {
	if num < 1 || num > len(r.values) || r.long[num-1] {
		r.missed = true
		return &types.Value{}
	}
	return &r.values[num-1]
}

func (r *sampledRow) Null(num int) bool { return r.Value(num).IsNull() }

func (r *sampledRow) Element(num int, subscripts []int32) (types.Value, error) {
	if r.Null(num) {
		return types.Value{}, nil
	}
	array, err := types.DecodeArray(r.Value(num).Bytes)
	if at, ok := types.ElemOffset(array.Dims, subscripts); ok && err == nil && at < int64(len(array.Elems)) {
		return array.Elems[at], nil
	}
	return types.Value{}, err
}

func sampleRows(conn *sqlite.Conn, table *catalog.Relation) (rows []sampledRow, err error) {
	columns := table.LiveColumns()
	rowids, _, err := sample(conn, table, targetOf(columns)*rowsPerTarget)
	if err != nil || len(columns) == 0 {
		return nil, err
	}
	err = each(conn, selectSample(table, columns), rowids, func(column func(int) types.Value) {
		row := sampledRow{values: make([]types.Value, len(table.Columns)), long: make([]bool, len(table.Columns))}
		for i, c := range columns {
			row.values[c.Num-1], row.long[c.Num-1] = column(2*i).Clone(), column(2*i+1).Int64() > distribution.ValueBytesMax
		}
		rows = append(rows, row)
	})
	return rows, err
}

// formulaWork bounds what the expressions of a statistics object may do for all rows. It is about two seconds.
const formulaWork = 2e9

var errFormulaWork = errors.New("too much work for statistics")

// formulaEnv returns what expressions are computed with, as long as some work is left.
func formulaEnv(cat *catalog.Catalog, left int64) *builtin.Env {
	env := builtin.NewEnv()
	env.SetTypes(*valueEnv(cat))
	env.Catalog = catalogFunctions(cat)
	env.Meter().More = func() (portion int64, err error) {
		if portion, left = left, 0; portion == 0 {
			err = errFormulaWork
		}
		return portion, err
	}
	return env
}

// keyValues computes some keys for the rows that have no long value in them. It returns nil if an expression fails.
func keyValues(cat *catalog.Catalog, keys []distribution.Key, formulas []*expr.Formula, rows []sampledRow) (all [][]types.Value) {
	env := formulaEnv(cat, formulaWork)
	evaluators := make([]*expr.Evaluator, len(formulas))
	for k, f := range formulas {
		if f != nil {
			evaluators[k] = f.Evaluator()
		}
	}
	for i := 0; i < len(rows) && keys != nil; i++ {
		row, values := rows[i], make([]types.Value, len(keys))
		for k, key := range keys {
			if evaluators[k] == nil {
				values[k] = *row.Value(int(key.Num))
			} else if err := evaluators[k].Compute(env, &row, &values[k]); err != nil && !row.missed {
				return nil
			}
		}
		if !row.missed && !slices.ContainsFunc(values, func(v types.Value) bool { return len(v.Bytes) > distribution.ValueBytesMax }) {
			all = append(all, values)
		}
	}
	return all
}

// describeJointly fills in the kinds of statistics that a definition asks for.
func describeJointly(x *distribution.Extended, def *catalog.Statistics, rows [][]types.Value, all float64) {
	target, ordered := targetMax, true
	if def.Target > 0 {
		target = min(int(def.Target), targetMax)
	}
	for k, key := range x.Keys {
		if ordered = ordered && !types.Unordered(key.Type) && !types.Unordered(types.ElemOf(key.Type)); key.Expr == "" {
			continue
		}
		s := distribution.Sample{Type: key.Type, Order: key.Order}
		for _, row := range rows {
			s.Add(row[k], len(row[k].Bytes))
		}
		x.Keys[k].Values = s.Describe(all, target)
	}
	if !ordered || len(x.Keys) < 2 {
		return
	}
	joint := distribution.NewJoint(x.Keys, rows, all)
	x.Distinct = map[distribution.KeySet]float64{}
	for _, set := range distribution.KeySets(len(x.Keys)) {
		if strings.Contains(def.Kinds, "d") && set.Len() > 1 {
			x.Distinct[set] = joint.Distinct(set)
		}
		for to := 0; to < len(x.Keys) && strings.Contains(def.Kinds, "f"); to++ {
			if set&(1<<to) == 0 && joint.Degree(set, to) > 0 {
				x.Dependencies = append(x.Dependencies, distribution.Dependency{From: set, To: to, Degree: joint.Degree(set, to)})
			}
		}
	}
	if strings.Contains(def.Kinds, "m") {
		x.Common = joint.Common(target)
	}
}
