package analyze

import (
	"fmt"
	"strings"

	"polyreme/pgsql/catalog"
)

// memberships is pg_auth_members of level 18 as a view. Its stored rows lack the options (catalog.Member), so the view lists the
// grants that the statement's catalog has. Their OIDs only number them.
func (a *Analyzer) memberships(table *catalog.Relation) *catalog.Relation {
	a.names.UseWholeSchema()
	rows := []string{"(0, 0, 0, 0, false, false, false)"} // VALUES cannot be empty
	for i, m := range a.names.Catalog.Members {
		rows = append(rows, fmt.Sprintf("(%d, %d, %d, %d, %t, %t, %t)",
			int(catalog.FirstUserOID)+i, m.Role, m.Member, m.Grantor, m.Admin, a.names.Catalog.Inherits(m), !m.NoSet))
	}
	view := *table
	view.Kind, view.View = catalog.KindView, &catalog.View{SQL: "SELECT id::oid, role::oid, member::oid, grantor::oid, admin, inherits, sets FROM (VALUES " +
		strings.Join(rows, ", ") + ") m(id, role, member, grantor, admin, inherits, sets) WHERE id <> 0"}
	return &view
}
