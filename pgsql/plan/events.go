package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
)

// noteEvents gives a change of the schema what event triggers need of it.
func (a planner) noteEvents(st *Statement) {
	change, tag := st.change, st.Tag
	switch s := st.Node.(type) {
	case *ast.CreateTableAsStmt:
		tag = createAsTag(s)
	case *ast.SelectStmt:
		tag = "SELECT INTO"
	}
	if st.change = nil; change == nil || !ddl.FiresEvents(st.Node, tag) {
		return
	}
	if st.EventTag = tag; a.names.Catalog.Entities(catalog.PgEventTriggerOID) != nil {
		st.Events = change.Events(a.names, st.Node, tag)
	}
}
