// Package local has the state of a session's local relations (catalog.Local), but for the rows of its tables: their definitions, the
// positions of their sequences, and their statistics. A State is a value, so that a transaction or a savepoint can go back to one.
package local

import (
	"maps"

	"polyreme/pgsql/catalog"
	"polyreme/service/statistics"
	"polyreme/sqlfsm"
)

// State is immutable. nil is that of a session without local relations.
type State struct {
	relations  *catalog.Local
	sequences  map[uint32]*Sequence
	statistics map[uint32]*statistics.Local
}

// Sequence is the position of a sequence. States share it until DDL restarts the sequence, so that a rollback does not undo nextval.
type Sequence struct {
	Value  int64
	Called bool
}

// Relations returns the definitions.
func (s *State) Relations() *catalog.Local {
	if s == nil {
		return nil
	}
	return s.relations
}

// Statistics returns those of a table, or nil.
func (s *State) Statistics(table uint32) *statistics.Local {
	if s == nil {
		return nil
	}
	return s.statistics[table]
}

// Sequence returns the position of a local sequence, and nil for any other OID.
func (s *State) Sequence(oid uint32) *Sequence {
	if s == nil {
		return nil
	}
	return s.sequences[oid]
}

// Sequences returns the positions of all, in the order of their OIDs.
func (s *State) Sequences() (all []catalog.SequenceRestart) {
	for _, r := range s.Relations().Relations() {
		if at := s.sequences[r.OID]; at != nil {
			all = append(all, catalog.SequenceRestart{Sequence: r.OID, Value: at.Value, Called: at.Called})
		}
	}
	return all
}

func counterOf(r *catalog.Relation) (sqlfsm.Counter, func() string) {
	d := r.Sequence
	return sqlfsm.Counter{Increment: d.Increment, Min: d.Min, Max: d.Max, Cycle: d.Cycle}, func() string { return r.Name }
}

// Next is nextval of a sequence that is at the position.
func (at *Sequence) Next(r *catalog.Relation) (value int64, err error) {
	if counter, name := counterOf(r); !at.Called {
		value = at.Value
	} else if value, err = counter.After(at.Value, name); err != nil {
		return 0, err
	}
	*at = Sequence{value, true}
	return value, nil
}

// Set is setval of a sequence that is at the position.
func (at *Sequence) Set(r *catalog.Relation, value int64, called bool) error {
	counter, name := counterOf(r)
	if err := counter.Check(value, name); err != nil {
		return err
	}
	*at = Sequence{value, called}
	return nil
}

func (s *State) clone() *State {
	next := &State{sequences: map[uint32]*Sequence{}, statistics: map[uint32]*statistics.Local{}}
	if s != nil {
		next.relations = s.relations
		maps.Copy(next.sequences, s.sequences)
		maps.Copy(next.statistics, s.statistics)
	}
	return next
}

// Define returns the state after DDL, which leaves some relations and restarts some sequences.
func (s *State) Define(relations *catalog.Local, restarts []catalog.SequenceRestart) *State {
	next := s.clone()
	next.relations = relations
	maps.DeleteFunc(next.sequences, func(oid uint32, _ *Sequence) bool { return relations.Relation(oid) == nil })
	maps.DeleteFunc(next.statistics, func(oid uint32, _ *statistics.Local) bool { return relations.Relation(oid) == nil })
	for oid, found := range next.statistics { // in any order: each for itself
		if changed := changedColumns(s.relations.Relation(oid), relations.Relation(oid)); changed != nil {
			next.statistics[oid] = found.Without(oid, changed)
		}
	}
	for _, r := range restarts {
		next.sequences[r.Sequence] = &Sequence{r.Value, r.Called}
	}
	return next
}

// Rebased returns onto with the DDL that has made s of from. It returns nil if both have changed one relation.
func (s *State) Rebased(from, onto *State) *State {
	if from == onto {
		return s
	}
	relations := s.relations.Rebased(from.relations, onto.relations)
	if relations == nil {
		return nil
	}
	next := onto.Define(relations, nil)
	for oid, at := range s.sequences { // in any order: each for itself
		if at != from.sequences[oid] {
			next.sequences[oid] = at
		}
	}
	return next
}

// changedColumns returns the columns that a table has lost, or that have got another type or collation.
func changedColumns(was, is *catalog.Relation) (nums []int16) {
	for _, c := range was.LiveColumns() {
		if now := is.Columns[c.Num-1]; now.Dropped || now.Type != c.Type || now.Collation != c.Collation {
			nums = append(nums, c.Num)
		}
	}
	return nums
}

// Analyzed returns the state in which a table has some statistics.
func (s *State) Analyzed(table uint32, found *statistics.Local) *State {
	next := s.clone()
	next.statistics[table] = found
	return next
}

// Show returns the operations after which system catalogs that show one state show another.
func Show(cat *catalog.Catalog, from, to *State) []catalog.Op {
	operations := cat.With(from.Relations()).LocalOperations(to.Relations())
	for _, r := range to.Relations().Relations() {
		if found := to.Statistics(r.OID); found != nil && found != from.Statistics(r.OID) {
			operations = append(operations, found.Operations...)
		}
	}
	return operations
}
