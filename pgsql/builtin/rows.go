package builtin

import (
	"fmt"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// functionRows returns the rows of pg_proc, PostgreSQL's in the order of their OIDs, then our
// own, and those of extensions.
var functionRows = sync.OnceValue(func() []Function {
	schemas, languages, aggregates := map[string]string{}, map[string]byte{}, map[string]byte{}
	for f := range syscat.Select("pg_namespace", "oid nspname") {
		schemas[f[0]] = f[1]
	}
	schemas["11"] = "" // pg_catalog
	for f := range syscat.Select("pg_language", "oid lanname") {
		languages[f[0]] = f[1][0]
	}
	for f := range syscat.Select("pg_aggregate", "aggfnoid aggkind") {
		aggregates[f[0]] = f[1][0]
	}
	for _, x := range syscat.Extensions() {
		for f := range x.Select("pg_aggregate", "aggfnoid aggkind") {
			aggregates[f[0]] = f[1][0]
		}
	}
	const columns = `oid proname pronamespace prolang prokind provariadic proisstrict proretset provolatile prorettype
		proargtypes proallargtypes proargmodes proargnames proargdefaults prosrc`
	rows := make([]Function, 0, 4200)
	read := func(extension string, f []string) {
		row := Function{
			OID: rowOID(f[0]), Name: f[1], Schema: schemas[f[2]], Extension: extension, Language: languages[f[3]], Kind: f[4][0], Variadic: rowOID(f[5]),
			Strict: f[6] == "t", ReturnsSet: f[7] == "t", Volatility: f[8][0], Result: rowOID(f[9]), Args: rowOIDs(f[10], " "),
			AllArgs: rowOIDs(rowArray(f[11]), ","), ArgModes: strings.ReplaceAll(rowArray(f[12]), ",", ""), Aggregate: aggregates[f[0]],
		}
		if f[13] != syscat.Null {
			row.ArgNames = strings.Split(strings.ReplaceAll(rowArray(f[13]), `""`, ""), ",")
		}
		if f[14] != syscat.Null {
			row.Defaults = strings.Split(f[14], ", ")
		}
		if row.Language != 's' {
			row.Source = f[15]
		}
		rows = append(rows, row)
	}
	for f := range syscat.Select("pg_proc", columns) {
		read("", f)
	}
	for f := range syscat.Select18("pg_proc", columns) {
		if f[4] == "a" {
			aggregates[f[0]] = 'n'
		}
		read("", f)
		rows[len(rows)-1].Later = true
	}
	for _, x := range syscat.Extensions() {
		for f := range x.Select("pg_proc", columns) {
			read(x.Name, f)
		}
	}
	return rows
})

// operatorRows returns the rows of pg_operator, PostgreSQL's in the order of their OIDs and then
// those of extensions.
var operatorRows = sync.OnceValue(func() []Operator {
	const columns = "oid oprname oprleft oprright oprresult oprcode"
	rows := make([]Operator, 0, 1100)
	read := func(extension string, f []string) {
		rows = append(rows, Operator{
			OID: rowOID(f[0]), Name: f[1], Extension: extension, Left: rowOID(f[2]), Right: rowOID(f[3]), Result: rowOID(f[4]), Func: rowOID(f[5]),
		})
	}
	for f := range syscat.Select("pg_operator", columns) {
		read("", f)
	}
	for _, x := range syscat.Extensions() {
		for f := range x.Select("pg_operator", columns) {
			read(x.Name, f)
		}
	}
	return rows
})

func rowOID(field string) types.OID {
	n, err := strconv.ParseUint(field, 10, 32)
	if err != nil {
		panic(fmt.Sprintf("builtin: %v", err))
	}
	return types.OID(n)
}

func rowOIDs(list, separator string) []types.OID {
	if list == "" {
		return nil
	}
	oids := make([]types.OID, 0, strings.Count(list, separator)+1)
	for field := range strings.SplitSeq(list, separator) {
		oids = append(oids, rowOID(field))
	}
	return oids
}

// rowArray returns the elements of an array, apart by commas; NULL has none.
func rowArray(field string) string {
	if field == syscat.Null {
		return ""
	}
	return field[1 : len(field)-1]
}
