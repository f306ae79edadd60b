package database

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/txn"
)

// EachSubscription gives take the subscriptions of all databases, as far as this node knows.
func (r *Registry) EachSubscription(ctx context.Context, take func(*catalog.Database, *catalog.Entity)) error {
	return r.EachReplicating(ctx, func(def *catalog.Database, d *Database) error {
		cat, err := d.Catalogs.Newest(ctx)
		if err != nil {
			return err
		}
		for _, x := range cat.Entities(catalog.PgSubscriptionOID) {
			take(def, x)
		}
		return nil
	})
}

// AlterOrigin has the log apply an operation on a replication origin outside of any transaction, and waits until this node has done so too.
func (d *Database) AlterOrigin(ctx context.Context, o raftlog.Origin) error {
	_, err := d.decide(ctx, &raftlog.Entry{Operations: []raftlog.Operation{o.Operation()}})
	return err
}

// decide has the log apply an entry, and waits until this node has done so too.
func (d *Database) decide(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	result, index, err := d.Log.Propose(ctx, e)
	if err == nil && result.Status != raftlog.Applied {
		err = result.Unexpected()
	}
	if err == nil {
		err = d.Log.WaitApplied(ctx, index)
	}
	return result, txn.Failure(ctx, err)
}
