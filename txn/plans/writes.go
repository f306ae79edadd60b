package plans

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// What a plan says about the way of its statement.

// ReadsOneRow tells whether a query finds one row by its key, and the log can read that row again.
func (p *Plan) ReadsOneRow() bool {
	return p.Kind == plan.Read && p.Bounded && p.Row != nil && p.Effects == effect.Reads
}

// optimisticLocks returns the weak locks that stand for those of all rows and keys which one part of a write may need.
func optimisticLocks(part *plan.Statement, cat *catalog.Catalog) (items []locks.Item) {
	if !part.Direct || part.MeetsRivals || !Lockable(cat.RelationByOID(part.Target)) {
		return nil
	}
	if part.Effects.Has(effect.Updates|effect.Deletes) || len(part.Keys) > 0 { // An INSERT waits for the writer of a row with its key.
		items = append(items, locks.OnAllRows(part.Target, locks.OptimisticWrite))
	}
	for _, index := range slices.Concat(part.Keys, part.DrawnKeys) {
		items = append(items, locks.OnAllRows(index, locks.OptimisticWrite))
	}
	for _, parent := range part.Parents {
		items = append(items, locks.OnTable(parent, locks.RowShare), locks.OnAllRows(parent, locks.OptimisticRefer))
	}
	return items
}

// Upserts tells whether the statement is INSERT … ON CONFLICT, or the part that writes the rows of one.
func (p *Plan) Upserts() bool {
	insert, ok := p.Raw.Stmt.(*ast.InsertStmt)
	return ok && insert.OnConflict != nil || p.MeetsRivals
}

// Merges tells whether the statement is MERGE.
func (p *Plan) Merges() bool {
	_, ok := p.Raw.Stmt.(*ast.MergeStmt)
	return ok
}

// InsertsValues tells whether a write inserts what it says, whatever there is in tables.
func (p *Plan) InsertsValues() bool {
	return p.Effects&(effect.Changes|effect.Reads) == effect.Inserts && !p.Upserts()
}

// Searches tells whether the statement is any other than an INSERT of values, which meets rows by their keys at most.
func (p *Plan) Searches() bool {
	_, inserts := p.Raw.Stmt.(*ast.InsertStmt)
	return p.Effects.Has(effect.Reads) || !inserts && p.Kind != plan.Copy
}

// ByKey tells whether the statement is a write that reads no other rows than those which it changes.
func (p *Plan) ByKey() bool {
	return (p.Modify == nil || p.SelfContained) && (p.InsertsValues() || p.Target != 0 && p.Bounded && !p.Upserts() && len(p.ReadsRelations) == 1)
}

// GoesByLocks tells whether such a write need not ask how new its state must be, because its locks tell. An UPDATE with a volatile
// function would call that function for an outdated row.
func (p *Plan) GoesByLocks() bool {
	return p.ByKey() && (p.InsertsValues() || !p.Volatile) && !slices.ContainsFunc(p.parts, func(part *Plan) bool { return part.NamesDrawnKey })
}

// AsStatement tells whether a write is DDL or TRUNCATE, whose operations the log runs.
func (p *Plan) AsStatement() bool { return p.Kind == plan.Schema || p.Clears }

// ListsLocks tells whether a query reads pg_locks and nothing else that is stored.
func (p *Plan) ListsLocks() bool { return !p.UsesSchema() && p.Effects.Has(effect.AsksLocks) }

// touched are the tables whose content decides about a statement, foreign keys included.
func touched(st *plan.Statement, cat *catalog.Catalog) []uint32 {
	relations := st.ReadsRelations
	if st.Kind == plan.Schema {
		return slices.Concat(relations, st.Changes)
	}
	if st.Target == 0 {
		return relations
	}
	for _, oid := range reached(cat, st.ReadsRelations) {
		if !slices.Contains(relations, oid) {
			relations = append(slices.Clip(relations), oid)
		}
		r := cat.RelationByOID(oid)
		if r == nil {
			continue
		}
		for _, k := range r.Constraints {
			if k.RefRelation != 0 && !slices.Contains(relations, k.RefRelation) {
				relations = append(slices.Clip(relations), k.RefRelation)
			}
		}
		for _, ref := range cat.ReferencingForeignKeys(oid) {
			if !slices.Contains(relations, ref.Relation.OID) {
				relations = append(slices.Clip(relations), ref.Relation.OID)
			}
		}
	}
	return relations
}

