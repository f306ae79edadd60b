package syscat

import (
	"embed"
	"fmt"
	"iter"
	"strings"
	"sync"
)

//go:embed data
var data embed.FS

// Null is the value of a field that is NULL.
const Null = "\x00"

// Table is the rows of one catalog.
type Table struct {
	Name    string
	Columns []string

	normal []string // values of the columns that a row need not give
	given  []int    // the others
	refers []*names // what each column refers to, or nil
	text   [2]string
}

// Names are the catalogs that have rows, in the order in which a database gets them.
var Names = []string{
	"pg_namespace", "pg_class", "pg_attribute", "pg_index", "pg_constraint", "pg_am", "pg_opclass", "pg_collation",
	"pg_authid", "pg_type", "pg_proc", "pg_operator", "pg_cast", "pg_opfamily", "pg_amop", "pg_amproc", "pg_language",
	"pg_tablespace", "pg_conversion", "pg_extension", "pg_ts_config", "pg_ts_dict", "pg_ts_parser", "pg_ts_template",
	"pg_aggregate", "pg_range", "pg_auth_members", "pg_ts_config_map", "pg_database", "pg_description", "pg_shdescription",
}

// Open returns a catalog. The data is part of the program: a fault in it is a bug, which the
// tests find.
func Open(name string) *Table {
	heading, rows, _ := strings.Cut(file(name), "\n")
	t := &Table{Name: name, text: [...]string{rows, own()[name]}}
	for i, column := range strings.Split(heading, "\t") {
		column, normal, has := strings.Cut(column, "=")
		column, refers, _ := strings.Cut(column, ":")
		t.Columns = append(t.Columns, column)
		t.normal = append(t.normal, Unescape(normal))
		t.refers = append(t.refers, references[refers])
		if !has {
			t.given = append(t.given, i)
		}
	}
	return t
}

func file(name string) string {
	text, err := data.ReadFile("data/" + name + ".txt")
	if err != nil {
		panic(fmt.Sprintf("syscat: %v", err))
	}
	return string(text)
}

// own returns Polyreme's rows by their catalog.
var own = sync.OnceValue(func() map[string]string {
	rows := sections(file("polyreme"))
	rows["pg_collation"] = sections(file("locales"))["pg_collation"]
	return rows
})

// sections takes a text apart that has rows of several catalogs, after a line "@NAME" for each.
func sections(text string) map[string]string {
	rows := map[string]string{}
	_, text, found := strings.Cut(text, "\n@")
	for section := range strings.SplitSeq(text, "\n@") {
		if name, lines, _ := strings.Cut(section, "\n"); found {
			rows[name] = strings.TrimRight(lines, "\n") + "\n"
		}
	}
	return rows
}

// Rows yields the rows of a catalog. The slice is used again for the next one.
func (t *Table) Rows(yield func(row []string) bool) {
	all := make([]int, len(t.Columns))
	for i := range all {
		all[i] = i
	}
	t.read(all, yield)
}

// Select yields some columns of a catalog's rows, in the order of their names in columns. One
// given as "typinput:name" has the name of what it refers to, not the OID. The slice is used again
// for the next row.
func Select(catalog, columns string) iter.Seq[[]string] {
	return func(yield func([]string) bool) { Open(catalog).selected(columns)(yield) }
}

func (t *Table) selected(columns string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		var places []int
		for column := range strings.FieldsSeq(columns) {
			column, named := strings.CutSuffix(column, ":name")
			place := t.column(column)
			places = append(places, place)
			if named {
				t.refers[place] = nil
			}
		}
		row := make([]string, len(places))
		t.read(places, func(whole []string) bool {
			for i, place := range places {
				row[i] = whole[place]
			}
			return yield(row)
		})
	}
}

// column returns the place of a column in the rows.
func (t *Table) column(name string) int {
	for i, column := range t.Columns {
		if column == name {
			return i
		}
	}
	panic(fmt.Sprintf("syscat: %s has no column %s", t.Name, name))
}

// read yields the rows, of which only some places need be right.
func (t *Table) read(places []int, yield func(row []string) bool) {
	r := newReader(t, places)
	for _, text := range t.text {
		for text != "" {
			end := strings.IndexByte(text, '\n')
			r.read(text[:end])
			if !yield(r.row) {
				return
			}
			text = text[end+1:]
		}
	}
}
