package emit

import (
	"regexp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// nameLike matches the keys in which SQLite would take a text for the name of a column.
var nameLike = regexp.MustCompile(`^'|^\(+'([^']|'')*'\)+$`)

// IndexKey makes key number n of an index from the SQL of its value, for CREATE INDEX and for ON CONFLICT alike. SQLite takes
// NULLs to differ from each other: where they must not, a value of another storage class stands for NULL.
func IndexKey(i *catalog.Index, n int, sql string) string {
	if nameLike.MatchString(sql) {
		sql = "+" + sql
	}
	switch {
	case !i.NullsNotDistinct || !i.Immediate():
		return sql
	case types.StrictDecl(i.Columns[n].Type) == "BLOB":
		return "ifnull(" + sql + ", '')"
	}
	return "ifnull(" + sql + ", x'')"
}

// StandsForNull tells whether a value that an index has in the place of one of a type stands
// for NULL.
func StandsForNull(oid types.OID, v types.Value) bool {
	marker := types.Blob
	if types.StrictDecl(oid) == "BLOB" {
		marker = types.Text
	}
	return v.Kind == marker && len(v.Bytes) == 0
}
