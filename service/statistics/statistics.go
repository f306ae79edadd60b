// Package statistics tells SQLite's planner how many rows tables have, and how many an index finds for a value.
// One node counts, on a reader, and the log carries the numbers: no write waits for that. docs/decisions/0047.
package statistics

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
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
	table *catalog.Relation
	rows  int64
	lines []line
}

// line is a row of sqlite_stat1: all rows, and those for a value of the first column, of the first two, and so on.
type line struct {
	index   string // "" for the table
	numbers []int64
}

// ErrAltered tells that nothing was recorded: one of the tables is no more what it was.
var ErrAltered = errors.New("a table was altered while it was analyzed")

// Analyze is ANALYZE.
func (a Analyzer) Analyze(ctx context.Context, tables []*catalog.Relation) error {
	var all []counted
	for _, r := range tables {
		if !has(r) {
			continue
		}
		c, err := a.count(ctx, r)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	return a.record(ctx, all)
}

func has(r *catalog.Relation) bool {
	return r != nil && r.Stored() && r.Physical != "" && !r.System && !r.IsTemporary()
}

func (a Analyzer) count(ctx context.Context, table *catalog.Relation) (c counted, err error) {
	r, err := a.Store.Reader(ctx)
	if err != nil {
		return c, err
	}
	defer r.Release()
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		r.Conn.Interrupt()
		close(interrupted)
	})
	defer func() {
		if !stop() {
			<-interrupted
		}
	}()
	c.table = table
	if there, err := r.Conn.QueryInt64("SELECT count(*) FROM pragma_table_info('" + table.Physical + "')"); there == 0 {
		return c, err
	}
	c.rows, err = r.Conn.QueryInt64("SELECT count(*) FROM " + table.Physical)
	rows := max(c.rows, sqlite.RowsMin)
	c.lines = []line{{"", []int64{rows}}}
	for _, index := range table.Indexes {
		if err == nil && c.rows == rows && index.Physical != "" && !index.Inverted && index.Where == "" {
			var each []int64
			if each, err = perValue(r.Conn, table.Physical, index.Physical, rows); each != nil {
				c.lines = append(c.lines, line{index.Physical, append([]int64{rows}, each...)})
			}
		}
	}
	return c, r.Err(err)
}

// perValue reads an index in its order. One over expressions keeps SQLite's guess.
func perValue(conn *sqlite.Conn, table, index string, rows int64) (each []int64, err error) {
	text, err := conn.QueryText(`SELECT iif(min(cid) < 0, '', coalesce(group_concat(name || ' COLLATE "' || coll || '"'), '')) FROM pragma_index_xinfo('` + index + "') WHERE key")
	keys, last := strings.Split(text, ","), rows/valuesMin
	for i := 0; i < len(keys) && text != "" && err == nil; i++ {
		if last > 1 {
			last, err = conn.QueryInt64(fmt.Sprintf("SELECT min(%d, round(coalesce(avg(n), 1))) FROM (SELECT count(*) n FROM %s INDEXED BY %s WHERE %s NOTNULL GROUP BY %s)",
				last, table, index, keys[i], strings.Join(keys[:i+1], ",")))
		}
		each = append(each, last)
	}
	return each, err
}

func (a Analyzer) record(ctx context.Context, all []counted) error {
	if len(all) == 0 || a.Store.Version() < raftlog.Version5 {
		return nil
	}
	e := &raftlog.Entry{Rehearsed: true}
	estimate := raftlog.Operation{Kind: raftlog.OpEstimate}
	shown := raftlog.Operation{Kind: raftlog.OpExec, SQL: "UPDATE pg_class SET reltuples = CAST(?2 AS REAL) WHERE oid = ?1", Sets: len(all)}
	for _, c := range all {
		e.Dependencies = append(e.Dependencies, raftlog.Dependency{Relation: c.table.OID, Version: raftlog.SchemaVersion(c.table.Version)})
		shown.Params = append(shown.Params, types.IntValue(int64(c.table.OID)), types.IntValue(int64(float32(c.rows))))
		for _, l := range c.lines {
			estimate.Params = append(estimate.Params, types.TextValue(c.table.Physical), types.TextValue(l.index), types.TextValue(strings.Trim(fmt.Sprint(l.numbers), "[]")))
		}
	}
	e.Operations = []raftlog.Operation{estimate, shown}
	result, err := a.Propose(ctx, e)
	if err == nil && result.Status == raftlog.SchemaChanged {
		err = ErrAltered
	}
	if err == nil && result.Status == raftlog.Failed {
		err = result.Unexpected()
	}
	return err
}
