package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// internalBody has a function in the language internal call the built-in function that its body names.
func (d *Planner) internalBody(f *catalog.Function) {
	if !d.names.Role().Superuser {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied for language internal")
	}
	source, constructs := f.Body, f.Constructs()
	own := f.CallInternal()
	switch {
	case own == nil:
		d.failf(-1, pgerr.UndefinedFunction, "there is no built-in function named \"%s\"", source)
	case constructs || f.Procedure() || !own.Implemented() && !slices.Contains(f.ArgTypes, types.InternalOID):
		d.fail(-1, pgerr.Unsupported("a function in language internal that calls %s is not supported", source).
			WithHint("Write the function in SQL or PL/pgSQL."))
	}
}
