// Package bundled has the list of the extensions that CREATE EXTENSION can install. To import it makes them a part of the program.
package bundled

import (
	"polyreme/pgsql/extension"
	"polyreme/pgsql/extension/vector"
)

// all has each extension after those that it requires.
var all = []*extension.Extension{
	vector.Extension,
}

func init() {
	for _, x := range all {
		extension.Add(x)
	}
}
