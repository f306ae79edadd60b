package spill

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"testing"
)

// Drafts see their own writes over what was kept, and give back all slots that the file does not need.
func TestPages(t *testing.T) {
	const pageBytes, count = 16, 40
	space := &Space{Dir: t.TempDir(), LimitBytes: -1}
	pages, kept, random := space.NewPages(pageBytes, 10*pageBytes), map[uint32]byte{}, rand.New(rand.NewPCG(1, 2))
	write := func(d *Draft, model map[uint32]byte) {
		for range 15 {
			page, fill := random.Uint32N(count), byte(1+random.IntN(255))
			if err := d.Write(page, bytes.Repeat([]byte{fill}, pageBytes)); err != nil {
				t.Fatal(err)
			}
			model[page] = fill
		}
	}
	compare := func(d *Draft, model map[uint32]byte) {
		for page := range uint32(count) {
			got := make([]byte, pageBytes-4)
			if err := d.Read(page, 4, got); err != nil || !bytes.Equal(got, bytes.Repeat([]byte{model[page]}, len(got))) {
				t.Fatalf("page %d is %v, want all %d: %v", page, got, model[page], err)
			}
		}
	}
	for round := range 50 {
		first, second, ofFirst, ofSecond := pages.Draft(), pages.Draft(), maps.Clone(kept), maps.Clone(kept)
		write(first, ofFirst)
		write(second, ofSecond)
		size := count - random.Uint32N(5)
		sealed, ofSealed := first.Seal(size), maps.Clone(ofFirst)
		write(first, ofFirst)
		compare(first, ofFirst)
		compare(second, ofSecond)
		first.Discard()
		second.Discard()
		if round%3 > 0 {
			sealed.Keep()
			kept = ofSealed
			maps.DeleteFunc(kept, func(page uint32, _ byte) bool { return page >= size })
		}
		sealed.Discard()
		compare(pages.Draft(), kept)
		if used := int(pages.slots) - len(pages.free); used != len(kept) {
			t.Fatalf("%d slots are in use for %d pages", used, len(kept))
		}
	}
	if pages.Close(); space.Made != 1 || space.Used() != 0 {
		t.Errorf("%d files were made, and %d bytes are left", space.Made, space.Used())
	}
}
