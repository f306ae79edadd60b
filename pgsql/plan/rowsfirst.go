package plan

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/tree"
)

// seesRowsBefore tells whether x calls a VOLATILE function that may look at a table.
func (a planner) seesRowsBefore(x tree.Expr, table *catalog.Relation) bool {
	return tree.Contains(x, func(y tree.Expr) bool {
		f, ok := y.(*tree.Call)
		return ok && f.Volatile() && f.Fn.Called() && a.mayName(a.names.Catalog.Function(uint32(f.Fn.OID)), table)
	})
}

// mayChangeOwnRows tells whether the select list of a query calls a VOLATILE function that may write to one of its tables,
// and can wait until all rows are read. Otherwise each such write would have to leave the workspace to the query.
func (a planner) mayChangeOwnRows(q *tree.Query) (may bool) {
	if !a.names.Found.Effects.Has(effect.Calls) || len(q.Locking) > 0 || !tree.PlainTargets(q) || q.Grouping || len(q.From) == 0 {
		return false
	}
	guardsQuery := func(x tree.Expr) bool { return mayStopShort(x) && tree.HasQuery(x) } // which would run with the rows
	for n, t := range q.Targets {
		if q.Postponed(n) && tree.Contains(t.X, guardsQuery) {
			return false
		}
		may = may || q.Postponed(n) && slices.ContainsFunc(a.names.Found.Opened, func(r *tree.Entry) bool { return a.seesRowsBefore(t.X, r.Relation) })
	}
	return may && q.Offset == nil && q.Sets == nil && !q.HasWindow // with these the functions run before all rows are read
}

// mayName tells whether a function, or one that it may call, has the name of a table in its text, or of a
// relation through which the table is read, or makes its statements when it runs. Most functions are VOLATILE
// only because that is the default, and reading all rows first is not what PostgreSQL does.
func (a planner) mayName(f *catalog.Function, table *catalog.Relation) bool {
	cat, words := a.names.Catalog, []string{"execute"}
	for related := []*catalog.Relation{table}; len(related) > 0; related = related[1:] {
		words = append(words, related[0].Name)
		related = append(related, cat.ViewsOver(related[0].OID)...)
		for _, parent := range related[0].Parents {
			related = append(related, cat.RelationByOID(parent))
		}
		if len(words) > relatedMax {
			return true
		}
	}
	a.names.UseFunction(f)
	for reached, n := []*catalog.Function{f}, 0; n < len(reached); n++ {
		body := strings.ToLower(reached[n].Body)
		if slices.ContainsFunc(words, func(word string) bool { return hasWord(body, word) }) {
			return true
		}
		for _, other := range cat.Functions() {
			if !slices.Contains(reached, other) && hasWord(body, other.Name) {
				a.names.UseFunction(other)
				reached = append(reached, other)
			}
		}
	}
	return false
}

// relatedMax bounds the search of mayName: views may read each other in a circle.
const relatedMax = 100

// hasWord tells whether a text in lower case has a name that is no part of a longer one.
func hasWord(text, name string) bool {
	within := func(at int) bool {
		return at >= 0 && at < len(text) && (text[at] == '_' || text[at] >= 'a' && text[at] <= 'z')
	}
	name = strings.ToLower(name)
	for from := 0; ; from++ {
		at := strings.Index(text[from:], name)
		if at < 0 {
			return false
		}
		if from += at; !within(from-1) && !within(from+len(name)) {
			return true
		}
	}
}

// mayStopShort tells whether x may leave some of its operands uncomputed.
func mayStopShort(x tree.Expr) bool {
	switch x.(type) {
	case *tree.Case, *tree.Choice, *tree.Bool:
		return true
	}
	return false
}
