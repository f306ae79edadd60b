package session

import (
	"slices"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// load is LOAD, of what is in the program anyway.
// https://www.postgresql.org/docs/15/sql-load.html
func (s *Session) load(t *ast.LoadStmt, r *pgwire.Reply) error {
	switch strings.TrimPrefix(t.Filename, "$libdir/") {
	case "auto_explain":
	case "plpgsql":
		s.reserve("plpgsql", r)
	default:
		return pgerr.Unsupported("LOAD is not supported").WithHint("Extensions are built in: see pg_available_extensions.")
	}
	r.CommandComplete("LOAD")
	return nil
}

// reserve takes the client's own parameters with a prefix away, and refuses such from now on.
func (s *Session) reserve(prefix string, r *pgwire.Reply) {
	if slices.Contains(s.reserved, prefix) {
		return
	}
	for _, name := range s.client.ForgetOwn(prefix) {
		s.notice(warning(pgerr.InvalidName, "invalid configuration parameter name \"%s\", removing it", name).WithDetail("\"%s\" is now a reserved prefix.", prefix), r)
	}
	s.reserved = append(s.reserved, prefix)
}

// checkUnreserved refuses a parameter of the client's own whose prefix is reserved.
func (s *Session) checkUnreserved(name string) error {
	if prefix, _, _ := strings.Cut(name, "."); slices.Contains(s.reserved, prefix) && prefix != name && settings.Lookup(name) == nil {
		return pgerr.New(pgerr.InvalidName, "invalid configuration parameter name \"%s\"", name).WithDetail("\"%s\" is a reserved prefix.", prefix)
	}
	return nil
}
