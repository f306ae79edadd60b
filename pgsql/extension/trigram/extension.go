// Package trigram is the extension pg_trgm: how much alike two texts are, and indexes for that and for LIKE.
package trigram

import (
	_ "embed" // the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

//go:embed 3-pg_trgm.txt
var rows string

// Extension is pg_trgm.
var Extension = &extension.Extension{
	Name: "pg_trgm", Rows: rows, Functions: register,
	Inverted:     []builtin.Inverted{{Type: types.TextOID, OpClasses: []string{"gin_trgm_ops", "gist_trgm_ops"}, Class: trigramClass}},
	ClassOptions: map[string]map[string]builtin.Bounds{"gist_trgm_ops": builtin.SignatureOptions},
	Settings: []settings.Parameter{
		thresholdSetting(similarityThreshold, "0.3", "%"),
		thresholdSetting("pg_trgm.strict_word_similarity_threshold", "0.5", "<<%"),
		thresholdSetting("pg_trgm.word_similarity_threshold", "0.6", "<%"),
	},
}

func thresholdSetting(name, usual, operator string) settings.Parameter {
	return settings.Parameter{Name: name, Default: usual, Kind: settings.Real, Max: 1, Replayed: true, Description: "Sets the threshold used by the " + operator + " operator."}
}
