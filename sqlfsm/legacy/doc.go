// Package legacy applies the operations that only the formats up to 7 have: SQLite's statements, staged rows, index builds that triggers track, and prepared
// transactions whose rows a hook notes. Old logs and archives have these operations, and so does the log of a cluster during its upgrade.
//
// The package is frozen. Its results must stay those of the releases, down to the texts of its statements, because SQLite's steps count against a limit.
package legacy
