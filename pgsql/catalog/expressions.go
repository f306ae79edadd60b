package catalog

// Expression is a text that a relation keeps over its rows. The text is "" where there is no default or predicate, or a key is a column.
type Expression struct {
	Text *string
	// Column is the one whose default it is. Otherwise it is nil, and Of is the OID of a constraint or an index.
	Column *Column
	Of     uint32
}

// Expressions returns those of the relation's columns, constraints and indexes.
func (r *Relation) Expressions() (all []Expression) {
	for _, c := range r.LiveColumns() {
		all = append(all, Expression{Text: &c.Default, Column: c})
	}
	for _, k := range r.Constraints {
		all = append(all, Expression{Text: &k.Expr, Of: k.OID})
	}
	for _, i := range r.Indexes {
		for _, text := range i.places() {
			all = append(all, Expression{Text: text, Of: i.OID})
		}
	}
	return all
}

func (i *Index) places() []*string {
	places := []*string{&i.Where}
	for n := range i.Columns {
		places = append(places, &i.Columns[n].Expr)
	}
	return places
}

// Texts returns the predicate and the expressions of the index, as far as it has any.
func (i *Index) Texts() (texts []string) {
	for _, text := range i.places() {
		if *text != "" {
			texts = append(texts, *text)
		}
	}
	return texts
}
