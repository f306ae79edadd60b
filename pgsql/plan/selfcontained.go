package plan

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Serial is a column to which an INSERT gives the next values of a sequence, and which no expression reads. So the statement can run
// before these values are known.
type Serial struct {
	Column   *catalog.Column
	Sequence *catalog.Relation
	// Least is the smallest value of the column's type.
	Least int64
	// Returned has the places of the column in the rows of RETURNING.
	Returned []int
	// IsRowID tells that the column is the rowid of its table.
	IsRowID bool
}

// describeBounded sets Writing.SelfContained, and all that goes with it, for a write whose text bounds its work.
func (a planner) describeBounded(st *Statement, q *tree.Query, changes []*RowChange) {
	w, found := q.Write, &a.names.Found
	st.NamedRows = max(len(w.Rows), 1)
	if slices.ContainsFunc(changes, hasConsequences) || found.Effects.Has(effect.Calls) || w.Target.Gone != nil || tree.HasQuery(w.Target.Filter) || readsLate(q) {
		return
	}
	st.SelfContained, st.Reruns = true, mayRunTwice(q, found.Effects)
	if changes[0].Event != catalog.OnInsert {
		st.Reruns = st.Reruns && !found.Effects.Has(effect.Draws) // A newer version of the row needs a later value.
		st.ByRowID = rowIDOf(w.Target, q.Where).Known()
		st.Conditional = len(tree.Conjuncts(q.Where)) > tree.FixedKeyWidth(w.Target, q.Where)
		st.Returned, st.ReturnsChange = fieldsReturned(q)
		w.SetsFirst = found.Volatile && a.explained == nil
	} else if st.Reruns && w.Actions[0].Conflict == nil && !found.Effects.Has(effect.AsksDrawn) {
		a.findSerial(st, q, changes[0])
	}
}

// fieldsReturned gives Writing.Returned and Writing.ReturnsChange.
func fieldsReturned(q *tree.Query) (fields []string, changed bool) {
	table := q.Write.Target
	mayChange := func(x tree.Expr) bool {
		v, isVar := x.(*tree.Var)
		if !isVar || v.Entry != table || table.Columns[v.Col].Hidden {
			return isVar
		}
		column := table.Relation.ColumnByNum(table.Columns[v.Col].Num)
		fields = append(fields, column.Physical)
		return column.Generated != 0 || slices.ContainsFunc(q.Write.Actions[0].Set, func(set tree.Assignment) bool { return set.Column.Num == column.Num })
	}
	changed = slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.HasQuery(t.X) || tree.Contains(t.X, mayChange) })
	return fields, changed
}

// hasConsequences tells whether a change needs more than one batch of the table writer, or a check that apply does not repeat.
func hasConsequences(c *RowChange) bool {
	return !c.Relation.Stored() || c.Members != nil || len(c.Triggers)+len(c.Exclusions) > 0 || c.Conflict != nil && c.Upsert == NoPart ||
		slices.ContainsFunc(c.Keys, func(k Reference) bool { return k.Referenced || k.Asserted })
}

// mayRunTwice tells whether nobody notices a run of a write that is rolled back, if the next run gets the same values of sequences.
func mayRunTwice(q *tree.Query, effects effect.Set) bool {
	const harmless = effect.Reads | effect.Changes | effect.Draws | effect.AsksDrawn | effect.AsksSettings | effect.Notifies
	if effects.Has(effect.Draws) && tree.QueryContains(q, setsSequence) {
		return false
	} else if effects&^harmless != effect.AsksSession {
		return effects&^harmless == 0
	}
	return tree.QueryContains(q, makesUUID) && !tree.QueryContains(q, func(x tree.Expr) bool {
		f, calls := x.(*tree.Call)
		return calls && f.Fn.Effects.Has(effect.AsksSession) && !makesUUID(x)
	})
}

func setsSequence(x tree.Expr) bool {
	f, calls := x.(*tree.Call)
	return calls && f.Fn.Name == "setval"
}

func makesUUID(x tree.Expr) bool {
	f, calls := x.(*tree.Call)
	return calls && f.Fn.Name == builtin.AscendingUUID
}

