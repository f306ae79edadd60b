package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A virtual generated column is computed when it is read (docs/decisions/0129). SQLite's table has a column for it, which is NULL in all
// rows, so no change of its definition touches a row. This file also refuses what PostgreSQL refuses for such a column.

// declareGenerated makes a column a generated one, whose expression follows.
func (d *Planner) declareGenerated(c *catalog.Column, def *ast.Constraint) {
	if c.Generated = 's'; def.Virtual {
		d.names.NeedLevel(level.Definitions, def.Pos(), "virtual generated columns are", "Write STORED after the expression.")
		c.Generated = catalog.Virtual
		d.checkVirtualType(c)
	}
}

// checkVirtualExpr refuses functions and types of users in the expression of a virtual column.
func (d *Planner) checkVirtualExpr(x tree.Expr) {
	refuse := func(pos int, what string) {
		d.fail(pos, pgerr.New(pgerr.FeatureNotSupported, "generation expression uses user-defined %s", what).
			WithDetail("Virtual generated columns that make use of user-defined %ss are not yet supported.", what))
	}
	tree.Walk(x, func(x tree.Expr) bool {
		if call, ok := x.(*tree.Call); ok && (call.Fn.Declared() || call.Fn.Extension != "") {
			refuse(x.Position(), "function")
		} else if isUserType(x.Type()) || tree.DomainOf(x) != 0 {
			refuse(x.Position(), "type")
		}
		return true
	})
}

func isUserType(oid types.OID) bool { return uint32(oid) >= catalog.FirstUserOID }

// checkVirtualColumns looks at the tables that the statement has changed.
func (d *Planner) checkVirtualColumns() {
	if !d.names.Catalog.Level.Has(level.Definitions) {
		return
	}
	for _, oid := range d.Edit.Changed() {
		r := d.Edit.Peek(oid)
		for i := 0; r != nil && i < len(r.Columns); i++ {
			if r.Columns[i].IsVirtual() {
				d.checkVirtualColumn(r, r.Columns[i])
			}
		}
	}
}

func (d *Planner) checkVirtualType(c *catalog.Column) {
	if c.Domain != 0 || d.names.Catalog.InnerDomains(c.Type, 0) != nil {
		d.failf(-1, pgerr.FeatureNotSupported, "virtual generated column \"%s\" cannot have a domain type", c.Name)
	} else if isUserType(c.Type) {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "virtual generated column \"%s\" cannot have a user-defined type", c.Name).
			WithDetail("Virtual generated columns that make use of user-defined types are not yet supported."))
	}
}

func (d *Planner) checkVirtualColumn(r *catalog.Relation, c *catalog.Column) {
	d.checkVirtualType(c)
	refuse := func(what string) {
		d.failf(-1, pgerr.FeatureNotSupported, "%s on virtual generated columns are not supported", what)
	}
	for _, i := range r.Indexes {
		switch {
		case d.names.Catalog.Index(i.OID) != nil || !(&alteration{Planner: d, r: r}).indexUses(i, c.Num):
		case i.IsPrimary():
			refuse("primary keys")
		case i.Constraint != 0:
			refuse("unique constraints")
		default:
			refuse("indexes")
		}
	}
	if slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool {
		return k.Kind == catalog.ForeignKey && slices.Contains(k.Columns, c.Num)
	}) {
		refuse("foreign key constraints")
	}
}

// errGeneratedKind is the error for a child's generated column of another kind than its parent's.
func errGeneratedKind(code string, parent, child *catalog.Column) *pgerr.Error {
	words := map[byte]string{'s': "STORED", catalog.Virtual: "VIRTUAL"}
	return pgerr.New(code, "column \"%s\" inherits from generated column of different kind", parent.Name).
		WithDetail("Parent column is %s, child column is %s.", words[parent.Generated], words[child.Generated])
}

// recheckVirtual defines a virtual column that is new or gives other values, and tests the rows against its constraints.
func (t *alteration) recheckVirtual(c *catalog.Column) {
	if t.define(); c.NotNull {
		t.requireValues(c)
	}
	for _, k := range t.r.Constraints {
		if k.Kind == catalog.Check && slices.Contains(k.Columns, c.Num) {
			t.enforce(k)
		}
	}
}

// setVirtualExpression is what follows from SET EXPRESSION of a virtual column.
func (t *alteration) setVirtualExpression(c *catalog.Column) {
	refuse := func(tables string) {
		t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "ALTER TABLE / SET EXPRESSION is not supported for virtual generated columns in tables %s", tables).
			WithDetail("Column \"%s\" of relation \"%s\" is a virtual generated column.", c.Name, t.r.Name))
	}
	if slices.ContainsFunc(t.r.Constraints, func(k *catalog.Constraint) bool { return k.Kind == catalog.Check }) {
		refuse("with check constraints")
	} else if len(t.names.Catalog.Published(t.r.OID)) > 0 {
		refuse("that are part of a publication")
	}
	t.recheckVirtual(c)
}

// retypeVirtual is ALTER COLUMN TYPE of a virtual column.
func (t *alteration) retypeVirtual(c *catalog.Column, oid types.OID, typmod int32, domain types.OID, collation []string) {
	if _, ok := t.analyzer.CoerceTo(t.storedValue(t.r, c.Default).x, oid, typmod, typeconv.Assignment, -1); !ok {
		t.failf(-1, pgerr.DatatypeMismatch, "generation expression for column \"%s\" cannot be cast automatically to type %s", c.Name, t.names.TypeText(oid))
	}
	c.Type, c.Typmod, c.Domain = oid, typmod, domain
	t.setCollation(c, domain, collation)
	t.checkVirtualType(c)
	t.recheckVirtual(c)
}
