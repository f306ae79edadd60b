// Package cube is the extension cube: boxes in a space of many dimensions.
package cube

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 13-cube.txt
var rows string

// Extension is cube.
var Extension = &extension.Extension{
	Name: "cube", Rows: rows, Functions: register,
	Types: map[types.OID]types.Definition{cubeOID: {
		Input: types.Plain(cubeIn), Receive: types.Plain(cubeRecv), Output: cubeOut,
		Send:      func(dst []byte, v types.Value, _ *types.Env) []byte { return Of(v).appendBinary(dst) },
		Collation: collation, Compare: compare,
		EqualKey: func(dst []byte, v types.Value) []byte { return Of(v).appendEqualKey(dst) },
	}},
	Inverted: []builtin.Inverted{{Type: cubeOID, Class: cubes}},
}

const cubeOID = types.FirstOfExtensions + 13*types.ExtensionStep
