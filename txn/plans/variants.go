package plans

import (
	"slices"
	"sync"
	"sync/atomic"

	"polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
)

// variants are the plans that the executor has for a statement, for different statistics and parameters.
type variants struct {
	mu      sync.Mutex       // guards planned
	planned []*planner.Query // the newest first; the list is replaced, not changed

	statistics atomic.Pointer[distribution.Tables]
}

// Statistics returns where the plan keeps the last statistics of its tables, or nil if it keeps none.
func (p *Plan) Statistics() *atomic.Pointer[distribution.Tables] {
	if p.variants == nil {
		return nil
	}
	return &p.variants.statistics
}

const (
	// plannedMax is how many plans for the executor a statement keeps, and plannedOperatorsMax how large all but the newest may be together.
	plannedMax          = 8
	plannedOperatorsMax = 500
)

// PlannedFor returns the executor's plan of an Executable statement for some facts. again plans the statement for them.
func (p *Plan) PlannedFor(facts *distribution.Facts, again func() (*planner.Query, error)) (*planner.Query, error) {
	v := p.variants
	v.mu.Lock()
	known := v.planned
	v.mu.Unlock()
	if at := slices.IndexFunc(known, func(q *planner.Query) bool { return q.Fits(facts) }); at >= 0 {
		return known[at], nil
	}
	fresh, err := again()
	if err != nil {
		return nil, err
	}
	kept, operators := []*planner.Query{fresh}, 0
	for _, q := range known {
		if operators += q.Operators; len(kept) < plannedMax && operators <= plannedOperatorsMax {
			kept = append(kept, q)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.planned = kept
	return fresh, nil
}
