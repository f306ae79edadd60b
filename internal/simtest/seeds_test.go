package simtest

import (
	"cmp"
	"flag"
	"runtime/debug"
	"strconv"
	"testing"
	"testing/synctest"
)

var (
	firstSeed = flag.Int64("sim.first", 0, "the first seed to run")
	seeds     = flag.Int("sim.seeds", 0, "number of seeds to run; 0 for the usual number of each simulation")
	oneSeed   = flag.Int64("sim.seed", -1, "run this seed only")
)

// usualSeeds says how many seeds each simulation runs in make check. One that is not listed runs one.
var usualSeeds = map[string]int{
	"TestSimulation": 30, "TestSimulationOfTransactions": 30, "TestSimulationOfLoads": 6, "TestSimulationOfDatabases": 4,
	"TestSimulationOfMigrations": 2, "TestSimulationOfMembers": 2, "TestSimulationOfLyingStores": 3, "TestSimulationOfEncryption": 2,
	"TestSimulationOfHotRows": 3,
}

// TestMain lets the heap grow further between two collections than a node does: a simulation has little
// data, and makes much garbage.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	m.Run()
}

// forSeeds runs a simulation for each seed that the flags ask for, several at a
// time, each on its own copy of a cluster: run finds the data of its members in
// dir, and makes its own bubble.
func forSeeds(t *testing.T, run func(t *testing.T, seed int64, dir string)) {
	t.Helper()
	template := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, template) })
	if t.Failed() {
		return
	}
	eachSeed(t, func(t *testing.T, seed int64, dir string) {
		if err := copyDir(template, dir); err != nil {
			t.Fatal(err)
		}
		run(t, seed, dir)
	})
}

// eachSeed is forSeeds for a simulation that begins with an empty directory.
func eachSeed(t *testing.T, run func(t *testing.T, seed int64, dir string)) {
	t.Parallel()
	first, last := *firstSeed, *firstSeed+int64(cmp.Or(*seeds, usualSeeds[t.Name()], 1))
	if *oneSeed >= 0 {
		first, last = *oneSeed, *oneSeed+1
	}
	for seed := first; seed < last; seed++ {
		t.Run(strconv.FormatInt(seed, 10), func(t *testing.T) {
			t.Parallel()
			run(t, seed, t.TempDir())
		})
	}
}
