package catalog

import "slices"

// systemColumns are those that every table has, with the numbers from -1 down.
var systemColumns = []string{"ctid", "xmin", "cmin", "xmax", "cmax", "tableoid"}

// SystemColumnNum returns the number of the system column with a name, or 0.
func SystemColumnNum(name string) int16 { return int16(-1 - slices.Index(systemColumns, name)) }
