package emit

import (
	"bytes"
	"slices"
	"strings"

	"polyreme/pgsql/plan/tree"
)

// PostgreSQL computes the operands of AND and OR from the left, and stops at one that decides, so that x <> 0 AND 1 / x > 0
// never fails. SQLite does the same in a condition, but for a value it computes both sides. And in either case, if only one side
// has a sub-query, that side comes last and only where it is needed. So an operand that may fail gets a sub-query (inItsTurn).
// Where none is allowed, a CASE chooses (byCases).

// boolWidth is the number of terms of AND or OR in one run: SQLite's parser
// makes a chain as deep as it is long, and its depth is limited.
const boolWidth = 200

func (e *emitter) bool(x *tree.Bool) {
	if x.Kind == tree.Not {
		e.s("(NOT ")
		e.expr(x.Args[0])
		e.s(")")
		return
	}
	word := " AND "
	if x.Kind == tree.Or {
		word = " OR "
	}
	queries := !e.single() || e.place == InColumn
	if !queries && !e.tests && e.place != InPlainIndex && slices.ContainsFunc(x.Args[1:], mayFail) {
		e.byCases(x)
		return
	}
	e.s("(")
	afterQuery := false
	e.chain(word, len(x.Args), func(i int) {
		at := len(e.buf)
		if i > 0 && queries && (!e.tests || afterQuery) && mayFail(x.Args[i]) {
			e.inItsTurn(x.Args[i])
		} else {
			e.expr(x.Args[i])
		}
		afterQuery = afterQuery || bytes.Contains(e.buf[at:], []byte("SELECT "))
	})
	e.s(")")
}

// inItsTurn writes an operand with a sub-query that never runs.
func (e *emitter) inItsTurn(x tree.Expr) {
	e.s("(")
	e.expr(x)
	e.s(" AND (1 OR (SELECT 1)))")
}

// byCases writes the value of AND or OR so that each operand is computed at most once, for it may be volatile:
//
//	CASE a WHEN 0 THEN 0 WHEN 1 THEN b ELSE (b AND NULL) END
func (e *emitter) byCases(x *tree.Bool) {
	if len(x.Args) > boolWidth {
		groups := &tree.Bool{Base: x.Base, Kind: x.Kind}
		for args := range slices.Chunk(x.Args, boolWidth) {
			groups.Args = append(groups.Args, &tree.Bool{Base: x.Base, Kind: x.Kind, Args: args})
		}
		x = groups
	}
	known, unknown := " WHEN 0 THEN 0 WHEN 1 THEN ", " AND NULL) END"
	if x.Kind == tree.Or {
		known, unknown = " WHEN 1 THEN 1 WHEN 0 THEN ", " OR NULL) END"
	}
	e.s(strings.Repeat("CASE ", len(x.Args)-1))
	e.expr(x.Args[0])
	for _, arg := range x.Args[1:] {
		e.s(known)
		e.expr(arg)
		e.s(" ELSE (")
		e.expr(arg)
		e.s(unknown)
	}
}

// mayFail tells whether x does more than compare columns and constants.
func mayFail(x tree.Expr) bool {
	return !tree.Harmless(x) || tree.Contains(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Op:
			return !tree.IsComparison(y.Op)
		case *tree.Cast:
			return y.Run
		}
		return false
	})
}

// testsOperands tells whether those of a condition are conditions, too.
func testsOperands(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Bool, *tree.BoolTest, *tree.Argument, *tree.Let:
		return true
	case *tree.Call:
		return x.Body != nil
	}
	return false
}

// testing says that a condition is written, until done is called.
func (e *emitter) testing() (done func()) {
	was := e.tests
	e.tests = true
	return func() { e.tests = was }
}

// test writes a condition.
func (e *emitter) test(x tree.Expr) {
	defer e.testing()()
	e.expr(x)
}

// chain writes n terms joined by word, in groups where there are many.
func (e *emitter) chain(word string, n int, term func(int)) {
	for i := range n {
		if i > 0 {
			e.s(word)
		}
		if n > boolWidth && i%boolWidth == 0 {
			e.s("(")
		}
		term(i)
		if n > boolWidth && (i%boolWidth == boolWidth-1 || i == n-1) {
			e.s(")")
		}
	}
}
