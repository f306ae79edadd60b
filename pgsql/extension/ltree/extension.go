// Package ltree is the extension ltree: paths of labels, and patterns for them.
package ltree

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 10-ltree.txt
var rows string

// Extension is ltree.
var Extension = &extension.Extension{
	Name: "ltree", Rows: rows, Functions: register,
	Types: map[types.OID]types.Definition{
		ltreeOID:  {Input: types.Plain(ltreeIn), Receive: types.Plain(versioned(ltreeIn)), Send: sendVersioned, Hashed: types.AppendStored},
		lqueryOID: {Input: types.Plain(lqueryIn), Receive: types.Plain(versioned(lqueryIn)), Send: sendVersioned},
	},
	ClassOptions: map[string]map[string]builtin.Bounds{"gist_ltree_ops": builtin.SignatureOptions, "gist__ltree_ops": builtin.SignatureOptions},
}

const (
	ltreeOID = types.FirstOfExtensions + 10*types.ExtensionStep + iota*types.TypeStep
	lqueryOID
)
