package syscat

import (
	"iter"
	"slices"
	"strings"
)

// MemberCatalogs are the catalogs in which extensions have rows, in the order in which a
// database gets them.
var MemberCatalogs = []string{
	"pg_type", "pg_proc", "pg_aggregate", "pg_operator", "pg_opfamily", "pg_opclass", "pg_amop", "pg_amproc", "pg_cast",
	"pg_ts_template", "pg_ts_dict", "pg_am",
}

// Extension is one that CREATE EXTENSION can install. PostgreSQL writes the file in its
// package (TestExtensions -rewrite): the first line has the version, the library, the
// comment and the extensions that it requires, apart by tabs, and the rows follow as in polyreme.txt. They are in no schema yet.
type Extension struct {
	Name, Version, Comment string
	Requires               []string

	library string
	rows    map[string]string // by their catalog
}

// extensions are in the order of their names. Only the initialization of packages changes the list.
var extensions []*Extension

// AddExtension enters the rows of an extension while the program is initialized.
func AddExtension(name, text string) *Extension {
	heading, rest, _ := strings.Cut(text, "\n")
	fields := strings.Split(heading, "\t")
	x := &Extension{Name: name, Version: fields[0], library: fields[1], Comment: fields[2], Requires: fields[3:], rows: sections("\n" + rest)}
	extensions = append(extensions, x)
	slices.SortFunc(extensions, func(a, b *Extension) int { return strings.Compare(a.Name, b.Name) })
	addNames(references["type"].added, x.rows["pg_type"])
	return x
}

// Extensions returns all extensions, in the order of their names.
func Extensions() []*Extension { return extensions }

// ExtensionNamed returns the extension of a name, or nil.
func ExtensionNamed(name string) *Extension {
	for _, x := range Extensions() {
		if x.Name == name {
			return x
		}
	}
	return nil
}

// Open returns the rows that the extension has in a catalog.
func (x *Extension) Open(catalog string) *Table {
	t := Open(catalog)
	t.text = [...]string{x.rows[catalog], ""}
	if catalog == "pg_proc" { // most are in C, and in its library
		t.normal[t.column("prolang")], t.normal[t.column("probin")] = "13", x.library
	}
	return t
}

// Select is the Select of what the extension has in a catalog.
func (x *Extension) Select(catalog, columns string) iter.Seq[[]string] {
	return x.Open(catalog).selected(columns)
}

// checksSection is the section of an extension's file that has the checks of its domains, one a line: the OID of the domain, the
// name and the expression, apart by tabs.
const checksSection = "checks"

// DomainChecks gives the names and expressions of the checks that a domain of the extension has, in their order.
func (x *Extension) DomainChecks(domain string) iter.Seq2[string, string] {
	return func(yield func(name, expr string) bool) {
		for line := range strings.Lines(x.rows[checksSection]) {
			if f := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); f[0] == domain && !yield(f[1], f[2]) {
				return
			}
		}
	}
}

// ExtensionTypeName returns the name of a type that an extension brings, or "".
func ExtensionTypeName(oid string) string {
	for _, x := range Extensions() {
		for f := range x.Select("pg_type", "oid typname") {
			if f[0] == oid {
				return f[1]
			}
		}
	}
	return ""
}
