package writebuffer

import (
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// History reads some columns of a row as they were before and after any version in the log.
type History struct {
	fieldReader
	earlier  versionReader
	old, new []types.Value
}

// History returns one for the versions of the table, whose stored rows a snapshot has under a name.
func (t *Table) History(stored storage.Snapshot, name string, columns []string) *History {
	fields := (&Snapshot{Snapshot: stored}).newFieldReader(t, name, storage.Named(columns...))
	return &History{fields, versionReader{buffer: t.buffer}, make([]types.Value, len(columns)), make([]types.Value, len(columns))}
}

// Read returns the row before and after a version, or nil where there is none. The caller may change both until its next call.
func (h *History) Read(v *Version) (old, new []types.Value, err error) {
	if v.Found() {
		var before *Version
		if !v.First() {
			if before, err = h.earlier.read(v.previous); err != nil {
				return nil, nil, err
			}
		}
		old, err = h.old, h.read(before, v.RowID, nil, h.old)
	}
	if v.Deleted() {
		return old, nil, err
	}
	copy(h.new, old)
	for i := 0; err == nil && i < len(h.fields); i++ {
		if v.has(h.fields[i]) {
			h.new[i], err = v.Value(h.fields[i])
		}
	}
	return old, h.new, err
}
