package plan

import (
	"iter"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/pure"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Describe returns the descriptor of a table, with all its trees.
func Describe(cat *catalog.Catalog, table *catalog.Relation) (_ *descriptor.Table, err error) {
	defer lookup.Recover(&err)
	hasTree := func(i *catalog.Index) bool { return descriptor.IsRowID(i) || i.Physical != "" }
	return newPlanner("", lookup.Options{Catalog: cat}, analyze.CatalogText).describe(table, hasTree), nil
}

// DescribeIndex returns the descriptor of an index that has a tree.
func DescribeIndex(cat *catalog.Catalog, table *catalog.Relation, index *catalog.Index) (_ *descriptor.Index, err error) {
	defer lookup.Recover(&err)
	return newPlanner("", lookup.Options{Catalog: cat}, analyze.CatalogText).describeIndex(table, index), nil
}

func (a planner) describeIndex(table *catalog.Relation, index *catalog.Index) *descriptor.Index {
	ix := a.describe(table, func(i *catalog.Index) bool { return i.OID == index.OID }).Indexes[0]
	if index.Excludes == nil {
		return ix
	}
	own := newPlanner("", lookup.Options{Catalog: a.names.Catalog, SkipBodies: true}, analyze.CatalogText)
	argument := func(n int, of types.OID) tree.Expr { return &tree.Param{Base: tree.Typed(of, -1, -1), Num: n + 1} }
	if x := ddl.NewExclusion(own.analyzer, table, index).Conflicts(argument); x != nil {
		ix.Conflicts = own.function(x)
	}
	return ix
}

// canRefuse tells whether the table writer needs an index: it is unique, or has an expression that may fail.
func canRefuse(i *catalog.Index) bool {
	return i.Immediate() && descriptor.IsOrdered(i) || descriptor.Evaluates(i)
}

// describe returns the descriptor of a table with some of its indexes.
func (a planner) describe(table *catalog.Relation, wanted func(*catalog.Index) bool) *descriptor.Table {
	cat, described := a.names.Catalog, descriptor.NewTable(table)
	compile := func(index *catalog.Index, text string) (formula builtin.Formula, reads []int) {
		var err error
		for path := range keyPaths(cat, table) {
			if formula, reads, err = keyFormula(lookup.Options{Catalog: cat, SearchPath: path}, table, index, text); err == nil {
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
func keyFormula(options lookup.Options, table *catalog.Relation, index *catalog.Index, text string) (_ builtin.Formula, reads []int, err error) {
	defer lookup.Recover(&err)
	a, columns := newPlanner("", options, analyze.CatalogText), table.LiveColumns()
	s := a.analyzer.RelationScope(table)
	x := a.analyzer.CatalogExpr(s, text)
	if index.Immediate() && !index.StopsEarly {
		x = asInPlainIndex(x, nil)
	}
	x = tree.Given(x, s.Items[0].Entry, func(i int) tree.Expr {
		reads = append(reads, i)
		c := columns[i]
		return a.analyzer.WithCollation(&tree.Param{Base: tree.Typed(c.Type, c.Typmod, -1), Num: i + 1}, c.Collation)
	})
	if tree.EffectsOf(x).Has(effect.Calls) {
		return pure.Formula(options.Catalog, a.function(x)), reads, nil
	}
	return a.function(x), reads, nil
}

// function compiles an expression whose parameters are its arguments.
func (a planner) function(x tree.Expr) builtin.Formula {
	config := a.plannerConfig(&distribution.Facts{})
	config.WithFunction = true
	return queryplanner.Plan(selecting(x), config).Function
}
