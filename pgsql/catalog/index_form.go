package catalog

import "polyreme/pgsql/rowedit"

// IndexForms is the modulus by which pg_class.relpages of an index holds two things. The remainder says how the index is stored.
// The multiple of IndexForms is its size at the last ANALYZE.
const IndexForms = rowedit.IndexForms

// The forms besides the plain ones, which are 1, and 0 for a partitioned index.
const (
	invertedForm         = 2
	computedForm         = 3
	computedInvertedForm = 4
	stopsEarlyForm       = 5
	brinTreeForm         = 6
	shapesForm           = 7

	exactForm = 8 // is added to another
)

// form is the remainder of relpages for the index. plain is that of one without any peculiarity.
func (i *Index) form(plain int) int {
	form := plain
	switch {
	case i.Shapes:
		form = shapesForm
	case i.Inverted && i.Computed:
		form = computedInvertedForm
	case i.Inverted:
		form = invertedForm
	case i.Computed:
		form = computedForm
	case i.StopsEarly:
		form = stopsEarlyForm
	case i.BRINTree:
		form = brinTreeForm
	}
	if i.Exact {
		form += exactForm
	}
	return form
}

// readForm is the inverse of form.
func (i *Index) readForm(relpages int64) {
	form := relpages % exactForm
	i.Exact = relpages%IndexForms >= exactForm
	i.Shapes = form == shapesForm
	i.Inverted = form == invertedForm || form == computedInvertedForm || i.Shapes
	i.Computed = form == computedForm || form == computedInvertedForm
	i.StopsEarly, i.BRINTree = form == stopsEarlyForm, form == brinTreeForm
}

// Abandon makes a new index an Unbuilt one, which has no form.
func (i *Index) Abandon() {
	i.Unbuilt, i.Invalid, i.UniqueOnceBuilt, i.Unique = true, true, i.Unique, false
	i.readForm(0)
}

// SetIndexPages returns the Op that gives an index about so many relpages, and keeps its form.
func SetIndexPages(index uint32, pages int64) Op {
	op := setByOID("pg_class", index, "relpages", number(pages-pages%IndexForms))
	op.Rows.Rule = rowedit.IndexPages
	return op
}
