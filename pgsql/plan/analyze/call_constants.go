package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// checkConstants raises the errors of a built-in function that a client's query calls with constants, where the function
// itself does not look: it also runs where there is no catalog, or finds nothing to do.
func (a *Analyzer) checkConstants(call *tree.Call) {
	switch name := call.Fn.Name; name {
	case "satisfies_hash_partition":
		a.checkHashed(call.Args[0])
	case "json_populate_recordset", "jsonb_populate_recordset":
		if call.Args[0].Type() == types.RecordOID && tree.IsNull(call.Args[0]) {
			a.fail(-1, pgerr.Unsupported("could not determine row type for result of %s", name).
				WithHint("Provide a non-null record argument, or call the function in the FROM clause using a column definition list."))
		}
	}
}

// checkHashed fails if x is the OID of anything but a table that is partitioned by hash.
func (a *Analyzer) checkHashed(x tree.Expr) {
	if cast, ok := x.(*tree.Cast); ok && !cast.Run {
		x = cast.X
	}
	c, ok := x.(*tree.Const)
	if !ok || c.Val.Kind != types.Int {
		return
	}
	switch r := a.names.Catalog.RelationByOID(uint32(c.Val.Int64())); {
	case r == nil:
		a.failf(-1, pgerr.InternalError, "could not open relation with OID %d", uint32(c.Val.Int64()))
	case r.Kind != catalog.KindTable || r.Key == nil || r.Key.Strategy != 'h':
		a.failf(-1, pgerr.InvalidParameterValue, "\"%s\" is not a hash partitioned table", r.Name)
	}
}
