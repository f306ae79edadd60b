// Package tablefunc is the extension tablefunc: functions that run queries, such as crosstab. Package session/tablefunc has their code.
package tablefunc

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
)

//go:embed 12-tablefunc.txt
var rows string

// Extension is tablefunc.
var Extension = &extension.Extension{
	Name: "tablefunc", Rows: rows, RunsQueries: true,
}
