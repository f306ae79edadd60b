package settings

import "strings"

// BackgroundWork is the parameter that lets a cluster act without a client, as scheduled jobs do. Only ALTER SYSTEM sets it.
// A cluster that is founded on the data of another one begins with it off, since the other one may still do the same work.
const BackgroundWork = "polyreme.background_work"

// BackgroundRecord stands among the settings of a cluster that has had such work, under a name that no parameter can have.
// A restore of any other cluster leaves BackgroundWork alone.
const BackgroundRecord = "has background work"

// BackgroundHint says how to switch BackgroundWork on.
const BackgroundHint = "Make sure that the old cluster has stopped this work, and run ALTER SYSTEM RESET " + BackgroundWork + "."

// NoteBackgroundWork returns a list of name=value that has the BackgroundRecord.
func NoteBackgroundWork(list []string) []string { return withValue(list, BackgroundRecord, "yes") }

// IsRecord tells whether a name among the settings of a cluster is that of a record, and not of a parameter.
func IsRecord(name string) bool { return strings.Contains(name, " ") }

// OfCluster returns the value of a known parameter in a list of name=value, or else its default.
func OfCluster(list []string, name string) string {
	if value := valueIn(list, name); value != "" {
		return value
	}
	return Lookup(name).Default
}

func ofBackground() []*Parameter {
	return []*Parameter{
		{Name: BackgroundWork, Default: "on", Kind: Bool, Context: Reload, Category: "Polyreme", Description: "Lets the cluster run scheduled jobs. A restore switches it off."},
	}
}
