package settings

import (
	"slices"
	"strings"
	"time"

	"polyreme/archive/location"
	"polyreme/pgwire/pgerr"
)

// The parameters of the continuous archive, which only ALTER SYSTEM sets.
const (
	Archive               = "polyreme.archive"
	ArchiveRetention      = "polyreme.archive_retention"
	ArchiveStateInterval  = "polyreme.archive_state_interval"
	ArchiveVerifyInterval = "polyreme.archive_verify_interval"
	ArchiveKeepMonthly    = "polyreme.archive_keep_monthly"
	ArchiveKeepYearly     = "polyreme.archive_keep_yearly"
	ArchiveCopy           = "polyreme.archive_copy"
)

func ofArchive() []*Parameter {
	seconds := func(name, usual string, least float64, description string) *Parameter {
		return &Parameter{Name: name, Default: usual, Kind: Integer, Unit: "s", Min: least, Max: maxInt, Context: Reload, Category: "Polyreme", Description: description}
	}
	count := func(name, description string) *Parameter {
		return &Parameter{Name: name, Default: "0", Kind: Integer, Max: 1200, Context: Reload, Category: "Polyreme", Description: description}
	}
	return []*Parameter{
		count(ArchiveKeepMonthly, "Sets for how many months the first base backup of each outlasts the retention."),
		count(ArchiveKeepYearly, "Sets for how many years the first base backup of each outlasts the retention."),
		{Name: ArchiveCopy, Kind: String, Context: Reload, Category: "Polyreme", check: checkLocation(ArchiveCopy), Description: "Sets a second place, which gets a copy of the archive."},
		{Name: Archive, Kind: String, Context: Reload, Category: "Polyreme", check: checkLocation(Archive), Description: "Sets where the cluster keeps its continuous archive."},
		seconds(ArchiveRetention, "604800", 1, "Sets for how long each moment can be restored. A value below an hour must be given with its unit."),
		seconds(ArchiveStateInterval, "300", 1, "Sets how often the archive gets an incremental base backup."),
		seconds(ArchiveVerifyInterval, "86400", 0, "Sets how often the archive is restored aside, to prove it; 0 is never."),
	}
}

// checkLocation returns the check of a parameter. That does not repeat a value which it refuses: it may have a secret.
func checkLocation(name string) func(string) (string, error) {
	return func(value string) (string, error) {
		if err := location.CheckForNodes(value); err != nil && value != "" {
			return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"%s\": %v", name, err)
		}
		return value, nil
	}
}

// Seconds returns what a parameter of the archive is, whose value by ALTER SYSTEM get returns.
func Seconds(name string, get func(name string) string) time.Duration {
	value := get(name)
	if value == "" {
		value = Lookup(name).Default
	}
	return time.Duration(integer(value)) * time.Second
}

// ambiguousRetention is the retention below which a number needs its unit. A bare 7 is seconds, and is surely meant as days.
const ambiguousRetention = time.Hour

// checkRetention refuses such a number. kept is the value in seconds.
func checkRetention(value, kept string) error {
	if hasUnit := strings.ContainsAny(value, "smhd"); hasUnit || time.Duration(integer(kept))*time.Second >= ambiguousRetention {
		return nil
	}
	return pgerr.New(pgerr.InvalidParameterValue, "value %s for parameter \"%s\" is ambiguous", kept, ArchiveRetention).
		WithHint("A number without a unit means seconds, and older backups are deleted. Give the unit, as '%sd' for days or '%[1]ss' for seconds.", kept)
}

// Beside the values of ALTER SYSTEM a cluster keeps two records about its archive. Their names are those of no parameter. Release
// 0.2.0 keeps them as they are, also when it changes a value, so each repeats the value that it is about.
const (
	archiveRecord   = "archive label"     // the id of the archive or NewArchive, a blank, and the location
	retentionRecord = "archive retention" // the retention that has passed checkRetention
)

// demotionRecord has the id of a cluster that takes no writes. A standby copies the record, and has another id once it is promoted.
const demotionRecord = "demoted cluster"

// IsDemoted tells whether a list of name=value says that of a cluster.
func IsDemoted(list []string, cluster string) bool {
	return cluster != "" && valueIn(list, demotionRecord) == cluster
}

// WithDemotion returns a list that says so, or does not.
func WithDemotion(list []string, cluster string, demoted bool) []string {
	return withValue(list, demotionRecord, map[bool]string{true: cluster}[demoted])
}

// NewArchive is the id of an archive whose location has been set, and which no node has begun yet.
const NewArchive = "new"

// NoteArchive brings the records up to date after ALTER SYSTEM has set or reset a parameter. It takes the list of name=value
// from before and after that, and returns the list to keep.
func NoteArchive(before, after []string, name string) []string {
	if valueIn(after, Archive) != valueIn(before, Archive) {
		after = WithArchiveID(after, NewArchive)
	}
	if lower(name) == ArchiveRetention {
		after = withValue(after, retentionRecord, valueIn(after, ArchiveRetention))
	}
	return after
}

// WithArchiveID returns a list of name=value that has the id of the archive at its location.
func WithArchiveID(list []string, id string) []string {
	if location := valueIn(list, Archive); location != "" {
		return withValue(list, archiveRecord, id+" "+location)
	}
	return withValue(list, archiveRecord, "")
}

// ArchiveID returns the id of the archive in a list of name=value. It is "" where release 0.2.0 has set the location.
func ArchiveID(list []string) string {
	if id, location, _ := strings.Cut(valueIn(list, archiveRecord), " "); location == valueIn(list, Archive) {
		return id
	}
	return ""
}

// RetentionIsAmbiguous reports whether release 0.2.0 has stored a retention so short that it may have lacked its unit.
func RetentionIsAmbiguous(list []string) bool {
	kept := valueIn(list, ArchiveRetention)
	return kept != "" && kept != valueIn(list, retentionRecord) && checkRetention(kept, kept) != nil
}

func valueIn(list []string, name string) string {
	for _, item := range list {
		if value, found := strings.CutPrefix(item, name+"="); found {
			return value
		}
	}
	return ""
}

// withValue returns a copy of a list in which a name has a value, or is left out for "".
func withValue(list []string, name, value string) []string {
	list = slices.DeleteFunc(slices.Clone(list), func(item string) bool { return strings.HasPrefix(item, name+"=") })
	if value != "" {
		list = append(list, name+"="+value)
	}
	return list
}
