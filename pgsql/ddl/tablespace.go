package ddl

import (
	"math"
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// The tablespaces of relations. They have no effect, and are chosen and checked as in PostgreSQL so that dumps have them.

// Tablespace returns the one of a name.
func (d *Planner) Tablespace(name string) *catalog.Tablespace {
	t := d.names.Catalog.Tablespace(name)
	if t == nil {
		d.failf(-1, pgerr.UndefinedObject, "tablespace \"%s\" does not exist", name)
	}
	return t
}

// intoTablespace returns reltablespace for a relation that is put into one.
func (d *Planner) intoTablespace(t *catalog.Tablespace) uint32 {
	if t.OID == d.names.Catalog.Current().DefaultTablespace() {
		return 0
	}
	if d.names.Require(acl.Create, catalog.PgTablespaceOID, t.OID); t.OID == catalog.GlobalTablespaceOID {
		d.failf(-1, pgerr.InvalidParameterValue, "only shared relations can be placed in pg_global tablespace")
	}
	return t.OID
}

// chooseTablespace returns reltablespace for a new table, or an index of one: the one that the statement names, else
// the one that it has from another relation, else default_tablespace.
func (d *Planner) chooseTablespace(table *catalog.Relation, name string, inherited uint32) uint32 {
	t := d.names.Catalog.TablespaceByOID(inherited)
	if name != "" {
		t = d.Tablespace(name)
	} else if show := d.names.Options.Setting; t == nil && show != nil && !table.IsTemporary() {
		name, _ = show("default_tablespace")
		t = d.names.Catalog.Tablespace(name)
	}
	if t == nil {
		return 0
	}
	oid := d.intoTablespace(t)
	if oid == 0 && table.Key != nil {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot specify default tablespace for partitioned relations")
	}
	return oid
}

// placeTable gives a new table its tablespace.
func (d *Planner) placeTable(r *catalog.Relation, name string) {
	var inherited uint32
	if r.Foreign != nil {
		return
	} else if r.Bound != nil {
		inherited = d.Edit.Peek(r.Parents[0]).Tablespace
	}
	r.Tablespace = d.chooseTablespace(r, name, inherited)
}

// setTablespace puts a table, a materialized view or an index into one.
func (d *Planner) setTablespace(r *catalog.Relation, name string) {
	oid := d.intoTablespace(d.Tablespace(name))
	if oid != r.Tablespace {
		d.renumber(r.OID)
	}
	if r.Index != nil {
		_, index := d.Edit.Index(r.OID)
		index.Tablespace = oid
	} else {
		d.Edit.Relation(r.OID).Tablespace = oid
	}
}

// MoveAll plans ALTER … ALL IN TABLESPACE.
func (d *Planner) MoveAll(s *ast.AlterTableMoveAllStmt) *Change {
	from, to := d.Tablespace(s.Tablespace), d.Tablespace(s.NewTablespace)
	if from.OID == catalog.GlobalTablespaceOID || to.OID == catalog.GlobalTablespaceOID {
		d.failf(-1, pgerr.InvalidParameterValue, "cannot move relations in to or out of pg_global tablespace")
	}
	var owners []uint32
	for _, spec := range s.Roles {
		owners = append(owners, d.names.RoleOf(spec).OID)
	}
	if d.intoTablespace(to); from == to {
		return d.Nothing()
	}
	d.names.UseWholeSchema()
	moved := slices.DeleteFunc(d.names.Catalog.InTablespace(from.OID), func(r *catalog.Relation) bool {
		return kindWord(r) != relationWords[s.Object] || r.IsTemporary() || owners != nil && !slices.Contains(owners, r.Owner)
	})
	for _, r := range moved {
		if !d.names.Catalog.ActsAs(d.names.Role().OID, r.Owner) {
			d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of %s %s", r.Word(), r.Name)
		}
		d.setTablespace(r, to.Name)
	}
	if len(moved) == 0 {
		d.names.Notice(pgerr.NoDataFound, "no matching relations in tablespace \"%s\" found", from.Name)
	}
	return d.Finish()
}

var tablespaceOptionTypes = map[string]storageOption{
	"effective_io_concurrency":   integerOption(0, 1000),
	"maintenance_io_concurrency": integerOption(0, 1000),
	"random_page_cost":           {real: true, most: math.MaxFloat64},
	"seq_page_cost":              {real: true, most: math.MaxFloat64},
}

// TablespaceOptions returns those of a tablespace after SET (…) or RESET (…).
func (d *Planner) TablespaceOptions(old []string, c *ast.AlterTableCmd) []string {
	return d.changedOptions(old, c, func(list []ast.DefElem) []string { return d.optionsOf(tablespaceOptionTypes, list) })
}
