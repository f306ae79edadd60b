package statistics

import (
	"context"
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/distribution"
	"polyreme/sqlfsm"
)

// knownMax is of how many tables Known keeps the statistics.
const knownMax = 1024

// Known has the statistics of a database in memory, as far as queries ask for them.
type Known struct {
	Store *sqlfsm.Store

	mu     sync.Mutex // guards tables
	tables map[tableVersion]*distribution.Table
}

type tableVersion struct {
	oid     uint32
	version uint64
}

// Table returns those of a relation, nil where it has none.
func (k *Known) Table(ctx context.Context, cat *catalog.Catalog, oid uint32) (t *distribution.Table, err error) {
	r := cat.RelationByOID(oid)
	if !has(r) {
		return nil, nil
	}
	k.mu.Lock()
	t = k.tables[tableVersion{oid, r.Version}]
	k.mu.Unlock()
	if t == nil || t.Read < uint64(k.Store.Analyzed()) {
		t, err = k.read(ctx, cat, r)
	}
	if err != nil || t.Rows <= 0 {
		return nil, err
	}
	return t, nil
}

// Tables returns those that some relations have.
func (k *Known) Tables(ctx context.Context, cat *catalog.Catalog, oids []uint32) (all map[uint32]*distribution.Table, err error) {
	all = map[uint32]*distribution.Table{}
	for i := 0; i < len(oids) && err == nil; i++ {
		all[oids[i]], err = k.Table(ctx, cat, oids[i])
	}
	return all, err
}

// read does not wait for a connection: who asks may hold one, as all others do.
func (k *Known) read(ctx context.Context, cat *catalog.Catalog, r *catalog.Relation) (*distribution.Table, error) {
	now, cancel := context.WithCancel(ctx)
	cancel()
	reader, err := k.Store.Reader(now)
	if err != nil {
		return &distribution.Table{}, context.Cause(ctx)
	}
	defer reader.Release()
	t, err := load(reader.Conn, cat, r)
	if err != nil {
		return nil, reader.Err(err)
	}
	t.Read = uint64(reader.Index)
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.tables == nil || len(k.tables) >= knownMax {
		k.tables = map[tableVersion]*distribution.Table{}
	}
	k.tables[tableVersion{r.OID, r.Version}] = t
	return t, nil
}
