package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// TSVectorTrigger reads the arguments of tsvector_update_trigger and tsvector_update_trigger_column: the
// column that it sets, those that it reads, and the expression of the catalog that it computes.
// https://www.postgresql.org/docs/15/textsearch-features.html#TEXTSEARCH-UPDATE-TRIGGERS
func TSVectorTrigger(r *lookup.Names, on *catalog.Relation, t *catalog.Trigger, event catalog.TriggerType) (vector *catalog.Column, from []*catalog.Column, text string) {
	if !t.Type.Has(catalog.Before) || !t.Type.Has(catalog.ForEachRow) || event == catalog.OnDelete || len(t.Args) < 3 {
		r.Failf(-1, pgerr.InvalidObjectDefinition,
			"tsvector_update_trigger must be fired BEFORE INSERT or UPDATE for each row, with a tsvector column, a configuration and text columns")
	}
	column := func(kind, name, of string, oids ...types.OID) *catalog.Column {
		c := on.Column(name)
		if c == nil {
			r.Failf(-1, pgerr.UndefinedColumn, "%s \"%s\" does not exist", kind, name)
		}
		if !slices.Contains(oids, c.Type) {
			r.Failf(-1, pgerr.DatatypeMismatch, "column \"%s\" is not of %s type", name, of)
		}
		return c
	}
	vector = column("tsvector column", t.Args[0], "tsvector", types.ByName("tsvector").OID)
	config := quote.Literal(t.Args[1]) + "::regconfig"
	if t.Function == catalog.TSVectorUpdateColumn {
		config = catalog.QuoteIdent(column("configuration column", t.Args[1], "regconfig", types.RegconfigOID).Name)
	} else if !strings.Contains(t.Args[1], ".") {
		r.Failf(-1, pgerr.InvalidParameterValue, "text search configuration name \"%s\" must be schema-qualified", t.Args[1])
	}
	text = "to_tsvector(" + config + ", concat_ws(' '"
	for _, name := range t.Args[2:] {
		from = append(from, column("column", name, "a character", types.TextOID, types.VarcharOID))
		text += ", " + catalog.QuoteIdent(name)
	}
	return vector, from, text + "))"
}
