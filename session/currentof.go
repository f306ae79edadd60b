package session

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// WHERE CURRENT OF: a cursor over plain rows of tables has two more columns than its client sees for
// each of them, tableoid and ctid.

// tracked are the tables whose rows a cursor knows: those that its query names once, and not in a sub-query.
type tracked []uint32

// track returns the plan of a cursor's query with those columns, if it can have them.
func (s *Session) track(ctx context.Context, p *plans.Plan) (*plans.Plan, tracked) {
	q, ok := p.Raw.Stmt.(*ast.SelectStmt)
	if !ok || q.Op != ast.SetOpNone || q.Distinct || len(q.DistinctOn)+len(q.GroupBy) > 0 {
		return p, nil
	}
	wider, raw := *q, p.Raw
	tables, names := s.trackable(p)
	for _, name := range names {
		for _, column := range []string{"tableoid", "ctid"} {
			wider.Targets = append(slices.Clip(wider.Targets), ast.ResTarget{At: ast.NoPos, Value: &ast.ColumnRef{At: ast.NoPos, Names: []string{name, column}}})
		}
	}
	// SERIALIZABLE compares what a query gives, and new rows may get another ctid at COMMIT.
	if tx := s.client.Tx(); len(tables) == 0 || tx == nil || tx.Isolation == ast.Serializable && len(q.Locking) == 0 {
		return p, nil
	}
	raw.Stmt = &wider
	next, err := s.client.Plan(ctx, raw, p.Text, p.Parameters(), p.Catalog, p.Literals)
	if err != nil || len(next.Params) != len(p.Params) { // as with aggregates
		return p, nil
	}
	return next, tables
}

// trackable returns the tables in FROM of a query as its plan knows them, and their names there.
func (s *Session) trackable(p *plans.Plan) (tables tracked, names []string) {
	for from := slices.Clone(p.Raw.Stmt.(*ast.SelectStmt).From); len(from) > 0; from = from[1:] {
		switch item := from[0].(type) {
		case *ast.JoinExpr:
			from = append(from, item.Left, item.Right)
		case *ast.RangeVar:
			if r, _ := s.resolve(p.Catalog, item); r != nil && r.Kind == catalog.KindTable && !r.System {
				name := item.Name
				if item.Alias != nil {
					name = item.Alias.Name
				}
				tables, names = append(tables, r.OID), append(names, name)
			}
		}
	}
	return tables, names
}

// locate notes the state in which a row has just been read. Others may move that row afterwards.
func (c *cursor) locate(from txn.Rows) {
	if q, runs := from.(*resultset.Query); runs && len(c.tables) > 0 && !c.plan.LocksRows() {
		c.state = q.Index
	}
}

// currentOf takes a cursor, the table that a statement names, and that or a descendant of it. It gives the
// ctid of the cursor's row if it is in the latter.
func (f *functions) currentOf(args []types.Value) (none types.Value, err error) {
	name := string(args[0].Bytes)
	c := f.cursors[name]
	if c == nil {
		return none, pgerr.New(pgerr.InvalidCursorName, "cursor \"%s\" does not exist", name)
	} else if !c.open {
		return none, pgerr.New(pgerr.InvalidCursorState, "cursor \"%s\" is held from a previous transaction", name)
	}
	has := func(table uint32) bool {
		return slices.ContainsFunc(c.plan.Catalog.Family(c.plan.Catalog.RelationByOID(table)), func(r *catalog.Relation) bool { return int64(r.OID) == args[1].Int64() })
	}
	refuse := func(why string) error {
		table := f.client.ValueEnv(c.plan.Catalog).RegOut(types.RegclassOID, args[1].Int64())
		return pgerr.New(pgerr.InvalidCursorState, "cursor \"%s\" %s table \"%s\"", name, why, table)
	}
	n := slices.IndexFunc(c.tables, has)
	if locks := c.plan.Locks; len(locks) > 0 && !slices.ContainsFunc(locks, func(l tree.RowLock) bool { return has(l.Relation) }) {
		return none, refuse("does not have a FOR UPDATE/SHARE reference to")
	} else if n < 0 || slices.ContainsFunc(c.tables[n+1:], has) {
		return none, refuse("is not a simply updatable scan of")
	} else if c.at < 1 || c.at > c.rows.count {
		return none, pgerr.New(pgerr.InvalidCursorState, "cursor \"%s\" is not positioned on a row", name)
	}
	row, err := c.row(c.at)
	if err != nil {
		return none, err
	}
	if pair := row[len(c.plan.Result)+2*n:]; pair[0].Identical(args[2]) && !pair[1].IsNull() {
		if rowid, there := c.tx.RowNow(uint32(args[2].Int64()), pair[1].Int64(), c.state); there {
			return types.IntValue(rowid), nil
		}
	}
	return none, nil
}
