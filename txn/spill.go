package txn

import (
	"path/filepath"

	"polyreme/sqlfsm/spill"
)

// Space returns where the client's temporary files go, with the limits of its settings as they are now.
func (c *Client) Space() *spill.Space {
	s, m := &c.spill, c.settings.Memory
	if s.Dir == "" {
		s.Dir = filepath.Dir(c.node.Store.Path())
	}
	s.SortBytes, s.HashBytes, s.LimitBytes = m.WorkBytes, int64(float64(m.WorkBytes)*m.HashFactor), m.TempFileBytes
	return s
}
