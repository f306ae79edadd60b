package define

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/catalog"
)

// IdentifierMax is NAMEDATALEN - 1.
const IdentifierMax = 63

// ObjectName is PostgreSQL's makeObjectName: name1_name2_label, cut to fit.
func ObjectName(name1, name2, label string) string {
	overhead := 0
	if name2 != "" {
		overhead++
	}
	if label != "" {
		overhead += len(label) + 1
	}
	room := IdentifierMax - overhead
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

// RelationName chooses a name for a new index, sequence or the like.
func (d *Definer) RelationName(schema uint32, name1, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		if name := ObjectName(name1, name2, l); !d.Edit.NameTaken(schema, name) {
			return name
		}
	}
}

// ConstraintName chooses a name for a check or foreign key of r.
func (d *Definer) ConstraintName(r *catalog.Relation, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		name := ObjectName(r.Name, name2, l)
		if r.Constraint(name) == nil && !d.Catalog.ConstraintNameTaken(r.Schema, name) {
			return name
		}
	}
}

// KeyNames joins column names for an automatic name, as
// ChooseIndexNameAddition does.
func KeyNames(names []string) string {
	joined := strings.Join(names, "_")
	if len(joined) >= 2*IdentifierMax {
		joined = joined[:2*IdentifierMax]
	}
	return joined
}

// Describe is the relation in messages, qualified where it is not visible.
func (d *Definer) Describe(r *catalog.Relation) string {
	if r.Policy != nil {
		return "policy " + r.Name + " on " + d.Describe(d.Catalog.RelationByOID(r.Policy.Table))
	}
	return KindWord(r.Kind) + " " + d.Catalog.RelationName(r, d.Options.SearchPath)
}

// KindWord is the kind of a relation in messages.
func KindWord(kind byte) string {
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

// CheckName chooses a name for a check of r over some columns.
func (d *Definer) CheckName(r *catalog.Relation, columns []int16) string {
	if len(columns) == 1 {
		return d.ConstraintName(r, r.ColumnByNum(columns[0]).Name, "check")
	}
	return d.ConstraintName(r, "", "check")
}
