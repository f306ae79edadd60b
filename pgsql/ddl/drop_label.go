package ddl

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// DropLabel takes a value from an enum. Nothing may have that value, since a later label may get its number.
func (d *Planner) DropLabel(s *ast.DropLabelStmt) *Change {
	t := d.declaredType(s.Name)
	at := d.enumValue(t, s.Label)
	l := droppedLabel{d, t.OID, s.Label, strconv.FormatFloat(t.Enum.Values[at].Order, 'g', -1, 64)}
	for _, domain := range d.names.Catalog.Types() {
		l.checkText(domain.Name, domain.Default)
		for _, k := range domain.Checks {
			l.checkText(domain.Name, k.Expr)
		}
	}
	for _, f := range d.names.Catalog.Functions() {
		l.checkText(f.Name, strings.Join(f.Defaults, ", "))
	}
	for _, r := range d.names.Catalog.Relations() {
		if !r.System && r.Index == nil {
			l.checkDefinition(r)
			l.checkRows(r)
		}
	}
	d.Edit.Type(t.OID).Enum = types.NewEnum(slices.Delete(slices.Clone(t.Enum.Values), at, at+1))
	after := d.Edit.Draft()
	for _, f := range after.Functions() {
		if f.Atomic && f.Extension == 0 && d.laterBody(f, d.names.Catalog, after) != f.Body {
			d.fail(-1, l.errUsed(f.Name))
		}
	}
	return d.Finish()
}

// droppedLabel searches for the uses of such a value.
type droppedLabel struct {
	*Planner
	enum          types.OID
	label, number string
}

func (l droppedLabel) errUsed(by string) *pgerr.Error {
	return pgerr.New(pgerr.DependentObjectsStillExist, "cannot remove enum label \"%s\" because \"%s\" uses it", l.label, by).
		WithHint("Change the rows, defaults and other definitions that have the label first.")
}

// isWithin tells whether the values of a type can hold those of the enum.
func (l droppedLabel) isWithin(oid types.OID) bool {
	oid = l.names.Catalog.BaseType(oid)
	if r := l.names.Catalog.Composite(oid); r != nil {
		return slices.ContainsFunc(r.LiveColumns(), func(c *catalog.Column) bool { return l.isWithin(c.Type) })
	} else if inner := cmp.Or(types.ElemOf(oid), types.RangeElem(oid)); inner != 0 {
		return l.isWithin(inner)
	}
	return oid == l.enum
}

// markedConstant matches a constant in a text of the catalog, with the mark of its type if that is a declared one.
var markedConstant = regexp.MustCompile(`'((?:[^']|'')*)'(?:::"(\d+)")?`)

// checkText fails if a constant in a text of the catalog may have the value.
func (l droppedLabel) checkText(owner, text string) {
	separates := func(r rune) bool { return strings.ContainsRune(`{}()[],"\`, r) }
	for _, m := range markedConstant.FindAllStringSubmatch(text, -1) {
		if l.isWithin(catalog.MarkedType(m[2])) && slices.Contains(strings.FieldsFunc(m[1], separates), l.number) {
			l.fail(-1, l.errUsed(owner))
		}
	}
}

func (l droppedLabel) checkDefinition(r *catalog.Relation) {
	for _, x := range r.Expressions() {
		l.checkText(r.Name, *x.Text)
	}
	for _, t := range r.Triggers {
		l.checkText(t.Name, t.When)
	}
	if r.View != nil {
		l.checkText(r.Name, r.View.SQL)
	}
	if b := r.Bound; b != nil {
		for _, datum := range slices.Concat(b.In, b.From, b.To) {
			l.checkText(r.Name, datum.Text)
		}
	}
}

// checkRows has the columns of a table searched. The table gets a new version, so that no write with the label commits afterwards.
func (l droppedLabel) checkRows(r *catalog.Relation) {
	for _, c := range r.LiveColumns() {
		if !r.Stored() || !l.isWithin(c.Type) {
			continue
		}
		column := catalog.QuoteIdent(c.Name) + "::" + catalog.TypeMark(c.Type)
		if types.ElemOf(c.Type) == l.enum {
			column = "ALL (" + column + ")"
		} else if c.Type != l.enum {
			l.fail(-1, pgerr.Unsupported("removing a label is not supported while column \"%s.%s\" has the enum within another type", r.Name, c.Name).
				WithHint("Make a new enum, and change the columns to it."))
		}
		differs := l.storedValue(r, "'"+l.number+"'::"+catalog.TypeMark(l.enum)+" <> "+column)
		l.testRows(l.Edit.Relation(r.OID), r.Physical, rowTest{rowValue: differs, violation: l.errUsed(r.Name + "." + c.Name)})
	}
}
