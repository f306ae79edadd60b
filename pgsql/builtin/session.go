package builtin

import (
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// needSession makes a function of the session.
func needSession(name string, f func(e *Env, s Session, a []types.Value) (types.Value, error)) Scalar {
	return func(e *Env, a []types.Value) (types.Value, error) {
		if e.Session == nil {
			return types.Value{}, unsupportedFunction(name)
		}
		return f(e, e.Session, a)
	}
}

// fact answers what only the process knows.
func fact(name string) Scalar {
	return func(e *Env, _ []types.Value) (types.Value, error) {
		if e.Session == nil {
			return types.Value{}, nil
		}
		return e.Session.Fact(name), nil
	}
}

func registerSession(r *registry) {
	r.scalar("pgsql_version", needSession("version", func(e *Env, _ Session, _ []types.Value) (types.Value, error) {
		return types.TextValue("PostgreSQL " + e.level().ServerVersion() + " on SQLite, compiled by Go, 64-bit"), nil
	}))
	r.scalar("current_database", needSession("current_database", func(e *Env, _ Session, _ []types.Value) (types.Value, error) {
		return types.TextValue(e.Catalog.Database()), nil
	}))
	r.scalar("current_user", needSession("current_user", func(_ *Env, s Session, _ []types.Value) (types.Value, error) {
		return types.TextValue(s.CurrentUser()), nil
	}))
	r.scalar("session_user", needSession("session_user", func(_ *Env, s Session, _ []types.Value) (types.Value, error) {
		return types.TextValue(s.SessionUser()), nil
	}))
	r.scalar("current_schema", func(e *Env, _ []types.Value) (types.Value, error) {
		if path := e.existing(e.namedPath()); len(path) > 0 {
			return types.TextValue(path[0]), nil
		}
		return types.Value{}, nil
	})
	r.scalar("current_schemas", func(e *Env, a []types.Value) (types.Value, error) {
		if !a[0].Bool() {
			return e.textArray(e.existing(e.namedPath())), nil
		}
		path := e.existing(e.searchPath())
		if !contains(path, "pg_catalog") {
			path = append([]string{"pg_catalog"}, path...)
		}
		return e.textArray(path), nil
	})
	r.scalar("pg_backend_pid", needSession("pg_backend_pid", func(_ *Env, s Session, _ []types.Value) (types.Value, error) {
		return types.IntValue(s.BackendPID()), nil
	}))
	registerSettings(r)
	registerFacts(r)
	registerTemporary(r)
	registerSequences(r)
	registerTransactions(r)
	registerEncodings(r)
	r.does(effect.AsksSession, "pg_backend_pid", "set_config_by_name", "timeofday", "pg_xact_status", "pg_postmaster_start_time",
		"pg_conf_load_time", "inet_client_addr", "inet_client_port", "inet_server_addr", "inet_server_port", "current_query", "system_user")
}

// existing leaves the schemas out that do not exist.
func (e *Env) existing(path []string) []string {
	if e.Catalog == nil {
		return path
	}
	found := make([]string, 0, len(path))
	for _, name := range path {
		if _, ok, err := e.Catalog.Resolve(types.RegnamespaceOID, quote.Ident(name), nil); ok && err == nil {
			found = append(found, name)
		}
	}
	return found
}

func contains(list []string, s string) bool {
	for _, x := range list {
		if x == s {
			return true
		}
	}
	return false
}

func registerSettings(r *registry) {
	show := needSession("current_setting", func(_ *Env, s Session, a []types.Value) (types.Value, error) {
		if v, ok := s.Setting(givenName(a[0])); ok {
			return types.TextValue(v), nil
		}
		if len(a) > 1 && a[1].Bool() {
			return types.Value{}, nil
		}
		return types.Value{}, pgerr.New(pgerr.UndefinedObject, "unrecognized configuration parameter \"%s\"", givenName(a[0]))
	})
	r.scalar("show_config_by_name", show)
	r.scalar("show_config_by_name_missing_ok", show)
	r.does(effect.AsksSettings, "show_config_by_name", "show_config_by_name_missing_ok")
	r.scalar("pg_settings_get_flags", func(e *Env, a []types.Value) (types.Value, error) {
		p := settings.Lookup(string(a[0].Bytes))
		if p == nil {
			return types.Value{}, nil
		}
		return e.textArray(p.Flags), nil
	})
	r.scalar("set_config_by_name", needSession("set_config", func(_ *Env, s Session, a []types.Value) (types.Value, error) {
		if a[0].IsNull() {
			return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "SET requires parameter name")
		} else if a[1].IsNull() {
			v, err := s.ResetSetting(string(a[0].Bytes), a[2].Bool())
			return types.TextValue(v), err
		}
		v, err := s.SetSetting(string(a[0].Bytes), string(a[1].Bytes), a[2].Bool())
		if err != nil {
			return types.Value{}, err
		}
		return types.TextValue(v), nil
	}))
}

