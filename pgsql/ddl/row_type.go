package ddl

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A stored row value has the names and types of its fields with it. So where a composite type, or a table,
// gets other attributes, all values of its type are written anew.

// reshapeRows has the columns follow whose values have rows of a type that changes. It returns the relations of these types.
func (d *Planner) reshapeRows() (changed []*catalog.Relation) {
	same := func(a, b *catalog.Column) bool {
		return a.Num == b.Num && a.Name == b.Name && a.Type == b.Type && a.Typmod == b.Typmod && a.Domain == b.Domain
	}
	for _, oid := range d.Edit.Changed() {
		was, is := d.names.Catalog.RelationByOID(oid), d.Edit.Peek(oid)
		if was != nil && is != nil && is.RowType != 0 && !slices.EqualFunc(was.LiveColumns(), is.LiveColumns(), same) {
			changed = append(changed, is)
		}
	}
	edited := d.Edit.Changed()
	for _, is := range changed {
		d.checkKeysOf(is)
		for _, r := range d.names.Catalog.Storing(is.OID) {
			for _, c := range r.LiveColumns() {
				if now := d.Edit.Peek(r.OID); now == nil || now.Columns[c.Num-1].Dropped || !d.names.Catalog.Within(is.OID, c.Type) {
					continue
				}
				settled := slices.Contains(edited, r.OID) && !slices.ContainsFunc(d.altered, func(t *alteration) bool { return t.r.OID == r.OID })
				d.reshapeColumn(is, r, c, settled)
			}
		}
	}
	return changed
}

// checkKeysOf refuses another type for an attribute of rows that the expression of an index gives.
func (d *Planner) checkKeysOf(is *catalog.Relation) {
	cat := d.names.Catalog
	if !slices.ContainsFunc(cat.RelationByOID(is.OID).LiveColumns(), func(was *catalog.Column) bool {
		now := is.Columns[was.Num-1]
		return !now.Dropped && (now.Type != was.Type || now.Typmod != was.Typmod)
	}) {
		return
	}
	for _, r := range cat.Relations() {
		if r.Index == nil || r.Index.Table == is.OID {
			continue
		}
		for _, key := range r.Index.Columns {
			if key.Num == 0 && cat.Within(is.OID, key.Type) {
				d.fail(-1, errRowsStored(is, r.Name, key.Name))
			}
		}
	}
}

// errRowsStored refuses a change of a type, or of a table, whose rows a column has.
func errRowsStored(is *catalog.Relation, relation, column string) *pgerr.Error {
	if is.Kind == catalog.KindComposite {
		return pgerr.New(pgerr.FeatureNotSupported, "cannot alter type \"%s\" because column \"%s.%s\" uses it", is.Name, relation, column)
	}
	return pgerr.New(pgerr.FeatureNotSupported, "cannot alter %s \"%s\" because column \"%s.%s\" uses its row type", kindWord(is), is.Name, relation, column)
}

// reshapeColumn rewrites the column c of r for the attributes that a type has now. settled tells that
// the statement has finished another change of r.
func (d *Planner) reshapeColumn(is, r *catalog.Relation, c *catalog.Column, settled bool) {
	refusal := errRowsStored(is, r.Name, c.Name)
	before := d.names.Catalog.RelationByOID(is.OID).LiveColumns()
	fields, kept := []byte{}, 0
	for i, field := range is.LiveColumns() {
		var from types.Value
		switch at := slices.IndexFunc(before, func(c *catalog.Column) bool { return c.Num == field.Num }); {
		case at < 0 && (field.Default != "" || field.Identity != 0),
			at >= 0 && (before[at].Type != field.Type || before[at].Typmod != field.Typmod || before[at].Domain != field.Domain):
			d.fail(-1, refusal)
		case at >= 0:
			if from = types.IntValue(int64(at)); at == i && before[at].Name == field.Name {
				kept++
			}
		}
		fields = types.AppendRecord(fields, types.AppendRecordField(nil, types.RecordField{Name: field.Name, Type: field.Type, Typmod: field.Typmod}), from)
	}
	if r.Kind != catalog.KindTable || settled || d.alter(r.OID).reliesOnFields(c, kept == len(before)) {
		d.fail(-1, refusal.WithHint("Drop the expressions and foreign keys over the column, or its materialized view, and make them again afterwards."))
	}
	t := d.alter(r.OID)
	v := t.values[c.Num]
	if v.x == nil {
		v = t.storedValue(r, catalog.QuoteIdent(c.Name))
	}
	v.x = &tree.Template{
		Base: tree.Typed(c.Type, c.Typmod, -1), SQL: fmt.Sprintf("row_reshape($1, %d, %d, $2)", c.Type, is.RowType),
		Args: []tree.Expr{v.x, &tree.Const{Base: tree.Typed(types.ByteaOID, -1, -1), Val: types.BlobValue(fields)}},
	}
	t.values[c.Num], t.reshaped = v, append(t.reshaped, c.Num)
	if t.again = true; c.Missing != "" {
		t.r.Columns[c.Num-1].Missing = catalog.MissingUnknown
	}
}

