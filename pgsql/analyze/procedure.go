package analyze

import (
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Procedure analyzes what CALL calls.
func (a *Analyzer) Procedure(e *ast.FuncCall) *tree.Call {
	args, names := a.callArgs(&Scope{}, e)
	in := make([]types.OID, len(args))
	for i, x := range args {
		in[i] = x.Type()
	}
	a.names.Procedure = e
	c, to := a.names.Function(e, in, names)
	if to != 0 || c.Fn.Kind != 'p' {
		a.fail(e.Pos(), pgerr.New(pgerr.WrongObjectType, "%s is not a procedure", typeconv.CallSignature(e.Name, in, names, a.names.TypeText)).WithHint("To call a function, use SELECT."))
	}
	if len(names) > 0 {
		args = reorder(c, args)
	}
	args, _ = a.coerceArgs(c, args, e.Pos())
	for i, mode := range a.names.Catalog.Function(uint32(c.Fn.OID)).ArgModes {
		if mode == 'o' && i < len(args) { // it only says which procedure is meant
			args[i] = &tree.Const{Base: tree.Typed(args[i].Type(), -1, args[i].Position())}
		}
	}
	return &tree.Call{Base: tree.Typed(types.VoidOID, -1, e.Pos()), Fn: lookup.Actual(c.Fn, args), Args: args}
}
