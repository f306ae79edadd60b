package txn

import (
	"cmp"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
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
		*s = *c.node.Store.NewSpace()
	}
	work := c.Threshold(m.WorkBytes)
	s.SortBytes, s.HashBytes, s.LimitBytes = work, int64(float64(work)*m.HashFactor), m.TempFileBytes
	return s
}

// maintenanceSpace is Space for DDL.
func (c *Client) maintenanceSpace() *spill.Space {
	s := c.Space()
	s.SortBytes = c.Threshold(c.settings.MaintenanceBytes)
	return s
}

// ownSpace returns where the second go.
func (c *Client) ownSpace() *spill.Space {
	if c.changes.Dir == "" {
		c.changes = *c.node.Store.NewSpace()
	}
	c.changes.SortBytes = c.rowsBytes()
	return &c.changes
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

// unlist gives do an operation or, where its rows are such a list in a file, its parts. Each is valid for the call.
func (c *Client) unlist(op *raftlog.Operation, do func(*raftlog.Operation) error) error {
	if !op.Listed {
		return do(op)
	}
	return builtin.EachList(c.Space(), op.Params[0], func(list types.Value) error {
		part := *op
		part.Params, part.Sets = builtin.RowValues(list)
		part.Listed, part.Builds = false, ""
		return do(&part)
	})
}

// The shares of polyreme.workspace_mem: for changed pages, for the steps of the script, and for the encoded rows of the
// statement that runs, which take some times as much while they become operations.
func (c *Client) pagesBytes() int64 { return c.Threshold(c.settings.WorkspaceBytes / 3) }
func (c *Client) stepsBytes() int64 { return c.Threshold(c.settings.WorkspaceBytes / 8) }
func (c *Client) rowsBytes() int64  { return c.Threshold(c.settings.WorkspaceBytes / 64) }

// spillsAtOnce tells whether the changes of a step had better go to the file right away: they are many, and so were earlier ones.
func (t *Transaction) spillsAtOnce(rows int) bool {
	const manyRows = 1000
	return rows >= manyRows && t.script.Bytes() > t.rowsBytes()
}

// makeRoom comes before a step. It refuses that where what cannot go to a file has all the memory that it may.
func (t *Transaction) makeRoom() error {
	if t.script.Grown() > t.stepsBytes() {
		var marks []*int
		for i := range t.savepoints {
			marks = append(marks, &t.savepoints[i].mark.steps)
		}
		if err := t.script.Spill(t.ownSpace(), marks); err != nil {
			return err
		}
	}
	if t.script.Bytes() > t.settings.WorkspaceBytes {
		return errTooManyRows
	}
	return nil
}

// errTooManyRows refuses a statement that would have to keep too much in memory.
var errTooManyRows = pgerr.New(pgerr.OutOfMemory, "the statement keeps more rows than fit into polyreme.workspace_mem").
	WithHint("Split it into smaller ones, or raise polyreme.workspace_mem.")
