package database

import (
	"context"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/replay"
)

// Raise brings the file to the level that the database has got, unless somebody has, and returns the catalog after that.
// limit is how long a majority of the nodes may be out of reach.
func (d *Database) Raise(ctx context.Context, limit time.Duration) (*catalog.Catalog, error) {
	for {
		cat, err := d.Current(ctx)
		if err != nil || !cat.AwaitsRaise() {
			return cat, err
		}
		oids, err := d.OIDs.Take(ctx, cat.OIDsOfRaise(), limit)
		if err != nil {
			return nil, err
		}
		result, _, err := d.Log.ProposeWithin(ctx, replay.Raise(cat, &oids), limit)
		if d.OIDs.Give(oids); err != nil {
			return nil, err
		} else if result.Status != raftlog.Applied && result.Status != raftlog.SchemaChanged {
			return nil, result.Unexpected()
		}
	}
}
