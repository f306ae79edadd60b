package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// From level 18 on, a column of a partition is an identity column exactly where that of its partitioned table is. It owns no sequence
// (catalog.IdentitySequence).

func (d *Planner) checkIdentityType(c *catalog.Column) {
	if !types.IsInteger(c.Type) {
		d.failf(-1, pgerr.InvalidParameterValue, "identity column type must be smallint, integer, or bigint")
	}
}

// identityActions has for each action on an identity what its errors say that it cannot do.
var identityActions = map[ast.AlterTableKind]string{
	ast.ATAddIdentity: "add identity to a column", ast.ATSetIdentity: "change identity column", ast.ATDropIdentity: "drop identity from a column",
}

// alterIdentity is ADD, SET and DROP IDENTITY.
func (d *Planner) alterIdentity(r *catalog.Relation, cmd *ast.AlterTableCmd, only bool) {
	switch c := r.Column(cmd.Name); {
	case !d.has(level.Inheritance):
	case only && r.Key != nil:
		d.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "cannot %s of only the partitioned table", identityActions[cmd.Kind]).WithHint(notOnly))
	case r.Bound != nil && (c == nil || c.Identity == 0 || c.OwnedSequence == 0): // it may have got one of its own at level 15
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot %s of a partition", identityActions[cmd.Kind])
	}
	d.alter(r.OID).command(cmd)
	d.passIdentities(r)
}

// passIdentities has the partitions of a table follow its identity columns.
func (d *Planner) passIdentities(r *catalog.Relation) {
	if !d.has(level.Inheritance) {
		return
	}
	for _, partition := range d.partitions(r) {
		d.shareIdentities(partition, r)
	}
}

// shareIdentities has a partition and its own partitions follow the identity columns of its table.
func (d *Planner) shareIdentities(r, parent *catalog.Relation) {
	if !d.has(level.Inheritance) {
		return
	}
	for _, c := range r.LiveColumns() {
		if c.Identity == 0 || c.OwnedSequence == 0 {
			c.Identity = parent.Column(c.Name).Identity
		}
	}
	d.passIdentities(r)
}

// unshareIdentities takes them from a partition that is detached.
func (d *Planner) unshareIdentities(r *catalog.Relation) {
	for _, c := range r.Columns {
		if c.OwnedSequence == 0 {
			c.Identity = 0
		}
	}
	d.passIdentities(r)
}

// checkNoIdentity refuses to attach a table that has an identity column.
func (d *Planner) checkNoIdentity(r *catalog.Relation) {
	for _, c := range r.LiveColumns() {
		if c.Identity != 0 && d.has(level.Inheritance) {
			d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "table \"%s\" being attached contains an identity column \"%s\"", r.Name, c.Name).
				WithDetail("The new partition may not contain an identity column."))
		}
	}
}
