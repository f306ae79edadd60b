package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/service/cumulative"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
)

// What a client counts for the cumulative statistics, and how large it finds relations

// Usage returns what the client has counted since its session last took that.
func (c *Client) Usage() *cumulative.Pending {
	counts := &c.usage.Counts
	counts[cumulative.TempFiles] += c.spill.Made
	counts[cumulative.TempBytes] += c.spill.Written
	c.spill.Made, c.spill.Written = 0, 0
	return &c.usage
}

// Changes returns what the transaction in progress, if there is one, has done to the rows of a table.
func (c *Client) Changes(table uint32) changeset.Weight {
	if c.tx == nil {
		return changeset.Weight{}
	}
	return c.tx.changes.Weights()[table]
}

// CountedChanges is Changes as a COMMIT would count them.
func (c *Client) CountedChanges(table uint32) *cumulative.Counts {
	var usage cumulative.Pending
	if c.tx != nil {
		c.tx.countRows(&usage, true)
	}
	return usage.Of(table)
}

// countRows counts as PostgreSQL does: a commit leaves out what came before a TRUNCATE, and a rollback what came after one.
func (t *Transaction) countRows(usage *cumulative.Pending, commits bool) {
	for _, tally := range t.changes.Tallies() {
		table, others := tally.Table.OID, t.changes.Statements[:tally.After]
		if commits {
			others = t.changes.Statements[tally.After:]
		}
		truncates := func(st *changeset.Statement) bool {
			return st.Plan.Clears && st.Plan.Fill == nil && slices.Contains(st.Tables, table)
		}
		if tally.Rows() > 0 && !tally.Uncounted && !slices.ContainsFunc(others, truncates) {
			usage.Count(table, cumulative.Inserted, tally.Inserted)
			usage.Count(table, cumulative.Updated, tally.Updated)
			usage.Count(table, cumulative.Deleted, tally.Deleted)
		}
	}
}

// relationSize is catalog.Functions.Size.
func (c *Client) relationSize(part string, r *catalog.Relation) (bytes int64, err error) {
	cat, indexes := c.functions.cat, r.Indexes
	if i := cat.Index(r.OID); i != nil && part != "indexes" {
		r, indexes, part = cat.RelationByOID(i.Table), []*catalog.Index{i}, "indexes"
	}
	var trees []cumulative.Tree
	if part != "indexes" {
		trees = append(trees, cumulative.Tree{Table: r.Physical, Name: r.Physical})
	}
	for i := 0; i < len(indexes) && (part == "indexes" || part == "total"); i++ {
		if t := (cumulative.Tree{Table: r.Physical, Name: indexes[i].Physical}); indexes[i].Inverted {
			trees = append(trees, cumulative.Tree{Table: t.Name, Name: t.Name})
		} else if t.Name != "" {
			trees = append(trees, t)
		}
	}
	size, err := c.measure(r, trees)
	return size.Bytes, err
}

// Rows estimates how many a table has.
func (c *Client) Rows(r *catalog.Relation) (int64, error) {
	size, err := c.measure(r, []cumulative.Tree{{Table: r.Physical, Name: r.Physical}})
	return size.Rows, err
}

// measure sums up the sizes of some trees of a relation, as the client sees it.
func (c *Client) measure(r *catalog.Relation, trees []cumulative.Tree) (sum cumulative.Size, err error) {
	if !r.Stored() || r.Physical == "" {
		return sum, nil
	}
	c.NoteUse(r)
	ctx := c.Running()
	own, whole, err := c.measureChanges(ctx, r)
	var reader *sqlfsm.Reader
	if err == nil && !whole {
		if err = c.freshen(ctx); err == nil {
			reader, err = c.node.Store.Reader(ctx)
		}
	}
	if err != nil {
		return sum, err
	} else if !whole {
		defer reader.Release()
	}
	for _, tree := range trees {
		size, more := cumulative.Size{}, own
		if !whole {
			if size, err = c.node.Sizes.Of(reader.Conn, tree, reader.Index, c.node.Store.Written(r.OID)); err != nil {
				return sum, err
			}
		}
		if tree.Name != r.Physical {
			more.Bytes = max(own.Rows, 0) * bulk.KeyBytes
		}
		sum.Bytes, sum.Rows = sum.Bytes+max(size.Bytes, sqlfsm.PageSize)+more.Bytes/sqlfsm.PageSize*sqlfsm.PageSize, sum.Rows+size.Rows+more.Rows
	}
	return sum, nil
}

// measureChanges returns what the write buffers add to a table. whole tells that it has no other rows.
func (c *Client) measureChanges(ctx context.Context, r *catalog.Relation) (size cumulative.Size, whole bool, err error) {
	rows := c.buffers.Local
	if !r.IsLocal() && c.tx != nil {
		rows = c.tx.changes.Rows
	}
	if !rows.Table(r.Physical).Created() {
		w := c.Changes(r.OID)
		return cumulative.Size{Bytes: w.Stored / max(w.Rows(), 1) * w.Inserted, Rows: w.Inserted - w.Deleted}, false, nil
	}
	now := rows.View()
	defer now.Release()
	size, err = measureRows(ctx, now.Over(nil, nil), r)
	return size, true, err
}

// measureRows reads all rows of a table.
func measureRows(ctx context.Context, trees storage.Snapshot, table *catalog.Relation) (size cumulative.Size, err error) {
	rows, err := descriptor.NewTable(table).Open(trees)
	if err != nil {
		return size, err
	}
	err = rows.Each(func(_ int64, row []types.Value) error {
		size.Rows++
		size.Bytes += descriptor.RecordBytes(row)
		return context.Cause(ctx)
	})
	return size, err
}
