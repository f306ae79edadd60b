package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// PartitionConstraint is the expression that holds for the rows of a partition, "" where it may have
// any. It is never NULL.
func (e *Edit) PartitionConstraint(r *Relation) string {
	var all []string
	for ; r.Bound != nil; r = e.Peek(r.Parents[0]) {
		all = append(e.boundTerms(e.Peek(r.Parents[0]), r.Bound), all...)
	}
	return connect(" AND ", all)
}

func connect(by string, terms []string) string {
	if len(terms) < 2 {
		return strings.Join(terms, "")
	}
	return "(" + strings.Join(terms, by) + ")"
}

// boundText writes conditions over the key of a bound.
type boundText struct {
	*Bound
	keys []string
}

// boundTerms are the conditions that a bound amounts to.
func (e *Edit) boundTerms(parent *Relation, b *Bound) []string {
	t := boundText{b, e.base.collatedKeys(parent)}
	switch {
	case b.Modulus > 0:
		return []string{fmt.Sprintf("satisfies_hash_partition('%d'::oid, %d, %d, %s)", parent.OID, b.Modulus, b.Remainder, strings.Join(t.keys, ", "))}
	case b.In != nil:
		return t.among(b.In)
	case b.From != nil:
		return append(t.present(), t.between(b.From, b.To)...)
	}
	var values []Datum
	var ranges, taken []string
	for _, other := range e.Children(parent.OID) {
		if values = append(values, other.Bound.In...); other.Bound.From != nil {
			ranges = append(ranges, cmp.Or(connect(" AND ", t.between(other.Bound.From, other.Bound.To)), "true"))
		}
	}
	switch slices.SortFunc(values, b.byValue); {
	case values != nil:
		taken = t.among(values)
	case ranges != nil:
		taken = append(t.present(), connect(" OR ", ranges))
	default:
		return nil
	}
	return []string{"(NOT " + connect(" AND ", taken) + ")"}
}

func (t boundText) present() (terms []string) {
	for i, key := range t.keys {
		if types.IsComposite(t.Types[i]) { // its fields may be NULL
			terms = append(terms, "("+key+" IS DISTINCT FROM NULL)")
		} else {
			terms = append(terms, "("+key+" IS NOT NULL)")
		}
	}
	return terms
}

// term compares column i of the key.
func (t boundText) term(i int, op, value string) string {
	if t.Types[i] == types.VarcharOID {
		return "((" + t.keys[i] + ")::text " + op + " " + value + ")"
	}
	return "(" + t.keys[i] + " " + op + " " + value + ")"
}

func (t boundText) among(list []Datum) []string {
	var values, equal []string
	for _, d := range list {
		if !d.isNull() {
			values, equal = append(values, d.Text), append(equal, t.term(0, "=", d.Text))
		}
	}
	if len(values) > 1 && types.ElemOf(t.Types[0]) == 0 {
		array := "(ARRAY[" + strings.Join(values, ", ") + "])"
		if t.Types[0] == types.VarcharOID {
			array = "(" + array + "::text[])"
		}
		equal = []string{t.term(0, "= ANY", array)}
	}
	if len(values) < len(list) {
		return []string{connect(" OR ", append([]string{"(" + t.keys[0] + " IS NULL)"}, equal...))}
	}
	return append(t.present(), connect(" OR ", equal))
}

func (t boundText) between(from, to []Datum) (terms []string) {
	common := -t.Order(from, to) - 1
	for i := range common {
		terms = append(terms, t.term(i, "=", from[i].Text))
	}
	return slices.DeleteFunc(append(terms, t.beyond(common, from, ">", -1), t.beyond(common, to, "<", 1)), func(s string) bool { return s == "" })
}

// beyond compares the key from a column on with an end of a range. open is the infinity that makes
// the end wider.
func (t boundText) beyond(first int, end []Datum, op string, open int) string {
	var ways, equal []string
	for i := first; i < len(end) && end[i].Infinite == 0; i++ {
		rest := -1 // behind the last column is MINVALUE: the lower end belongs to the range, the upper does not
		if i+1 < len(end) {
			rest = end[i+1].Infinite
		}
		if rest == open {
			op += "="
		}
		ways = append(ways, connect(" AND ", append(slices.Clip(equal), t.term(i, op, end[i].Text))))
		equal = append(equal, t.term(i, "=", end[i].Text))
	}
	return connect(" OR ", ways)
}

// collatedKeys are the KeyTexts of a table, with COLLATE where they might compare otherwise without it.
func (c *Catalog) collatedKeys(r *Relation) []string {
	texts := r.KeyTexts()
	for i, key := range r.Key.Columns {
		differs := func(other uint32) bool { return other != 0 && c.Locale(other) != c.Locale(key.Collation) }
		may := differs(DefaultCollationOID) || slices.ContainsFunc(r.Columns, func(column *Column) bool { return differs(column.Collation) })
		if key.Num != 0 {
			may = differs(r.ColumnByNum(key.Num).Collation)
		}
		if may && key.Collation != 0 {
			texts[i] = "(" + texts[i] + collateWord + CollationMark(key.Collation) + ")"
		}
	}
	return texts
}
