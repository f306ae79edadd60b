package plans

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
)

// Catalogs knows the schema of a node's database at each version that is in use.
type Catalogs struct {
	store   *sqlfsm.Store
	newest  atomic.Pointer[catalog.Catalog]
	recent  recentCatalogs
	loading chan struct{} // held (one token) while the newest is loaded
}

// NewCatalogs returns the Catalogs of a store.
func NewCatalogs(store *sqlfsm.Store) *Catalogs {
	return &Catalogs{store: store, loading: make(chan struct{}, 1)}
}

// Last returns the catalog that was asked for last as the newest, nil before the first.
func (m *Catalogs) Last() *catalog.Catalog { return m.newest.Load() }

// Sequence returns the definition of a sequence in the newest catalog that is known, or nil.
func (m *Catalogs) Sequence(oid uint32) *catalog.Sequence {
	if cat := m.newest.Load(); cat != nil {
		return cat.Sequence(oid)
	}
	return nil
}

// Newest returns the catalog at the schema version that this node has
// applied.
func (m *Catalogs) Newest(ctx context.Context) (*catalog.Catalog, error) {
	if c := m.newest.Load(); c != nil && c.Version == uint64(m.store.SchemaVersion()) {
		return c, nil
	}
	return m.load(ctx)
}

// load reads the catalog from the database. One goroutine loads at a time.
func (m *Catalogs) load(ctx context.Context) (*catalog.Catalog, error) {
	select {
	case m.loading <- struct{}{}:
		defer func() { <-m.loading }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if c := m.newest.Load(); c != nil && c.Version == uint64(m.store.SchemaVersion()) {
		return c, nil
	}
	reader, err := m.store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer reader.Release()
	c, err := m.At(reader)
	if err != nil {
		return nil, fmt.Errorf("load catalog: %w", err)
	}
	m.newest.Store(c)
	return c, nil
}

// At returns the catalog of a state. Those that
// were asked for lately are known, and others are read as far as they differ.
func (m *Catalogs) At(state *sqlfsm.Reader) (*catalog.Catalog, error) {
	version := uint64(state.Schema)
	if c := m.newest.Load(); c != nil && c.Version == version {
		return c, nil
	}
	base := m.recent.upTo(version)
	if base != nil && base.Version == version {
		return base, nil
	}
	c, err := replay.LoadCatalog(state.Conn, base)
	if err == nil {
		m.recent.add(c)
	}
	return c, err
}

// recentCatalogs are the catalogs that were loaded last. They share what is the same
// in them.
type recentCatalogs struct {
	mu    sync.Mutex // guards what follows
	known [8]*catalog.Catalog
	next  int // the place that is taken next
}

// upTo returns the newest of them that is not newer than the version, or nil.
func (r *recentCatalogs) upTo(version uint64) *catalog.Catalog {
	r.mu.Lock()
	defer r.mu.Unlock()
	var newest *catalog.Catalog
	for _, c := range r.known {
		if c != nil && c.Version <= version && (newest == nil || c.Version > newest.Version) {
			newest = c
		}
	}
	return newest
}

func (r *recentCatalogs) add(c *catalog.Catalog) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.known[r.next] = c
	r.next = (r.next + 1) % len(r.known)
}
