package textsearch

import (
	"cmp"
	"strings"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Rows of pg_ts_parser, pg_ts_template and pg_ts_dict.
const (
	DefaultParser = 3722

	SimpleTemplate     = 3727
	SnowballTemplate   = 13150
	UnaccentTemplate   = 2130735108
	UnaccentDictionary = 2130735109
)

// Options takes a dictinitoption apart: language = 'english', stopwords = 'english'. No valid value has a comma or a quote.
func Options(list string) (all [][2]string) {
	for option := range strings.SplitSeq(list, ", ") {
		if name, value, ok := strings.Cut(option, " = "); ok {
			all = append(all, [2]string{name, strings.Trim(value, "'")})
		}
	}
	return all
}

// NewDictionary makes one of its row in pg_ts_dict.
func NewDictionary(oid types.OID, name string, template types.OID, options string) (*Dictionary, error) {
	d := &Dictionary{oid: oid, name: name, filters: template == UnaccentTemplate}
	word := map[types.OID]string{SimpleTemplate: "simple dictionary", SnowballTemplate: "Snowball", UnaccentTemplate: "Unaccent"}[template]
	if word == "" {
		return nil, pgerr.Unsupported("text search templates that read files are not supported").WithHint("There are simple, snowball and unaccent.")
	}
	given := map[string]string{}
	for _, o := range Options(options) {
		spelled := map[string]string{"stopwords": "StopWords", "accept": "Accept", "language": "Language", "rules": "Rules"}[o[0]]
		switch _, twice := given[o[0]]; {
		case twice:
			return nil, pgerr.New(pgerr.InvalidParameterValue, "multiple %s parameters", spelled)
		case o[0] == "stopwords" && !d.filters, o[0] == "accept" && template == SimpleTemplate, o[0] == "language" && template == SnowballTemplate,
			o[0] == "rules" && d.filters:
			given[o[0]] = o[1]
		default:
			return nil, pgerr.New(pgerr.InvalidParameterValue, "unrecognized %s parameter: \"%s\"", word, o[0])
		}
	}
	switch language := strings.ToLower(given["language"]); {
	case template == SnowballTemplate && language == "":
		return nil, pgerr.New(pgerr.InvalidParameterValue, "missing Language parameter")
	case template == SnowballTemplate:
		if d.stem, d.spell = stemmers[language], spellings[language]; d.stem == nil {
			d.lacks = language
			return d, nil
		}
	case d.filters && given["rules"] == "":
		return nil, pgerr.New(pgerr.InvalidParameterValue, "missing Rules parameter")
	case d.filters && given["rules"] != "unaccent":
		return nil, noFile(given["rules"] + ".rules")
	}
	switch cmp.Or(strings.ToLower(given["accept"]), "true") {
	case "false", "off", "0":
		d.passes = true
	case "true", "on", "1":
	default:
		return nil, pgerr.New(pgerr.SyntaxError, "accept requires a Boolean value")
	}
	return d, d.loadStops(given["stopwords"])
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

func noFile(name string) error {
	return pgerr.Unsupported("text search file \"%s\" is not supported", name).WithHint("There are only the stop words of the built-in languages, and unaccent's own rules.")
}

// UnaccentWork is that of looking up a character.
const UnaccentWork = 20

// AppendUnaccented appends a text as the extension unaccent changes it.
func AppendUnaccented(b, text []byte) []byte {
	rules := syscat.Unaccent()
	for _, c := range string(text) {
		if to, changes := rules[c]; changes {
			b = append(b, to...)
		} else {
			b = append(b, string(c)...)
		}
	}
	return b
}
