// Package fuzzystrmatch is the extension fuzzystrmatch: edit distances and Soundex.
package fuzzystrmatch

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 8-fuzzystrmatch.txt
var rows string

// Extension is fuzzystrmatch.
var Extension = &extension.Extension{
	Name: "fuzzystrmatch", Rows: rows, Functions: register,
}
