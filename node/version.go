package node

import (
	"runtime/debug"
	"strings"
)

// Version is the release.
const Version = "0.4.0"

// commit is set by make build, and by git archive (see .gitattributes). Go's own record of it is
// missing in a worktree and in an archive.
var commit = "$Format:%H$"

// Revision returns the commit that the binary was built from, or "".
func Revision() string {
	if !strings.HasPrefix(commit, "$") {
		return commit
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			return s.Value
		}
	}
	return ""
}
