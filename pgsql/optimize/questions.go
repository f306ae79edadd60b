package optimize

import (
	"encoding/binary"
	"math"
	"strconv"

	"polyreme/pgsql/distribution"
	"polyreme/pgsql/tree"
)

const (
	// entriesMax is how many a statement may have that is planned here.
	entriesMax = 200
	// fewRows is up to how many it makes no difference.
	fewRows = 16
)

// Questions are what the best plan of a query depends on.
type Questions struct {
	restrictions []restriction // with parameters, or with the time
	counts       []tree.Expr   // LIMIT and OFFSET
	options      []tree.Expr
	quadratic    bool
}

// Ask returns those of a statement, nil where it is too large to be planned here.
func Ask(c *tree.Common, q *tree.Query) *Questions {
	if len(c.Entries) > entriesMax {
		return nil
	}
	asked := &Questions{}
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
	return asked
}

// Matter tells whether SQLite needs advice: a table is large, or a join quadratic.
func (q *Questions) Matter(f *distribution.Facts) bool {
	for _, t := range f.Tables { // in any order: one is enough
		if t != nil && t.Rows >= worthRows {
			return true
		}
	}
	return q.quadratic
}

// Answer is the same for facts that can share a plan: each restriction finds as many rows, within a factor of 4, and the same options are given.
// It is "" where SQLite needs no advice. tables are those of the query.
func (q *Questions) Answer(f *distribution.Facts, tables []uint32) string {
	magnitude := func(rows float64) byte { return byte(math.Log2(max(rows, fewRows)) / 2) }
	if !q.Matter(f) {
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

	for i := range q.restrictions {
		if share, known := q.restrictions[i].share(f); known {
			answer = append(answer, magnitude(share*f.Tables[q.restrictions[i].table].Rows))
		} else {
			answer = append(answer, 0)
		}
	}
	for _, x := range q.counts {
		answer = append(answer, magnitude(count(x, f, rowsMax)))
	}
	for _, x := range q.options {
		answer = append(answer, byte(truthOf(x, f)))
	}
	return string(answer)
}
