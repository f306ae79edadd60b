package settings

import (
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
)

func ofArchive() []*Parameter {
	seconds := func(name, usual string, least float64, description string) *Parameter {
		return &Parameter{Name: name, Default: usual, Kind: Integer, Unit: "s", Min: least, Max: maxInt, Context: Reload, Category: "Polyreme", Description: description}
	}
	return []*Parameter{
		{Name: Archive, Kind: String, Context: Reload, Category: "Polyreme", check: checkArchive, Description: "Sets where the cluster keeps its continuous archive."},
		seconds(ArchiveRetention, "604800", 1, "Sets for how long each moment can be restored."),
		seconds(ArchiveStateInterval, "300", 1, "Sets how often the archive gets the pages that have changed."),
		seconds(ArchiveVerifyInterval, "86400", 0, "Sets how often the archive is restored aside, to prove it; 0 is never."),
	}
}

// checkArchive does not repeat a value that it refuses: that may have a secret.
func checkArchive(value string) (string, error) {
	if value == "" {
		return "", nil
	}
	if err := location.CheckForNodes(value); err != nil {
		return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"%s\": %v", Archive, err)
	}
	return value, nil
}

// Seconds returns what a parameter of the archive is, whose value by ALTER SYSTEM get returns.
func Seconds(name string, get func(name string) string) time.Duration {
	value := get(name)
	if value == "" {
		value = Lookup(name).Default
	}
	return time.Duration(integer(value)) * time.Second
}
