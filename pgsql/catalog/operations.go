package catalog

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// Edits of Polyreme's own tables. Versions count at the entry's place in the log: others may have changed other parts
// of the schema since the Edit began.
var (
	countVersion = &rowedit.Edit{Table: "polyreme_relation_version", Action: rowedit.Put, Set: []string{"version"}, Where: []string{"relation"}, Rule: rowedit.Count}
	copyVersion  = &rowedit.Edit{Table: countVersion.Table, Action: rowedit.Put, Set: countVersion.Set, Where: countVersion.Where, Rule: rowedit.Copy}
	putSequence  = &rowedit.Edit{Table: "polyreme_sequence", Action: rowedit.Put, Set: []string{"last_value", "is_called"}, Where: []string{"oid"}}
)

// Operations ends the Edit and returns the operations that record it in the
// pg_* tables and in Polyreme's own state: first what is deleted, then what
// changes, then what is new, so that names are free when they are taken. The
// physical DDL is the planner's.
func (e *Edit) Operations() []Op {
	next := e.Catalog()
	w := e.rowOperations()
	e.noteUnlisted()
	e.dropGathered(w)
	e.addVersions(w, next)
	e.addGrants(w)
	return w.ops
}

// rowOperations is the part of Operations that records the changed objects themselves.
func (e *Edit) rowOperations() *opWriter {
	before, after := e.rows()
	// Those of one table become one operation.
	slices.SortStableFunc(before, byTable)
	slices.SortStableFunc(after, byTable)
	var w opWriter
	index := make(map[string]int, len(before))
	kept := make([]bool, len(before))
	for i := range before {
		id := before[i].identity()
		if twin, twice := index[id]; twice { // Of a fact that is there twice, the last stands for both.
			kept[twin] = true
		}
		index[id] = i
	}
	var inserts, updates []row
	var old []row
	for _, r := range after {
		i, ok := index[r.identity()]
		switch {
		case !ok:
			inserts = append(inserts, r)
		case kept[i]: // the same fact twice (pg_depend)
		default:
			kept[i] = true
			updates, old = append(updates, r), append(old, before[i])
		}
	}
	for i, r := range before {
		if !kept[i] {
			w.change(DeleteRows(r.table.name, r.table.named(r.table.key), r.key()...))
			e.noteRewrite(&r, nil)
		}
	}
	for _, late := range [...]bool{false, true} {
		for i, r := range updates {
			if changed := r.changed(&old[i]); len(changed) > 0 && e.takesName(&r) == late {
				w.change(UpdateRows(r.table.name, r.table.named(changed), r.table.named(r.table.key), append(r.pick(changed), r.key()...)...))
				e.noteRewrite(&r, changed)
				e.noteNeeds(&r, changed)
				e.noteName(&r, &old[i])
			}
		}
	}
	seen := make(map[string]bool, len(inserts))
	for _, r := range inserts {
		if id := r.identity(); !seen[id] {
			seen[id] = true
			w.change(InsertRow(r.table.name, r.table.columns, r.values...))
			e.noteNeeds(&r, nil)
			e.noteName(&r, nil)
		}
	}
	e.addSequences(&w)
	e.dropStatistics(&w)
	return &w
}

func byTable(a, b row) int { return cmp.Compare(a.table.name, b.table.name) }

// dropStatistics forgets the values of columns that are gone, or of another type, and of the expressions of indexes that are gone.
func (e *Edit) dropStatistics(w *opWriter) {
	for _, oid := range sortedKeys(e.relations) {
		was, is := e.base.relations.get(oid), cmp.Or(e.relations[oid], &Relation{})
		if was == nil || !was.Stored() {
			continue
		}
		for _, c := range was.LiveColumns() {
			if now := is.ColumnByNum(c.Num); now == nil || now.Dropped || now.Type != c.Type || now.Collation != c.Collation {
				w.change(DropStatistic(oid, c.Num))
			}
		}
		for _, i := range was.Indexes {
			stays := slices.ContainsFunc(is.Indexes, func(now *Index) bool { return now.OID == i.OID })
			for n, key := range i.Columns {
				if !stays && key.Num == 0 {
					w.change(DropStatistic(i.OID, int16(n+1)))
				}
				if !stays && i.Inverted { // its terms
					w.change(DropStatistic(i.OID, int16(-n-1)))
				}
			}
		}
	}
}

// addSequences sets and drops the states of sequences.
func (e *Edit) addSequences(w *opWriter) {
	for _, oid := range sortedKeys(e.relations) {
		if e.relations[oid] == nil && e.base.Sequence(oid) != nil {
			w.change(DeleteRows(putSequence.Table, putSequence.Where, number(oid)))
		}
	}
	for _, s := range e.restarts {
		w.change(Op{Rows: putSequence, Params: []types.Value{number(s.Value), flag(s.Called), number(s.Sequence)}})
	}
}

