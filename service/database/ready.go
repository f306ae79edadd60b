package database

import (
	"context"
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
)

// ErrNoData is what Catalog returns on a node that has not got the beginning of the log yet.
var ErrNoData = errors.New("the node has no data yet")

// Catalog returns the newest catalog of the first database, without which no client can be let in.
// If it cannot be read, the log is told why, once for each reason.
func (r *Registry) Catalog(ctx context.Context) (*catalog.Catalog, error) {
	if r.First.Store.SchemaVersion() == 0 {
		return nil, ErrNoData
	}
	cat, err := r.First.Catalogs.Newest(ctx)
	if err != nil && ctx.Err() == nil && !errors.Is(err, sqlfsm.ErrClosed) {
		reason := err.Error()
		if last := r.unreadable.Swap(&reason); last == nil || *last != reason {
			r.Logger.Error("this node cannot serve clients: its system catalogs cannot be read", "err", err)
		}
	}
	return cat, err
}
