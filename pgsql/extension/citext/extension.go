// Package citext is the extension citext: text that compares without regard to case.
package citext

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 2-citext.txt
var rows string

// Extension is citext.
var Extension = &extension.Extension{
	Name: "citext", Rows: rows, Functions: register,
	Types: map[types.OID]types.Definition{citextOID: {
		Input:     func(_ int32, text []byte, _ *types.Env) (types.Value, error) { return types.TextBytes(text), nil },
		Collation: types.CaselessCollation, Compare: types.CompareCaseless,
		Hashed: func(dst []byte, v types.Value, _ *types.Env) []byte { return types.AppendLower(dst, v.Bytes) },
		From:   map[types.OID]types.Conversion{types.BoolOID: asText(types.BoolOID), types.InetOID: asText(types.InetOID)},
	}},
}

const citextOID = types.FirstOfExtensions + 2*types.ExtensionStep

// asText is the cast to text of a type for which that is not its output.
func asText(from types.OID) types.Conversion {
	return func(v types.Value, _ int32) (types.Value, error) {
		return types.Cast(from, types.TextOID, -1, v, true, nil)
	}
}
