// Package replay is what functions in a write may know of its session and of the schema: the
// same on the node where it runs first and on every node that applies it.
package replay

import (
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Settings makes env hold the settings that an entry carries and the
// defaults of all others. It is deterministic.
func Settings(env *builtin.Env, entry []raftlog.Setting) error {
	state := defaultSettings
	if len(entry) > 0 {
		pairs := make([]settings.Pair, len(entry))
		for i, s := range entry {
			pairs[i] = settings.Pair(s)
		}
		var err error
		if state, err = settings.FromPairs(pairs); err != nil {
			return err
		}
	}
	useSettings(env, state)
	env.Types.UnsignedZeros = true
	return nil
}

func useSettings(env *builtin.Env, state *settings.State) {
	env.SetTypes(state.Env)
	env.Session = Session(state)
}

// Schema is what the functions of replicated writes know of the schema.
type Schema struct{ last *catalog.Catalog }

// Load makes env know the schema that conn sees. It is read when a function first
// asks for it; what has not changed since the last time is known. One that cannot be
// read is a local fault, which the statement that asked reports by its panic.
func (s *Schema) Load(conn *sqlite.Conn, env *builtin.Env, follows bool) error {
	if !follows {
		s.last = nil
	}
	loaded := false
	env.Catalog = Catalog(env, func() *catalog.Catalog {
		if !loaded {
			next, err := LoadCatalog(conn, s.last)
			if err != nil {
				panic(err)
			}
			s.last, loaded = next, true
		}
		return s.last
	})
	return nil
}

// defaultSettings is never changed.
var defaultSettings = settings.New()

// Genesis is what a new cluster's log begins with: the catalog. It
// depends on the schema being empty, so that a second one changes nothing.
func Genesis(now time.Time) *raftlog.Entry {
	e := &raftlog.Entry{
		Moment:        raftlog.Moment{Time: raftlog.Microseconds(now)},
		Dependencies:  []raftlog.Dependency{{Relation: 0, Version: 0}},
		ChangesSchema: true,
	}
	addOperations(e, catalog.Genesis())
	return e
}

// GenesisIn is Genesis for a cluster whose first databases have a locale, unless that is "", and a level.
func GenesisIn(now time.Time, locale string, at level.Level) *raftlog.Entry {
	e, edit := Genesis(now), catalog.Empty().Edit()
	if locale == "" && at == level.V15 {
		return e
	}
	shared := edit.Shared()
	for i := range shared.Databases {
		if shared.RaiseDatabase(&shared.Databases[i], at); locale != "" {
			shared.Databases[i].LocaleNames = catalog.LocaleNamed(locale)
		}
	}
	addOperations(e, edit.Operations())
	return e
}

func addOperations(e *raftlog.Entry, ops []catalog.Op) {
	for _, op := range ops {
		if op.Rows == nil {
			e.Operations = append(e.Operations, raftlog.Define(op.Definition))
		} else {
			e.Operations = append(e.Operations, raftlog.EditRows(op.Rows, op.Params...))
		}
	}
}

// Change is the entry of a change of the schema that no client has asked for.
func Change(edit *catalog.Edit) *raftlog.Entry {
	e := &raftlog.Entry{ChangesSchema: true}
	addOperations(e, edit.Operations())
	edit.ReliesOn(func(oid uint32, version uint64) {
		e.Dependencies = append(e.Dependencies, raftlog.Dependency{Relation: oid, Version: raftlog.SchemaVersion(version)})
	})
	return e
}

// Raise is the entry that brings the file with a catalog to the level of its database.
func Raise(cat *catalog.Catalog, oids *catalog.OIDs) *raftlog.Entry {
	e := &raftlog.Entry{ChangesSchema: true, Dependencies: []raftlog.Dependency{{Relation: 0, Version: raftlog.SchemaVersion(cat.Version)}}}
	addOperations(e, cat.Raise(oids))
	return e
}

// facts answers from the settings that an entry carries and nothing else.
type facts struct{ state *settings.State }

// Session returns what functions in an applied write know of the session
// that it came from.
func Session(state *settings.State) builtin.Session { return facts{state} }

func (f facts) CurrentUser() string {
	if role, _ := f.state.Get("role"); role != "none" {
		return role
	}
	return f.SessionUser()
}

func (f facts) SessionUser() string {
	v, _ := f.state.Get("session_authorization")
	return v
}

func (f facts) BackendPID() int64 { return 0 }

func (f facts) SearchPath() []string {
	return catalog.EffectivePath(UserPath(f.state, f.CurrentUser()), f.state.Temporary)
}

func (f facts) NamedPath() []string {
	return catalog.NamedPath(UserPath(f.state, f.CurrentUser()), f.state.Temporary)
}

func (f facts) Setting(name string) (string, bool) {
	v, err := f.state.Show(name)
	return v, err == nil
}

func (f facts) ResetSetting(name string, local bool) (string, error) {
	return f.SetSetting(name, "", local)
}

func (f facts) SetSetting(string, string, bool) (string, error) {
	return "", pgerr.Unsupported("set_config() in a statement that writes is not supported")
}

func (f facts) Fact(string) types.Value { return types.Value{} }

// Catalog returns what functions in a write that runs with env know of
// the schema: current is asked when one of them wants to know.
func Catalog(env *builtin.Env, current func() *catalog.Catalog) *catalog.Functions {
	return &catalog.Functions{
		Current: current,
		Path:    func() []string { return env.Session.SearchPath() },
		Expr:    plan.PrintExpr,
		Query:   plan.PrintQuery, Body: plan.PrintBody, Writable: plan.Updatable, Collation: plan.ExprCollation,
		Origins: plan.ViewOrigins,
	}
}

// Equip has the functions of env know a catalog and the default settings, which is all that the keys of indexes may depend on.
func Equip(env *builtin.Env, cat *catalog.Catalog) {
	env.Catalog = Catalog(env, func() *catalog.Catalog { return cat })
	useSettings(env, defaultSettings)
}

// UserPath is search_path with "$user" replaced.
func UserPath(state *settings.State, user string) []string {
	path := state.SearchPath
	for i, name := range path {
		if name == "$user" {
			replaced := append([]string(nil), path...)
			replaced[i] = user
			return replaced
		}
	}
	return path
}

// LoadCatalog reads the catalog that conn sees. It reads what is new since base, one
// that the database had before; nil reads all.
func LoadCatalog(conn *sqlite.Conn, base *catalog.Catalog) (*catalog.Catalog, error) {
	if base == nil {
		base = catalog.Empty()
	}
	return base.Next(queryOn(conn))
}

// queryOn returns how the catalog reads what conn sees.
func queryOn(conn *sqlite.Conn) catalog.Query {
	return func(sql string, params []types.Value, row func([]types.Value) error) error {
		stmt, err := conn.Prepare(sql)
		if err != nil {
			return err
		}
		defer stmt.Release()
		for i := range params {
			if err := stmt.Bind(i+1, params[i]); err != nil {
				return err
			}
		}
		values := make([]types.Value, stmt.ColumnCount())
		for {
			more, err := stmt.Step()
			if err != nil || !more {
				return err
			}
			for i := range values {
				values[i] = stmt.Column(i)
			}
			if err := row(values); err != nil {
				return err
			}
		}
	}
}
