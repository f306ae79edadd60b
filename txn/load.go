package txn

import (
	"context"
	"encoding/binary"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// Load takes the rows of a COPY FROM. They wait in a temporary file, so that a slow client holds no state and no
// lock of a row, and are the parameters of one write in the end.
type Load struct {
	client *Client
	portal *Portal
	record []byte
}

// copied are such rows, in batches. Each is its number of rows as a uvarint, and their values.
type copied struct {
	batches       *spill.Spool
	rows, columns int
}

// Load begins to take the rows of p, which is admitted. The caller must call Close at the end.
func (c *Client) Load(p *Portal) *Load {
	c.audit(p)
	p.Params, p.copied = nil, copied{batches: c.ownSpace().NewSpool(c.rowsBytes())}
	return &Load{client: c, portal: p}
}

// Add takes the values of so many rows.
func (l *Load) Add(values []types.Value, rows int) error {
	c := &l.portal.copied
	c.rows, c.columns = c.rows+rows, len(values)/rows
	l.record = raftlog.AppendRow(binary.AppendUvarint(l.record[:0], uint64(rows)), values)
	return c.batches.Append(l.record)
}

// Close drops the rows.
func (l *Load) Close() {
	l.portal.copied.batches.Close()
	l.portal.copied = copied{}
}

// Finish lets the rows take effect: at once outside of a transaction. It returns how many of them
// triggers have left out.
func (l *Load) Finish(ctx context.Context) (skipped int64, err error) {
	p := l.portal
	if p.copied.rows == 0 && p.Plan.SelfContained {
		return 0, nil
	}
	result, _, err := l.client.Write(ctx, p, true, nil)
	return int64(p.copied.rows) - result.Changed, err
}

// Line is the number of the row of a COPY FROM that the executor is at, or 0.
func (p *Portal) Line() int { return p.line }

// Copied gives take the values of the rows of a COPY FROM, so many rows at a time.
func (p *Portal) Copied(take func(values []types.Value, rows int) error) error {
	batches := p.copied.batches.NewReader(0, 0)
	for {
		record, more, err := batches.Next()
		if err != nil || !more {
			return err
		}
		rows, n := binary.Uvarint(record)
		values := make([]types.Value, int(rows)*p.copied.columns)
		if _, err := raftlog.DecodeRow(slices.Clone(record[n:]), values); err != nil {
			return err
		}
		if err := take(values, int(rows)); err != nil {
			return err
		}
	}
}
