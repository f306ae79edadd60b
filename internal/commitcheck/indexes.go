package commitcheck

import (
	"fmt"

	"polyreme/pgsql/catalog"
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
		return fmt.Errorf("an index differs from table %s: %w", r.Name, err)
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

// checkTrees has SQLite compute the key of each row for each b-tree of a table, and count the entries.
func (c *indexChecker) checkTrees(r *catalog.Relation) error {
	conn := c.space.Conn
	if err := conn.Exec("PRAGMA ignore_check_constraints = ON"); err != nil { // Rows may violate a CHECK that is NOT VALID.
		return err
	}
	defer conn.Exec("PRAGMA ignore_check_constraints = OFF")
	says, err := conn.QueryText("PRAGMA integrity_check(" + r.Physical + ")")
	if err == nil && says != "ok" {
		return fmt.Errorf("SQLite says %q", says)
	}
	return err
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
