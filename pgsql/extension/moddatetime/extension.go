// Package moddatetime is the extension moddatetime: a trigger that notes when a row was last updated.
package moddatetime

import (
	_ "embed" // the rows

	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

//go:embed 18-moddatetime.txt
var rows string

// Extension is moddatetime.
var Extension = &extension.Extension{
	Name: "moddatetime", Rows: rows,
	Triggers: map[string]extension.Trigger{"moddatetime": stamp},
}

// stamp sets the column that the trigger names to the time of the transaction. Its errors are PostgreSQL's.
func stamp(call extension.TriggerCall) (column, value string, _ error) {
	switch {
	case !call.ForEachRow:
		return "", "", pgerr.New(pgerr.InternalError, "moddatetime: must be fired for row")
	case !call.Before:
		return "", "", pgerr.New(pgerr.InternalError, "moddatetime: must be fired before event")
	case call.Event != "UPDATE":
		return "", "", pgerr.New(pgerr.InternalError, "moddatetime: cannot process %s events", call.Event)
	case len(call.Args) != 1:
		return "", "", pgerr.New(pgerr.InternalError, "moddatetime (%s): A single argument was expected", call.Table)
	}
	switch column = call.Args[0]; call.TypeOf(column) {
	case 0:
		return "", "", pgerr.New(pgerr.TriggeredActionException, "\"%s\" has no attribute \"%s\"", call.Table, column)
	case types.TimestampOID, types.TimestamptzOID:
		return column, "CURRENT_TIMESTAMP", nil
	}
	return "", "", pgerr.New(pgerr.TriggeredActionException, "attribute \"%s\" of \"%s\" must be type TIMESTAMP or TIMESTAMPTZ", column, call.Table)
}
