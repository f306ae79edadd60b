package txn

import (
	"cmp"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/writebuffer"
)

// What a client keeps in temporary files
//
// Its sorts, hash tables and cursors go by work_mem and count for temp_file_limit. What its transaction has changed goes by
// polyreme.workspace_mem and, like the tables and the WAL of PostgreSQL, does not count.

// Space returns where the first go, with the limits of the settings as they are now.
func (c *Client) Space() *spill.Space {
	s, m := &c.spill, c.settings.Memory
	if s.Dir == "" {
		*s = *c.node.Store.NewSpace()
		s.Account = c.memory
	}
	work := c.Threshold(m.WorkBytes)
	s.SortBytes, s.HashBytes, s.LimitBytes = work, int64(float64(work)*m.HashFactor), m.TempFileBytes
	return s
}

// ownSpace returns where the second go.
func (c *Client) ownSpace() *spill.Space {
	if c.unlimited.Dir == "" {
		c.unlimited = *c.node.Store.NewSpace()
		c.unlimited.Account = c.memory
	}
	c.unlimited.SortBytes = c.rowsBytes()
	return &c.unlimited
}

// spillResult comes before each row is added to the result of p. It moves those so far to a file where they are many.
func (c *Client) spillResult(p *Portal, rows *raftlog.Rows) error {
	if int64(len(rows.Data)) <= c.rowsBytes() {
		return nil
	}
	return p.head.Take(c.ownSpace(), rows)
}

// AddRow adds a row to the last ones of the result of p. One without columns gets a NULL, so that it can be counted.
func (c *Client) AddRow(p *Portal, rows *raftlog.Rows, row []types.Value) error {
	if len(row) == 0 {
		row = make([]types.Value, 1)
	}
	rows.Columns = len(row)
	err := c.spillResult(p, rows)
	rows.Append(row)
	return err
}

// RowList returns the value by which the statement of p reads the rows that a call gives to add.
func (c *Client) RowList(p *Portal, call func(add func([]types.Value) error) error) (types.Value, error) {
	list := builtin.NewRowSpool(c.Space(), c.rowsBytes())
	err := call(list.Add)
	value, failure := list.Value()
	if builtin.IsSpooled(value) {
		p.lists = append(p.lists, list)
	}
	return value, cmp.Or(err, failure)
}

// The shares of polyreme.workspace_mem: for the write buffer, for the ledger of what a transaction has read and locked, and for the rows
// of the statement that runs.
func (c *Client) bufferBytes() int64 { return c.Threshold(c.settings.WorkspaceBytes / 6) }
func (c *Client) ledgerBytes() int64 { return c.Threshold(c.settings.WorkspaceBytes / 8) }
func (c *Client) rowsBytes() int64   { return c.Threshold(c.settings.WorkspaceBytes / 64) }

// newBuffer returns a write buffer for a transaction, or for the local tables of the session.
func (c *Client) newBuffer(local bool) *writebuffer.Buffer {
	if local {
		return writebuffer.New(c.ownSpace(), c.Threshold(c.settings.TempBufferBytes))
	}
	return writebuffer.New(c.ownSpace(), c.bufferBytes())
}

// NewSpool implements deferred.Spools. The spool has up to work_mem in memory.
func (c *Client) NewSpool() *spill.Spool {
	return c.Space().NewSpool(c.Threshold(c.settings.WorkBytes))
}
