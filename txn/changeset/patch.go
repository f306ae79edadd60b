package changeset

import (
	"cmp"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/txn/plans"
)

// The place of a patch among the DDL of its transaction

// PatchPlace returns after how many statements the row changes of some tables run: after all DDL that one of them has followed.
func (s *Set) PatchPlace(tables []uint32) (place int) {
	for _, tally := range s.Tallies() {
		for i := place; i < tally.After && tally.Rows() > 0 && slices.Contains(tables, tally.Table.OID); i++ {
			if mayAlter(s.Statements[i], tally.Table.OID) {
				place = i + 1
			}
		}
	}
	return place
}

// mayAlter tells whether row changes of a table may depend on a statement. The order of a declared type is in the catalog.
func mayAlter(st *Statement, table uint32) bool {
	alters := func(it locks.Item) bool { return it.Key.Relation == table && it.Mode > locks.RowExclusive }
	declared := func(c *catalog.Column) bool { return types.IsDeclared(c.Type) }
	r := st.Plan.Catalog.RelationByOID(table)
	return r == nil || slices.Contains(st.Plan.Changes, table) || slices.ContainsFunc(st.Plan.TableLocks, alters) ||
		!concernsTables(st.Plan.Raw.Stmt) && slices.ContainsFunc(r.Columns, declared)
}

// CanPatch tells whether all row changes of a table may run at such a place. Those from before it may, if the table has only got more
// columns since. An index that was built ahead has the keys of one moment, which must be no other in the entry.
func (s *Set) CanPatch(table uint32, place int) bool {
	rewrites := func(r Rewritten) bool { return r.Table.Relation.OID == table }
	for i, st := range s.Statements {
		if !mayAlter(st, table) {
			continue
		}
		switch changed := s.LastChanged(table, i); {
		case slices.Contains(st.Tables, table) || st.Built != nil || slices.ContainsFunc(st.Rewritten, rewrites):
			return false
		case changed != nil && i < place && !plans.OnlyWider(changed, cmp.Or(st.Schema.Catalog, st.Plan.Catalog).RelationByOID(table)):
			return false
		}
	}
	return !s.Made[table]
}

// concernsTables tells whether DDL changes nothing but the tables that it locks.
func concernsTables(stmt ast.Stmt) bool {
	switch s := stmt.(type) {
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.IndexStmt, *ast.AlterTableStmt, *ast.TruncateStmt:
		return true
	case *ast.DropStmt:
		return s.Object == ast.ObjectTable
	}
	return false
}
