package builtin

import "polyreme/pgsql/types"

// Event is what a query under EXPLAIN ANALYZE reports of a range table entry.
type Event int

// Events.
const (
	Started Event = iota // the query whose first entry it is
	Visited              // a row of it
	Passed               // that row, joined with those before, has met all conditions
	Grouped              // the query whose first entry it is gives a group
)

// Prober is a Session that takes such reports, with the pages that were found in the cache and read since the last.
type Prober interface {
	Probe(entry int, event Event, hit, read int64)
}

// registerProbes has pg_probe(entry, event, …), which is true. SQLite calls pg_probe_start, which it takes to be deterministic,
// before the loops of a query.
func registerProbes(r *registry) {
	probe := func(e *Env, a []types.Value) (types.Value, error) {
		if p, ok := e.Session.(Prober); ok {
			hit, read := e.conn.PagesUsed()
			p.Probe(int(a[0].Int64()), Event(a[1].Int64()), hit, read)
		}
		return types.BoolValue(true), nil
	}
	r.supportVolatile("pg_probe", false, probe)
	r.support("pg_probe_start", false, probe)
}
