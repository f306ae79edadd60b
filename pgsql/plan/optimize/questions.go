package optimize

import (
	"encoding/binary"
	"math"
	"strconv"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
)

const (
	// entriesMax is how many a statement may have that is planned here.
	entriesMax = 200
	// fewRows is up to how many it makes no difference.
	fewRows = 16
)

// Takes tells whether a query can be planned here: it is not too large, and the order of its work makes no difference.
// A volatile function may be in a select list, which is computed once for each row in any case.
func Takes(c *tree.Common, q *tree.Query) bool {
	if len(c.Entries) > entriesMax {
		return false
	}
	elsewhere := 0 // volatile calls outside of select lists
	count := func(step int) func(tree.Expr) bool {
		return func(x tree.Expr) bool {
			if f, ok := x.(*tree.Call); ok && f.Volatile() {
				elsewhere += step
			}
			return true
		}
	}
	tree.WalkQuery(q, count(1))
	tree.Parts(q, func(q *tree.Query) {
		for _, t := range q.Targets {
			if elsewhere > 0 && !tree.HasQuery(t.X) {
				tree.Walk(t.X, count(-1))
			}
		}
	})
	return elsewhere == 0 && !tree.QueryContains(q, func(x tree.Expr) bool {
		f, ok := x.(*tree.Call)
		return ok && (f.Fn.Called() || f.Fn.Effects.Has(effect.Calls|effect.TakesAdvisory))
	})
}

// Questions are what the best plan of a statement depends on. The zero value has none.
type Questions struct {
	restrictions []restriction // with parameters, or with the time
	counts       []tree.Expr   // LIMIT and OFFSET
	options      []tree.Expr
	quadratic    bool
	some         bool
}

// Any tells whether a query was added.
func (asked *Questions) Any() bool { return asked.some }

// Add adds those of another query of the statement.
func (asked *Questions) Add(q *tree.Query) {
	asked.some = true
	tree.EachQuery(q, func(q *tree.Query) {
		options, rest := optionsOf(q.Where)
		asked.options = append(asked.options, options...)
		for _, c := range conditionsOf(&tree.Query{From: q.From, Where: rest}) {
			if c.of != nil && !c.constant() {
				asked.restrictions = append(asked.restrictions, c.restriction)
			}
		}
		if q.Limit != nil {
			asked.counts = append(asked.counts, q.Limit, q.Offset)
		}
		asked.quadratic = asked.quadratic || len(conjunctsOf(q)) <= conditionsMax && quadraticJoins(q) != nil
	})
	asked.quadratic = asked.quadratic || repeatedScans(q) != nil
}

// Matter tells whether SQLite needs advice: a table is large, or a join quadratic.
func (asked *Questions) Matter(f *distribution.Facts) bool {
	for _, t := range f.Tables { // in any order: one is enough
		if t != nil && t.Rows >= worthRows {
			return true
		}
	}
	return asked.quadratic
}

// Answer is the same for facts that can share a plan: each restriction finds as many rows, within a factor of 4, and the same options are given.
// It is "" where SQLite needs no advice. tables are those of the query.
func (asked *Questions) Answer(f *distribution.Facts, tables []uint32) string {
	magnitude := func(rows float64) byte { return byte(math.Log2(max(rows, fewRows)) / 2) }
	if !asked.Matter(f) {
		return ""
	}
	answer := make([]byte, 0, 64)
	for _, off := range []bool{f.NoScans, f.NoHashGroups, f.NoHashJoins} {
		answer = strconv.AppendBool(answer, off)
	}
	for _, oid := range tables {
		if t := f.Tables[oid]; t != nil {
			answer = binary.AppendUvarint(answer, t.Read)
		}
	}

	for i := range asked.restrictions {
		if share, known := asked.restrictions[i].share(f); known {
			answer = append(answer, magnitude(share*f.Tables[asked.restrictions[i].table].Rows))
		} else {
			answer = append(answer, 0)
		}
	}
	for _, x := range asked.counts {
		answer = append(answer, magnitude(count(x, f, rowsMax)))
	}
	for _, x := range asked.options {
		answer = append(answer, byte(truthOf(x, f)))
	}
	return string(answer)
}
