package hugepages

import (
	"slices"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func TestCandidates(t *testing.T) {
	const mappings = `00400000-00900000 r-xp 00000000 fe:00 17 /usr/bin/polyreme
00900000-01000000 r--p 00500000 fe:00 17 /usr/bin/polyreme
10100000-10500000 rw-p 00000000 00:00 0
10500000-20000000 ---p 00000000 00:00 0
30000000-30400000 rw-s 00000000 fe:00 18 /data/db-shm
`
	if got, want := slices.Collect(candidates(mappings)), []uintptr{0x400000, 0x600000, 0x10200000}; !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

// Memory that was never written must not be gathered, or the process would grow.
func TestIsInUse(t *testing.T) {
	memory, err := unix.Mmap(-1, 0, hugePage, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(memory)
	_ = unix.Madvise(memory, unix.MADV_NOHUGEPAGE) // It fails only where there are no huge pages.
	for _, written := range []int{0, hugePage / 2, hugePage} {
		clear(memory[:written])
		if got := isInUse(uintptr(unsafe.Pointer(&memory[0]))); got != (written == hugePage) {
			t.Errorf("after %d bytes: %v", written, got)
		}
	}
}
