package session

import (
	"cmp"
	"context"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// checkTablespaces refuses a value of default_tablespace or temp_tablespaces that names none.
func (s *Session) checkTablespaces(parameter, value string) error {
	names := []string{value}
	if parameter == "temp_tablespaces" {
		names = catalog.SplitNames(value)
	}
	for _, name := range names {
		if cat, _ := s.authority(); name == "" || cat.Tablespace(name) != nil {
			continue
		} else if cat, _ = s.currentAuthority(s.db.Open); cat.Tablespace(name) != nil {
			continue
		} else if parameter == "temp_tablespaces" {
			return errNoTablespace(name)
		}
		return pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"%s\": \"%s\"", parameter, name).WithDetail("Tablespace \"%s\" does not exist.", name)
	}
	return nil
}

func errNoTablespace(name string) error {
	return pgerr.New(pgerr.UndefinedObject, "tablespace \"%s\" does not exist", name)
}

// tablespaceSize is pg_tablespace_size. A database counts for its default tablespace as a whole.
func (f *functions) tablespaceSize(which types.Value) (none types.Value, err error) {
	cat, _ := (*Session)(f).authority()
	t := cmp.Or(cat.Tablespace(string(which.Bytes)), cat.TablespaceByOID(uint32(which.Int64())))
	if t == nil && which.Kind == types.Int {
		return none, nil
	} else if t == nil {
		return none, errNoTablespace(string(which.Bytes))
	}
	var bytes int64
	for _, d := range cat.Databases {
		if d.DefaultTablespace() == t.OID && cat.HasFile(d.OID) {
			bytes += f.manager.Machine.Size(d.File())
		}
	}
	return types.IntValue(bytes), nil
}

// tablespaceLocation is pg_tablespace_location.
func (f *functions) tablespaceLocation(oid types.Value) types.Value {
	cat, _ := (*Session)(f).authority()
	return types.TextValue(cmp.Or(cat.TablespaceByOID(uint32(oid.Int64())), &catalog.Tablespace{}).Location)
}

// listTablespaceDatabases is pg_tablespace_databases.
func (f *functions) listTablespaceDatabases(args []types.Value) (rows []builtin.Row, err error) {
	here, _ := (*Session)(f).authority()
	oid, using := uint32(args[0].Int64()), map[uint32]bool{}
	note := func(cat *catalog.Catalog) error {
		using[cat.Current().OID] = cat.InTablespace(oid) != nil
		return nil
	}
	err = cmp.Or(note(here), (*Session)(f).elsewhere(f.client.Running(), here, note))
	for _, d := range here.Databases {
		if using[d.OID] || d.DefaultTablespace() == oid {
			rows = append(rows, builtin.Row{"value": types.IntValue(int64(d.OID))})
		}
	}
	return rows, err
}

// mayUseTablespace tells why the session's role cannot put relations into one.
func (s *Session) mayUseTablespace(ctx context.Context, name string) error {
	cat, me := s.currentAuthority(ctx)
	t := cat.Tablespace(name)
	if t == nil {
		return errNoTablespace(name)
	}
	if o := cat.Object(catalog.PgTablespaceOID, t.OID); t.OID != cat.Current().DefaultTablespace() && cat.Rights(me, o)&acl.Create == 0 {
		return o.Denied()
	}
	return nil
}

// moveIndexes is the option TABLESPACE of REINDEX for a table: of all its indexes or, unless only is 0, of those below that one.
func (s *Session) moveIndexes(ctx context.Context, p *portal, r *catalog.Relation, only uint32, tablespace string) error {
	cat, _ := s.authority()
	for _, i := range r.Indexes {
		if !isBelow(cat, i, only) || r.Key != nil {
			continue
		} else if r.System {
			return pgerr.New(pgerr.FeatureNotSupported, "cannot move system relation \"%s\"", i.Name)
		}
		move := alterTable(cat.RelationByOID(i.OID), ast.AlterTableCmd{Kind: ast.ATSetTablespace, Name: tablespace})
		if err := s.runPart(ctx, p, move); err != nil {
			return err
		}
	}
	return nil
}

// isBelow tells whether an index is another, or is attached to it directly or not. All are below 0.
func isBelow(cat *catalog.Catalog, i *catalog.Index, above uint32) bool {
	return i.OID == above || i.Parent == above || i.Parent != 0 && isBelow(cat, cat.Index(i.Parent), above)
}

// checkTableMethod refuses a value of default_table_access_method that names none.
func (s *Session) checkTableMethod(name string) error {
	cat, _ := s.authority()
	switch _, err := cat.TableMethodNamed(name); {
	case err == nil:
		return nil
	case err.Code != pgerr.UndefinedObject:
		return err
	}
	return pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"default_table_access_method\": \"%s\"", name).
		WithDetail("Table access method \"%s\" does not exist.", name)
}
