package session

import (
	"cmp"
	"context"
	"net"
	"strings"

	"polyreme/pgsql/auth/hba"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/session/login"
)

// authority returns the catalog by which the session's role may do things. Without one only the first superuser may.
func (s *Session) authority() (_ *catalog.Catalog, role uint32) {
	cat, _ := s.client.Catalog(s.db.Open)
	return cmp.Or(cat, catalog.Empty()), s.client.Settings().Identity().Current
}

// currentAuthority is authority for what no plan checks: with what was acknowledged on other nodes.
func (s *Session) currentAuthority(ctx context.Context) (_ *catalog.Catalog, role uint32) {
	if s.client.Settings().ReadConsistency == settings.Linearizable {
		s.manager.Shared(ctx)
	}
	return s.authority()
}

// changedSetting returns settings after SET or RESET, if the session may.
func (s *Session) changedSetting(state *settings.State, name, value string, isDefault bool) (*settings.State, error) {
	switch key := strings.ToLower(name); {
	case key == "role", key == "session_authorization":
		return s.changedRole(state, key, value, isDefault)
	case !isDefault && (key == "default_tablespace" || key == "temp_tablespaces"):
		if err := s.checkTablespaces(key, value); err != nil {
			return nil, err
		}
	case !isDefault && key == "default_table_access_method" && value != "":
		if err := s.checkTableMethod(value); err != nil {
			return nil, err
		}
	case !isDefault && key == textConfigSetting:
		return s.withTextConfig(state, value)
	case settings.ForAll(name) != nil:
		if cat, me := s.authority(); !cat.Attributes(me).Superuser {
			return nil, settings.ForAll(name)
		}
	}
	if isDefault {
		return state.ResetTo(s.defaults, name)
	}
	return state.With(name, value)
}

func (s *Session) changedRole(state *settings.State, name, value string, isDefault bool) (*settings.State, error) {
	switch cat, _ := s.currentAuthority(s.db.Open); {
	case s.calls.definers > 0:
		return nil, pgerr.New(pgerr.InsufficientPrivilege, "cannot set parameter \"%s\" within security-definer function", name)
	case name == "role" && isDefault:
		return login.SetRole(cat.Shared, state, s.defaults.Identity().Role)
	case name == "role":
		return login.SetRole(cat.Shared, state, value)
	case isDefault:
		return state.As(s.defaults.Identity()), nil
	default:
		return login.SetSession(cat.Shared, state, s.start.Role, value)
	}
}

// actAs makes another role the current one, until restore is called.
func (s *Session) actAs(role uint32) (restore func()) {
	cat, me := s.authority()
	outside, c := s.client.Settings(), &s.calls
	if c.definers++; me != role {
		if c.acting[0] != outside || c.acting[1].Identity().Current != role {
			c.acting = [2]*settings.State{outside, login.Acting(outside, cat.Attributes(role).Name, cat.Attributes(role))}
		}
		s.client.Use(c.acting[1], s.client.Base())
	}
	inside := s.client.Settings()
	return func() {
		if c.definers--; s.client.Settings() != inside {
			outside = s.client.Settings().As(outside.Identity())
		}
		s.client.Use(outside, s.client.Base())
	}
}

// mayMaintain tells why the session's role cannot VACUUM or REINDEX an object.
func (s *Session) mayMaintain(o *catalog.Object) error {
	if cat, me := s.authority(); cat.MayMaintain(me, o) || cat.ActsAs(me, cat.Current().Owner) {
		return nil
	}
	return s.errNoMaintainer(o)
}

// errNoMaintainer is the error for a role that may not maintain an object.
func (s *Session) errNoMaintainer(o *catalog.Object) error {
	if o.Class == catalog.PgClassOID && s.client.Settings().Level.Has(level.Maintain) {
		return o.Denied()
	}
	return pgerr.New(pgerr.InsufficientPrivilege, "must be owner of %s %s", o.Word, o.Name)
}

// listRules makes the rows of pg_hba_file_rules.
func (f *functions) listRules([]types.Value) (rows []builtin.Row) {
	cat, _ := (*Session)(f).authority()
	for _, r := range f.manager.config.Gate.Rules(cat.Shared) {
		row := builtin.Row{
			"line_number": types.IntValue(int64(r.Line)), "type": types.TextValue(r.Type), "database": textArray(r.Databases),
			"user_name": textArray(r.Users), "address": types.TextValue("all"), "auth_method": types.TextValue(r.Method),
		}
		if n := r.Network; n.IsValid() {
			row["address"], row["netmask"] = types.TextValue(n.Addr().String()), types.TextValue(net.IP(net.CIDRMask(n.Bits(), n.Addr().BitLen())).String())
		}
		if rows = append(rows, row); len(r.Options) > 0 {
			row["options"] = textArray(r.Options)
		}
	}
	return rows
}

// listMappings makes those of pg_ident_file_mappings.
func (f *functions) listMappings([]types.Value) (rows []builtin.Row) {
	cat, _ := (*Session)(f).authority()
	all, _ := hba.ParseMaps(cat.Setting(settings.Ident))
	for _, m := range all {
		rows = append(rows, builtin.Row{
			"line_number": types.IntValue(int64(m.Line)), "map_name": types.TextValue(m.Map), "sys_name": types.TextValue(m.Name), "pg_username": types.TextValue(m.User),
		})
	}
	return rows
}
