package rowlocks

import (
	"encoding/binary"

	"polyreme/pgsql/exec"
)

// Skipped has the candidates that a query has left out for SKIP LOCKED. As an exec.Locker it takes no locks, and has a second run leave out the same.
type Skipped map[string]bool

// skippedMax bounds them. A query that skips more has another result in its second run.
const skippedMax = 1 << 14

// Add notes a candidate, unless s is nil.
func (s Skipped) Add(c *exec.Candidate) {
	if s != nil && len(s) < skippedMax {
		s[placesOf(c)] = true
	}
}

// Lock implements exec.Locker.
func (s Skipped) Lock(b *exec.Batch) error {
	for i := range b.Candidates {
		c := &b.Candidates[i]
		c.Verdict = exec.Locked
		if s[placesOf(c)] {
			c.Verdict = exec.Dropped
		}
	}
	return nil
}

// Stride implements exec.Locker.
func (Skipped) Stride() int { return 0 }

func placesOf(c *exec.Candidate) string {
	var places []byte
	for _, row := range c.Rows {
		places = binary.AppendVarint(binary.AppendUvarint(places, uint64(row.Table)), row.RowID)
	}
	return string(places)
}
