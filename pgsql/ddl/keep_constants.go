package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The texts of the catalog have the fields of a row by position, and the bodies of functions have the values of an enum by label. So these texts
// are written anew when a type gets other attributes or labels.

// keepRows does so for the row types of some relations.
func (d *Planner) keepRows(changed []*catalog.Relation) {
	if len(changed) == 0 {
		return
	}
	after, edited := d.Edit.Draft(), len(d.Edit.Changed())
	for _, t := range after.Types() {
		d.keepRowsOfDomain(t, after)
	}
	for _, f := range after.Functions() {
		for i, was := range f.Defaults {
			if is := d.reshaped(after, was); is != was {
				kept := d.respell(f)
				kept.Defaults = slices.Replace(slices.Clone(kept.Defaults), i, i+1, is)
			}
		}
	}
	d.keepBodies(after, func(f *catalog.Function) bool { return mayMeetRows(f, d.names.Catalog, after) })
	if len(d.Edit.Changed()) > edited { // The relations may use these functions and domains.
		after = d.Edit.Draft()
	}
	for _, r := range after.Relations() {
		if r.System || r.Index != nil {
			continue
		}
		if d.keepRowsOfRelation(r, after); r.View != nil {
			d.keepRowsOfView(r, after)
		}
	}
}

// reshaped is catalog.Catalog.ReshapedText. It refuses a new attribute that cannot be NULL, since the text would fail for it.
func (d *Planner) reshaped(after *catalog.Catalog, was string) string {
	is := after.ReshapedText(d.names.Catalog, was)
	if is == was {
		return was
	}
	for _, oid := range catalog.UsedTypes(is) {
		for _, c := range cmp.Or(after.Composite(oid), &catalog.Relation{}).LiveColumns() {
			if after.Domain(c.Domain).NotNull() && int(c.Num) > len(d.names.Catalog.Composite(oid).Columns) {
				d.fail(-1, pgerr.Unsupported("adding an attribute of a NOT NULL domain is not supported while the schema spells out rows of its type").
					WithHint("Drop the view, default or constraint with these rows first, and create it again afterwards."))
			}
		}
	}
	return is
}

func (d *Planner) keepRowsOfRelation(r *catalog.Relation, after *catalog.Catalog) {
	before := d.names.Catalog
	for _, i := range r.Indexes {
		if slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool {
			return !after.SameFields(before, key.Type) && d.reshaped(after, key.Expr) != key.Expr
		}) {
			d.fail(-1, pgerr.Unsupported("changing the attributes of the rows that index \"%s\" builds is not supported", i.Name).
				WithHint("Drop the index first, and create it again afterwards."))
		}
	}
	for n, x := range r.Expressions() {
		was := *x.Text
		if x.Column != nil && !after.SameFields(before, x.Column.Type) {
			was = d.withAssignment(r, x.Column)
		}
		is := d.reshaped(after, was)
		if is == was {
			continue
		}
		if err := analyzed(after, func(a *analyze.Analyzer) { a.CatalogExpr(a.RelationScope(r), is) }); pgerr.Code(err) == pgerr.UndefinedColumn {
			d.fail(-1, pgerr.Unsupported("dropping an attribute that an expression of \"%s\" relies on is not supported", r.Name).
				WithHint("Drop the default, constraint or index first."))
		}
		*d.Edit.Relation(r.OID).Expressions()[n].Text = is
	}
	for n, t := range r.Triggers {
		if is := d.reshaped(after, t.When); is != t.When {
			d.Edit.Relation(r.OID).Triggers[n].When = is
		}
	}
}

// withAssignment returns the default of a column with the cast to its type, which the catalog leaves out.
func (d *Planner) withAssignment(r *catalog.Relation, c *catalog.Column) string {
	text := c.Default
	_ = analyzed(d.names.Catalog, func(a *analyze.Analyzer) { // A default that fails already stays as it is.
		if strings.Contains(text, "ROW(") {
			if x, ok := a.CoerceTo(a.CatalogExpr(a.RelationScope(r), text), c.Type, -1, typeconv.Assignment, -1); ok {
				text, _ = deparse.Expr(x, "")
			}
		}
	})
	return text
}

