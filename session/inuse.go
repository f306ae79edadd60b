package session

import (
	"cmp"
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// Tables in use
//
// Locks keep other sessions from changing a table under a statement, but not the functions and triggers that the
// statement calls. So the session knows what is under way, and refuses what PostgreSQL's CheckTableNotInUse does.

// use is a statement or a trigger that is under way.
type use struct {
	plan    *plans.Plan // nil for a trigger
	params  []types.Value
	table   uint32 // of a trigger
	altered string // the name of a table of the statement whose definition has been changed meanwhile, or ""
}

func (u *use) opens(table uint32) bool {
	return u.table == table || u.plan != nil && u.plan.Opens(table, u.params)
}

// uses are those of a session, the innermost last.
type uses []use

// begin adds a statement, which may call functions until end.
func (all *uses) begin(p *plans.Plan, params []types.Value) {
	*all = append(*all, use{plan: p, params: params})
}

// beginRows is begin for a portal whose rows are taken.
func (all *uses) beginRows(p *portal) {
	p = cmp.Or(p.executes, p)
	all.begin(p.Plan, p.Params)
}

// end removes the innermost.
func (all *uses) end() { *all = slices.Delete(*all, len(*all)-1, len(*all)) }

// explain returns the error of the innermost, a write that the executor runs. Its parts are planned again after a change of
// its table, and fail as if another session had made it.
func (all uses) explain(err error) error {
	table := all[len(all)-1].altered
	if err == nil || table == "" || pgerr.From(err).Where != "" { // else it is a function's
		return err
	}
	switch pgerr.Code(err) {
	case pgerr.SerializationFailure, pgerr.UndefinedTable, pgerr.UndefinedColumn:
		return pgerr.Unsupported("changing the names or triggers of table \"%s\" is not supported while a write to it runs", table).
			WithHint("Do that in a statement of its own.")
	}
	return err
}

// checkNotInUse refuses a command that would pull a table from under a statement.
func (s *Session) checkNotInUse(p *plans.Plan) error {
	if len(s.calls.uses) == 0 {
		return nil
	}
	command, tables := s.needsUnused(p)
	for i := range s.calls.uses {
		u := &s.calls.uses[i]
		if at := slices.IndexFunc(tables, u.opens); at >= 0 {
			return pgerr.New(pgerr.ObjectInUse, "cannot %s \"%s\" because it is being used by active queries in this session",
				command, p.Catalog.RelationByOID(tables[at]).Name)
		}
		if at := slices.IndexFunc(p.Changes, u.opens); at >= 0 && p.Catalog.RelationByOID(p.Changes[at]) != nil {
			u.altered = p.Catalog.RelationByOID(p.Changes[at]).Name
		}
	}
	return nil
}

// needsUnused returns the tables that must not be in use for a statement, and what messages call it.
func (s *Session) needsUnused(p *plans.Plan) (command string, tables []uint32) {
	changed := func(name *ast.RangeVar) []uint32 {
		if rel, err := s.resolve(p.Catalog, name); err == nil {
			for _, r := range p.Catalog.Family(rel) {
				if slices.Contains(p.Changes, r.OID) {
					tables = append(tables, r.OID)
				}
			}
		}
		return tables
	}
	switch t := p.Raw.Stmt.(type) {
	case *ast.AlterTableStmt:
		return "ALTER TABLE", changed(t.Rel)
	case *ast.IndexStmt:
		return "CREATE INDEX", changed(t.Rel)
	case *ast.TruncateStmt:
		return "TRUNCATE", p.ReadsRelations
	case *ast.RefreshMatViewStmt:
		if view, err := s.resolve(p.Catalog, t.Rel); err == nil {
			return "REFRESH MATERIALIZED VIEW", []uint32{view.OID}
		}
	case *ast.CreateStmt:
		if t.PartitionOf != nil && changed(t.PartitionOf) != nil {
			return "CREATE TABLE .. PARTITION OF", append(tables[:1], slices.DeleteFunc(tables[1:], func(oid uint32) bool { // A default partition takes fewer rows now.
				return !plans.DemandsMore(p.Catalog.RelationByOID(oid), p.Catalog, p.NewCatalog)
			})...)
		}
	}
	for _, oid := range p.Changes {
		if was := p.Catalog.RelationByOID(oid); was != nil && p.NewCatalog != nil && p.NewCatalog.RelationByOID(oid) == nil {
			tables = append(tables, oid)
		}
	}
	return "DROP TABLE", tables
}
