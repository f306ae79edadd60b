package replay

import (
	"errors"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// ErrUnsound is within the error of Check for what SQLite finds.
var ErrUnsound = errors.New("SQLite says")

// Check has SQLite go over all pages that conn sees, and compares all indexes with their tables. SQLite's integrity_check cannot do that, since its
// definitions have no expressions. Sorts go on in space.
func Check(conn *sqlite.Conn, env *builtin.Env, space *spill.Space) error {
	// The definitions of earlier formats have checks, which rows may violate.
	if err := conn.Exec("PRAGMA ignore_check_constraints = ON"); err != nil {
		return err
	}
	if says, err := conn.QueryText("PRAGMA quick_check(1)"); err != nil {
		return err
	} else if says != "ok" {
		return fmt.Errorf("%w %q", ErrUnsound, says)
	}
	cat, err := LoadCatalog(conn, nil)
	if err != nil {
		return err
	}
	Equip(env, cat)
	conn.SpillTo(space)
	defer conn.SpillTo(nil)
	for _, r := range cat.Relations() {
		if !r.Stored() || len(r.Indexes) == 0 {
			continue
		}
		if err := CheckTable(conn, env, cat, r); err != nil {
			return err
		}
	}
	return nil
}

// CheckTable compares the indexes of one table, with an env that is equipped. It passes over the indexes that conn does not have.
func CheckTable(conn *sqlite.Conn, env *builtin.Env, cat *catalog.Catalog, r *catalog.Relation) error {
	table, err := plan.Describe(cat, r)
	if err != nil {
		return err
	}
	trees, err := conn.BeginReading()
	if err != nil {
		return err
	}
	defer trees.End(nil)
	table.Indexes = slices.DeleteFunc(table.Indexes, func(i *descriptor.Index) bool { return !trees.Has(i.Tree) })
	return table.Check(trees, env)
}
