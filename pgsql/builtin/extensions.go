package builtin

import (
	"maps"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Registry takes the implementations of an extension's functions. A key is the name of a function with the types of its
// arguments, as in "l2_distance(vector,vector)". The comparisons of a type follow from its order, and need none.
type Registry struct{ r *registry }

// Scalar implements a function that gives one value.
func (r Registry) Scalar(key string, f Scalar) { r.r.scalar(key, f) }

// Aggregate implements an aggregate that leaves out NULLs.
func (r Registry) Aggregate(key string, start func() Aggregate) { r.r.aggregate(key, "", true, start) }

// extensions register the functions of the extensions. Only the initialization of packages changes the list.
var extensions []func(Registry)

// AddExtension enters the functions and the access methods of an extension while the program is initialized. functions may be nil.
func AddExtension(functions func(Registry), methods map[string]AccessMethod) {
	if builtins.table != nil {
		panic("builtin: an extension is added after the table was built")
	}
	if functions != nil {
		extensions = append(extensions, functions)
	}
	maps.Copy(accessMethods, methods)
}

// registerExtensions registers the functions of all extensions, and those that tell which can be installed.
func registerExtensions(r *registry) {
	for _, register := range extensions {
		register(Registry{r})
	}
	text, yes := types.TextValue, types.BoolValue(true)
	const language, comment = "plpgsql", "PL/pgSQL procedural language"
	r.set("pg_available_extensions", "", outColumns("pg_available_extensions"), func(*Env, []types.Value) (Rows, error) {
		rows := [][]types.Value{{text(language), text("1.0"), text(comment)}}
		for _, x := range syscat.Extensions() {
			rows = append(rows, []types.Value{text(x.Name), text(x.Version), text(x.Comment)})
		}
		return &tableRows{rows: rows}, nil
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
		return &tableRows{rows: rows}, nil
	})
}
