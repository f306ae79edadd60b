package settings

import (
	"cmp"
	"math"
	"strings"
)

// slotBytes is the parameter that bounds what a replication slot keeps. Only ALTER SYSTEM sets it.
const slotBytes = "max_slot_wal_keep_size"

// SlotBytesMax returns that bound, given a function that returns the value of a parameter by ALTER SYSTEM.
func SlotBytesMax(get func(name string) string) int64 {
	if megabytes := integer(cmp.Or(get(slotBytes), Lookup(slotBytes).Default)); megabytes >= 0 {
		return int64(megabytes) << 20
	}
	return math.MaxInt64 / 2
}

// slotsRecord stands among the settings of the cluster, under a name that no parameter can have. Its value has the OIDs of the databases that
// have had replication slots or subscriptions.
const slotsRecord = "databases with slots"

// SlotDatabases returns these OIDs, given a list of name=value.
func SlotDatabases(list []string) []string { return strings.Fields(valueIn(list, slotsRecord)) }

// WithSlotDatabases returns a list of name=value that has these OIDs.
func WithSlotDatabases(list, databases []string) []string {
	return withValue(list, slotsRecord, strings.Join(databases, " "))
}

// applyingRecord stands among the settings of a session, under a name that no parameter can have.
const applyingRecord = "applies a subscription"

// Applying returns the settings for the statements by which a subscription changes rows. PostgreSQL's worker runs no statements, so these are
// not rewritten by rules, and may update an identity column.
func (s *State) Applying() *State { return s.Override(applyingRecord, "on") }
