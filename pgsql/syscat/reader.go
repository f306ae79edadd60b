package syscat

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// follows is the value, in a catalog's heading, of a column that follows from others.
const follows = "*"

// reader makes whole rows of lines.
type reader struct {
	*Table
	row    []string
	pairs  bool  // what the row gives by name is wanted
	refers []int // places that refer to others
	derive func()

	// Of pg_attribute's last row.
	relation string
	number   int
}

// newReader returns a reader of rows of which only some places need be right.
func newReader(t *Table, places []int) *reader {
	r := &reader{Table: t, row: make([]string, len(t.Columns))}
	derives := false
	for _, i := range places {
		derives = derives || t.normal[i] == follows
		r.pairs = r.pairs || !slices.Contains(t.given, i)
		if t.refers[i] != nil {
			r.refers = append(r.refers, i)
		}
	}
	if derives {
		switch t.Name {
		case "pg_proc":
			r.derive = r.countArguments
		case "pg_attribute":
			r.derive = r.describeAttribute
		default:
			panic("syscat: nothing is known to follow in " + t.Name)
		}
	}
	return r
}

func (r *reader) read(line string) {
	copy(r.row, r.normal)
	escaped := strings.IndexByte(line, '\\') >= 0
	for _, i := range r.given {
		r.row[i], line, _ = strings.Cut(line, "\t")
		if escaped {
			r.row[i] = Unescape(r.row[i])
		}
	}
	for r.pairs && line != "" {
		var field string
		field, line, _ = strings.Cut(line, "\t")
		column, value, _ := strings.Cut(field, "=")
		r.row[r.column(column)] = Unescape(value)
	}
	if r.derive != nil {
		r.derive()
	}
	for _, i := range r.refers {
		r.row[i] = r.Table.refers[i].resolve(r.row[i])
	}
}

// Unescape undoes COPY's escapes.
func Unescape(field string) string {
	if strings.IndexByte(field, '\\') < 0 {
		return field
	}
	if field == `\N` {
		return Null
	}
	return unescaper.Replace(field)
}

var (
	unescaper = strings.NewReplacer(`\\`, `\`, `\b`, "\b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v")
	escaper   = strings.NewReplacer(`\`, `\\`, "\b", `\b`, "\f", `\f`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "\v", `\v`, Null, `\N`)
)

// names are the OIDs of a catalog's objects.
type names struct {
	load  func() map[string]string
	added map[string]string // by extensions, under names that nothing else has
}

// references are the catalogs whose objects others name.
var references = map[string]*names{
	"type":  {load: sync.OnceValue(func() map[string]string { return oids("pg_type") }), added: map[string]string{}},
	"class": {load: sync.OnceValue(func() map[string]string { return oids("pg_class") })},
	"proc":  {load: sync.OnceValue(func() map[string]string { return oids("pg_proc") })},
}

// several is instead of the OID of a name that several objects have.
const several = "several"

// oids returns the OIDs of a catalog's objects by their names.
func oids(catalog string) map[string]string {
	_, rows, _ := strings.Cut(file(catalog), "\n")
	all := make(map[string]string, strings.Count(rows, "\n"))
	addNames(all, rows)
	addNames(all, own()[catalog])
	if catalog != "pg_proc" { // a new function may have the name by which rows refer to an old one
		addNames(all, level18()[catalog])
	}
	return all
}

// addNames reads the first two columns of some rows: an OID and a name.
func addNames(all map[string]string, rows string) {
	for line := range strings.Lines(rows) {
		oid, rest, _ := strings.Cut(line, "\t")
		name := rest[:strings.IndexAny(rest, "\t\n")]
		if all[name] != "" {
			oid = several
		}
		all[name] = oid
	}
}

// resolve returns the OID that a field names, or the OIDs of a vector or an array.
func (n *names) resolve(field string) string {
	if field == "" || field == Null || field[0] >= '0' && field[0] <= '9' && strings.IndexByte(field, ' ') < 0 {
		return field
	}
	if oid := cmp.Or(n.load()[field], n.added[field]); oid == several {
		panic("syscat: several have the name " + field)
	} else if oid != "" {
		return oid
	}
	separator := " "
	if field[0] == '{' {
		separator = ","
	}
	list := strings.Split(strings.Trim(field, "{}"), separator)
	if len(list) == 1 && separator == " " {
		panic("syscat: nothing has the name " + field)
	}
	for i, name := range list {
		list[i] = n.resolve(name)
	}
	field = strings.Join(list, separator)
	if separator == "," {
		field = "{" + field + "}"
	}
	return field
}

func (r *reader) countArguments() {
	n := 0
	if args := r.row[r.column("proargtypes")]; args != "" {
		n = strings.Count(args, " ") + 1
	}
	r.set("pronargs", strconv.Itoa(n))
}

// describeAttribute counts the columns of a relation and repeats what is known of their types.
func (r *reader) describeAttribute() {
	relation, t := r.row[r.column("attrelid")], attributeTypes()[r.row[r.column("atttypid")]]
	if relation != r.relation {
		r.relation, r.number = relation, 0
	}
	r.number++
	r.set("attnum", strconv.Itoa(r.number))
	for i, column := range [...]string{"attlen", "attbyval", "attalign", "attstorage", "attcollation"} {
		r.set(column, t[i])
	}
}

// set gives a column its value, unless the line did.
func (r *reader) set(column, value string) {
	if i := r.column(column); r.row[i] == follows {
		r.row[i] = value
	}
}

// typeFacts are what pg_attribute repeats of types, by their names. Reading makes them.
var typeFacts struct {
	once   sync.Once
	byName map[string][5]string
}

func attributeTypes() map[string][5]string {
	typeFacts.once.Do(func() {
		typeFacts.byName = map[string][5]string{}
		for t := range Select("pg_type", "typname typlen typbyval typalign typstorage typcollation") {
			typeFacts.byName[t[0]] = [5]string(t[1:])
		}
	})
	return typeFacts.byName
}
