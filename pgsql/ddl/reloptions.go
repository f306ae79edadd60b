package ddl

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// This file reads the storage parameters of tables, indexes and views: WITH (…).

// storageOption is what WITH takes for an option of a table or an index: a boolean, one
// of the words, or a number within limits.
type storageOption struct {
	boolean     bool
	words       []string
	real        bool
	least, most float64
}

func integerOption(least, most float64) storageOption { return storageOption{least: least, most: most} }

// storageOptionTypes are those of PostgreSQL's tables and indexes. They do not change how
// rows are stored here.
// https://www.postgresql.org/docs/15/sql-createtable.html#SQL-CREATETABLE-STORAGE-PARAMETERS
var storageOptionTypes = map[string]storageOption{
	"autosummarize":                         {boolean: true},
	"autovacuum_analyze_scale_factor":       {real: true, most: 100},
	"autovacuum_analyze_threshold":          integerOption(0, math.MaxInt32),
	"autovacuum_enabled":                    {boolean: true},
	"autovacuum_freeze_max_age":             integerOption(100000, 2000000000),
	"autovacuum_freeze_min_age":             integerOption(0, 1000000000),
	"autovacuum_freeze_table_age":           integerOption(0, 2000000000),
	"autovacuum_multixact_freeze_max_age":   integerOption(10000, 2000000000),
	"autovacuum_multixact_freeze_min_age":   integerOption(0, 1000000000),
	"autovacuum_multixact_freeze_table_age": integerOption(0, 2000000000),
	"autovacuum_vacuum_cost_delay":          {real: true, most: 100},
	"autovacuum_vacuum_cost_limit":          integerOption(1, 10000),
	"autovacuum_vacuum_insert_scale_factor": {real: true, most: 100},
	"autovacuum_vacuum_insert_threshold":    integerOption(-1, math.MaxInt32),
	"autovacuum_vacuum_scale_factor":        {real: true, most: 100},
	"autovacuum_vacuum_threshold":           integerOption(0, math.MaxInt32),
	"buffering":                             {words: []string{"auto", "on", "off"}},
	"deduplicate_items":                     {boolean: true},
	"fastupdate":                            {boolean: true},
	"fillfactor":                            integerOption(10, 100),
	"gin_pending_list_limit":                integerOption(64, math.MaxInt32),
	"log_autovacuum_min_duration":           integerOption(-1, math.MaxInt32),
	"pages_per_range":                       integerOption(1, 131072),
	"parallel_workers":                      integerOption(0, 1024),
	"toast_tuple_target":                    integerOption(128, 8160),
	"user_catalog_table":                    {boolean: true},
	"vacuum_index_cleanup":                  {words: []string{"auto", "on", "off", "true", "false", "yes", "no", "1", "0"}},
	"vacuum_truncate":                       {boolean: true},
}

// readOptions reads WITH (...) of tables and indexes. The catalog keeps them.
func (d *Planner) readOptions(options []ast.DefElem) []string {
	return d.optionsOf(storageOptionTypes, options)
}

// indexOptions is readOptions for an index with any access method.
func (d *Planner) indexOptions(method string, options []ast.DefElem) []string {
	if own := builtin.AccessMethodNamed(method).Options; own != nil {
		return d.optionsOf(integerOptions(own), options)
	}
	return d.readOptions(options)
}

func integerOptions(all map[string]builtin.Bounds) map[string]storageOption {
	known := map[string]storageOption{}
	for name, bounds := range all { // in any order: it makes a map
		known[name] = integerOption(float64(bounds.Least), float64(bounds.Most))
	}
	return known
}

// opClassOptions returns the options of an operator class, nil where it has none.
func opClassOptions(method string, of *catalog.OpClass) map[string]storageOption {
	switch class := of.Name; {
	case of.Extension != "" && extension.Named(of.Extension).ClassOptions[class] != nil:
		return integerOptions(extension.Named(of.Extension).ClassOptions[class])
	case method == "gist" && class == "tsvector_ops":
		return integerOptions(builtin.SignatureOptions)
	case strings.HasSuffix(class, "_minmax_multi_ops"):
		return map[string]storageOption{"values_per_range": integerOption(8, 256)}
	case strings.HasSuffix(class, "_bloom_ops"):
		return map[string]storageOption{
			"n_distinct_per_range": {real: true, least: -1, most: math.MaxInt32},
			"false_positive_rate":  {real: true, least: 0.0001, most: 0.25},
		}
	}
	return nil
}

