package hugepages

import (
	"bytes"
	"fmt"
	"iter"
	"os"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	smallPage = 4 << 10
	hugePage  = 2 << 20
	// absentMax is how many bytes of a huge page may not be in use yet.
	absentMax = hugePage / 16
	// timeMax bounds one call of Gather. Linux copies the pages, and other threads may have to wait for that.
	timeMax = 50 * time.Millisecond
)

// Gather turns small pages into huge ones, unless the operator has switched these off. It needs Linux 6.1, and a failure changes nothing.
func Gather() {
	setting, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || bytes.Contains(setting, []byte("[never]")) || os.Getpagesize() != smallPage {
		return
	}
	mappings, _ := os.ReadFile("/proc/self/maps")
	began := time.Now()
	for page := range candidates(string(mappings)) {
		if isInUse(page) {
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, page, hugePage, unix.MADV_COLLAPSE)
		}
		if time.Since(began) > timeMax {
			return
		}
	}
}

// candidates yields the addresses of the huge pages that fit into the code and the anonymous memory among the lines of /proc/self/maps.
func candidates(mappings string) iter.Seq[uintptr] {
	return func(yield func(uintptr) bool) {
		for line := range strings.Lines(mappings) {
			var from, to uintptr
			var access, offset, device, inode string
			if _, err := fmt.Sscanf(line, "%x-%x %s %s %s %s", &from, &to, &access, &offset, &device, &inode); err != nil {
				continue
			}
			wanted := access == "r-xp" || access == "rw-p" && inode == "0"
			for page := (from + hugePage - 1) / hugePage; wanted && page < to/hugePage; page++ {
				if !yield(page * hugePage) {
					return
				}
			}
		}
	}
}

func isInUse(page uintptr) bool {
	var present [hugePage / smallPage]byte
	_, _, errno := unix.Syscall(unix.SYS_MINCORE, page, hugePage, uintptr(unsafe.Pointer(&present)))
	return errno == 0 && bytes.Count(present[:hugePage/os.Getpagesize()], []byte{0})*os.Getpagesize() <= absentMax
}
