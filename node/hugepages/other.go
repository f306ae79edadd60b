//go:build !linux

package hugepages

// Gather does nothing on this system.
func Gather() {}
