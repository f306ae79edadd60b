package catalog

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/types"
)

// Statements on Polyreme's own state tables.
const (
	// Versions count at the entry's place in the log: others may have changed other parts
	// of the schema since the Edit began.
	nextVersionSQL = `INSERT INTO polyreme_relation_version (relation, version) VALUES (0, 1)` +
		` ON CONFLICT (relation) DO UPDATE SET version = version + 1`
	setRelationVersionSQL = `INSERT INTO polyreme_relation_version (relation, version)` +
		` SELECT ?1, version FROM polyreme_relation_version WHERE relation = 0` +
		` ON CONFLICT (relation) DO UPDATE SET version = excluded.version`
	setNextOIDSQL   = `UPDATE polyreme_catalog SET next_oid = ?1`
	dropSequenceSQL = `DELETE FROM polyreme_sequence WHERE oid = ?1`
	setSequenceSQL  = `INSERT INTO polyreme_sequence (oid, last_value, is_called) VALUES (?1, ?2, ?3)` +
		` ON CONFLICT (oid) DO UPDATE SET last_value = excluded.last_value, is_called = excluded.is_called`
)

// Operations ends the Edit and returns the statements that record it in the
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
	// Those of one table become one statement.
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
			}
		}
	}
}

// addSequences sets and drops the states of sequences.
func (e *Edit) addSequences(w *opWriter) {
	for _, oid := range sortedKeys(e.relations) {
		if e.relations[oid] == nil && e.base.Sequence(oid) != nil {
			w.add(dropSequenceSQL, []types.Value{number(oid)})
		}
	}
	for _, s := range e.restarts {
		w.add(setSequenceSQL, []types.Value{number(s.Sequence), number(s.Value), flag(s.Called)})
	}
}

// addVersions records the schema version, those of the changed relations and schemas, by
// which Next finds them, and the next OID. Relation 0 is the whole schema, and the comments and privileges
// on an object have its OID with a minus: they do not change what it is.
func (e *Edit) addVersions(w *opWriter, next *Catalog) {
	w.add(nextVersionSQL, nil)
	for _, oid := range e.Changed() {
		w.add(setRelationVersionSQL, []types.Value{number(oid)})
	}
	for _, oid := range slices.Concat(sortedKeys(e.comments), sortedKeys(e.grants)) {
		w.add(setRelationVersionSQL, []types.Value{types.IntValue(-int64(oid))})
	}
	if next.NextOID != e.base.NextOID {
		w.add(setNextOIDSQL, []types.Value{types.IntValue(int64(next.NextOID))})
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
		was.extension(e.base.extensions[oid])
		is.extension(e.extensions[oid])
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

// opWriter collects statements; a run of equal ones becomes one with many sets.
type opWriter struct{ ops []Op }

func (w *opWriter) add(sql string, params []types.Value) {
	w.change(Op{SQL: sql, Params: params, Sets: 1})
}

func (w *opWriter) change(op Op) {
	if n := len(w.ops); n > 0 && w.ops[n-1].SQL == op.SQL {
		last := &w.ops[n-1]
		last.Params = append(last.Params, op.Params...)
		last.Sets++
		return
	}
	op.Params = slices.Clone(op.Params)
	w.ops = append(w.ops, op)
}

// DropStatistic returns the Op that forgets the values of a column.
func DropStatistic(relation uint32, column int16) Op {
	return DeleteRows("pg_statistic", []string{"starelid", "staattnum"}, number(relation), number(column))
}

func oidText(oid uint32) string { return strconv.FormatUint(uint64(oid), 10) }
