package plan

import (
	"iter"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/distribution"
	"polyreme/pgsql/plan/lookup"
	queryplanner "polyreme/pgsql/plan/planner"
	"polyreme/pgsql/plan/tree"
)

// Describe returns the descriptor of a table, with all its b-trees.
func Describe(cat *catalog.Catalog, table *catalog.Relation) (_ *descriptor.Table, err error) {
	defer lookup.Recover(&err)
	return newPlanner("", lookup.Options{Catalog: cat}, analyze.CatalogText).describe(table, descriptor.IsOrdered), nil
}

// isUniqueKey tells whether the table writer probes an index.
func isUniqueKey(i *catalog.Index) bool { return i.Immediate() && descriptor.IsOrdered(i) }

// describe returns the descriptor of a table with some of its indexes.
func (a planner) describe(table *catalog.Relation, wanted func(*catalog.Index) bool) *descriptor.Table {
	cat, described := a.names.Catalog, descriptor.NewTable(table)
	compile := func(text string) (formula builtin.Formula, reads []int) {
		var err error
		for path := range keyPaths(cat, table) {
			if formula, reads, err = keyFormula(lookup.Options{Catalog: cat, SearchPath: path}, table, text); err == nil {
				break
			}
		}
		a.names.Check(-1, err)
		return formula, reads
	}
	for _, i := range table.Indexes {
		if wanted(i) {
			described.AddIndex(cat, i, compile)
		}
	}
	return described
}

// keyPaths yields the search paths for the quoted bodies of the functions that an index has taken in. A key must not depend on the session that
// writes its row, and the catalog does not keep the path of CREATE INDEX. Each path is longer than the one before, and is for the
// names which that one lacks. The schemas of other roles come last.
func keyPaths(cat *catalog.Catalog, table *catalog.Relation) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		path := []string{"pg_catalog", table.SchemaName, "public"}
		if !yield(path) {
			return
		}
		var others []string
		for _, s := range cat.Schemas() {
			if s.Owner == table.Owner || cat.Attributes(s.Owner).Superuser {
				path = append(path, s.Name)
			} else {
				others = append(others, s.Name)
			}
		}
		if yield(path) {
			yield(append(path, others...))
		}
	}
}

// keyFormula is a descriptor.Compiler for the expressions of a table.
func keyFormula(options lookup.Options, table *catalog.Relation, text string) (_ builtin.Formula, reads []int, err error) {
	defer lookup.Recover(&err)
	a, columns := newPlanner("", options, analyze.CatalogText), table.LiveColumns()
	s := a.analyzer.RelationScope(table)
	x := tree.Given(a.analyzer.CatalogExpr(s, text), s.Items[0].Entry, func(i int) tree.Expr {
		reads = append(reads, i)
		c := columns[i]
		return a.analyzer.WithCollation(&tree.Param{Base: tree.Typed(c.Type, c.Typmod, -1), Num: i + 1}, c.Collation)
	})
	config := a.plannerConfig(&distribution.Facts{})
	config.WithFunction = true
	return queryplanner.Plan(selecting(x), config).Function, reads, nil
}
