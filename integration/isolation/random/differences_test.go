package random

import (
	"regexp"
	"slices"
)

// PostgreSQL locks the parent of a partition when a session first needs the partition's constraint, and again whenever its
// cache has dropped that. So its waits depend on what the session has done before. Here a write to a partition never locks the parent.
var (
	writesPartition = regexp.MustCompile(`UPDATE t1`)
	locksParent     = regexp.MustCompile(`DETACH`)
)

// knownToDiffer tells whether a schedule with some transactions, whose statements are joined by semicolons, is not to be drawn.
func knownToDiffer(transactions []string) bool {
	return slices.ContainsFunc(transactions, writesPartition.MatchString) && slices.ContainsFunc(transactions, locksParent.MatchString)
}
