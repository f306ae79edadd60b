package textsearch

import "polyreme/pgsql/types"

// Filter is a template of an extension whose dictionaries change a word and hand it on to the next. Its only option is RULES.
type Filter struct {
	// Name is that of the extension, of the template, of its dictionary and of its only rules. Title is what messages call it.
	Name, Title string
	// Template and Dictionary are the OIDs that these have in the extension's rows.
	Template, Dictionary uint32
	// Append appends a word as it changes it.
	Append func(dst, word []byte) []byte
	// Work is that of a byte.
	Work int
}

// filters are all that there are. Only the initialization of packages changes the list.
var filters []*Filter

// AddFilter enters one while the program is initialized.
func AddFilter(f *Filter) {
	filters, templates[types.OID(f.Template)] = append(filters, f), template{f.Title, []string{"Rules"}, nil}
}

// Filters returns all.
func Filters() []*Filter { return filters }

// FilterOf returns the one whose template or dictionary has an OID, or nil.
func FilterOf(oid uint32) *Filter {
	for _, f := range filters {
		if oid == f.Template || oid == f.Dictionary {
			return f
		}
	}
	return nil
}
