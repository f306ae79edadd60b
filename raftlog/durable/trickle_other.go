//go:build !linux

package durable

// Trickle does nothing where a part of a file cannot be written back by itself.
func Trickle(path string, from, to int64) {}

// WriteBehind does nothing there, either.
func WriteBehind(fd uintptr) error { return nil }
