package settings

import "strings"

// The parameters that say where the leader should be, which only ALTER SYSTEM sets.
const (
	LeaderFollowsWriters = "polyreme.leader_follows_writers"
	LeaderZones          = "polyreme.leader_zones"
)

func ofLeader() []*Parameter {
	return []*Parameter{
		{Name: LeaderFollowsWriters, Default: "on", Kind: Bool, Context: Reload, Category: "Polyreme", Description: "Moves the leadership to the node through which most writes come."},
		{Name: LeaderZones, Kind: String, Context: Reload, Category: "Polyreme", Description: "Sets the zones in which the leader should be, separated by commas; empty is any."},
	}
}

// Zones returns those of a value of LeaderZones.
func Zones(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
}
