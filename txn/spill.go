package txn

import (
	"path/filepath"
	"slices"

	"polyreme/sqlfsm"
	"polyreme/sqlfsm/spill"
)

// What a client keeps in temporary files
//
// Its sorts, hash tables and cursors go by work_mem and count for temp_file_limit. What its transaction has changed goes by
// polyreme.workspace_mem and, like the tables and the WAL of PostgreSQL, does not count.

// Space returns where the first go, with the limits of the settings as they are now.
func (c *Client) Space() *spill.Space {
	s, m := &c.spill, c.settings.Memory
	if s.Dir == "" {
		s.Dir = filepath.Dir(c.node.Store.Path())
	}
	s.SortBytes, s.HashBytes, s.LimitBytes = m.WorkBytes, int64(float64(m.WorkBytes)*m.HashFactor), m.TempFileBytes
	return s
}

// maintenanceSpace is Space for DDL.
func (c *Client) maintenanceSpace() *spill.Space {
	s := c.Space()
	s.SortBytes = c.settings.MaintenanceBytes
	return s
}

// ownSpace returns where the second go.
func (c *Client) ownSpace() *spill.Space {
	if c.changes.Dir == "" {
		c.changes = spill.Space{Dir: c.Space().Dir, LimitBytes: -1}
	}
	return &c.changes
}

// NewSpool returns one in Space that lasts until the transaction ends.
func (t *Transaction) NewSpool() *spill.Spool {
	t.spools = append(t.spools, t.Space().NewSpool(0))
	return t.spools[len(t.spools)-1]
}

// The shares of polyreme.workspace_mem: for changed pages, for the steps of the script, and for the encoded rows of the
// statement that runs, which take some times as much while they become operations.
func (c *Client) pagesBytes() int64 { return c.settings.WorkspaceBytes / 2 }
func (c *Client) stepsBytes() int64 { return c.settings.WorkspaceBytes / 8 }
func (c *Client) rowsBytes() int64  { return c.settings.WorkspaceBytes / 64 }

// makeRoom comes before a step. It refuses that where what cannot go to a file has all the memory that it may.
func (t *Transaction) makeRoom() error {
	if t.script.Grown() > t.stepsBytes() && !slices.ContainsFunc(t.pasts, func(p *Past) bool { return p.runs }) {
		var marks []*int
		for i := range t.savepoints {
			marks = append(marks, &t.savepoints[i].mark.steps)
		}
		for _, p := range t.pasts {
			p.Differs(nil)
			marks = append(marks, &p.steps)
		}
		if err := t.script.Spill(t.ownSpace(), marks); err != nil {
			return err
		}
		for _, p := range t.pasts {
			p.looked = len(t.script.Steps)
		}
	}
	if t.script.Bytes() > t.settings.WorkspaceBytes {
		return sqlfsm.ErrTooManyRows
	}
	return nil
}
