package planner

import (
	"math"

	"polyreme/pgsql/exec/expr"
)

// Costs, in units of reading one row of a table in sequence from the cache. That takes about 40 ns.
const (
	rowCost       = 1.0
	operatorCost  = 0.15 // for each node of an expression
	seekCost      = 0.5  // for each row that an index leads to, also if that is the next row of the table
	stepCost      = 2.0  // for each quarter of a page that a long row takes
	emitCost      = 0.3  // for each row that a join gives
	storeCost     = 1.0  // for each row that is kept in a list
	rereadCost    = 0.5  // and for reading it again
	hashBuildCost = 3.0
	hashProbeCost = 1.5
	hashSetupCost = 10.0
	compareCost   = 0.3 // in a sort
	// pageCost is for a page that has to be read from the file, and cachedPages is how many a connection is taken to keep.
	pageCost    = 40.0
	cachedPages = 2000
	pageBytes   = 4096
	// hashedRowsMax is about how many rows a hash table holds in memory. Beyond that a row costs spillFactor times as much.
	hashedRowsMax = 150_000
	spillFactor   = 12.0

	declaredCallCost = 300.0 // of a function of the schema
	lookupCost       = 50.0
	// repeats is how often a repeated path is taken to run.
	repeats      = 100.0
	disabledCost = 1e10
	rowsMax      = 1e18
)

// costOf returns the cost of computing some expressions once.
func (p *planner) costOf(xs ...*expr.Expr) (cost float64) {
	for _, x := range xs {
		switch {
		case x.Invariant():
			cost += operatorCost
		case !x.Costly():
			cost += operatorCost * float64(min(x.Size(), 100))
		case x.Kind == expr.Subquery:
			cost += x.Query.(*subquery).cost()
		case x.Declared:
			cost += declaredCallCost + p.costOf(x.Args...)
		case x.Kind == expr.Lookup:
			cost += lookupCost + p.costOf(x.Args...)
		default:
			cost += operatorCost + p.costOf(x.Args...)
		}
	}
	return cost
}

// presortedRows is how many rows are taken to agree in the keys by which a path is sorted already, without statistics.
const presortedRows = 32

// sortEstimate returns the estimates of a sort of a path, of which so many rows are wanted.
func sortEstimate(in *path, order []sortKey, wanted float64) path {
	batch := in.rows
	if in.sorted > 0 {
		batch = min(batch, max(presortedRows, math.Sqrt(in.rows)))
		if values := order[0].values; values > 0 { // With few values the first may be a rare one, so statistics only lower the guess.
			const skew = 2
			batch = min(batch, skew*(1+in.rows/values))
		}
	}
	held := batch
	if wanted > 0 {
		held = min(held, 2*wanted)
	}
	each := storeCost + compareCost*math.Log2(held+1)
	return path{rows: in.rows, startup: in.costFor(batch) + batch*each, total: in.total + in.rows*(each+rereadCost)}
}

// hashFactor tells how much dearer the rows of a hash table are for its size.
func hashFactor(rows float64) float64 {
	if rows > hashedRowsMax {
		return spillFactor
	}
	return 1
}
