package statistics

import (
	"context"
	"sync"
	"sync/atomic"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/planner/distribution"
	"polyreme/sqlfsm"
)

// knownMax is of how many tables Known keeps the statistics. A statement over more tables than that, which are partitions as a rule,
// gets them coarse: without the lists of values, which take nearly all of the memory.
const (
	knownMax    = 1024
	coarseShare = 1.0 / 32 // of a table that coarse statistics count for
)

// Known has the statistics of a database in memory, as far as queries ask for them.
type Known struct {
	Store *sqlfsm.Store

	mu     sync.Mutex // guards what follows
	tables map[tableVersion]*distribution.Table
	weight float64 // how many tables these count for
}

type tableVersion struct {
	oid     uint32
	version uint64
	coarse  bool
}

// Tables returns those that some relations have. The caller must not change the result. last, unless it is nil, keeps the result
// for the next call with the same relations, which may be thousands of partitions.
func (k *Known) Tables(ctx context.Context, cat *catalog.Catalog, oids []uint32, last *atomic.Pointer[distribution.Tables]) (all map[uint32]*distribution.Table, err error) {
	analyzed, coarse := uint64(k.Store.Analyzed()), len(oids) > knownMax
	if last != nil {
		if was := last.Load(); was != nil && was.Analyzed == analyzed {
			return was.ByOID, nil
		}
	}
	var missing []*catalog.Relation
	all = make(map[uint32]*distribution.Table, len(oids))
	k.mu.Lock()
	for _, oid := range oids {
		if r := cat.RelationByOID(oid); !has(r) {
			continue
		} else if t := k.tables[tableVersion{oid, r.Version, coarse}]; t == nil || t.Read < analyzed {
			missing = append(missing, r)
		} else if t.Rows > 0 {
			all[oid] = t
		}
	}
	k.mu.Unlock()
	if missing == nil {
		if last != nil {
			last.Store(&distribution.Tables{ByOID: all, Analyzed: analyzed})
		}
		return all, nil
	}
	read, err := k.read(ctx, cat, missing, coarse)
	for oid, t := range read { // in any order: it fills a map
		if t.Rows > 0 {
			all[oid] = t
		}
	}
	return all, err
}

// read does not wait for a connection: who asks may hold one, as all others do.
func (k *Known) read(ctx context.Context, cat *catalog.Catalog, tables []*catalog.Relation, coarse bool) (map[uint32]*distribution.Table, error) {
	now, cancel := context.WithCancel(ctx)
	cancel()
	reader, err := k.Store.Reader(now)
	if err != nil {
		return nil, context.Cause(ctx)
	}
	defer reader.Release()
	read, err := load(reader.Conn, cat, tables, coarse)
	if err != nil {
		return nil, reader.Err(err)
	}
	each := 1.0
	if coarse {
		each = coarseShare
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.tables == nil || k.weight >= knownMax {
		k.tables, k.weight = map[tableVersion]*distribution.Table{}, 0
	}
	for _, r := range tables {
		key, t := tableVersion{r.OID, r.Version, coarse}, read[r.OID]
		if t.Read = uint64(reader.Index); k.tables[key] == nil {
			k.weight += each
		}
		k.tables[key] = t
	}
	return read, nil
}
