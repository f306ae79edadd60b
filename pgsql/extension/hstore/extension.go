// Package hstore is the extension hstore: sets of keys with their values.
package hstore

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 4-hstore.txt
var rows string

// Extension is hstore.
var Extension = &extension.Extension{
	Name: "hstore", Rows: rows, Functions: register,
	Types: map[types.OID]types.Definition{hstoreOID: {
		Input: types.Plain(input), Receive: types.Plain(hstoreRecv), Send: hstoreSend, Hashed: types.AppendStored, JSON: asJSON,
		SubscriptHint: "Use the operators -> and ||.",
		From:          map[types.OID]types.Conversion{types.TextArrayOID: func(v types.Value, _ int32) (types.Value, error) { return ofArray(v) }},
		To: map[types.OID]types.Conversion{
			types.JSONOID: func(v types.Value, _ int32) (types.Value, error) { return types.TextBytes(asJSON(nil, v, nil)), nil },
			types.JSONBOID: func(v types.Value, _ int32) (types.Value, error) {
				return types.ParseText(types.JSONBOID, -1, asJSON(nil, v, nil), nil)
			},
		},
	}},
	Inverted:     []builtin.Inverted{{Type: hstoreOID, Class: func(*builtin.Env) *inverted.Class { return inverted.Documents(keysOf) }}},
	ClassOptions: map[string]map[string]builtin.Bounds{"gist_hstore_ops": builtin.SignatureOptions},
}

const hstoreOID = types.FirstOfExtensions + 4*types.ExtensionStep

func input(text []byte) (types.Value, error) {
	pairs, err := parse(text)
	return valueOf(pairs), err
}

func asJSON(dst []byte, v types.Value, _ *types.Env) []byte {
	return appendJSON(dst, pairsOf(v), false)
}

// keysOf returns the keys that an inverted index has of a value.
func keysOf(v types.Value, meter *types.Meter) (keys []string, err error) {
	for _, p := range pairsOf(v) {
		keys = append(keys, inverted.NameKey(p.Key), inverted.ValueKey(p.Key+"\x00"+p.Value))
	}
	return keys, meter.Charge(inverted.KeyWork * len(keys))
}
