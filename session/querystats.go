package session

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension/statstatements"
	"polyreme/pgsql/types"
	"polyreme/service/querystats"
	"polyreme/txn/plans"
)

// pg_stat_statements shows the sums of all nodes that answer. Each counts in memory, in databases that have the extension.

// Methods of the peer port, with JSON.
const (
	countsMethod = 203 // the answer is querystats.Counts
	resetMethod  = 204 // of a querystats.Key
)

func (m *Manager) serveCounts() {
	m.Cluster.Handle(countsMethod, func(context.Context, []byte) ([]byte, error) { return json.Marshal(m.counted.Counts()) })
	m.Cluster.Handle(resetMethod, func(_ context.Context, payload []byte) ([]byte, error) {
		var which querystats.Key
		err := json.Unmarshal(payload, &which)
		if err == nil {
			m.counted.Reset(which)
		}
		return nil, err
	})
}

func (s *Session) tracks(p *plans.Plan) bool {
	return p.Catalog.Extension(statstatements.Extension.Name) != nil && !s.client.Settings().Is("pg_stat_statements.track", "none")
}

// countQuery takes down that a statement has ended well.
func (s *Session) countQuery(p *portal, rows int64) {
	if p.tracked.IsZero() {
		return
	}
	took, known := time.Since(p.tracked), p.Plan.Fingerprint.Load()
	if known == nil {
		known = &plans.Fingerprint{}
		known.Text, known.ID = querystats.Normalize(s.tokensOf(p.Plan))
		known.Text = cmp.Or(known.Text, p.Plan.Command())
		p.Plan.Fingerprint.Store(known)
	}
	p.tracked = time.Time{}
	s.manager.counted.Add(querystats.Call(querystats.Key{Role: s.client.Settings().Identity().Current, Database: s.datid, Query: known.ID}, known.Text, took, rows))
}

func (m *Manager) counts(ctx context.Context) querystats.Counts {
	all := m.counted.Counts()
	m.AskOthers(ctx, countsMethod, nil, func(reply []byte) bool {
		var more querystats.Counts
		if json.Unmarshal(reply, &more) == nil {
			all.Entries, all.Evicted = append(all.Entries, more.Entries...), all.Evicted+more.Evicted
		}
		return false
	})
	var sums querystats.Table
	for _, e := range all.Entries {
		sums.Add(e)
	}
	all.Entries = sums.Counts().Entries
	return all
}

func (f *functions) listStatements(args []types.Value) (rows []builtin.Row) {
	cat, me := (*Session)(f).authority()
	for _, e := range f.manager.counts(f.client.Running()).Entries {
		mean := e.Total / float64(e.Calls)
		row := builtin.Row{
			"userid": types.IntValue(int64(e.Role)), "dbid": types.IntValue(int64(e.Database)), "toplevel": types.BoolValue(true),
			"queryid": types.IntValue(e.Query), "query": types.TextValue(e.Text), "calls": types.IntValue(e.Calls), "rows": types.IntValue(e.Rows),
			"total_exec_time": types.FloatValue(e.Total), "min_exec_time": types.FloatValue(e.Min), "max_exec_time": types.FloatValue(e.Max),
			"mean_exec_time": types.FloatValue(mean), "stddev_exec_time": types.FloatValue(math.Sqrt(max(e.Squares/float64(e.Calls)-mean*mean, 0))),
		}
		if me != e.Role && !cat.ActsAs(me, catalog.ReadAllStatsRole) {
			row["queryid"], row["query"] = types.Value{}, types.TextValue("<insufficient privilege>")
		}
		if rows = append(rows, row); !args[0].Bool() {
			row["query"] = types.Value{}
		}
	}
	return rows
}

func (f *functions) statementsInfo() types.Value {
	all := f.manager.counts(f.client.Running())
	return types.TextBytes(record{}.with("dealloc", types.Int8OID, types.IntValue(all.Evicted)).
		with("stats_reset", types.TimestamptzOID, timeValue(cmp.Or(all.Reset, f.manager.started))))
}

func (f *functions) resetStatements(args []types.Value) {
	which := querystats.Key{Role: uint32(args[0].Int64()), Database: uint32(args[1].Int64()), Query: args[2].Int64()}
	payload, _ := json.Marshal(which) // numbers
	f.manager.counted.Reset(which)
	f.manager.AskOthers(f.client.Running(), resetMethod, payload, func([]byte) bool { return false })
}
