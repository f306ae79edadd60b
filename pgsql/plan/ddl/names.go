package ddl

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/catalog"
)

// identifierMax is NAMEDATALEN - 1.
const identifierMax = 63

// objectName is PostgreSQL's makeObjectName: name1_name2_label, cut to fit.
func objectName(name1, name2, label string) string {
	overhead := 0
	if name2 != "" {
		overhead++
	}
	if label != "" {
		overhead += len(label) + 1
	}
	room := identifierMax - overhead
	for len(name1)+len(name2) > room {
		if len(name1) > len(name2) {
			name1 = name1[:len(name1)-1]
		} else {
			name2 = name2[:len(name2)-1]
		}
	}
	name := trimRunes(name1)
	if name2 != "" {
		name += "_" + trimRunes(name2)
	}
	if label != "" {
		name += "_" + label
	}
	return name
}

// trimRunes cuts an incomplete character from the end.
func trimRunes(s string) string {
	for s != "" && !utf8.ValidString(s) {
		s = s[:len(s)-1]
	}
	return s
}

// relationName chooses a name for a new index, sequence or the like.
func (d *Planner) relationName(schema uint32, name1, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		if name := objectName(name1, name2, l); !d.Edit.NameTaken(schema, name) {
			return name
		}
	}
}

// constraintName chooses a name for a check or foreign key of r.
func (d *Planner) constraintName(r *catalog.Relation, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		name := objectName(r.Name, name2, l)
		if r.Constraint(name) == nil && !d.names.Catalog.ConstraintNameTaken(r.Schema, name) {
			return name
		}
	}
}

// keyNames joins column names for an automatic name, as
// ChooseIndexNameAddition does.
func keyNames(names []string) string {
	joined := strings.Join(names, "_")
	if len(joined) >= 2*identifierMax {
		joined = joined[:2*identifierMax]
	}
	return joined
}

// describe is the relation in messages, qualified where it is not visible.
func (d *Planner) describe(r *catalog.Relation) string {
	if r.Policy != nil {
		return "policy " + r.Name + " on " + d.describe(d.names.Catalog.RelationByOID(r.Policy.Table))
	}
	return kindWord(r.Kind) + " " + d.names.Catalog.RelationName(r, d.names.Options.SearchPath)
}

// kindWord is the kind of a relation in messages.
func kindWord(kind byte) string {
	switch kind {
	case catalog.KindView:
		return "view"
	case catalog.KindIndex:
		return "index"
	case catalog.KindSequence:
		return "sequence"
	case catalog.KindComposite:
		return "type"
	case catalog.KindMatview:
		return "materialized view"
	}
	return "table"
}

// checkName chooses a name for a check of r over some columns.
func (d *Planner) checkName(r *catalog.Relation, columns []int16) string {
	if len(columns) == 1 {
		return d.constraintName(r, r.ColumnByNum(columns[0]).Name, "check")
	}
	return d.constraintName(r, "", "check")
}
