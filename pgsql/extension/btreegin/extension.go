// Package btreegin is the extension btree_gin: GIN indexes over plain types. These columns of an index are only recorded.
package btreegin

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 5-btree_gin.txt
var rows string

// Extension is btree_gin.
var Extension = &extension.Extension{Name: "btree_gin", Rows: rows}
