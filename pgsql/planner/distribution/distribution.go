// Package distribution describes the values of columns as pg_statistic does, and tells which share of the rows meets
// a comparison. https://www.postgresql.org/docs/15/row-estimation-examples.html
package distribution

import (
	"math"
	"slices"

	"polyreme/pgsql/types"
)

// Facts are what a query is planned for besides the schema. They decide how fast it is, never which rows it gives.
type Facts struct {
	Tables map[uint32]*Table // by OID, of those that were analyzed
	Params []types.Value
	Given  []types.Value // for EXPLAIN: the parameters, also where the plan is to be generic
	Env    *types.Env
	Cursor bool // its first rows may be all that is fetched

	// Searches asks for plan.Statement.Searches.
	Searches bool

	Off      Ways // that settings have turned off
	Parallel Parallel
	Lacks    Lacks
}

// Lacks is what the catalog has, and the transaction's older snapshot has not.
type Lacks struct {
	// Indexes has the stored names of newer indexes.
	Indexes []string
	// NotNulls has the OIDs of the tables with a newer NOT NULL constraint.
	NotNulls []uint32
}

// Equal tells whether two snapshots lack the same.
func (l Lacks) Equal(other Lacks) bool {
	return slices.Equal(l.Indexes, other.Indexes) && slices.Equal(l.NotNulls, other.NotNulls)
}

// Parallel is what the settings say about parallel plans.
type Parallel struct {
	Workers              int // of a Gather; 0 for no parallel plans
	SetupCost, TupleCost float64
	TableBytesMin        int64
}

// Ways is a set of ways to run a query.
type Ways uint16

// The ways, in the order of WaySettings.
const (
	SeqScans Ways = 1 << iota
	IndexScans
	BitmapScans
	NestedLoops
	HashJoins
	HashAggregates
	Sorts
	MergeJoins
	PresortedAggregates
	SelfJoinRemovals
	GroupReorderings
	DistinctReorderings
	Memos
)

// WaySettings are the names of the settings that turn the ways off.
var WaySettings = [...]string{
	"enable_seqscan", "enable_indexscan", "enable_bitmapscan", "enable_nestloop", "enable_hashjoin", "enable_hashagg", "enable_sort", "enable_mergejoin",
	"enable_presorted_aggregate", "enable_self_join_elimination", "enable_group_by_reordering", "enable_distinct_reordering", "enable_memoize",
}

// Shuns tells whether a way is turned off.
func (f *Facts) Shuns(way Ways) bool { return f.Off&way != 0 }

// Table is what the last ANALYZE has found. It is immutable.
type Table struct {
	Rows     float64
	Columns  map[int16]*Column
	Extended []*Extended
	Read     uint64 // the index in the log at which this was so
}

// Width is how many bytes a row has.
func (t *Table) Width() (bytes int) {
	for _, c := range t.Columns { // in any order: a sum
		bytes += c.Width
	}
	return bytes
}

// Column describes one. Shares are of all rows, from 0 to 1.
type Column struct {
	Type     types.OID
	Order    types.Order
	Nulls    float64 // their share
	Width    int     // of the others, in bytes
	Distinct float64 // how many values there are; 0 is not known

	Common      []types.Value // the most common first
	Frequencies []float64     // their shares
	Bounds      []types.Value // ascending; between each two are as many of the other rows
	Correlation float64       // of the orders of values and of rows, from -1 to 1
}

func (c *Column) compare(a, b types.Value) int { return c.Order.Compare(c.Type, a, b) }

// Meeting is the share of rows whose values pass a test. A guess counts where the bounds are too few to tell.
func (c *Column) Meeting(guess float64, test func(types.Value) bool) (share float64) {
	if c.Nulls > 0 && test(types.Value{}) {
		share = c.Nulls
	}
	for i, v := range c.Common {
		if test(v) {
			share += c.Frequencies[i]
		}
	}
	hits := 0.0
	for _, v := range c.Bounds {
		if test(v) {
			hits++
		}
	}
	tried := float64(len(c.Bounds) + 1)
	return share + c.rest()*max(hits/tried, min(guess, 1/(2*tried)))
}

// rest is the share of rows with values that are not common.
func (c *Column) rest() float64 {
	share := 1 - c.Nulls
	for _, f := range c.Frequencies {
		share -= f
	}
	return max(share, 0)
}

// Equal is the share of rows with a value, which is not NULL.
func (c *Column) Equal(v types.Value) float64 {
	for i := range c.Common {
		if c.compare(c.Common[i], v) == 0 {
			return c.Frequencies[i]
		}
	}
	return c.rest() / max(c.Distinct-float64(len(c.Common)), 1)
}

// Below is the share of rows with values less than one, which is not NULL.
func (c *Column) Below(v types.Value) (share float64) {
	for i := range c.Common {
		if c.compare(c.Common[i], v) < 0 {
			share += c.Frequencies[i]
		}
	}
	if len(c.Bounds) == 0 {
		return share + c.rest()/2
	}
	switch at, _ := slices.BinarySearchFunc(c.Bounds, v, c.compare); at {
	case 0:
		return share
	case len(c.Bounds):
		return share + c.rest()
	default:
		return share + c.rest()*(float64(at-1)+between(c.Bounds[at-1], v, c.Bounds[at]))/float64(len(c.Bounds)-1)
	}
}

// between tells how far v is on the way from low to high.
func between(low, v, high types.Value) float64 {
	if length := float64(high.Int64()) - float64(low.Int64()); v.Kind == types.Int && length > 0 {
		return (float64(v.Int64()) - float64(low.Int64())) / length
	}
	return 0.5
}

// Distance is the most by which two descriptions of a column differ about a share (Kolmogorov and Smirnov's).
func (c *Column) Distance(other *Column) float64 {
	most := math.Abs(c.Nulls - other.Nulls)
	for _, v := range slices.Concat(c.Common, c.Bounds, other.Common, other.Bounds) {
		most = max(most, math.Abs(c.Below(v)-other.Below(v)))
	}
	return most
}

// Tables are the statistics of some tables, as they were after the log's entry with the index Analyzed.
type Tables struct {
	ByOID    map[uint32]*Table
	Analyzed uint64
}
