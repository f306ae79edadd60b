package deparse

import "polyreme/pgsql/plan/tree"

// Renamed is a column that gets another name while queries are printed.
type Renamed struct {
	Relation uint32
	Num      int16
	From, To string
}

// in tells whether the table is the one whose column is renamed.
func (n *Renamed) in(r *tree.Entry) bool {
	switch {
	case n == nil:
		return false
	case r.View != nil:
		return r.View.OID == n.Relation
	}
	return r.Kind == tree.RelationEntry && r.Relation.OID == n.Relation
}
