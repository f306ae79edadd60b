package tree

import (
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
)

// Steps are how a statement runs that changes rows in more than one place. As none of its parts
// may see what another has changed, they first find out what to do, and do it then:
//
//	First  queries whose rows are kept: those to insert, or to change with their new values
//	then   the query that the statement is, if it is one
//	Last   the changes, made of the rows that were kept
//
// INSERT … ON CONFLICT knows its rows only when it has run, and is among the first. Who reads its
// table afterwards leaves them out (Entry.Without).
//
// A statement that goes row by row has all its steps in First, as they were written. Query is where
// a clause of MERGE has its rows from then, and Keep has what RETURNING gives.
type Steps struct {
	First   []Step
	Last    []Step
	Written bool // the plan has them
	Rowwise bool // the statement goes row by row
	kept    int
}

// ErrRowwise ends the analysis of a statement that has to go row by row, and did not know.
var ErrRowwise = errors.New("the statement goes row by row")

// DemandRows has the statement go row by row.
func (s *Steps) DemandRows() {
	if !s.Rowwise {
		panic(Interruption{ErrRowwise})
	}
}

// Step is one of Query, Insert, Change and Once.
type Step struct {
	Query  *Query // whose rows are kept
	Keep   *Entry // as what
	Insert *Insert
	Change *Change
	Once   []*Entry // kept rows of which no two may have the same first column, a row's id

	Shows  bool // it is a SELECT of a rule, whose rows a client may get
	Counts bool // its rows are those of the command tag
}

// NewKept makes an entry of rows that are kept.
func (s *Steps) NewKept(c *Common, owner *Level) *Entry {
	s.kept++
	r := c.NewEntry(owner, KeptEntry)
	r.Kept = s.kept
	return r
}

// Table is the table that the step changes.
func (s *Step) Table() *catalog.Relation {
	if s.Insert != nil {
		return s.Insert.Target.Relation
	}
	return s.Change.Target.Relation
}

// Ordered returns the last steps of a statement in an order in which no foreign key is violated
// on the way, as far as there is one: what refers to others is deleted first and inserted last.
func (all *Steps) Ordered(cat *catalog.Catalog) []Step {
	steps := slices.Clone(all.Last)
	rank := func(s *Step) int {
		switch {
		case s.Insert != nil:
			return 2
		case s.Change.Deletes:
			return 0
		}
		return 1
	}
	refers := func(from, to *Step) bool {
		return slices.ContainsFunc(cat.ReferencingForeignKeys(to.Table().OID), func(k catalog.ForeignKeyRef) bool { return k.Relation == from.Table() })
	}
	slices.SortStableFunc(steps, func(x, y Step) int {
		if r := rank(&x) - rank(&y); r != 0 {
			return r
		}
		before := refers(&x, &y)
		if x.Insert != nil {
			before = refers(&y, &x)
		}
		switch {
		case before && x.Table() != y.Table():
			return -1
		case x.Table() != y.Table() && (x.Insert == nil && refers(&y, &x) || x.Insert != nil && refers(&x, &y)):
			return 1
		}
		return 0
	})
	return steps
}