// addVersions records the schema version, those of the changed relations and schemas, by
// which Next finds them, and the next OID. Relation 0 is the whole schema, and the comments and privileges
// on an object have its OID with a minus: they do not change what it is.
func (e *Edit) addVersions(w *opWriter, next *Catalog) {
	w.nextVersion()
	for _, oid := range e.Changed() {
		w.setVersion(int64(oid))
	}
	for _, oid := range slices.Concat(sortedKeys(e.comments), sortedKeys(e.grants)) {
		w.setVersion(-int64(oid))
	}
	if next.NextOID != e.base.NextOID {
		w.change(UpdateRows("polyreme_catalog", []string{"next_oid"}, nil, number(next.NextOID)))
	}
}

// rows returns the rows of everything changed, as they were and as they are.
func (e *Edit) rows() (before, after []row) {
	was, is := rowWriter{level: e.base.Level}, rowWriter{level: e.base.Level}
	for _, oid := range sortedKeys(e.schemas) {
		was.schema(e.base.schemas[oid])
		is.schema(e.schemas[oid])
	}
	for _, oid := range sortedKeys(e.relations) {
		was.relation(e.base.relations.get(oid))
		is.relation(e.relations[oid])
	}
	for _, oid := range sortedKeys(e.types) {
		was.declared(e.base.types.get(oid), e.base.Domain(oid))
		is.declared(e.types[oid], e.Domain(oid))
	}
	for _, oid := range sortedKeys(e.functions) {
		was.function(e.base.Function(oid))
		is.function(e.functions[oid])
	}
	for _, oid := range sortedKeys(e.extensions) {
		before, after := withoutSharedMembers(e.base.extensions[oid], e.extensions[oid])
		was.extension(before)
		is.extension(after)
	}
	for _, oid := range sortedKeys(e.entities) {
		was.entity(e.base.Entity(oid))
		is.entity(e.entities[oid])
	}
	for _, oid := range sortedKeys(e.comments) {
		was.comments(oid, e.base.comments.get(oid))
		is.comments(oid, e.comments[oid])
	}
	was.authority(e, e.base)
	is.authority(e, e.Catalog())
	return was.rows, is.rows
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K {
	keys := make([]K, 0, len(m))
	for k := range m { // in any order: sorted below
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// value returns that of a column.
func (r *row) value(column string) types.Value {
	return r.values[slices.Index(r.table.columns, column)]
}

// set changes the value of a column.
func (r *row) set(column string, v types.Value) { r.values[slices.Index(r.table.columns, column)] = v }

// key returns the identifying values of r.
func (r *row) key() []types.Value { return r.pick(r.table.key) }

func (r *row) pick(places []int) []types.Value {
	values := make([]types.Value, len(places), len(places)+len(r.table.key))
	for i, place := range places {
		values[i] = r.values[place]
	}
	return values
}

// changed returns the places in which r differs from old.
func (r *row) changed(old *row) []int {
	var places []int
	for i := range r.values {
		if !r.values[i].Identical(old.values[i]) {
			places = append(places, i)
		}
	}
	return places
}

// opWriter collects operations.
type opWriter struct{ ops []Op }

func (w *opWriter) change(op Op) { w.ops = AppendOp(w.ops, op) }

func (w *opWriter) define(definition string) { w.change(Op{Definition: definition}) }

// nextVersion gives the schema a new version.
func (w *opWriter) nextVersion() {
	w.change(Op{Rows: countVersion, Params: []types.Value{types.IntValue(math.MaxInt64), zero}})
}

// setVersion gives a relation the version of the schema.
func (w *opWriter) setVersion(relation int64) {
	w.change(Op{Rows: copyVersion, Params: []types.Value{zero, types.IntValue(relation)}})
}

// SetSequence returns the Op that gives an existing sequence a state.
func SetSequence(oid uint32, value int64, called bool) Op {
	return UpdateRows(putSequence.Table, putSequence.Set, putSequence.Where, number(value), flag(called), number(oid))
}

// StatisticKey has the columns that name a row of pg_statistic.
var StatisticKey = []string{"starelid", "staattnum", "stainherit"}

// AddStatistic returns the Op that gives a column a row in pg_statistic with some values, unless it has one.
func AddStatistic(relation uint32, column int16, inherited bool, values map[string]types.Value) Op {
	table := systemTable("pg_statistic")
	op := Op{Rows: &rowedit.Edit{Table: table.Name, Action: rowedit.Insert, Where: StatisticKey}}
	for _, c := range table.Columns[len(StatisticKey):] {
		v, given := values[c.Name]
		if !given {
			v = DefaultIn(table, c)
		}
		op.Rows.Set, op.Params = append(op.Rows.Set, c.Name), append(op.Params, v)
	}
	op.Params = append(op.Params, number(relation), number(column), flag(inherited))
	return op
}

// DropStatistic returns the Op that forgets the values of a column.
func DropStatistic(relation uint32, column int16) Op {
	return DeleteRows("pg_statistic", []string{"starelid", "staattnum"}, number(relation), number(column))
}

func oidText(oid uint32) string { return strconv.FormatUint(uint64(oid), 10) }
