package catalog

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// PgAmOID is the class of access methods.
const PgAmOID uint32 = 2601

// TableMethod is a row of pg_am that CREATE ACCESS METHOD has made. Its handler is that of heap, so it stores rows in the same way.
// https://www.postgresql.org/docs/15/catalog-pg-am.html
type TableMethod struct{ Handler uint32 }

// TableMethodNamed returns the table access method with a name, which is nil for heap.
func (c *Catalog) TableMethodNamed(name string) (*Entity, *pgerr.Error) {
	switch x := c.Rival(&Entity{Class: PgAmOID, Name: name}); {
	case x != nil || name == "heap":
		return x, nil
	case c.HasAccessMethod(name):
		return nil, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "access method \"%s\" is not of type TABLE", name)
	}
	return nil, pgerr.New(pgerr.UndefinedObject, "access method \"%s\" does not exist", name)
}

// Needs implements Definition.
func (*TableMethod) Needs() []Named { return nil }

func (*TableMethod) describe(_ *Printer, x *Entity) string { return x.Name }

var pgAm = newTable("pg_am", `oid* amname amhandler amtype`)

func (m *TableMethod) row(w *rowWriter, x *Entity) {
	w.add(pgAm, cells{"oid": number(x.OID), "amname": text(x.Name), "amhandler": number(m.Handler), "amtype": char('t')})
}

func readTableMethod(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Definition: &TableMethod{oidOf(v[2])}}
}
