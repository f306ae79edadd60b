// Package btreegist is the extension btree_gist: GiST indexes and exclusion constraints over plain types.
package btreegist

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 6-btree_gist.txt
var rows string

// Extension is btree_gist.
var Extension = &extension.Extension{Name: "btree_gist", Rows: rows}
