package plans

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
)

// What a plan says about the local relations of its session (catalog.Local)

// IsLocal tells whether the statement is DDL or TRUNCATE of which the log gets nothing.
func (p *Plan) IsLocal() bool { return p.Placement == catalog.InSession }

// ShowsLocal tells whether the statement may read what the system catalogs, or the table of sequences, have about local objects.
func (p *Plan) ShowsLocal() bool {
	l := p.Catalog.Local()
	return l != nil && !p.AsStatement() && (p.readsSystem || l.HasRelations() && p.Effects.Has(effect.SequenceRows))
}

// NeedsLocal tells whether the statement, or a STABLE function that it calls, may read what only a workspace of its session has.
func (p *Plan) NeedsLocal() bool {
	return p.NamesLocal || p.ShowsLocal() || p.Catalog.Local().HasRelations() && p.Effects.Has(effect.ReadsByCalls)
}
