// Package extension says what an extension is: one value, in a package of its own below this one. The package bundled has the
// list of all, and the core knows none by its name. docs/hacking.md tells how to add one.
//
// Most are nothing but rows and code in the program, and CREATE EXTENSION only makes them visible in a schema (decision 0034). One
// that owns tables has scripts, as those have that are installed from files (decision 0125).
package extension

import (
	"io/fs"
	"maps"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Extension is all that the program has of one. Only Name is required, and either Rows or Scripts.
type Extension struct {
	Name string
	// Rows is what the extension has in the system catalogs. PostgreSQL writes this text (syscat.Extension).
	Rows string
	// Scripts has the control file and the scripts of an extension that has no Rows.
	Scripts fs.FS
	// Routines are the functions that its scripts declare with LANGUAGE c, by the names that they have after AS.
	Routines map[string]Routine
	// WorksInBackground tells that the cluster acts on its tables without a client, which a restore must switch off.
	WorksInBackground bool
	// Types implements types among the rows, with their casts.
	Types map[types.OID]types.Definition
	// Functions implements functions and aggregates among the rows, and so the operators over them. The others answer 0A000.
	Functions func(builtin.Registry)
	// RunsQueries tells that sessions run its functions as they run those of users, since these run queries.
	RunsQueries bool
	// Views are the functions that have a view of their name, which all may read, and their arguments there.
	Views map[string]string
	// Restricted are the functions that only the owner may call, until others are granted that.
	Restricted []string
	// MayBeImmutable are the stable functions that users may declare immutable, since their results are the same on all nodes.
	MayBeImmutable []string
	// Triggers are its trigger functions, by their names.
	Triggers map[string]Trigger
	// CountsRows are its methods of TABLESAMPLE. Each takes a number of rows.
	CountsRows []string
	// Inverted says how GIN and GiST indexes have its values.
	Inverted []builtin.Inverted
	// ClassOptions are the options of operator classes, by the names of these.
	ClassOptions map[string]map[string]builtin.Bounds
	// Filter is its template and its dictionary of text search.
	Filter *textsearch.Filter
	// Methods describes the access methods among the rows, with their operator classes.
	Methods map[string]builtin.AccessMethod
	// Settings are its configuration parameters.
	Settings []settings.Parameter
}

// Trigger is a trigger function that sets one column of the new row. It is asked when a write is planned, and returns the name of
// that column and an expression for its value.
type Trigger func(TriggerCall) (column, value string, err error)

// TriggerCall is how a Trigger is fired.
type TriggerCall struct {
	Table, Event       string // the event is INSERT, UPDATE or DELETE
	Before, ForEachRow bool
	Args               []string
	// TypeOf returns the type of a column of the table, or 0 if there is none of that name.
	TypeOf func(column string) types.OID
}

// added has the extensions by their names. Only the initialization of packages changes it.
var added = map[string]*Extension{}

// Add makes an extension a part of the program, while that is initialized. Those that it requires come first.
func Add(x *Extension) {
	added[x.Name] = x
	maps.Copy(routines, x.Routines)
	if x.Scripts == nil {
		types.AddExtension(syscat.AddExtension(x.Name, x.Rows), x.Types)
	}
	builtin.AddCollations(x.Types)
	builtin.AddFunctions(x.Name, x.Functions, x.RunsQueries)
	builtin.AddIndexes(x.Methods, x.Inverted)
	settings.AddExtension(x.Settings)
	if x.Filter != nil {
		textsearch.AddFilter(x.Filter)
	}
}

// Named returns the extension of a name. For one that is not in the program that is an empty value.
func Named(name string) *Extension {
	if x := added[name]; x != nil {
		return x
	}
	return &Extension{Name: name}
}

// Names returns those of all extensions in the program, in order.
func Names() []string { return slices.Sorted(maps.Keys(added)) }

// TriggerOf returns the trigger function of an extension that has an OID, or nil.
func TriggerOf(oid uint32) Trigger {
	if f := builtin.FunctionByOID(types.OID(oid)); f != nil && f.Extension != "" {
		return added[f.Extension].Triggers[f.Name]
	}
	return nil
}
