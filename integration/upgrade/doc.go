// Package upgrade tests the two promises of a release with real processes: what it stored opens whole
// in every later release, and what programs could use of it is still there.
//
// The released binaries are built from the repository's history, once for each commit, and kept in
// the user's cache directory. A release is one line of the table in releases_test.go. If it brings a
// new format N, testdata/fillN.sql makes what that can store beyond the earlier ones, and useN.sql works
// with it after the upgrade. There are no files of expected answers: the upgraded cluster must answer as
// a new one does that has run the same scripts.
//
//	go test ./integration/upgrade                   after make build
//	go test ./integration/upgrade -binary 7e31454   upgrades to another binary: a path, or a release's commit
package upgrade