// reliesOnFields tells whether something of the table would be wrong if the rows in a column had other fields; with
// grows, if they had more.
func (t *alteration) reliesOnFields(c *catalog.Column, grows bool) bool {
	makesRows := func(text string) bool {
		return slices.ContainsFunc(catalog.UsedTypes(text), func(oid types.OID) bool { return t.names.Catalog.Composite(oid) != nil })
	}
	relies := func(text string) bool { return makesRows(text) || !grows && t.textUses(text, c.Num) }
	refers := func(k *catalog.Constraint) bool {
		return k.Kind == catalog.ForeignKey && slices.Contains(k.Columns, c.Num) || k.Kind == catalog.Check && relies(k.Expr)
	}
	return t.r.Key != nil && t.inPartitionKey(t.r, c) || slices.ContainsFunc(t.r.Constraints, refers) ||
		slices.ContainsFunc(t.names.Catalog.Domain(c.Domain).Checks(), func(k *catalog.Constraint) bool { return !grows || makesRows(k.Expr) }) ||
		slices.ContainsFunc(t.r.Columns, func(other *catalog.Column) bool {
			return other.Generated != 0 && !other.Dropped && relies(other.Default)
		}) ||
		slices.ContainsFunc(t.r.HiddenColumns(), func(h catalog.HiddenColumn) bool { return t.textUses(h.Expr, c.Num) }) ||
		slices.ContainsFunc(t.r.Indexes, func(i *catalog.Index) bool {
			return slices.ContainsFunc(i.Texts(), relies)
		})
}

// checkRowTypes refuses attributes that make a type a member of itself, or with which a view or the checks of a domain mean nothing.
func (d *Planner) checkRowTypes(next *catalog.Catalog, changed []*catalog.Relation) {
	for _, r := range changed {
		if slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool { return next.Within(r.OID, c.Type) }) {
			d.failf(-1, pgerr.InvalidTableDefinition, "composite type %s cannot be made a member of itself", r.Name)
		}
		for _, t := range next.Types() {
			if len(t.Checks) > 0 && next.Within(r.OID, next.BaseType(t.OID)) {
				d.checkDomainOver(next, t, r)
			}
		}
		d.checkViewsOf(next, r)
	}
}

// checkDomainOver fails unless the checks of a domain can be computed with the attributes that r has now.
func (d *Planner) checkDomainOver(next *catalog.Catalog, t *catalog.Type, r *catalog.Relation) {
	for _, k := range t.Checks {
		err := analyzed(next, func(a *analyze.Analyzer) { a.CatalogExpr(a.DomainScope(next.Domain(t.OID), "c1"), k.Expr) })
		if pgerr.Code(err) != pgerr.UndefinedColumn {
			d.names.Check(-1, err)
			continue
		}
		for _, c := range d.names.Catalog.RelationByOID(r.OID).LiveColumns() {
			if r.Columns[c.Num-1].Dropped {
				column := "column " + catalog.QuoteIdent(c.Name) + " of composite " + d.describe(r)
				d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because other objects depend on it", column).
					WithDetail("constraint %s depends on %s", catalog.QuoteIdent(k.Name), column).WithHint("Drop the constraint first."))
			}
		}
		d.fail(-1, pgerr.Unsupported("renaming an attribute that the constraint %s of a domain names is not supported", k.Name).WithHint("Drop the constraint first."))
	}
}

// checkViewsOf fails unless the views that have values of a row type can be read with the attributes that it has now.
func (d *Planner) checkViewsOf(next *catalog.Catalog, r *catalog.Relation) {
	for _, view := range next.Relations() {
		if view.View == nil || view.System || !slices.Contains(next.CompositesOf(view.View), r.OID) {
			continue
		}
		if analyzed(next, func(a *analyze.Analyzer) { a.StoredQuery(view.View.SQL) }) != nil {
			d.fail(-1, pgerr.Unsupported("changing the attributes of type %s that view \"%s\" relies on is not supported", r.Name, view.Name).
				WithHint("Drop the view first, and create it again afterwards."))
		}
	}
}

// analyzed returns the error of analyzing a text of the catalog, if there is one.
func analyzed(c *catalog.Catalog, text func(*analyze.Analyzer)) (err error) {
	defer lookup.Recover(&err)
	text(analyze.New("", lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.CatalogText))
	return nil
}

// reshapingSQL returns SQLite's text for what reshapeColumn has made of a column.
func reshapingSQL(x tree.Expr, column string) string {
	call, ok := x.(*tree.Template)
	if !ok {
		return column
	}
	fields := "x'" + hex.EncodeToString(call.Args[1].(*tree.Const).Val.Bytes) + "'"
	return strings.NewReplacer("$1", reshapingSQL(call.Args[0], column), "$2", fields).Replace(call.SQL)
}
