package upgrade

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/raftlog"
)

// releases are all that users may have, the oldest first.
var releases = []release{
	{"cec7856cb209cf45041d5059774d94f26d0cb4d1", raftlog.Version1},
	{"7e31454cbe3241273c6d164d260cae7e0310ca3b", raftlog.Version5},
	{"ac4a97279785a803daeabd6db466edece3e52b01", raftlog.Version6},
	{"3d63f76df1b6c29c81de7815948159f2490282ad", raftlog.Version7},
}

type release struct {
	commit string
	format raftlog.Version
}

func (r release) String() string { return r.commit[:7] }

// rolls tells whether a cluster of the release can be upgraded node by node.
func (r release) rolls() bool { return r.format.Writable() }

// hasNewestFormat tells whether an upgrade from the release leaves the format as it is, so that the way back stays open.
func (r release) hasNewestFormat() bool { return r.format == raftlog.Newest }

// waitUpgraded waits until the upgrade of nodes that ran the release is complete.
func (r release) waitUpgraded(t *testing.T, nodes ...*harness.Node) {
	t.Helper()
	if !r.hasNewestFormat() {
		waitUpgraded(t, nodes...)
	}
	for _, n := range nodes {
		n.WaitReady()
	}
}

// releaseOf returns the first release that has a format.
func releaseOf(format raftlog.Version) release {
	return releases[slices.IndexFunc(releases, func(r release) bool { return r.format == format })]
}

// forEachRelease runs a test for each release.
func forEachRelease(t *testing.T, test func(*testing.T, release)) { forReleases(t, releases, test) }

func forReleases(t *testing.T, some []release, test func(*testing.T, release)) {
	t.Parallel()
	for _, r := range some {
		t.Run(r.String(), func(t *testing.T) {
			t.Parallel()
			test(t, r)
		})
	}
}

var binaryFlag = flag.String("binary", "", "the binary to upgrade to: a path, or the commit of a release (default: that of make build)")

// current returns the binary under test.
func current(t *testing.T) string {
	t.Helper()
	if *binaryFlag == "" {
		return harness.Binary(t)
	}
	for _, r := range releases {
		if strings.HasPrefix(r.commit, *binaryFlag) {
			return r.binary(t)
		}
	}
	return *binaryFlag
}

// binary returns the program of the release.
func (r release) binary(t *testing.T) string {
	t.Helper()
	return harness.ReleaseBinary(t, r.commit)
}

// git runs a command about the release's commit at the root of the repository.
func (r release) git(t *testing.T, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, nil, "git", append([]string{"-C", "../.."}, args...)...)
	if err != nil {
		t.Fatalf("the tests of upgrades build release %v from the history, which this copy of the repository lacks: "+
			"run git fetch --unshallow, or work in a whole clone\ngit %s: %v\n%s", r, args[0], err, out)
	}
	return out
}

// run runs a program that must succeed, and returns what it prints.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, []string{"LC_ALL=C", "PGCLIENTENCODING=UTF8"}, program, args...)
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, out)
	}
	return out
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
