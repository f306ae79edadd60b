// Package statistics tells SQLite's planner how many rows tables have and how many an index finds, and ours which values columns have.
// One node counts, on a reader, and the log carries the numbers: no write waits for that. docs/decisions/0047.
package statistics

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// Analyzer is that of a database.
type Analyzer struct {
	Propose func(context.Context, *raftlog.Entry) (raftlog.Result, error)
	Store   *sqlfsm.Store
}

// valuesMin is how many values each index is said to have at least. Of one with two, the rare one is what is asked for.
const valuesMin = 16

// counted is a table's statistics.
type counted struct {
	table    *catalog.Relation
	rows     int64
	below    int64 // the rows of its partitions
	lines    []line
	columns  map[int16]*distribution.Column
	pages    int64 // of the table, as pg_class.relpages counts them
	indexes  []indexSize
	extended []*distribution.Extended
	keys     []indexColumn
	// sizesOnly tells that the statistics of the columns and keys stay as they are.
	sizesOnly bool
}

// indexSize is what pg_class shows of an index.
type indexSize struct {
	oid         uint32
	pages, rows int64
}

const (
	pageBytes  = 8192 // PostgreSQL's block_size, by which clients multiply relpages
	sizeLeaves = 256  // how many leaves of a tree are read for its size
)

// line is a row of sqlite_stat1: all rows, and those for a value of the first column, of the first two, and so on.
type line struct {
	index   string // "" for the table
	numbers []int64
}

// ErrAltered tells that not all was recorded: one of the tables is no more what it was.
var ErrAltered = pgerr.New(pgerr.SerializationFailure, "a table was altered while it was analyzed").WithHint("Try again.")

