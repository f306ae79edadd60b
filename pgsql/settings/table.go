package settings

import (
	"cmp"
	_ "embed" // parameters.tsv
	"slices"
	"sort"
	"strconv"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// Kind is the type of a parameter's value (pg_settings.vartype).
type Kind uint8

// The kinds of values.
const (
	Bool Kind = iota
	Integer
	Real
	String
	Enum
)

// kinds are the kinds by the names that pg_settings shows.
var kinds = map[string]Kind{"bool": Bool, "integer": Integer, "real": Real, "string": String, "enum": Enum}

// String returns the name of the kind as pg_settings shows it.
func (k Kind) String() string {
	return [...]string{"bool", "integer", "real", "string", "enum"}[k]
}

// Context says who may change a parameter, and when (pg_settings.context).
type Context string

// The contexts.
const (
	User             Context = "user"              // SET
	Superuser        Context = "superuser"         // SET by a superuser
	Backend          Context = "backend"           // when a session begins
	SuperuserBackend Context = "superuser-backend" // the same, by a superuser
	Reload           Context = "sighup"            // when the server reads its configuration
	Server           Context = "postmaster"        // at server start only
	Internal         Context = "internal"          // never
)

// Parameter is one configuration parameter.
type Parameter struct {
	Name        string
	Default     string
	Kind        Kind
	Context     Context
	Unit        string   // "ms", "s", "min", "B", "kB", "8kB", "MB" or ""
	Min, Max    float64  // of Integer and Real, in Unit
	Values      []string // of Enum
	Report      bool     // told to the client by ParameterStatus
	Replayed    bool     // results of writes depend on it: their log entries carry it
	Flags       []string // as pg_settings_get_flags names them
	Category    string
	Description string
	Extra       string // more of the description

	since   level.Level              // the first level that has it
	byLevel func(level.Level) string // gives its value; nil where that does not follow from the level

	octal        bool // shown in base 8
	rangeHasUnit bool // the error for a value outside of its range has the unit after each number
	// supported are the values that this server has of those that PostgreSQL
	// has, nil for all.
	supported []string
	// check validates and canonicalises a String value.
	check func(value string) (string, error)
	// keep gives a State what it derives from the value, nil where that is nothing.
	keep func(s *State, p *Parameter, value string)
}

// postgres are PostgreSQL's parameters, written by gen/parameters.sql.
//
//go:embed parameters.tsv
var postgres string

// parameters are all parameters ordered by name, lookup the same by lower-case name.
var (
	parameters = read()
	lookup     = indexByName()
)

// read makes the table of PostgreSQL's parameters, as they are here, and our own.
func read() []*Parameter {
	all := slices.Concat(own(), ofAuthority([]string{noShowAll}), ofArchive(), ofAudit(), ofLeader(), ofBackground(), ofLevels())
	for line := range strings.Lines(postgres) {
		all = append(all, parameterOf(strings.Split(strings.TrimSuffix(line, "\n"), "\t")))
	}
	for _, p := range all {
		for _, change := range here[p.Name] {
			change(p)
		}
	}
	sortByName(all)
	return all
}

func sortByName(all []*Parameter) {
	sort.Slice(all, func(i, j int) bool { return lower(all[i].Name) < lower(all[j].Name) })
}

// AddExtension enters the parameters of an extension while the program is initialized. They exist also where the extension is not
// installed, and only SHOW with their name shows them. ALTER SYSTEM sets those with the context Reload, and every user the others.
func AddExtension(own []Parameter) {
	for _, p := range own {
		p.Context, p.Category, p.Flags = cmp.Or(p.Context, User), "Customized Options", []string{noShowAll}
		if p.Context == Reload {
			ofCluster = append(ofCluster, p.Name)
		} else if p.Kind == Bool {
			p.keep = keepSwitch
		}
		parameters, lookup[lower(p.Name)] = append(parameters, &p), &p
	}
	sortByName(parameters)
}

// ForTimeZone returns a parameter of an extension that takes only the names of time zones.
func ForTimeZone(p Parameter) Parameter {
	p.Kind, p.check = String, func(name string) (string, error) {
		_, err := types.LoadZone(name)
		return name, err
	}
	return p
}

// keepSwitch lets input functions know a boolean parameter of an extension.
func keepSwitch(s *State, p *Parameter, value string) {
	if value == "on" {
		s.Env.Switches = append(s.Env.Switches, p.Name)
	}
}

// parameterOf makes the parameter of a line of the table, which is in COPY's format.
func parameterOf(fields []string) *Parameter {
	for i, f := range fields {
		if f == `\N` {
			f = ""
		}
		fields[i] = strings.ReplaceAll(f, `\\`, `\`)
	}
	p := &Parameter{
		Name: fields[0], Kind: kinds[fields[1]], Context: Context(fields[2]), Unit: fields[3],
		Default: fields[7], Category: fields[9], Description: fields[10], Extra: fields[11],
	}
	p.Min, _ = strconv.ParseFloat(fields[4], 64)
	p.Max, _ = strconv.ParseFloat(fields[5], 64)
	if fields[6] != "" {
		p.Values = strings.Split(fields[6], ",")
	}
	if fields[8] != "" {
		p.Flags = strings.Split(fields[8], ",")
	}
	return p
}

func indexByName() map[string]*Parameter {
	m := make(map[string]*Parameter, len(parameters))
	for _, p := range parameters {
		m[lower(p.Name)] = p
	}
	return m
}

// Lookup returns the parameter of that name in any letter case, or nil.
func Lookup(name string) *Parameter { return lookup[lower(name)] }

// noShowAll is the flag of parameters that only SHOW with their name shows.
const noShowAll = "NO_SHOW_ALL"

// All returns the parameters that SHOW ALL lists at a level, ordered by name.
func All(at level.Level) []*Parameter {
	all := make([]*Parameter, 0, len(parameters))
	for _, p := range parameters {
		if !slices.Contains(p.Flags, noShowAll) && p.existsAt(at) {
			all = append(all, p.at(at))
		}
	}
	return all
}

// IsMode tells whether a parameter is a mode of the transaction in progress.
func IsMode(name string) bool {
	return name == "transaction_isolation" || name == "transaction_read_only" || name == "transaction_deferrable"
}
