package textsearch

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Rows of pg_ts_parser, pg_ts_template and pg_ts_dict.
const (
	DefaultParser = 3722

	SimpleTemplate    = 3727
	SynonymTemplate   = 3730
	IspellTemplate    = 3733
	ThesaurusTemplate = 3742
	SnowballTemplate  = 13150
)

// Options takes a dictinitoption apart: language = 'english', accept = 1. No valid value has a comma or a quote.
// The values keep their quotes.
func Options(list string) (all [][2]string) {
	for option := range strings.SplitSeq(list, ", ") {
		if name, value, ok := strings.Cut(option, " = "); ok {
			all = append(all, [2]string{name, value})
		}
	}
	return all
}

// template has what messages call one, and its options as messages spell them.
type template struct {
	word               string
	required, optional []string
}

// templates are all that there are. Extensions add theirs while the program is initialized.
var templates = map[types.OID]template{
	SimpleTemplate:    {"simple dictionary", nil, []string{"StopWords", "Accept"}},
	SnowballTemplate:  {"Snowball", []string{"Language"}, []string{"StopWords"}},
	SynonymTemplate:   {"synonym", []string{"Synonyms"}, []string{"CaseSensitive"}},
	IspellTemplate:    {"Ispell", []string{"AffFile", "DictFile"}, []string{"StopWords"}},
	ThesaurusTemplate: {"Thesaurus", []string{"DictFile", "Dictionary"}, nil},
}

// options are those of a dictionary by their names.
type options map[string]string

func readOptions(template types.OID, list string) (options, error) {
	t, given := templates[template], options{}
	spellings := slices.Concat(t.required, t.optional)
	for _, o := range Options(list) {
		at := slices.IndexFunc(spellings, func(spelled string) bool { return strings.ToLower(spelled) == o[0] })
		if at < 0 {
			return nil, pgerr.New(pgerr.InvalidParameterValue, "unrecognized %s parameter: \"%s\"", t.word, o[0])
		} else if _, twice := given[o[0]]; twice {
			return nil, pgerr.New(pgerr.InvalidParameterValue, "multiple %s parameters", spellings[at])
		}
		given[o[0]] = strings.Trim(o[1], "'")
	}
	for _, spelled := range t.required {
		if given[strings.ToLower(spelled)] == "" {
			return nil, pgerr.New(pgerr.InvalidParameterValue, "missing %s parameter", spelled)
		}
	}
	return given, nil
}

func (o options) flag(name string, usual bool) (bool, error) {
	switch strings.ToLower(o[name]) {
	case "":
		return usual, nil
	case "false", "off", "0":
		return false, nil
	case "true", "on", "1":
		return true, nil
	}
	return false, pgerr.New(pgerr.SyntaxError, "%s requires a Boolean value", name)
}

// NewDictionary makes one of its row in pg_ts_dict.
func NewDictionary(oid types.OID, name string, template types.OID, list string) (*Dictionary, error) {
	d := &Dictionary{oid: oid, name: name}
	given, err := readOptions(template, list)
	if err != nil {
		return nil, err
	}
	switch template {
	case SynonymTemplate:
		d.file, err = given.synonyms()
	case IspellTemplate:
		d.file, err = given.ispell()
	case ThesaurusTemplate:
		d.file, err = given.thesaurus()
	}
	if err != nil {
		return nil, err
	}
	return d, d.setRules(template, given)
}

// setRules follows the options that name no file of words.
func (d *Dictionary) setRules(template types.OID, given options) error {
	d.filter = FilterOf(uint32(template))
	switch language := strings.ToLower(given["language"]); {
	case template == SnowballTemplate:
		if d.stem, d.spell = stemmers[language], spellings[language]; d.stem == nil {
			d.lacks = language
			return nil
		}
	case d.filter != nil && given["rules"] != d.filter.Name:
		return noFile(given["rules"] + ".rules")
	}
	accepts, err := given.flag("accept", true)
	d.passes = !accepts
	return cmp.Or(err, d.loadStops(given["stopwords"]))
}

func (o options) synonyms() (*synonyms, error) {
	keepCase, err := o.flag("casesensitive", false)
	if err != nil {
		return nil, err
	}
	lines, err := readLines(o["synonyms"], "syn")
	return readSynonyms(lines, keepCase), err
}

func (o options) ispell() (*ispell, error) {
	stems, err := readLines(o["dictfile"], "dict")
	if err != nil {
		return nil, err
	}
	rules, err := readLines(o["afffile"], "affix")
	if err != nil {
		return nil, err
	}
	affixes, err := readAffixes(rules)
	if err != nil {
		return nil, err
	}
	return readIspell(stems, affixes)
}

func (o options) thesaurus() (*thesaurus, error) {
	lines, err := readLines(o["dictfile"], "ths")
	if err != nil {
		return nil, err
	}
	for _, words := range dictionaries() { // in any order: one has the name
		if words.name == strings.TrimPrefix(o["dictionary"], "pg_catalog.") && words.Check() == nil {
			return readThesaurus(lines, words)
		}
	}
	return nil, pgerr.Unsupported("a thesaurus over dictionary \"%s\" is not supported", o["dictionary"]).WithHint("Name a built-in dictionary, such as english_stem.")
}

func (d *Dictionary) loadStops(list string) error {
	if list == "" {
		return nil
	}
	text, err := stopwords.ReadFile("stopwords/" + list + ".stop")
	if err != nil {
		return noFile(list + ".stop")
	}
	d.stops = map[string]bool{}
	for word := range strings.FieldsSeq(string(text)) {
		d.stops[word] = true
	}
	return nil
}
