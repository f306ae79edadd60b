package lookup

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
)

// unpopulated tracks the materialized views without data that a statement names. Reading one is an error. PostgreSQL does not
// read what a SELECT names whose condition is a false constant, and programs ask for a relation's columns in that way.
type unpopulated struct {
	selects int               // how many SELECTs are being analyzed, one within the other
	first   *catalog.Relation // the first such view that they would read, or nil
}

// ReadsUnpopulated notes that the statement names a materialized view without data.
func (l *Names) ReadsUnpopulated(view *catalog.Relation) {
	if l.unpopulated.first == nil {
		l.unpopulated.first = view
	}
	l.checkPopulated()
}

// Selecting runs analyze, which analyzes one SELECT. If that names such a view, readsNothing says whether the view is left unread.
func (l *Names) Selecting(analyze func(), readsNothing func() bool) {
	u := &l.unpopulated
	outer := *u
	func() {
		u.selects++
		defer func() { u.selects = outer.selects }()
		if analyze(); u.first != outer.first && readsNothing() {
			u.first = outer.first
		}
	}()
	l.checkPopulated()
}

// checkPopulated raises the error, unless an enclosing SELECT may yet turn out to read nothing.
func (l *Names) checkPopulated() {
	if u := l.unpopulated; u.selects == 0 && u.first != nil {
		l.Fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "materialized view \"%s\" has not been populated", u.first.Name).
			WithHint("Use the REFRESH MATERIALIZED VIEW command."))
	}
}
