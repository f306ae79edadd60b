package node

import (
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"polyreme/cluster"
	"polyreme/cluster/trust"
)

// metrics are the figures that /metrics shows.
type metrics struct {
	registry *prometheus.Registry
	appends  prometheus.Histogram
	applies  prometheus.Histogram
	// Of the appends to the raft log.
	entries, bytes, writes, took atomic.Int64
}

func newMetrics(n *Node) *metrics {
	m := &metrics{
		registry: prometheus.NewRegistry(),
		appends: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "polyreme_log_append_seconds", Help: "Time of an append to the raft log, with its fsync.",
			Buckets: prometheus.ExponentialBuckets(50e-6, 2, 16),
		}),
		applies: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "polyreme_apply_seconds", Help: "Time of applying a group of log entries, until readers may see it.",
			Buckets: prometheus.ExponentialBuckets(50e-6, 2, 18),
		}),
	}
	m.registry.MustRegister(m.appends, m.applies, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	gauge := func(name, help string, f func() float64) {
		m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "polyreme_" + name, Help: help}, f))
	}
	counter := func(name, help string, f func() uint64) {
		m.registry.MustRegister(prometheus.NewCounterFunc(
			prometheus.CounterOpts{Name: "polyreme_" + name, Help: help}, func() float64 { return float64(f()) }))
	}
	gauge("applied_index", "The last log index that the database has applied.", func() float64 { return float64(n.cluster.AppliedIndex()) })
	gauge("apply_lag_entries", "Log entries that this node knows to be committed, and has yet to apply.", func() float64 { return float64(n.cluster.Lag()) })
	gauge("apply_lag_seconds", "The age of the oldest of them.", func() float64 {
		return number(n.cluster.Lag() > 0) * logFacts{n}.Age(n.cluster.AppliedIndex()+1).Seconds()
	})
	gauge("has_leader", "1 when this node knows a leader.", func() float64 {
		id, _ := n.cluster.Leader()
		return number(id != "")
	})
	counter("apply_errors_total", "Internal errors that this node has survived while it applied the log. Each is a bug, and may have failed a transaction.", n.applyErrors.Load)
	counter("log_appended_bytes_total", "Bytes appended to the raft log.", func() uint64 { return uint64(m.bytes.Load()) })
	gauge("disk_total_bytes", "The size of the disk of the data directory.", func() float64 { return float64(n.disk().Total) })
	gauge("memory_limit_bytes", "How much memory the node may use.", func() float64 { return float64(n.config.Memory.Use().Limit) })
	gauge("memory_held_bytes", "Memory that the sorts, hash tables and write buffers of all clients hold.", func() float64 { return float64(n.config.Memory.Use().Held) })
	counter("memory_refusals_total", "Statements that have failed with 53200 for lack of memory.", func() uint64 { return n.config.Memory.Use().Refusals })
	gauge("connections_max", "How many clients may connect.", func() float64 { return float64(n.clients) })
	gauge("log_bytes", "Bytes of the entries that the raft log has on disk.", func() float64 { return float64(n.raftLog.Bytes()) })
	gauge("disk_free_bytes", "Bytes that are free on the disk of the data directory.", func() float64 { return float64(n.disk().Free) })
	gauge("disk_reserve_bytes", "Free bytes below which writes that add data fail with 53100.", func() float64 { return float64(n.disk().Reserve) })
	gauge("connections", "Open client connections.", func() float64 { return float64(n.sql.Connections()) })
	gauge("leader", "1 when this node leads the cluster.", func() float64 {
		if n.cluster.IsLeader() {
			return 1
		}
		return 0
	})
	gauge("warnings", "Troubles that will make an election, a restart, new connections or writes fail; see cluster status.", func() float64 { return float64(len(n.cluster.Warnings())) })
	gauge("peers_unreachable", "Members to which this node cannot open a new connection.", func() float64 { return float64(n.cluster.Unreachable()) })
	gauge("encrypted", "1 when the data directory of this node is encrypted.", func() float64 { return number(n.config.key != nil) })
	gauge("witness", "1 when this node is a witness, and has no database.", func() float64 { return number(n.config.Witness) })
	if !n.config.Witness {
		m.registry.MustRegister(clientMetrics{n})
		gauge("wal_bytes", "Bytes in the write-ahead logs of the open databases.", func() (bytes float64) {
			for _, f := range n.store.Files() {
				bytes += float64(f.Stats().LogBytes)
			}
			return bytes
		})
		gauge("schema_version", "The version of the database's schema.", func() float64 { return float64(n.store.First().SchemaVersion()) })
		gauge("databases_open", "Databases whose files are open.", func() float64 { return float64(len(n.store.Files())) })
		gauge("unused_bytes", "Bytes of free pages within the files of the open databases.", func() (bytes float64) {
			for _, f := range n.store.Files() {
				bytes += float64(f.Stats().FreeBytes)
			}
			return bytes
		})
		gauge("reclaiming_databases", "Databases whose files are giving space back, or are about to.", func() (databases float64) {
			for _, f := range n.store.Files() {
				databases += number(f.Reclaiming())
			}
			return databases
		})
		counter("pages_checked_total", "Pages of the database file compared with their checksums in the background.", func() uint64 { return n.store.First().Stats().Scrubbed })
		for _, g := range archiveGauges {
			gauge("archive_"+g.name, g.help, func() float64 { return g.of(n.archiver.Status()) })
		}
		counter("archive_failures_total", "Attempts of this node to write, check or verify the archive that have failed.", func() uint64 { return n.archiver.Failures() })
		counter("archive_requests_total", "Requests of this node to the store of the continuous archive.", func() uint64 { return n.archiver.Requests() })
	}
	if n.keeper != nil {
		m.watchCertificates(n.keeper)
	}
	counter("heals_total", "How often damaged data of this node were replaced.", n.identity.heals)
	stats := func() *cluster.Stats { return n.cluster.Stats() }
	counter("proposals_total", "Log entries proposed by this node's clients.", func() uint64 { return stats().Proposals.Load() })
	counter("proposal_retries_total", "Attempts to propose beyond the first.", func() uint64 { return stats().Retries.Load() })
	counter("proposals_unknown_total", "Proposals whose outcome stayed unknown (08007).", func() uint64 { return stats().Unknown.Load() })
	counter("batches_total", "Raft log entries proposed by this node as the leader.", func() uint64 { return stats().Batches.Load() })
	counter("batch_entries_total", "Proposals that this node, as the leader, has packed into Raft log entries.", func() uint64 { return stats().BatchEntries.Load() })
	counter("forwards_total", "Batches forwarded to the leader.", func() uint64 { return stats().Forwards.Load() })
	counter("reads_total", "Linearizable reads.", func() uint64 { return stats().Reads.Load() })
	counter("leased_reads_total", "Linearizable reads that asked nobody.", func() uint64 { return stats().LeasedReads.Load() })
	counter("read_rounds_total", "Leadership proofs for linearizable reads.", func() uint64 { return stats().ReadRounds.Load() })
	counter("leader_changes_total", "Changes of leader that this node has seen.", func() uint64 { return stats().LeaderChanges.Load() })
	counter("voters_replaced_total", "Dead voters that this node, as the leader, has removed for a spare.", func() uint64 { return stats().Replacements.Load() })
	counter("comparisons_total", "Parts of the data that this node, as the leader, had all nodes compare.", func() uint64 { return stats().Comparisons.Load() })
	counter("snapshots_received_total", "Snapshots installed on this node.", func() uint64 { return stats().Installs.Load() })
	return m
}

func timestamp(t time.Time) float64 { return float64(max(t.UnixMicro(), 0)) / 1e6 }

func number(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// watchCertificates shows when each certificate ends. Which ones there are depends on the flags alone.
func (m *metrics) watchCertificates(k *trust.Keeper) {
	for i, e := range k.Expiries() {
		m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "polyreme_certificate_expiry_timestamp_seconds", Help: "When a certificate expires that the node cannot renew by itself.",
			ConstLabels: prometheus.Labels{"certificate": e.Name},
		}, func() float64 { return float64(k.Expiries()[i].End.Unix()) }))
	}
}

// appended is told of every append to the raft log.
func (m *metrics) appended(entries, bytes int, took time.Duration) {
	m.appends.Observe(took.Seconds())
	m.entries.Add(int64(entries))
	m.bytes.Add(int64(bytes))
	m.writes.Add(1)
	m.took.Add(int64(took))
}

func (m *metrics) applied(took time.Duration) { m.applies.Observe(took.Seconds()) }
