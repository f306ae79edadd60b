package builtin

import (
	"regexp"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// walFileName has a timeline, and the high and the low part of the number of a segment.
var walFileName = regexp.MustCompile(`^([[:xdigit:]]{8})([[:xdigit:]]{8})([[:xdigit:]]{8})$`)

// registerLaterAdministration implements two functions of PostgreSQL 16 to 18 that only compute something about PostgreSQL's own terms.
func registerLaterAdministration(r *registry) {
	r.set("pg_split_walfile_name", "$1", []string{"segment_number", "timeline_id"}, func(e *Env, a []types.Value) (Rows, error) {
		parts := walFileName.FindSubmatch(a[0].Bytes)
		if parts == nil {
			return nil, pgerr.New(pgerr.InvalidParameterValue, "invalid WAL file name \"%s\"", a[0].Bytes)
		}
		number := func(i int) int64 {
			n, _ := strconv.ParseInt(string(parts[i]), 16, 64) // eight digits fit
			return n
		}
		return &singleRow{[]types.Value{e.numeric(types.NumericInt(number(2)*segmentsPerHigh + number(3))).Clone(), types.IntValue(number(1))}}, nil
	})
	// It gives the strategy of an R-tree for each kind of comparison: <, <=, =, >=, >, overlaps, contained by.
	r.native("(CASE $1 WHEN 1 THEN 20 WHEN 2 THEN 21 WHEN 3 THEN 18 WHEN 4 THEN 23 WHEN 5 THEN 22 WHEN 7 THEN 3 WHEN 8 THEN 8 ELSE 0 * $1 END)", "gist_translate_cmptype_common")
}
