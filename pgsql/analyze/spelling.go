package analyze

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// spell returns a column with the name of a table by which it is found from s, else by itself.
func (s *Scope) spell(column tree.Target) (text string, qualified bool) {
	seen := map[string]int{}
	for level := s; level != nil; level = level.parent {
		named := slices.DeleteFunc(slices.Clone(level.Items), func(it Item) bool { return !it.hasRel || !level.visible() })
		for _, it := range named {
			seen[it.name]++
		}
		for _, it := range named {
			if n := it.Find(column.Name); n >= 0 && seen[it.name] == 1 && tree.Equal(it.column(n, -1), column.X) {
				return catalog.QualifiedName(it.name, column.Name), true
			}
		}
	}
	return catalog.QuoteIdent(column.Name), false
}

// spelled notes the columns that a name or a star stands for, if Options.Spelled asks for them and
// each can be named. It returns them.
func (a *Analyzer) spelled(s *Scope, ref *ast.ColumnRef, columns ...tree.Target) []tree.Target {
	if a.names.Options.Spelled == nil {
		return columns
	}
	var list []string
	for i, c := range columns {
		text, qualified := s.spell(c)
		twice := slices.IndexFunc(columns, func(t tree.Target) bool { return t.Name == c.Name && t.X != columns[i].X }) >= 0
		if !qualified && (twice || len(ref.Names) > 0) {
			return columns
		}
		list = append(list, text)
	}
	a.names.Options.Spelled[ref] = list
	return columns
}
