package extension

import (
	"slices"
	"strings"

	"polyreme/pgwire/pgerr"
)

// writtenInC are the beginnings of the names of well-known extensions that stay out.
var writtenInC = []string{"postgis", "pgrouting", "timescaledb", "citus", "vectorscale", "vchord", "pg_search", "plpython", "plperl", "pltcl", "plv8"}

func errNotAvailable(name string) *pgerr.Error {
	return pgerr.New(pgerr.FeatureNotSupported, "extension \"%s\" is not available", name)
}

// LoadsCode is the error of an extension that needs a library.
func LoadsCode(name string) *pgerr.Error {
	return errNotAvailable(name).WithDetail("It is code in C, which a node cannot load: all nodes must compute the same from the log.").
		WithHint("pg_available_extensions lists the extensions that can be installed. Data that needs this one has to stay in PostgreSQL.")
}

// Unavailable is the error of an extension that is neither in the program nor in the node's directory of extensions, "" for none.
func Unavailable(name, dir string) *pgerr.Error {
	const how = "If it is written in SQL alone, "
	switch {
	case name == "postgres_fdw" || name == "file_fdw":
		return errNotAvailable(name).WithHint("A node connects to no other server and reads no files for a query. Load the rows with COPY … FROM STDIN.")
	case slices.ContainsFunc(writtenInC, func(family string) bool { return strings.HasPrefix(name, family) }):
		return LoadsCode(name)
	case dir == "":
		return errNotAvailable(name).WithDetail("It is not built in, and this node has no directory of extensions.").
			WithHint(how + "start the node with --extension-dir and the directory that has its control file.")
	}
	return errNotAvailable(name).WithDetail("It is not built in, and this node has no file \"%s/%s.control\".", dir, name).
		WithHint(how + "put its control file and its scripts into that directory.")
}
