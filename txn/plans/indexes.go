package plans

import (
	"slices"
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
)

// indexTexts has SQLite's words for the indexes whose keys a statement has had to compute. To read them
// is to scan sqlite_schema.
type indexTexts struct {
	mu    sync.Mutex // guards known
	known map[*catalog.Index]indexText
}

type indexText struct {
	terms []string
	where string
}

// IndexOf is sqlfsm.Workspace.IndexOf for an index of a table that the statement changes.
func (p *Plan) IndexOf(w *sqlfsm.Workspace, ix *catalog.Index) (terms []string, where string, err error) {
	t := p.indexes
	t.mu.Lock()
	text, known := t.known[ix]
	t.mu.Unlock()
	if known {
		return text.terms, text.where, nil
	}
	if terms, where, err = w.IndexOf(ix.Physical); err != nil {
		return nil, "", err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.known == nil {
		t.known = map[*catalog.Index]indexText{}
	}
	t.known[ix] = indexText{terms, where}
	return terms, where, nil
}

// indexesExpressions tells whether a table has a partial index, or one over an expression.
func indexesExpressions(r *catalog.Relation) bool {
	return r != nil && slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool {
		return i.Where != "" || slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return key.Num == 0 })
	})
}
