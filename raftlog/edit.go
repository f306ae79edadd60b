package raftlog

import (
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// EditRows returns the OpEdit for one or more sets of parameters.
func EditRows(edit *rowedit.Edit, params ...types.Value) Operation {
	return Operation{Kind: OpEdit, Edit: edit, Params: params, Sets: len(params) / edit.Width()}
}

// Define returns the OpDefine of a definition.
func Define(definition string) Operation { return Operation{Kind: OpDefine, SQL: definition} }

func appendEdit(dst []byte, e *rowedit.Edit) []byte {
	dst = appendString(append(dst, byte(e.Action), byte(e.Rule)), e.Table)
	return appendColumns(appendColumns(dst, e.Set), e.Where)
}

func (r *reader) edit() *rowedit.Edit {
	e := &rowedit.Edit{Action: rowedit.Action(r.byte()), Rule: rowedit.Rule(r.byte()), Table: string(r.bytes()), Set: r.columns(), Where: r.columns()}
	if !e.Valid() {
		r.fail("edit")
	}
	return e
}

// editBytesMax bounds the size of an edit, also as the statement that format 7 has.
func editBytesMax(e *rowedit.Edit) int {
	const ofStatement, ofColumn = 256, 12
	n := len(e.Table)
	for _, columns := range [...][]string{e.Set, e.Where} {
		for _, name := range columns {
			n += ofColumn + len(name)
		}
	}
	return ofStatement + 2*n
}
