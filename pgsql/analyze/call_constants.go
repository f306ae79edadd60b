package analyze

import (
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// checkConstants raises the errors of a built-in function that a client's query calls with constants, where the function
// itself does not look: it also runs where there is no catalog, or finds nothing to do.
func (a *Analyzer) checkConstants(call *tree.Call) {
	switch name := call.Fn.Name; name {
	case "json_populate_recordset", "jsonb_populate_recordset":
		if call.Args[0].Type() == types.RecordOID && tree.IsNull(call.Args[0]) {
			a.fail(-1, pgerr.Unsupported("could not determine row type for result of %s", name).
				WithHint("Provide a non-null record argument, or call the function in the FROM clause using a column definition list."))
		}
	}
}
