package catalog

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// OverlapsSQL is SQLite's SQL for && of two periods of a type, which is a range or a multirange.
func OverlapsSQL(period types.OID, a, b string) string {
	name := "range_overlaps"
	if types.IsMultirange(period) {
		name = "multirange_overlaps_multirange"
	}
	return builtin.Expand(builtin.Functions(name)[0].SQL, []string{a, b}, []types.OID{period, period}, types.BoolOID)
}

// CoverSQL is the aggregate that tells whether the periods of some rows together contain another. It is NULL without rows.
func CoverSQL(period types.OID, part, whole string) string {
	_, multirange := types.RangeKin(period)
	kind, contains := types.AnyrangeOID, "multirange_contains_range"
	if period == multirange {
		kind, contains = types.AnymultirangeOID, "multirange_contains_multirange"
	}
	unions := builtin.Functions("range_agg")
	union := unions[slices.IndexFunc(unions, func(f *builtin.Function) bool { return f.Args[0] == kind })]
	all := builtin.Expand(union.SQL, []string{part}, []types.OID{period}, multirange)
	return builtin.Expand(builtin.Functions(contains)[0].SQL, []string{all, whole}, []types.OID{multirange, period}, types.BoolOID)
}
