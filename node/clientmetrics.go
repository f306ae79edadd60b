package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"polyreme/service/cumulative"
	"polyreme/service/subscription"
)

// clientMetrics collects what the clients of a node have done, and the sizes of their databases and replication slots.
type clientMetrics struct{ *Node }

var (
	statementsMetric = prometheus.NewDesc("polyreme_statement_seconds",
		"Time of the statements of this node's clients. The kind is read, write or other.", []string{"kind"}, nil)
	lockWaitsMetric    = prometheus.NewDesc("polyreme_lock_wait_seconds", "Time that the statements of this node's clients have waited for locks.", nil, nil)
	transactionsMetric = prometheus.NewDesc("polyreme_transactions_total",
		"Transactions of this node's clients. The outcome is commit or rollback.", []string{"outcome"}, nil)
	replayedMetric = prometheus.NewDesc("polyreme_replayed_rows_total",
		"Always 0: a transaction writes each change once.", nil, nil)
	inheritedMetric = prometheus.NewDesc("polyreme_inherited_rows_total",
		"Updates of this node's clients that have taken over a hot row from a transaction which was still committing.", nil, nil)
	errorsMetric = prometheus.NewDesc("polyreme_errors_total",
		"Errors that this node's clients were sent, by SQLSTATE and its first two characters.", []string{"class", "code"}, nil)
	databaseMetric  = prometheus.NewDesc("polyreme_database_bytes", "Bytes of a database on this node's disk, with its write-ahead log.", []string{"database"}, nil)
	slotBytesMetric = prometheus.NewDesc("polyreme_replication_slot_kept_bytes", "Bytes of changes that a replication slot keeps.", []string{"database", "slot"}, nil)
	slotLostMetric  = prometheus.NewDesc("polyreme_replication_slot_lost", "1 when a replication slot has kept too much and was given up.", []string{"database", "slot"}, nil)

	subscriptionMetric = prometheus.NewDesc("polyreme_subscription_failing", "1 while an error stops a subscription. Only the leader has it.", []string{"database", "subscription"}, nil)
)

// alertedCodes are shown before they happen: Prometheus sees no increase in the first value of a series.
var alertedCodes = []string{"08007", "40001", "40P01", "53100", "53300", "58000", "58030", "58P01", "XX000", "XX001", "XX002"}

func (clientMetrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{statementsMetric, lockWaitsMetric, transactionsMetric, replayedMetric, inheritedMetric, errorsMetric, databaseMetric, slotBytesMetric, slotLostMetric, subscriptionMetric} {
		to <- d
	}
}

func (n clientMetrics) Collect(to chan<- prometheus.Metric) {
	t := &n.sessions.Traffic
	to <- histogramMetric(statementsMetric, &t.Reads, "read")
	to <- histogramMetric(statementsMetric, &t.Writes, "write")
	to <- histogramMetric(statementsMetric, &t.Others, "other")
	to <- histogramMetric(lockWaitsMetric, &t.LockWaits)
	to <- prometheus.MustNewConstMetric(transactionsMetric, prometheus.CounterValue, float64(t.Commits.Load()), "commit")
	to <- prometheus.MustNewConstMetric(transactionsMetric, prometheus.CounterValue, float64(t.Rollbacks.Load()), "rollback")
	to <- prometheus.MustNewConstMetric(replayedMetric, prometheus.CounterValue, 0)
	to <- prometheus.MustNewConstMetric(inheritedMetric, prometheus.CounterValue, float64(t.Inherited.Load()))
	counts := t.Errors()
	for _, code := range alertedCodes {
		counts[code] += 0
	}
	for code, count := range counts {
		if m, err := prometheus.NewConstMetric(errorsMetric, prometheus.CounterValue, float64(count), code[:min(len(code), 2)], code); err == nil {
			to <- m
		}
	}
	first := n.sessions.First
	cat, err := first.Catalogs.Newest(first.Open)
	if err != nil { // /readyz tells why
		return
	}
	for _, d := range cat.Databases {
		if m, err := prometheus.NewConstMetric(databaseMetric, prometheus.GaugeValue, float64(n.store.Size(d.File())), d.Name); err == nil {
			to <- m
		}
	}
	n.sessions.EachWorker(first.Open, func(database, name string, s subscription.Status) {
		if m, err := prometheus.NewConstMetric(subscriptionMetric, prometheus.GaugeValue, number(s.Failure != nil), database, name); err == nil {
			to <- m
		}
	})
	slots, _ := n.sessions.Slots(first.Open) // as above
	for _, s := range slots {
		for of, value := range map[*prometheus.Desc]float64{slotBytesMetric: float64(s.Kept), slotLostMetric: number(s.Lost)} {
			if m, err := prometheus.NewConstMetric(of, prometheus.GaugeValue, value, s.Database.Name, s.Name); err == nil {
				to <- m
			}
		}
	}
}

func histogramMetric(of *prometheus.Desc, h *cumulative.Histogram, labels ...string) prometheus.Metric {
	buckets, sum := h.Read()
	upTo, count := map[float64]uint64{}, uint64(0)
	for i, n := range buckets {
		if count += n; i < len(buckets)-1 {
			upTo[cumulative.Bound(i).Seconds()] = count
		}
	}
	return prometheus.MustNewConstHistogram(of, count, sum.Seconds(), upTo, labels...)
}
