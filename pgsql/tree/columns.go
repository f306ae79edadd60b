package tree

import (
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// NamedResult tells whether the only column has the name of an OUT parameter,
// which an alias of the table does not replace.
func NamedResult(r *Entry) bool {
	if r.Function == nil {
		return false
	}
	f, ok := r.Function.Calls[0].(*Call)
	return ok && outName(f.Fn) != ""
}

// CallColumns returns the columns that a call in FROM has.
func CallColumns(call Expr, name string) []Column {
	f, ok := call.(*Call)
	if !ok {
		return []Column{{Name: name, OID: call.Type(), Typmod: call.Mod()}}
	}
	return FunctionColumns(f, name)
}

// FunctionColumns returns the columns of a call of a function, actual types in
// the place of polymorphic ones.
func FunctionColumns(f *Call, name string) []Column {
	cols := outColumns(f.Fn, f.OID, name)
	elem := types.OID(0)
	for i, d := range f.Fn.Args {
		if d == types.AnyarrayOID && i < len(f.Args) {
			elem = types.ElemOf(f.Args[i].Type())
		}
	}
	for i := range cols {
		switch cols[i].OID {
		case types.AnyelementOID:
			cols[i].OID = elem
		case types.AnyarrayOID:
			cols[i].OID = types.ArrayOf(elem)
		}
	}
	return cols
}

// outColumns lists the columns of a function that returns rows, with their
// actual types.
func outColumns(fn *builtin.Function, result types.OID, name string) []Column {
	var cols []Column
	in := 0
	for i, t := range fn.AllArgs {
		mode := byte('i')
		if fn.ArgModes != "" {
			mode = fn.ArgModes[i]
		}
		if mode == 'i' || mode == 'v' {
			in++
			continue
		}
		col := Column{OID: t, Typmod: -1, Name: "column" + strconv.Itoa(len(cols)+1)}
		if i < len(fn.ArgNames) && fn.ArgNames[i] != "" {
			col.Name = fn.ArgNames[i]
		}
		cols = append(cols, col)
	}
	if len(cols) < 2 {
		if out := outName(fn); out != "" {
			name = out
		}
		return []Column{{Name: name, OID: result, Typmod: -1}}
	}
	return cols
}

// outName is the name of the only OUT parameter of a function, or "".
func outName(fn *builtin.Function) string {
	name, outs := "", 0
	for i := range fn.ArgModes {
		if m := fn.ArgModes[i]; m == 'o' || m == 't' || m == 'b' {
			outs++
			if i < len(fn.ArgNames) {
				name = fn.ArgNames[i]
			}
		}
	}
	if outs != 1 {
		return ""
	}
	return name
}
