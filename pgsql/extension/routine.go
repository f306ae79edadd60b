package extension

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Routine is a function in Go that a script declares, and that the client's session runs.
type Routine struct {
	Args   []types.OID
	Result types.OID
	Call   func(s Session, args []types.Value) (types.Value, error)
}

// Session is what a Routine may use of the session that calls it.
type Session interface {
	// System runs a statement in the session's transaction as the first superuser, with only pg_catalog in the search path.
	System(sql string, params ...types.Value) ([][]types.Value, error)
	// Role returns the OID of the current role.
	Role() uint32
	// ClusterSetting returns the value that a parameter has by ALTER SYSTEM, or else its default.
	ClusterSetting(name string) string
	// Notice sends the client a notice or a warning.
	Notice(*pgerr.Error)
}

// routines has those of all extensions. Only the initialization of packages changes it.
var routines = map[string]Routine{}

// RoutineNamed returns the routine that a function in LANGUAGE c names.
func RoutineNamed(name string) (_ Routine, found bool) {
	r, found := routines[name]
	return r, found
}
