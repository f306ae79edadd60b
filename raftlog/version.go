package raftlog

import (
	"errors"
	"fmt"
)

// Version is what all nodes of a cluster understand: how entries are written, what
// applying them does, and what the database file has. The file says which one is in force.
// It moves by an entry (OpRaiseVersion), which the leader proposes when every member knows
// the next one; until then nodes of a newer release write and apply as the older ones do.
type Version uint8

// The versions.
const (
	Version1 Version = 1 + iota
	Version2         // entries have fields and kinds for what stood in settings and texts
	// Version3 has steps that travel as row changes (OpChangeRow), and rows of our own in the
	// system catalogs (pgsql/syscat).
	Version3

	Version4 // operations have a limit of steps

	Version5 // prepared transactions, large objects, several databases, roles

	Version6 // is that of release 0.2.0

	Version7 // is that of release 0.3.0
	Version8 // rows and keys are written through cursors

	LastReleased = Version7 // the nodes of that release can be upgraded one by one
	Newest       = Version8 // that this release knows
)

// ErrVersion is within the error about an encoding or a file of a later version.
var ErrVersion = errors.New("a later version")

// CheckVersion refuses what has a later version than is known.
func CheckVersion(what string, version, known Version) error {
	if version <= known {
		return nil
	}
	return fmt.Errorf("%s has %w (%d) than this release knows (%d): start the node with the newer release", what, ErrVersion, version, known)
}
