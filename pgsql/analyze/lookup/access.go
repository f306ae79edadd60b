package lookup

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Authority collects the privileges that a statement needs. They are checked when it is planned, and the
// plan depends on catalog.AuthorityRelation. The first superuser needs none, and stays one.
type Authority struct {
	Checker  uint32   // the owner of the view whose text is read; 0 is the current role
	Policed  []uint32 // tables whose policies are being read
	Accesses []*tree.Access
	denied   *pgerr.Error
}

// Restricted tells whether the current role may lack privileges.
func (l *Names) Restricted() bool {
	return l.Options.Role != 0 && l.Options.Role != catalog.BootstrapUserOID
}

// AsksAuthority tells whether the plan depends on anybody's.
func (l *Names) AsksAuthority() bool {
	return l.Restricted() || slices.ContainsFunc(l.Accesses, func(a *tree.Access) bool { return a.Role != catalog.BootstrapUserOID })
}

// Role returns the current one.
func (l *Names) Role() *catalog.Role {
	return l.Catalog.Attributes(cmp.Or(l.Options.Role, catalog.BootstrapUserOID))
}

// AsRole runs f with another current role.
func (l *Names) AsRole(role uint32, f func()) {
	before := l.Options.Role
	l.Options.Role = role
	f()
	l.Options.Role = before
}

// CheckAs has the rest of the present text read with the privileges of a role; 0 is the current one.
func (l *Names) CheckAs(role uint32) { l.Checker = role }

// InPolicy runs f, which reads a policy of a table with the privileges of a role.
func (l *Names) InPolicy(table, role uint32, f func()) {
	checker, policed := l.Checker, l.Policed
	l.Checker, l.Policed = role, append(slices.Clip(policed), table)
	f()
	l.Checker, l.Policed = checker, policed
}

// Access begins one to a relation.
func (l *Names) Access(r *catalog.Relation) *tree.Access {
	role := cmp.Or(l.Checker, l.Options.Role)
	if l.Options.Role == 0 || l.Options.Defines {
		return nil
	}
	l.Accesses = append(l.Accesses, &tree.Access{Relation: r, Role: role, Needs: map[acl.Rights][]int16{}})
	return l.Accesses[len(l.Accesses)-1]
}

// Lacks tells whether the current role has none of some privileges on an object.
func (l *Names) Lacks(one acl.Rights, class, oid uint32) *pgerr.Error {
	if !l.Restricted() {
		return nil
	}
	if o := l.Catalog.Object(class, oid); o != nil && l.Catalog.Rights(l.Options.Role, o)&one == 0 {
		if f := l.Catalog.Function(oid); class == catalog.PgProcOID && f != nil && f.Aggregation != nil {
			o.Word = "aggregate"
		}
		return o.Denied()
	}
	return nil
}

// Require raises what Lacks tells.
func (l *Names) Require(one acl.Rights, class, oid uint32) {
	if err := l.Lacks(one, class, oid); err != nil {
		l.Fail(-1, err)
	}
}

// enterSchema is for a name that a client has written. For a text of the catalog, that was checked when it was made.
func (l *Names) enterSchema(name string, pos int) {
	if s := l.Catalog.SchemaNamed(l.Options.SearchPath, name); s != nil && !l.stored() && l.Options.Body == nil {
		if err := l.Lacks(acl.Usage, catalog.PgNamespaceOID, s.OID); err != nil {
			l.Fail(pos, err)
		}
	}
}

// Usable returns the schemas of a search path in which the current role finds anything.
func (l *Names) Usable(path []string) []string {
	if !l.Restricted() {
		return path
	}
	return l.Catalog.Usable(l.Options.Role, path)
}

func (l *Names) whenRun(one acl.Rights, class, oid uint32) {
	if !l.Options.Defines {
		l.denied = cmp.Or(l.denied, l.Lacks(one, class, oid))
	}
}

// onSequences are the privileges of which functions need one.
var onSequences = map[string][2]string{
	"nextval": {"USAGE", "UPDATE"}, "setval": {"UPDATE", "UPDATE"}, "currval": {"USAGE", "SELECT"}, "pg_sequence_last_value": {"USAGE", "SELECT"},
}

// PermitCall sees to the privileges that a built-in function needs on its arguments, which it may replace.
func (l *Names) PermitCall(fn *builtin.Function, args []tree.Expr) {
	one, asks := onSequences[fn.Name]
	if !asks || !l.Restricted() || l.Options.Defines {
		return
	}
	if k, ok := args[0].(*tree.Const); ok {
		l.whenRun(acl.Named(one[0])|acl.Named(one[1]), catalog.PgClassOID, uint32(k.Val.Int64()))
		return
	}
	sql := fmt.Sprintf("permitted_sequence($1, %d, '%s,%s')", l.Options.Role, one[0], one[1])
	args[0] = &tree.Template{Base: tree.Typed(types.RegclassOID, -1, -1), SQL: sql, Checks: true, Args: []tree.Expr{args[0]}}
}

// Permit raises 42501 if a privilege that was noted is lacking.
func (l *Names) Permit() {
	for _, a := range l.Accesses {
		for right, columns := range a.Needs { // in any order: the error is the same
			if !l.Catalog.May(a.Role, a.Relation, right, columns) {
				l.Fail(-1, a.Relation.Object().Denied())
			}
		}
	}
	if l.denied != nil {
		l.Fail(-1, l.denied)
	}
}

// RoleOf resolves a role.
func (l *Names) RoleOf(spec ast.RoleSpec) *catalog.Role {
	switch spec.Kind {
	case ast.RoleCurrentRole, ast.RoleCurrentUser:
		spec.Name = l.Role().Name
	case ast.RoleSessionUser:
		spec.Name = l.Catalog.Attributes(cmp.Or(l.Options.SessionRole, l.Role().OID)).Name
	}
	r := l.Catalog.Role(spec.Name)
	if r == nil {
		l.Failf(-1, pgerr.UndefinedObject, "role \"%s\" does not exist", spec.Name)
	}
	return r
}

// NeedLevel refuses what the catalogs of the database's level cannot describe. instead says what else the user can do.
func (l *Names) NeedLevel(item level.Level, pos int, what, instead string) {
	if !l.Catalog.Level.Has(item) {
		l.Fail(pos, ErrLevel(l.Catalog.Current(), item, what, instead))
	}
}

// ErrLevel is the error for what needs a higher level of a database.
func ErrLevel(d *catalog.Database, item level.Level, what, instead string) *pgerr.Error {
	return pgerr.Unsupported("%s not supported at level %s", what, level.V15).
		WithHint("%s Or raise the level: ALTER DATABASE %s SET %s = %s.", instead, catalog.QuoteIdent(d.Name), level.Setting, item)
}
