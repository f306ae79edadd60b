package database

import (
	"context"
	"path/filepath"

	"polyreme/service/cumulative"
)

// countsMethod of the peer port is for cumulative.Node.Answer.
const countsMethod = 205

// countsFile has the cumulative statistics of a node that was stopped, beside its first database.
const countsFile = "statistics.json"

// countingPeers is cumulative.Peers.
type countingPeers struct {
	Cluster
	registry *Registry
}

func (p countingPeers) Ask(ctx context.Context, question []byte, take func([]byte)) {
	p.registry.AskOthers(ctx, countsMethod, question, func(reply []byte) bool {
		take(reply)
		return false
	})
}

func (r *Registry) countsPath() string {
	return filepath.Join(filepath.Dir(r.Machine.First().Path()), countsFile)
}

// countUse begins with what the node had counted when it was stopped.
func (r *Registry) countUse() {
	r.Counts = cumulative.New(countingPeers{r.Cluster, r})
	if err := r.Counts.Load(r.countsPath()); err != nil {
		r.Logger.Warn("the cumulative statistics of this node begin at zero", "err", err)
	}
	r.Cluster.Handle(countsMethod, r.Counts.Answer)
}

func (r *Registry) saveCounts() {
	if err := r.Counts.Save(r.countsPath()); err != nil {
		r.Logger.Warn("the cumulative statistics of this node are not kept", "err", err)
	}
}

// forgetLooks is after how many looks the counts of what was dropped go.
const forgetLooks = 10

// forgetter returns a chore for that.
func (d *Database) forgetter(counts *cumulative.Node) func() {
	looks, seen := 0, d.Store.SchemaVersion()
	return func() {
		if looks++; looks < forgetLooks || d.Store.SchemaVersion() == seen {
			return
		}
		looks, seen = 0, d.Store.SchemaVersion()
		cat, err := d.Catalogs.Newest(d.Open)
		if err != nil || cat.Current() == nil {
			return
		}
		outdated := func() bool { return uint64(d.Store.SchemaVersion()) > cat.Version } // A newer object may have been counted already.
		counts.Forget(cat.Current().OID, func(oid uint32) bool { return d.file.Database != 0 || cat.DatabaseByOID(oid) != nil || outdated() },
			func(oid uint32) bool { return cat.RelationByOID(oid) != nil || cat.Function(oid) != nil || outdated() })
	}
}
