package catalog

import (
	"cmp"
	_ "embed"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// systemBodies has what the rows of pg_proc lack: the bodies that PostgreSQL keeps as trees. They are only shown. It is written by
//
//	COPY (SELECT oid, pg_get_function_sqlbody(oid) FROM pg_proc WHERE prosqlbody NOTNULL ORDER BY 1) TO STDOUT
//
//go:embed system_bodies.txt
var systemBodies string

// systemRoutine is a built-in function as it is defined. Body is as it is shown.
type systemRoutine struct {
	Function
	library string // probin
}

var loadSystemRoutines = sync.OnceValue(func() map[uint32]*systemRoutine {
	all := map[uint32]*systemRoutine{}
	for row := range syscat.Select("pg_proc", "oid prolang procost prorows proparallel proleakproof prosrc probin") {
		fn := builtin.FunctionByOID(types.OID(fieldOID(row[0])))
		if fn == nil || fn.Kind == 'a' {
			continue
		}
		named := *fn
		named.Schema = cmp.Or(fn.Schema, "pg_catalog")
		f := &systemRoutine{library: row[7], Function: Function{
			Function: &named, ArgTypes: fn.Args, AllTypes: fn.AllArgs, ResultType: fn.Result, Body: row[6],
			Language: map[string]string{"12": "internal", "13": "c", "14": "sql"}[row[1]], Parallel: fieldChar(row[4]), Leakproof: fieldBool(row[5]),
		}}
		f.Cost, _ = strconv.ParseFloat(row[2], 64) // the rows are part of the program
		f.Rows, _ = strconv.ParseFloat(row[3], 64)
		all[fieldOID(row[0])] = f
	}
	for line := range strings.Lines(systemBodies) {
		oid, body, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		if f := all[fieldOID(oid)]; f != nil {
			f.Atomic, f.Body = true, strings.NewReplacer(`\n`, "\n", `\\`, `\`).Replace(body)
		}
	}
	return all
})

// systemFunction is Printer.function for the definition and the body of a built-in function.
func (p *Printer) systemFunction(oid uint32, what string) (text string, ok bool) {
	switch f := loadSystemRoutines()[oid]; {
	case f == nil:
		return "", false
	case what == "sqlbody":
		return f.Body, f.Atomic
	case f.Atomic:
		return p.heading(&f.Function) + f.Body + "\n", true
	case f.library != syscat.Null:
		return p.heading(&f.Function) + "AS " + quote.Literal(f.library) + ", " + quotedBody(&f.Function), true
	default:
		return p.heading(&f.Function) + "AS " + quotedBody(&f.Function), true
	}
}
