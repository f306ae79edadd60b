package node

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"polyreme/cluster"
	"polyreme/pgsql/settings"
)

// placement is cluster.Hooks.Placement. A node that cannot read the settings keeps the leadership.
func (n *Node) placement(ctx context.Context) cluster.Placement {
	catalogs := n.catalogs.Load()
	if catalogs == nil {
		return cluster.Placement{}
	}
	cat, err := catalogs.Newest(ctx)
	if err != nil {
		return cluster.Placement{}
	}
	return cluster.Placement{FollowsWriters: cat.Setting(settings.LeaderFollowsWriters) != "off", Zones: settings.Zones(cat.Setting(settings.LeaderZones))}
}

// examineZones says whether the cluster survives the loss of a zone. It has no finding for a cluster without zones.
func examineZones(s cluster.Status) []Finding {
	voters, all := map[string]int{}, 0
	for _, n := range s.Nodes {
		if n.Voter {
			voters[n.Zone]++
			all++
		}
	}
	if voters[""] == all {
		return nil
	}
	for _, zone := range slices.Sorted(maps.Keys(voters)) {
		if zone != "" && all-voters[zone] <= all/2 {
			return []Finding{{
				"zones", Warning, fmt.Sprintf("zone %s has %d of %d voters: its loss stops all writes", zone, voters[zone], all),
				"Spread the voters over three zones. A witness is enough for the third.",
			}}
		}
	}
	return []Finding{finding("zones", voters[""] > 0, Warning, fmt.Sprintf("%d of %d voters have a zone, and no zone has half of all", all-voters[""], all),
		"Give each node --zone.")}
}
