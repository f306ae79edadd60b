package analyze

import (
	"cmp"
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file puts the policies of tables into statements.
// https://www.postgresql.org/docs/15/sql-createpolicy.html, "Policies Applied by Command Type"

// The commands of policies.
const (
	PolicySelect = 'r'
	PolicyInsert = 'a'
	PolicyUpdate = 'w'
	PolicyDelete = 'd'
)

// Guard is the policies of one entry of a statement.
type Guard struct {
	*Analyzer
	entry *tree.Entry
	// analyze reads a stored condition in which the entry has a name.
	analyze func(text, name string, condition ast.Expr) tree.Expr
}

// Binds tells whether there are any to respect.
func (g Guard) Binds() bool {
	a := g.entry.Access
	if a == nil || !g.names.Catalog.Binds(a.Relation, a.Role) {
		return false
	}
	if g.names.Options.NoRowSecurity {
		e := pgerr.New(pgerr.InsufficientPrivilege, "query would be affected by row-level security policy for table \"%s\"", a.Relation.Name)
		if g.names.Catalog.ActsAs(a.Role, a.Relation.Owner) {
			e.Hint = "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY."
		}
		g.fail(-1, e)
	}
	return true
}

// Using is what the rows meet that exist for a command, and for SELECT where it reads them; nil for all.
func (g Guard) Using(command byte, reads bool) (all tree.Expr) {
	for _, k := range g.found(command, reads, "") {
		all = tree.Behind(all, k.Condition)
	}
	return all
}

// found is the same as checks of old rows, which messages call so.
func (g Guard) found(command byte, reads bool, row string) []tree.ViewCheck {
	checks := g.checks(command, false, reads)
	for i := range checks {
		checks[i].Found = row
	}
	return checks
}

// newRows is what new rows have to meet.
func (g Guard) newRows(command byte, reads bool) []tree.ViewCheck {
	return g.checks(command, true, reads)
}

// checks are one for the permissive policies, and one for each restrictive.
func (g Guard) checks(command byte, fresh, reads bool) []tree.ViewCheck {
	if !g.Binds() {
		return nil
	}
	table, roles := g.entry.Relation, append(g.names.Catalog.Inherited(g.entry.Access.Role), acl.Public)
	checks, either := []tree.ViewCheck{{Table: table.Name, Condition: tree.NewInt(0, types.BoolOID)}}, []tree.Expr{}
	for _, r := range g.names.Catalog.Policies(table.OID) {
		p, which := r.Policy, 0
		if fresh && p.Has[1] {
			which = 1
		}
		switch {
		case p.Command != command && p.Command != '*', !p.Has[which], !slices.ContainsFunc(p.Roles, func(role uint32) bool { return slices.Contains(roles, role) }):
		case p.Permissive:
			either = append(either, g.condition(r, which))
		default:
			checks = append(checks, tree.ViewCheck{Table: table.Name, Policy: r.Name, Condition: g.condition(r, which)})
		}
	}
	if len(either) == 1 {
		checks[0].Condition = either[0]
	} else if len(either) > 1 {
		checks[0].Condition = &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: either}
	}
	if reads {
		checks = append(checks, g.checks(PolicySelect, false, false)...)
	}
	return checks
}

// condition analyzes one of a policy's two. It needs no privileges on its own table.
func (g Guard) condition(policy *catalog.Relation, which int) tree.Expr {
	stmts, err := parse.Parse(policy.View.SQL)
	g.names.Check(-1, err)
	sel, table := stmts[0].Stmt.(*ast.SelectStmt), g.entry.Relation
	if slices.Contains(g.names.Policed, table.OID) && len(deparse.QueryRelations(sel)) > 1 {
		g.failf(-1, pgerr.InvalidObjectDefinition, "infinite recursion detected in policy for relation \"%s\"", table.Name)
	}
	access, columns := g.entry.Access, slices.Clone(g.entry.Columns)
	for i, c := range table.LiveColumns() {
		g.entry.Columns[i].Name = c.Name
	} // an alias may have given them others
	var x tree.Expr
	g.entry.Access = nil
	g.names.InPolicy(table.OID, access.Role, func() {
		x = g.analyze(policy.View.SQL, cmp.Or(sel.From[0].(*ast.RangeVar).Alias, &ast.Alias{Name: table.Name}).Name, sel.Targets[which].Value)
	})
	g.entry.Access = access
	copy(g.entry.Columns, columns)
	return x
}
