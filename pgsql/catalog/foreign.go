package catalog

import (
	"cmp"
	"maps"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Foreign data. No wrapper has a handler, so these objects only describe: nothing reads or writes their data.
// https://www.postgresql.org/docs/15/ddl-foreign-data.html

// Their classes.
const (
	PgForeignDataWrapperOID uint32 = 2328
	PgForeignServerOID      uint32 = 1417
	PgUserMappingOID        uint32 = 1418
)

// kindForeign is relkind of a table with Foreign.
const kindForeign byte = 'f'

// Wrapper is the definition of a foreign-data wrapper. Options are name=value, here and below.
type Wrapper struct {
	Validator uint32
	Options   []string
}

// Server is that of a foreign server.
type Server struct {
	Wrapper       uint32
	Type, Version string
	Options       []string
}

// UserMapping is that of a user mapping. Its user is the owner of its entity, 0 for PUBLIC.
type UserMapping struct {
	Server  uint32
	Options []string
}

// Foreign is what a foreign table has more than another. SQLite has a table for it that stays empty.
type Foreign struct {
	Server  uint32
	Options []string
	Columns map[int16][]string // the options of those that have any
}

// WithColumn returns it with other options for a column.
func (f Foreign) WithColumn(num int16, options []string) *Foreign {
	columns := map[int16][]string{}
	maps.Copy(columns, f.Columns)
	if columns[num] = options; len(options) == 0 {
		delete(columns, num)
	}
	if f.Columns = columns; len(columns) == 0 {
		f.Columns = nil
	}
	return &f
}

// WrapperOf returns the foreign-data wrapper of a server.
func (c *Catalog) WrapperOf(server uint32) *Entity {
	return c.Entity(c.Entity(server).Definition.(*Server).Wrapper)
}

// NoHandler is the error of whoever wants the data of a server.
func (c *Catalog) NoHandler(server uint32) *pgerr.Error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "foreign-data wrapper \"%s\" has no handler", c.WrapperOf(server).Name)
}

// PairName is the name of an entity that two objects tell from all others.
func PairName(a, b uint32) string { return oidText(a) + " " + oidText(b) }

var (
	pgForeignDataWrapper = newTable("pg_foreign_data_wrapper", `oid* fdwname fdwowner fdwhandler fdwvalidator fdwacl fdwoptions`)
	pgForeignServer      = newTable("pg_foreign_server", `oid* srvname srvowner srvfdw srvtype srvversion srvacl srvoptions`)
	pgUserMapping        = newTable("pg_user_mapping", `oid* umuser umserver umoptions`)
	pgForeignTable       = newTable("pg_foreign_table", `ftrelid* ftserver ftoptions`)
)

// Needs implements Definition.
func (*Wrapper) Needs() []Named { return nil }

func (f *Wrapper) row(w *rowWriter, x *Entity) {
	w.add(pgForeignDataWrapper, cells{
		"oid": number(x.OID), "fdwname": text(x.Name), "fdwowner": number(x.Owner), "fdwhandler": zero, "fdwvalidator": number(f.Validator),
		"fdwoptions": textArray(f.Options),
	})
}

func readWrapper(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Owner: oidOf(v[2]), Definition: &Wrapper{oidOf(v[4]), textsOf(v[6])}}
}

func (*Wrapper) describe(_ *Printer, x *Entity) string { return x.Name }

// Needs implements Definition.
func (s *Server) Needs() []Named { return []Named{{PgForeignDataWrapperOID, s.Wrapper}} }

func (s *Server) row(w *rowWriter, x *Entity) {
	w.add(pgForeignServer, cells{
		"oid": number(x.OID), "srvname": text(x.Name), "srvowner": number(x.Owner), "srvfdw": number(s.Wrapper), "srvtype": expr(s.Type),
		"srvversion": expr(s.Version), "srvoptions": textArray(s.Options),
	})
}

func readServer(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Owner: oidOf(v[2]), Definition: &Server{oidOf(v[3]), stringOf(v[4]), stringOf(v[5]), textsOf(v[7])}}
}

func (*Server) describe(_ *Printer, x *Entity) string { return x.Name }

// Needs implements Definition.
func (m *UserMapping) Needs() []Named { return []Named{{PgForeignServerOID, m.Server}} }

func (m *UserMapping) row(w *rowWriter, x *Entity) {
	w.add(pgUserMapping, cells{"oid": number(x.OID), "umuser": number(x.Owner), "umserver": number(m.Server), "umoptions": textArray(m.Options)})
}

func readUserMapping(v []types.Value) *Entity {
	return &Entity{Name: PairName(oidOf(v[1]), oidOf(v[2])), Owner: oidOf(v[1]), Definition: &UserMapping{oidOf(v[2]), textsOf(v[3])}}
}

func (m *UserMapping) describe(p *Printer, x *Entity) string {
	return "for " + p.Catalog.MappedUser(x.Owner) + " on server " + p.Catalog.Entity(m.Server).Name
}

// MappedUser is what messages call the user of a mapping.
func (c *Catalog) MappedUser(oid uint32) string { return cmp.Or(c.Attributes(oid).Name, "public") }

func (w *rowWriter) foreignTable(r *Relation) {
	w.add(pgForeignTable, cells{"ftrelid": number(r.OID), "ftserver": number(r.Foreign.Server), "ftoptions": textArray(r.Foreign.Options)})
	w.depend(PgClassOID, r.OID, 0, PgForeignServerOID, r.Foreign.Server, 0, 'n')
}

func (l *loader) readForeignTables() error {
	if !slices.ContainsFunc(slices.Collect(maps.Values(l.relations)), func(r *Relation) bool { return r != nil && r.Foreign != nil }) {
		return nil
	}
	return l.changed("ftrelid, ftserver, ftoptions", "pg_foreign_table ON ftrelid = relation", func(v []types.Value) error {
		f := l.relations[oidOf(v[0])].Foreign
		f.Server, f.Options = oidOf(v[1]), textsOf(v[2])
		return nil
	})
}
