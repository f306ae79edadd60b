package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/raftlog"
	"polyreme/service/cumulative"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/script"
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
func (c *Client) Changes(table uint32) script.Weight {
	if c.tx == nil {
		return script.Weight{}
	}
	return c.tx.script.Weights()[catalog.TablePhysical(table)]
}

// CountedChanges is Changes as a COMMIT would count them.
func (c *Client) CountedChanges(table uint32) *cumulative.Counts {
	var usage cumulative.Pending
	if c.tx != nil {
		c.tx.countRowsIn(&usage, true, func(*script.Step) bool { return true })
	}
	return usage.Of(table)
}

// countRows counts the row changes in some steps of a transaction that ends.
func (t *Transaction) countRows(counts func(*script.Step) bool) {
	t.countRowsIn(&t.usage, t.committed != 0, counts)
}

// countRowsIn counts as PostgreSQL does: a commit leaves out what came before a TRUNCATE, and a rollback what came after one.
func (t *Transaction) countRowsIn(usage *cumulative.Pending, commits bool, counts func(*script.Step) bool) {
	var truncated []uint32
	for i, st := range t.script.Steps {
		if commits {
			st = t.script.Steps[len(t.script.Steps)-1-i]
		}
		if st.Form == script.Statement && st.Plan.Clears && st.Plan.Fill == nil && !st.Local() {
			truncated = append(truncated, st.Tables...)
		}
		if st.Form != script.Rows || st.Settings.Uncounted || !counts(st) {
			continue
		}
		st.Weigh(func(name string, w script.Weight) {
			if table, ok := sqlfsm.TableOID(name); ok && !slices.Contains(truncated, table) {
				usage.Count(table, cumulative.Inserted, w.Inserted)
				usage.Count(table, cumulative.Updated, w.Updated)
				usage.Count(table, cumulative.Deleted, w.Deleted)
			}
		})
	}
}

// countStraight counts a write that has run in the log only.
func (c *Client) countStraight(ctx context.Context, p *plans.Plan, result *raftlog.StatementResult) {
	switch {
	case p.Target == 0 || !p.Simple || c.settings.Uncounted:
		return
	case p.Upserts() || !p.Effects.Has(effect.Updates|effect.Deletes):
		c.usage.Count(p.Target, cumulative.Inserted, result.Changed)
		return
	case p.Effects.Has(effect.Updates):
		c.usage.Count(p.Target, cumulative.Updated, result.Changed)
	default:
		c.usage.Count(p.Target, cumulative.Deleted, result.Changed)
	}
	if p.Usage.Load() == nil {
		p.Usage.Store(c.usageOf(ctx, p))
	}
	c.usage.Use(p.Usage.Load())
}

// usageOf tells how a simple write finds its row. It knows nothing where this node does not have the table yet.
func (c *Client) usageOf(ctx context.Context, p *plans.Plan) (u *sqlite.Usage) {
	u = new(sqlite.Usage)
	_ = c.node.Store.Read(ctx, func(conn *sqlite.Conn) error {
		stmt, err := conn.Prepare(p.Ops[len(p.Ops)-1].SQL)
		if err != nil {
			return err
		}
		defer stmt.Close()
		for _, scan := range stmt.Scans() {
			if scan.Kind == sqlite.ByKey {
				u.Scans = append(u.Scans, sqlite.Scan{Tree: scan.Tree, Kind: scan.Kind, Rows: 1})
			}
		}
		return nil
	})
	return u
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
	var of func(cumulative.Tree) (cumulative.Size, error)
	if c.NoteUse(r); r.IsLocal() {
		of = c.measureLocal
	} else if t := c.tx; t != nil && t.hasWorkspace() && (t.changesSchema() || c.Changes(r.OID).Rows() > 0) {
		of = func(tree cumulative.Tree) (cumulative.Size, error) { return cumulative.Measure(t.space.Conn, tree) }
	} else {
		ctx := c.Running()
		if err := c.freshen(ctx); err != nil {
			return sum, err
		}
		reader, err := c.node.Store.Reader(ctx)
		if err != nil {
			return sum, err
		}
		defer reader.Release()
		of = func(tree cumulative.Tree) (cumulative.Size, error) {
			return c.node.Sizes.Of(reader.Conn, tree, reader.Index, c.node.Store.Written(r.OID))
		}
	}
	for _, tree := range trees {
		size, err := of(tree)
		if err != nil {
			return sum, err
		}
		sum = cumulative.Size{Bytes: sum.Bytes + size.Bytes, Rows: sum.Rows + size.Rows}
	}
	return sum, nil
}
