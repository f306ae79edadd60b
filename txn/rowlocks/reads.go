package rowlocks

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
)

// Reads are the tables that a SERIALIZABLE transaction has read, but for single rows.
type Reads struct {
	Tables  []uint32
	queries []*plans.Plan // that came before the first write
}

// Note takes down what a statement reads. wrote tells that the transaction has written something,
// or does so now.
func (r *Reads) Note(p *plans.Plan, wrote bool) {
	if wrote {
		r.Learn(true)
	} else if !slices.Contains(r.queries, p) {
		r.queries = append(r.queries, p)
	}
	if p.Temporary || p.ReadsOneRow() || p.Kind == plan.Schema || p.ByKey() {
		return
	}
	for _, table := range p.ReadsRelations {
		if table >= catalog.FirstUserOID && !slices.Contains(r.Tables, table) {
			r.Tables = append(r.Tables, table)
		}
	}
}

// Learn has the queries remember whether a write followed them.
func (r *Reads) Learn(wrote bool) {
	for _, p := range r.queries {
		if p.Last.Load() == wrote {
			p.Last.Store(!wrote)
		}
	}
	r.queries = nil
}
