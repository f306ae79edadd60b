package commitcheck

import (
	"fmt"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
	"polyreme/txn/plans"
)

// indexChecker compares indexes with their tables, in a workspace that is thrown away afterwards.
type indexChecker struct {
	space   *sqlfsm.Workspace
	catalog *catalog.Catalog
}

func newIndexChecker(space *sqlfsm.Workspace, cat *catalog.Catalog) *indexChecker {
	space.Env.Catalog = replay.Catalog(space.Env, func() *catalog.Catalog { return cat }) // The keys of indexes may call functions.
	return &indexChecker{space, cat}
}

// check compares all indexes of a table.
func (c *indexChecker) check(r *catalog.Relation) error {
	if len(r.Indexes) == 0 {
		return nil
	}
	if err := c.checkTrees(r); err != nil {
		return err
	}
	for _, i := range r.Indexes {
		if !i.Inverted || i.Physical == "" {
			continue
		}
		if err := c.checkInverted(r, i); err != nil {
			return fmt.Errorf("index %s differs from table %s: %w", c.catalog.RelationByOID(i.OID).Name, r.Name, err)
		}
	}
	return nil
}

// checkTrees compares the b-trees of a table with the keys that Go computes.
func (c *indexChecker) checkTrees(r *catalog.Relation) error {
	table, err := plan.Describe(c.catalog, r)
	if err != nil {
		return err
	}
	trees, err := c.space.Conn.BeginReading()
	if err != nil {
		return err
	}
	defer trees.End(nil)
	table.Indexes = slices.DeleteFunc(table.Indexes, func(i *descriptor.Index) bool { return !trees.Has(i.Tree) }) // Others may have dropped one since.
	return table.Check(trees, c.space.Env)
}

// checkInverted builds a GIN, GiST or vector index anew, as far as it is filled, and compares the two.
func (c *indexChecker) checkInverted(r *catalog.Relation, i *catalog.Index) error {
	conn := c.space.Conn
	// While an index is not filled, its row with the key x'00' has the first rowid that it lacks (ddl.Inversion).
	content := "SELECT 0, 0, k, b, p FROM " + i.Physical + " WHERE k <> x'00'"
	stored, err := readRows(conn, content)
	if err != nil {
		return err
	}
	filled, err := conn.QueryInt64("SELECT count(*) FROM " + r.Physical + " WHERE (rowid >= (SELECT b FROM " + i.Physical + " WHERE k = x'00')) IS NOT TRUE")
	if err != nil {
		return err
	}
	fill, err := plan.FillIndex(c.catalog, i, filled)
	if err != nil {
		return err
	}
	empty := []raftlog.Operation{
		{Kind: raftlog.OpExec, SQL: "DELETE FROM " + i.Physical},
		{Kind: raftlog.OpExec, SQL: "INSERT INTO " + i.Physical + " SELECT x'00', rowid, NULL FROM " + r.Physical + " ORDER BY rowid LIMIT 1"},
	}
	for _, op := range plans.AppendOperations(empty, fill, nil, 0) {
		if _, err := c.space.Run(&op); err != nil {
			return err
		}
	}
	built, err := readRows(conn, content)
	if missing, surplus := differ(built, stored); err == nil && missing+surplus != "" {
		return fmt.Errorf("it lacks %q, and has %q too much", missing, surplus)
	}
	return err
}
