package sqltest

import (
	"path/filepath"
	"strings"
)

// RaiseLevel brings the first database, and with it the rules for roles, to level 18.
const RaiseLevel = "ALTER DATABASE postgres SET polyreme.postgres_version = 18"

// NeedsLevel18 tells whether a transcript is for a database at that level.
func NeedsLevel18(script string) bool { return strings.HasPrefix(filepath.Base(script), "18_level_") }
