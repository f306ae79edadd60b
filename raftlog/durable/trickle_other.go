//go:build !linux

package durable

// Trickle does nothing where a part of a file cannot be written back by itself.
func Trickle(path string, from, to int64) {}

// writeBehind does nothing there, either.
func writeBehind(fd uintptr) error { return nil }
