// Package unaccent is the extension unaccent: a function and a dictionary of text search that take accents away.
package unaccent

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/extension"
)

//go:embed 7-unaccent.txt
var rows string

// Extension is unaccent.
var Extension = &extension.Extension{
	Name: "unaccent", Rows: rows, Functions: register,
	Filter:         &textsearch.Filter{Name: "unaccent", Title: "Unaccent", Template: 2130735108, Dictionary: 2130735109, Append: appendUnaccented, Work: work},
	MayBeImmutable: []string{"unaccent"},
}
