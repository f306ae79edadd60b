package node

import (
	"context"

	"polyreme/service/diskspace"
)

// disk measures the disk of the data directory. Where that fails nothing is refused, and the next write tells why.
func (n *Node) disk() diskspace.Disk {
	if n.config.Disk != nil {
		return n.config.Disk()
	}
	d, err := diskspace.Measure(n.config.DataDir, n.config.DiskReserve)
	if err != nil {
		n.log.Debug("disk not measured", "err", err)
	}
	return d
}

func (n *Node) diskIsShort() bool { return n.disk().Short() }

// warnings are those that the node adds to the cluster's own.
func (n *Node) warnings() (all []string) {
	if n.keeper != nil {
		all = n.keeper.Warnings()
	}
	if warning := n.disk().Warning(); warning != "" {
		all = append(all, warning)
	}
	if n.serves.Load() && n.archiver != nil {
		all = append(all, n.archiver.Warnings()...)
		if n.demotable.demoted(context.Background()) {
			all = append(all, errDemoted.Message)
		}
	}
	if n.serves.Load() && !n.config.Witness {
		all = append(all, n.sessions.SlotWarnings(n.sessions.First.Open)...)
		all = append(all, n.sessions.SubscriptionWarnings(n.sessions.First.Open)...)
		all = append(all, n.sessions.BackgroundWarnings(n.sessions.First.Open)...)
	}
	return all
}
