// Package systemrows is the extension tsm_system_rows: TABLESAMPLE SYSTEM_ROWS (n), which takes so many rows by chance.
package systemrows

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 19-tsm_system_rows.txt
var rows string

// Extension is tsm_system_rows.
var Extension = &extension.Extension{Name: "tsm_system_rows", Rows: rows, CountsRows: []string{"system_rows"}}
