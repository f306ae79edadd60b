// Package bloom is the extension bloom: an access method whose indexes are only recorded.
package bloom

import (
	_ "embed"
	"strconv"

	// the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
)

//go:embed 16-bloom.txt
var rows string

// Extension is bloom.
var Extension = &extension.Extension{
	Name: "bloom", Rows: rows,
	Methods: map[string]builtin.AccessMethod{
		"bloom": {CanMultiColumn: true, BitmapScan: true, Strategies: 1, Functions: 2, OptionsFunction: 2, Options: options()},
	},
}

func options() map[string]builtin.Bounds {
	options := map[string]builtin.Bounds{"length": {Least: 1, Most: 4096}}
	for column := range 32 {
		options["col"+strconv.Itoa(column+1)] = builtin.Bounds{Least: 1, Most: 4095}
	}
	return options
}
