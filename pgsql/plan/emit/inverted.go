package emit

import (
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// A condition that an inverted index serves is followed by one about rowids, which says nothing more,
// and by which SQLite can find the rows: those that the index names, and all from where it is not
// filled yet, or names too many.

// search is a condition that a column of an inverted index serves.
type search struct {
	index  *catalog.Index
	column int
	op     string
	value  tree.Expr
}

// searchesMax bounds the searches for one condition.
const searchesMax = 16

var commuted = map[string]string{"@>": "<@", "<@": "@>", "&&": "&&", "=": "=", "@@": "@@", "%": "%", "<%": "%>", "<<%": "%>>"}

// searcher finds the searches of a condition in one table of an entry.
type searcher struct {
	*emitter
	entry *tree.Entry
	table *catalog.Relation
	where tree.Expr
}

func hasInverted(r *catalog.Relation) bool {
	return slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool { return i.Inverted })
}

// withSearches writes the searches of a condition that has been written.
func (e *emitter) withSearches(where tree.Expr) {
	var entries []*tree.Entry
	tree.Walk(where, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && v.Entry.Kind == tree.RelationEntry && hasInverted(v.Entry.Relation) && !slices.Contains(entries, v.Entry) {
			entries = append(entries, v.Entry)
		}
		_, below := x.(*tree.SubLink)
		return !below
	})
	for _, r := range entries {
		if r.Family == nil && slices.Contains(e.scanned, r) && !tree.UniqueMatch(r, where) {
			searcher{e, r, r.Relation, where}.write(" AND ", fmt.Sprintf("r%d.%s", r.ID, r.Relation.RowID))
		}
	}
}

// write writes the condition for a rowid after some words, if there is one.
func (s searcher) write(words, rowid string) {
	found := s.covering(s.where)
	if found == nil || len(found) > searchesMax || s.searching {
		return
	}
	s.searching = true
	defer func() { s.searching = false }()
	s.s(words, "(")
	s.chain(" OR ", len(found), func(i int) {
		f := found[i]
		asked := fmt.Sprintf("%d, %d, $2, @1, $1", f.column, f.index.Columns[f.column].InvertedAs())
		listed := asked + fmt.Sprintf(", (SELECT row_list(n, b, p) FROM (SELECT s.rowid AS n, b, p FROM inverted_spans(%s) AS s CROSS JOIN %s ON k BETWEEN s.m1 AND s.m2 LIMIT %d)), (SELECT max(rowid) FROM %s)",
			asked, f.index.Physical, builtin.PostingsMax, s.table.Physical)
		s.expand(fmt.Sprintf("%[1]s IN (SELECT m1 FROM inverted_rows(%[3]s, %[4]d)) OR likelihood(%[1]s >= (SELECT inverted_from(%[3]s) WHERE NOT inverted_complete(%[2]s, %[4]d)), 0.000001)",
			rowid, asked, listed, f.index.OID),
			[]tree.Expr{f.value, &tree.Const{Val: types.TextValue(f.op)}}, 0, false, false)
	})
	s.s(")")
}

// covering returns searches that together find all rows for which x holds, or nil.
func (s searcher) covering(x tree.Expr) (found []search) {
	switch x := x.(type) {
	case *tree.Op:
		if len(x.Args) != 2 || !x.Op.MatchesAsC() {
			return nil
		}
		if found = s.serving(x.Args[0], x.Op.Name, x.Args[1]); found == nil {
			found = s.serving(x.Args[1], commuted[x.Op.Name], x.Args[0])
		}
	case *tree.Bool:
		for i := 0; i < len(x.Args) && x.Kind != tree.Not; i++ {
			some := s.covering(x.Args[i])
			if x.Kind == tree.And && some != nil || x.Kind == tree.Or && some == nil {
				return some
			}
			found = append(found, some...)
		}
	}
	return found
}

// serving returns the search for "operand op value", or nil.
func (s searcher) serving(operand tree.Expr, op string, value tree.Expr) []search {
	for _, i := range s.table.Indexes {
		for n := 0; i.Inverted && n < len(i.Columns); n++ {
			key := i.Columns[n]
			if key.Num != 0 {
				key.Expr = catalog.QuoteIdent(s.table.ColumnByNum(key.Num).Name)
			}
			if slices.Contains(builtin.InvertedOperators(key.InvertedAs()), op) && s.known(value) &&
				tree.Equal(relabelled(operand), relabelled(s.common.Stored(s.entry, s.table, key.Expr))) && s.implies(i.Where) {
				return []search{{i, n, op, value}}
			}
		}
	}
	return nil
}

// relabelled takes away the casts that change nothing.
func relabelled(x tree.Expr) tree.Expr {
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		if c, ok := y.(*tree.Cast); ok && !c.Run {
			return relabelled(c.X)
		}
		return nil
	})
}

// known tells whether a value can be had before the rows, however often. One from other rows is
// not searched for where an equality joins them.
func (s searcher) known(value tree.Expr) bool {
	if tree.Reads(value, s.entry) || tree.IsVolatile(value) {
		return false
	}
	fixed := map[int16]bool{}
	tree.CollectFixed(s.entry, s.where, fixed)
	return !tree.ContainsVar(value) || s.entry.Family == nil && len(fixed) == 0
}

// implies tells whether the condition says all that the predicate of an index does.
func (s searcher) implies(predicate string) bool {
	return predicate == "" || !slices.ContainsFunc(tree.Conjuncts(s.common.Stored(s.entry, s.table, predicate)), func(needed tree.Expr) bool {
		return !slices.ContainsFunc(tree.Conjuncts(s.where), func(x tree.Expr) bool { return tree.Equal(relabelled(x), relabelled(needed)) })
	})
}
