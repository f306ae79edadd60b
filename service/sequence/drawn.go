package sequence

import "maps"

// Drawn are the values that nextval gave to one statement, and setval took from it. The statement gets
// the same when it runs again. The zero value is ready for use.
type Drawn struct {
	Values map[uint32][]int64 // in order, by sequence
	given  map[uint32]int     // of them, in this run
}

// Again returns those of another run of the statement.
func (d *Drawn) Again() Drawn { return Drawn{Values: maps.Clone(d.Values), given: map[uint32]int{}} }

// Next returns the value that the statement got in this place when it ran before.
func (d *Drawn) Next(oid uint32) (value int64, ok bool) {
	i := d.given[oid]
	if i >= len(d.Values[oid]) {
		return 0, false
	}
	d.given[oid]++
	return d.Values[oid][i], true
}

// Add notes a value that came through the log.
func (d *Drawn) Add(oid uint32, value int64) {
	if d.Values == nil {
		d.Values, d.given = map[uint32][]int64{}, map[uint32]int{}
	}
	d.Values[oid] = append(d.Values[oid], value)
	d.given[oid]++
}