// optionsOf reads a list of some known options.
func (d *Planner) optionsOf(known map[string]storageOption, options []ast.DefElem) []string {
	var list []string
	seen := map[[2]string]bool{}
	for i := range options {
		e := &options[i]
		text := d.optionOrTrue(e)
		if e.Namespace != "" && e.Namespace != "toast" {
			d.failf(-1, pgerr.InvalidParameterValue, "unrecognized parameter namespace \"%s\"", e.Namespace)
		}
		if e.Name == "oids" {
			if text != "false" && text != "off" {
				d.failf(-1, pgerr.FeatureNotSupported, "tables declared WITH OIDS are not supported")
			}
			continue
		}
		option, ok := known[e.Name]
		if !ok {
			d.failf(-1, pgerr.InvalidParameterValue, "unrecognized parameter \"%s\"", e.Name)
		}
		if seen[[2]string{e.Namespace, e.Name}] {
			d.failf(-1, pgerr.InvalidParameterValue, "parameter \"%s\" specified more than once", e.Name)
		}
		seen[[2]string{e.Namespace, e.Name}] = true
		d.names.Check(-1, option.accept(e.Name, text))
		if e.Namespace == "" { // there is no TOAST table that would keep the others
			list = append(list, e.Name+"="+text)
		}
	}
	return list
}

func (o storageOption) accept(name, text string) error {
	invalid := func(kind string) *pgerr.Error {
		return pgerr.New(pgerr.InvalidParameterValue, "invalid value for %s option \"%s\": %s", kind, name, text)
	}
	word := strings.ToLower(text)
	switch {
	case o.boolean:
		if _, ok := booleanWord(word); !ok {
			return invalid("boolean")
		}
		return nil
	case o.words != nil:
		for _, w := range o.words {
			if w == word {
				return nil
			}
		}
		return invalid("enum").WithDetail("Valid values are \"on\", \"off\", and \"auto\".")
	}
	kind, format := "integer", func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
	if o.real {
		kind, format = "floating point", func(n float64) string { return strconv.FormatFloat(n, 'f', 6, 64) }
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(n) {
		return invalid(kind)
	} else if !o.real {
		n = math.RoundToEven(n)
	}
	if n < o.least || n > o.most {
		return pgerr.New(pgerr.InvalidParameterValue, "value %s out of bounds for option \"%s\"", text, name).
			WithDetail("Valid values are between \"%s\" and \"%s\".", format(o.least), format(o.most))
	}
	return nil
}

// booleanWord reads a boolean as PostgreSQL's parse_bool: also the beginning of a word.
func booleanWord(word string) (value, ok bool) {
	for _, w := range []struct {
		text  string
		least int
		value bool
	}{{"true", 1, true}, {"yes", 1, true}, {"on", 2, true}, {"1", 1, true}, {"false", 1, false}, {"no", 1, false}, {"off", 2, false}, {"0", 1, false}} {
		if len(word) >= w.least && strings.HasPrefix(w.text, word) {
			return w.value, true
		}
	}
	return false, false
}

// optionKey is the name of an option as the catalog keeps it: name=value.
func optionKey(option string) string {
	name, _, _ := strings.Cut(option, "=")
	return name
}

// mergeOptions replaces the options that are set anew.
func mergeOptions(old, set []string) []string {
	kept := slices.DeleteFunc(slices.Clone(old), func(o string) bool {
		return slices.ContainsFunc(set, func(n string) bool { return optionKey(n) == optionKey(o) })
	})
	return append(kept, set...)
}

// viewOptions reads the options of a view, WITH CHECK OPTION among them.
func (d *Planner) viewOptions(s *ast.ViewStmt) (list []string) {
	for i := range s.Options {
		e := &s.Options[i]
		text := d.optionOrTrue(e)
		switch e.Name {
		case "security_barrier", "security_invoker":
			if _, ok := booleanWord(strings.ToLower(text)); !ok {
				d.failf(-1, pgerr.InvalidParameterValue, "invalid value for boolean option \"%s\": %s", e.Name, text)
			}
		case "check_option":
			if text != "local" && text != "cascaded" {
				d.fail(-1, pgerr.New(pgerr.InvalidParameterValue, "invalid value for enum option \"check_option\": %s", text).
					WithDetail("Valid values are \"local\" and \"cascaded\"."))
			}
		default:
			d.failf(-1, pgerr.InvalidParameterValue, "unrecognized parameter \"%s\"", e.Name)
		}
		list = append(list, e.Name+"="+text)
	}
	switch s.Check {
	case ast.CheckLocal:
		list = append(list, "check_option=local")
	case ast.CheckCascaded:
		list = append(list, "check_option=cascaded")
	}
	return list
}
