package catalog

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/types"
)

// InvertedAs returns the type as which an inverted index has the values of a column, 0 where it has them not.
func (i *Index) InvertedAs(key IndexColumn) types.OID {
	if inverted.IsShape(key.Type) && !i.Shapes {
		return 0
	}
	return builtin.InvertedAs(cmp.Or(OpClassByOID(key.OpClass), &OpClass{}).Name, key.Type)
}

// NearestClass returns the class of an index that orders rows by distance, and nil for any other index.
func (i *Index) NearestClass() *nearest.Class {
	classes := builtin.AccessMethodNamed(i.Method).Classes
	if class := OpClassByOID(i.Columns[0].OpClass); class != nil {
		return classes[class.Name]
	}
	return nil
}

// Invertible tells whether a new index is to be an inverted one: a table of postings or of codes.
func (i *Index) Invertible() bool {
	return i.NearestClass() != nil || builtin.AccessMethodNamed(i.Method).Storage == builtin.AsPostings && i.Excludes == nil &&
		slices.ContainsFunc(i.Columns, func(key IndexColumn) bool { return i.InvertedAs(key) != 0 })
}

// HasShapes tells whether it is a GiST or SP-GiST index with a key of a geometric type.
func (i *Index) HasShapes() bool {
	return (i.Method == "gist" || i.Method == "spgist") && slices.ContainsFunc(i.Columns, func(key IndexColumn) bool { return inverted.IsShape(key.Type) })
}

// OrdersAsTree tells whether a b-tree can answer what a BRIN index, an SP-GiST index of a text, or a GiST or SP-GiST index of addresses is for: its
// keys are columns, which it compares or tests for equality.
func (i *Index) OrdersAsTree() bool {
	first := i.Columns[0].Type
	ofText := i.Method == "spgist" && types.IsText(first)
	ofAddress := (i.Method == "gist" || i.Method == "spgist") && (first == types.InetOID || first == types.CidrOID)
	return (i.Method == "brin" || len(i.Columns) == 1 && (ofText || ofAddress)) && !slices.ContainsFunc(i.Columns, func(key IndexColumn) bool {
		return key.Num == 0 || strings.Contains(cmp.Or(OpClassByOID(key.OpClass), &OpClass{}).Name, "inclusion")
	})
}

// Kept tells whether SQLite has the entries of the index, as a tree or as a table.
func (i *Index) Kept() bool {
	return builtin.AccessMethodNamed(i.Method).Storage == builtin.AsTree && !i.Unbuilt || i.BRINTree || i.Inverted || i.Excludes != nil
}

// StoredTables are the tables that SQLite has of r: its own, and those of its inverted indexes.
func (r *Relation) StoredTables() []string {
	names := []string{r.Physical}
	for _, i := range r.Indexes {
		if i.Inverted {
			names = append(names, i.Physical)
		}
	}
	return names
}
