// Package earthdistance is the extension earthdistance: distances on the surface of the earth.
package earthdistance

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 14-earthdistance.txt
var rows string

// Extension is earthdistance.
var Extension = &extension.Extension{
	Name: "earthdistance", Rows: rows, Functions: register,
}
