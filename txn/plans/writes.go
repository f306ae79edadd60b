package plans

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// What a plan says about the way of its statement.

// SkipsLocked tells whether a write takes only rows that nobody has locked.
func (p *Plan) SkipsLocked() bool { return p.Free != nil }

// ChangesRowsOnly tells whether a write does nothing but change rows, and draw from sequences for
// them.
func (p *Plan) ChangesRowsOnly() bool {
	return p.Kind == plan.Write && !p.Clears && !p.Effects.Has(beyondRows)
}

// FillsOnly is ChangesRowsOnly for the query by which a change of the schema fills a table.
func (p *Plan) FillsOnly() bool { return p.Fills && !p.Effects.Has(beyondRows) }

const beyondRows = effect.Notifies | effect.SequenceRows | effect.TakesAdvisory

// InsertsValues tells whether a write inserts what it says, whatever there is in tables.
func (p *Plan) InsertsValues() bool {
	insert, ok := p.Raw.Stmt.(*ast.InsertStmt)
	return ok && p.Bounded && insert.OnConflict == nil && !p.Effects.Has(effect.Reads)
}

// Doubtful tells whether a write should have found its rows, and may have run on a
// state that is too old for them.
func (p *Plan) Doubtful(result *raftlog.StatementResult, err error) bool {
	return err != nil || result.Changed == 0 && p.Target != 0
}

// GivesKeys tells whether a write gives rows keys that others have to respect.
func (p *Plan) GivesKeys() bool { return len(p.Keys)+len(p.Parents) > 0 && !p.Temporary }

// Keyed returns the table to whose rows a write gives unique keys, 0 for none.
func (p *Plan) Keyed() uint32 {
	if len(p.Keys) == 0 || p.Temporary {
		return 0
	}
	return p.Target
}

// InKey tells whether a column, by its physical name, is in a key that the write gives.
func (p *Plan) InKey(column string) bool {
	return slices.ContainsFunc(p.Keys, func(k plan.UniqueKey) bool { return slices.Contains(k.Columns, column) }) ||
		slices.ContainsFunc(p.Parents, func(r plan.Parent) bool { return slices.Contains(r.Columns, column) })
}

// ListsLocks tells whether a query reads pg_locks and nothing else that is stored.
func (p *Plan) ListsLocks() bool { return !p.UsesSchema() && p.Effects.Has(effect.AsksLocks) }

// touched are the tables whose content decides about a statement, foreign keys included.
func touched(st *plan.Statement, cat *catalog.Catalog) []uint32 {
	relations := st.ReadsRelations
	if st.Kind != plan.Write && st.Rowwise == nil {
		return relations
	}
	for _, oid := range st.ReadsRelations {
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
	return p.UsesSchema() || p.Effects&^(effect.AsksSettings|effect.AsksXact) != 0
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
	in, key := raftlog.Interest{Tables: p.sees}, p.RowID.Value
	if n := p.RowID.Param; n > 0 && n <= len(params) {
		key = params[n-1]
	}
	if key.Kind == types.Int {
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

// CheckReplica refuses a write for which session_replication_role would switch foreign keys off.
func (p *Plan) CheckReplica(under *settings.State) error {
	if !under.Replica || p.Target == 0 {
		return nil
	}
	for _, oid := range append([]uint32{p.Target}, p.OtherTargets...) {
		if r := p.Catalog.RelationByOID(oid); p.Catalog.HasForeignKeys(r) {
			return pgerr.Unsupported("disabling the foreign keys of table \"%s\" is not supported", r.Name).
				WithHint("Reset session_replication_role. ALTER TABLE ... DISABLE TRIGGER USER disables triggers alone.")
		}
	}
	return nil
}