func registerFacts(r *registry) {
	r.scalar("pg_postmaster_start_time", fact("server_start_time"))
	r.scalar("pg_conf_load_time", fact("conf_load_time"))
	r.scalar("system_user", fact("system_user"))
	r.scalar("inet_client_addr", fact("client_addr"))
	r.scalar("inet_client_port", fact("client_port"))
	r.scalar("inet_server_addr", fact("server_addr"))
	r.scalar("inet_server_port", fact("server_port"))
	r.scalar("current_query", fact("query"))
	r.native("0", "pg_jit_available")
	registerRecovery(r)
	// A node logs to its standard error, and its collations have no versions.
	r.native("NULL", "pg_current_logfile")
	r.native("(CASE WHEN $1 IS NULL THEN NULL END)", "pg_current_logfile_1arg", "pg_collation_actual_version", "pg_database_collation_actual_version")
	r.native("(SELECT c_.relkind IN ('r', 'p') AND c_.relpersistence = 'p' AND c_.oid >= 16384 FROM pg_class AS c_ WHERE c_.oid = $1)", "pg_relation_is_publishable")
	r.native("(SELECT i_.indexrelid FROM pg_class AS c_, pg_index AS i_ WHERE c_.oid = $1 AND i_.indrelid = c_.oid AND i_.indimmediate AND "+
		"(c_.relreplident = 'd' AND i_.indisprimary OR c_.relreplident = 'i' AND i_.indisreplident))", "pg_get_replica_identity_index")
	// The argument stays in the text: a parameter in it must be bound.
	r.native("(CASE WHEN $1 IS NULL THEN @1 ELSE @1 END)", "pg_typeof")
	r.typed("pg_collation_for", "@1,$1", func(_ *Env, a []types.Value) (types.Value, error) {
		oid := types.OID(a[0].Int64())
		if elem := types.ElemOf(oid); elem != 0 {
			oid = elem
		}
		t := types.ByOID(oid)
		switch {
		case t == nil || t.Collation == 0 && oid != types.UnknownOID:
			return types.Value{}, pgerr.New(pgerr.DatatypeMismatch, "collations are not supported by type %s", types.FormatType(oid, -1))
		case oid == types.NameOID:
			return types.TextValue(`"C"`), nil
		}
		return types.TextValue(`"default"`), nil
	})
	r.typed("pg_column_size", "$1,@1", func(e *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(columnSize(e, types.OID(a[1].Int64()), a[0])), nil
	})
	r.scalar("timeofday", func(e *Env, _ []types.Value) (types.Value, error) {
		return types.TextValue(timeOfDay(e)), nil
	})
}

// columnSize is the size that PostgreSQL's in-memory form would have.
func columnSize(e *Env, oid types.OID, v types.Value) int64 {
	t := types.ByOID(oid)
	switch {
	case t != nil && t.Len > 0:
		return int64(t.Len)
	case v.Kind == types.Text || v.Kind == types.Blob:
		return int64(len(v.Bytes)) + 4
	}
	return int64(len(types.AppendText(nil, oid, -1, v, &e.Types))) + 4
}

func registerSequences(r *registry) {
	need := func(name string, f func(s Sequences, a []types.Value) (types.Value, error)) Scalar {
		return func(e *Env, a []types.Value) (types.Value, error) {
			if e.Sequences == nil {
				return types.Value{}, unsupportedFunction(name)
			}
			return f(e.Sequences, a)
		}
	}
	r.scalar("nextval_oid", need("nextval", func(s Sequences, a []types.Value) (types.Value, error) {
		return integer(s.NextValue(uint32(a[0].Int64())))
	}))
	r.scalar("currval_oid", need("currval", func(s Sequences, a []types.Value) (types.Value, error) {
		return integer(s.CurrentValue(uint32(a[0].Int64())))
	}))
	r.scalar("lastval", need("lastval", func(s Sequences, _ []types.Value) (types.Value, error) { return integer(s.LastValue()) }))
	r.scalar("setval_oid", need("setval", func(s Sequences, a []types.Value) (types.Value, error) {
		return a[1], s.SetValue(uint32(a[0].Int64()), a[1].Int64(), true)
	}))
	r.scalar("setval3_oid", need("setval", func(s Sequences, a []types.Value) (types.Value, error) {
		return a[1], s.SetValue(uint32(a[0].Int64()), a[1].Int64(), a[2].Bool())
	}))
	r.does(effect.Draws, "nextval_oid", "setval_oid", "setval3_oid")
	r.does(effect.AsksDrawn, "currval_oid", "lastval")
}

// timeOfDay is timeofday(): the clock in the old text form.
func timeOfDay(e *Env) string {
	env := e.Types
	env.DateOutput = types.DatePostgres
	return string(types.AppendText(nil, types.TimestamptzOID, -1, types.IntValue(e.clockTime()), &env))
}