// keepRowsOfView prints the query first, since the text of a view lacks the casts that its author has left out.
func (d *Planner) keepRowsOfView(view *catalog.Relation, after *catalog.Catalog) {
	before, text := d.names.Catalog, view.View.SQL
	var met []types.OID
	for _, oid := range before.CompositesOf(view.View) {
		met = append(met, types.OID(before.RelationByOID(oid).RowType))
	}
	for _, oid := range catalog.UsedFunctions(text) {
		if f := before.Function(oid); f != nil {
			met = append(append(met, f.ArgTypes...), f.ResultType)
		}
	}
	if !slices.ContainsFunc(met, func(oid types.OID) bool { return !after.SameFields(before, oid) }) {
		return
	}
	q, err := printableQuery(before, text)
	if err != nil {
		return
	}
	was, _ := keptText(q, text, after)
	is := d.reshaped(after, was)
	if is == was {
		return
	}
	if now, err := printableQuery(after, is); err != nil || rowMakers(now) != rowMakers(q) {
		d.fail(-1, pgerr.Unsupported("this change of attributes is not supported while view \"%s\" relies on them", view.Name).
			WithHint("Drop the view first, and create it again afterwards."))
	}
	d.Edit.Relation(view.OID).View.SQL = is
}

// rowMakers counts the select lists that aggregate, and their set-returning calls. These decide how many rows there are, even from a dropped field.
func rowMakers(q *tree.Query) (count int) {
	tree.EachQuery(q, func(q *tree.Query) {
		if q.HasAgg {
			count++
		}
		if q.Sets != nil && q.Sets.Function != nil {
			count += len(q.Sets.Function.Calls)
		}
	})
	return count
}

func (d *Planner) keepRowsOfDomain(t *catalog.Type, after *catalog.Catalog) {
	typed := d.withAssignment(&catalog.Relation{}, &catalog.Column{Type: after.BaseType(t.OID), Default: t.Default})
	if is := d.reshaped(after, typed); is != typed {
		d.Edit.Type(t.OID).Default = is
	}
	for n, was := range t.Checks {
		k := *was
		if k.Expr = d.reshaped(after, was.Expr); k.Expr != was.Expr {
			kept := d.Edit.Type(t.OID)
			kept.Checks = slices.Replace(slices.Clone(kept.Checks), n, n+1, &k)
		}
	}
}

// keepBodies gives the bodies with RETURN or BEGIN ATOMIC the text that they need in a later catalog. It looks only at the suspects.
func (d *Planner) keepBodies(after *catalog.Catalog, suspect func(*catalog.Function) bool) {
	for _, f := range after.Functions() {
		if !f.Atomic || f.Extension != 0 || !suspect(f) {
			continue
		}
		if body := d.laterBody(f, d.names.Catalog, after); body != f.Body {
			d.respell(f).Body = body
		}
	}
}

// mayMeetRows tells whether such a body names anything that takes or gives values of a type with other attributes in a later catalog.
func mayMeetRows(f *catalog.Function, before, after *catalog.Catalog) bool {
	changes := func(oid types.OID) bool { return !after.SameFields(before, oid) }
	passes := func(f *catalog.Function) bool {
		return f != nil && (changes(f.ResultType) || slices.ContainsFunc(slices.Concat(f.ArgTypes, f.AllTypes), changes))
	}
	return !f.Bound || passes(f) || slices.ContainsFunc(f.Names, func(n catalog.Named) bool {
		switch n.Class {
		case catalog.PgTypeOID:
			return changes(types.OID(n.OID))
		case catalog.PgProcOID:
			return passes(before.Function(n.OID))
		case catalog.PgClassOID:
			r := before.RelationByOID(n.OID)
			return r != nil && changes(types.OID(r.RowType))
		}
		return true
	})
}

// respell returns a function for a change that keeps its meaning.
func (d *Planner) respell(f *catalog.Function) *catalog.Function {
	d.respelled = append(d.respelled, uint32(f.OID))
	return d.Edit.Function(uint32(f.OID))
}
