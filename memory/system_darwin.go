package memory

import "golang.org/x/sys/unix"

// systemLimit returns what the machine has.
func systemLimit() int64 {
	bytes, _ := unix.SysctlUint64("hw.memsize")
	return int64(bytes)
}

// resident cannot be had without cgo, so only the memory of Go counts.
func resident() int64 { return 0 }
