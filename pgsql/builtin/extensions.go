package builtin

import (
	"maps"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// What extensions have added. Only the initialization of packages changes these.
var (
	addedFunctions []func(Registry)
	addedInverted  []Inverted
	runQueries     = map[string]bool{} // by the name of the extension
)

// AddFunctions enters the functions of an extension while the program is initialized. register may be nil. With queries, sessions
// run the functions as they run those of users.
func AddFunctions(extension string, register func(Registry), queries bool) {
	if builtins.table != nil {
		panic("builtin: " + extension + " is added after the table was built")
	}
	if runQueries[extension] = queries; register != nil {
		addedFunctions = append(addedFunctions, register)
	}
}

// AddIndexes enters the access methods of an extension, and what it adds to GIN and GiST.
func AddIndexes(methods map[string]AccessMethod, classes []Inverted) {
	maps.Copy(accessMethods, methods)
	addedInverted = append(addedInverted, classes...)
}

// AddCollations enters the collations of an extension's types.
func AddCollations(definitions map[types.OID]types.Definition) {
	for _, oid := range slices.Sorted(maps.Keys(definitions)) {
		if d := definitions[oid]; d.Collation != "" {
			typeCollations = append(typeCollations, typeCollation{d.Collation, d.Compare})
		}
	}
}

// registerExtensions registers the functions of all extensions, and those that tell which can be installed.
func registerExtensions(r *registry) {
	for _, register := range addedFunctions {
		register(Registry{r})
	}
	text, yes := types.TextValue, types.BoolValue(true)
	const language, comment = "plpgsql", "PL/pgSQL procedural language"
	r.set("pg_available_extensions", "", outColumns("pg_available_extensions"), func(e *Env, _ []types.Value) (Rows, error) {
		rows := [][]types.Value{{text(language), text("1.0"), text(comment)}}
		for _, x := range syscat.Extensions() {
			rows = append(rows, []types.Value{text(x.Name), text(x.Version), text(x.Comment)})
		}
		return withScripted(e, "pg_available_extensions", rows)
	})
	r.set("pg_available_extension_versions", "", outColumns("pg_available_extension_versions"), func(e *Env, _ []types.Value) (Rows, error) {
		null := types.Value{}
		rows := [][]types.Value{{text(language), text("1.0"), yes, yes, types.BoolValue(false), text("pg_catalog"), null, text(comment)}}
		for _, x := range syscat.Extensions() {
			requires := null
			if len(x.Requires) > 0 {
				requires = e.textArray(x.Requires).Clone()
			}
			rows = append(rows, []types.Value{text(x.Name), text(x.Version), yes, yes, yes, null, requires, text(x.Comment)})
		}
		return withScripted(e, "pg_available_extension_versions", rows)
	})
	r.listed = append(r.listed, "pg_available_extensions", "pg_available_extension_versions")
	r.does(effect.AsksSession, "pg_available_extensions", "pg_available_extension_versions")
	registerCalled(r, effect.Calls, "pg_extension_config_dump")
}

// withScripted adds the rows of the extensions that have scripts, which only a client's session knows.
func withScripted(e *Env, source string, rows [][]types.Value) (Rows, error) {
	lister, ok := e.Session.(Lister)
	if !ok {
		return &tableRows{rows: rows}, nil
	}
	list, err := lister.List(source, nil)
	if err != nil {
		return nil, err
	}
	more, err := inOrder(outColumns(source), list, func(string) types.Value { return types.Value{} })
	return &tableRows{rows: append(rows, more...)}, err
}
