package rowlocks

import (
	"cmp"
	"encoding/binary"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Row is a row that a query is to lock.
type Row struct {
	locks.Item
	Wait ast.LockWait
	// Changes tells that the statement is about to change it.
	Changes bool
}

// Query has the rows of a query with FOR UPDATE or its kin. It implements builtin.Claims.
type Query struct {
	Result [][]types.Value // of its last run, with the rowids of plan.Locking.Locks
	Noted  []Row           // what that is to lock, in the order in which it came to them

	taken   map[locks.Key]bool          // by others, as far as SKIP LOCKED knows
	locked  map[uint32][]int64          // by table, after Trail.Fetch
	newest  map[locks.Key][]types.Value // their values
	origins map[locks.Key]locks.Key     // where they were before
}

func keyOf(table uint32, row int64) locks.Key { return locks.OnRow(table, row, 0).Key }

// Claim implements builtin.Claims.
func (q *Query) Claim(table uint32, row int64, strength, wait uint8) {
	q.Noted = append(q.Noted, Row{Item: locks.OnRow(table, row, locks.Mode(strength)), Wait: ast.LockWait(wait)})
}

// Free implements builtin.Claims.
func (q *Query) Free(table uint32, row int64) bool { return !q.taken[keyOf(table, row)] }

// Locked implements builtin.Claims.
func (q *Query) Locked(table uint32) types.Value { return plans.RowArray(q.locked[table]) }

// Newest implements builtin.Claims.
func (q *Query) Newest(table uint32, row int64) []types.Value { return q.newest[keyOf(table, row)] }

// Skip has SKIP LOCKED leave out a row that another transaction has.
func (q *Query) Skip(key locks.Key) {
	if q.taken == nil {
		q.taken = map[locks.Key]bool{}
	}
	q.taken[key] = true
}

// RowsOf returns what a row of the result locks. The empty side of an outer join has nothing.
func RowsOf(p *plans.Plan, result []types.Value) (rows []Row) {
	for _, l := range p.Locks {
		if v := result[l.Column]; v.Kind == types.Int {
			rows = append(rows, Row{Item: locks.OnRow(l.Relation, v.Int64(), locks.Mode(l.Strength)), Wait: l.Wait, Changes: l.Changes})
		}
	}
	return rows
}

// Take adds a row to the result.
func (q *Query) Take(p *plans.Plan, result []types.Value) {
	q.Result, q.Noted = append(q.Result, result), append(q.Noted, RowsOf(p, result)...)
}

// Unwanted returns the test for the locks of the query's tables that its last run has not come to.
func (q *Query) Unwanted(p *plans.Plan) func(locks.Item) bool {
	wanted, tables := make(map[locks.Key]bool, len(q.Noted)), map[uint32]bool{}
	for _, row := range q.Noted {
		wanted[row.Key] = true
	}
	for l := range p.AllLocks {
		tables[l.Relation] = true
	}
	return func(it locks.Item) bool {
		return it.Key.Scope == locks.OneRow && tables[it.Key.Relation] && !wanted[it.Key]
	}
}

// KeepOrder gives the result the order that it had before a wait, whatever has become of the values that it was sorted
// by, and leaves out what a join has made anew.
func (q *Query) KeepOrder(p *plans.Plan, first [][]types.Value) {
	if len(p.Locks) == 0 {
		return
	}
	identity := func(result []types.Value, origins map[locks.Key]locks.Key) string {
		var b []byte
		for _, row := range RowsOf(p, result) {
			b = binary.AppendVarint(binary.AppendUvarint(b, uint64(row.Key.Relation)), cmp.Or(origins[row.Key], row.Key).Row)
		}
		return string(b)
	}
	waiting := map[string][][]types.Value{}
	for _, result := range q.Result {
		id := identity(result, q.origins)
		waiting[id] = append(waiting[id], result)
	}
	q.Result = q.Result[:0]
	for _, result := range first {
		if id := identity(result, nil); len(waiting[id]) > 0 {
			q.Result, waiting[id] = append(q.Result, waiting[id][0]), waiting[id][1:]
		}
	}
}

// Checks returns the queries by which the log finds that locked rows are not what they were, and their tables.
// Of a row that is locked FOR KEY SHARE it is enough that it is there.
func Checks(p *plans.Plan, statement int, items []locks.Item) (checks []raftlog.Operation, tables []uint32) {
	items = slices.Clone(items)
	group := func(a, b locks.Item) int {
		return cmp.Or(cmp.Compare(a.Key.Relation, b.Key.Relation), cmp.Compare(min(a.Mode, locks.ForShare), min(b.Mode, locks.ForShare)))
	}
	slices.SortFunc(items, func(a, b locks.Item) int { return cmp.Or(group(a, b), cmp.Compare(a.Key.Row, b.Key.Row)) })
	items = slices.Compact(items)
	for i, it := range items {
		if i == 0 || group(items[i-1], it) != 0 {
			what := "*"
			if it.Mode == locks.ForKeyShare {
				what = "1"
			}
			sql := "SELECT " + what + " FROM " + p.Catalog.RelationByOID(it.Key.Relation).Physical + " WHERE rowid = ?1"
			checks, tables = append(checks, p.Validated(statement, sql, nil)), append(tables, it.Key.Relation)
		}
		check := &checks[len(checks)-1]
		check.Params, check.Sets = append(check.Params, types.IntValue(it.Key.Row)), check.Sets+1
	}
	return checks, tables
}
