package analyze

import (
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgwire/pgerr"
)

// missingColumn raises 42703, with PostgreSQL's hint where a column of a similar
// name is visible (errorMissingColumn).
func (a *Analyzer) missingColumn(s *Scope, rel, name string, pos int) {
	err := pgerr.New(pgerr.UndefinedColumn, "column \"%s\" does not exist", name)
	if rel != "" {
		err = pgerr.New(pgerr.UndefinedColumn, "column %s.%s does not exist", rel, name)
	}
	if hint := similarColumn(s, rel, name); hint != "" {
		err = err.WithHint("%s", hint)
	}
	a.fail(pos, err)
}

// similarColumn makes the hint.
func similarColumn(s *Scope, rel, name string) string {
	similar := lookup.Similar{Relation: rel, Name: name}
	for level := s; level != nil; level = level.parent {
		for i := range level.Items {
			it := &level.Items[i]
			if it.Entry == nil || it.name == "" {
				continue
			}
			for c, n := 0, it.count(); c < n; c++ {
				similar.Look(it.name, it.colName(c))
			}
		}
	}
	return similar.Hint()
}
