package catalog

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Functions in LANGUAGE internal
//
// Such a function gives a built-in one another name or other attributes, mostly IMMUTABLE for an index. It runs as a function in SQL
// that calls the built-in one, and only pg_proc and its definition show the language internal. In that body a base type
// and the built-in type that it is stored as can be cast to each other (lookup.InternalBody).

const internalLanguage = "internal"

// ShownLanguage is the language that the function was declared with.
func (f *Function) ShownLanguage() string {
	if f.Internal != "" {
		return internalLanguage
	}
	return f.Language
}

// shownBody is its prosrc.
func (f *Function) shownBody() string {
	if f.Internal != "" {
		return f.Internal
	}
	return f.Body
}

// CallInternal gives a function that was declared in the language internal its body in SQL. It returns the built-in function that
// the old body names, or nil if there is none.
func (f *Function) CallInternal() *builtin.Function {
	var own *builtin.Function
	for other := range builtin.AllFunctions {
		fits := other.Source == f.Body && other.Kind == 'f' && other.Extension == "" && !other.Later
		if fits && (own == nil || slices.Equal(other.Args, f.ArgTypes)) {
			own = other
		}
	}
	if own == nil {
		return nil
	}
	args := make([]string, len(f.ArgTypes))
	for i := range args {
		args[i] = "$" + strconv.Itoa(i+1)
		if i < len(own.Args) && own.Args[i] != f.ArgTypes[i] && types.ByOID(own.Args[i]).Kind != 'p' {
			args[i] += "::pg_catalog." + QuoteIdent(types.ByOID(own.Args[i]).Name)
		}
	}
	if f.Variadic != 0 && own.Variadic != 0 {
		args[len(args)-1] = "VARIADIC " + args[len(args)-1]
	}
	f.Internal, f.Language = f.Body, "sql"
	f.Body = "SELECT pg_catalog." + QuoteIdent(own.Name) + "(" + strings.Join(args, ", ") + ")"
	if types.IsBase(f.ResultType) || types.IsShell(f.ResultType) {
		f.Body += "::" + TypeMark(f.ResultType)
	}
	return own
}
