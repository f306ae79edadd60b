// Package vector is the extension of that name, with the interface of pgvector 0.8: the types vector, halfvec and sparsevec,
// their distances and those of bit strings, and the access methods hnsw and ivfflat. docs/vectors.md describes it for users, and
// decision 0105 has the reasons.
package vector

import (
	_ "embed" // the rows
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

//go:embed 17-vector.txt
var rows string

const (
	vectorOID = types.FirstOfExtensions + 17*types.ExtensionStep + iota*types.TypeStep
	halfvecOID
	sparsevecOID
)

// Extension is vector.
var Extension = &extension.Extension{
	Name: "vector", Rows: rows,
	Types:     map[types.OID]types.Definition{vectorOID: single.definition(), halfvecOID: half.definition(), sparsevecOID: sparseDefinition()},
	Functions: register,
	Methods:   map[string]builtin.AccessMethod{"hnsw": hnsw(), "ivfflat": ivfflat()},
	Settings: []settings.Parameter{
		integer("hnsw.ef_search", "40", 1000, "Sets how hard a scan of the index tries to miss no near row."),
		integer("hnsw.max_scan_tuples", "20000", math.MaxInt32, unlimited),
		{Name: "hnsw.scan_mem_multiplier", Default: "1", Kind: settings.Real, Min: 1, Max: 1000, Description: unlimited},
		{
			Name: "hnsw.iterative_scan", Default: "off", Kind: settings.Enum, Values: []string{"off", "relaxed_order", "strict_order"},
			Description: unlimited + " With strict_order, the rows of a join are in exact order.",
		},
		integer("ivfflat.probes", "1", listsMax, "Sets how hard a scan of the index tries to miss no near row."),
		integer("ivfflat.max_probes", "32768", listsMax, unlimited),
		{Name: "ivfflat.iterative_scan", Default: "off", Kind: settings.Enum, Values: []string{"off", "relaxed_order"}, Description: unlimited},
	},
}

const (
	listsMax  = 32768
	unlimited = "A scan of the index always goes on until the query has its rows."
)

func integer(name, usual string, most float64, description string) settings.Parameter {
	return settings.Parameter{Name: name, Default: usual, Kind: settings.Integer, Min: 1, Max: most, Description: description}
}
