// Package intarray is the extension intarray: arrays of integers as lists and as sets.
package intarray

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
)

//go:embed 9-intarray.txt
var rows string

// Extension is intarray.
var Extension = &extension.Extension{
	Name: "intarray", Rows: rows, Functions: register,
	ClassOptions: map[string]map[string]builtin.Bounds{"gist__int_ops": {"numranges": {Least: 1, Most: 252}}, "gist__intbig_ops": builtin.SignatureOptions},
}
