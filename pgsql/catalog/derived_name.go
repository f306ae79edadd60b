package catalog

import (
	"strconv"
	"unicode/utf8"
)

// IdentifierMax is NAMEDATALEN - 1.
const IdentifierMax = 63

// DerivedName is PostgreSQL's makeObjectName: name1_name2_label, cut to fit.
func DerivedName(name1, name2, label string) string {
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

// FreeName is DerivedName, with the first number after the label that makes a name which is not taken.
func FreeName(name1, name2, label string, taken func(name string) bool) string {
	name := DerivedName(name1, name2, label)
	for n := 1; taken(name); n++ {
		name = DerivedName(name1, name2, label+strconv.Itoa(n))
	}
	return name
}
