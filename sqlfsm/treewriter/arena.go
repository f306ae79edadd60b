package treewriter

import (
	"bytes"
	"slices"

	"polyreme/pgsql/types"
)

// arena keeps copies of values until its next reset.
type arena struct {
	values []types.Value
	bytes  []byte
	// used is about the memory of all copies and of those who refer to them. It depends on the values alone, and so is the same on all nodes.
	used int
}

const (
	chunkValues = 1 << 10
	chunkBytes  = 32 << 10
	valueBytes  = 40
)

func (a *arena) clone(values []types.Value) []types.Value {
	if cap(a.values)-len(a.values) < len(values) {
		a.values = make([]types.Value, 0, max(len(values), chunkValues))
	}
	a.values = append(a.values, values...)
	own := slices.Clip(a.values[len(a.values)-len(values):])
	a.used += valueBytes * (1 + len(values))
	for i := range own {
		own[i].Bytes = a.cloneBytes(own[i].Bytes)
	}
	return own
}

func (a *arena) cloneBytes(b []byte) []byte {
	a.used += len(b)
	if len(b) == 0 || len(b) > chunkBytes/4 {
		return bytes.Clone(b)
	}
	if cap(a.bytes)-len(a.bytes) < len(b) {
		a.bytes = make([]byte, 0, chunkBytes)
	}
	a.bytes = append(a.bytes, b...)
	return slices.Clip(a.bytes[len(a.bytes)-len(b):])
}

func (a *arena) reset() {
	clear(a.values)
	a.values, a.bytes, a.used = a.values[:0], a.bytes[:0], 0
}
