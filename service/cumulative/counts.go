// Package cumulative keeps what PostgreSQL calls the cumulative statistics: how databases, tables, indexes and functions
// are used. Each node counts what its own clients do, in memory, and who reads gets the sums of all nodes.
// https://www.postgresql.org/docs/15/monitoring-stats.html
package cumulative

// Counter is one of the numbers of an object. Nodes exchange and store them by their places, so new ones go to the end.
type Counter uint8

// The counters. Times are in microseconds, moments since 2000-01-01.
const (
	// Of tables and indexes, and summed up of their database.
	Scans Counter = iota
	Returned
	KeyScans // of a table by its integer primary key, which has no tree of its own
	KeyReturned
	Fetched // of a database: the rows that were found by keys
	Inserted
	Updated
	Deleted
	BlocksHit
	BlocksRead

	// Of tables.
	Vacuums
	Analyzes
	AutoAnalyzes
	LastVacuum
	LastAnalyze
	LastAutoAnalyze
	InsertedAtVacuum // the sum of all nodes then
	ChangedAtAnalyze

	// Of functions.
	Calls
	TotalTime
	SelfTime

	// Of databases.
	Commits
	Rollbacks
	Deadlocks
	TempFiles
	TempBytes
	Sessions
	SessionsAbandoned
	SessionsFatal
	SessionsKilled
	SessionTime
	ActiveTime
	IdleInTransactionTime

	// Zeroed is above 0 for a function that was called before a reset.
	Zeroed

	counters
)

// Counts are those of one object.
type Counts [counters]int64

// add sums up, but keeps the greater one of what is a moment or a mark.
func (c *Counts) add(more *Counts) {
	for i := range LastVacuum {
		c[i] += more[i]
	}
	for i := LastVacuum; i < Calls; i++ {
		c[i] = max(c[i], more[i])
	}
	for i := Calls; i < counters; i++ {
		c[i] += more[i]
	}
}

// Changed returns how many rows were inserted, updated and deleted.
func (c *Counts) Changed() int64 { return c[Inserted] + c[Updated] + c[Deleted] }

// Called tells whether a call of a function has ever been counted. A reset does not change that.
func (c *Counts) Called() bool { return c[Calls]+c[Zeroed] > 0 }

// Database has the counts of one, and of its objects by their OIDs.
type Database struct {
	Counts  Counts
	Objects map[uint32]*Counts `json:",omitempty"`
	Reset   int64              // when all were last set to zero; 0 for never
}

// Of returns the counts of an object, and makes them if there are none.
func (d *Database) Of(object uint32) *Counts {
	c := d.Objects[object]
	if c == nil {
		if d.Objects == nil {
			d.Objects = map[uint32]*Counts{}
		}
		c = new(Counts)
		d.Objects[object] = c
	}
	return c
}

// Databases are by their OIDs.
type Databases map[uint32]*Database

// Of returns a database, and makes it if it is not there.
func (all Databases) Of(oid uint32) *Database {
	if all[oid] == nil {
		all[oid] = new(Database)
	}
	return all[oid]
}

// follow sets a database to zero that was counted before a reset.
func (d *Database) follow(reset int64) {
	if reset > d.Reset {
		d.Counts, d.Reset = Counts{}, reset
		for object := range d.Objects { // in any order: each for itself
			d.zero(object)
		}
	}
}

// zero sets the counts of an object to zero.
func (d *Database) zero(object uint32) {
	if c := d.Objects[object]; c != nil && c.Called() {
		*c = Counts{Zeroed: 1}
	} else {
		delete(d.Objects, object)
	}
}

// add sums up, but for the objects of other databases than one. What was counted before a reset is dropped.
func (all Databases) add(more Databases, detailed uint32) {
	for oid, from := range more { // in any order: each for itself
		to := all.Of(oid)
		if from == nil || from.Reset < to.Reset {
			continue
		}
		to.follow(from.Reset)
		if to.Counts.add(&from.Counts); oid != detailed {
			continue
		}
		for object, c := range from.Objects {
			if c != nil {
				to.Of(object).add(c)
			}
		}
	}
}