// leastIntegers has the smallest value of each type that a Serial may have.
var leastIntegers = map[types.OID]int64{types.Int2OID: math.MinInt16, types.Int4OID: math.MinInt32, types.Int8OID: math.MinInt64}

// findSerial sets Writing.Serial, if an INSERT has such a column and draws nothing else.
func (a planner) findSerial(st *Statement, q *tree.Query, c *RowChange) {
	at, oid := onlyDraw(q.Write.Rows)
	sequence := a.names.Catalog.Sequence(oid)
	if sequence == nil {
		return
	}
	column := q.Write.Actions[0].Set[at].Column
	least, integer := leastIntegers[column.Type]
	fits := integer && sequence.Min >= least && sequence.Max <= ^least
	steady := !sequence.Cycle && sequence.Increment == int64(int32(sequence.Increment))
	inLoggedKey := func(i *catalog.Index) bool { return i.HasColumn(column.Num) && !descriptor.IsPlain(a.names.Catalog, i) }
	if !fits || !steady || slices.ContainsFunc(c.Relation.Indexes, inLoggedKey) || c.evaluates(st.Modify.Parts[c.Write].Table, c.at(column.Num)) {
		return
	}
	if returned, plain := placesAmong(q.Targets, q.Write.Target, column); plain {
		st.Serial = &Serial{Column: column, Sequence: a.names.Catalog.RelationByOID(oid), IsRowID: column.Physical == c.Relation.RowID, Least: least, Returned: returned}
		st.relyOn(st.Serial.Sequence)
	}
}

// onlyDraw returns the place at which all rows of VALUES have nextval of one sequence. The sequence is 0 if they draw in any other way.
func onlyDraw(rows [][]tree.Expr) (place int, sequence uint32) {
	draws := func(x tree.Expr) bool { return tree.EffectsOf(x).Has(effect.Draws) }
	for i, row := range rows {
		at := slices.IndexFunc(row, draws)
		if at < 0 || slices.ContainsFunc(row[at+1:], draws) || i > 0 && (at != place || nextValueOf(row[at]) != sequence) {
			return 0, 0
		}
		place, sequence = at, nextValueOf(row[at])
	}
	return place, sequence
}

// nextValueOf returns the sequence of a call of nextval, which may have the cast to its column. It returns 0 for any other expression.
func nextValueOf(x tree.Expr) uint32 {
	if cast, ok := x.(*tree.Cast); ok {
		x = cast.X
	}
	if f, ok := x.(*tree.Call); ok && f.Fn.Name == "nextval" && f.Fn.Effects.Has(effect.Draws) {
		if k, ok := f.Args[0].(*tree.Const); ok {
			return uint32(k.Val.Int64())
		}
	}
	return 0
}

// evaluates tells whether the schema computes or looks up anything by the new value of the column at a place.
func (c *RowChange) evaluates(table *descriptor.Table, column int) bool {
	inFormula := func(f *Formula) bool { return f != nil && slices.Contains(f.Params, c.New(column)) }
	inKey := func(k Reference) bool { return slices.Contains(k.Places, column) }
	inIndex := func(ix *descriptor.Index) bool {
		return descriptor.Evaluates(ix.Definition) && slices.Contains(ix.Reads, column)
	}
	return len(c.Checks) > 0 || slices.ContainsFunc([]*Formula{c.Domains, c.Violated, c.Generated, c.FillHidden}, inFormula) ||
		slices.ContainsFunc(c.Keys, inKey) || slices.ContainsFunc(table.Indexes, inIndex)
}

// placesAmong returns the places of a column in a RETURNING list. plain tells that the list has nothing but stored columns.
func placesAmong(returning []tree.Target, table *tree.Entry, column *catalog.Column) (places []int, plain bool) {
	for i, t := range returning {
		v, ok := t.X.(*tree.Var)
		if !ok || v.Entry != table || table.Columns[v.Col].Hidden || tree.IsVirtual(v) {
			return nil, false
		}
		if table.Columns[v.Col].Num == column.Num {
			places = append(places, i)
		}
	}
	return places, true
}
