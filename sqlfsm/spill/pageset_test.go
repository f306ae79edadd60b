package spill

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// Sets are forked, written and closed at random. Each has what a map with the same writes has, and slots are used again.
func TestPageSetsAgainstMaps(t *testing.T) {
	const setsMax, pages = 4, 50
	type pair struct {
		set   *PageSet
		model map[uint32]uint64
	}
	space, random, data := &Space{Dir: t.TempDir(), LimitBytes: -1}, rand.New(rand.NewPCG(1, 2)), make([]byte, 8)
	live := []pair{{space.NewPageSet(len(data), 80), map[uint32]uint64{}}}
	for step := range uint64(5000) {
		at := random.IntN(len(live))
		p := live[at]
		if got := slices.Collect(p.set.Numbers()); !slices.Equal(got, slices.Sorted(maps.Keys(p.model))) || p.set.Len() != len(got) {
			t.Fatalf("step %d: the set has %d pages %v, want those of %v", step, p.set.Len(), got, p.model)
		}
		for page, want := range p.model {
			if err := p.set.Read(page, data); err != nil || binary.LittleEndian.Uint64(data) != want {
				t.Fatalf("step %d: page %d has %v (%v), want %d", step, page, data, err, want)
			}
		}
		switch choice := random.IntN(10); {
		case choice == 0 && len(live) < setsMax:
			live = append(live, pair{p.set.Fork(), maps.Clone(p.model)})
		case choice == 1 && len(live) > 1:
			p.set.Close()
			live = slices.Delete(live, at, at+1)
		default:
			page := 70 * random.Uint32N(pages)
			p.model[page] = step
			if err := p.set.Write(page, binary.LittleEndian.AppendUint64(nil, step)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if slots := live[0].set.store.pages.slots; slots > setsMax*pages {
		t.Errorf("%d sets of %d pages have taken %d slots", setsMax, pages, slots)
	}
	for _, p := range live {
		p.set.Close()
	}
	if space.files != 0 || space.Made != 1 {
		t.Errorf("%d of %d files are left, want 0 of 1", space.files, space.Made)
	}
}
