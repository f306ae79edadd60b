package memory

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"
)

// systemLimit returns the least of what the machine has, what the cgroup may have, and what ulimit -v leaves.
func systemLimit() int64 {
	var machine syscall.Sysinfo_t
	if syscall.Sysinfo(&machine) != nil {
		return 0
	}
	limit := min(int64(machine.Totalram)*int64(machine.Unit), cgroupLimit(os.DirFS("/")))
	var space syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &space) == nil && space.Cur < math.MaxInt64 {
		// Go has reserved addresses for its tables already, never unmaps any, and cannot fill the holes between long values.
		mapped, _ := sizes()
		limit = min(limit, max((int64(space.Cur)-mapped)/2, 1))
	}
	return limit
}

// cgroupLimit returns the least limit of the process's cgroup and those above it, in version 1 or 2.
func cgroupLimit(root fs.FS) int64 {
	limit := int64(math.MaxInt64)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 || fields[1] != "" && fields[1] != "memory" {
			continue
		}
		for dir, last := path.Join("/", fields[2]), ""; dir != last; dir, last = path.Dir(dir), dir {
			for _, file := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} {
				text, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", fields[1], dir, file))
				if bytes, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && bytes > 0 {
					limit = min(limit, bytes)
				}
			}
		}
	}
	return limit
}

// sizes returns how many bytes the process has mapped, and how many it has in memory that no file backs. Both are 0 without /proc.
func sizes() (mapped, anonymous int64) {
	var present, shared int64
	text, _ := os.ReadFile("/proc/self/statm")
	_, _ = fmt.Sscan(string(text), &mapped, &present, &shared)
	page := int64(os.Getpagesize())
	return mapped * page, (present - shared) * page
}

func resident() int64 {
	_, anonymous := sizes()
	return anonymous
}
