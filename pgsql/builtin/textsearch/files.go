package textsearch

import (
	"embed"
	"strings"

	"polyreme/pgwire/pgerr"
)

// samples has the files for the templates ispell, synonym and thesaurus that come with PostgreSQL. There are no others,
// since all nodes must find the same lexemes, and a file on one node's disk would not be on the next.
//
//go:embed samples/*_sample*
var samples embed.FS

// readLines returns the lines of such a file.
func readLines(name, extension string) ([]string, error) {
	text, err := samples.ReadFile("samples/" + name + "." + extension)
	if err != nil {
		return nil, noFile(name + "." + extension)
	}
	return strings.Split(string(text), "\n"), nil
}

func noFile(name string) error {
	return pgerr.Unsupported("text search file \"%s\" is not supported", name).
		WithHint("There are only the stop words of the built-in languages, unaccent's own rules, and PostgreSQL's sample dictionaries.")
}

// badFile is the error for what is in a file.
func badFile(format string, args ...any) error {
	return pgerr.New(pgerr.ConfigFileError, format, args...)
}
