package plans

import (
	"slices"
	"strings"
	"sync"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/optimize/distribution"
)

const (
	// variantBytesMax bounds what variants keeps beside the last.
	variantBytesMax = 16 << 10
	variantBytes    = 1 << 10 // of each, besides its texts
)

// variants are the plans that pgsql/plan/optimize has made of a statement, by the answers to its Questions. They have no catalog, and
// are nil where the plan itself is the best.
type variants struct {
	mu    sync.Mutex // guards what follows
	plans map[string]*Plan
	bytes int
}

// Variant returns the best plan of a statement with Questions for some facts. again plans it for them.
func (p *Plan) Variant(facts *distribution.Facts, again func() (*plan.Statement, error)) (*Plan, error) {
	answer := p.Questions.Answer(facts, p.ReadsRelations)
	if answer == "" {
		return p, nil
	}
	kept, known := p.variants.get(answer)
	if !known {
		st, err := again()
		if err != nil {
			return nil, err
		}
		// A temporary table may have taken a name since.
		if slices.Equal(st.ReadsRelations, p.ReadsRelations) && !slices.Equal(st.Texts(), p.Texts()) {
			st.Questions = nil
			kept = New(st, p.Raw, p.Text, p.Catalog)
			kept.Catalog, kept.Last, kept.Fingerprint = nil, p.Last, p.Fingerprint
		}
		p.variants.put(answer, kept)
	}
	if kept == nil {
		return p, nil
	}
	next := *kept
	next.Circumstances = p.Circumstances
	next.Facts, next.OIDs = facts, p.OIDs
	return &next, nil
}

func (v *variants) get(answer string) (p *Plan, known bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	p, known = v.plans[answer]
	return p, known
}

func (v *variants) put(answer string, p *Plan) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.plans == nil || v.bytes > variantBytesMax {
		v.plans, v.bytes = map[string]*Plan{}, 0
	}
	v.plans[answer] = p
	if v.bytes += len(answer); p != nil {
		v.bytes += variantBytes + len(strings.Join(p.Texts(), ""))
	}
}