// Analyze is ANALYZE.
func (a Analyzer) Analyze(ctx context.Context, cat *catalog.Catalog, tables []*catalog.Relation) error {
	var all []counted
	for _, r := range tables {
		if !has(r) {
			continue
		}
		c, err := a.count(ctx, cat, r)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	return a.record(ctx, cat, all)
}

// Measure is what VACUUM does to the statistics: it brings the rows and pages in pg_class up to date.
func (a Analyzer) Measure(ctx context.Context, cat *catalog.Catalog, tables []*catalog.Relation) error {
	var all []counted
	for _, r := range tables {
		if !has(r) || r.Key != nil || r.Foreign != nil {
			continue
		}
		c := counted{table: r, sizesOnly: true}
		err := a.read(ctx, cat, func(conn *sqlite.Conn) (err error) {
			if c.rows, err = countAll(conn, []*catalog.Relation{r}); err != nil {
				return err
			}
			return c.measure(conn)
		})
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	return a.record(ctx, cat, all)
}

func has(r *catalog.Relation) bool {
	return r != nil && r.Stored() && r.Physical != "" && !r.System && !r.IsLocal()
}

func (a Analyzer) count(ctx context.Context, cat *catalog.Catalog, table *catalog.Relation) (c counted, err error) {
	err = a.read(ctx, cat, func(conn *sqlite.Conn) (err error) {
		if c, err = countOn(conn, cat, table); err == nil {
			c.extended, err = extend(conn, cat, table, c.rows)
		}
		if err == nil {
			c.keys, err = describeIndexes(conn, cat, table, c.rows)
		}
		return err
	})
	return c, err
}

// read runs look on the newest state. Where that fails and the schema is not cat's any more, the error is ErrAltered.
func (a Analyzer) read(ctx context.Context, cat *catalog.Catalog, look func(*sqlite.Conn) error) error {
	err := a.Store.Read(ctx, look)
	if err != nil && uint64(a.Store.SchemaVersion()) != cat.Version {
		return ErrAltered
	}
	return err
}

func countOn(conn *sqlite.Conn, cat *catalog.Catalog, table *catalog.Relation) (c counted, err error) {
	c.table = table
	if there, err := conn.QueryInt64("SELECT count(*) FROM pragma_table_info('" + table.Physical + "')"); there == 0 {
		return c, err
	}
	if c.rows, c.columns, err = describe(conn, cat, table); err != nil {
		return c, err
	}
	rows := max(c.rows, sqlite.RowsMin)
	c.lines = []line{{"", []int64{rows}}}
	for _, index := range table.Indexes {
		if err == nil && c.rows == rows && index.Physical != "" && !index.Inverted && index.Where == "" {
			var each []int64
			if each, err = perValue(conn, table.Physical, index.Physical, rows); each != nil {
				c.lines = append(c.lines, line{index.Physical, append([]int64{rows}, each...)})
			}
		}
	}
	if err == nil && table.Key != nil {
		c.below, err = countAll(conn, cat.Family(table))
	} else if err == nil {
		err = c.measure(conn)
	}
	return c, err
}

// measure estimates the sizes of the table and of its B-trees.
func (c *counted) measure(conn *sqlite.Conn) error {
	bytes, _, err := conn.TreeSize(c.table.Physical, c.table.Physical, sizeLeaves)
	if err != nil {
		return err
	}
	if c.rows > 0 {
		c.pages = (bytes + pageBytes - 1) / pageBytes
	}
	for _, index := range c.table.Indexes {
		size := indexSize{oid: index.OID, rows: c.rows}
		if index.Physical != "" && !index.Inverted {
			bytes, rows, err := conn.TreeSize(c.table.Physical, index.Physical, sizeLeaves)
			if err != nil {
				return err
			}
			if size.pages = bytes / pageBytes; index.Where != "" {
				size.rows = rows
			}
		}
		c.indexes = append(c.indexes, size)
	}
	return nil
}

func countAll(conn *sqlite.Conn, tables []*catalog.Relation) (sum int64, err error) {
	for _, r := range tables {
		_, n, err := sample(conn, r, targetMax*rowsPerTarget)
		if err != nil {
			return 0, err
		}
		sum += n
	}
	return sum, nil
}

// indexLeavesMax is how many leaves stand for all of an index.
const indexLeavesMax = 4000

// perValue samples an index. One over expressions keeps SQLite's guess.
func perValue(conn *sqlite.Conn, table, index string, rows int64) (each []int64, err error) {
	columns, err := conn.QueryInt64("SELECT iif(min(cid) < 0, 0, count(*)) FROM pragma_index_xinfo('" + index + "') WHERE key")
	if err != nil || columns == 0 {
		return nil, err
	}
	keys, err := conn.KeysPerValue(table, index, int(columns), indexLeavesMax, dice())
	last := rows / valuesMin
	for _, n := range keys {
		last = min(last, int64(math.Round(n)))
		each = append(each, last)
	}
	return each, err
}

// entryBytesMax bounds an entry that tells of several tables.
const entryBytesMax = 1 << 20

func (a Analyzer) record(ctx context.Context, cat *catalog.Catalog, all []counted) error {
	for n := len(all); n > 0; n = min(n, len(all)) {
		e := entryOf(cat, all[:n])
		if n > 1 && len(raftlog.EncodeEntry(e)) > entryBytesMax {
			n /= 2
			continue
		}
		all = all[n:]
		switch result, err := a.Propose(ctx, e); {
		case err != nil:
			return err
		case result.Status == raftlog.SchemaChanged:
			return ErrAltered
		case result.Status != raftlog.Applied:
			return result.Unexpected()
		}
	}
	return nil
}

// relpagesMax leaves room for the form of an index in an int4.
const relpagesMax = math.MaxInt32 + 1 - catalog.IndexForms

// showSize returns the operation that writes the rows and pages of a relation into pg_class.
func showSize(oid uint32, rows, pages int64, rule rowedit.Rule) catalog.Op {
	op := catalog.UpdateRows("pg_class", []string{"relpages", "reltuples"}, []string{"oid"}, types.IntValue(min(pages, relpagesMax)), float4(float64(rows)), types.IntValue(int64(oid)))
	op.Rows.Rule = rule
	return op
}

// operations returns those that show the statistics in the system catalogs.
func (c counted) operations(env *types.Env) []catalog.Op {
	if c.table.Key != nil {
		c.pages = -1 // as PostgreSQL marks a partitioned table that was analyzed
	}
	ops := []catalog.Op{showSize(c.table.OID, c.rows+c.below, c.pages, rowedit.Given)}
	for _, index := range c.indexes {
		ops = catalog.AppendOp(ops, showSize(index.oid, index.rows, index.pages-index.pages%catalog.IndexForms, rowedit.IndexPages))
	}
	if c.sizesOnly {
		return ops
	}
	ops = append(ops, catalog.DeleteRows("pg_statistic", []string{"starelid"}, types.IntValue(int64(c.table.OID))))
	for _, num := range slices.Sorted(maps.Keys(c.columns)) {
		ops = catalog.AppendOp(ops, showColumn(c.table.OID, num, c.columns[num], float64(c.rows), env))
	}
	return slices.Concat(ops, extendedOps(c.extended, float64(c.rows), env), c.indexOps(env))
}

func entryOf(cat *catalog.Catalog, all []counted) *raftlog.Entry {
	e, env := &raftlog.Entry{Rehearsed: true}, valueEnv(cat)
	estimate := raftlog.Operation{Kind: raftlog.OpEstimate}
	rely := func(oid uint32, version uint64) {
		e.Dependencies = append(e.Dependencies, raftlog.Dependency{Relation: oid, Version: raftlog.SchemaVersion(version)})
	}
	for _, c := range all {
		rely(c.table.OID, c.table.Version)
		for _, op := range c.operations(env) {
			e.Operations = append(e.Operations, raftlog.EditRows(op.Rows, op.Params...))
		}
		if c.sizesOnly {
			continue
		}
		for _, x := range c.extended {
			rely(x.OID, cat.VersionOf(x.OID))
		}
		for _, l := range c.lines {
			estimate.Params = append(estimate.Params, types.TextValue(c.table.Physical), types.TextValue(l.index), types.TextValue(strings.Trim(fmt.Sprint(l.numbers), "[]")))
		}
	}
	if estimate.Params != nil {
		e.Operations = append(e.Operations, estimate)
	}
	return e
}
