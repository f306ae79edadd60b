package catalog

import (
	"strings"

	"polyreme/pgsql/builtin"
)

// Immediate tells whether the index is unique at any time.
func (i *Index) Immediate() bool { return i.Unique && !i.Deferrable }

// Asserted tells whether the index has a constraint that SQLite does not keep: a query follows
// each write.
func (i *Index) Asserted() bool { return i.Deferrable || i.Excludes != nil }

// OperatorName is the operator by which key number n of two rows conflicts.
func (i *Index) OperatorName(n int) string {
	if i.Excludes == nil {
		return "="
	}
	return builtin.OperatorByOID(i.Excludes[n]).Name
}

// StoredOrder returns the numbers of the keys as SQLite's index has them: those with = first.
func (i *Index) StoredOrder() []int {
	var equal, others []int
	for n := range i.Columns {
		if i.OperatorName(n) == "=" {
			equal = append(equal, n)
		} else {
			others = append(others, n)
		}
	}
	return append(equal, others...)
}

// OwnsIndex tells whether Index is that of the constraint itself.
func (c *Constraint) OwnsIndex() bool {
	return c.Kind == PrimaryKey || c.Kind == Unique || c.Kind == Exclusion
}

// exclusion writes the definition of an EXCLUDE constraint.
func (p *Printer) exclusion(b *strings.Builder, r *Relation, i *Index, pretty bool) {
	b.WriteString("EXCLUDE")
	p.indexKeys(b, r, i, pretty, func(n int) string {
		op := builtin.OperatorByOID(i.Excludes[n])
		if op.Extension == "" || p.sees(op.Extension) {
			return " WITH " + op.Name
		}
		return " WITH OPERATOR(" + QuoteIdent(p.Catalog.SchemaByOID(p.Catalog.Extension(op.Extension).Schema).Name) + "." + op.Name + ")"
	})
	if i.Where != "" {
		b.WriteString(" WHERE (" + p.ExprText(i.Where, pretty) + ")")
	}
}

// KeyNames is "a, lower(b)" for the keys of an index, as errors have it.
func (p *Printer) KeyNames(r *Relation, i *Index) string {
	names := make([]string, len(i.Columns))
	for n := range names {
		names[n] = p.IndexColumn(r, i, n, true)
	}
	return strings.Join(names, ", ")
}
