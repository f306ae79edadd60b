package session

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/service/subscription"
)

// The workers of subscriptions, and the views of them. They run on the leader, which any node asks.

// Methods of the peer port, with JSON.
const (
	workersMethod      = 208 // the answer is []subscription.Status
	resetWorkersMethod = 209 // of a subscription.Key
)

func (m *Manager) runSubscriptions() {
	m.workers = subscription.Start(subscription.Config{Databases: m.Registry, Dial: m.config.Dial, Open: m.openApplier})
	m.Cluster.Handle(workersMethod, func(context.Context, []byte) ([]byte, error) { return json.Marshal(m.workers.Statuses()) })
	m.Cluster.Handle(resetWorkersMethod, func(_ context.Context, payload []byte) ([]byte, error) {
		var of subscription.Key
		err := json.Unmarshal(payload, &of)
		if err == nil {
			m.workers.ResetCounts(of)
		}
		return nil, err
	})
}

// Close ends the node's own sessions, and then the databases. Until ctx ends it releases the locks that sessions have left.
func (m *Manager) Close(ctx context.Context) {
	m.workers.Close()
	m.Registry.Close(ctx)
}

// workerStatuses returns what the leader knows, and nothing if it does not answer.
func (m *Manager) workerStatuses(ctx context.Context) (all []subscription.Status) {
	leader, _ := m.Cluster.Leader()
	if leader == m.Cluster.ID() {
		return m.workers.Statuses()
	}
	ctx, done := context.WithTimeout(ctx, currentLimit)
	defer done()
	if reply, err := m.Cluster.Call(ctx, leader, workersMethod, nil); err != nil || json.Unmarshal(reply, &all) != nil {
		return nil
	}
	return all
}

func statusOf(all []subscription.Status, database, oid uint32) subscription.Status {
	if at := slices.IndexFunc(all, func(s subscription.Status) bool { return s.Database == database && s.Subscription == oid }); at >= 0 {
		return all[at]
	}
	return subscription.Status{}
}

// listWorkers makes the rows of pg_stat_get_subscription(). A worker that copies a table has a second row, which names that.
func (f *functions) listWorkers(args []types.Value) (rows []builtin.Row) {
	for _, s := range f.manager.workerStatuses(f.client.Running()) {
		if s.PID == 0 || s.Database != f.datid || !args[0].IsNull() && args[0].Int64() != int64(s.Subscription) {
			continue
		}
		row := builtin.Row{"subid": types.IntValue(int64(s.Subscription)), "pid": types.IntValue(int64(s.PID))}
		if s.Copying != 0 {
			rows = append(rows, builtin.Row{"subid": row["subid"], "pid": row["pid"], "relid": types.IntValue(int64(s.Copying))})
		}
		if rows = append(rows, row); s.Reached != 0 {
			row["received_lsn"], row["latest_end_lsn"] = s.Reached.Value(), s.Reached.Value()
			row["last_msg_send_time"], row["last_msg_receipt_time"], row["latest_end_time"] = types.IntValue(s.SentAt), timeValue(s.ReachedAt), timeValue(s.ReachedAt)
		}
	}
	return rows
}

// subscriptionCounts is pg_stat_get_subscription_stats.
func (f *functions) subscriptionCounts(oid types.Value) types.Value {
	s := statusOf(f.manager.workerStatuses(f.client.Running()), f.datid, uint32(oid.Int64()))
	return types.TextBytes(record{}.with("subid", types.OidOID, oid).with("apply_error_count", types.Int8OID, types.IntValue(s.ApplyErrors)).
		with("sync_error_count", types.Int8OID, types.IntValue(s.CopyErrors)).with("stats_reset", types.TimestamptzOID, timeValue(s.Reset)))
}

// resetSubscriptionCounts is pg_stat_reset_subscription_stats.
func (f *functions) resetSubscriptionCounts(oid types.Value) error {
	of := subscription.Key{Database: f.datid, Subscription: uint32(oid.Int64())}
	payload, err := json.Marshal(of)
	f.manager.workers.ResetCounts(of)
	f.manager.AskOthers(f.client.Running(), resetWorkersMethod, payload, func([]byte) bool { return false })
	return err
}

// listSubscriptions makes the rows of polyreme_subscriptions(). An error may have values of rows, so only a superuser sees its text.
func (f *functions) listSubscriptions([]types.Value) (rows []builtin.Row, err error) {
	ctx := f.client.Running()
	cat, me := (*Session)(f).currentAuthority(ctx)
	statuses := f.manager.workerStatuses(ctx)
	err = f.manager.EachSubscription(ctx, func(d *catalog.Database, x *catalog.Entity) {
		s, state := statusOf(statuses, d.OID, x.OID), "streaming"
		switch {
		case !x.Subscription().Enabled:
			state = "disabled"
		case s.Failure != nil:
			state = "failing"
		case s.Copying != 0:
			state = "copying"
		case s.PID == 0:
			state = "starting"
		}
		row := builtin.Row{"database": types.TextValue(d.Name), "name": types.TextValue(x.Name), "state": types.TextValue(state)}
		if rows = append(rows, row); s.Failure != nil {
			row["sqlstate"], row["error"] = types.TextValue(s.Failure.Code), types.TextValue("<insufficient privilege>")
			if cat.Attributes(me).Superuser {
				row["error"] = types.TextValue(subscription.Explain(s.Failure))
			}
		}
	})
	return rows, err
}

// EachWorker gives take the subscriptions that this node runs, or has run as the present leader.
func (m *Manager) EachWorker(ctx context.Context, take func(database, name string, s subscription.Status)) {
	if statuses := m.workers.Statuses(); statuses != nil {
		_ = m.EachSubscription(ctx, func(d *catalog.Database, x *catalog.Entity) { take(d.Name, x.Name, statusOf(statuses, d.OID, x.OID)) }) // A node that cannot read its data has other warnings.
	}
}

// SubscriptionWarnings names those of them that an error has stopped.
func (m *Manager) SubscriptionWarnings(ctx context.Context) (warnings []string) {
	m.EachWorker(ctx, func(database, name string, s subscription.Status) {
		if s.Failure != nil {
			warnings = append(warnings, fmt.Sprintf("subscription %q of database %q has stopped with SQLSTATE %s: SELECT * FROM polyreme_subscriptions() says what to do", name, database, s.Failure.Code))
		}
	})
	return warnings
}
