package plans

import (
	"slices"
	"sync"

	"polyreme/pgsql/distribution"
	"polyreme/pgsql/plan"
)

// variantBytesMax bounds the texts that variants keeps beside the last.
const variantBytesMax = 16 << 10

// variants are the SQLite texts of a query that pgsql/optimize has made, by the answers to its Questions.
type variants struct {
	mu    sync.Mutex // guards what follows
	texts map[string]string
	bytes int
}

// Variant returns the text of a query with Questions for some facts. again plans it for them.
func (p *Plan) Variant(facts *distribution.Facts, again func() (*plan.Statement, error)) (string, error) {
	answer := p.Questions.Answer(facts, p.ReadsRelations)
	if answer == "" || p.ForCall+p.ForPart > 0 {
		return p.SQL, nil
	}
	if sql := p.variants.get(answer); sql != "" {
		return sql, nil
	}
	st, err := again()
	if err != nil {
		return "", err
	}
	if !slices.Equal(st.ReadsRelations, p.ReadsRelations) { // a temporary table has taken a name since
		st = p.Statement
	}
	p.variants.put(answer, st.SQL)
	return st.SQL, nil
}

func (v *variants) get(answer string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.texts[answer]
}

func (v *variants) put(answer, sql string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.texts == nil || v.bytes > variantBytesMax {
		v.texts, v.bytes = map[string]string{}, 0
	}
	v.texts[answer] = sql
	v.bytes += len(answer) + len(sql)
}
