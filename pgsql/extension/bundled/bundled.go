// Package bundled has the list of the extensions that CREATE EXTENSION can install. To import it makes them a part of the program.
package bundled

import "polyreme/pgsql/extension"

// all has each extension after those that it requires.
var all = []*extension.Extension{}

func init() {
	for _, x := range all {
		extension.Add(x)
	}
}