// reached returns tables, and those that their foreign keys' actions write when rows of
// them change.
func reached(cat *catalog.Catalog, tables []uint32) (all []uint32) {
	var reach func(table uint32)
	reach = func(table uint32) {
		if slices.Contains(all, table) {
			return
		}
		all = append(all, table)
		for _, ref := range cat.ReferencingForeignKeys(table) {
			if acts(ref.Constraint.OnDelete) || acts(ref.Constraint.OnUpdate) {
				reach(ref.Relation.OID)
			}
		}
	}
	for _, table := range tables {
		reach(table)
	}
	return all
}

// acts tells whether a foreign key's action changes rows.
func acts(action byte) bool { return action != 'a' && action != 'r' && action != 0 }

// ReadsShared tells whether a query may show anything that other transactions write.
func (p *Plan) ReadsShared() bool {
	return p.UsesSchema() || p.Effects&^(effect.AsksSettings|effect.AsksXact|effect.AsksSession) != 0
}

// seen returns the tables of a query that asks for nothing but their rows, else none.
func seen(st *plan.Statement, cat *catalog.Catalog) (tables raftlog.Marks) {
	if st.Kind != plan.Read || st.Effects != effect.Reads || st.Volatile {
		return 0
	}
	for _, oid := range st.ReadsRelations {
		if r := cat.RelationByOID(oid); r == nil || r.System || r.Sequence != nil {
			return 0
		}
		tables |= raftlog.TableMark(oid)
	}
	return tables
}

// Interest is what a query reads with some parameters.
func (p *Plan) Interest(params []types.Value) raftlog.Interest {
	in := raftlog.Interest{Tables: p.sees}
	if key := p.RowID.Of(params); key.Kind == types.Int {
		in.Row = raftlog.RowMark(p.ReadsRelations[0], key.Int64())
	}
	return in
}

// GoesOverRows tells whether a change of the schema may read or write all rows of a table.
func (p *Plan) GoesOverRows() bool {
	switch p.Raw.Stmt.(type) {
	case *ast.IndexStmt, *ast.AlterTableStmt, *ast.CreateTableAsStmt, *ast.RefreshMatViewStmt:
		return true
	}
	return false
}

// NeedsRows tells whether the client's node has to read or compute rows for such a statement.
func (p *Plan) NeedsRows() bool {
	indexesRows := func(op ddl.Op) bool {
		return op.Index != 0 && p.NewCatalog.Index(op.Index) != nil && p.Catalog.RelationByOID(p.NewCatalog.Index(op.Index).Table) != nil
	}
	return p.Fill != nil || p.Work.Keys != nil || p.Work.LargeObjects != nil || slices.ContainsFunc(p.Ops, indexesRows) ||
		slices.ContainsFunc(p.Scans, func(scan *plan.Statement) bool { return scan != nil })
}

// DefinesTemporary tells whether a change of the schema makes, alters or drops something temporary.
func (p *Plan) DefinesTemporary() bool {
	return p.Kind == plan.Schema && slices.ContainsFunc(p.Changes, func(oid uint32) bool {
		return p.Catalog.IsTemporary(oid) || p.NewCatalog.IsTemporary(oid)
	})
}

// DoesNothing tells whether DDL skips all its objects.
func (p *Plan) DoesNothing() bool {
	return p.Kind == plan.Schema && len(p.Ops) == 0 && p.Fill == nil && !p.IsLocal()
}

// OnlyQueries tells whether the statement is a query without writes, or COPY TO of one.
func (p *Plan) OnlyQueries() bool {
	return p.Modify == nil && (p.Kind == plan.Read || p.Kind == plan.Copy)
}

// rekeys tells whether a part of a write may give the rows that its statement has found new unique keys.
func rekeys(part *plan.Statement) bool {
	return len(part.Keys) > 0 && part.Effects.Has(effect.Updates) && !part.MeetsRivals
}

// isRepeatable computes Plan.Repeatable.
func (p *Plan) isRepeatable() bool {
	stages := p.Modify.Stages
	if len(stages) != 1 || len(stages[0].Changes) != 1 {
		return false
	}
	change := stages[0].Changes[0]
	if change.Event != catalog.OnUpdate || change.Members != nil {
		return false
	}
	forStatement := func(t plan.RowTrigger) bool { return !t.Type.Has(catalog.ForEachRow) }
	hasEffects := p.Volatile || p.Effects.Has(effect.Calls|effect.Draws) || stages[0].Interleaves || slices.ContainsFunc(change.Triggers, forStatement)
	measured := p.Planned != nil && p.Planned.Shown != nil
	ofTarget := slices.DeleteFunc(slices.Clone(p.Locks), func(l tree.RowLock) bool { return l.Relation != p.Target })
	return !hasEffects && !measured && len(ofTarget) == 1 // A second lock is that of a sub-query, which has to stay.
}
